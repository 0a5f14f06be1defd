// Scans tickets by camera, keyboard-emulating scanner or manual entry. Offline, it checks the downloaded ticket list and
// the signatures locally, and uploads the admissions later. Without this script, the page's form works online only.
//
//   scan ──▶ waiting ──▶ the server answers in time ──▶ its verdict, which also updates the list
//                   └──▶ no answer ──▶ the list admits ──▶ queue, uploaded later
//                                 └──▶ the list refuses or cannot tell ──▶ unanswered
//
// A request without an answer may still have used the ticket. Its upload, or the next scan of the same code, therefore
// repeats its nonce, and gets the verdict of that request. Every scan is stored before it is sent, and gets a verdict.
const door = document.querySelector("[data-door]");
const event = door.dataset.door, here = `/events/${event}/door`;
const form = door.querySelector("form");
const answer = document.getElementById("answer");
const store = name => `door ${event} ${name}`;
// The values for which the storage had no space.
const unsaved = new Map();
const read = (name, usual) => {
  try { return unsaved.get(name) ?? JSON.parse(localStorage.getItem(store(name))) ?? usual; } catch { return usual; }
};
function keep(name, value) {
  const write = () => { localStorage.setItem(store(name), JSON.stringify(value)); unsaved.delete(name); };
  try {
    try { write(); } catch {
      // The list can be downloaded again, but scans cannot.
      localStorage.removeItem(store("list"));
      write();
    }
  } catch { unsaved.set(name, value); }
}

// A stored sequence of scans. It is read for each use, because another tab may have changed it.
function storedScans(name, lifetime = Infinity) {
  const all = () => read(name, []).filter(scan => Date.now() - Date.parse(scan.scannedAt) < lifetime);
  const without = scan => all().filter(other => other.nonce !== scan.nonce);
  return {
    all,
    add: scan => keep(name, [...without(scan), scan]),
    remove: scan => keep(name, without(scan)),
    ofCode: text => all().find(scan => shortCode(scan.code) === shortCode(text)),
  };
}

// After this time the guest has left the door, and a scan of the same code is a new attempt to enter.
const visitMilliseconds = 5 * 60000;
const waiting = storedScans("waiting", visitMilliseconds);
const unanswered = storedScans("unanswered", visitMilliseconds);
const queue = storedScans("queue");

// ---------- requests ----------
class SignedOut extends Error {}

// With this query, the service worker waits for the server instead of showing the cached page again.
const signIn = () => location.replace(`${here}?fresh`);
if (location.search === "?fresh") history.replaceState(null, "", here);

async function request(path, fields, timeout) {
  const token = form.elements.token.value;
  const answer = await fetch(path, {
    method: fields ? "POST" : "GET", body: fields && new URLSearchParams({ ...fields, token }),
    signal: AbortSignal.timeout(timeout), cache: "no-store", redirect: "manual",
  });
  // A retry would not help: the user is signed out or has lost access. A proxy's error has no request id.
  const isRefused = [401, 403, 404].includes(answer.status) && answer.headers.has("X-Request-Id");
  if (answer.type === "opaqueredirect" || isRefused) throw new SignedOut();
  if (!answer.ok) throw new Error(String(answer.status));
  return answer.json();
}

let isOnline = true;

// Sends a request, and notes whether the server has answered.
async function ask(path, fields, timeout) {
  try {
    const json = await request(path, fields, timeout);
    isOnline = true;
    return json;
  } catch (error) {
    isOnline = false;
    throw error;
  }
}

// ---------- ticket list: id → [revision, status, admission time and gate if known] ----------
let list = read("list", { key: null, at: 0, tickets: {} });
// The verdicts since the latest download began, which that download may lack.
let recentVerdicts = [];

// Applies a verdict to the list. A typed code does not tell its revision.
function apply(found, scan) {
  const revision = decode(scan.code)?.revision;
  const [latest, status, at, gate] = list.tickets[found.ticket] ?? [0, "valid"];
  if (!found.ticket || revision < latest) return;
  if (found.reason === "transferred") {
    // If this very scan admitted the old code offline, the ticket is unused after all.
    if (revision) list.tickets[found.ticket] = at === scan.scannedAt ? [revision + 1, "valid"] : [revision + 1, status, at, gate];
    return;
  }
  const ended = { refunded: "refunded", disputed: "suspended" }[found.reason] ?? "cancelled";
  list.tickets[found.ticket] = [revision ?? latest, found.at ? "used" : ended, found.at, found.gate];
}

function learn(found, scan) {
  recentVerdicts.push([found, scan]);
  apply(found, scan);
  keep("list", list);
  count();
}

const admission = scan => ({ ticket: scan.ticket, at: scan.scannedAt, gate: scan.gate });

async function refresh() {
  const tickets = {}, tables = {};
  recentVerdicts = [];
  let path = `${here}/list`, key = null;
  while (path) {
    const page = await ask(path, null, 15000);
    key = page.publicKey;
    for (const [ticket, revision, status, table] of page.items) [tickets[ticket], tables[ticket]] = [[revision, status], table];
    path = page.next;
  }
  list = { key, at: Date.now(), tickets, tables };
  for (const [found, scan] of recentVerdicts) apply(found, scan);
  for (const scan of queue.all()) {
    if ((tickets[scan.ticket]?.[1] ?? "valid") === "valid") apply(admission(scan), scan);
  }
  keep("list", list);
  count();
}

function count() {
  const all = Object.values(list.tickets), inside = all.filter(ticket => ticket[1] === "used").length;
  const total = inside + all.filter(ticket => ticket[1] === "valid").length;
  const shown = door.querySelector("[data-count]");
  shown.hidden = !list.at;
  shown.querySelector("b").textContent = inside;
  shown.querySelector("small").textContent = `of ${total} are in`;
}

// ---------- codes: version 1 │ event 8 │ ticket 8 │ revision 2 │ signature 64 ----------
function decode(text) {
  try {
    const bytes = Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), letter => letter.charCodeAt(0));
    if (bytes.length !== 83 || bytes[0] !== 1) return null;
    const view = new DataView(bytes.buffer);
    return {
      event: String(view.getBigUint64(1)), ticket: String(view.getBigUint64(9)), revision: view.getUint16(17),
      signed: bytes.slice(0, 19), signature: bytes.slice(19),
    };
  } catch { return null; }
}

// Returns the same text for a ticket's full code and for its typed one. It follows ShortTicketCode.swift.
function shortCode(text) {
  const code = decode(text);
  if (!code) return text.toUpperCase().replace(/[\s\p{P}]/gu, "").replaceAll("O", "0").replace(/[IL]/g, "1");
  const locator = BigInt.asUintN(64, BigInt(code.ticket) * 0x9E3779B97F4A7C15n) >> 44n;
  const proof = BigInt(new DataView(code.signature.buffer).getUint32(0) >>> 12);
  const digits = (locator << 20n | proof).toString(32).padStart(8, "0");
  return Array.from(digits, digit => "0123456789ABCDEFGHJKMNPQRSTVWXYZ"[parseInt(digit, 32)]).join("");
}

// Returns whether the code has a valid signature from the event, or null if this browser cannot verify it.
async function isSigned(code) {
  if (!list.key || !globalThis.crypto?.subtle) return null;
  try {
    const raw = Uint8Array.from(atob(list.key.replaceAll("-", "+").replaceAll("_", "/")), letter => letter.charCodeAt(0));
    const key = await crypto.subtle.importKey("raw", raw, "Ed25519", false, ["verify"]);
    return await crypto.subtle.verify("Ed25519", key, code.signature, code.signed);
  } catch { return null; }
}

// Returns the verdict of the downloaded list.
async function judge(text) {
  const code = decode(text);
  // Only the server can check a short code or a ticket's number.
  if (!code) return { result: text.length <= 30 ? "unchecked" : "unknown" };
  if (code.event !== event) return { result: "wrong-event" };
  const signed = await isSigned(code);
  // The list alone proves nothing, because anybody who knows a ticket's number can build the rest of its code.
  if (signed === null) return { result: "unchecked" };
  if (!signed) return { result: "unknown" };
  const [revision, status, at, gate] = list.tickets[code.ticket] ?? [0, "valid"];
  if (code.revision < revision) return { result: "cancelled", reason: "transferred" };
  // The ticket was sold or transferred after the list was downloaded.
  const isNewer = code.revision > revision;
  // The server will refuse the upload of an older code, so that admission has not used the ticket.
  const isUsedByOlderCode = isNewer && queue.all().some(scan => scan.ticket === code.ticket && scan.scannedAt === at);
  if (status === "valid" || isUsedByOlderCode) {
    const table = list.tables?.[code.ticket];
    return { result: "valid", ticket: code.ticket, seat: table && `Table ${table}` };
  }
  if (status === "used") return { result: "already-redeemed", at, gate };
  return { result: "cancelled", reason: status === "suspended" ? "disputed" : status };
}

// ---------- scanning ----------
const nonce = () => Array.from(crypto.getRandomValues(new Uint8Array(12)), byte => byte.toString(16).padStart(2, "0")).join("");
let isBusy = false;

function scan(text) {
  const code = text.trim();
  if (!code) return;
  // The server would refuse the request: the camera read something other than a ticket.
  if (code.length > 1000 || /\p{Cc}/u.test(code)) return show({ result: "unknown" });
  const gate = form.elements.gate.value.replace(/\p{Cc}/gu, " ").trim() || "Entrance";
  keep("gate", gate);
  waiting.add({ code, gate, nonce: nonce(), scannedAt: new Date().toISOString() });
  checkWaiting();
}

// Checks the waiting scans one at a time, so that each verdict takes the earlier ones into account.
async function checkWaiting() {
  if (isBusy) return tell();
  isBusy = true;
  try {
    // After one timeout, the scans that are already waiting do not each wait for another.
    let isServerSkipped = false;
    for (let made; (made = waiting.all()[0]);) {
      tell();
      const found = await check(made, isServerSkipped);
      isServerSkipped = !isOnline;
      waiting.remove(made);
      if (found.search) return location.assign(found.search);
      show(found);
    }
  } catch (error) {
    if (!(error instanceof SignedOut)) throw error;
    signIn();
  } finally {
    isBusy = false;
    tell();
  }
}

async function check(made, isServerSkipped) {
  // The server does not know of this admission yet, and would admit a second person.
  const admitted = queue.ofCode(made.code);
  if (admitted) {
    const listed = await judge(admitted.code);
    return listed.result === "cancelled" ? listed : { result: "already-redeemed", ...admission(admitted) };
  }
  const scan = { ...made, nonce: unanswered.ofCode(made.code)?.nonce ?? made.nonce };
  // If the list cannot decide, a slow answer is better than none.
  const needsServer = (await judge(scan.code)).result === "unchecked";
  if (needsServer || !isServerSkipped) {
    unanswered.add(scan);
    try {
      const found = await ask(`${here}/scans`, { code: scan.code, gate: scan.gate, nonce: scan.nonce }, needsServer ? 10000 : 2500);
      unanswered.remove(scan);
      learn(found, scan);
      return found;
    } catch (error) {
      if (error instanceof SignedOut) throw error;
    }
  }
  const found = await judge(scan.code);
  if (found.result === "valid") {
    const entry = { ...scan, ticket: found.ticket };
    queue.add(entry);
    unanswered.remove(scan);
    learn(admission(entry), entry);
  }
  return found;
}

// ---------- verdicts ----------
let shownAt = 0;

const clock = at => new Date(at).toLocaleTimeString([], { hour: "numeric", minute: "2-digit" });

// Adds a verdict to those on the screen, so that none is replaced before it was read.
function show(found) {
  const template = document.getElementById(found.result), page = template.content.cloneNode(true);
  const detail = page.querySelector("[data-detail]");
  page.querySelector("[data-seat]").textContent = found.seat ?? "";
  if (found.result === "valid") {
    detail.textContent = [found.guest, found.type].filter(Boolean).join(", ");
    // An admission without a connection has no time on the server yet.
    const undo = page.querySelector(".undo");
    if (found.at) for (const [name, value] of [["ticket", found.ticket], ["usedAt", found.at], ["gate", found.gate]]) undo.elements[name].value = value;
    else undo.remove();
    // The connection may be too slow to download the list again before the ticket's next scan.
    undo.addEventListener("submit", () => {
      list.tickets[found.ticket] = [list.tickets[found.ticket]?.[0] ?? 0, "valid"];
      keep("list", list);
    });
  }
  if (found.result === "cancelled") detail.textContent = template.getAttribute("data-" + found.reason) ?? "This ticket was cancelled.";
  if (found.result === "already-redeemed") {
    const where = found.gate ? ` at ${found.gate}` : "";
    detail.textContent = `${found.at ? `Scanned at ${clock(found.at)}${where}.` : "Scanned before."} Did the guest step out for a moment?`;
  }
  const button = page.querySelector("a");
  button.addEventListener("click", event => { event.preventDefault(); next(); });
  answer.append(page);
  shownAt = Date.now();
  door.hidden = true;
  button.focus();
  // A browser refuses to vibrate after a reload, until the page has been tapped.
  if (navigator.userActivation?.hasBeenActive !== false) {
    navigator.vibrate?.(found.result === "valid" ? 80 : [120, 80, 120]);
  }
}

function next() {
  answer.replaceChildren();
  door.hidden = false;
  if (!camera) form.elements.code.focus();
}

form.addEventListener("submit", event => {
  event.preventDefault();
  const text = form.elements.code.value;
  form.elements.code.value = "";
  scan(text);
});

const inputs = Array.from(door.querySelectorAll("input:not([type=hidden])"));
// The latest keys, as many as a full code has, each with the values that the inputs had before it.
let strokes = [];

// A handheld scanner types at any time: while a verdict appears, or while the focus is on a button or in another field.
document.addEventListener("keydown", event => {
  const field = form.elements.code;
  if (!event.key || event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.key === "Enter") {
    const code = strokes.map(stroke => stroke.key).join(""), first = strokes[0];
    strokes = [];
    if (decode(code)) {
      event.preventDefault();
      inputs.forEach((input, index) => { input.value = first.values[index]; });
      scan(code);
    } else if (door.hidden && field.value) {
      event.preventDefault();
      form.requestSubmit();
    }
  }
  if (event.key.length !== 1 || event.key === " ") return;
  strokes = [...strokes.slice(-110), { key: event.key, values: inputs.map(input => input.value) }];
  // The first key of a code dismisses the verdicts, unless there was no time to read them or more are to come.
  if (door.hidden && !isBusy && !field.value && Date.now() - shownAt > 2000) next();
  if (door.hidden) {
    event.preventDefault();
    field.value += event.key;
  } else if (!document.activeElement.matches("input")) {
    field.focus();
  }
});

// ---------- connection ----------
function tell() {
  const scans = number => number === 1 ? "1 scan" : `${number} scans`;
  const unsent = queue.all().length, unchecked = waiting.all().length, flagged = read("flagged", 0);
  document.getElementById("checking").textContent = unchecked ? `Checking ${scans(unchecked)}…` : "";
  const note = document.getElementById("offline");
  note.hidden = isOnline && !unsent;
  const knows = list.at ? `This phone has the ticket list as of ${clock(list.at)}.` : "This phone has no ticket list yet, so it cannot check tickets.";
  note.querySelector("b").textContent = isOnline ? "Connected again." : list.at ? "No connection. Keep scanning." : "No connection.";
  note.querySelector("span").textContent = (isOnline ? "" : knows) + (unsent ? ` It has ${scans(unsent)} to send.` : "");
  const wrong = document.getElementById("flagged");
  wrong.hidden = !flagged;
  wrong.querySelector("b").textContent = flagged === 1 ? "1 person came in who should not have." : `${flagged} people came in who should not have.`;
}

// Uploads the offline admissions in order.
async function upload() {
  for (let scan; (scan = queue.all()[0]);) {
    const { ticket, ...fields } = scan;
    const found = await ask(`${here}/scans`, fields, 10000);
    // Another tab may have uploaded and counted the scan meanwhile.
    if (found.result !== "valid" && queue.ofCode(scan.code)) keep("flagged", read("flagged", 0) + 1);
    queue.remove(scan);
    learn(found, scan);
    tell();
  }
}

// Admissions by name and undone ones happen on other pages.
let isListChanged = /\/door\/(guests|admit)/.test(document.referrer);

async function work() {
  try {
    await upload();
    // Larger lists are refreshed less often.
    const age = Date.now() - list.at;
    if (isListChanged || age > Math.max(60000, Object.keys(list.tickets).length * 60)) await refresh();
    isListChanged = false;
  } catch (error) {
    if (error instanceof SignedOut) return signIn();
  }
  tell();
  setTimeout(work, isOnline ? 15000 : 4000);
}

// ---------- camera ----------
let camera = null;

// Reads codes on the server, for browsers without a BarcodeDetector. A form holds at most 64 KiB.
function serverDetector() {
  const canvas = document.createElement("canvas");
  canvas.width = canvas.height = 560;
  return {
    pause: 350,
    async detect(video) {
      const side = Math.min(video.videoWidth, video.videoHeight);
      if (!side) return [];
      canvas.getContext("2d").drawImage(video, (video.videoWidth - side) / 2, (video.videoHeight - side) / 2, side, side, 0, 0, 560, 560);
      let frame;
      for (const quality of [0.6, 0.35, 0.15]) {
        frame = canvas.toDataURL("image/jpeg", quality).split(",")[1].replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
        if (frame.length < 60000) break;
      }
      try {
        const { codes } = await request(`${here}/frames`, { frame }, 5000);
        help.textContent = aim;
        return codes.map(rawValue => ({ rawValue }));
      } catch {
        help.textContent = "The server cannot read the camera’s picture now. Type the code.";
        await new Promise(resume => setTimeout(resume, 2000));
        return [];
      }
    },
  };
}

async function see() {
  // Some browsers have the class but no formats.
  const formats = await globalThis.BarcodeDetector?.getSupportedFormats?.().catch(() => []);
  const isBuiltIn = "BarcodeDetector" in globalThis && (formats?.includes("qr_code") ?? true);
  const detector = isBuiltIn ? new BarcodeDetector({ formats: ["qr_code"] }) : serverDetector();
  const frame = door.querySelector(".scan"), video = document.createElement("video");
  video.muted = video.playsInline = true;
  video.srcObject = await navigator.mediaDevices.getUserMedia({ video: { facingMode: "environment" } });
  await video.play();
  frame.prepend(video);
  camera = video;
  // A scanned ticket stays in front of the camera for a while: code → when it was last seen.
  const inView = new Map();
  const look = async () => {
    if (door.hidden) {
      for (const code of inView.keys()) inView.set(code, Date.now());
    } else if (document.visibilityState === "visible") {
      const began = Date.now(), codes = await detector.detect(video).catch(() => []);
      const code = codes[0]?.rawValue, isNew = began - (inView.get(code) ?? 0) > 4000;
      // A sheet of several tickets must not admit them all while the first is being checked.
      const isWanted = !isBusy && !door.hidden || codes.length === 1;
      if (code && isNew && isWanted) {
        if (!isBusy && !door.hidden) inView.clear();
        scan(code);
      }
      if (code && (!isNew || isWanted)) inView.set(code, Date.now());
    }
    setTimeout(look, detector.pause ?? 150);
  };
  look();
}

const start = door.querySelector("[data-camera]"), help = door.querySelector("[data-help]");
const aim = "Hold a ticket in front of the camera";
if (navigator.mediaDevices) {
  start.hidden = false;
  start.addEventListener("click", async () => {
    try {
      await see();
      start.hidden = true;
      help.textContent = aim;
      navigator.wakeLock?.request("screen").catch(() => {});
    } catch { help.textContent = "The camera cannot be used. Allow it in the browser’s settings, or type the code."; }
  });
} else {
  help.textContent = "The camera needs an HTTPS address. Use a hand scanner, or type the code.";
}

form.elements.gate.value = read("gate", form.elements.gate.value);
const search = door.querySelector("[role=search]");
search.addEventListener("submit", () => { search.elements.gate.value = form.elements.gate.value; });
form.elements.code.focus();
count();
tell();
work();
// Scans that were waiting when the page was left or reloaded get their verdicts now.
addEventListener("pageshow", checkWaiting);
// Caches the page and its assets, so that the service worker can serve them offline.
async function keepPage() {
  await navigator.serviceWorker.register(`${here}/worker.js`, { scope: here });
  const parts = performance.getEntriesByType("resource").map(part => part.name);
  const cache = await caches.open("door");
  await cache.addAll([here, ...parts.filter(name => new URL(name).pathname.startsWith("/assets/"))]);
}
if (navigator.serviceWorker) keepPage().catch(() => {});
