/* Keep the calculator's inputs in the page's address, so that they survive a reload and can be shared. */
"use strict";
{
  const form = document.querySelector("form.calculator");
  const { copied, "copy-address": copyAddress } = JSON.parse(form.dataset.words);
  const status = form.querySelector(".calculator-link > span");

  /* The address names every field, so that it keeps its meaning if an initial value changes. */
  const writeAddress = () => {
    const section = form.closest("section section"); // In a chapter, the link also has to lead to the form.
    book.visit.setAddress(`?${new URLSearchParams(new FormData(form))}${section ? `#${section.id}` : ""}`);
    status.textContent = "";
  };
  form.addEventListener("input", writeAddress);
  form.querySelector(".calculator-link > button").addEventListener("click", async () => {
    writeAddress();
    try {
      await navigator.clipboard.writeText(location.href);
      status.textContent = copied;
    } catch {
      status.textContent = copyAddress;
    }
  });

  const linked = new URLSearchParams(location.search);
  for (const name of new FormData(form).keys()) {
    if (linked.has(name)) form.elements[name].value = linked.get(name).slice(0, form.elements.replicas.maxLength);
  }
}
