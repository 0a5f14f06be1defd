"""Runs the stored timers of a release's open orders and bookings after the upgrade, and finishes those orders."""
from .books import Books
from .dispatch_jobs import run_early, waiting

RELEASE = "22e23611"


def effects(books, variables):
    """Yields each effect with what was found, and what was expected."""
    def read(path, name):
        return books.send("tess", path + variables["saved." + name]).expect().json

    def correct(name, **members):
        path = f"/v1/orders/{variables['saved.' + name]}/correct"
        order = books.send("tess", path, "POST", {"reason": "No signal", **members}).json
        return order.get("status"), order.get("bill", {}).get("total")

    run_early(books, waiting(books, ("order-timer",)))
    yield "no timer ends the visit at the caller's door", read("/v1/orders/", "arrivedOrder")["status"], "arrived"
    yield "the unpaid order releases its associate", bool(read("/v1/orders/", "unpaidOrder")["releasedAt"]), True
    run_early(books, waiting(books, ("dispatch-event",)))
    alerts = [each["about"]["id"] for each in books.items("tess", "/v1/notifications?kind=dispatch-late")]
    yield "the manager is alerted once", alerts.count(variables["saved.arrivedOrder"]), 1
    yield "the manager finishes that visit", correct("arrivedOrder", minutes=120), ("unpaid", 7200)
    yield "the manager raises the lowered bill", correct("unpaidOrder", price=5000), ("unpaid", 6000)

    run_early(books, waiting(books, ("dispatch-request-timer",)))
    for name, status in (("due", "matched"), ("confirmed", "matched"), ("unassigned", "searching")):
        yield f"the {name} booking goes on", read("/v1/dispatch/requests/", name)["status"], status
    yield "the unanswered assignment expires", read("/v1/dispatch/requests/", "assigned")["assignment"], None
    yield "no job has failed", list(books.items("root", "/v1/jobs?status=dead")), []
    yield "the data is consistent", books.send("root", "/v1/verify", "POST").expect().json["holds"], True


def breaks(player):
    """Returns what is wrong, and a description of what was compared."""
    results = list(effects(Books(player), player.variables))
    wrong = [(name, "result", f"{found} instead of {wanted}") for name, found, wanted in results if found != wanted]
    return wrong, f"{len(results)} effects of stored timers"
