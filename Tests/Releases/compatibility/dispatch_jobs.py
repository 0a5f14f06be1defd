"""Runs the jobs of dispatch that a release has queued, timers included, and checks the effect of each kind."""
from harness import wait_for

from .books import Books

RELEASE = "acea2bb1"
TIMERS = ("dispatch-manager-alert", "dispatch-request-timer", "order-timer")
OUTBOX = ("order-fact", "engagement-notification", "matching-notification", "dispatch-event")


def waiting(books, kinds):
    return {job["id"]: job["kind"] for job in books.items("root", "/v1/jobs?limit=1000") if job["kind"] in kinds}


def run_early(books, jobs):
    """Runs jobs that `waiting` has returned, and waits for their end."""
    for job in jobs:
        # A job that was due may have ended meanwhile.
        books.send("root", f"/v1/jobs/{job}/replay", "POST").expect(200, 202, 204, 404)
    # A replay changes the due time, which ends the id.
    replayed = tuple(job.rsplit("-", 1)[0] + "-" for job in jobs)
    kinds = set(jobs.values())
    wait_for(lambda: not any(job.startswith(replayed) for job in waiting(books, kinds)), "the jobs have run")


def effects(books, variables):
    """Yields each effect with what was found, and what was expected."""
    def notices(user, kind, subject):
        found = books.items(user, f"/v1/notifications?kind={kind}")
        return sum(each["about"]["id"] == subject for each in found)

    order, request = variables["saved.order"], variables["saved.request"]
    for user in ("dora", "abe"):
        yield f"{user} gets the bill", notices(user, "order-bill", order), 1
    yield "the engaged user is told", notices("vic", "associate-engaged", variables["saved.trust"]), 1
    for kind in ("dispatch-late", "dispatch-overrun"):
        yield f"an order that has ended causes no {kind}", notices("tess", kind, order), 0
    yield "the associate is released", books.send("abe", "/v1/associates/me").expect().json["order"], None
    yield "the paid orders are archived", len(list(books.items("dora", "/v1/orders?list=archived"))), 3
    booking = books.send("vic", "/v1/dispatch/requests/" + request).expect().json
    yield "the booking's search begins", booking["status"], "searching"
    yield "no job has failed", list(books.items("root", "/v1/jobs?status=dead")), []
    yield "the data is consistent", books.send("root", "/v1/verify", "POST").expect().json["holds"], True


def breaks(player):
    """Returns what is wrong, and a description of what was compared."""
    books = Books(player)
    stored = waiting(books, TIMERS)
    run_early(books, stored)
    wait_for(lambda: not waiting(books, OUTBOX), "the notices are sent")
    results = [("the stored timers", set(stored.values()), set(TIMERS)), *effects(books, player.variables)]
    wrong = [(name, "result", f"{found} instead of {wanted}") for name, found, wanted in results if found != wanted]
    return wrong, f"{len(stored)} timers, and the queued notices"
