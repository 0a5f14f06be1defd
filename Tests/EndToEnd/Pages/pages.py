#!/usr/bin/env python3
"""Checks all web pages in a browser, and runs user journeys through them.

Starts three nodes and the sandbox on free local ports, creates sample users, causes and events, and opens every page at
phone and desktop size, in light and dark mode. No page may violate WCAG 2.2 AA (axe) or overflow its viewport, even at
320 px and with text at 200%. The journeys then buy, donate, scan and organize, also while nodes are killed. Every page
that a visitor receives must pass HTML Tidy.

Exit codes: 0, passed; 1, a check failed; 2, the trial could not run.

EXAMPLES
  Tests/EndToEnd/Pages/pages.py
  Tests/EndToEnd/Pages/pages.py --screenshots /tmp/pages
  Tests/EndToEnd/Pages/pages.py --only event --only tickets_are_bought_shown_and_scanned
  Tests/EndToEnd/Pages/pages.py --serve
"""
import argparse
import contextlib
import importlib
import os
import pathlib
import pkgutil
import signal
import sys
import tempfile
import time
import traceback

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE))

import trial  # noqa: E402
from trial import journeys, looks, markup, pictures  # noqa: E402
from trial.browser import browser  # noqa: E402
from trial.sample import Sample  # noqa: E402
from trial.servers import PASSWORD, Site, Trouble  # noqa: E402


def say(text):
    print(f"{time.strftime('%H:%M:%S')}  {text}", flush=True)


def choose(only, names):
    """Those that are asked for; all where nothing is."""
    return [name for name in names if not only or any(part in name for part in only)]


def load_modules():
    """Imports every file in trial/, which registers its journeys."""
    # These add sample data when they list their pages, and the later ones count on that order.
    first = ["looks", "meetings", "analytics", "configuration", "reports", "support", "dispatch"]
    modules = {each.name: importlib.import_module("trial." + each.name) for each in pkgutil.iter_modules(trial.__path__)}
    return [modules.pop(name) for name in first] + list(modules.values())


def busy_nodes(site):
    """With all windows closed, no feed may keep a node busy."""

    def used(process):
        fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    # A node notices a closed connection at the latest with its next heartbeat.
    time.sleep(12)
    running = {node: process for node, process in site.cluster.processes.items() if process.poll() is None}
    before = {node: used(process) for node, process in running.items()}
    time.sleep(4)
    return [f"node {node} is busy without a visitor" for node in running if used(running[node]) - before[node] > 1]


def run(site, sample, options):
    faults = []
    modules = load_modules()
    with browser() as started:
        scene = journeys.Scene(started, site, sample, {}, options.screenshots)
        if not options.only_journeys:
            pages = [page for module in modules if hasattr(module, "pages") for page in module.pages(sample)]
            wanted = choose(options.only, [name for name, _, _ in pages])
            for name, person, path in pages:
                if name in wanted:
                    found = looks.look(started, site, scene.state(person), path, name, options.screenshots)
                    found += markup.take_faults()
                    say(f"{name}: {'as it must be' if not found else f'{len(found)} faults'}")
                    faults += found
        wanted = choose(options.only, [journey.__name__ for journey in journeys.JOURNEYS])
        for journey in journeys.JOURNEYS:
            if journey.__name__ not in wanted or options.only_looks:
                continue
            begun = time.monotonic()
            try:
                journey(scene)
                say(f"{journey.__name__}: {time.monotonic() - begun:.1f} s")
            except Exception as error:
                steps = [step for step in traceback.extract_tb(error.__traceback__) if str(HERE) in step.filename]
                place = " > ".join(f"{pathlib.Path(step.filename).name}:{step.lineno}" for step in steps[1:])
                detail = "".join(traceback.format_exception_only(error)).strip()
                faults.append(f"{journey.__name__} ({journey.__doc__}) at {place}: {detail}")
                say("FAILED: " + faults[-1])
                scene.mend()
            faults += markup.take_faults()
        if options.pictures:
            pictures.take(scene, options.pictures)
            say(f"pictures are in {options.pictures}")
    faults += busy_nodes(site)
    check = site.galactl("verify")
    if check.returncode:
        faults.append(f"verify exited with {check.returncode}: {check.stdout}{check.stderr}")
    return faults


def folder(text):
    path = pathlib.Path(text).resolve()
    path.mkdir(parents=True, exist_ok=True)
    return path


def main():
    # Ends nodes and removes files as Ctrl-C does.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated by a signal"))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    usual = HERE.parents[2] / ".build/release"
    parser.add_argument("--programs", default=usual, help="directory with gala and galactl (default: %(default)s)")
    parser.add_argument("--only", action="append", metavar="NAME", help="only pages and journeys whose name contains NAME")
    parser.add_argument("--only-looks", action="store_true", help="only check layout and accessibility")
    parser.add_argument("--only-journeys", action="store_true", help="only run the user journeys")
    parser.add_argument("--screenshots", type=folder, metavar="DIR", help="save a screenshot of each page")
    parser.add_argument("--pictures", type=folder, metavar="DIR", help="regenerate the screenshots in docs/pictures")
    parser.add_argument("--serve", action="store_true", help="create the sample data and keep serving until Ctrl-C")
    parser.add_argument("--first-port", type=int, metavar="PORT", help="use the 9 ports from PORT instead of free ones")
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="gala-pages-"))).resolve()
        try:
            site = stack.enter_context(Site(options.programs, directory, options.first_port))
            sample = Sample(site)
            say(f"three nodes are filled: {site.url}")
            if options.serve:
                say(f"sign in as ada, fay (organizer), gil (door) or hana (administrator): {PASSWORD}")
                signal.sigwait([signal.SIGINT, signal.SIGTERM])
                return 0
            faults = run(site, sample, options)
        except Trouble as trouble:
            print(f"pages: {trouble}", file=sys.stderr)
            return 2
    for fault in faults:
        print("FAILED:", fault)
    say("all is well" if not faults else f"{len(faults)} faults")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
