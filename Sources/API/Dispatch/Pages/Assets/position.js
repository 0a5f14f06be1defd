// The browser's location, for the pages of dispatch.

const explain = error => !isSecureContext ? "insecure" : error?.code === 1 ? "refused" : "unavailable";

// Shows the one explanation in `root` that applies: <p data-location="refused" hidden>.
const show = (root, state) => {
  for (const note of root.querySelectorAll("[data-location]")) note.hidden = note.dataset.location !== state;
};

const coordinates = fix => ({
  latitude: fix.coords.latitude.toFixed(6),
  longitude: fix.coords.longitude.toFixed(6),
  accuracyMeters: Math.min(100000, Math.round(fix.coords.accuracy)),
});

// A phone's clock may be wrong, so positions are dated by the Date header of the last response. Until there is one,
// the server dates them.
let clockOffset;
const send = async (token, fields) => {
  const body = new URLSearchParams({ token, ...fields });
  if (clockOffset !== undefined) body.set("at", new Date(Date.now() + clockOffset).toISOString());
  const response = await fetch("/me/position", { method: "POST", body, redirect: "manual", signal: AbortSignal.timeout(8000) });
  const date = Date.parse(response.headers.get("Date"));
  if (date) clockOffset = date - Date.now();
  return response;
};

// Fills a field with the location: <button data-locate="place">. With data-submit, it also submits the form.
for (const button of document.querySelectorAll("[data-locate]")) {
  const root = button.closest("[data-locator]");
  button.hidden = false;
  button.addEventListener("click", () => {
    show(root, "waiting");
    if (!navigator.geolocation) return show(root, explain());
    navigator.geolocation.getCurrentPosition(async fix => {
      const position = coordinates(fix);
      button.form.elements[button.dataset.locate].value = `${position.latitude}, ${position.longitude}`;
      if (button.dataset.token) await send(button.dataset.token, position).catch(() => {});
      show(root, null);
      if ("submit" in button.dataset) button.form.submit();
    }, error => show(root, explain(error)), { enableHighAccuracy: true, timeout: 20000, maximumAge: 10000 });
  });
}

// Sends the location every 5 seconds while the page is visible: <section data-sharing="required" data-token="…">.
// With "optional", the browser asks for permission only after a click, and the user can turn sharing off.
const sharing = document.querySelector("[data-sharing]");
let fix;
if (sharing) {
  const INTERVAL = 5000, RETRY = 1500;
  const start = sharing.querySelector("[data-start-sharing]"), form = sharing.querySelector("form");
  const end = sharing.querySelector("[data-stop-sharing]");
  const isTurnedOff = () => end && localStorage.getItem("sharingOff");
  let watch, timer, isBusy, problem = "waiting";

  const report = async () => {
    if (isBusy) return;
    clearTimeout(timer);
    if (isTurnedOff()) return turnOff();
    // A typed position stands in for the browser's, for as long as this tab is open.
    const typed = form && sessionStorage.getItem("typedPosition");
    const fields = typed ? { place: typed } : fix && coordinates(fix);
    if (!fields) return show(sharing, problem);
    let delay = INTERVAL;
    isBusy = true;
    try {
      const response = await send(sharing.dataset.token, fields);
      if (response.ok) show(sharing, typed ? "typed" : "sent");
      // A proxy's error has no request id.
      else if (response.status >= 400 && !response.headers.has("X-Request-Id")) show(sharing, "offline");
      else if (response.status === 429) delay = RETRY;
      else if (response.status === 422 && typed) sessionStorage.removeItem("typedPosition");
      else show(sharing, response.type === "opaqueredirect" || response.status === 403 ? "signed-out" : "offline");
    } catch {
      show(sharing, "offline");
    }
    isBusy = false;
    timer = setTimeout(report, isTurnedOff() ? 0 : delay);
  };

  const stop = () => {
    if (watch !== undefined) navigator.geolocation.clearWatch(watch);
    watch = fix = undefined;
  };

  const turnOff = () => {
    stop();
    [start.hidden, end.hidden] = [false, true];
    show(sharing, "stopped");
  };

  const follow = () => {
    stop();
    start.hidden = true;
    if (end) end.hidden = false;
    problem = navigator.geolocation ? "waiting" : explain();
    // A phone that lies still reports no new fixes, so the last one counts until the browser reports an error.
    watch = navigator.geolocation?.watchPosition(next => {
      const isFirst = !fix;
      fix = next;
      start.hidden = !(form && sessionStorage.getItem("typedPosition"));
      if (isFirst) report();
    }, error => {
      fix = undefined;
      problem = explain(error);
      start.hidden = false;
      if (!sessionStorage.getItem("typedPosition")) show(sharing, problem);
    }, { enableHighAccuracy: true, maximumAge: INTERVAL });
    report();
  };

  const resume = async () => {
    const permission = await navigator.permissions?.query({ name: "geolocation" }).catch(() => {});
    if (permission) permission.onchange = resume;
    if (isTurnedOff()) return turnOff();
    if (sharing.dataset.sharing === "optional" && permission?.state !== "granted") {
      start.hidden = false;
      return;
    }
    follow();
    if (sharing.dataset.sharing !== "required") return;
    // A locked screen would end the updates.
    navigator.wakeLock?.request("screen").catch(() => {});
    if (sessionStorage.getItem("typedPosition")) start.hidden = false;
  };

  start.addEventListener("click", () => {
    sessionStorage.removeItem("typedPosition");
    if (end) localStorage.removeItem("sharingOff");
    follow();
  });
  end?.addEventListener("click", () => {
    localStorage.setItem("sharingOff", "yes");
    turnOff();
    start.focus();
  });
  form?.addEventListener("submit", () => sessionStorage.setItem("typedPosition", form.elements.place.value));
  // Browsers give a hidden page no new fixes, and an old one must not pass for the current position.
  document.addEventListener("visibilitychange", () => document.hidden ? stop() : resume());
  if (!document.hidden) resume();
}

// Sends the measured position at once, if there is one, and returns the response. Rejects without a connection.
export async function sendPosition() {
  if (!sharing || !navigator.geolocation || sessionStorage.getItem("typedPosition")) return;
  const current = fix ?? await new Promise(resolve => {
    navigator.geolocation.getCurrentPosition(resolve, () => resolve(), { enableHighAccuracy: true, maximumAge: 5000 });
    // The browser's own timeout does not run while it asks for permission.
    setTimeout(() => resolve(fix), 10000);
  });
  if (current) return send(sharing.dataset.token, coordinates(current));
}

// A typed position does not outlive the shift.
if (document.querySelector("[data-off-shift]")) sessionStorage.removeItem("typedPosition");

if (document.querySelector(".offer") && navigator.userActivation?.hasBeenActive) navigator.vibrate?.([200, 100, 200]);
