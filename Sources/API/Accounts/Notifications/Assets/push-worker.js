// Service worker that shows push messages. It handles no requests, so pages load as they do without it.
"use strict";

addEventListener("install", () => skipWaiting());

// Browsers end a subscription whose messages show nothing, so even an unreadable one is shown.
addEventListener("push", event => {
  let message = {};
  try { message = event.data.json() ?? {}; } catch {}
  event.waitUntil(registration.showNotification(message.title || "You have a new notification", {
    body: message.text,
    // A message that is sent again after a lost response replaces its first copy.
    tag: message.id,
    data: { url: message.url },
  }));
});

addEventListener("notificationclick", event => {
  event.notification.close();
  const inbox = new URL("/me/inbox", location), url = new URL(event.notification.data?.url ?? inbox, location);
  event.waitUntil(clients.openWindow(url.origin === location.origin ? url.href : inbox.href));
});

// The browser has replaced the subscription, or let it expire.
addEventListener("pushsubscriptionchange", event => event.waitUntil(renew(event.newSubscription)));

async function renew(replacement) {
  // The settings form has the server's key and the token against forged requests. A worker has no HTML parser.
  const page = await (await fetch("/me/settings")).text();
  const [, key, inputs] = page.match(/data-push-key="([^"]+)"(.*?)<\/form>/s) ?? [];
  if (!key) return;
  const subscription = replacement ?? await registration.pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: key });
  const { endpoint, keys } = subscription.toJSON();
  const body = new URLSearchParams({ endpoint, p256dh: keys.p256dh, auth: keys.auth, renewal: "yes" });
  for (const [, name, value] of inputs.matchAll(/name="(token|attempt)" value="([^"]*)"/g)) body.set(name, value);
  await fetch("/me/push", { method: "POST", body });
}
