"""--serve: the sample data, for a person with a browser."""

import contextlib
import signal

from harness import PASSWORD, say


def test_the_books_balance_after_manual_use(cluster, sample):
    say(f"serving {cluster.url} until Ctrl-C")
    say(f"sign in as ada, fay (organizer), gil (door) or hana (administrator): {PASSWORD}")
    with contextlib.suppress(KeyboardInterrupt):
        signal.pause()
    cluster.galactl("verify")
