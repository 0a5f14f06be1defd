#!/usr/bin/env python3
"""Runs mutation tests: injects defects into the sources, one at a time, and checks that a simulation or a test detects each."""
import argparse
import collections
import concurrent.futures
import filecmp
import os
import pathlib
import random
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time

import combine

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
FOLDERS = ("Plugins", "Sources", "Tests")
# A simulation that prints nothing for so long hangs.
SILENT_SECONDS = 300

# A set is patches, and a simulation that runs seeds, or explores worlds, until one fails.
Set = collections.namedtuple("Set", "about patches command seeds")
# In place of a simulation, the sets with this command run the test that each patch names.
TEST_PRODUCT = "galaPackageTests"
TESTS = f"{TEST_PRODUCT} --testing-library swift-testing"
# The status with which Swift Testing exits if no test matches a filter.
NO_TEST = 69
SETS = {
    "raft": Set("the consensus core", "*.patch", "raft-harness --steps 2000", 3000),
    "store": Set("the store, its log and its state machine", "Store/*.patch", "galasim run", 2000),
    "membership": Set("disk identity, changes of nodes and repair", "Membership/*.patch", "galasim run", 500),
    # All but those that begin with sim-.
    "transactions": Set(
        "the transaction protocol", "Transactions/[!s]*.patch Transactions/s[!i]*.patch",
        "transaction-explorer run all", None,
    ),
    "transactions-sim": Set("transactions", "Transactions/sim-*.patch", "galasim run", 2000),
    "domain": Set("money movement", "Domain/*.patch", "domain-harness", 200),
    "domain-sim": Set("the same, on simulated clusters", "Domain/*.patch", "galasim run --workload donations", 200),
    "jobs": Set("background jobs", "Jobs/*.patch", "galasim run --workload donations", 200),
    "payments": Set("card payments and refunds", "Payments/*.patch", "galasim run --workload payments", 200),
    "tickets": Set("ticket sales", "Tickets/*.patch", "galasim run --workload tickets", 500),
    "backup": Set("backup and restore", "Backup/*.patch", "galasim run --workload backup", 200),
    "continuous-backup": Set("continuous backup", "ContinuousBackup/*.patch", TESTS, None),
    "mixed": Set("meetings, support, reports and settings", "Mixed/*.patch", "galasim run --workload mixed", 200),
    "promises": Set("the balances of promises", "Promises/*.patch", "galasim run --workload promises", 200),
    "series": Set("moves of a series of meetings", "Series/*.patch", TESTS, None),
    "dispatch": Set("dispatch", "Dispatch/*.patch", "galasim run --workload dispatch", 200),
    "dispatch-model": Set("its reports and notices", "Dispatch/Model/*.patch", TESTS, None),
    "books": Set("fees and two-part charges", "Books/*.patch", "galasim run --workload payments", 400),
    "people": Set("accounts, guests and payouts", "People/*.patch", "galasim run --workload people", 200),
    "indexes": Set("index upkeep and backfills", "Indexes/*.patch", "galasim run --workload indexes", 500),
    "namespaces": Set("watches, leases and locks", "Namespaces/*.patch", "galasim run --workload namespaces", 300),
    "progress": Set("their deadlines", "Progress/*.patch", "galasim run --workload progress", 50),
    "leases": Set("the ages of leases, and etcd's mutexes", "Leases/*.patch", TESTS, None),
    "payment-gateway": Set("the budget of gateway calls", "PaymentGateway/*.patch", TESTS, None),
    "reports": Set("the rows of the default reports", "Reports/*.patch", TESTS, None),
    "gaps": Set("lost payments and renewals", "Gaps/*.patch", TESTS, None),
    "background": Set("pacing and shared commits of jobs", "Background/*.patch", TESTS, None),
    "locality": Set("where the rows of a gift lie", "Locality/*.patch", TESTS, None),
    "shared-puts": Set("puts that share a log entry", "SharedPuts/*.patch", TESTS, None),
    "safeguards": Set("cost budgets, quotas, privacy and undos", "Safeguards/*.patch", TESTS, None),
    "feeds": Set("the pace of live feeds", "Feeds/*.patch", TESTS, None),
    "placement": Set("placement of replicas", "Placement/*.patch", TESTS, None),
    "repartitioning": Set("splits and merges", "Repartitioning/*.patch", TESTS, None),
    "recovery": Set("recovery after the loss of a majority", "Recovery/*.patch", TESTS, None),
}
FAILURE = re.compile(
    r"(?:^(?:seed )?[a-z0-9-]+ failed:|recorded an issue .*?at (?=\w+\.swift:)) ?(.*)"
    r"|(?:Fatal error|Precondition failed|Assertion failed): (.*)",
    re.M,
)
TEST = re.compile(r"^Test: (\w+/\w+)$", re.M)

Trial = collections.namedtuple("Trial", "set patch")
Result = collections.namedtuple("Result", "verdict seed rule")


def prose(patch):
    """What a patch breaks: the text before the diff, as one line."""
    return " ".join(TEST.sub("", patch.read_text().split("\n--- a/")[0]).split())


def test_of(patch: pathlib.Path) -> str:
    """The test that a patch must fail, as SUITE/FUNCTION; empty if it names none."""
    found = TEST.search(patch.read_text())
    return found[1] if found else ""


def is_declared(test: str) -> bool:
    """Whether the file that is named after a test's suite has its function."""
    suite, _, function = test.partition("/")
    return any(f"func {function}(" in path.read_text() for path in (ROOT / "Tests").rglob(f"{suite}.swift"))


def trials(sets, names):
    """What is to be tried, in order."""
    found = []
    for name in sets:
        patches = sorted({patch for pattern in SETS[name].patches.split() for patch in HERE.glob(pattern)})
        found += [Trial(name, patch) for patch in patches if not names or patch.stem in names]
    missing = set(names) - {trial.patch.stem for trial in found}
    if missing:
        sys.exit(f"run.py: no such mutation: {', '.join(sorted(missing))}, see --list")
    return found


def sample(wanted, count):
    """Picks random patches from each set. A patch keeps all its sets, because one of them need not detect it."""
    chosen = set()
    for name in {trial.set for trial in wanted}:
        patches = [trial.patch for trial in wanted if trial.set == name]
        chosen.update(random.sample(patches, min(count, len(patches))))
    return [trial for trial in wanted if trial.patch in chosen]


def copy_sources(place):
    """Copies everything that git knows or would, as it is now."""
    listed = subprocess.run(
        ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "Package.swift", *FOLDERS],
        cwd=ROOT, capture_output=True, text=True, check=True,
    ).stdout.split("\0")
    for path in [path for path in listed if path and (ROOT / path).is_file()] + ["Package.resolved"]:
        if (ROOT / path).exists():
            (place / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(ROOT / path, place / path)


def bring(new, old):
    """Makes a directory like another. What is the same keeps its time, so that it is not compiled again."""
    files = {path.relative_to(new) for path in new.rglob("*") if path.is_file()}
    for folder in FOLDERS:
        for path in (old / folder).rglob("*"):
            if path.is_file() and path.relative_to(old) not in files:
                path.unlink()
    for path in files:
        if not (old / path).exists() or not filecmp.cmp(new / path, old / path, shallow=False):
            (old / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(new / path, old / path)


def build(scratch, products):
    """Builds programs, with assertions, whose messages tell what was violated. Returns what the compiler said if it failed."""
    command = shlex.split(os.environ.get("SWIFT_BUILD", "swift build"))
    optimized = ["-c", "release", "-Xswiftc", "-assert-config", "-Xswiftc", "Debug", "-Xswiftc", "-enable-testing"]
    for product in products:
        # Optimizing the tests would take much longer than running the few that are needed.
        flags = ["-debug-info-format", "none"] if product == TEST_PRODUCT else optimized
        result = subprocess.run([*command, *flags, "--product", product], cwd=scratch, capture_output=True, text=True)
        if result.returncode:
            return result.stdout + result.stderr
    return None


def guilty(scratch, output):
    """The numbers of the mutations in whose lines the compiler has found errors."""
    found = set()
    for path, line in re.findall(r"^(\S+\.swift):(\d+):\d+: error: ", output, re.M):
        before = (scratch / path).read_text().split("\n")[: int(line)]
        label = next((re.match(r" *(?:case (\d+)|default):$", text) for text in reversed(before)
                      if re.match(r" *(?:case \d+|default):$", text)), None)
        if label and label[1]:
            found.add(int(label[1]))
    return found


def prepare(scratch, patches, products):
    """Builds the programs with all mutations. Returns those that cannot take part, with the reason."""
    left = {}
    while True:
        with tempfile.TemporaryDirectory(dir=scratch) as place:
            copy_sources(pathlib.Path(place))
            left |= combine.combine(pathlib.Path(place), {n: patch for n, patch in patches.items() if n not in left})
            bring(pathlib.Path(place), scratch)
        output = build(scratch, products)
        if output is None:
            return left
        bad = guilty(scratch, output)
        if not bad:
            sys.exit(f"run.py: the sources do not build:\n{output[-4000:]}")
        left |= {number: "does not build" for number in bad}


def run(scratch, name, number, seeds, tests):
    """Runs a set's simulation, or else the given tests, with a mutation, 0 for none, until it fails."""
    program, *options = SETS[name].command.split()
    executable = scratch / ".build/release" / program
    if SETS[name].command == TESTS:
        executable = scratch / ".build/debug" / f"{program}.xctest"
        options += ["--filter", "|".join(rf"\.{test}\(" for test in tests)]
    if SETS[name].seeds:
        options += ["--seeds", f"1..{seeds or SETS[name].seeds}", "--workers", "1", "--announce"]
    environment = os.environ | {combine.VARIABLE: str(number), "SWIFT_BACKTRACE": "enable=no"}
    log = scratch / f"{name}-{number}.log"
    with log.open("wb") as output:
        process = subprocess.Popen([executable, *options], env=environment, stdout=output, stderr=output)
        status = None
        while status is None and time.time() - log.stat().st_mtime < SILENT_SECONDS:
            try:
                status = process.wait(1)
            except subprocess.TimeoutExpired:
                continue
        process.kill()
        process.wait()
    text = log.read_text(errors="replace")
    log.unlink()
    if status == 0:
        return Result("survived", "–", "–")
    begun = re.findall(r"^(?:seed (\d+) begins|exploring (\S+))", text, re.M)
    seed = "".join(begun[-1]) if begun else "–"
    if SETS[name].command == TESTS:
        if status == NO_TEST:
            return Result("left out", "–", "no test matches")
        seed = tests[0] if number else "–"
    if status is None:
        return Result("caught", seed, "hangs")
    failure = FAILURE.search(text)
    rule = f"exit status {status}" if not failure else failure[1] or f"trap: {failure[2]}"
    return Result("caught", seed, rule[:100])


def show(name, results, markdown):
    """Prints what became of a set's mutations."""
    if markdown:
        where, line = ("first failing seed", "---:") if SETS[name].seeds else ("found in", "---")
        print(f"\n{name}\n\n| mutation | {where} |\n| --- | {line} |")
        for patch, result in results:
            seed = result.seed if result.verdict == "caught" else f"**{result.verdict}**"
            print(f"| `{patch.stem}` | {seed} |")
        return
    width = max(len(patch.stem) for patch, _ in results)
    print(f"\n{name}")
    for patch, result in results:
        print(f"  {patch.stem:{width}}  {result.verdict:8}  {result.seed:>5}  {result.rule}")


def check():
    """Exits with an error unless each patch applies, describes its defect and, if it belongs to a set, can be run."""
    combined = {trial.patch for trial in trials(SETS, [])}
    tested = {trial.patch for trial in trials(SETS, []) if SETS[trial.set].command == TESTS}
    patches = sorted(HERE.rglob("*.patch"))
    errors = [f"the set {name} is empty" for name in SETS if not trials([name], [])]
    for patch in patches:
        try:
            files = combine.patched(ROOT, patch)
            if "." not in prose(patch) or not files:
                raise combine.NotABody("must begin with a sentence that describes the defect, followed by a diff")
            if patch in tested and not is_declared(test_of(patch)):
                raise combine.NotABody("must name an existing test in a line 'Test: SUITE/FUNCTION'")
            if patch in combined:
                for old, new in files.values():
                    combine.changes(old, new)
        except (combine.NotABody, FileNotFoundError) as reason:
            errors.append(f"{patch.relative_to(ROOT)}: {reason}")
    if errors:
        sys.exit("\n".join(errors + ["Regenerate these patches: see Tests/Mutations/README.md."]))
    print(f"all {len(patches)} mutation patches apply")


def main():
    sets = "\n".join(f"  {name:17} {kind.about}; {kind.command}" for name, kind in SETS.items())
    parser = argparse.ArgumentParser(
        formatter_class=argparse.RawDescriptionHelpFormatter,
        description=f"{__doc__}\n\nAll mutations are built into one copy of the sources; an environment variable selects the"
        " active one.\nSucceeds if all simulations pass without a mutation, and each mutation makes one of them fail.",
        epilog=f"sets, and the simulation that must detect their mutations:\n{sets}\n\nexamples:\n  run.py --set store\n"
        "  run.py quorum-off-by-one --markdown\n\n$SWIFT_BUILD is the build command (default: \"swift build\").",
    )
    parser.add_argument("names", nargs="*", metavar="MUTATION", help="run only these mutations")
    parser.add_argument("--set", action="append", choices=SETS, dest="sets", help="run only this set; may be repeated")
    parser.add_argument("--sample", type=int, metavar="N", help="run only N random mutations of each set")
    parser.add_argument("--seeds", type=int, help="try seeds 1 to SEEDS for each mutation, instead of the set's default")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), help="number of simulations to run in parallel")
    parser.add_argument("--scratch", type=pathlib.Path, default=ROOT / ".build/mutants",
                        help="directory for the copy of the sources and its build")
    parser.add_argument("--markdown", action="store_true", help="print the results as Markdown tables")
    parser.add_argument("--list", action="store_true", help="list the mutations and what they break")
    parser.add_argument("--check", action="store_true", help="only check that all patches apply, without building")
    options = parser.parse_args()
    if options.check:
        return check()

    wanted = trials(options.sets or SETS, options.names)
    if options.sample:
        wanted = sample(wanted, options.sample)
    if options.list:
        for trial in wanted:
            print(f"{trial.set}: {trial.patch.stem}\n    {prose(trial.patch)}")
        return
    sets = list(dict.fromkeys(trial.set for trial in wanted))
    patches = {number: patch for number, patch in enumerate(dict.fromkeys(trial.patch for trial in wanted), 1)}
    numbers = {patch: number for number, patch in patches.items()}
    options.scratch.mkdir(parents=True, exist_ok=True)
    products = dict.fromkeys(SETS[name].command.split()[0] for name in sets)
    print(f"building {', '.join(products)} with {len(patches)} mutations", file=sys.stderr, flush=True)
    left = prepare(options.scratch, patches, products)

    start = time.monotonic()
    results = {}
    with concurrent.futures.ThreadPoolExecutor(max(1, options.jobs)) as pool:
        tasks = {}
        # Sets that share a simulation share its run without mutations.
        plain = {SETS[name].command: name for name in reversed(sets)}
        tests = sorted({test_of(patch) for patch in patches.values()} - {""})
        for name in reversed(plain.values()):
            tasks[pool.submit(run, options.scratch, name, 0, options.seeds, tests)] = (name, None)
        for trial in wanted:
            number = numbers[trial.patch]
            if number in left:
                results[trial] = Result("left out", "–", left[number])
                print(f"{trial.set}: {trial.patch.stem}: {left[number]}", file=sys.stderr, flush=True)
            else:
                tasks[pool.submit(run, options.scratch, trial.set, number, options.seeds, [test_of(trial.patch)])] = trial
        for done, task in enumerate(concurrent.futures.as_completed(tasks), 1):
            place, result = tasks[task], task.result()
            name = place[1].stem if place[1] else "without mutations"
            where = "seed" if SETS[place[0]].seeds else "in"
            print(f"{done} of {len(tasks)}: {place[0]}: {name}: {result.verdict}, {where} {result.seed}, {result.rule}",
                  file=sys.stderr, flush=True)
            results[place] = result
    broken = [name for name in plain.values() if results[(name, None)].verdict != "survived"]
    for name in sets:
        show(name, [(trial.patch, results[trial]) for trial in wanted if trial.set == name], options.markdown)
    escaped = set(patches.values()) - {trial.patch for trial in wanted if results[trial].verdict == "caught"}
    print(f"{len(patches)} mutations, {len(patches) - len(escaped)} caught, {time.monotonic() - start:.0f} s after the build",
          file=sys.stderr)
    for name in broken:
        print(f"run.py: the {name} simulation fails without mutations", file=sys.stderr)
    sys.exit(1 if broken or escaped else 0)


if __name__ == "__main__":
    main()
