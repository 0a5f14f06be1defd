"""A dinner of 60 on phones, by links only: everybody begins at the start page, or with a link in an email.

A host names her table, a sponsor pays later, a couple books apart, one guest is refunded and one replaced. Two clerks
enter paddles by keyboard while the screen rises, and promises are paid in instalments. The test keeps its own sums,
with which every page, export and the books must agree. It also counts the actions of the routine tasks.
"""

import collections
import contextlib
import csv
import decimal
import io
import re
import subprocess
import urllib.parse

from harness import Client, check, eventually, say, wait_for
from Pages.sample import Person, moment
from Pages.steps import GOOD, PHONE, enter_card, find, mailed_link, mails_to, payer, reach_card_page, wait_for_heading

CHARITY = "River Homes"
EVENT = "Winter gala"
TABLE, SEAT = 1_000, 120
SEARCH = "Name, company, paddle or order"
ACME = ["Alan Ames", "Sir Hugh Bell", "Dr Priya Nair", "Anna van der Berg"] + [f"Kim {word}" for word in "UVWXYZ"]
SEAT_BUYERS = ["Ann Ward", "Ben Ward", "John Jay", "Colin Cox", "Rita Roe", "Fay Five", "Finn Five", "Flo Five"]
STAFF = ("Olga", "Cleo", "Dirk")
# The twelve parties and their tables.
SEATS = {"Sonia Stone": 1, "Acme Ltd": 2, "Margaret Okafor": 3, "Tessa Tate": 4, "Fay Five": 5, "Finn Five": 5}
SEATS |= dict.fromkeys(("Flo Five", "Ann Ward", "Ben Ward", "John Jay", "Colin Cox", "Sam Speaker"), 6)


def address(name):
    return name.split()[0].lower().replace("ë", "e") + "@example.org"


def dollars(amount):
    return f"${amount:,}"


class Dinner:
    """`money` has the dollars that have arrived, by what they are for and how they came. `promised` has those due."""

    def __init__(self, cluster):
        self.cluster, self.money, self.promised = cluster, collections.Counter(), collections.Counter()
        self.owner, *self.clerks = (Person(cluster, name.lower(), name) for name in STAFF)
        self.organization = self.owner.post("/v1/organizations", {"name": CHARITY})["id"]
        cluster.operator.must("POST", f"/v1/organizations/{self.organization}/approve")
        for clerk in self.clerks:
            self.owner.must("PUT", f"/v1/organizations/{self.organization}/members/{clerk.id}", {"role": "member"})
        details = {"name": EVENT, "currency": "USD", "capacity": 61, "goal": 2_000_000}
        details |= {"startsAt": moment(1, 18), "organizationId": self.organization}
        self.id = self.owner.post("/v1/events", details)["id"]
        self.api = f"/v1/events/{self.id}"
        self.owner.post(f"{self.api}/ticket-types", {"name": "Seat", "price": SEAT * 100})
        meal = {"label": "Meal", "kind": "choice", "choices": ["Fish", "Vegan"], "required": True}
        self.owner.must("PUT", f"{self.api}/ticket-questions", {"questions": [meal]})

    def total(self, part):
        return sum(amount for key, amount in self.money.items() if part in key)

    def type(self, name):
        return next(kind for kind in self.owner.get(f"{self.api}/ticket-types")["items"] if kind["name"] == name)

    def paddle(self, name):
        found = self.owner.get(f"{self.api}/guests?q={urllib.parse.quote(name)}")["items"]
        return next(guest["paddle"] for guest in found if guest.get("name") == name)

    def buy(self, name, kind, quantity=1):
        """Buys by card through the API. The buyer takes the first seat."""
        buyer, kind = Client(self.cluster), self.type(kind)
        buyer.token = buyer.must("POST", "/v1/guests", {"name": name, "email": address(name)})["accessToken"]
        order = {"eventId": self.id, "items": [{"ticketTypeId": kind["id"], "quantity": quantity}]}
        path = "/v1/reservations/" + buyer.must("POST", "/v1/reservations", order, key="hold")["id"]
        if "admits" not in kind:
            names = [name] + [f"Friend {number} of {name.split()[0]}" for number in range(1, quantity)]
            guests = [{"name": guest, "answers": [{"questionId": 1, "answer": "Fish"}]} for guest in names]
            buyer.must("PUT", f"{path}/attendees", {"attendees": guests})
        buyer.must("POST", f"{path}/payment", {"source": {"type": "card", "token": "tok_ok"}}, key="pay")
        wait_for(lambda: buyer.must("GET", path)["status"] == "paid", f"{name} has paid")
        self.money["tickets", "online"] += quantity * (TABLE if "admits" in kind else SEAT)

    def pay_promise(self, name, amount, how):
        self.promised[name] -= amount
        self.money["gifts", how] += amount


@contextlib.contextmanager
def at_most(limit, visitor, task):
    """Counts the clicks and filled fields of a task, including those that open and follow menus."""
    actions = []
    methods = {name: getattr(visitor, name) for name in ("activate", "fill", "tick", "select")}
    for name, method in methods.items():
        setattr(visitor, name, lambda *values, method=method: (actions.append(method), method(*values)))
    yield
    for name, method in methods.items():
        setattr(visitor, name, method)
    say(f"{task}: {len(actions)} actions")
    check(len(actions) <= limit, f"{task} takes at most {limit} actions")


def mailed(cluster, to, subject):
    link = urllib.parse.urlsplit(mailed_link(cluster, to, "/guest/open", subject))
    return f"{link.path}?{link.query}"


def sign_in(scene, person):
    """The person's later windows share this session."""
    with scene.visitor(width=PHONE) as visitor:
        visitor.go("/")
        visitor.activate(visitor.page.locator("header").get_by_role("link", name="Sign in"))
        visitor.submit_credentials(person.username)
        person.cookies = visitor.context.storage_state()


def open_event(visitor, *links):
    """Goes from the start page through the workspace and `links` to the event's menu, or for a clerk to its door."""
    visitor.go("/")
    visitor.open_workspace()
    for link in (*links, EVENT):
        visitor.follow(link)


def open_guest(visitor, name):
    place = visitor.page.locator(f'.records li:has(b:text-is("{name}"))').first
    visitor.activate(place.locator("summary"))
    return place


def replace(visitor, old, new, email=None):
    place = open_guest(visitor, old)
    for label, text in zip(("First name", "Last name"), new.split(), strict=True):
        visitor.fill(place.get_by_label(label), text)
    if email:
        visitor.fill(place.get_by_label("Email"), email)
    visitor.tick(place.get_by_label("Another person takes this place"))
    return place


def download(visitor, action, name):
    with visitor.page.expect_download() as started:
        action(name)
    return list(csv.DictReader(io.StringIO(started.value.path().read_text(encoding="utf-8-sig"))))


def pdf_text(part):
    done = subprocess.run(["pdftotext", "-", "-"], input=part.get_content(), capture_output=True, check=True)
    return done.stdout.decode()


def column(rows, name):
    return sum(decimal.Decimal(row[name] or 0) for row in rows)


# Before the night


def offer_tables(olga):
    olga.follow("Ticket types")
    olga.follow("Add a ticket type")
    olga.fill("Name", "Table of ten")
    olga.fill("Price", str(TABLE))
    olga.fill("Guests", "10")
    olga.activate(olga.page.locator("main form button").first)
    olga.sees("Table of ten")


def host_a_table(scene, dinner):
    with payer(scene, None, [TABLE * 100]) as sonia:
        find(sonia, EVENT)
        sonia.fill("Your name", "Sonia Stone")
        sonia.fill("Email", address("Sonia"))
        sonia.select(re.compile("^Seat"), "0")
        sonia.select(re.compile("Table of ten"), "1")
        scene.inspect(sonia, "dinner-event")
        sonia.press("Hold these tickets")
        reach_card_page(sonia, r"^Pay \$1,000")
        enter_card(sonia, GOOD)
        dinner.money["tickets", "online"] += TABLE
        sonia.follow("Name your guests")
        for place, name in enumerate(("Sonia Stone", "Pat Partner", "Zoë Adler", "Quinn Quiet")):
            sonia.fill(sonia.page.get_by_label("First name").nth(place), name)
        emails = sonia.page.get_by_label("Email")
        sonia.fill(emails.nth(1), "pta@example.org")
        sonia.fill(emails.nth(2), address("Zoë"))
        sonia.press("Save")
        sonia.sees("Your guests are saved.", "2 guests have their tickets.")
        mistyped = mailed(scene.cluster, "pta@example.org", EVENT)
        sonia.fill(emails.nth(1), address("Pat"))
        sonia.press("Save")
        scene.inspect(sonia, "dinner-table-guests")
        with scene.visitor(width=PHONE) as pat:
            pat.go(mistyped)
            check("Pat Partner" not in pat.text(), "the link to the mistyped address is dead")
            pat.go(mailed(scene.cluster, address("Pat"), EVENT))
            pat.sees("The organizer still needs details")
            pat.follow("Name and details")
            pat.select("Meal", "Vegan")
            pat.press("Save")
        sonia.page.reload()
        check(sonia.page.get_by_label("Meal").nth(1).input_value() == "", "the host does not see the guest's answer")


def add_guests(scene, dinner, olga):
    olga.navigate("Guests")
    olga.follow("Add a guest")
    for name, kind, payment in (
        ("Sam Speaker", "Seat", "Free"),
        ("Margaret Okafor", "Table of ten", "Paid by cheque"),
        ("Alan Ames", "Table of ten", "Pays later"),
    ):
        olga.fill("Name", name)
        olga.select("Ticket type", dinner.type(kind)["id"])
        olga.tick(payment)
        if payment == "Pays later":
            olga.fill("Email", address(name))
            olga.activate(olga.page.get_by_text("Company and invoice"))
            olga.fill("Company", "Acme Ltd")
            olga.fill("Billing address", "1 Mill Lane\nExeter EX1 1AA")
            scene.inspect(olga, "dinner-add-guest")
        olga.press("Add the guest")
        olga.sees("The guest is added.")
    dinner.money["tickets", "offline"] += TABLE
    with at_most(4, olga, "ten names with meals"):
        olga.follow("Paste names")
        olga.fill("Names", "\n".join(f"{name}, Fish" for name in ACME))
        scene.inspect(olga, "dinner-paste")
        olga.press("Show the preview")
        scene.inspect(olga, "dinner-paste-preview")
        olga.press("Save the guests")
    olga.sees("Saved: 10 guests.", "Unpaid", *ACME)


def refund_and_replace(scene, dinner, olga):
    olga.follow("Show all guests")
    open_guest(olga, "Rita Roe")
    olga.follow("Refund or cancel")
    scene.inspect(olga, "dinner-refund")
    olga.press("Refund")
    dinner.money["tickets", "online"] -= SEAT
    old = mailed(scene.cluster, address("John"), EVENT)
    olga.navigate("Seating")
    olga.fill("How many", "6")
    olga.press("Save the tables")
    with at_most(len(SEATS) + 1, olga, "twelve parties seated with one save"):
        for name, table in SEATS.items():
            olga.fill(f"Table for {name}", str(table))
        scene.inspect(olga, "dinner-seating")
        olga.press("Save the seats")
    olga.press("Give out paddles")
    scene.inspect(olga, "dinner-tables")

    olga.follow("60 of 60 guests seated")
    scene.inspect(olga, "dinner-guest-list")
    olga.fill(open_guest(olga, "Ben Ward").get_by_label("Paddle", exact=True), str(dinner.paddle("Ann Ward")))
    replace(olga, "John Jay", "Carl Cole", address("Carl"))
    scene.inspect(olga, "dinner-guests")
    olga.press("Save", exact=True)
    olga.sees("Saved: 2 guests.", "is shared: Ann Ward, Ben Ward.", "Carl Cole")
    with scene.visitor(width=PHONE) as john:
        john.go(old)
        check(john.page.locator(".short-code").count() == 0 and "Carl" not in john.text(), "John has no ticket left")


def print_lists(scene, olga):
    olga.choose_action("Print")
    names = [name for name in olga.page.locator("tbody th").all_inner_texts() if not name.startswith("Guest of")]
    check(names[:3] == ["Adler, Zoë", "Ames, Alan", "Bell, Sir Hugh"], f"the list begins with {names[:3]}")
    for link, text in (("Meals", "Meal – Vegan 1 Pat Partner"), ("Place cards", "Dr Priya Nair Table 2")):
        olga.follow(link)
        olga.sees(text)
        scene.inspect(olga, f"dinner-{link.lower()}")


# The night


def let_in(scene, dinner, clerk):
    with scene.visitor(width=PHONE) as carl:
        carl.go(mailed(scene.cluster, address("Carl"), EVENT))
        code = carl.page.locator(".short-code b").inner_text()
    clerk.fill("Ticket code", code)
    clerk.page.keyboard.press("Enter")
    clerk.sees("Come in", "Carl Cole", f"Table 6, paddle {dinner.paddle('Carl Cole')}")
    scene.inspect(clerk, "dinner-door")
    clerk.follow("Next")
    with at_most(4, clerk, "a whole table admitted"):
        clerk.fill("Search by name", "acme")
        clerk.press("Search")
        scene.inspect(clerk, "dinner-door-guests")
        clerk.press("Let in all 10")
    clerk.sees("Come in: 10 guests. Table 2. Unpaid.")
    clerk.fill(SEARCH, "quinn")
    clerk.press("Search")
    place = replace(clerk, "Quinn Quiet", "Sue Sudden")
    scene.inspect(clerk, "dinner-door-substitute")
    clerk.activate(place.get_by_role("button", name="Let in"))
    clerk.sees("Come in: Sue Sudden. Table 1")
    clerk.fill(SEARCH, "")
    clerk.expand("Filter")
    clerk.select("Arrival", "expected")
    clerk.press("Search")
    clerk.sees("Select all (48 guests)")
    clerk.follow("Back to the door")


def raise_paddles(scene, dinner, screen, cleo, dirk):
    def enter(clerk, level, *names):
        clerk.follow(dollars(level), exact=True)
        for name in names:
            clerk.page.keyboard.type(f"{dinner.paddle(name)}\n")

    for clerk in (cleo, dirk):
        clerk.follow("Enter paddles")
        clerk.page.wait_for_url("**/paddles")
    enter(cleo, 5_000, "Margaret Okafor")
    enter(dirk, 5_000, "Margaret Okafor")
    screen.sees("$5,000 promised")
    enter(cleo, 1_000, "Sonia Stone", "Pat Partner", "Sam Speaker")
    enter(dirk, 1_000, "Zoë Adler", "Pat Partner")
    screen.sees("$9,000 promised")
    cleo.sees("Sam Speaker")
    cleo.activate(cleo.page.locator("li", has_text="Sam Speaker").get_by_role("button", name="Undo"))
    cleo.sees("The entry is undone.")
    enter(dirk, 500, "Ben Ward", "Carl Cole")
    dirk.page.keyboard.type("999\n")
    dirk.sees("Paddle 999 at 500", "was not entered.")
    dinner.promised.update({"Margaret Okafor": 5_000, "Ann Ward": 500, "Carl Cole": 500})
    dinner.promised.update(dict.fromkeys(("Sonia Stone", "Pat Partner", "Zoë Adler"), 1_000))
    screen.sees(f"$0 received, {dollars(dinner.promised.total())} promised")
    check(not any(name in screen.text() for name in dinner.promised), "the screen names nobody without consent")
    scene.inspect(dirk, "dinner-clerk")
    scene.inspect(screen, "dinner-screen")


# Afterwards


def collect_promises(scene, dinner, olga):
    olga.page.reload()
    olga.expand("Send the links now")
    olga.press("Send the links")
    for name, amount in dinner.promised.items():
        if name != "Margaret Okafor":
            (mail,) = mails_to(scene.cluster, address(name), "promise")
            check(f"You promised {dollars(amount)}" in mail.get_body(["plain"]).get_content(), f"{name} is asked")
    with payer(scene, None, [40_000]) as pat:
        pat.go(mailed(scene.cluster, address("Pat"), "promise"))
        pat.activate(pat.page.get_by_text("Pay a part now"))
        pat.fill("Amount", "400")
        scene.inspect(pat, "dinner-promises")
        reach_card_page(pat, "^Pay this part")
        enter_card(pat, GOOD)
        pat.sees("$400")
        eventually(lambda: olga.page.reload() and "Paid $400" in " ".join(olga.text().split()), "the part is paid")
    dinner.pay_promise("Pat Partner", 400, "online")
    for name in ("Pat Partner", "Carl Cole"):
        due = dinner.promised[name]
        with payer(scene, None, [due * 100]) as guest:
            guest.go(mailed(scene.cluster, address(name), "promise"))
            reach_card_page(guest, "^Pay " + re.escape(dollars(due)))
            enter_card(guest, GOOD)
            wait_for_heading(guest, "Thank you for your gift")
        dinner.pay_promise(name, due, "online")
    for amount in (1_000, 1_500):
        olga.follow("Margaret Okafor")
        olga.fill("Amount in", str(amount))
        scene.inspect(olga, "dinner-cheque")
        olga.press("Record the gift")
        dinner.pay_promise("Margaret Okafor", amount, "offline")


def collect_invoice(scene, dinner, olga):
    for amount in (400, 600):
        olga.open_location(EVENT)
        olga.sees(f"Unpaid orders {dollars(TABLE if amount == 400 else amount)}")
        olga.follow("Unpaid orders")
        olga.activate(olga.page.locator("main .records a").first)
        scene.inspect(olga, "dinner-unpaid")
        olga.follow("Record a payment")
        olga.fill("Amount in", str(amount))
        olga.press("Record it")
        dinner.money["tickets", "offline"] += amount


def check_figures(scene, dinner, screen, olga):
    gifts, tickets, due = dinner.total("gifts"), dinner.total("tickets"), dinner.promised.total()
    screen.sees(f"{dollars(gifts)} received, {dollars(due)} promised")
    olga.open_location(EVENT)
    olga.sees(f"Raised {dollars(gifts)}", f"Tickets {dollars(tickets)} 60 sold", f"Promised {dollars(due)}")
    scene.inspect(olga, "dinner-overview")

    olga.follow("Promised")
    olga.sees(f"Still to be paid {dollars(due)}", f"Paid {dollars(gifts)}", "Written off $0")
    scene.inspect(olga, "dinner-commitments")
    rows = download(olga, olga.choose_action, "Download as CSV")
    check({row["Name"]: column([row], "Due") for row in rows} == dict(dinner.promised), f"the promises are {rows}")
    check(column(rows, "Paid") == gifts, "the promises' export has the gifts")

    olga.navigate("Guests")
    rows = download(olga, olga.choose_action, "Download as CSV")
    rows = [row for row in rows if row["Status"] != "refunded"]
    check(len(rows) == 60 and column(rows, "Price") == tickets, "the guests' export has the ticket income")

    olga.navigate("Money")
    olga.unfold(olga.page.locator(".overflow > summary"))
    sums = collections.Counter()
    for row in download(olga, olga.press, "Export as CSV"):
        if not row["Kind"].endswith("balance"):
            sums.update({row["Debit"]: column([row], "Amount"), row["Credit"]: -column([row], "Amount")})
    online = dinner.total("online")
    # The sandbox's fee is 1% of each charge, including that of the refunded seat, and the event bears it.
    fees = decimal.Decimal(online + SEAT) / 100
    expected = {"online": online - fees, "fees": fees, "undeposited": dinner.total("offline"), "gifts": -gifts}
    expected |= {"tickets": -tickets - SEAT, "refunds": SEAT}
    check(sums == collections.Counter(expected), f"the books have {dict(sums)} for {expected}")
    balance = dinner.owner.get(f"{dinner.api}/balance")
    in_ledger = sum(balance[account]["available"] for account in ("gifts", "sales"))
    charged = sum(scene.cluster.sandbox.charges().values()) - SEAT * 100
    check(in_ledger + fees * 100 == online * 100 == charged, "the ledger and the gateway agree", balance)

    for report, expected in (("sales", tickets), ("donations", gifts)):
        olga.navigate("Reports")
        olga.select(olga.page.get_by_label("Report", exact=True), report)
        olga.press("Create the report")
        rows = download(olga, olga.follow, "Download CSV")
        check(column(rows, "amount") - column(rows, "returned") == expected, f"the report of {report} has {expected}")


def check_mail(cluster):
    """Each kind of mail has exactly these recipients, and a receipt is made out to the person who gets it."""
    buyers = ["Sonia Stone", "Tessa Tate", "Alan Ames", *SEAT_BUYERS]
    recipients = {
        # Sonia gets hers again, because the substitute at her table has a new code.
        f"Your tickets for {EVENT}": [*buyers, "Carl", "Sonia"],
        f"A ticket for {EVENT}": ["pta", "Pat", "Zoë"],
        f"Your place at {EVENT} has gone to another guest": ["John"],
        f"Refund of {dollars(SEAT)} for {EVENT}": ["Rita"],
        f"Please pay for your tickets to {EVENT}": ["Alan"],
        f"Your tickets for {EVENT} are paid": ["Alan"],
        f"Thank you for your promise at {EVENT}": ["Sonia", "Pat", "Zoë", "Ann", "Carl"],
        "Receipt for your gift of $400": ["Pat"],
        "Receipt for your gift of $600": ["Pat"],
        "Receipt for your gift of $500": ["Carl"],
    }
    expected = collections.Counter((address(name), subject) for subject, names in recipients.items() for name in names)
    staff = {address(name) for name in STAFF}

    def sent():
        mails = cluster.sandbox.outbox(kind="mail", limit=200)
        return collections.Counter((to, mail["subject"]) for mail in mails for to in mail["to"] if to not in staff)

    wait_for(lambda: sent().total() >= expected.total(), "all mails are sent")
    found = sent()
    check(found == expected, f"the mails lack {list(expected - found)}, and add {list(found - expected)}")
    for name in (*buyers, "Pat Partner", "Carl Cole", "Zoë Adler"):
        parts = [part for mail in cluster.sandbox.mails(address(name)) for part in mail.iter_attachments()]
        receipts = [pdf_text(part) for part in parts if part.get_filename().startswith("receipt")]
        count = {"Pat Partner": 2, "Zoë Adler": 0}.get(name, 1)
        payer_name = "Acme Ltd" if name == "Alan Ames" else name
        check([payer_name in text for text in receipts] == [True] * count, f"{name} has {count} receipts in their name")


def test_a_dinner_of_sixty_from_the_first_table_to_the_last_cheque(scene, cluster):
    dinner = Dinner(cluster)
    for person in (dinner.owner, *dinner.clerks):
        sign_in(scene, person)
    olga, screen = scene.visitor(dinner.owner, width=PHONE), scene.visitor(dinner.owner)
    with olga, screen, at_most(112, olga, "the organizer's whole dinner, on a phone"):
        open_event(olga)
        offer_tables(olga)
        host_a_table(scene, dinner)
        dinner.buy("Tessa Tate", "Table of ten")
        for name in SEAT_BUYERS:
            dinner.buy(name, "Seat", 5 if name.endswith("Five") else 1)
        add_guests(scene, dinner, olga)
        refund_and_replace(scene, dinner, olga)
        print_lists(scene, olga)
        olga.navigate("Paddle raise")
        olga.fill("Levels", "5000 1000 500")
        olga.press("Save the levels")
        open_event(screen)
        screen.navigate("Guests", "Paddle raise")
        screen.follow("show the screen")
        with scene.visitor(dinner.clerks[0], width=PHONE) as door:
            open_event(door, CHARITY)
            let_in(scene, dinner, door)
        cleo, dirk = (scene.visitor(clerk, width=PHONE, keyboard=True) for clerk in dinner.clerks)
        with cleo, dirk:
            for clerk in (cleo, dirk):
                open_event(clerk, CHARITY)
            raise_paddles(scene, dinner, screen, cleo, dirk)
        collect_promises(scene, dinner, olga)
        collect_invoice(scene, dinner, olga)
        check_figures(scene, dinner, screen, olga)
    check_mail(cluster)
    cluster.run("galactl verify")
