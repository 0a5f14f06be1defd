"""Seeds one defect at a time in a copy of the programs. The smoke tier must fail, and for that reason.

Templates, scripts and routes are text in the executables, so no build is needed.
"""

import os
import shlex
import sys
from xml.etree import ElementTree

import pytest
from harness import catalog

LOSSY_GALACTL = """#!/bin/sh -e
{galactl} "$@"
if [ "$1 $2" = "backup restore" ]; then {galactl} kv delete smoke; fi
"""


@pytest.fixture
def failure(own_host):
    """Returns a function that runs one smoke test with one program replaced, and returns the failure's message."""

    def run(test, program, content):
        folder = own_host.directory
        (folder / program).write_bytes(content)
        (folder / program).chmod(0o755)
        for other in {"gala", "galactl"} - {program}:
            (folder / other).symlink_to(own_host.programs / other)
        command = [sys.executable, catalog.SUITE / "run.py", "smoke", "--programs", folder, "--keep", folder]
        command += ["-k", test, f"--junitxml={folder}/result.xml"]
        result = own_host.run(command, code=1, timeout=900, environment=dict(os.environ))
        found = ElementTree.parse(folder / "result.xml").find(f".//testcase[@name='{test}']/failure")
        assert found is not None, result.output
        print(f"\n{test} failed: {found.get('message')[:300]}")
        return found.get("message")

    return run


def patched(program, old, new):
    content = program.read_bytes()
    assert len(old) == len(new)
    if old not in content:
        pytest.fail(f"{program.name} no longer contains {old}: update this defect")
    return content.replace(old, new)


def test_a_template_with_a_misspelled_variable(failure, options):
    """The page is served without any error, but its button has no text."""
    gala = patched(options.programs / "gala", b'data-label="{{label}}"', b'data-label="{{lable}}"')
    assert "the page shows ('Give $40',)" in failure("test_gift", "gala", gala)


def test_a_template_with_a_missing_picture(failure, options):
    gala = patched(options.programs / "gala", b"{{assets}}scene-table-dusk.svg", b"{{assets}}scene-table-dust.svg")
    assert "scene-table-dust.svg returned 404" in failure("test_gift", "gala", gala)


def test_a_script_that_throws(failure, options):
    """The gift itself would succeed, because the pages work without scripts."""
    gala = patched(options.programs / "gala", b"\ntellTimes(document);", b"\ntellTimez(document);")
    assert "script error: tellTimez is not defined" in failure("test_gift", "gala", gala)


def test_a_restore_that_cannot_load_its_rows(failure, options):
    galactl = patched(options.programs / "galactl", b"/v1/restore/rows?backup=", b"/v1/restore/rows?bakcup=")
    message = failure("test_restore", "galactl", galactl)
    assert "galactl backup restore failed" in message and "backup is required" in message


def test_a_restore_that_loses_a_key_and_reports_success(failure, options):
    script = LOSSY_GALACTL.format(galactl=shlex.quote(str(options.programs / "galactl")))
    assert "the restore has changed /v1/kv/smoke" in failure("test_restore", "galactl", script.encode())
