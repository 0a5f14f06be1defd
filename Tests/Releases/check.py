#!/usr/bin/env python3
"""Checks the current build against the data, responses, OpenAPI document and library API of earlier releases.

EXAMPLES
  Tests/Releases/check.py
  Tests/Releases/check.py --short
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
    libraries,
    open_visits,
    openapi,
    order_books,
    payers,
    reimports,
    sales,
    site,
    split_series,
    surface,
    symbols,
)
from compatibility.comparison import Comparison
from compatibility.contents import play_all
from compatibility.folder import Folder, label
from compatibility.story import Story

from harness import Failed  # isort: skip (`compatibility` puts it on the path)

HERE = pathlib.Path(__file__).resolve().parent
# How long a response may differ while leaders change.
SETTLING_SECONDS = 5
# They were recorded with the basic login rules, which their other checks keep, but `galactl setup` made sites strict.
STRICT_RELEASES = ["acea2bb1"]
# `--short` omits the two oldest releases, because a32339c has every capability that they have.
OLDEST_RELEASES = ["364f874", "f683285"]
# It uses only these backups: the latest one without a key, and the latest encrypted one, which is of an earlier level.
LATEST_BACKUPS = ["4c69735c", "acea2bb1"]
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
    flags = ["--security-staff-logins", "strict"] if folder.path.name in STRICT_RELEASES else []
    return replay(folder, folder.upgraded(programs, *flags))


def check_finalized(folder, programs):
    return replay(folder, folder.finalized(programs))


def check_backup(folder, programs):
    return replay(folder, folder.restored(programs))


def check_installations(folder, programs):
    kinds = [Folder(folder.path / kind) for kind in installations.KINDS]
    results = {kind.path.name: replay(kind, installations.started(kind, programs)) for kind in kinds}
    compared = " and ".join(f"{steps} of {name}" for name, (_, steps) in results.items())
    return sum(differences for differences, _ in results.values()), compared


def check_interrupted(folder, programs):
    return replay(folder, folder.interrupted(programs))


def check_books(folder, player):
    stored, comparison = folder.steps("stored"), Comparison()
    steps = [step for step in stored if books.is_kept(step)]
    breaks, compared = yield from books.breaks(player, folder.unmigrated)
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


def check_site(folder, player):
    breaks, compared = yield from site.breaks(player, folder.unmigrated)
    return report(folder, "site", breaks), compared


def check_imports(folder, player):
    breaks, compared = yield from reimports.breaks(player, folder.unmigrated)
    return report(folder, "imports", breaks), compared


def check_jobs(folder, player):
    breaks, compared = yield from dispatch_jobs.breaks(player)
    return report(folder, "jobs", breaks), compared


def check_visits(folder, player):
    breaks, compared = yield from open_visits.breaks(player)
    return report(folder, "visits", breaks), compared


def check_series(folder, player):
    yield
    compared = list(STORED_SERIES[folder.path.name](player))
    breaks = [(name, "result", f"{found} instead of {wanted}") for name, found, wanted in compared if found != wanted]
    return report(folder, "series", breaks), f"{len(compared)} results"


def check_payers(folder, player):
    breaks, compared = yield from payers.breaks(player)
    return report(folder, "payers", breaks), compared


def check_sales(folder, player):
    breaks, compared = yield from sales.breaks(player)
    return report(folder, "sales", breaks), compared


def check_closed(folder, player):
    breaks, compared = yield from closed.breaks(folder, player)
    return report(folder, "closed", breaks), compared


def check_orders(folder, player):
    breaks, compared = yield from order_books.breaks(player)
    return report(folder, "orders", breaks), compared


def check_continuous_backup(folder, player):
    with backups.following(player):
        histories = [each for each in (player.deployment.directory / "backups").iterdir() if each.is_dir()]
    yield
    breaks = [("galactl backup follow", "histories", "does not continue the stored one")] if len(histories) > 1 else []
    return report(folder, "continuous", breaks), "the continued history"


def check_operator(folder, player):
    """With the recorded settings, none of the stricter rules for operators applies."""
    yield
    login = {name: player.variables[f"admin.{name}"] for name in ("username", "password")}
    proxied = {"X-Forwarded-For": "192.0.2.1"}
    token = {"Authorization": "Bearer " + player.variables["root.token"]}
    responses = [player.deployment.send(1, "POST", "/v1/sessions", login, proxied)]
    responses += [player.deployment.send(1, "GET", path, None, proxied | token) for path in ("/metrics", "/v1/backup")]
    breaks = [(each.request, "/status", f"is {each.status}") for each in responses if each.status >= 300]
    return report(folder, "operator", breaks), "the password and a token through a proxy"


def check_openapi(folder, player):
    # The document depends on the settings, so it comes from a node that has the recorded ones.
    current = player.deployment.send(1, "GET", "/openapi.json").expect().json
    yield
    recorded = folder.read("openapi.json.xz")
    count = sum(map(len, recorded["paths"].values()))
    return report(folder, "openapi", openapi.breaks(recorded, current)), f"{count} operations"


def check_options(folder, programs):
    recorded = folder.read("options.json.xz")
    breaks = surface.breaks(recorded, surface.commands(programs))
    return report(folder, "options", breaks), f"{len(recorded)} commands"


@functools.cache
def declarations(programs):
    return symbols.declarations(programs)


def check_libraries(folder, programs):
    recorded = folder.read("libraries.json.xz")
    breaks = libraries.breaks(recorded, declarations(programs))
    return report(folder, "libraries", breaks), f"{sum(map(len, recorded.values()))} declarations"


# Each check, and the file that a release needs for it.
SEPARATE = {
    "backup": (check_backup, "restore.jsonl"),
    "libraries": (check_libraries, "libraries.json.xz"),
    "options": (check_options, "options.json.xz"),
    "data": (check_data, "start.json"),
    "finalized": (check_finalized, "start.json"),
    "interrupted": (check_interrupted, "interrupted.tar.xz"),
    "installations": (check_installations, "package"),
}
# These share one cluster, in this order. Each yields once, and continues when the upgrade has been finalized.
SHARED = {
    "openapi": (check_openapi, "openapi.json.xz"),
    "continuous": (check_continuous_backup, "start.json"),
    "operator": (check_operator, "options.json.xz"),
    "books": (check_books, "start.json"),
    "imports": (check_imports, "start.json"),
    "orders": (check_orders, closed.FILE),
    "sales": (check_sales, "start.json"),
    "closed": (check_closed, closed.FILE),
    "series": (check_series, "start.json"),
    "jobs": (check_jobs, "start.json"),
    "visits": (check_visits, "start.json"),
    "payers": (check_payers, "start.json"),
    "site": (check_site, "tables.json"),
}
CHECKS = SEPARATE | SHARED


class Job(typing.NamedTuple):
    """One separate check of a release, or its shared ones."""

    folder: Folder
    names: list[str]
    programs: str


def applies(folder, name):
    if name == "finalized":
        return folder.start.get("sameWhenFinalized", False)
    if name == "orders":
        return folder.path.name == order_books.RELEASE
    if name == "jobs":
        return folder.path.name == dispatch_jobs.RELEASE
    if name == "visits":
        return folder.path.name == open_visits.RELEASE
    if name == "series":
        return folder.path.name in STORED_SERIES
    if name == "payers":
        return folder.path.name == payers.RELEASE
    if name == "sales":
        return folder.path.name == sales.RELEASE
    if name == "imports":
        return folder.path.name in reimports.RELEASES
    # Only a record of additions has a continuous backup, and its books need no backfill.
    excluded = "books" if folder.has_additions else "continuous"
    return name != excluded and folder.has(CHECKS[name][1])


def short_selection(folder, selected):
    """Returns those of the selected checks that repeat nothing which a later release's checks cover."""
    if folder.path.name in OLDEST_RELEASES:
        return []
    if folder.path.name in LATEST_BACKUPS:
        return selected
    return [name for name in selected if name not in ("backup", "continuous")]


def jobs_of(folder, selected, programs):
    names = [name for name in CHECKS if name in selected and applies(folder, name)]
    groups = [*([name] for name in names if name in SEPARATE), [name for name in names if name in SHARED]]
    return [Job(folder, group, programs) for group in groups if group]


def outcomes(folder, names, programs):
    """Yields each check's number of differences, and what it has compared."""
    if names[0] in SEPARATE:
        yield SEPARATE[names[0]][0](folder, programs)
        return
    with folder.signed_in(programs) as player:
        if folder.has_additions:
            # While effects are held, imports wait, and a continuous backup takes the cluster for a copy.
            story = Story()
            (grants.release_calls if folder.path.name == grants.RELEASE else administration.run_effects)(story)
            play_all(player, story)
        checks = [SHARED[name][0](folder, player) for name in names]
        for check in checks:
            next(check)
        books.Books(player).upgrade()
        for check in checks:
            try:
                next(check)
            except StopIteration as end:
                yield end.value


def passes(folder, names, programs):
    begun, differences = time.monotonic(), 0

    def show(name, result):
        print(f"release {folder.path.name}, {name} ({time.monotonic() - begun:.0f} s): {result}", flush=True)

    try:
        for name, (broken, total) in zip(names, outcomes(folder, names, programs), strict=True):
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
    parser.add_argument("--short", action="store_true", help="omit the two oldest releases, and the older backups")
    options = parser.parse_args()
    names = [name for name in options.only.split(",") if name not in options.skip]
    if unknown := (set(options.releases) - set(releases)) | (set(names) - set(CHECKS)):
        parser.error(f"unknown: {', '.join(sorted(unknown))}. Releases: {releases}. Checks: {list(CHECKS)}")
    folders = [Folder(HERE / release) for release in options.releases]
    jobs = []
    for folder in folders:
        jobs += jobs_of(folder, short_selection(folder, names) if options.short else names, options.programs)
    if not jobs:
        parser.error("these releases have none of these checks")
    # A restore idles for a minute, so each runs beside the other checks. So do the checks of a single node, in turn.
    restores = [[job] for job in jobs if job.names == ["backup"]]
    light = [job for job in jobs if job.folder.has_additions and job.names[0] not in ("backup", "libraries")]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        beside = [pool.submit(all_pass, each) for each in (*restores, light)]
        results = [all_pass(job for job in jobs if job.names != ["backup"] and job not in light)]
        results += [each.result() for each in beside]
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
