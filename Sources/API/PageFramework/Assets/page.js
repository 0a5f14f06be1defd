// Progressive enhancements. Every page works without them.

// Prevents double submission. The server also deduplicates the forms that move money or stock.
// A GET form may be a download, after which the page stays and its other buttons must work.
document.addEventListener("submit", event => {
  if (event.defaultPrevented || event.target.getAttribute("method") !== "post") return;
  if (event.target.dataset.sent) return event.preventDefault();
  event.target.dataset.sent = "yes";
  setTimeout(() => { delete event.target.dataset.sent; }, 10000);
});
addEventListener("pageshow", () => {
  for (const form of document.querySelectorAll("[data-sent]")) delete form.dataset.sent;
});

// Shows the total and interval on the pay button: <span data-total="URL" data-label="Give $40">Give</span>.
// The server words the label, so the button and the charge come from one parser. Until it has, no amount is shown.
// The second line of its response is the hint about the card fee: <small data-fee>.
for (const form of document.querySelectorAll("form:has([data-total])")) {
  const total = form.querySelector("[data-total]"), own = form.elements.own, plain = total.textContent;
  const fee = form.querySelector("[data-fee]");
  const fields = () => new URLSearchParams([["lang", document.documentElement.lang], ...Array.from(new FormData(form))
    .filter(([name, value]) => value && /^(amount|own|to-.*|interval|source|fee)$/.test(name))]).toString();
  const labels = new Map();
  // A browser may have restored earlier input, for which the rendered label is wrong.
  const isUnchanged = input => /radio|checkbox/.test(input.type) ? input.checked === input.defaultChecked : input.value === input.defaultValue;
  if (Array.from(form.querySelectorAll("input")).every(isUnchanged)) labels.set(fields(), [total.dataset.label, fee?.textContent]);
  let timer;
  const update = () => {
    const query = fields();
    const [label, hint] = labels.get(query) ?? [plain];
    total.textContent = label;
    if (fee && hint) fee.textContent = hint;
    clearTimeout(timer);
    if (labels.has(query)) return;
    timer = setTimeout(async () => {
      const response = await fetch(`${total.dataset.total}?${query}`).catch(() => null);
      if (!response?.ok) return;
      labels.set(query, (await response.text()).split("\n"));
      if (query === fields()) update();
    }, 150);
  };
  own.addEventListener("input", () => { if (own.value) form.querySelector("[name=amount][value=own]").checked = true; });
  form.addEventListener("change", event => {
    if (event.target.name === "amount" && event.target.value !== "own") own.value = "";
  });
  for (const name of ["input", "change"]) form.addEventListener(name, update);
  addEventListener("pageshow", update);
  update();
}

// Adds a typed gift to the total of a purchase: <form data-sums="URL">, <dd data-sum="sum">. The hidden field changes
// together with the visible total, so the server asks again if the form is sent before the response has arrived.
for (const form of document.querySelectorAll("form[data-sums]")) {
  const { gift, total } = form.elements;
  if (!gift) continue;
  let timer;
  const update = async () => {
    const typed = gift.value, query = new URLSearchParams({ lang: document.documentElement.lang, gift: typed });
    const sums = await fetch(`${form.dataset.sums}?${query}`).then(response => response.json()).catch(() => null);
    if (!sums?.sum || typed !== gift.value) return;
    for (const part of document.querySelectorAll("[data-sum]")) part.textContent = sums[part.dataset.sum];
    for (const part of form.querySelectorAll("[data-gift]")) part.hidden = !sums.gift;
    total.value = sums.minorUnits;
  };
  gift.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(update, 150);
  });
  // A browser may have restored earlier input.
  addEventListener("pageshow", () => { if (gift.value !== gift.defaultValue) update(); });
}

// Suggests known donors: <input name="donor" data-donors="URL">. If its form has a hidden "donor-id", that gets the chosen
// donor, and the form's parts with data-new-donor are hidden meanwhile. With data-email="FIELD", the input gets the donor's
// name, and that field their address. Other inputs are searches, and get only names.
const donorsByLabel = new Map();
for (const input of document.querySelectorAll("[data-donors]")) {
  const picked = input.form.elements[`${input.name}-id`], list = document.createElement("datalist");
  const email = input.form.elements[input.dataset.email];
  list.id = `${input.name}-suggestions`;
  document.body.append(list);
  input.setAttribute("list", list.id);
  const isPicked = () => Boolean(picked?.value) && picked.value.replace(/^\S+ /, "") === input.value.trim();
  const update = () => {
    for (const part of input.form.querySelectorAll("[data-new-donor]")) part.hidden = isPicked();
  };
  const suggest = async () => {
    const typed = input.value, query = new URLSearchParams({ q: typed });
    const donors = await fetch(`${input.dataset.donors}?${query}`).then(response => response.json()).catch(() => null);
    if (!Array.isArray(donors) || typed !== input.value) return;
    for (const donor of donors) donorsByLabel.set(donor.label, donor);
    const values = new Set(donors.map(donor => picked || email ? donor.label : donor.name));
    list.replaceChildren(...Array.from(values, value => new Option("", value)));
  };
  // An address that was filled in goes with its name, so that the next person's tickets are not sent there.
  let filled;
  const fillIn = donor => {
    const isReplaced = donor || !filled?.name.split(" ").some(word => input.value.split(" ").includes(word));
    if (filled && isReplaced) {
      if (email.value === filled.email) email.value = "";
      filled = null;
    }
    if (!donor) return;
    filled = donor;
    input.value = donor.name;
    email.value = donor.email ?? email.value;
    list.replaceChildren();
  };
  let timer;
  input.addEventListener("input", () => {
    const donor = donorsByLabel.get(input.value);
    if (donor && picked) picked.value = `${donor.id} ${input.value}`;
    if (email) fillIn(donor);
    update();
    clearTimeout(timer);
    if (!donor && !isPicked() && input.value.trim().length > 1) timer = setTimeout(suggest, 150);
  });
  addEventListener("pageshow", update);
}

// Countdown: <b data-seconds="494">8:14</b>. Only the server decides expiry.
for (const clock of document.querySelectorAll("[data-seconds]")) {
  const end = performance.now() + clock.dataset.seconds * 1000;
  const tick = () => {
    const left = Math.max(0, Math.ceil((end - performance.now()) / 1000));
    clock.textContent = Math.floor(left / 60) + ":" + String(left % 60).padStart(2, "0");
    if (left > 0) setTimeout(tick, 250);
  };
  tick();
}

for (const button of document.querySelectorAll("[data-print]")) {
  button.hidden = false;
  button.addEventListener("click", () => print());
}

// Sharing: <button data-copy="text" data-done="Copied" hidden> and <button data-share="url" data-title="…" hidden>.
for (const button of document.querySelectorAll("[data-copy]")) {
  const label = button.textContent;
  button.hidden = !navigator.clipboard;
  button.addEventListener("click", () => navigator.clipboard.writeText(button.dataset.copy).then(() => {
    button.textContent = button.dataset.done;
    setTimeout(() => { button.textContent = label; }, 3000);
  }, () => {}));
}
for (const button of document.querySelectorAll("[data-share]")) {
  button.hidden = !navigator.share;
  // It rejects if the user closes the dialog.
  button.addEventListener("click", () => navigator.share({ url: button.dataset.share, title: button.dataset.title }).catch(() => {}));
}

for (const button of document.querySelectorAll("[data-fullscreen]")) {
  button.hidden = !document.fullscreenEnabled;
  button.addEventListener("click", () => {
    document.documentElement.requestFullscreen();
    navigator.wakeLock?.request().catch(() => {});
  });
}

// Email links carry their secret in the URL fragment, which browsers never send to a server.
for (const form of document.querySelectorAll("form[data-code]")) {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (!token) continue;
  form.elements.code.value = token;
  form.elements.code.closest(".field").hidden = true;
  history.replaceState(null, "", location.pathname);
}

// Follows a link automatically, once, because the CSP forbids a form to redirect to another site.
if (location.hash === "#go") {
  history.replaceState(null, "", location.pathname + location.search);
  const link = document.querySelector("a[data-go]");
  if (link) location.assign(link.href);
}

// Shows times in the browser's time zone, and recent ones as relative times: <time datetime="…" data-local>.
// Future times use data-local="day", which always shows the date; data-local="clock" always shows the time of day.
const language = document.documentElement.lang, dateLocale = language === "en" ? "en-GB" : language;
const clockTime = moment => moment.toLocaleTimeString(language, { hour: "numeric", minute: "2-digit" });
const tellTimes = root => {
  for (const time of root.querySelectorAll("time[data-local]")) {
    const moment = new Date(time.dateTime), minutes = Math.round((Date.now() - moment) / 60000);
    const words = (count, unit) => new Intl.RelativeTimeFormat(language, { numeric: "auto" }).format(-count, unit);
    time.title = moment.toLocaleString();
    const year = moment.getFullYear() === new Date().getFullYear() ? undefined : "numeric";
    if (time.dataset.local === "clock") {
      const day = moment.toDateString() === new Date().toDateString() ? ""
        : moment.toLocaleDateString(dateLocale, { day: "numeric", month: "long", year }) + ", ";
      time.textContent = day + clockTime(moment).toLowerCase();
      continue;
    }
    time.textContent = time.dataset.local === "day" || minutes >= 720
      ? moment.toLocaleDateString(dateLocale, { day: "numeric", month: "long", year })
      : minutes < 1 ? (language === "en" ? "just now" : words(0, "second"))
      : minutes < 60 ? words(minutes, "minute") : words(Math.round(minutes / 60), "hour");
  }
};
tellTimes(document);
setInterval(() => tellTimes(document), 30000);

// Adds a meeting's time in the browser's zone, if that differs from the time shown.
for (const line of document.querySelectorAll("[data-shown-zone]")) {
  const parts = { weekday: "long", day: "numeric", month: "long", hour: "numeric", minute: "2-digit", hourCycle: language === "en" ? "h12" : "h23" };
  const span = timeZone => new Intl.DateTimeFormat(dateLocale, { ...parts, timeZone }).formatRange(new Date(line.dataset.start), new Date(line.dataset.end));
  line.append(span());
  try {
    line.hidden = span() === span(line.dataset.shownZone);
  } catch {
    // The browser does not know the meeting's zone.
    line.hidden = false;
  }
}

// Replaces an element's content, and keeps the user's place in it: open sections, scrolled tables and the focus.
function replaceContent(part, html) {
  const controls = () => Array.from(part.querySelectorAll("summary, a[href], .scroll"));
  const key = control => [control.tagName, control.href, control.getAttribute("aria-label") ?? control.textContent].join();
  const states = new Map(controls().map(control => [key(control), {
    isOpen: control.matches("details[open] > summary"), scrollLeft: control.scrollLeft, hasFocus: control === document.activeElement,
  }]));
  part.innerHTML = html;
  for (const control of controls()) {
    const state = states.get(key(control));
    if (state?.isOpen) control.parentElement.open = true;
    if (state?.scrollLeft) control.scrollLeft = state.scrollLeft;
    if (state?.hasFocus) control.focus({ preventScroll: true });
  }
}

// Live updates: <body data-feed="…"> names a stream of server-sent events. Each event is named after an element,
// <span data-live="raised">, and carries its new HTML as a JSON string. An event named "go" navigates to another page.
// Hidden pages disconnect, because browsers limit open streams. If the stream fails, the page shows its last update time.
if (document.body.dataset.feed) {
  const lost = document.querySelector("[data-lost]");
  const shown = new Map();
  let feed, last = new Date(), retryDelay = 2000;
  const listen = () => {
    feed = new EventSource(document.body.dataset.feed);
    for (const name of new Set(Array.from(document.querySelectorAll("[data-live]"), part => part.dataset.live))) {
      feed.addEventListener(name, event => {
        last = new Date();
        // Replacing equal markup would only lose the selection and a screen reader's position.
        if (shown.get(name) === event.data) return;
        shown.set(name, event.data);
        for (const part of document.querySelectorAll(`[data-live="${name}"]`)) {
          replaceContent(part, JSON.parse(event.data));
          tellTimes(part);
        }
      });
    }
    feed.addEventListener("go", event => {
      // Navigating would abandon a form that is on its way, and its response.
      if (!document.querySelector("[data-sent]")) location.replace(JSON.parse(event.data));
    });
    feed.addEventListener("open", () => {
      retryDelay = 2000;
      if (lost) lost.hidden = true;
    });
    feed.addEventListener("error", ({ target }) => {
      // Browsers reconnect after a lost connection, but not after an error response such as a 503.
      if (target.readyState === EventSource.CLOSED) {
        setTimeout(() => { if (feed === target && !document.hidden) listen(); }, retryDelay);
        retryDelay = Math.min(2 * retryDelay, 60000);
      }
      if (!lost || !lost.hidden) return;
      lost.querySelector("time").textContent = clockTime(last);
      lost.hidden = false;
    });
  };
  if (!document.hidden) listen();
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) feed?.close(); else listen();
  });
  addEventListener("pagehide", () => feed?.close());
}

// Default an event's time zone to the organizer's.
for (const field of document.querySelectorAll("[data-zone]")) {
  if (!field.value) field.value = Intl.DateTimeFormat().resolvedOptions().timeZone;
}

// On a phone, a menu scrolls sideways. Show its current entry.
for (const link of document.querySelectorAll(".menu [aria-current]")) {
  link.parentElement.scrollLeft = link.offsetLeft + (link.offsetWidth - link.parentElement.clientWidth) / 2;
}

// The partial `select-all` selects every <input type="checkbox" data-row> of its form.
for (const all of document.querySelectorAll("[data-select-all]")) {
  const rows = () => Array.from(all.form.elements).filter(box => box.matches("[data-row]:enabled"));
  const update = () => {
    all.checked = rows().every(box => box.checked);
    all.indeterminate = !all.checked && rows().some(box => box.checked);
  };
  all.form.addEventListener("change", ({ target }) => {
    if (target === all) for (const box of rows()) box.checked = all.checked;
    update();
  });
  all.closest("label").hidden = rows().length === 0;
  update();
}

// A menu of actions closes at a click beside it. Escape closes it, and the sidebar's menu too.
document.addEventListener("click", ({ target }) => {
  for (const menu of document.querySelectorAll(".overflow[open]")) menu.open = menu.contains(target);
});
function closeMenu(menu) {
  if (!menu) return;
  menu.open = false;
  menu.querySelector("summary").focus();
}
document.addEventListener("keydown", ({ key, target }) => {
  if (key === "Escape") closeMenu(target.closest(".overflow[open], .sidebar[open]"));
});
// A download does not leave the page, which its menu would go on covering.
document.addEventListener("click", ({ target }) => closeMenu(target.closest("a")?.closest(".overflow")));
document.addEventListener("submit", ({ target }) => closeMenu(target.closest("form:not([method=post])")?.closest(".overflow")));
