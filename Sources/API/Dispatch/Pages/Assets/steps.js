// Sends the steps of field work in the background, so that the page outlives a loss of signal.
//
// A step is stored until the server has responded to it. Every copy has the form's attempt id, from which the server
// derives the idempotency key, and the seconds since the tap, which do not depend on how the phone's clock is set.

import { sendPosition } from "./position.js";

const STEPS = ["accept", "decline", "confirm", "drop", "arrive", "start", "stop", "no-show", "cancel", "cash-received", "cash-missing"];
const NEEDS_POSITION = ["arrive", "no-show"];
const PREFIX = "pendingStep:", RETRY = 3000, TIMEOUT = 15000;

const note = document.querySelector("[data-pending-step]");
const notes = [note, ...document.querySelectorAll("[data-while-waiting]")];
const formOf = (step, page) => Array.from(page.querySelectorAll(`[name=step][value="${step.fields.step}"]`), button => button.form)
  .find(form => form.elements.request?.value === step.fields.request);
const fieldsOf = step => ({ ...step.fields, waitedSeconds: Math.max(0, Math.floor((Date.now() - step.tappedAt) / 1000)) });
let isPending = false;

function setPending(value) {
  isPending = value;
  // While an element has data-sent, the feed does not load the page again.
  note.toggleAttribute("data-sent", value);
  for (const button of document.querySelectorAll("button[name=step]")) {
    if (STEPS.includes(button.value)) button.disabled = value;
  }
}

function showWaiting(step) {
  if (!note.hidden) return;
  note.querySelector("[data-step-label]").textContent = step.label;
  for (const part of notes) part.hidden = false;
  note.scrollIntoView({ block: "nearest" });
}

const nextChance = () => new Promise(resolve => {
  const signal = AbortSignal.timeout(RETRY);
  signal.addEventListener("abort", resolve);
  addEventListener("online", resolve, { signal });
});

// Returns the server's decision, or nothing while there is none. Rejects without a connection.
async function post(step) {
  const body = new URLSearchParams(fieldsOf(step));
  const response = await fetch(step.action, { method: "POST", body, signal: AbortSignal.timeout(TIMEOUT) });
  // 202 is the page for an unknown outcome. A proxy's response has no request id.
  if ([202, 503, 504].includes(response.status) || !response.headers.has("X-Request-Id")) return;
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  if (response.status === 429 && !page.querySelector(".summary")) return;
  return { response, page };
}

async function postAgain(step) {
  if (NEEDS_POSITION.includes(step.fields.step) && !step.fields.code) {
    // The server's position is from before the loss of signal, and a hidden page gets no new one.
    if (document.hidden) return;
    const response = await sendPosition();
    if (response?.status === 429 || response?.status >= 500) return;
  }
  return post(step);
}

// Shows a refusal in place, because submitting a wrong code again would count as another guess. Returns false if the
// response is another page, or this one in another state.
function showRefusal(step, page) {
  const summary = page.querySelector(".summary"), shown = formOf(step, document), refused = formOf(step, page);
  if (!summary || !shown || !refused || page.body.dataset.feed !== document.body.dataset.feed) return false;
  document.querySelector(".summary")?.remove();
  // The form's texts stay, because their times are already in the browser's zone.
  for (const name of ["token", "attempt"]) shown.elements[name].value = refused.elements[name].value;
  shown.removeAttribute("aria-busy");
  if (refused.querySelector(".field")) shown.replaceWith(refused);
  note.before(summary);
  for (const part of notes) part.hidden = true;
  summary.focus();
  setPending(false);
  return true;
}

// Lets the browser show the response, such as the sign-in page.
function submitNatively(step) {
  const form = Object.assign(document.createElement("form"), { method: "post", action: step.action });
  for (const [name, value] of Object.entries(fieldsOf(step))) {
    form.append(Object.assign(document.createElement("input"), { type: "hidden", name, value }));
  }
  document.body.append(form);
  form.submit();
}

async function deliver(key, step, firstAttempt) {
  setPending(true);
  const slow = setTimeout(showWaiting, RETRY, step);
  let decision = await firstAttempt(step).catch(() => {});
  clearTimeout(slow);
  while (!decision) {
    showWaiting(step);
    formOf(step, document)?.removeAttribute("aria-busy");
    await nextChance();
    decision = await postAgain(step).catch(() => {});
  }
  localStorage.removeItem(key);
  if (decision.response.redirected) location.replace(decision.response.url);
  else if (!showRefusal(step, decision.page)) submitNatively(step);
}

// Captures the event, so that it precedes the guard against double submission in page.js.
document.addEventListener("submit", event => {
  const { target: form, submitter } = event;
  if (submitter?.name !== "step" || !STEPS.includes(submitter.value)) return;
  if (isPending) return event.preventDefault();
  const fields = { ...Object.fromEntries(new FormData(form)), step: submitter.value };
  const step = { action: form.action, fields, label: submitter.textContent, tappedAt: Date.now() };
  const key = PREFIX + new URL(form.action).pathname;
  // If storage is unavailable, this throws and the browser submits the form itself.
  localStorage.setItem(key, JSON.stringify(step));
  event.preventDefault();
  form.setAttribute("aria-busy", "true");
  deliver(key, step, post);
}, { capture: true });

// A phone may have discarded the tab. A step of another session is dropped, because it may be another user's.
addEventListener("pageshow", ({ persisted }) => {
  if (persisted && isPending && navigator.onLine) return location.reload();
  for (const key of Object.keys(localStorage).filter(key => key.startsWith(PREFIX))) {
    const step = JSON.parse(localStorage.getItem(key));
    if (step.fields.token !== note.dataset.token) localStorage.removeItem(key);
    else if (!isPending) deliver(key, step, postAgain);
  }
});
