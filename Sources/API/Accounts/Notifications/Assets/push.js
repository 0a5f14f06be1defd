// Subscribes this browser to Web Push, and submits the subscription in the form that has data-push-key.
"use strict";

(async () => {
  if (!(navigator.serviceWorker && window.PushManager && window.Notification)) return;
  const form = document.querySelector("[data-push-key]"), button = form.querySelector("button");
  const status = document.querySelector("[data-push-status]");
  const blocked = status.dataset.blocked;

  const registration = await navigator.serviceWorker.getRegistration("/");
  const current = await registration?.pushManager.getSubscription();
  // The browser may have dropped a subscription that the server still has.
  let isOn = false;
  for (const row of document.querySelectorAll("[data-endpoint]")) {
    if (row.dataset.endpoint === current?.endpoint) isOn = true; else row.hidden = true;
  }
  form.hidden = isOn;
  status.textContent = Notification.permission === "denied" ? blocked : "";

  form.addEventListener("submit", async event => {
    event.preventDefault();
    button.disabled = true;
    try {
      // Safari asks only if this is the first thing that follows the click.
      if (await Notification.requestPermission() !== "granted") {
        status.textContent = blocked;
        return;
      }
      await navigator.serviceWorker.register("/push-worker.js");
      const { pushManager } = await navigator.serviceWorker.ready;
      // A new endpoint, so that the messages of an account that used this browser before no longer arrive.
      await (await pushManager.getSubscription())?.unsubscribe();
      const subscription = await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: form.dataset.pushKey });
      const { endpoint, keys } = subscription.toJSON();
      form.elements.endpoint.value = endpoint;
      form.elements.p256dh.value = keys.p256dh;
      form.elements.auth.value = keys.auth;
      form.submit();
    } catch (error) {
      status.textContent = status.dataset.failed + " " + error.message;
    } finally {
      button.disabled = false;
    }
  });
})();
