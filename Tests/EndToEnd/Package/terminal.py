"""A command on a machine, at a terminal of that machine."""

import os
import shlex
import subprocess

from harness import Failed, wait_for
from machine import ENVIRONMENT


class Terminal:
    """`screen` has all that the user has seen, including the echo of what they typed."""

    def __init__(self, machine, command):
        self.screen, self.position = "", 0
        # A background job ignores Ctrl-C, and its children would inherit that.
        command = f"exec env --default-signal {command}"
        script = f"exec script --quiet --return --echo always --command {shlex.quote(command)} /dev/null"
        self.process = subprocess.Popen(
            machine.inside(script), stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=ENVIRONMENT
        )
        os.set_blocking(self.process.stdout.fileno(), False)

    def read(self):
        self.screen += (self.process.stdout.read() or b"").decode(errors="replace").replace("\r", "")
        return self.screen[self.position :]

    def expect(self, text):
        """Waits for a text, and returns all that was shown since the last one."""
        try:
            wait_for(lambda: self.process.poll() is not None or text in self.read(), text, 240)
            before, found, _ = self.read().partition(text)
            if not found:
                raise Failed(f"the command has ended before {text!r}")
        except Failed as error:
            error.add_note(self.screen)
            raise
        self.position += len(before + found)
        return before + found

    def answer(self, question, text="", after=None):
        """The previous answer must have been accepted or, with `after`, refused with that explanation."""
        shown = self.expect(question) + self.expect(": ")
        assert ("!!" in shown) == bool(after) and (after or "") in shown, self.screen
        self.type(text + "\n")

    def type(self, text):
        self.process.stdin.write(text.encode())
        self.process.stdin.flush()

    def interrupt(self):
        self.type("\x03")
        assert self.process.wait(60) != 0, self.read()

    def finish(self):
        assert self.process.wait(60) == 0, self.read()
        self.read()
        return self.screen
