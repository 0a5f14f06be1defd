"""Starts a copy of the demo as `make demo` does, on the local cluster's ports, and follows its start page."""

import contextlib
import json
import re
import time

from harness import wait_for

# What each stop's page must show.
STOPS = {
    "Donations": "A new roof for the village hall",
    "Reservations, tickets": "Runner",
    "Meetings": "weekly call",
    "Dispatch": "Carry and lift",
    "Support": "Ticket does not scan",
    "Reports": "Gifts by month and cause",
    "Key-value service": "tour",
    "Failover": "Node 3",
}


def answer_open_case(page):
    page.locator("main").get_by_role("link", name=STOPS["Support"]).first.click()
    page.get_by_label("Your message").fill("Type the code instead.")
    page.get_by_role("button", name="Send", exact=True).click()
    page.wait_for_url(re.compile("#reply$"))
    main = page.locator("main")
    wait_for(lambda: page.reload() and "Email sent" in main.inner_text(), "the answer is mailed", interval=2)


def follow_tour(page, start_page, passwords):
    """Visits the stops in order in one browser, and signs out only where the start page says so."""
    for system, text in STOPS.items():
        page.goto(start_page)
        assert page.evaluate("getComputedStyle(document.body).getPropertyValue('--lamp')"), "no style sheet of the site"
        stop = page.locator("ol li").filter(has=page.get_by_role("link", name=system))
        user = re.search(" as (.+)", stop.inner_text())[1]
        if "Sign out first" in stop.inner_text():
            page.context.clear_cookies()
        page.goto(stop.get_by_role("link").get_attribute("href"))
        if "/sign-in" in page.url:
            page.get_by_label("Username").fill(user)
            page.get_by_label("Password", exact=True).fill(passwords.get(user, "correct horse battery"))
            page.get_by_role("button", name="Sign in").click()
        page.locator("main").get_by_text(text).locator("visible=true").first.wait_for()
        if system == "Meetings":
            page.locator("main").get_by_role("button", name="Maybe").first.click()
            page.wait_for_load_state()
        if system == "Support":
            answer_open_case(page)


def test_each_stop_shows_its_system(clone, chromium, options):
    log, began = clone.directory / "demo.log", time.monotonic()
    with contextlib.ExitStack() as busy:
        for _ in range(options.busy):
            busy.enter_context(clone.spawn("while :; do :; done"))
        demo = clone.spawn(["cluster/demo/demo.py", "run"], log=log)
        wait_for(lambda: demo.poll() is not None or "gifts: " in log.read_text(), "the demo starts", 900)
    assert demo.poll() is None, log.read_text()
    assert "Creating sample 1 of" in log.read_text()
    print(f"started in {time.monotonic() - began:.0f} s beside {options.busy} busy processes")

    printed = dict(re.findall(r"^  (\S.*?)  +(.+)", log.read_text(), re.MULTILINE))
    admin = json.loads((clone.directory / "var/admin.json").read_text())
    for system in STOPS:
        assert system.lower() in printed
    with chromium.new_context() as context:
        follow_tour(context.new_page(), printed["start page"], {admin["username"]: admin["password"]})
    with clone.spawn(printed["key-value service"], log=(watched := clone.directory / "watch.log")):
        wait_for(lambda: re.search(r"gifts.*\d", watched.read_text()), "the watch prints a write")
    clone.run("cluster/demo/demo.py failover", words="each once")
    demo.terminate()
    assert demo.wait(180) == 0, log.read_text()
