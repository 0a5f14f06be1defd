// Keeps the sums below the bank's table in step with its decisions, by the rule of BankSum.swift.
const form = document.querySelector("form:has(.bank)");

function sharesOf(row) {
  const decision = row.querySelector("[name^=decision-]");
  const chosen = Array.from(row.querySelectorAll(`${decision.value === "several" ? "input" : "option"}[data-shares]:checked`));
  let left = Number(row.dataset.units);
  const shares = ["recorded", "movement", "payment"].map((kind, index) => {
    const units = chosen.reduce((sum, option) => sum + Number(option.dataset.shares.split(" ")[index]), 0);
    const share = Math.min(left, units);
    left -= share;
    return [kind, share];
  });
  const rest = chosen.length ? row.querySelector("[name^=rest-]").value : decision.value.replace(/^gift-.*/, "gift");
  return [...shares, [rest && rest !== "several" ? rest : "later", left]];
}

function format(units, pattern) {
  return pattern.replace(/\d(?:\.(\d+))?$/, (_, decimals = "") =>
    (units / 10 ** decimals.length).toLocaleString("en", { minimumFractionDigits: decimals.length }));
}

// A closed list cuts a long choice off, so the row repeats it in full.
function describe(row) {
  const option = row.querySelector("[name^=decision-]").selectedOptions[0], reason = row.querySelector("[data-reason]");
  row.querySelector("[data-chosen]").textContent = option.dataset.shares || option.value.startsWith("gift-") ? option.text : "";
  if (reason) reason.hidden = !option.defaultSelected;
}

function update() {
  const totals = new Map();
  for (const row of form.querySelectorAll("tbody tr")) {
    describe(row);
    for (const [kind, units] of sharesOf(row)) {
      const key = `${row.dataset.group} ${kind}`;
      totals.set(key, (totals.get(key) ?? 0) + units);
    }
  }
  for (const sum of form.querySelectorAll("[data-key]")) {
    const total = totals.get(sum.dataset.key) ?? 0;
    sum.textContent = format(total, sum.dataset.pattern);
    sum.hidden = sum.previousElementSibling.hidden = total === 0;
  }
}

form.addEventListener("change", update);
// A browser may have restored earlier input.
addEventListener("pageshow", update);
