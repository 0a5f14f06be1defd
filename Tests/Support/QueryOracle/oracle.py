"""Generates seeded queries for QuerySQLiteTests, and runs them in SQLite.

    oracle.py ZONE COUNT < tables.json > cases.json

SQLite gets the same text as Gala, plus the parts in «». Those convert local times and state Gala's order of texts and
nulls. The calendar functions come from Python's `zoneinfo`, and `avg` is replaced by one that rounds down.
SQLite has money in minor units, so `minor` returns its argument.
"""

import datetime
import json
import random
import re
import sqlite3
import sys
import unicodedata
import zoneinfo

PERIODS = {
    "day": lambda day: day.isoformat(),
    "week": lambda day: (day - datetime.timedelta(day.weekday())).isoformat(),
    "month": lambda day: f"{day:%Y-%m}",
    "quarter": lambda day: f"{day.year}-Q{(day.month - 1) // 3 + 1}",
    "year": lambda day: str(day.year),
}
COMPARISONS = ["=", "==", "!=", "<>", "<", "<=", ">", ">="]
DIRECTIONS = ["« nulls last»", " asc« nulls last»", " desc« nulls first»", " asc nulls first", " desc nulls last"]


def spelled(number, kind):
    """Returns a number that can be compared with a value of this type."""
    return f"minor({number})" if kind == "money" else str(number)


def compare_alphabetically(*texts):
    a, b = ((re.sub("[\u0300-\u036f]", "", unicodedata.normalize("NFD", text.casefold())), text) for text in texts)
    return (a > b) - (a < b)


class FlooredAverage:
    def __init__(self):
        self.values = []

    def step(self, value):
        if value is not None:
            self.values.append(value)

    def finalize(self):
        return sum(self.values) // len(self.values) if self.values else None


class Database:
    def __init__(self, tables, zone):
        self.zone, self.sqlite = zone, sqlite3.connect(":memory:")
        self.columns = {name: [(c["name"], c["type"]) for c in table["columns"]] for name, table in tables.items()}
        for name, columns in self.columns.items():
            self.sqlite.execute(f"create table {name} ({','.join(column for column, _ in columns)})")
            self.sqlite.executemany(f"insert into {name} values ({','.join('?' * len(columns))})", tables[name]["rows"])
        for name, text in PERIODS.items():
            self.sqlite.create_function(name, 1, lambda time, text=text: time and text(self.local(time).date()))
        self.sqlite.create_function("utc", 1, self.utc)
        self.sqlite.create_function("minor", 1, lambda number: number)
        self.sqlite.create_aggregate("avg", 1, FlooredAverage)
        self.sqlite.create_collation("alphabetical", compare_alphabetically)

    def local(self, time):
        return datetime.datetime.fromisoformat(time).astimezone(self.zone)

    def utc(self, local):
        time = datetime.datetime.fromisoformat(local).replace(tzinfo=self.zone)
        return f"{time.astimezone(datetime.UTC):%Y-%m-%dT%H:%M:%S}.000Z"

    def run(self, query):
        return self.sqlite.execute(re.sub("[«»]", "", query)).fetchall()


class Generator:
    """Makes one valid query. A value is a pair of its text and its type."""

    def __init__(self, database, seed):
        self.database, self.random = database, random.Random(seed)
        self.table = self.pick(*database.columns, "gifts", "gifts")
        self.columns = database.columns[self.table]
        self.has_money = ("currency", "text") in self.columns
        self.groups = []

    def pick(self, *options):
        return self.random.choice(options)

    def chance(self, percent):
        return self.random.randrange(100) < percent

    def some(self, make, least, most):
        return [make() for _ in range(self.random.randint(least, most))]

    def column(self, *types):
        return self.pick(*(column for column in self.columns if column[1] in types))

    def arithmetic(self, leaf, kind, depth=2):
        """Omits most parentheses, so that precedence matters."""
        if depth == 0 or self.chance(30):
            return leaf()
        a, b = self.arithmetic(leaf, kind, depth - 1), self.arithmetic(leaf, kind, depth - 1)
        n = self.pick(0, 2, 3, 7, 100, -3)
        return self.pick(
            f"{a} + {b}", f"{a} - {b}", f"{a} - ({b})", f"{a} * {n}", f"{n} * ({a})", f"{a} / {n}",
            f"({a}) % {spelled(n, kind)}", f"-({a})", f"({a}-minor(150))" if kind == "money" else f"{a}-150",
        )

    def number(self):
        kind = self.column("money", "integer")[1]
        text = self.arithmetic(lambda: self.column(kind)[0], kind)
        return (f"100 * ({text}) / {self.column(kind)[0]}", "integer") if self.chance(15) else (text, kind)

    def scalar(self):
        if self.chance(30):
            return f"{self.pick(*PERIODS)}({self.column('time')[0]})", "text"
        return self.number() if self.has_money and self.chance(40) else self.column("text", "time")

    def total(self):
        argument = self.arithmetic(lambda: self.column("money")[0], "money", 1)
        return f"{self.pick('sum', 'avg', 'min', 'max')}({self.pick('', '', 'distinct ')}{argument})"

    def aggregate(self):
        by_currency = "currency" in self.groups
        if by_currency and self.chance(50):
            return self.arithmetic(self.total, "money", 1) + self.pick("", "", " / count(*)"), "money"
        text, kind = self.scalar()
        if kind == "money" and not by_currency:
            return self.arithmetic(lambda: "count(*)", "integer", 1), "integer"
        if kind == "time" and self.chance(50):
            return f"{self.pick(*PERIODS)}(max({text}))", "text"
        counts = [(f"count({argument})", "integer") for argument in ("*", text, f"distinct {text}")]
        return self.pick(*counts, (f"min({text})", kind), (f"max({text})", kind))

    def literals(self, text, kind):
        """Returns two literals in ascending order, near values that occur."""
        grouping = f" group by {', '.join(self.groups)}" if self.groups else ""
        rows = self.database.run(f"select {text} from {self.table}{grouping}")
        fallback = {"time": "2027-10-01T00:00:00Z", "text": "nobody"}.get(kind, 0)
        values = sorted(self.random.choices([value for (value,) in rows if value is not None] or [fallback], k=2))
        if kind == "time":
            return [f"«utc(»'{str(self.database.local(value))[:self.pick(10, 16, 19)]}'«)»" for value in values]
        return ["'" + value.replace("'", "''") + "'" if kind == "text" else spelled(value, kind) for value in values]

    def test(self, value, depth):
        if depth > 0 and self.chance(50):
            a, b = self.test(value, depth - 1), self.test(value, depth - 1)
            return self.pick(f"not {a}", f"not ({a})", f"{a} and {b}", f"{a} or {b}", f"({a} or {b})")
        (text, kind), (other, other_kind) = value(), value()
        (low, high), negation, comparison = self.literals(text, kind), self.pick("", "not "), self.pick(*COMPARISONS)
        tests = [
            f"{text} {comparison} {low}", f"{high} {comparison} {text}", f"{text} {negation}in ({low}, {high})",
            f"{text} {negation}between {low} and {high}", f"({text}) is {negation}null",
        ]
        if kind == other_kind:
            tests.append(f"{text} {comparison} {other}")
        if kind == "text":
            tests.append(f"{text} {negation}like '{self.pick('%A%', '2027%', '_e%l', '%1', '%a_d', '___', '%2%2%')}'")
        return self.pick(*tests)

    def with_currency(self, values):
        """Gala tells equal amounts in different currencies apart, which SQLite can do only by this column."""
        return values + [("currency", "text")] * any(kind == "money" for _, kind in values)

    def grouped(self):
        groups = self.with_currency(self.some(self.scalar, 0, 2))
        if self.has_money and self.chance(60):
            groups.append(("currency", "text"))
        self.groups = [text for text, _ in groups]
        selected = groups[: self.pick(0, 9, 9)]
        items = selected + self.some(self.aggregate, 1, 3)
        names = [self.pick(text, f"c{i}", str(i + 1)) if selected else text for i, text in enumerate(self.groups)]
        clauses = f" group by {', '.join(names)}" if groups else ""
        if self.chance(40):
            clauses += f" having {self.test(self.aggregate, 1)}"
        elif self.chance(30):
            clauses += f" having c{len(items) - 1} {self.pick(*COMPARISONS)} {self.literals(*items[-1])[0]}"
        return items, clauses

    def query(self):
        where = f" where {self.test(self.scalar, 2)}" if self.chance(70) else ""
        items, grouping = self.grouped() if self.chance(55) else (self.some(self.scalar, 1, 3), "")
        items = [text for text, _ in self.with_currency(items)]
        # SQL leaves the order of ties open, so every item is a key.
        keys = [self.pick(text, f"c{i}", str(i + 1)) for i, text in enumerate(items)]
        keys = [f"{key}« collate alphabetical»{self.pick(*DIRECTIONS)}" for key in keys]
        self.random.shuffle(keys)
        return (
            f"select {self.pick('', '', 'distinct ')}{', '.join(f'{text} as c{i}' for i, text in enumerate(items))}"
            + self.pick(" ", " ", " -- it's a comment\n")
            + f"from {self.table}{where}{grouping} order by {', '.join(keys)}"
            + self.pick("", "", "", " limit 5", " limit 4 offset 2")
            + self.pick("", ";")
        )


def main():
    zone, count = sys.argv[1], int(sys.argv[2])
    database = Database(json.load(sys.stdin.buffer), zoneinfo.ZoneInfo(zone))
    cases = []
    for seed in range(count):
        query = Generator(database, f"{zone} {seed}").query()
        rows = json.dumps(database.run(query), ensure_ascii=False, separators=(",", ":"))
        cases.append([re.sub("«.*?»", "", query), rows])
    json.dump(cases, sys.stdout)


if __name__ == "__main__":
    main()
