// Sending one form of a page would discard what the user has typed into its other forms. Those entries wait in the tab's
// storage, and return when the same session shows the page again.
const LIFETIME_MS = 3600000;
const note = document.querySelector("script[data-unsaved]").dataset.unsaved;
const session = document.querySelector("[name=token]")?.value;
const wasRedirected = performance.getEntriesByType("navigation")[0]?.redirectCount !== 0;
const storageKey = "drafts " + location.pathname;
// A form that leaves its page for good names, in `data-moves-drafts`, the fields that continue on the next page.
const MOVED_KEY = "drafts moved";


const controls = () => Array.from(document.querySelectorAll("form[method=post] :is(input, textarea, select)[name]"))
  .filter(control => !control.matches("[type=hidden], [type=password], [type=file], [data-row][name^=select-], [autocomplete=one-time-code]"));
const isBox = control => control.matches("[type=checkbox], [type=radio]");
const keyOf = control => [control.id, control.name, isBox(control) ? control.value : ""].join();
const baselineOf = control => new URLSearchParams(control.form.elements.baseline?.value);

// A form that is shown again, as after a refusal or a preview, has the user's entries as its defaults.
const refused = new Set();

function isEdited(control) {
  if (refused.has(keyOf(control))) return true;
  if (isBox(control)) return control.checked !== control.defaultChecked;
  if (!control.options) return control.value !== control.defaultValue;
  return control.selectedIndex !== Math.max(0, Array.from(control.options).findIndex(option => option.defaultSelected));
}

function store(key, candidates, sent) {
  const entries = candidates.filter(isEdited).map(control => control.form === sent
    ? { key: keyOf(control), wasSent: true }
    : { key: keyOf(control), value: control.value, checked: control.checked, digest: baselineOf(control).get(control.name) });
  const action = new URL(sent.getAttribute("action") ?? "", location.href).href;
  sessionStorage.setItem(key, JSON.stringify({ session, action, until: Date.now() + LIFETIME_MS, entries }));
}

function storeAll(sent) {
  store(storageKey, controls(), sent);
  const moved = controls().filter(control => sent.dataset.movesDrafts?.split(" ").includes(control.name));
  if (moved.length) store(MOVED_KEY, moved, sent);
}

function restore(control, entry) {
  if (isBox(control)) control.checked = entry.checked; else control.value = entry.value;
  // With the earlier baseline, saving still notices that somebody else has changed this field meanwhile.
  const baseline = baselineOf(control);
  baseline.set(control.name, entry.digest ?? "");
  if (control.form.elements.baseline) control.form.elements.baseline.value = baseline.toString();
  control.dispatchEvent(new Event("change", { bubbles: true }));
  for (let part = control.closest("details"); part; part = part.parentElement.closest("details")) part.open = true;
}

function restoreAll(key) {
  const drafts = JSON.parse(sessionStorage.getItem(key));
  sessionStorage.removeItem(key);
  if (!drafts || drafts.session !== session || drafts.until < Date.now()) return;
  const all = controls(), forms = new Set();
  for (const entry of drafts.entries) {
    const [control, duplicate] = all.filter(control => keyOf(control) === entry.key);
    if (!control || duplicate) continue;
    if (!entry.wasSent) {
      restore(control, entry);
      forms.add(control.form);
    } else if (!wasRedirected && location.href === drafts.action) {
      refused.add(entry.key);
    }
  }
  for (const form of forms) {
    form.querySelector(":scope > :not([type=hidden], .hidden)").before(Object.assign(document.createElement("p"), { className: "note warn", role: "status", textContent: note }));
  }
}

function discardAll() {
  for (const key of Object.keys(sessionStorage)) if (key.startsWith("drafts ")) sessionStorage.removeItem(key);
}

// An error page in between has the same address, and leaves the entries waiting.
if (controls().length) restoreAll(storageKey);
if (wasRedirected) restoreAll(MOVED_KEY); else sessionStorage.removeItem(MOVED_KEY);
addEventListener("submit", ({ target, defaultPrevented }) => {
  if (target.getAttribute("action")?.endsWith("/sign-out")) discardAll();
  else if (!defaultPrevented && controls().length) storeAll(target);
});
