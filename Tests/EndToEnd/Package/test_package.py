"""Installs the Debian package on fresh Debian 12 and 13 systems with their own systemd, and tests the installation.

  one     a node serves after `apt install`, survives `kill -9`, a restart and a reboot, and keeps its data through an
          upgrade, a removal and a reinstallation; a card gift gets its PDF receipt; a purge leaves only backups
  three   machines of both releases form a cluster as in docs/operating/install.md, and keep serving when one is down

Needs root and a Debian mirror.
"""
import email
import email.policy
import json
import shutil

import pytest

from harness import gift, random_key, say, wait_for, write_json
from machine import Machine, Network, base_system, do, form_cluster, install, run
from node_api import Site

DEBIAN_12, DEBIAN_13 = "bookworm", "trixie"


@pytest.fixture(autouse=True)
def selection(request, options):
    part = request.node.originalname.split("_")[1]
    if options.only not in (None, part):
        pytest.skip(f"--only {options.only}")
    if options.short and not options.only and part == "three":
        pytest.skip("--short")


def traces(machine):
    """Files of the package, and what it has made; not those of apt."""
    names = " -o ".join(f"-name '{name}'" for name in ("gala", "gala[.-]*", "galactl*", "_gala*"))
    return do(machine, f"find /etc /opt /run /srv /usr /var -path '/var/cache/*' -prune -o \\( {names} \\) -print").split()


def main_pid(machine):
    return do(machine, "systemctl show --property MainPID --value gala").strip()


def version(package):
    return run("dpkg-deb", "--field", str(package), "Version").strip()


def previous(package, directory):
    """The same programs as an older version, for an upgrade where there is no older package."""
    tree = directory / "previous"
    run("dpkg-deb", "--raw-extract", str(package), str(tree))
    control = tree / "DEBIAN/control"
    control.write_text(control.read_text().replace(f"Version: {version(package)}", "Version: 0.0.previous"))
    run("dpkg-deb", "--build", "--root-owner-group", "-Znone", str(tree), str(directory / "previous.deb"))
    shutil.rmtree(tree)
    return directory / "previous.deb"


def look_at_permissions(machine):
    """Secrets are for those who need them, and nobody else's machine is served."""
    modes = do(machine, "stat -c '%n %U %a' /etc/gala /etc/gala/* /var/lib/gala").split("\n")
    for line in ("/etc/gala root 755", "/etc/gala/admin.json root 600", "/etc/gala/accounts.json gala 600", "/etc/gala/token-keys.json gala 600",
                 "/etc/gala/node.json root 644", "/var/lib/gala gala 700"):
        assert line in modes, f"permissions: {line} is not among {modes}"
    assert "/etc/gala/first-start" not in " ".join(modes), "a node that lost its data could bootstrap again"
    owner = do(machine, f"stat -c %U /proc/{main_pid(machine)}").strip()
    assert owner == "gala", f"the node runs as {owner}"
    sockets = [line.split() for line in do(machine, "cat /proc/net/tcp /proc/net/tcp6").splitlines()]
    listening = {fields[1].split(":")[0] for fields in sockets if len(fields) > 3 and fields[3] == "0A"}
    assert listening == {"0100007F"}, f"the node listens on {listening}, not only on the loopback interface"
    refusal = machine.call("setpriv --reuid=nobody --clear-groups galactl status")
    assert refusal.returncode == 1 and "sudo" in refusal.stderr, f"unprivileged users get {refusal.stderr!r}"


def check_bundled_libraries(machine):
    """Each one is used, and has its licence."""
    bundled = do(machine, "ls /usr/lib/gala/*").split()
    loaded = do(machine, "ldd /usr/bin/gala /usr/bin/galactl")
    licences = do(machine, "cat /usr/share/doc/gala/copyright")
    for library in bundled:
        assert f"=> {library} " in loaded
        assert library in licences
    say(f"bundled: {', '.join(bundled)}")


def check_encodings(machine):
    """Imports need modules of iconv, which no program links, so nothing makes the package depend on them."""
    for encoding in ("windows-1250", "windows-1252", "iso-8859-15", "macintosh", "ibm850"):
        assert do(machine, f"printf a | iconv -f {encoding} -t UTF-8").strip() == "a"


def check_card_gift(host, site):
    """Adds secrets as docs/operating/setup-by-hand.md says. Gift and receipt use the system's curl, pango and cairo."""
    machine, etc = site.machine, site.machine.root / "etc/gala"
    sandbox = Site(machine, "http://127.0.0.1:7200")
    write_json(etc / "gateway.json", {"apiKey": "sk_test_trial", "callbackSecrets": ["whsec_trial"]})
    write_json(etc / "notifications.json", {"linkKeys": [random_key()]})
    write_json(etc / "node.json", json.loads((etc / "node.json").read_text()) | {
        "site": {"url": site.address},
        "gateway": {"url": sandbox.address, "secrets": "/etc/gala/gateway.json"},
        "mail": {"url": "smtp://127.0.0.1:7225", "tls": "none"},
        "notifications": {"secrets": "/etc/gala/notifications.json"},
    })
    do(machine, "systemd-run --unit sandbox --same-dir gala sandbox --listen 127.0.0.1:7200 --smtp 127.0.0.1:7225"
                " --outbox outbox --directory gateway --secrets /etc/gala/gateway.json"
                f" --callbacks {site.address}/v1/gateway/callbacks")
    wait_for(lambda: machine.call(f"curl -sf {sandbox.address}/outbox").returncode == 0, "the sandbox listens")
    do(machine, "systemctl restart gala")
    token, event = site.sign_up("dora")
    site.ask("POST", "/v1/donations", gift(event, 7300, {"type": "card", "token": "tok_ok"}), token, "card")
    wait_for(lambda: site.raised(event) == 7300, "the card gift arrives")

    def receipt():
        for entry in sandbox.ask("GET", "/outbox?format=json")["items"]:
            source = do(machine, f"curl -sSf {sandbox.address}/outbox/{entry['id']}/source")
            for part in email.message_from_string(source, policy=email.policy.default).walk():
                if part.get_content_type() == "application/pdf":
                    return part.get_content()

    (host.directory / "receipt.pdf").write_bytes(wait_for(receipt, "the receipt is mailed", interval=1))
    text = host.run("pdftotext receipt.pdf -").stdout
    assert "A well for the village" in text and "73.00" in text, text
    do(machine, "systemctl stop sandbox")
    say("a card gift arrives, and its PDF receipt is mailed")


@pytest.mark.parametrize("suite", [DEBIAN_12, DEBIAN_13])
def test_one_node(own_host, options, cache, package, suite):
    # Older packages may not install on Debian 13.
    older = (suite == DEBIAN_12 and options.previous) or previous(package, own_host.directory)
    machine = Machine(base_system(cache, suite, older, package), own_host.directory, "gala-one")
    try:
        machine.start()
        assert not traces(machine), f"the system is not clean: {traces(machine)}"
        told = install(machine, older)
        assert "/etc/gala/admin.json" in told, "the installation does not print the location of the password"
        site = Site(machine)
        assert site.is_ready(), "the node is not ready after apt has finished"
        do(machine, "galactl status")
        event = site.give("first")
        look_at_permissions(machine)
        verdict = machine.call("systemd-analyze verify --man=no /lib/systemd/system/gala*.service /lib/systemd/system/gala*.timer")
        assert verdict.returncode == 0 and "gala" not in verdict.stderr, f"systemd-analyze verify: {verdict.stderr}"
        exposure = do(machine, "systemd-analyze security --no-pager gala | tail -n 1").strip()
        say(f"version {version(older)} serves on Debian {do(machine, 'cat /etc/debian_version').strip()}. {exposure.lstrip('→ ')}")

        killed = main_pid(machine)
        do(machine, "systemctl kill --signal=KILL gala")
        wait_for(lambda: main_pid(machine) not in ("0", killed) and site.is_ready(), "ready after kill -9", 30)
        assert site.raised(event) == 1250, "a donation was lost after kill -9"
        do(machine, "systemctl restart gala")
        assert site.is_ready(), "the node is not ready after its restart"
        say("kill -9: systemd starts it again; after a restart it is ready; the gift is there")

        install(machine, package)
        now = do(machine, "dpkg-query --show --showformat '${Version}' gala")
        assert now == version(package), f"version {now} is installed"
        running = do(machine, f"readlink /proc/{main_pid(machine)}/exe").strip()
        assert running == "/usr/bin/gala", f"after the upgrade {running} runs"
        assert site.is_ready() and site.raised(event) == 1250, "a donation was lost in the upgrade"
        second = site.give("second")
        do(machine, "galactl verify")
        do(machine, "systemctl start gala-backup && galactl backup verify /var/backups/gala/*Z")
        say(f"upgraded to version {now}: the data is kept, new gifts arrive, everything adds up")

        machine.stop()
        machine.start()
        wait_for(site.is_ready, "ready after a reboot", 30)
        assert site.raised(second) == 1250, "a donation was lost in a reboot"

        do(machine, "apt-get remove --yes gala")
        assert machine.call("command -v gala || systemctl is-active gala").returncode != 0, "gala is still installed or running after removal"
        install(machine, package)
        assert site.is_ready() and site.raised(event) == 1250, "data was lost in a removal"
        say("a reboot, a removal and a new installation keep the data")

        check_bundled_libraries(machine)
        check_encodings(machine)
        check_card_gift(own_host, site)

        do(machine, "apt-get purge --yes gala")
        assert traces(machine) == ["/var/backups/gala"]
        say("a purge leaves only the backups")
        machine.stop()
    finally:
        machine.end()


def check_renewal(machine, site):
    """The timer's service, inside its sandbox, replaces the certificate with one that the node can read."""
    do(machine, "systemctl is-active gala-certificates.timer && cp cluster/ca.key /etc/gala")
    folder = "/run/systemd/system/gala-certificates.service.d"
    due_now = "[Service]\nExecStart=/usr/bin/galactl cert renew --directory /etc/gala --days 3650\n"
    do(machine, f"mkdir -p {folder} && cat > {folder}/due.conf && systemctl daemon-reload", due_now)
    before = do(machine, "cat /etc/gala/node.pem")
    do(machine, "systemctl start gala-certificates")
    assert do(machine, "cat /etc/gala/node.pem") != before, "the certificate is not renewed"
    assert do(machine, "stat -c %U /etc/gala/node.pem").strip() == "gala"
    do(machine, "systemctl restart gala")
    wait_for(site.is_ready, "the renewed certificate has the node's name", 60)


def test_three_machines(own_host, cache, package):
    """As docs/operating/install.md says, with the package's own tool."""
    network = Network("gala-trial", 3)
    names = [f"node{number}.example.org" for number in (1, 2, 3)]
    machines = []
    try:
        bases = [base_system(cache, suite, package) for suite in (DEBIAN_13, DEBIAN_12, DEBIAN_13)]
        form_cluster(machines, bases, own_host.directory, network, names, package)
        sites = [Site(machine, f"https://{name}:7001", "--cacert /etc/gala/ca.pem") for machine, name in zip(machines, names)]
        for site in sites:
            wait_for(site.is_ready, f"{site.machine.name} is ready", 30)
        status = do(machines[0], "galactl status")
        assert status.count(" up ") == 3, status
        do(machines[0], "galactl doctor")
        event = sites[0].give("first")
        assert sites[2].raised(event) == 1250, "the third node does not see the donation"
        for machine in machines:
            assert machine.call("test -e /etc/gala/first-start").returncode == 1, "a node could bootstrap again"
        say("three machines form a cluster")

        machines[1].end()
        wait_for(lambda: sites[0].is_ready() and sites[2].is_ready(), "the other nodes are ready", 30)
        second = sites[2].give("second")
        machines[1].start()
        wait_for(sites[1].is_ready, "the machine that was cut off is back", 60)
        assert sites[1].raised(second) == 1250, "a node that was off does not see a donation"
        do(machines[0], "galactl verify")
        say("they go on without one of them, which catches up afterwards")
        check_renewal(machines[0], sites[0])
        for machine in machines:
            machine.stop()
    finally:
        for machine in machines:
            machine.end()
        network.remove()
