"""Checks that two independent iCalendar libraries read the same occurrences as the API lists. See README.md."""

import dataclasses
import datetime
import email
import email.message
import email.policy
import hashlib
import hmac
import pathlib
import re
import subprocess
import time
import urllib.parse
import zoneinfo

import icalendar
import pytest
import recurring_ical_events
from harness import catalog, random_key, wait_for, write_json

HERE = pathlib.Path(__file__).resolve().parent
INBOUND_SECRET = random_key()
UTC = datetime.UTC
DAY = datetime.timedelta(days=1)
YEAR = datetime.date.today().year + 1
WINDOW = (datetime.datetime(YEAR, 1, 1, tzinfo=UTC), datetime.datetime(YEAR + 4, 1, 1, tzinfo=UTC))
# Lord Howe changes by half an hour. Santiago changes at midnight, on a day that is not an nth weekday of its month.
ZONES = ["Europe/Berlin", "America/New_York", "Pacific/Auckland", "Australia/Lord_Howe", "America/Santiago"]
NAME = 'Rat; "Süd", \\n 会議 ' + "é" * 60
AGENDA = "1. Budget\nEND:VEVENT\n\n2. Other; more, \\ 😀"


@dataclasses.dataclass
class Case:
    label: str
    zone: str
    start: datetime.datetime
    rule: str | None
    minutes: int = 60
    # The changes to single occurrences, by their position.
    changes: dict = dataclasses.field(default_factory=dict)
    has_skipped_time: bool = False


def text(local):
    return local.strftime("%Y-%m-%dT%H:%M")


def odd_times(zone):
    """Returns a local time that the zone's clock skips in YEAR, and one that it repeats."""
    found = {}
    for quarter in range(365 * 96):
        local = datetime.datetime(YEAR, 1, 1, 0, 5) + datetime.timedelta(minutes=15 * quarter)
        first, second = (local.replace(tzinfo=zoneinfo.ZoneInfo(zone), fold=fold).utcoffset() for fold in (0, 1))
        if first != second:
            found.setdefault(first < second, local)
    return found[True], found[False]


def cases(zone):
    skipped, repeated = odd_times(zone)
    january = datetime.datetime(YEAR, 1, 31, 10, 0)
    weekday = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"][january.weekday()]
    moves = {
        1: {"cancelled": True},
        2: {"start": text(january + 15 * DAY), "durationMinutes": 45},
        3: {"location": "Annex", "agenda": "Only this time"},
        10: {"start": text(skipped)},
        40: {"start": text(repeated)},
        41: {"cancelled": True},
    }
    return [
        Case("weekly, with moved and cancelled occurrences", zone, january, "FREQ=WEEKLY;COUNT=60", 90, moves),
        Case("every third week", zone, january, f"FREQ=WEEKLY;INTERVAL=3;BYDAY=MO,SU,{weekday}"),
        Case("on the 31st", zone, january, f"FREQ=MONTHLY;UNTIL={YEAR + 2}1231T235959Z"),
        Case("on the last day", zone, january, "FREQ=MONTHLY;BYMONTHDAY=-1"),
        Case("on a last weekday", zone, january, f"FREQ=MONTHLY;INTERVAL=2;BYDAY=-1{weekday}"),
        Case("yearly", zone, january + 58 * DAY, "FREQ=YEARLY"),
        Case("through a gap", zone, skipped - 3 * DAY, "FREQ=DAILY;COUNT=7", has_skipped_time=True),
        Case("from a gap on", zone, skipped, "FREQ=WEEKLY", has_skipped_time=True),
        Case("cancelled in a gap", zone, skipped - DAY, "FREQ=DAILY;COUNT=3", 30, {1: {"cancelled": True}}, True),
        Case("through a repeated time", zone, repeated - 3 * DAY, "FREQ=DAILY;COUNT=7"),
        Case("across both changes", zone, min(skipped, repeated) - 7.5 * DAY, "FREQ=WEEKLY", 36 * 60),
        Case("once, in a gap", zone, skipped, None),
        Case("once, at a repeated time", zone, repeated, None),
    ]


def read_with_python(source):
    events = recurring_ical_events.of(icalendar.Calendar.from_ical(source)).between(*WINDOW)
    return sorted((str(event["UID"]), int(event.start.timestamp()), int(event.end.timestamp())) for event in events)


def without_zone_names(source):
    """Renames the zones, so that a reader must use the file's VTIMEZONE instead of its database or its cache."""
    salt = hashlib.sha1(source).digest()

    def rename(match):
        return b"TZID" + match[1] + b"Z" + hashlib.sha1(salt + match[2]).hexdigest()[:8].encode()

    return re.sub(rb"TZID([=:])([^:\r]+)", rename, source)


class Organizer:
    def __init__(self, user, reader):
        self.user, self.cluster, self.reader = user, user.cluster, reader
        self.meetings = []

    def call(self, method, path, body=None):
        version = self.user.ask("GET", path.split("/occurrences")[0]).headers["ETag"] if method == "PATCH" else None
        return self.user.must(method, path, body, version=version)

    def download(self, path):
        return self.user.ask("GET", path + "/calendar.ics").expect(200).content

    def occurrences(self, path):
        query = {"from": WINDOW[0].isoformat(), "to": WINDOW[1].isoformat(), "limit": 200}
        items = []
        while True:
            page = self.call("GET", f"{path}/occurrences?{urllib.parse.urlencode(query)}")
            items += page["items"]
            if not page.get("nextCursor"):
                return items
            query["cursor"] = page["nextCursor"]

    def expected(self, path):
        uid = f"meeting-{path.rsplit('/', 1)[1]}@gala"
        return sorted(
            (uid, *(int(datetime.datetime.fromisoformat(item[name]).timestamp()) for name in ("startsAt", "endsAt")))
            for item in self.occurrences(path)
            if not item["cancelled"]
        )

    def create(self, case):
        body = {"name": NAME, "agenda": AGENDA, "start": text(case.start), "timeZone": case.zone}
        body |= {"durationMinutes": case.minutes, "recurrence": case.rule}
        path = "/v1/meetings/" + self.call("POST", "/v1/meetings", body)["id"]
        listed = self.occurrences(path) if case.changes else []
        for position, change in case.changes.items():
            self.call("PATCH", f"{path}/occurrences/{listed[position]['occurrence']}", change)
        self.meetings.append(path)
        return path

    def read_with_libical(self, source, *mode):
        window = [str(int(time.timestamp())) for time in WINDOW]
        result = subprocess.run(
            [self.reader, *window, *mode], input=source, capture_output=True, timeout=120, check=False
        )
        errors = [line for line in result.stderr.decode().replace("\r\n ", "").splitlines() if "X-LIC-ERROR" in line]
        assert result.returncode == 0, f"libical rejects a file: {errors[:3]}"
        return sorted(
            (uid, int(start), int(end)) for uid, start, end in map(str.split, result.stdout.decode().splitlines())
        )

    def compare(self, label, source, expected, has_skipped_time=False):
        renamed = without_zone_names(source)
        readings = {
            "recurring-ical-events": read_with_python(source),
            "recurring-ical-events with the VTIMEZONE": read_with_python(renamed),
            "libical with the VTIMEZONE": self.read_with_libical(renamed),
            "libical without a zone": self.read_with_libical(source, "floating"),
        }
        if not has_skipped_time:
            readings["libical"] = self.read_with_libical(source)
        assert expected, f"{label}: the API lists nothing"
        for reader, found in readings.items():
            different = sorted(set(found) ^ set(expected))
            shown = [
                (
                    "API" if item in expected else "file",
                    *(text(datetime.datetime.fromtimestamp(t, UTC)) for t in item[1:]),
                )
                for item in different[:4]
            ]
            assert found == expected, f"{label}: {reader} reads {len(found)} of {len(expected)}; {shown}"

    # Mail

    def mailed(self, address, kind):
        """Waits for a mail at the sandbox, and returns its calendar part."""
        mail = wait_for(
            lambda: [mail for mail in self.cluster.sandbox.mails(address) if mail["Gala-Notice"] == kind],
            f"{kind} arrives for {address}",
        )[0]
        part = next(part for part in mail.walk() if part.get_content_type() == "text/calendar")
        assert NAME in mail["Subject"]
        assert f"METHOD:{part.get_param('method')}\r\n".encode() in part.get_payload(decode=True)
        return part.get_payload(decode=True)

    def reply(self, invitation, status):
        """Answers an invitation as a calendar program does."""
        asked = icalendar.Calendar.from_ical(invitation).walk("VEVENT")[0]
        event = icalendar.Event({name: asked[name] for name in ("UID", "SEQUENCE", "ORGANIZER", "ATTENDEE")})
        event["ATTENDEE"].params["PARTSTAT"] = status
        event.add("DTSTAMP", datetime.datetime.now(UTC))
        calendar = icalendar.Calendar({"VERSION": "2.0", "PRODID": "-//Test//EN", "METHOD": "REPLY"})
        calendar.add_component(event)
        mail = email.message.EmailMessage(email.policy.SMTP)
        mail["From"], mail["To"] = (asked[name].removeprefix("mailto:") for name in ("ATTENDEE", "ORGANIZER"))
        mail["Subject"] = "Accepted"
        mail.set_content("Accepted.")
        mail.add_alternative(calendar.to_ical().decode(), subtype="calendar", params={"method": "REPLY"})
        body, now = mail.as_bytes(), str(int(time.time()))
        digest = hmac.new(INBOUND_SECRET.encode(), now.encode() + b"." + body, "sha256").hexdigest()
        fields = {"Content-Type": "message/rfc822", "Gala-Signature": f"t={now},v1={digest}"}
        self.cluster[2].send("POST", "/v1/inbound", body, fields).expect(200)

    def follow(self, label, path, guest, invitation):
        """Answers from the calendar, moves an occurrence, and removes the guest."""
        self.reply(invitation, "ACCEPTED")
        attendee = self.call("GET", path + "/attendees")["items"][0]
        assert attendee["answer"] == "accepted", f"{label}: after a REPLY, the answer is {attendee['answer']}"
        occurrence = self.occurrences(path)[20]["occurrence"]
        self.call("PATCH", f"{path}/occurrences/{occurrence}", {"start": occurrence[:11] + "23:30"})
        update = self.mailed(guest, "meeting-changed")
        self.compare(label + ", moved again", update, self.expected(path))
        old, new = (icalendar.Calendar.from_ical(source).walk("VEVENT")[0] for source in (invitation, update))
        assert (new["UID"], new["SEQUENCE"]) == (old["UID"], old["SEQUENCE"] + 1), f"{label}: UID or SEQUENCE is wrong"
        assert new["ATTENDEE"].params["PARTSTAT"] == "ACCEPTED", f"{label}: the update has lost the answer"
        self.call("DELETE", f"{path}/attendees/{attendee['id']}")
        cancellation = self.mailed(guest, "meeting-cancelled")
        self.read_with_libical(cancellation)
        assert icalendar.Calendar.from_ical(cancellation)["METHOD"] == "CANCEL", f"{label}: a removal is no CANCEL"


@pytest.fixture(scope="session")
def settings(host):
    secrets = write_json(host.directory / "inbound.json", {"secrets": [INBOUND_SECRET]})
    return {"inbound": {"secrets": secrets}, "security": {"tokenSeconds": 86_400}}


@pytest.fixture(scope="session")
def organizer(host, cluster, client):
    cluster.lift_mail_quota()
    reader = host.directory / "occurrences"
    host.run(["cc", "-O1", "-Wall", HERE / "occurrences.c", "-lical", "-o", reader])
    return Organizer(client.sign_up("olga"), reader)


def chosen_cases():
    """Under --short, each kind of meeting is held in one zone, and the zones take turns."""
    short = catalog.current()[1].short
    return [
        case
        for turn, zone in enumerate(ZONES)
        for number, case in enumerate(cases(zone))
        if not short or number % len(ZONES) == turn
    ]


@pytest.mark.parametrize("case", chosen_cases(), ids=lambda case: f"{case.zone}, {case.label}")
def test_download_and_invitation(organizer, case):
    path = organizer.create(case)
    expected, guest = organizer.expected(path), f"guest{path.rpartition('/')[2]}@example.org"
    organizer.compare("the download", organizer.download(path), expected, case.has_skipped_time)
    organizer.call("POST", path + "/attendees", {"attendees": [{"email": guest, "name": NAME}]})
    invitation = organizer.mailed(guest, "meeting-invited")
    organizer.compare("the invitation", invitation, expected, case.has_skipped_time)
    event = icalendar.Calendar.from_ical(invitation).walk("VEVENT")[0]
    assert (event["SUMMARY"], event["DESCRIPTION"]) == (NAME, AGENDA)
    if case.label.startswith("weekly"):
        organizer.follow(case.label, path, guest, invitation)


def test_the_feed_has_all_meetings(organizer, client):
    organizer.create(cases(ZONES[0])[-1])
    feed = urllib.parse.urlsplit(organizer.call("POST", "/v1/users/me/calendar")["url"]).path
    expected = sorted(item for path in organizer.meetings for item in organizer.expected(path))
    organizer.compare("the feed", client.ask("GET", feed).expect(200).content, expected, has_skipped_time=True)


@pytest.mark.skipif(not catalog.current()[1].all_zones, reason="needs --all-zones")
def test_all_zones(organizer):
    """Checks every zone's VTIMEZONE, and lists the zones for which this machine has other rules than the server."""
    different = []
    for zone in sorted(zoneinfo.available_timezones() - {"localtime"}):
        body = {
            "name": "Zone",
            "start": f"{YEAR}-01-02T12:00",
            "timeZone": zone,
            "recurrence": "FREQ=DAILY;INTERVAL=5",
        }
        response = organizer.user.ask("POST", "/v1/meetings", body)
        if response.status == 422:
            different.append(zone + " (unknown)")
            continue
        path = "/v1/meetings/" + response.expect().json["id"]
        source, expected = organizer.download(path), organizer.expected(path)
        renamed = without_zone_names(source)
        assert organizer.read_with_libical(renamed) == expected, f"{zone}: libical misreads the VTIMEZONE"
        # This reader is slow, so it gets only the irregular zones.
        if b"UNTIL" in source:
            assert read_with_python(renamed) == expected, f"{zone}: recurring-ical-events misreads the VTIMEZONE"
        local = {datetime.datetime.fromtimestamp(item[1], zoneinfo.ZoneInfo(zone)).time() for item in expected}
        if local != {datetime.time(12)}:
            different.append(zone)
    print("zones with other rules on this machine:", ", ".join(different) or "none")


def test_verify(cluster):
    cluster.galactl("verify")
