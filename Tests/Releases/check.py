#!/usr/bin/env python3
"""Checks the current build against the data of all earlier releases, and against the API of the latest one.

EXAMPLES
  Tests/Releases/check.py
  Tests/Releases/check.py --short
  Tests/Releases/check.py --programs .build/debug --only openapi,options 4c69735c
  Tests/Releases/check.py --only kills --seed 7 f683285
"""
import argparse
import concurrent.futures
import contextlib
import pathlib
import signal
import subprocess
import sys
import time
import typing

from compatibility import (
    administration,
    backups,
    books,
    closed,
    dates,
    dispatch_jobs,
    grants,
    homes,
    installations,
    migration,
    open_visits,
    openapi,
    order_books,
    payers,
    reimports,
    sales,
    site,
    split_series,
    surface,
)
from compatibility.comparison import Comparison
from compatibility.contents import play_all
from compatibility.folder import Folder, label
from compatibility.story import Story

from harness import Failed  # isort: skip (`compatibility` puts it on the path)

HERE = pathlib.Path(__file__).resolve().parent
# How long a response may differ while leaders change.
SETTLING_SECONDS = 5
# `--short` omits the two oldest releases, because a32339c has every capability that they have.
OLDEST_RELEASES = ["364f874", "f683285"]
# It uses only these backups: the latest one without a key, and the latest encrypted one, which is of an earlier level.
LATEST_BACKUPS = ["4c69735c", "acea2bb1"]
# It kills nodes only during this migration, which has the most to do of those that it checks.
KILLED_RELEASE = "a32339c"
# What continues the series of meetings that a release has stored.
STORED_SERIES = {split_series.RELEASE: split_series.results, dates.RELEASE: dates.results}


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
            (pointer, problem) for pointer, problem in comparison.differences(folder.expected(step), response)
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
    breaks = [each for each in breaks if not folder.is_corrected(each[0], f"{each[1]}: {each[2]}")]
    for subject, location, change in breaks:
        print(f"[{folder.path.name} {check}] {subject}\n    {location}: {change}", flush=True)
    return len(breaks)


def check_data(folder, options):
    return replay(folder, folder.upgraded(options.programs))


def check_kills(folder, options):
    kills = migration.Kills(f"{options.seed} {folder.path.name}")
    with folder.opened(options.programs, migrate=kills) as player:
        changed, compared = replay(folder, contextlib.nullcontext((player, folder.parts("stored"))))
        if folder.has(closed.FILE):
            breaks = closed.changes(folder, player, "after the kills")
            documents = f"{len(folder.read(closed.FILE))} files"
        else:
            breaks, documents = books.breaks(player, folder.unmigrated)
        breaks += books.breaches(player)
    changed += report(folder, "kills", breaks)
    return changed, f"{compared}, {documents}; seed {options.seed} killed {', '.join(kills.moments)}"


def check_backup(folder, options):
    return replay(folder, folder.restored(options.programs))


def check_restore_kills(folder, options):
    kills = migration.RestoreKills(f"{options.seed} {folder.path.name}")
    changed, compared = replay(folder, folder.restored(options.programs, kills))
    return changed, f"{compared}; seed {options.seed} killed {', '.join(kills.moments)}"


def check_installations(folder, options):
    kinds = [Folder(folder.path / kind) for kind in installations.KINDS]
    results = {kind.path.name: replay(kind, installations.started(kind, options.programs)) for kind in kinds}
    compared = " and ".join(f"{steps} of {name}" for name, (_, steps) in results.items())
    return sum(differences for differences, _ in results.values()), compared


def check_interrupted(folder, options):
    return replay(folder, folder.interrupted(options.programs))


def check_options(folder, options):
    recorded = folder.read("options.json.xz")
    breaks = surface.breaks(recorded, surface.commands(options.programs))
    return report(folder, "options", breaks), f"{len(recorded)} commands"


# Each of the following returns its breaks, and a description of what it has compared.


def check_books(folder, player):
    breaks, compared = books.breaks(player, folder.unmigrated)
    if folder.path.name == homes.RELEASE:
        unexpected, costs = homes.breaks(player)
        breaks += unexpected
        compared += f"; {costs}"
    return breaks + books.breaches(player), compared


def check_series(folder, player):
    compared = list(STORED_SERIES[folder.path.name](player))
    breaks = [(name, "result", f"{found} instead of {wanted}") for name, found, wanted in compared if found != wanted]
    return breaks, f"{len(compared)} results"


def check_continuous_backup(_, player):
    with backups.following(player):
        histories = [each for each in (player.deployment.directory / "backups").iterdir() if each.is_dir()]
    breaks = [("galactl backup follow", "histories", "does not continue the stored one")] if len(histories) > 1 else []
    return breaks, "the continued history"


def check_operator(_, player):
    """Whatever the recorded settings say, a proxy can pass on the operator's token, but not the password."""
    login = {name: player.variables[f"admin.{name}"] for name in ("username", "password")}
    proxied = {"X-Forwarded-For": "192.0.2.1"}
    token = {"Authorization": "Bearer " + player.variables["root.token"]}
    send = player.deployment.send
    responses = [(send(1, "POST", "/v1/sessions", login, proxied), 401)]
    responses += [(send(1, "GET", path, None, proxied | token), 200) for path in ("/metrics", "/v1/backup")]
    breaks = [(each.request, "/status", f"is {each.status}") for each, status in responses if each.status != status]
    return breaks, "the password and a token through a proxy"


def check_openapi(folder, player):
    # The document depends on the settings, so it comes from a node that has the recorded ones.
    current = player.deployment.send(1, "GET", "/openapi.json").expect().json
    recorded = folder.read("openapi.json.xz")
    return list(openapi.breaks(recorded, current)), f"{sum(map(len, recorded['paths'].values()))} operations"


def having(file):
    return lambda folder: folder.has(file)


def of(*releases):
    return lambda folder: folder.path.name in releases


class Check(typing.NamedTuple):
    run: typing.Callable
    applies: typing.Callable[[Folder], bool]


# Each of these starts its own nodes.
SEPARATE = {
    "backup": Check(check_backup, having("restore.jsonl")),
    "options": Check(check_options, having("options.json.xz")),
    "data": Check(check_data, having("start.json")),
    "kills": Check(check_kills, of(*migration.RELEASES)),
    "restore-kills": Check(check_restore_kills, of(*migration.RESTORED_RELEASES)),
    "interrupted": Check(check_interrupted, having("interrupted.tar.xz")),
    "installations": Check(check_installations, having("package")),
}
# These share one cluster, in this order.
SHARED = {
    "openapi": Check(check_openapi, having("openapi.json.xz")),
    "continuous": Check(check_continuous_backup, lambda folder: folder.has_additions),
    "operator": Check(check_operator, lambda folder: folder.has_additions),
    "books": Check(check_books, lambda folder: "donors" in folder.unmigrated),
    "imports": Check(lambda folder, player: reimports.breaks(player, folder.unmigrated), of(*reimports.RELEASES)),
    "orders": Check(lambda _, player: order_books.breaks(player), of(order_books.RELEASE)),
    "sales": Check(lambda _, player: sales.breaks(player), of(sales.RELEASE)),
    "closed": Check(closed.breaks, having(closed.FILE)),
    "series": Check(check_series, of(*STORED_SERIES)),
    "jobs": Check(lambda _, player: dispatch_jobs.breaks(player), of(dispatch_jobs.RELEASE)),
    "visits": Check(lambda _, player: open_visits.breaks(player), of(open_visits.RELEASE)),
    "payers": Check(lambda _, player: payers.breaks(player), of(payers.RELEASE)),
    "site": Check(lambda folder, player: site.breaks(player, folder.unmigrated), of(site.RELEASE)),
}
CHECKS = SEPARATE | SHARED


class Job(typing.NamedTuple):
    """One separate check of a release, or its shared ones."""

    folder: Folder
    names: list[str]
    options: argparse.Namespace


def short_selection(folder, selected):
    """Returns those of the selected checks that repeat nothing which a later release's checks cover."""
    if folder.path.name in OLDEST_RELEASES:
        return []
    omitted = ["restore-kills"]
    omitted += [] if folder.path.name in LATEST_BACKUPS else ["backup", "continuous"]
    omitted += [] if folder.path.name == KILLED_RELEASE else ["kills"]
    return [name for name in selected if name not in omitted]


def jobs_of(folder, selected, options):
    names = [name for name, check in CHECKS.items() if name in selected and check.applies(folder)]
    groups = [*([name] for name in names if name in SEPARATE), [name for name in names if name in SHARED]]
    return [Job(folder, group, options) for group in groups if group]


def outcomes(folder, names, options):
    """Yields each check's number of differences, and what it has compared."""
    if names[0] in SEPARATE:
        yield SEPARATE[names[0]].run(folder, options)
        return
    with folder.signed_in(options.programs) as player:
        if folder.has_additions:
            # While effects are held, imports wait, and a continuous backup takes the cluster for a copy.
            story = Story()
            (grants.release_calls if folder.path.name == grants.RELEASE else administration.run_effects)(story)
            play_all(player, story)
        for name in names:
            breaks, compared = SHARED[name].run(folder, player)
            yield report(folder, name, breaks), compared


def passes(folder, names, options):
    begun, differences = time.monotonic(), 0

    def show(name, result):
        print(f"release {folder.path.name}, {name} ({time.monotonic() - begun:.0f} s): {result}", flush=True)

    try:
        for name, (broken, total) in zip(names, outcomes(folder, names, options), strict=True):
            show(name, f"{broken} differences in {total}")
            differences += broken
    except (OSError, Failed, subprocess.TimeoutExpired) as failure:
        show(" or ".join(names), f"failed: {failure}")
        return False
    return not differences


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
    parser.add_argument("--short", action="store_true", help="omit the two oldest releases, and what is repeated")
    parser.add_argument("--seed", type=int, default=1, help="chooses when nodes are killed (default: %(default)s)")
    options = parser.parse_args()
    names = [name for name in options.only.split(",") if name not in options.skip]
    if unknown := (set(options.releases) - set(releases)) | (set(names) - set(CHECKS)):
        parser.error(f"unknown: {', '.join(sorted(unknown))}. Releases: {releases}. Checks: {list(CHECKS)}")
    folders = [Folder(HERE / release) for release in options.releases]
    jobs = []
    for folder in folders:
        jobs += jobs_of(folder, short_selection(folder, names) if options.short else names, options)
    if not jobs:
        parser.error("these releases have none of these checks")
    # A restore idles for a minute, so each runs beside the other checks. So do the checks of a single node, in turn.
    restores = [job for job in jobs if job.names[0] in ("backup", "restore-kills")]
    light = [job for job in jobs if job.folder.has_additions and job not in restores]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        beside = [pool.submit(all_pass, each) for each in (*([job] for job in restores), light)]
        results = [all_pass(job for job in jobs if job not in restores and job not in light)]
        results += [each.result() for each in beside]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
