"""The subscribe control and the service worker in Chromium."""

import json

from harness import PASSWORD, check, eventually

from .receiver import Subscriber

# Stands in for the browser's connection to its push service.
PUSH_MANAGER = """
const subscription = %s;
const made = { ...subscription, toJSON: () => subscription, unsubscribe: async () => localStorage.removeItem("key") };
PushManager.prototype.getSubscription = async () => localStorage.getItem("key") ? made : null;
PushManager.prototype.subscribe = async options => {
  localStorage.setItem("key", options.applicationServerKey);
  return made;
};
"""

# Lets the trial list notifications only after they have been shown. A list that races with showing can lose them.
COUNT_SHOWN = """() => {
  self.shownCount = 0;
  const show = registration.showNotification.bind(registration);
  registration.showNotification = (...parts) => show(...parts).then(() => { self.shownCount += 1; });
}"""

SHOWN = "async () => (await registration.getNotifications()).map(shown => [shown.title, shown.body])"

CLICK = """async () => {
  const [notification] = await registration.getNotifications();
  return new Promise(resolve => {
    clients.openWindow = async url => resolve(url);
    dispatchEvent(new NotificationEvent("notificationclick", { notification }));
  });
}"""

REPLACE = """subscription => new Promise(resolve => {
  const event = new Event("pushsubscriptionchange");
  dispatchEvent(Object.assign(event, { newSubscription: { toJSON: () => subscription }, waitUntil: resolve }));
})"""


def test_a_browser_subscribes_and_shows_messages(browser, cluster, client, receiver):
    site, subscriber, user = cluster.url, Subscriber(receiver, "chromium"), client.sign_up("berta")
    key = user.call("GET", "/v1/push-key")["publicKey"]
    # A private window shows no notifications.
    with browser.visitor(width=375, profile=cluster.directory / "chromium", permissions=["notifications"]) as visitor:
        context, page = visitor.context, visitor.page
        context.add_init_script(PUSH_MANAGER % json.dumps(subscriber.subscription))
        # Unlike the visitor's own checks, these include a 4xx response to a script.
        errors = []
        page.on("console", lambda message: errors.append(message.text) if message.type == "error" else None)
        devtools = context.new_cdp_session(page)
        registrations = []
        devtools.on("ServiceWorker.workerRegistrationUpdated", lambda got: registrations.extend(got["registrations"]))
        devtools.send("ServiceWorker.enable")

        page.goto(f"{site}/me/settings")
        page.fill("[name=username]", user.name)
        page.fill("[name=password]", PASSWORD)
        page.press("[name=password]", "Enter")
        page.get_by_role("button", name="Turn on notifications").click()
        page.get_by_text("On in this browser").wait_for()
        check(page.evaluate("localStorage.getItem('key')") == key, "the page subscribes with the cluster's key")
        check(page.is_checked("[name=orders-push]"), "offers are chosen for it")
        check(page.evaluate("document.documentElement.scrollWidth") <= 375, "the page fits a phone")
        manifest = devtools.send("Page.getAppManifest")
        check(not manifest["errors"] and json.loads(manifest["data"])["icons"], "the manifest parses", manifest)

        eventually(lambda: subscriber.requests, "the browser's endpoint gets a message")
        message = subscriber.decrypt(subscriber.requests[0])
        worker = context.service_workers[0]
        delivery = {"origin": site, "registrationId": registrations[-1]["registrationId"]}
        worker.evaluate(COUNT_SHOWN)

        def deliver(data):
            before = worker.evaluate("shownCount")
            devtools.send("ServiceWorker.deliverPushMessage", {**delivery, "data": data})
            eventually(lambda: worker.evaluate("shownCount") > before, "the service worker shows a message")
            return worker.evaluate(SHOWN)

        shown = [deliver(json.dumps(message)) for _ in range(2)]
        check(shown == [[[message["title"], message["text"]]]] * 2, "a second copy replaces the first", shown)
        url = worker.evaluate(CLICK)
        check(url == site + message["url"], "a click opens the message's link", url)
        page.goto(url)
        check(page.url == f"{site}/me/settings", "which leads to its subject", page.url)
        check(["You have a new notification", ""] in deliver("not JSON"), "an unreadable one has a default title")

        replacement = Subscriber(receiver, "replacement").subscription
        worker.evaluate(REPLACE, replacement)
        endpoints = [each["endpoint"] for each in user.call("GET", "/v1/users/me/push-subscriptions")["items"]]
        check(endpoints == [replacement["endpoint"]], "a replaced subscription reaches the server", endpoints)

        page.get_by_role("button", name="Turn off").click()
        page.get_by_role("button", name="Turn on notifications").wait_for()
        check(not errors, "the pages log no error", errors)
