#!/usr/bin/env python3
"""Checks that `galactl doctor` notices faults with which a cluster goes on working.

A running node's certificate comes close to its expiry, expires, and is renewed. A node listens at an address that its
peers do not know. There is no backup, and then there is one. Needs `openssl`.
"""

import re
import subprocess

from harness import NODES, Trial, check, eventually, main, run_program


def marks(trial: Trial, name: str, node: int | None = None) -> tuple[int, list[str], str]:
    """Returns doctor's exit code, the marks of the findings with this name, and its output."""
    code, output = trial.galactl("doctor", node=node)
    return code, sorted(re.findall(rf"^(\S+) +\S+ +{name}:", output, re.MULTILINE)), output


def issue(trial: Trial, node: int) -> None:
    run_program(trial.programs, "galactl", ["cert", "create-node", str(node), "--directory", "."], trial.directory)


def sign_again(trial: Trial, node: int, days: int) -> None:
    def x509(options: str, given: bytes = b"") -> bytes:
        command = ["openssl", "x509", "-copy_extensions", "copyall", *options.split()]
        return subprocess.run(command, input=given, cwd=trial.directory, capture_output=True, check=True).stdout

    request = x509(f"-x509toreq -in node-{node}.pem -key node-{node}.key")
    signed = x509(f"-req -CA ca.pem -CAkey ca.key -days {days}", request)
    (trial.directory / f"node-{node}.pem").write_bytes(signed)


def start_with_certificates(trial: Trial) -> None:
    run_program(trial.programs, "galactl", ["cert", "create-ca", "--directory", "."], trial.directory)
    trial.start()
    trial.cluster.stop()
    for node in NODES:
        issue(trial, node)
        files = ["--node-certificate", f"node-{node}.pem", "--node-key", f"node-{node}.key"]
        trial.cluster.nodes[str(node)]["arguments"] += [*files, "--node-authority", "ca.pem"]
        trial.cluster.start_node(node)
    trial.cluster.wait_until_ready()
    eventually(lambda: trial.galactl("doctor")[0] == 0, "doctor passes")


def check_certificates(trial: Trial) -> None:
    for days, expected in [(31, (0, ["ok"] * 3)), (29, (0, ["ok", "ok", "warn"])), (-1, (1, ["!!", "ok", "ok"]))]:
        sign_again(trial, 2, days)
        code, found, output = marks(trial, "node-certificate")
        check((code, found) == expected, f"with {days} days left, the exit code and the marks are {expected}", output)
    code, _, output = marks(trial, "node-certificate", node=1)
    check(re.search(r"^warn +node 2 .*not checked", output, re.MULTILINE), "a node that is left out is named", output)
    issue(trial, 2)
    eventually(lambda: trial.galactl("doctor")[0] == 0, "after the renewal, doctor passes")


def check_backup(trial: Trial) -> None:
    code, found, output = marks(trial, "backup")
    check((code, found) == (0, ["warn"]), "doctor warns that there is no backup", output)
    code, output = trial.galactl("backup", "create", str(trial.directory / "backup"))
    check(code == 0, "a backup is made", output)
    code, found, output = marks(trial, "backup")
    check((code, found) == (0, ["ok"]), "doctor finds the backup", output)


def restart(trial: Trial, node: int, listen: str) -> None:
    trial.cluster.processes[node].terminate()
    trial.cluster.processes[node].wait(60)
    arguments = trial.cluster.nodes[str(node)]["arguments"]
    arguments[arguments.index("--node-listen") + 1] = listen
    trial.cluster.start_node(node)


def check_unreachable_node(trial: Trial) -> None:
    def is_noticed() -> bool:
        code, output = trial.galactl("doctor", node=1)
        return code == 1 and "node 1 cannot reach node 3" in output and "reported down" not in output

    restart(trial, 3, f"127.0.0.1:{trial.port}")
    eventually(is_noticed, "through node 1, doctor fails for a node that is heard but cannot be reached")
    restart(trial, 3, trial.peers[3])
    eventually(lambda: trial.galactl("doctor")[0] == 0, "at its old address, doctor passes")


def run(trial: Trial) -> None:
    start_with_certificates(trial)
    check_certificates(trial)
    check_backup(trial)
    check_unreachable_node(trial)


if __name__ == "__main__":
    main(__doc__, run)
