/* Read the calculator's fields, and show the three models' answers. book/_ext/calculator.py writes the form and its words. */
"use strict";
{
  const MOST_REPLICAS = 25;
  const CHART_ROWS = 7;
  const LONGEST_MILLISECONDS = 60_000;
  const YEAR_SECONDS = 365.25 * 24 * 3600;
  const UNITS = { days: 86_400, hours: 3600, minutes: 60, seconds: 1 };
  /* A unit follows its number, and ends it. */
  const MILLISECONDS = /(?<=[\d.])\s*(?:ms|毫秒)(?![^\s,;])/g;
  const PERCENT = /(?<=[\d.])\s*%(?![^\s,;])/g;
  const FULL_WIDTH = /[！-～]/g; // Normalizing everything would turn 10³ into 103.
  const form = document.querySelector("form.calculator");
  const words = JSON.parse(form.dataset.words);
  const fields = form.elements;
  const chart = form.querySelector("table");
  const majority = (replicas) => Math.floor(replicas / 2) + 1;
  const say = (key, ...values) => words[key].replace(/\{(\d)\}/g, (_, index) => values[index]);
  const rounded = (number) => number.toLocaleString("en", { maximumSignificantDigits: 3, useGrouping: false }); // as the fields accept it

  /* Show a message beside a field. An error also withholds the answers that depend on the field. */
  const note = (name, message) => (document.getElementById(`calculator-${name}-note`).textContent = message);
  const refuse = (name, key, ...values) => {
    fields[name].setAttribute("aria-invalid", "true");
    note(name, say(key, ...values));
    return null;
  };

  /* Return the numbers in a field, without their unit, or null. "99,9" might be one number or two, so it is refused. */
  const numbers = (name, unit = "") => {
    const text = fields[name].value.replace(/[，、]/g, ", ").replace(/[。｡]/g, ".").replace(FULL_WIDTH, (letter) => letter.normalize("NFKC")).toLowerCase().trim();
    const plain = text.replaceAll(unit, "");
    if (/\d,\d/.test(text) && !/^[\d.]+(,[\d.]+){2,}$/.test(plain)) return refuse(name, "comma");
    const parts = plain.split(/[\s,;]+/).filter(Boolean);
    const wrong = parts.find((part) => !/^(0|[1-9]\d*|(?=\.\d))(\.\d*)?$/.test(part));
    return wrong ? refuse(name, "number", wrong) : parts.map(Number);
  };
  const whole = (name, most, ifEmpty) => {
    const [value = ifEmpty, ...more] = numbers(name) ?? [NaN];
    return Number.isInteger(value) && value >= 1 && value <= most && !more.length ? value : refuse(name, "whole", most);
  };
  /* Return a field's numbers, of which there must be at least one. */
  const list = (name, unit) => {
    const values = numbers(name, unit);
    return values?.length === 0 ? refuse(name, "one") : values;
  };
  /* Return `count` items, by repeating a list or by cutting it short. */
  const fit = (items, count) => Array.from({ length: count }, (_, index) => items[index % items.length]);
  /* Return whether a list fits `count` nodes. A short one is repeated, as the form says, but a long one would lose a number. */
  const fits = (name, values, count, nodes) => {
    if (!count || new Set(values).size < 2 || values.length === count) return true;
    if (values.length > count) return refuse(name, `many-${nodes}`, values.length, count);
    note(name, say(`for-${nodes}`, fit(values, count).join(", ")));
    return true;
  };

  /* Return the listed probabilities that a replica is down. */
  const readFailures = (replicas) => {
    const percentages = list("up", PERCENT);
    if (!percentages) return null;
    if (percentages.some((up) => up <= 1 || up > 100)) return refuse("up", "percentage");
    return fits("up", percentages, replicas, "replicas") && percentages.map((up) => (100 - up) / 100);
  };
  /* Return the listed delays. A single median or p99 goes with every number in the other field. */
  const readDelays = (name, most) => {
    const tailName = `${name}-p99`;
    const [typed, typedTails] = [list(name, MILLISECONDS), numbers(tailName, MILLISECONDS)];
    if (!typed || !typedTails) return null;
    if (typed.length > most) return refuse(name, most > 1 ? "many" : "one", most);
    if (typedTails.length > most) return refuse(tailName, most > 1 ? "many" : "one", most);
    const count = Math.max(typed.length, typedTails.length);
    if (Math.min(typed.length, typedTails.length) > 1 && typed.length !== typedTails.length) return refuse(tailName, "count", typed.length);
    const [medians, tails] = [fit(typed, count), fit(typedTails.length ? typedTails : typed, count)];
    if (medians.some((median) => median > LONGEST_MILLISECONDS)) return refuse(name, "long");
    if (tails.some((p99, index) => p99 < medians[index] || p99 > 1000 * medians[index])) return refuse(tailName, "tail");
    return medians.map((median, index) => book.models.delay(median, tails[index]));
  };
  /* Return the listed followers and the disk. */
  const readTimes = (replicas) => {
    const [trips, disks] = [readDelays("trips", MOST_REPLICAS - 1), readDelays("disk", 1)];
    const fitting = trips && ["trips", "trips-p99"].map((name) => fits(name, numbers(name, MILLISECONDS), (replicas ?? 1) - 1, "followers"));
    if (!fitting?.every(Boolean) || !disks) return null;
    return { followers: trips.map((trip) => book.models.follower(trip, disks[0])), disk: disks[0] };
  };

  /* Write the probability `up` with three digits of the smaller of it and its complement, `down`. */
  const probability = (up, down, scale = 1, unit = "") => {
    if (up < down) return (scale * up).toPrecision(3) + unit;
    if (down && down < 1e-12) return `${scale}${unit} − ${(scale * down).toExponential(2)}${unit}`;
    const digits = down ? 2 - Math.floor(Math.log10(scale * down)) : 0;
    return (scale * (1 - down)).toFixed(digits) + unit;
  };
  const duration = (seconds) => {
    if (seconds && seconds < 0.001) return say("instant");
    if (rounded(seconds) === "1") return say("second");
    const unit = Object.keys(UNITS).find((name) => seconds >= 2 * UNITS[name]) ?? "seconds";
    return say(unit, rounded(seconds / UNITS[unit]));
  };
  const show = (name, result = "–", detail = say("waiting")) => {
    const [strong, small] = fields[name].children;
    [strong.textContent, small.textContent] = [result, detail];
  };

  /* Return the reason, if there is one, why a cluster isn't available exactly when it has a quorum. */
  const whyNoDowntime = (replicas, quorum) => {
    if (fields.leader.value === "postgresql") return say("controller");
    if (quorum < majority(replicas)) return say("minority", replicas - quorum + 1, majority(replicas));
  };

  /* Return the models' results for one cluster, leaving out those whose fields have an error. */
  const predict = (replicas, quorum, failures, times) => {
    const results = { replicas };
    if (failures) {
      results.tooFew = book.models.tooFew(quorum, fit(failures, replicas));
      results.enough = book.models.tooFew(replicas - quorum + 1, fit(failures, replicas).map((down) => 1 - down)); // 1 - tooFew would round a tiny one away.
      if (!whyNoDowntime(replicas, quorum)) results.downtime = { value: results.tooFew, text: duration(results.tooFew * YEAR_SECONDS) };
    }
    if (times) {
      const leader = fields.leader.value === "postgresql" ? "saves-first" : fields.leader.value;
      const percentiles = book.models.commitTimes(quorum, fit(times.followers, replicas - 1), times.disk, leader);
      [results.median, results.p99] = percentiles.map((value) => ({ value, text: rounded(value) }));
    }
    return results;
  };

  /* Say which round trips a chart of up to `largest` replicas gives those that the reader hasn't listed. */
  const unlistedTrips = (largest) => {
    const trips = numbers("trips", MILLISECONDS);
    const added = fit(trips, largest - 1).slice(trips.length);
    return new Set(trips).size > 1 && added.length ? say("unlisted", trips.length + 2, added.map((trip) => `${trip} ms`).join(", ")) : "";
  };

  const calculate = () => {
    for (const field of form.querySelectorAll("input[aria-describedby]")) {
      field.removeAttribute("aria-invalid");
      note(field.name, "");
    }
    for (const name of ["probability", "availability", "latency"]) show(name);
    book.drawReplicas(chart, say("waiting"), []);
    const replicas = whole("replicas", MOST_REPLICAS);
    fields.quorum.placeholder = replicas ? say("majority", majority(replicas)) : "";
    const quorum = whole("quorum", replicas ?? MOST_REPLICAS, majority(replicas));
    const [failures, times] = [readFailures(replicas), readTimes(replicas)];
    if (!replicas || !quorum) return;

    const isTyped = numbers("quorum").length > 0;
    const quorumOf = isTyped ? () => quorum : majority;
    const largest = Math.min(Math.max(replicas + 2, CHART_ROWS), MOST_REPLICAS);
    const sizes = Array.from({ length: CHART_ROWS }, (_, index) => largest - CHART_ROWS + 1 + index);
    const rows = sizes.filter((size) => quorumOf(size) <= size).map((size) => predict(size, quorumOf(size), failures, times));
    const chosen = Object.assign(rows.find((row) => row.replicas === replicas), { isChosen: true });
    const scale = rows.some((row) => row.downtime?.value) ? say("logarithmic") : "";
    book.drawReplicas(chart, say("chart", say(isTyped ? "with-quorum" : "with-majority", quorum), times ? unlistedTrips(largest) : "", scale).trim(), rows);

    const { enough, tooFew, downtime, median, p99 } = chosen;
    if (failures) show("probability", probability(enough, tooFew), say(replicas === 1 ? "only" : quorum === 1 ? "any" : "enough", quorum, replicas));
    if (downtime) show("availability", probability(enough, tooFew, 100, "%"), say("downtime", downtime.text));
    else show("availability", "–", whyNoDowntime(replicas, quorum));
    if (median) show("latency", `${median.text} ms`, say("percentiles", p99.text));
  };
  form.addEventListener("input", calculate);
  form.addEventListener("submit", (event) => event.preventDefault());
  calculate();
}
