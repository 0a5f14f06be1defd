// Queues a clerk's entries and sends them in order, so that the field is free for the next number at once. Each entry
// keeps its attempt id until its outcome is known. Without this script, each entry loads the page.
const clerk = document.querySelector("[data-clerk]"), form = clerk.querySelector("[data-entry]");
const { amount, paddle } = form.elements, preview = form.querySelector("output");
const part = name => clerk.querySelector(`[data-${name}]`);
const attempt = () => Array.from(crypto.getRandomValues(new Uint8Array(12)), byte => byte.toString(16).padStart(2, "0")).join("");
const queue = [];

paddle.addEventListener("input", async () => {
  const typed = paddle.value;
  preview.textContent = "";
  if (!typed) return;
  const found = await fetch(`${location.pathname}/name?${new URLSearchParams({ paddle: typed })}`)
    .then(response => response.json()).catch(() => null);
  if (found && typed === paddle.value) preview.textContent = found.name;
});

clerk.addEventListener("submit", event => {
  event.preventDefault();
  const fields = new URLSearchParams(new FormData(event.target, event.submitter));
  if (event.target === form) paddle.value = preview.textContent = "";
  enqueue(fields);
});

clerk.addEventListener("click", event => {
  const level = event.target.closest("[data-level]")?.dataset.level;
  if (!level) return;
  event.preventDefault();
  amount.value = level;
  paddle.focus();
});

function enqueue(fields) {
  fields.set("attempt", attempt());
  paddle.focus();
  if (queue.push(fields) === 1) send();
}

addEventListener("beforeunload", event => { if (queue.length) event.preventDefault(); });

async function send() {
  while (queue.length) {
    const page = await submit(queue[0]);
    part("waiting").hidden = Boolean(page);
    if (page) { show(page, queue.shift()); continue; }
    part("waiting").textContent = `Not saved yet: ${queue.length}. Keep typing, and keep this page open.`;
    await new Promise(resume => setTimeout(resume, 1000));
  }
}

// Returns the page that answers an entry, or null if its outcome is not known.
async function submit(fields) {
  try {
    const response = await fetch(form.action, { method: "POST", body: fields, signal: AbortSignal.timeout(15000) });
    // Without this header, the response is a proxy's.
    if (!response.headers.has("X-Request-Id")) return null;
    if ([202, 429].includes(response.status) || response.status >= 500) return null;
    return new DOMParser().parseFromString(await response.text(), "text/html");
  } catch { return null; }
}

function show(page, fields) {
  const entries = page.querySelector("[data-entries]"), problem = page.querySelector(".summary");
  if (entries) for (const name of ["entries", "levels"]) part(name).replaceWith(page.querySelector(`[data-${name}]`));
  part("result").textContent = page.querySelector("[data-result]")?.textContent ?? "";
  if (entries && !problem) return;
  // The clerk is typing the next numbers by now, so a refusal stays until it is dismissed.
  const reason = (page.querySelector(".error") ?? problem)?.textContent ?? "You are signed out, or no longer on the team.";
  const note = Object.assign(document.createElement("p"), { className: "note bad" });
  const what = fields.has("undo") ? "Not undone." : `Paddle ${fields.get("paddle")} at ${fields.get("amount")} was not entered.`;
  note.append(Object.assign(document.createElement("span"), { textContent: `${what} ${reason.trim()}` }));
  const actions = note.appendChild(Object.assign(document.createElement("span"), { className: "actions" }));
  const offer = (textContent, act) => actions.append(Object.assign(document.createElement("button"), {
    textContent, className: "btn small quiet", onclick() { note.remove(); act(); },
  }));
  const confirm = page.querySelector("[data-confirm]");
  if (confirm) offer(confirm.textContent, () => { fields.set("confirmed", confirm.value); enqueue(fields); });
  offer("Dismiss", () => paddle.focus());
  part("problems").prepend(note);
  part("problems").scrollTop = 0;
}
