#!/usr/bin/env python3
"""Checks the current build against the data, responses, OpenAPI document and library API of earlier releases.

EXAMPLES
  Tests/Releases/check.py
  Tests/Releases/check.py --programs .build/debug --only openapi,libraries a32339c
"""
import argparse
import concurrent.futures
import functools
import pathlib
import signal
import subprocess
import sys
import time

from promises import backups, books, closed, homes, libraries, openapi, site, surface, symbols
from promises.comparison import Comparison
from promises.folder import Folder, label

from harness import Failed  # isort: skip (`promises` puts it on the path)

HERE = pathlib.Path(__file__).resolve().parent
# How long a response may differ while leaders change.
SETTLING_SECONDS = 5


def replay(folder, session):
    """Prints each difference. Returns the number of steps that differ, and of all steps."""
    # The symbols of restore.jsonl are numbered apart from those of the other files.
    of_restore, of_others = Comparison(), Comparison()
    with session as (player, steps):
        results = [
            differs(folder, player, of_restore if part == "restore" else of_others, part, step) for part, step in steps
        ]
    return sum(results), f"{len(results)} steps"


def differs(folder, player, comparison, part, step):
    end = time.monotonic() + SETTLING_SECONDS
    while True:
        response = player.play(step)
        known = dict(comparison.values)
        differences = [
            (pointer, problem) for pointer, problem in comparison.differences(step["expected"], response)
            if not folder.is_corrected(label(step), pointer)
        ]
        if not differences or "error" in response or not changes_nothing(step) or time.monotonic() > end:
            break
        comparison.values = known
        time.sleep(0.2)
    if "error" in response and not folder.is_corrected(label(step), "/status"):
        differences.append(("error", response["error"]))
    for pointer, problem in differences:
        print(f"[{folder.path.name} {part}] {label(step)}\n    {pointer}: {problem}", flush=True)
    if differences and (part == "restore" or ("error" in response and "until" in step)):
        raise Failed("the remaining steps depend on this one")
    return bool(differences)


def changes_nothing(step):
    """Whether a step may be repeated: for a moment, nobody may lead a partition."""
    return step.get("looks") or step.get("request", {}).get("method") == "GET"


def report(folder, check, breaks):
    """Prints the breaks that are not deliberate, and returns their number."""
    breaks = [each for each in breaks if not folder.is_corrected(*each[:2])]
    for subject, location, change in breaks:
        print(f"[{folder.path.name} {check}] {subject}\n    {location}: {change}", flush=True)
    return len(breaks)


def check_data(folder, programs):
    return replay(folder, folder.upgraded(programs))


def check_books(folder, programs):
    stored, comparison = folder.steps("stored"), Comparison()
    steps = [step for step in stored if books.is_kept(step)]
    with folder.upgraded(programs) as (player, _):
        for step in filter(books.is_login, stored):
            player.play(step)
        breaks, compared = books.breaks(player)
        changed = sum(differs(folder, player, comparison, "books", step) for step in steps)
        compared += f" and {len(steps)} steps"
        if folder.path.name == homes.RELEASE:
            unexpected, costs = homes.breaks(player)
            breaks += unexpected
            compared += f"; {costs}"
        verified = player.play(next(step for step in stored if step.get("run", [])[1:2] == ["verify"]))
    if verified["status"]:
        breaks.append(("galactl verify", "/status", verified["error"]))
    return changed + report(folder, "books", breaks), compared


def check_site(folder, programs):
    with folder.upgraded(programs) as (player, _):
        for step in filter(books.is_login, folder.steps("stored")):
            player.play(step)
        breaks, compared = site.breaks(player)
    return report(folder, "site", breaks), compared


def check_closed(folder, programs):
    with folder.upgraded(programs) as (player, _):
        breaks, compared = closed.breaks(folder, player)
    return report(folder, "closed", breaks), compared


def check_backup(folder, programs):
    return replay(folder, folder.restored(programs))


def check_follower(folder, programs):
    with folder.upgraded(programs) as (player, _):
        for step in filter(books.is_login, folder.steps("stored")):
            player.play(step)
        with backups.following(player):
            histories = [each for each in (player.deployment.directory / "backups").iterdir() if each.is_dir()]
    breaks = [("galactl backup follow", "histories", "does not continue the stored one")] if len(histories) > 1 else []
    return report(folder, "follower", breaks), "the continued history"


def check_options(folder, programs):
    recorded = folder.read("options.json.xz")
    breaks = surface.breaks(recorded, surface.commands(programs))
    return report(folder, "options", breaks), f"{len(recorded)} commands"


def check_openapi(folder, programs):
    recorded = folder.read("openapi.json.xz")
    # The document depends on the settings, so it comes from a node that has the recorded ones.
    with folder.upgraded(programs) as (player, _):
        current = player.deployment.send(1, "GET", "/openapi.json").expect().json
    count = sum(map(len, recorded["paths"].values()))
    return report(folder, "openapi", openapi.breaks(recorded, current)), f"{count} operations"


@functools.cache
def declarations(programs):
    return symbols.declarations(programs)


def check_libraries(folder, programs):
    recorded = folder.read("libraries.json.xz")
    breaks = libraries.breaks(recorded, declarations(programs))
    return report(folder, "libraries", breaks), f"{sum(map(len, recorded.values()))} declarations"


# Each check, and the file that a release needs for it.
CHECKS = {
    "backup": (check_backup, "restore.jsonl"),
    "libraries": (check_libraries, "libraries.json.xz"),
    "openapi": (check_openapi, "openapi.json.xz"),
    "options": (check_options, "options.json.xz"),
    "data": (check_data, "start.json"),
    "follower": (check_follower, "start.json"),
    "books": (check_books, "start.json"),
    "closed": (check_closed, closed.FILE),
    "site": (check_site, "tables.json"),
}


def applies(folder, name):
    """Only a record of additions has a continuous backup, and its books need no backfill."""
    excluded = "books" if folder.has_additions else "follower"
    return name != excluded and folder.has(CHECKS[name][1])


def passes(folder, name, programs):
    begun = time.monotonic()
    try:
        broken, total = CHECKS[name][0](folder, programs)
        result = f"{broken} differences in {total}"
    except (OSError, Failed, subprocess.TimeoutExpired) as failure:
        broken, result = True, f"failed: {failure}"
    print(f"release {folder.path.name}, {name} ({time.monotonic() - begun:.0f} s): {result}", flush=True)
    return not broken


def all_pass(jobs):
    return False not in [passes(*job) for job in jobs]


def main():
    # Ends nodes and removes files as Ctrl-C does.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("ended by a signal"))
    releases = sorted(file.parent.name for file in HERE.glob("*/start.json"))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("releases", nargs="*", default=releases, help="which releases (default: all)")
    usual = HERE.parents[1] / ".build/release"
    parser.add_argument("--programs", default=usual, help="the build directory (default: %(default)s)")
    parser.add_argument("--only", default=",".join(CHECKS), help="which checks (default: %(default)s)")
    parser.add_argument("--skip", action="append", default=[], choices=CHECKS, help="omit a check; may be repeated")
    options = parser.parse_args()
    names = [name for name in options.only.split(",") if name not in options.skip]
    if unknown := (set(options.releases) - set(releases)) | (set(names) - set(CHECKS)):
        parser.error(f"unknown: {', '.join(sorted(unknown))}. Releases: {releases}. Checks: {list(CHECKS)}")
    folders = [Folder(HERE / release) for release in options.releases]
    jobs = [(folder, name, options.programs) for name in names for folder in folders if applies(folder, name)]
    if not jobs:
        parser.error("these releases have none of these checks")
    # A restore idles for a minute, so each runs beside the other checks. So do the checks of a single node, in turn.
    restores = [[job] for job in jobs if job[1] == "backup"]
    light = [job for job in jobs if job[0].has_additions and job[1] not in ("backup", "libraries")]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        beside = [pool.submit(all_pass, each) for each in (*restores, light)]
        results = [all_pass(job for job in jobs if job[1] != "backup" and job not in light)]
        results += [each.result() for each in beside]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
