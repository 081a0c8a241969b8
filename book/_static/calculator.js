/* Read the calculator's fields, and show the three models' answers. book/_ext/calculator.py writes the form and its words. */
"use strict";
{
  const MOST_REPLICAS = 25;
  const LONGEST_MILLISECONDS = 60_000;
  const YEAR_SECONDS = 365.25 * 24 * 3600;
  const UNITS = { days: 86_400, hours: 3600, minutes: 60, seconds: 1 };
  const form = document.querySelector("form.calculator");
  const words = JSON.parse(form.dataset.words);
  const fields = form.elements;
  const say = (key, ...values) => words[key].replace(/\{(\d)\}/g, (_, index) => values[index]);
  const rounded = (number) => number.toLocaleString("en", { maximumSignificantDigits: 3 });

  /* Show a message beside a field. An error also withholds the answers that depend on the field. */
  const note = (name, message) => (document.getElementById(`calculator-${name}-note`).textContent = message);
  const refuse = (name, key, ...values) => {
    fields[name].setAttribute("aria-invalid", "true");
    note(name, say(key, ...values));
    return null;
  };

  /* Return the numbers in a field, without their unit, or null. "99,9" might be one number or two, so it is refused. */
  const numbers = (name, unit = "") => {
    const text = fields[name].value.replace(/[，、]/g, ", ").normalize("NFKC").toLowerCase().replaceAll(unit, "").trim();
    if (/\d,\d/.test(text) && !/^[\d.]+(,[\d.]+){2,}$/.test(text)) return refuse(name, "comma");
    const parts = text.split(/[\s,;]+/).filter(Boolean);
    const wrong = parts.find((part) => !/^(0|[1-9]\d*|(?=\.\d))(\.\d*)?$/.test(part));
    return wrong ? refuse(name, "number", wrong) : parts.map(Number);
  };
  const whole = (name, most, ifEmpty) => {
    const [value = ifEmpty, ...more] = numbers(name) ?? [];
    if (fields[name].hasAttribute("aria-invalid")) return null;
    return Number.isInteger(value) && value >= 1 && value <= most && !more.length ? value : refuse(name, "whole", most);
  };
  /* Return `count` numbers. A single one stands for all of them. */
  const each = (name, unit, count, ifEmpty) => {
    const values = numbers(name, unit);
    if (!values) return null;
    if (!values.length && ifEmpty) return ifEmpty;
    if (values.length === 1) return Array(count).fill(values[0]);
    return values.length === count ? values : refuse(name, count > 1 ? "count" : "one", count);
  };

  /* Return the probability that each replica is down. */
  const readFailures = (replicas) => {
    const percentages = each("up", "%", replicas);
    if (percentages?.some((up) => up <= 1 || up > 100)) return refuse("up", "percentage");
    return percentages?.map((up) => (100 - up) / 100);
  };
  const readDelays = (name, count) => {
    const medians = each(name, "ms", count);
    const tails = each(`${name}-p99`, "ms", count, medians ?? []);
    if (!medians || !tails) return null;
    if (medians.some((median) => median > LONGEST_MILLISECONDS)) return refuse(name, "long");
    if (tails.some((p99, index) => p99 < medians[index] || p99 > 1000 * medians[index])) return refuse(`${name}-p99`, "tail");
    return medians.map((median, index) => book.models.delay(median, tails[index]));
  };

  /* Write 1 - `down` with enough digits to show three of `down`, or as a difference if a float can't hold them. */
  const nearlyOne = (down, scale = 1) => {
    if (down && down < 1e-12) return `${scale} − ${(scale * down).toExponential(2)}`;
    const digits = down ? 2 - Math.floor(Math.log10(scale * Math.min(down, 1 - down) || 1)) : 0;
    return (scale * (1 - down)).toFixed(Math.min(Math.max(digits, 0), 14));
  };
  const duration = (seconds) => {
    if (seconds && seconds < 0.001) return say("instant");
    const unit = Object.keys(UNITS).find((name) => seconds >= 2 * UNITS[name]) ?? "seconds";
    return say(unit, rounded(seconds / UNITS[unit]));
  };
  const show = (name, result, detail) => {
    const [strong, small] = fields[name].children;
    [strong.textContent, small.textContent] = result ? [result, detail] : ["–", say("waiting")];
  };

  const calculate = () => {
    for (const field of form.querySelectorAll("input[aria-describedby]")) {
      field.removeAttribute("aria-invalid");
      note(field.name, "");
    }
    for (const name of ["probability", "availability", "latency"]) show(name);
    const replicas = whole("replicas", MOST_REPLICAS);
    if (!replicas) return;
    const majority = Math.floor(replicas / 2) + 1;
    fields.quorum.placeholder = say("majority", majority);
    const quorum = whole("quorum", replicas, majority);
    const [failures, disks] = [readFailures(replicas), readDelays("disk", 1)];
    const trips = replicas > 1 ? readDelays("trips", replicas - 1) : [];
    if (!quorum) return;
    if (quorum < majority) note("quorum", say("minority", replicas - quorum + 1));
    if (failures) {
      const down = book.models.tooFew(quorum, failures);
      show("probability", nearlyOne(down), say("enough", quorum, replicas));
      show("availability", `${nearlyOne(down, 100)}%`, say("downtime", duration(down * YEAR_SECONDS)));
    }
    if (trips && disks) {
      const [median, p99] = [0.5, 0.99].map((level) => book.models.commitTime(level, quorum, trips, disks[0], fields.waits.checked));
      show("latency", `${rounded(median)} ms`, say("percentiles", rounded(p99)));
    }
  };
  form.addEventListener("input", calculate);
  form.addEventListener("submit", (event) => event.preventDefault());
  calculate();
}
