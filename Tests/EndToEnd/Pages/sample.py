"""Realistic sample data for the cluster: users, causes and events."""
import datetime
import itertools
import time

from harness import PASSWORD, Client, wait_for


# What users may write anywhere: it has to be shown as it is.
LONG = "DonaudampfschifffahrtselektrizitätenhauptbetriebswerkbauunterbeamtengesellschaftX"
HOSTILE = f"<script>document.title='broken'</script> \"It's\" & {{{{name}}}} שלום עולם {LONG}"


class Person(Client):
    """A new user, who acts through the API."""

    def __init__(self, cluster, username, name, money=0):
        super().__init__(cluster)
        self.username, self.name = username, name
        self.keys = itertools.count()
        # A browser's storage state, once they have signed in there.
        self.cookies = None
        self.cookie_time = time.monotonic()
        person = {"username": username, "password": PASSWORD, "name": name, "email": f"{username}@example.org"}
        self.id = self.post("/v1/users", person)["id"]
        self.renew_session()
        if money:
            self.post("/v1/wallet/top-ups", {"amount": money, "currency": "USD", "source": "tok_ok"})
            wait_for(lambda: self.wallet() == money, "the top-up arrives")

    def renew_session(self):
        self.start_session(self.username)

    def get(self, path):
        return self.must("GET", path)

    def post(self, path, body, nodes=None):
        return self.must("POST", path, body, key=f"{self.username}-{next(self.keys)}", nodes=nodes)

    def give(self, event, amount, message=None, anonymous=False, card=None, interval=None, nodes=None):
        source = {"type": "card", "token": card} if card else {"type": "wallet"}
        gift = {
            "allocations": [{"eventId": event, "amount": amount}], "currency": "USD", "source": source,
            "anonymous": anonymous,
        }
        gift |= {"message": message} if message else {}
        gift |= {"interval": interval} if interval else {}
        return self.post("/v1/recurring-gifts" if interval else "/v1/donations", gift, nodes)

    def hold(self, event, places, seconds=None):
        """Reserves places: `places` has how many of each ticket type."""
        items = [{"ticketTypeId": kind, "quantity": count} for kind, count in places.items()]
        more = {"holdSeconds": seconds} if seconds else {}
        return self.post("/v1/reservations", {"eventId": event, "items": items, **more})

    def buy(self, event, places):
        held = self.hold(event, places)
        if held["status"] == "paid":
            return held
        return self.post(f"/v1/reservations/{held['id']}/payment", {"source": {"type": "wallet"}})

    def wallet(self):
        """What is in the wallet, in US cents."""
        return next((money["amount"] for money in self.get("/v1/wallet")["balances"] if money["currency"] == "USD"), 0)


def moment(days, hour):
    """A time in the evening some days from now, in UTC."""
    day = datetime.datetime.now(datetime.timezone.utc).date() + datetime.timedelta(days=days)
    return f"{day}T{hour:02}:00:00Z"


class Sample:
    """Everything that the pages show."""

    def __init__(self, cluster, hana):
        self.cluster, self.hana = cluster, hana
        self.make_people()
        self.make_causes()
        self.make_table()
        self.make_walk()
        self.make_hostile()
        self.sell()

    def make_people(self):
        self.ada = Person(self.cluster, "ada", "Ada Example", 40_000)
        self.bo = Person(self.cluster, "bo", "Bo", 2_000_000)
        self.cleo = Person(self.cluster, "cleo", "Cleo", 2_000_000)
        self.fay = Person(self.cluster, "fay", "Fay", 5_000)
        self.gil = Person(self.cluster, "gil", "Gil")
        self.organization = self.fay.post("/v1/organizations", {"name": "Village Wells"})["id"]
        self.fay.must("PUT", f"/v1/organizations/{self.organization}/members/{self.gil.id}", {"role": "member"})

    def event(self, name, **more):
        return self.fay.post("/v1/events", {"name": name, "currency": "USD", "organizationId": self.organization, **more})["id"]

    def make_causes(self):
        self.well = self.event(
            "A well for the village", goal=1_800_000,
            description="Two hundred people in Marsabit walk four hours a day for water. A well in the village gives "
            "these hours back.\n\nThe driller starts as soon as the money is there.",
        )
        self.garden = self.event("The school garden", goal=300_000, description="Beds, seeds and a shed for 90 children.")
        self.roofs = self.event("Roofs before the rain", goal=900_000, description="Forty roofs, finished by October.")
        room = self.event("A reading room", goal=450_000, description="A warm room, 2,000 books, open every day.")
        words = ["For my grandmother", None, "Keep digging!", None, None, "From the third grade"]
        for number in range(24):
            giver = (self.bo, self.cleo)[number % 2]
            giver.give(self.well, 10_000 + 7_000 * (number * 7 % 11), words[number % 6], anonymous=number % 5 == 3)
        for number in range(5):
            self.cleo.give(self.garden, 25_000 + 5_000 * number)
            self.bo.give(self.roofs, 40_000 + 15_000 * number)
        self.cleo.give(room, 110_000)

    def kind(self, event, name, price, **more):
        return self.fay.post(f"/v1/events/{event}/ticket-types", {"name": name, "price": price, **more})["id"]

    def make_table(self):
        self.table = self.event(
            "A long table in the garden", capacity=180, startsAt=moment(170, 17), endsAt=moment(170, 21),
            timeZone="Europe/Berlin", location="The old nursery, 4 Mill Lane",
            description="One table, 180 places, and dinner from the gardens around it. What you pay goes to the village "
            "well.\n\nWe start with bread from the wood oven and the first peas, and end with cherries. There is a "
            "vegetarian dinner for everybody, and fish for those who ask.\n\nIf it rains, we move the table into the "
            "greenhouse.",
        )
        until = moment(168, 20)
        self.place = self.kind(self.table, "Place at the table", 3_500, quantity=114, refundableUntil=until)
        self.child = self.kind(self.table, "Under 16", 1_200, quantity=30, refundableUntil=until)
        self.supporter = self.kind(self.table, "Supporter’s place", 8_000, quantity=4)
        code = {"code": "SPRING", "percentOff": 50, "maxTickets": 100, "ticketTypeIds": [self.place]}
        self.fay.post(f"/v1/events/{self.table}/promo-codes", code)

    def make_walk(self):
        self.walk = self.event(
            "Night walk with lanterns", startsAt=moment(185, 19), endsAt=moment(185, 22), timeZone="Europe/Berlin",
            location="Town hall steps", description="Eight kilometres along the river. Bring a lantern, or borrow one.",
        )
        self.walker = self.kind(self.walk, "Walker", 0, quantity=80)

    def make_hostile(self):
        self.hostile = self.event(
            HOSTILE[:199], description=HOSTILE, location=HOSTILE, startsAt=moment(200, 18), timeZone="Asia/Kathmandu"
        )
        self.hostile_place = self.kind(self.hostile, HOSTILE[:199], 100, quantity=1_000)
        self.eve = Person(self.cluster, "eve", HOSTILE[:100], 10_000)
        self.eve.give(self.hostile, 100, HOSTILE)
        self.eve.give(self.hostile, 100, HOSTILE, interval="weekly")
        self.eve.buy(self.hostile, {self.hostile_place: 1})

    def sell(self):
        self.bo.buy(self.table, {self.place: 10, self.supporter: 4})
        self.cleo.buy(self.table, {self.place: 8, self.child: 5})
        self.bo.buy(self.walk, {self.walker: 3})
        self.ada.buy(self.table, {self.place: 2})
        self.ada.give(self.well, 4_000)
        self.ada.give(self.garden, 2_500, card="tok_ok", interval="monthly")
