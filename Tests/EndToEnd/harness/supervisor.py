"""Restarts nodes as the systemd unit does. Without it, a node that exits by itself fails the test."""

import re
import threading
import time

from .files import ROOT

UNIT = (ROOT / "cluster/systemd/gala.service").read_text()
FINAL_CODES = [int(code) for code in re.search(r"^RestartPreventExitStatus=(.*)", UNIT, re.MULTILINE)[1].split()]


class Supervisor:
    def __init__(self, cluster):
        # Pairs of a node's id and its exit code.
        self.exits = []
        threading.Thread(target=self.watch, args=(cluster,), daemon=True).start()

    def watch(self, cluster):
        while True:
            time.sleep(0.5)
            for node in cluster:
                with node.lock:
                    if node.should_run and (code := node.process.poll()) is not None:
                        if code in FINAL_CODES:
                            node.retire()
                        else:
                            node.launch()
                        self.exits.append((node.id, code))
