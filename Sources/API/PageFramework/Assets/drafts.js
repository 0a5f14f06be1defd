// Sending one form of a page would discard what the user has typed into its other forms. Those entries wait in the tab's
// storage, and return when the same session shows the page again.
const LIFETIME_MS = 3600000;
const note = document.querySelector("script[data-unsaved]").dataset.unsaved;
const session = document.querySelector("[name=token]")?.value;
const wasRedirected = performance.getEntriesByType("navigation")[0]?.redirectCount !== 0;
const storageKey = "drafts " + location.pathname;
// After a form with `data-moves-draft`, the unsent message continues on the next page.
const MOVED_KEY = "drafts moved";

const controls = () => Array.from(document.querySelectorAll("form[method=post] :is(input, textarea, select)[name]"))
  .filter(control => !control.matches("[type=hidden], [type=password], [type=file], [data-row][name^=select-], [autocomplete=one-time-code]"));
const isBox = control => control.matches("[type=checkbox], [type=radio]");
const keyOf = control => [control.id, control.name, isBox(control) ? control.value : ""].join();
const baselineOf = control => new URLSearchParams(control.form.elements.baseline?.value);

// A form that is shown again, as after a refusal or a preview, has the user's entries as its defaults.
const refused = new Set();

// A form's `data-draft` selects the controls of an unsent message. They stay together, so that it keeps its recipient.
function isDraft(control) {
  const selector = control.form.dataset.draft;
  return selector && control.matches(selector) && control.form.querySelector("textarea").value;
}

function isEdited(control) {
  if (refused.has(keyOf(control)) || isDraft(control)) return true;
  if (isBox(control)) return control.checked !== control.defaultChecked;
  if (!control.options) return control.value !== control.defaultValue;
  return control.selectedIndex !== Math.max(0, Array.from(control.options).findIndex(option => option.defaultSelected));
}

const entryOf = control => ({
  key: keyOf(control),
  value: control.value,
  checked: control.checked,
  digest: baselineOf(control).get(control.name),
  isText: control.matches("textarea, [name^=file-]:checked"),
});

function store(key, edited, sent) {
  const entries = edited.map(control => control.form === sent ? { key: keyOf(control), wasSent: true } : entryOf(control));
  const action = new URL(sent.getAttribute("action") ?? "", location.href).href;
  sessionStorage.setItem(key, JSON.stringify({ session, storageKey, action, until: Date.now() + LIFETIME_MS, entries }));
}

function storeAll(sent) {
  store(storageKey, controls().filter(isEdited), sent);
  if ("movesDraft" in sent.dataset) store(MOVED_KEY, controls().filter(isDraft), sent);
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

const element = (name, properties) => Object.assign(document.createElement(name), properties);
const warning = () => element("p", { className: "note warn", role: "status", textContent: note });

// Shows, for copying, the texts and file names whose controls are no longer on the page.
function showOrphans(entries) {
  const texts = entries.map(entry => element("bdi", { className: "saved-text", textContent: entry.value }));
  const part = element("div", { className: "slim" });
  part.append(warning(), ...texts);
  document.querySelector("main").prepend(part);
}

function restoreAll(key) {
  const drafts = JSON.parse(sessionStorage.getItem(key));
  sessionStorage.removeItem(key);
  if (!drafts || drafts.session !== session || drafts.until < Date.now()) return;
  sessionStorage.removeItem(drafts.storageKey);
  const all = controls(), forms = new Set(), orphans = [];
  for (const entry of drafts.entries) {
    const [control, duplicate] = all.filter(control => keyOf(control) === entry.key);
    if (!control || duplicate) {
      if (entry.isText && entry.value) orphans.push(entry);
    } else if (!entry.wasSent) {
      restore(control, entry);
      forms.add(control.form);
    } else if (!wasRedirected && location.href === drafts.action) {
      refused.add(entry.key);
    }
  }
  for (const form of forms) {
    form.querySelector(":scope > :not([type=hidden], .hidden)").before(warning());
  }
  if (orphans.length) showOrphans(orphans);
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
