"""Checks for every page: phone and desktop size, light and dark mode, narrow viewports and large text."""
import importlib
import pathlib

from .audit import too_wide

SIZES = [(390, False), (390, True), (1280, False), (1280, True)]


def pages(sample):
    """All pages as their visitors find them: a name, who looks, and the address."""
    s = sample
    ticket = s.ada.get("/v1/users/me/tickets")["items"][0]["id"]
    held = s.ada.hold(s.table, {s.place: 1, s.child: 1})["id"]
    over = s.ada.hold(s.table, {s.child: 1}, seconds=1)["id"]
    paid = next(r["id"] for r in s.ada.get("/v1/users/me/reservations")["items"] if r["status"] == "paid")
    gift = s.fay.get(f"/v1/events/{s.well}/donations")["items"][0]["id"]
    sale = s.fay.get(f"/v1/events/{s.table}/reservations")["items"][-1]["id"]
    recurring = s.ada.get("/v1/users/me/recurring-gifts")["items"][0]["id"]
    source = {"type": "checkout", "returnUrl": s.cluster.url}
    unpaid = {"allocations": [{"eventId": s.hostile, "amount": 1_500}], "currency": "USD", "source": source}
    waiting, cancelled = s.eve.post("/v1/donations", unpaid), s.eve.post("/v1/donations", unpaid)
    s.eve.post(f"/v1/payments/{cancelled['paymentId']}/cancel", None)
    order = {"from": "gifts", "amount": 1_000, "bankAccount": "DE89 3704 0044 0532 0130 00"}
    payout = s.fay.post(f"/v1/events/{s.well}/payouts", order)["id"]
    desk = f"/organize/{s.table}"
    return [
        ("start", None, "/"), ("sign-in", None, "/sign-in"), ("sign-up", None, "/sign-up"),
        ("forgot-password", None, "/forgot-password"), ("new-password", None, "/new-password"),
        ("cause", None, f"/causes/{s.well}"), ("cause-signed-in", s.ada, f"/causes/{s.well}"),
        ("not-found", None, "/nothing-here"), ("account", s.ada, "/me"), ("account-new", s.gil, "/me"),
        ("recurring", s.ada, "/me/recurring"), ("recurring-empty", s.gil, "/me/recurring"),
        ("recurring-end", s.ada, f"/me/recurring/{recurring}/end"), ("hostile-recurring", s.eve, "/me/recurring"),
        ("recurring-change", s.ada, f"/me/recurring/{recurring}/change"),
        ("checkout-open", s.eve, f"/me/gifts/{waiting['id']}"), ("checkout-cancelled", s.eve, f"/me/gifts/{cancelled['id']}"),
        ("event", None, f"/events/{s.table}"), ("event-free", s.ada, f"/events/{s.walk}"),
        ("hostile-event", s.eve, f"/events/{s.hostile}"), ("hostile-cause", s.eve, f"/causes/{s.hostile}"),
        ("hostile-tickets", s.eve, "/me/tickets"), ("hostile-account", s.eve, "/me"),
        ("waitlist", s.ada, f"/events/{s.table}/waitlist?type={s.supporter}"),
        ("hold", s.ada, f"/reservations/{held}"), ("hold-over", s.ada, f"/reservations/{over}"),
        ("paid", s.ada, f"/reservations/{paid}"), ("tickets", s.ada, "/me/tickets"),
        ("pass-on", s.ada, f"/tickets/{ticket}/pass-on"), ("give-back", s.ada, f"/tickets/{ticket}/give-back"),
        ("organize", s.fay, "/organize"), ("organize-empty", s.gil, "/organize"), ("event-new", s.fay, "/organize/new"),
        ("dashboard", s.fay, f"/organize/{s.well}"), ("dashboard-tickets", s.fay, desk),
        ("dashboard-hostile", s.fay, f"/organize/{s.hostile}"), ("event-edit", s.fay, f"{desk}/edit"),
        ("event-end", s.fay, f"{desk}/end"), ("ticket-types", s.fay, f"{desk}/tickets"),
        ("ticket-type-new", s.fay, f"{desk}/tickets/new"), ("ticket-type", s.fay, f"{desk}/tickets/{s.place}"),
        ("codes", s.fay, f"{desk}/codes"), ("gifts", s.fay, f"/organize/{s.well}/gifts"),
        ("gifts-hostile", s.fay, f"/organize/{s.hostile}/gifts"),
        ("gift-refund", s.fay, f"/organize/{s.well}/gifts/{gift}"), ("sales", s.fay, f"{desk}/sales"),
        ("sale", s.fay, f"{desk}/sales/{sale}"), ("money", s.fay, f"/organize/{s.well}/money"),
        ("door", s.gil, f"/events/{s.table}/door"), ("door-flagged", s.gil, f"/events/{s.table}/door/flagged"),
        ("console", s.hana, "/console"), ("drain", s.hana, "/console/nodes/2/drain"), ("jobs", s.hana, "/console/jobs"),
        ("security-log", s.hana, "/console/security-log"), ("confirm-login", s.hana, "/sign-in/confirm"),
        ("cluster", s.hana, "/console/cluster"), ("checks", s.hana, "/console/checks"),
        ("deliveries", s.hana, "/console/deliveries"), ("mail-test", s.hana, "/console/mail-test"),
        ("ledger", s.hana, "/console/ledger"), ("ledger-account", s.hana, "/console/ledger/gateway-clearing"),
        ("event-waitlist", s.fay, f"{desk}/waitlist"), ("webhooks", s.fay, f"/organizations/{s.fay.id}/webhooks"),
        ("settings", s.ada, "/me/settings"), ("wallet", s.ada, "/me/wallet"), ("phone", s.ada, "/me/phone"),
        ("second-factor", s.ada, "/me/second-factor"), ("data", s.ada, "/me/data"),
        ("data-delete", s.gil, "/me/data/delete"), ("personal-data", s.hana, "/console/personal-data"),
        ("personal-data-hostile", s.hana, f"/console/personal-data/{s.eve.id}"),
        ("payouts", s.hana, "/console/payouts"), ("payout", s.hana, f"/console/payouts/{payout}"),
        ("debts", s.hana, "/console/debts"), ("reconciliation", s.hana, "/console/reconciliation"),
        ("test-money", s.hana, "/console/test-money"), ("moderation", s.hana, "/console/moderation"),
        ("moderation-event-hostile", s.hana, f"/console/moderation/events/{s.hostile}"),
        ("moderation-user-hostile", s.hana, f"/console/moderation/users/{s.eve.id}"),
        ("moderation-organizations", s.hana, "/console/moderation/organizations"),
        ("moderation-organization", s.hana, f"/console/moderation/organizations/{s.eve.id}"),
        ("quotas", s.ada, "/me/quotas"), ("private-profile", s.ada, "/me/private-profile"),
    ]


def all_pages(sample):
    """Calls `pages` in each module that has it."""
    # These add sample data when they list their pages, and the later ones count on that order.
    first = ["test_looks", "test_meetings", "test_analytics", "test_configuration", "test_reports", "test_support", "dispatch"]
    others = sorted(file.stem for file in pathlib.Path(__file__).parent.glob("test_*.py") if file.stem not in first)
    modules = [importlib.import_module(f".{name}", __package__) for name in first + others]
    return [page for module in modules if hasattr(module, "pages") for page in module.pages(sample)]


def test_appearance(scene, options, subtests):
    """Under --short, the pages take turns through the sizes and modes."""
    for number, (name, person, path) in enumerate(all_pages(scene.sample)):
        if options.only and not any(part in name for part in options.only):
            continue
        sizes = [SIZES[number % len(SIZES)]] if options.short else SIZES
        for width, dark in sizes:
            label = f"{name}-{width}-{'dark' if dark else 'light'}"
            with subtests.test(label), scene.visitor(person, width=width, dark=dark) as visitor:
                status = visitor.go(path).status
                assert status == 404 if name == "not-found" else status < 400
                scene.inspect(visitor, label)
                if (width, dark) == sizes[0]:
                    expect_reflow(visitor.page)
                scene.expect_valid_markup()


def expect_reflow(page):
    page.set_viewport_size({"width": 320, "height": 700})
    assert not too_wide(page), "at 320 px"
    page.set_viewport_size({"width": 640, "height": 900})
    page.evaluate("document.documentElement.style.fontSize = '200%'")
    assert not too_wide(page), "with letters twice as large"
