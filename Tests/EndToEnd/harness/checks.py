"""Waiting for conditions, and checks that show the progress of a long test."""

import time


class Failed(AssertionError):
    """A check does not hold."""


def say(text):
    print(f"{time.strftime('%H:%M:%S')}  {text}", flush=True)


def check(holds, what, seen=""):
    """An assertion that also prints what has passed."""
    if not holds:
        raise Failed(f"{what}\n{seen}")
    say(f"ok: {what}")


def wait_for(condition, what, seconds=120, interval=0.2):
    """Polls `condition`, and returns its first true result."""
    end = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > end:
            raise Failed(f"timed out after {seconds} s: {what}")
        time.sleep(interval)
    return result


def eventually(condition, what, seconds=90):
    """Like `wait_for`, and prints what has passed."""
    result = wait_for(condition, what, seconds, interval=0.5)
    say(f"ok: {what}")
    return result
