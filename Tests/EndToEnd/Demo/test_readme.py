"""Types the README's commands in order into one shell, and then those that the demo's tour prints."""

import re
import subprocess

from harness import ROOT, tools, wait_for

# The commands that this test leaves out, and why.
LEFT_OUT = {
    "make smoke": "`make test` runs it",
    "make test": "it builds and runs all tests",
    "make package": "it builds; the trial `package` covers it",
    "sudo apt install ./.build/package/gala.deb caddy": "it changes the machine; the trial `package` covers it",
    "sudo galactl setup": "it changes the machine; the trial `setup` covers it",
    "make sim SIM_SEEDS=1..10": "it builds the simulator",
    "make chaos": "it builds the chaos test",
}
# The commands that run until Ctrl-C, and what each prints once it is ready. A reader would open another terminal.
LASTING = {"make run": "Ctrl-C stops the cluster", "make demo": "Ctrl-C ends the demo"}
# What a command must print, by its first words.
OUTPUTS = {"galactl lock": r"^\d+$", "galactl kv put": r"config/color.*blue", "etcdctl --endpoints": r"^color\nblue$"}


def readme_commands():
    blocks = re.findall(r"^```\n(.*?)^```", (ROOT / "README.md").read_text(), re.DOTALL | re.MULTILINE)
    lines = [line for block in blocks if "───" not in block for line in block.splitlines()]
    return [re.sub(r"\s+# .*", "", line) for line in lines]


class Shell:
    def __init__(self, host):
        self.log = host.directory / "shell.log"
        # A reader's PATH has etcdctl, and has galactl only after the README has added it.
        path = host.environment["PATH"].replace(str(host.programs), str(tools.etcd()))
        self.process = host.spawn(["bash"], environment={"PATH": path}, log=self.log, stdin=subprocess.PIPE)
        # The programs are built already.
        self.type("shopt -s expand_aliases; alias make='make --old-file=programs'")

    def type(self, command, output=""):
        """Enters a command, which must succeed. Waits until it, or a job in the background, has printed `output`."""
        start = len(self.log.read_text())
        self.process.stdin.write(f'{command}\necho "exit status $?"\n')
        self.process.stdin.flush()

        def printed(pattern):
            return re.search(pattern, self.log.read_text()[start:], re.MULTILINE)

        wait_for(lambda: printed(r"exit status \d+"), f"`{command}` ends", 300)
        assert printed("exit status 0"), f"`{command}` failed:\n{self.log.read_text()[start:]}"
        wait_for(lambda: printed(output) or printed(r"^make: \*\*\*"), f"`{command}` prints {output!r}", 300)
        assert printed(output), f"`{command}` failed:\n{self.log.read_text()[start:]}"

    def start(self, command, output, name):
        """Starts a command in the background, and sets the shell's variable `name` to its process."""
        self.type(f"{command} & {name}=$!", output)


def finish_tour(shell):
    """Runs the commands of the tour's last stops, and ends the commands that are still running."""
    printed = dict(re.findall(r"^  (\S.*?)  +(.+)", shell.log.read_text(), re.MULTILINE))
    shell.start(printed["key-value service"], r"put gifts \d+", "watch")
    shell.type(printed["failover"], "each once")
    shell.type("kill $watch $demo; wait $demo || true", "Verifying the ledger")


def test_the_commands_work_in_one_shell(clone):
    commands = readme_commands()
    assert set(LEFT_OUT) | set(LASTING) <= set(commands), "the README has lost a command that this test names"
    assert all(any(command.startswith(words) for command in commands) for words in OUTPUTS)
    shell = Shell(clone)
    for command in commands:
        if command == "make stop":
            finish_tour(shell)
        if command in LASTING:
            shell.start(command, LASTING[command], command.split()[1])
        elif command not in LEFT_OUT:
            shell.type(command, next((output for words, output in OUTPUTS.items() if command.startswith(words)), ""))
