"""PostgreSQL with the work that follows a gift in Gala; see receipts.sql."""

from typing import Any

import peers
import postgresql

PostgreSQL: Any = postgresql.PostgreSQL

# Enough that their wallets rarely contend.
LOYAL_DONORS = 10_000
GIVE = "select donate_with_job(:giver, :receiver, :given);\n"
LOYAL_DRAWS = rf"""\set giver random(1, {LOYAL_DONORS})
\set receiver :giver % :causes + 1
\set given random(1, 100)
"""


class ReceiptingPostgreSQL(PostgreSQL):  # type: ignore[misc]
    schema = "receipts.sql"
    forms = {"first": postgresql.DRAWS + GIVE, "repeated": LOYAL_DRAWS + GIVE}

    def add_loyal_donors(self) -> None:
        self.ask_sql(
            "-c",
            f"""insert into donors select id, id % {self.causes} + 1, name, email, terms
            from users, terms(name, email) terms where id <= {LOYAL_DONORS} on conflict do nothing""",
            "-c",
            "vacuum analyze donors",
        )

    def measure(self, kind: str, clients: int, seconds: int) -> tuple[float, float]:
        """Returns the peak rate, and the rate that counts the time of the jobs, without psql's start."""
        rate, _, failures = self.give(kind, self.causes, clients, seconds)
        if failures:
            raise peers.Trouble(f"{failures} gifts failed")
        timing = self.ask_sql("-c", "set jit = off", "-c", r"\timing on", "-c", "call run_jobs()")
        return rate, rate * seconds / (seconds + float(timing.split()[1]) / 1_000)

    def breach(self) -> str:
        missing = self.ask_sql(
            "-c",
            """select (select count(*) from donations) - (select count(*) from receipts),
            (select count(*) from donations) - (select count(*) from notifications),
            (select count(*) from (select from receipts group by organizer having max(number) <> count(*)) gaps),
            (select count(*) from (select wallet, cause from donations except select donor, organizer from donors) gift)
            """,
        )
        return str(super().breach()) if missing == "0|0|0|0" else f"PostgreSQL's jobs: {missing}"
