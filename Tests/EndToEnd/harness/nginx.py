"""A private nginx with TLS, configured as in docs/operating/proxy.md."""

import re
import ssl

from .files import ROOT

ADDRESS = "127.0.0.1"
# What nginx has on Debian, unless the manual changes it.
DEFAULT_EVENTS = "events { worker_connections 768; }\n"
DEFAULT_OPEN_FILES = 1024


def configuration(manual, folder, nodes, port, plain_port):
    """Returns the manual's configuration for one worker, with only its addresses and paths replaced."""
    *main, site = re.findall(r"^```nginx\n(.*?)^```", manual, re.DOTALL | re.MULTILINE)
    site, upstreams = re.subn(r"(\s*server [\d.]+:\d+;)+", "".join(f"\nserver {n.address};" for n in nodes), site)
    plain = f"listen {ADDRESS}:{plain_port};\n" if plain_port else ""
    site, listeners = re.subn(r"listen 443\b", f"{plain}listen {ADDRESS}:{port}", site)
    assert (upstreams, listeners) == (1, 1)
    site = site.replace("/var/log/nginx/", f"{folder}/nginx-")
    kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
    paths = "".join(f"{kind}_temp_path {folder}/{kind};\n" for kind in kinds)
    # The worker must reach the private folder. nginx ignores `user` unless root starts it.
    return (
        f"daemon off;\nuser root;\npid {folder}/nginx.pid;\n{''.join(main) or DEFAULT_EVENTS}"
        f"http {{\naccess_log off;\n{paths}{site.replace('/etc/ssl/gala', str(folder))}}}\n"
    )


def start(host, nodes, port, plain_port=None, manual=None):
    """Returns the SSLContext for its clients. `plain_port` is for clients that cannot be given the certificate."""
    host.run(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -keyout key.pem -out chain.pem"
        f" -subj /CN=trial -addext subjectAltName=IP:{ADDRESS}"
    )
    text = (manual or ROOT / "docs/operating/proxy.md").read_text()
    (host.directory / "nginx.conf").write_text(configuration(text, host.directory, nodes, port, plain_port))
    # SIGKILL would leave the worker behind.
    command = ["setpriv", "--pdeathsig", "TERM", "prlimit", f"--nofile={DEFAULT_OPEN_FILES}:", "/usr/sbin/nginx"]
    host.serve("nginx", [*command, "-e", "stderr", "-p", host.directory, "-c", "nginx.conf"], port)
    return ssl.create_default_context(cafile=host.directory / "chain.pem")
