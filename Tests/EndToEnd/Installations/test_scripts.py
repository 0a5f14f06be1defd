"""The scripts that delete or replace files keep every key of a backup. They run on a folder in place of the system."""

import re

import pytest
from harness import ROOT

SYSTEM_PATH = re.compile(r"(?<![\w/}*])(?=/(?:etc|var|project|settings|data)\b)")


class System:
    def __init__(self, host):
        self.host, self.root = host, host.directory / "root"
        self.tools = host.directory / "tools"
        self.tools.mkdir()
        # The user gala exists only in the image.
        for name in ("chown", "setpriv"):
            (self.tools / name).symlink_to("/bin/true")

    def write(self, files):
        for path, text in files.items():
            file = self.root / path
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text)

    def read(self, folder=""):
        files = [file for file in (self.root / folder).rglob("*") if file.is_file()]
        return {str(file.relative_to(self.root / folder)): file.read_text() for file in files}

    def run(self, script, *arguments):
        text = SYSTEM_PATH.sub(str(self.root), (ROOT / "cluster" / script).read_text())
        return self.host.run(["sh", "-c", f"PATH={self.tools}:$PATH\n{text}", script, *arguments]).stdout


@pytest.fixture
def system(own_host):
    return System(own_host)


def test_a_purge_keeps_only_the_backups_and_their_keys(system):
    keys = {"etc/gala/backup/key": "new", "etc/gala/backup/key.replaced-1": "old", "etc/gala/nas key": "own"}
    kept = keys | {"var/backups/gala/manifest.json": "{}"}
    deleted = ["etc/gala/node.json", "etc/gala/backup/api-key", "etc/gala/setup/state.json", "var/lib/gala/log/1"]
    settings = {"etc/gala/backup/settings@2": f'BACKUP_KEY_FILE="{system.root}/etc/gala/nas key"\n'}
    system.write(kept | settings | dict.fromkeys(deleted, ""))
    output = system.run("package/debian/gala.postrm", "purge")
    assert system.read() == kept
    assert all(f"Kept {system.root}/{key}," in output for key in keys)


def test_a_purge_without_a_key_leaves_no_folder(system):
    system.write({"etc/gala/backup/settings": "", "var/lib/gala/log/1": ""})
    system.run("package/debian/gala.postrm", "purge")
    assert not list(system.root.rglob("gala"))


def test_compose_withdraws_a_deleted_secret_and_keeps_a_replaced_key(system):
    own = {"node.json": "{}", "accounts.json": "{}"}
    system.write({f"{folder}/{name}": text for folder in ("etc/gala", "settings/1") for name, text in own.items()})
    system.write({"data/1/log": "", "project/backup.key": "old"})
    system.write({f"project/secrets/{name}": "{}" for name in ("twilio.json", "gateway.json", "accounts.json")})
    system.run("container/setup.sh")
    assert "twilio.json" in system.read("settings/1")

    for name in ("twilio.json", "accounts.json"):
        (system.root / "project/secrets" / name).unlink()
    system.write({"project/backup.key": "new"})
    system.run("container/setup.sh")
    assert system.read("settings/1") == own | {"gateway.json": "{}"}
    assert system.read("etc/gala/backup") == {"key": "new"}
    assert [file.read_text() for file in system.root.glob("project/backup.key.replaced-*")] == ["old"]
