#!/usr/bin/env python3
"""Usage: random_rules.py SEED COUNT

Prints random recurrence rules with python-dateutil's results, for DateutilComparisonTests. A line has the start, the
zone, the rule, the number and a digest of its first 40 instants, and its last day.
"""

import datetime
import itertools
import random
import sys
import zoneinfo

import dateutil
from dateutil.rrule import rrulestr

DAYS = ["MO", "TU", "WE", "TH", "FR", "SA", "SU"]
ZONES = ["UTC", "Europe/Berlin", "America/New_York", "Pacific/Auckland", "Asia/Tokyo"]
MAX_OCCURRENCES = 40
LAST_YEAR = 9998


def signed(limit):
    return [*range(1, limit + 1), *range(-limit, 0)]


def random_pattern(rng):
    def some(values, limit):
        return ",".join(map(str, rng.sample(values, rng.randint(1, limit))))

    frequency = rng.choice(["DAILY", "WEEKLY", "WEEKLY", "MONTHLY", "MONTHLY", "MONTHLY", "YEARLY", "YEARLY"])
    parts = {"FREQ": frequency}
    if rng.random() < 0.6:
        parts["INTERVAL"] = rng.choice([1, 2, 2, 3, 4, 6, rng.randint(1, 999)])
    if rng.random() < (0.6 if frequency == "YEARLY" else 0.2):
        parts["BYMONTH"] = some(range(1, 13), 4)
    if rng.random() < 0.5:
        parts["WKST"] = rng.choice(DAYS)
    weekdays, month_days = {"BYDAY": some(DAYS, 6)}, {"BYMONTHDAY": some(signed(31), 4)}
    choices = [{}, weekdays, weekdays]
    if frequency in ("MONTHLY", "YEARLY"):
        weeks = 53 if frequency == "YEARLY" and "BYMONTH" not in parts else 5
        nth = {"BYDAY": some([f"{position}{day}" for position in signed(weeks) for day in DAYS], 3)}
        choices += [nth, nth, month_days, weekdays | month_days]
    if frequency == "YEARLY" and "BYMONTH" not in parts:
        # dateutil misnumbers the days of weeks 52, 53, -52 and -53 that fall into an adjacent year.
        numbers = some(rng.choice([signed(51), signed(2)]), 3)
        choices += [{"BYYEARDAY": some(signed(366), 4)}, weekdays | {"BYWEEKNO": numbers}] * 2
    days = rng.choice(choices)
    if days and frequency != "DAILY" and rng.random() < 0.35:
        # The first or last position keeps the rule from being empty, which takes dateutil long to find out.
        is_dense = days is weekdays and frequency != "WEEKLY"
        parts["BYSETPOS"] = some(signed(5), 2) + ("" if is_dense else "," + some(signed(1), 1))
    return parts | days


def text(parts):
    return ";".join(f"{name}={value}" for name, value in parts.items())


def expand(parts, start):
    count = None
    anchor = start
    if parts["FREQ"] == "WEEKLY" and "BYSETPOS" in parts:
        # In the first week, dateutil counts positions from the start. RFC 5545 counts from the week's first day.
        anchor -= datetime.timedelta((start.weekday() - DAYS.index(parts.get("WKST", "MO"))) % 7)
        parts = dict(parts)
        count = parts.pop("COUNT", None)
    # dateutil takes an UNTIL without a zone only with a start without one, and reads a date as its midnight.
    until = parts.get("UNTIL", "Z")
    if not until.endswith("Z"):
        anchor, parts = anchor.replace(tzinfo=None), parts | {"UNTIL": until + "T235959"}
    times = (time.replace(tzinfo=start.tzinfo) for time in rrulestr(text(parts), dtstart=anchor))
    return itertools.islice((time for time in times if time >= start and time.year <= LAST_YEAR), count)


def random_case(rng):
    parts, zone = random_pattern(rng), zoneinfo.ZoneInfo(rng.choice(ZONES))
    origin = datetime.datetime(2024, 1, 1, tzinfo=zone) + datetime.timedelta(minutes=30 * rng.randrange(48 * 3000))
    start = next(expand(parts | {"INTERVAL": 1}, origin), None)
    if start is None:
        return None
    until = start + datetime.timedelta(days=rng.randint(1, 1500), seconds=rng.choice([-1, 0, 1]))
    end = rng.choice([
        {},
        {"COUNT": rng.randint(1, rng.choice([10, 10, 60, 300]))},
        {"UNTIL": rng.choice([f"{until.astimezone(datetime.UTC):%Y%m%dT%H%M%SZ}", f"{until:%Y%m%d}"])},
    ])
    if rng.random() < 0.1:
        parts |= {"BYHOUR": start.hour, "BYMINUTE": start.minute}
    parts |= end
    times = list(itertools.islice(expand(parts, start), None if end else MAX_OCCURRENCES))
    first, digest = times[:MAX_OCCURRENCES], 0
    for time in first:
        digest = (digest * 1_000_003 + int(time.timestamp())) % 4_294_967_291
    return f"{start:%Y-%m-%dT%H:%M} {zone} {text(parts)} {len(first)} {digest} {times[-1].date() if end else 'endless'}"


def main(seed, count):
    print(f"# random_rules.py {seed} {count}, with python-dateutil {dateutil.__version__}")
    cases = filter(None, map(random_case, itertools.repeat(random.Random(seed))))
    print(*itertools.islice(cases, count), sep="\n")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(int(sys.argv[1]), int(sys.argv[2]))
