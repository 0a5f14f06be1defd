"""Makes data behave as if it far exceeded memory, on a disk whose reads take 1 ms.

A preload library delays and counts the reads that miss the page cache, and a thread evicts the data files every second.
"""

import concurrent.futures
import contextlib
import functools
import os
import pathlib
import struct
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator

import peers

SOURCE = peers.ROOT / "Tests/EndToEnd/harness/cold_disk.c"
TABLES = "data*/engine/*.sst"
MEMORY_BYTES = 1 << 30


@functools.cache
def memory_flags(programs: pathlib.Path) -> list[str]:
    """Keeps a node from sizing its caches for the whole machine. Releases without the flag have fixed sizes."""
    usage = subprocess.check_output([programs / "gala", "serve", "--help"], text=True)
    return ["--memory", str(MEMORY_BYTES)] if "--memory " in usage else []


@contextlib.contextmanager
def repeating(action: Callable[[], object], interval: float) -> Iterator[list[float]]:
    """Repeats an action on another thread. Yields its durations in ms, and raises its error at the end."""
    durations: list[float] = []
    has_ended = threading.Event()

    def repeat() -> None:
        while not has_ended.is_set():
            start = time.monotonic()
            action()
            durations.append(1_000 * (time.monotonic() - start))
            has_ended.wait(start + interval - time.monotonic())

    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        outcome = pool.submit(repeat)
        try:
            yield durations
        finally:
            has_ended.set()
        outcome.result()


def evict(paths: Iterable[pathlib.Path]) -> None:
    for path in paths:
        with contextlib.suppress(FileNotFoundError), path.open("rb", buffering=0) as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def describe(reads: Counter[str], requests: float) -> str:
    random, sequential, on_loop = (reads[kind] / max(1, requests) for kind in ("random", "sequential", "on loop"))
    return f"delayed reads per request: {random:.2f} random, {sequential:.2f} sequential; {on_loop:.4f} on a loop"


class ColdDisk:
    """The disk of the files below `directory` that match `pattern`. Put `prefix` before their readers' commands."""

    def __init__(self, directory: pathlib.Path, pattern: str) -> None:
        self.directory = directory
        self.pattern = pattern
        self.counters = directory / "delayed-reads"
        library = directory / "cold_disk.so"
        subprocess.run(["cc", "-O2", "-shared", "-fPIC", "-o", library, SOURCE], check=True)
        self.prefix = ["env", f"LD_PRELOAD={library}", f"COLD_DISK_COUNTERS={self.counters}"]

    def files(self) -> set[pathlib.Path]:
        return set(self.directory.glob(self.pattern))

    def delayed_reads(self) -> Counter[str]:
        random, sequential, on_loop = struct.unpack("=3Q", self.counters.read_bytes())
        return Counter({"random": random, "sequential": sequential, "on loop": on_loop})

    @contextlib.contextmanager
    def evicting(self) -> Iterator[None]:
        evict(self.files())
        with repeating(lambda: evict(self.files()), interval=1):
            yield
