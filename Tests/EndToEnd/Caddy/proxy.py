"""A private Caddy, with the configuration that `galactl setup` writes."""

import json
import pathlib
import tempfile

from harness import reserve_port, wait_for

# The operator's own options. They keep Caddy on free loopback ports, and out of the system's trust store.
CADDYFILE = "{{\n\tadmin 127.0.0.1:{admin}\n\tskip_install_trust\n\tdefault_bind 127.0.0.1\n\thttp_port {port}\n}}\n"
# A reload does what Debian's unit does. All other commands succeed without an effect.
SYSTEMCTL = '#!/bin/sh\n[ "$1" != reload ] || exec caddy reload --config /etc/caddy/Caddyfile --force\n'
PEER = "127.0.0.2"


class Caddy:
    """Forwards to a port of 127.0.0.1. With `authority`, it uses TLS, and the same port of a second machine, PEER."""

    def __init__(self, host, node_port, authority=None):
        self.host, port = host, reserve_port()
        self.url, self.log = f"https://localhost:{port}", host.directory / f"caddy-{port}.log"
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=host.directory))
        self.authority = host.directory / ".local/share/caddy/pki/authorities/local/root.crt"
        self.install(node_port, authority)
        self.run("galactl setup --update-proxy")
        host.serve(self.log.stem, self.with_own_etc("caddy run --config /etc/caddy/Caddyfile"), port)
        wait_for(lambda: "certificate obtained successfully" in self.log.read_text(), "Caddy has its certificate")

    def install(self, node_port, authority):
        """Writes the files of a machine on which the set-up has run."""
        settings = {"node": {"id": 1}, "http": {"listen": f"127.0.0.1:{node_port}"}}
        state = {"published": {"url": self.url, "hasLocalCertificate": True}}
        if authority:
            settings["node"] |= {"certificate": "node.pem", "authority": str(authority)}
            settings["http"]["certificate"] = "node.pem"
            settings["cluster"] = {"peers": {"1": "127.0.0.1:7101"}}
            state["hosts"] = {"1": "127.0.0.1", "2": PEER}
        files = {
            "etc/gala/node.json": json.dumps(settings),
            "etc/gala/setup/state.json": json.dumps(state),
            "etc/caddy/Caddyfile": CADDYFILE.format(admin=reserve_port(), port=reserve_port()),
        }
        for name, text in files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text)
        (self.folder / "systemctl").write_text(SYSTEMCTL)
        (self.folder / "systemctl").chmod(0o755)

    def run(self, command, **options):
        """Runs a command on Caddy's machine."""
        path = {"PATH": f"{self.folder}:{self.host.environment['PATH']}"}
        return self.host.run(self.with_own_etc(command), environment=path, **options)

    def with_own_etc(self, command):
        return ["unshare", "--mount", "sh", "-c", f"mount --bind {self.folder}/etc /etc && exec {command}"]

    def curl(self, path, *options):
        """Returns the command line."""
        return ["curl", "--silent", "--show-error", "--cacert", self.authority, *options, self.url + path]
