"""From the installed package to a live site, without editing a file.

  one     at a terminal, each wrong answer is explained at once; the printed link leads to a listed cause, and a guest's
          gift brings the charity's receipt; a repetition changes nothing; going live survives an interruption
          an owner's password changes no bank account; a promotion is mailed and logged; a lost phone is replaced
  without the site, it asks for no mail server or Stripe key; the default backup has a key, whose copy doctor asks for;
          a folder of an earlier release stays unencrypted; a single node's secrets are replaced
  backups two destinations run side by side and are drilled; a bucket's rules are checked; a former one is not expected
          the services use API keys, which the set-up replaces once they are revoked
  three   a cluster goes live through options and the file for the other nodes

The machines and the browser are in network namespaces without a route to the outside.
"""

import base64
import contextlib
import hashlib
import json
import re
import shutil
import types

import pytest
from harness import PASSWORD, ROOT, check, eventually, profile, say
from harness.browser import Browser, launch_options
from machine import Machine, Network, base_system, do, form_cluster, install
from node_api import Site
from Pages.staff_logins import StrictSite, check_staff_logins
from Pages.steps import GOOD, enter_card
from playwright.sync_api import sync_playwright
from server import (
    MAIL,
    MAIL_PASSWORD,
    SANDBOXES,
    SITE,
    URL,
    fetch_services,
    install_services,
    mails,
    start_sandbox,
    trust_caddy,
)
from terminal import Terminal

CHARITY, CAUSE, EMAIL = "Helping Hands", "A well for the village", "amelie@example.test"
S3 = "http://127.0.0.1:8333"
LIVE_KEY = f"--stripe-key-file live.key --stripe-url {SANDBOXES['live']}"


@pytest.fixture(scope="session")
def base(cache, package):
    return fetch_services(base_system(cache, "bookworm", package))


@contextlib.contextmanager
def chromium_in(network):
    """Yields a function that opens a window. Chromium does not know Caddy's authority; curl checks the certificate."""

    def visitor():
        window = browser.visitor(ignore_https_errors=True)
        window.origins += [url + "/" for url in SANDBOXES.values()]
        return window

    rules = f"--host-resolver-rules=MAP {SITE} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
    options = launch_options() | {"args": ["--disable-gpu", "--no-proxy-server", rules]}
    with network.entered(1), sync_playwright() as playwright, playwright.chromium.launch(**options) as chromium:
        browser = Browser(chromium, types.SimpleNamespace(url=URL, sandbox=None), expects_outage=False)
        yield visitor


def endpoints(machine, mode):
    return Site(machine, SANDBOXES[mode]).ask("GET", "/v1/webhook_endpoints", token=f"sk_{mode}_trial")["data"]


def files(machine):
    return do(machine, "find /etc/gala /etc/caddy -type f -exec sha256sum {} + | sort")


def answer_address(user):
    user.answer("site or key-value")
    user.answer("Address of the site", f"http://{SITE}/donate")
    user.answer("Address of the site", "typo.example.test", after="without a path")
    user.answer("HTTPS by", "local")
    user.answer("Address of the site", SITE, after="typo.example.test has no address in the DNS")
    user.answer("HTTPS by")


def answer_mail(user):
    user.answer("Your email address", "amelie")
    for explanation, server, password in (
        ("must be an email address", f"{MAIL}:2587", MAIL_PASSWORD),
        (f"{MAIL}:2587 has not accepted", MAIL, "not the password"),
        ("535", "", MAIL_PASSWORD),
    ):
        user.answer("Your email address", EMAIL, after=explanation)
        user.answer("Mail server", server)
        user.answer("Sender address", "gifts@example.test")
        user.answer("User name at the mail server", "gala")
        user.answer("Password at the mail server", password)


def answer_stripe(user, machine):
    def condition(name, form):
        do(machine, f"curl -sSf {SANDBOXES['test']}/dashboard/{name} -d {form}")

    user.answer("Restricted key", "pk_test_trial")
    user.answer("Restricted key", "sk_test_typo", after="the publishable key")
    condition("permissions", "denied=refunds")
    user.answer("Restricted key", "sk_test_trial", after="Stripe refuses the key")
    user.expect("lacks these permissions")
    condition("permissions", "denied=")
    condition("account", "state=paused")
    user.answer("Restricted key", "sk_test_trial")
    user.expect("refuses payments")
    condition("account", "state=active")
    user.answer("Restricted key", "sk_test_trial")
    user.answer("Currencies", "pounds")
    user.answer("Currencies", "gbp", after="ISO 4217")


def answer_admin(user):
    user.answer("Your user name", "Amelie Ames")
    user.answer("Your user name", "admin", after="a-z")
    for explanation, password, again in (
        ("the account that galactl uses", PASSWORD, "a slip of the finger"),
        ("differ", "short", "short"),
        ("!! The password must be", PASSWORD, PASSWORD),
    ):
        user.answer("Your user name", "amelie", after=explanation)
        user.answer("Your full name", "Amelie Ames")
        user.answer("Your password", password)
        user.answer("The same again", again)


def set_up(machine):
    """Returns the link to the first-run page."""
    user = Terminal(machine, f"galactl setup --stripe-url {SANDBOXES['test']}")
    answer_address(user)
    answer_mail(user)
    trust_caddy(machine)
    answer_stripe(user, machine)
    answer_admin(user)
    # Stands for a second disk.
    do(machine, "mount -t tmpfs none /srv && mkdir /srv/backups")
    user.answer("Folder or s3", "/home/backups")
    user.answer("Folder or s3", "/mnt/nas/gala", after="an absolute path outside")
    user.answer("Folder or s3", "/srv/backups", after="create it, or mount its disk")
    user.answer("Second destination", "/srv/backups/")
    user.answer("Second destination", after="other than the first")
    user.answer("Is a copy of the key kept off this machine?", "yes")
    user.expect("needs Stripe's approval")
    screen = user.finish()
    say(screen)
    check(not any(text in screen for text in (PASSWORD, MAIL_PASSWORD, "sk_test_trial")), "no secret is shown")
    readable = do(machine, "find /etc/gala -type f -perm /077").split()
    check(readable == ["/etc/gala/node.json"], "secrets are private", readable)
    eventually(
        lambda: any(mail["Subject"] == "Test message" for mail in mails(machine, EMAIL)), "the test mail arrives"
    )
    do(machine, "systemctl is-active gala-backup-follow")
    eventually(lambda: "history-" in do(machine, "galactl backup list /srv/backups"), "the continuous backup begins")
    check(machine.call(f"curl -sf {URL}/metrics").returncode == 22, "the metrics are not public")
    return re.search(r"https://\S+token=\w+", screen)[0]


def open_site(visitor, site, link):
    with visitor() as owner:
        owner.go(link)
        owner.page.fill("#username", "amelie")
        owner.page.fill("#password", PASSWORD)
        owner.press("Sign in")
        owner.fill("Charity name", CHARITY)
        owner.page.select_option("#country", "GB")
        owner.fill("Time zone", "Europe/London")
        owner.fill("Email address for donors", "hello@example.test")
        owner.fill("Cause name", CAUSE)
        owner.press("Open the site")
        owner.sees(CAUSE)
        owner.go("/")
        owner.sees(CAUSE)
        check(len(owner.pages) <= 5, f"{len(owner.pages)} pages lead to a listed cause", owner.pages)
    site.ask("POST", "/v1/users", profile("sam"))
    with visitor() as stranger:
        stranger.sign_in("sam")
        check(stranger.go(link).status == 403, "the link works once")


def give(visitor, machine, host, address):
    """A guest gives from the start page. Returns the text of the receipt's mail and PDF."""
    with visitor() as guest:
        guest.go("/")
        guest.follow(CAUSE)
        for field, text in (("#name", "Gus Guest"), ("#email", address)):
            guest.page.fill(field, text)
        guest.press("Give £40")
        enter_card(guest, GOOD)
        guest.page.get_by_role("heading", name="£40").first.wait_for()

    def receipts():
        parts = [(mail, part) for mail in mails(machine, address) for part in mail.walk()]
        return [(mail, part.get_content()) for mail, part in parts if part.get_content_type() == "application/pdf"]

    [(mail, pdf)] = eventually(receipts, "the receipt arrives")
    (host.directory / "receipt.pdf").write_bytes(pdf)
    text = host.run("pdftotext receipt.pdf -").stdout
    check(CHARITY in mail["From"] and CHARITY in text and "40.00" in text, "it is the charity's", (mail["From"], text))
    return mail.get_body(["plain"]).get_content() + text


def check_staff(visitor, machine, charity):
    site = StrictSite(
        visitor=visitor,
        galactl=lambda arguments: do(machine, "galactl " + arguments),
        subjects=lambda address: [mail["Subject"] for mail in mails(machine, address)],
        admin_email=EMAIL,
        home=f"/organizations/{charity}",
    )
    check_staff_logins(site)


def expect_refusal(machine, options, explanation):
    before = files(machine)
    result = machine.call(f"galactl setup {options}")
    check(result.returncode != 0 and explanation in result.stderr, f"{options} is refused", result)
    check(files(machine) == before, "and changes no file")


def go_live(machine):
    expect_refusal(machine, LIVE_KEY, "--go-live")
    user = Terminal(machine, f"galactl setup --no-input --go-live {LIVE_KEY}")
    user.expect("All keys are loaded")
    user.interrupt()
    say(do(machine, "galactl setup"))
    do(
        machine,
        "galactl backup verify /var/backups/gala-rehearsal-*/backup && ls /var/backups/gala-rehearsal-*/data/log",
    )
    check((len(endpoints(machine, "test")), len(endpoints(machine, "live"))) == (0, 1), "the endpoint has moved")


def test_one_server(own_host, base, package):
    network = Network("gala-setup", 1)
    machine = Machine(base, own_host.directory, "gala-setup", network.path(1))
    try:
        network.make()
        machine.start()
        install_services(machine)
        assert "sudo galactl setup" in install(machine, package)
        for mode in SANDBOXES:
            start_sandbox(machine, mode)
        link, site = set_up(machine), Site(machine, URL)
        with chromium_in(network) as visitor:
            open_site(visitor, site, link)
            check("TEST" in give(visitor, machine, own_host, "trial@example.test"), "and marked as a test")
            [cause] = [event["id"] for event in site.ask("GET", "/v1/events")["items"]]
            check_staff(visitor, machine, site.ask("GET", f"/v1/events/{cause}")["organizationId"])

            before = (files(machine), endpoints(machine, "test"))
            assert "token=" not in do(machine, "galactl setup")
            check((files(machine), endpoints(machine, "test")) == before, "a repetition changes nothing")
            expect_refusal(machine, "--https own", "Your proxy must forward")
            expect_refusal(machine, "--serve key-value", "This cluster has payments")
            assert site.raised(cause) == 4000

            go_live(machine)
            check(site.raised(cause) == 0, "the cause is carried over without its money")
            assert site.ask("POST", "/v1/sessions", {"username": "amelie", "password": PASSWORD})["secondFactorNeeded"]
            check("TEST" not in give(visitor, machine, own_host, "real@example.test"), "and not marked as a test")
        expect_refusal(machine, f"--stripe-key-file test.key --stripe-url {SANDBOXES['test']}", "holds real money")
        do(machine, "galactl ledger reconcile")
        findings = json.loads(do(machine, "galactl doctor --output json"))
        warnings = [finding["text"] for finding in findings if finding["isWarning"]]
        check([text.split(":")[0] for text in warnings] == ["site-owner"], "only the legal texts are left", warnings)
        keys = json.loads(do(machine, "galactl api-key list --output json"))["items"]
        check(len(keys) == 1, "the services' key is carried over", keys)
        expect_backups(machine, "/srv/backups")
        machine.stop()
        machine.start()
        eventually(site.is_ready, "the site is back after a reboot")
        assert site.raised(cause) == 4000
        do(machine, "/usr/libexec/gala/backup ledger")
        do(machine, "apt-get purge --yes gala && systemctl restart caddy")
    finally:
        machine.end()
        network.remove()


def backup_warnings(machine):
    findings = json.loads(do(machine, "galactl doctor --output json"))
    return [name for finding in findings if (name := finding["text"].split(":")[0]).startswith("backup-")]


def check_backup_key(machine):
    """The set-up has run without a terminal, and with the default destination."""
    folder = "/var/backups/gala"
    expect_backups(machine, folder)
    do(machine, f"cp /etc/gala/backup/key . && galactl backup restore-settings {folder} --key-file key --to saved")
    do(machine, "cmp saved/accounts.json /etc/gala/accounts.json")
    check(backup_warnings(machine) == ["backup-key"], "the backup has the settings, and doctor asks for the key's copy")
    say(do(machine, "galactl setup --replace-secrets && galactl setup --backup-key-copied"))
    expect_backups(machine, folder)
    check(not backup_warnings(machine), "a single node goes on with new secrets")
    for name in ("backup/key", "token-keys.json", "admin.json"):
        assert do(machine, f"cat saved/{name}") != do(machine, f"cat /etc/gala/{name}"), name


def check_unencrypted_folder(machine):
    """The settings are as an earlier release has written them."""
    do(machine, "echo BACKUP_DESTINATION=/srv/old > /etc/gala/backup/settings")
    do(machine, "systemctl stop gala-backup-follow && galactl backup unfollow")
    result = machine.call("galactl setup")
    check("create it, or mount its disk" in result.stderr, "a saved folder that is missing is refused", result)
    do(machine, "mkdir /srv/old && galactl setup")
    expect_backups(machine, "/srv/old")
    do(machine, "galactl backup verify /srv/old")
    check(backup_warnings(machine) == ["backup-encryption"], "an unencrypted backup goes on, and doctor warns of it")
    do(machine, "galactl setup --encrypt-backups")
    expect_backups(machine, "/srv/old")
    do(machine, "galactl backup verify /srv/old --key-file /etc/gala/backup/key")
    check(not backup_warnings(machine), "it gets the key on request")


def test_a_server_without_the_site(own_host, base, package):
    network = Network("gala-setup", 1)
    machine = Machine(base, own_host.directory, "gala-setup", network.path(1))
    try:
        network.make()
        machine.start()
        install_services(machine)
        install(machine, package)
        do(machine, f"echo '{PASSWORD}' > password")
        admin = f"--email {EMAIL} --admin amelie --admin-name Amelie --admin-password-file password"
        screen = do(machine, f"galactl setup --serve key-value --site {SITE} --https local {admin}")
        check(f"{URL}/console/namespaces" in screen, "the set-up leads to the console", screen)
        trust_caddy(machine)
        check(machine.call(f"curl -sf {URL}/sign-in").returncode == 0, "admins can sign in")
        check(machine.call(f"curl -sf {URL}/sign-up").returncode == 22, "nobody can sign up")
        check("without the site" in do(machine, "galactl setup"), "a repetition keeps the choice")
        check_backup_key(machine)
        check_unencrypted_folder(machine)
    finally:
        machine.end()
        network.remove()


def start_s3(machine, weed):
    """Starts SeaweedFS with a bucket, and returns a function that sends a document to the bucket."""
    identities = [
        {"name": name, "credentials": [{"accessKey": name, "secretKey": f"{name}-secret"}], "actions": actions}
        for name, actions in (("owner", ["Admin"]), ("gala", ["Read", "Write", "List"]))
    ]
    shutil.copy(weed, machine.root / "usr/bin/weed")
    do(machine, "mkdir s3 && echo gala-secret > s3.secret && cat > s3.json", json.dumps({"identities": identities}))
    options = "-dir=s3 -ip=127.0.0.1 -master.peers=none -master.telemetry=false -master.volumeSizeLimitMB=100"
    do(machine, f"systemd-run --same-dir weed server {options} -volume.max=100 -s3 -s3.config=s3.json")

    def put(query="", document=""):
        checksum = base64.b64encode(hashlib.md5(document.encode()).digest()).decode()
        fields = f"-H x-amz-content-sha256:{hashlib.sha256(document.encode()).hexdigest()} -H Content-MD5:{checksum}"
        signing = "--aws-sigv4 aws:amz:us-east-1:s3 -u owner:owner-secret -H Content-Type:application/xml"
        return machine.call(f"curl -sf {signing} {fields} -X PUT --data-binary @- {S3}/backups{query}", document)

    eventually(lambda: put().returncode == 0, "the bucket is created")
    return lambda name, document: put(f"?{name}=", document).check_returncode()


def expect_backups(machine, *destinations):
    def are_verified():
        entries = json.loads(machine.call("galactl backup status --output json").stdout or "[]")
        found = sorted((entry["destination"].split(" on ")[0], entry["state"]) for entry in entries)
        return found == sorted((destination, "verified") for destination in destinations)

    eventually(are_verified, f"the cluster expects exactly {' and '.join(destinations)}, verified", 180)


def check_drills(machine):
    def is_reported():
        return "backup-drill" in machine.call("galactl doctor").stdout

    do(machine, "echo BACKUP_DRILL_DIRECTORY=/srv/missing >> /etc/gala/backup/settings@second")
    check(machine.call("systemctl start gala-backup-drill@second").returncode != 0, "a drill fails")
    eventually(is_reported, "the cluster knows of it")
    do(machine, "mkdir /srv/missing && systemctl start gala-backup-drill@second")
    eventually(lambda: not is_reported(), "a drill that passes resolves that")
    do(machine, "systemctl start gala-backup-drill")
    check(not do(machine, "find /var/tmp /srv/missing -name 'gala-drill-*'"), "both drills pass, and leave nothing")


def check_service_keys(machine):
    def succeeds(unit):
        return machine.call(f"systemctl reset-failed {unit}; systemctl start {unit}").returncode == 0

    def keys():
        return json.loads(do(machine, "galactl api-key list --output json"))["items"]

    check([key["scopes"] for key in keys()] == [["backup"]], "repetitions have added no key", keys())
    do(machine, f"galactl api-key revoke {keys()[0]['id']}")
    check(not succeeds("gala-backup"), "a revoked key stops its service")
    doctor = machine.call("galactl doctor --strict")
    check(doctor.returncode == 1 and "refuses the API key" in doctor.stdout, "and doctor says so", doctor)
    do(machine, "mv /etc/gala/backup/api-key /etc/gala/backup/revoked")
    do(machine, "/usr/libexec/gala/backup ledger")
    warning = "service-keys: gala-backup-follow"
    check(warning in machine.call("galactl doctor").stdout, "without a key, the operator's account is used")
    do(machine, "galactl setup")
    check(len(keys()) == 1 and do(machine, "/usr/libexec/gala/backup ledger"), "the set-up replaces the key")


def test_backups(own_host, base, package, weed):
    machine = Machine(base, own_host.directory, "gala-backups")
    bucket = "s3://backups/gala"
    try:
        machine.start()
        install_services(machine)
        install(machine, package)
        configure = start_s3(machine, weed)
        admin = f"--email {EMAIL} --admin amelie --admin-name Amelie --admin-password-file admin.password"
        s3 = f"--second-s3-endpoint {S3} --second-s3-key-id gala --second-s3-secret-file"
        first = f"galactl setup --serve key-value --site {SITE} --https local {admin} --backup /srv/one"
        do(machine, "mkdir /srv/one")
        refusal = machine.call(f"{first} --second-backup {bucket} {s3} mail.password")
        check(refusal.returncode == 1 and "SignatureDoesNotMatch" in refusal.stderr, "a wrong secret fails", refusal)

        configure("versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
        screen = do(machine, f"galactl setup --second-backup {bucket} {s3} s3.secret --backup-key-copied")
        say(screen)
        check("Add a lifecycle rule" in screen, "a bucket with versions needs a rule")
        expect_backups(machine, "/srv/one", bucket)
        check(not do(machine, "find /srv/one -maxdepth 1 -name '*Z'"), "no trial backup stays for ever")
        check_drills(machine)
        check_service_keys(machine)

        # A continuous backup that cannot start is tried again, beyond systemd's usual five starts.
        do(machine, "mv /srv/one /srv/away && systemctl restart gala-backup-follow")
        restarts = "systemctl show --property NRestarts --value gala-backup-follow"
        eventually(lambda: int(do(machine, restarts)) > 5, "the continuous backup is started again and again")
        do(machine, "mv /srv/away /srv/one")
        machine.call("systemctl kill --signal=KILL gala-backup-follow@second")
        expect_backups(machine, "/srv/one", bucket)

        page = (ROOT / "docs/operating/backup-s3.md").read_text()
        configure("lifecycle", re.search(r"```xml\n(.*?)```", page, re.DOTALL)[1])
        screen = do(machine, "mkdir /srv/two && galactl setup --backup /srv/two")
        check("Warning" not in screen.split("Backups")[1], "the manual's rule satisfies the set-up", screen)
        expect_backups(machine, "/srv/two", bucket)
        do(machine, "systemctl stop gala && ! systemctl is-active gala-backup-follow@second && systemctl start gala")
        expect_backups(machine, "/srv/two", bucket)
        do(machine, "galactl setup --second-backup none")
        expect_backups(machine, "/srv/two")
        check(machine.call("systemctl is-active 'gala-backup*@*'").returncode != 0, "its units have stopped")

        do(machine, "galactl setup --second-backup /srv/one && apt-get purge --yes gala")
        left = do(machine, "find /etc -name 'gala*'; systemctl list-units --state active --no-legend 'gala*@*'")
        check(left.split() == ["/etc/gala"], "a purge leaves no unit", left)
        kept = do(machine, "find /etc/gala ! -type d").split()
        check(kept == ["/etc/gala/backup/key"], "it keeps only the backups' key", kept)
    finally:
        machine.end()


def test_three_servers(own_host, options, base, package):
    if options.short:
        pytest.skip("--short")
    network, machines = Network("gala-setup", 3), []
    names = [f"node{number}.example.test" for number in (1, 2, 3)]

    def copy_settings():
        for other in machines[1:]:
            do(other, "cat > other-nodes.json", do(machines[0], "cat /etc/gala/setup/other-nodes.json"))
            do(other, "galactl setup --from other-nodes.json")

    try:
        form_cluster(machines, [base] * 3, own_host.directory, network, names, package)
        first, third = machines[0], Site(machines[2], f"https://{names[2]}:7001", "--cacert /etc/gala/ca.pem")
        install_services(first)
        start_sandbox(first, "live")
        eventually(third.is_ready, "the cluster is ready")
        cause = third.give("olga")
        command = (
            f"galactl setup --site {SITE} --https local --email {EMAIL} --mail-server {MAIL} --mail-user gala"
            f" --mail-password-file mail.password {LIVE_KEY} --go-live --currencies USD --backup /var/backups/gala"
            " --admin amelie --admin-name Amelie --admin-password-file admin.password"
        )
        result = first.call(command)
        check("--from" in result.stdout and f"waiting for https://{names[1]}" in result.stderr, "it waits", result)
        copy_settings()
        screen = do(first, command)
        say(screen)
        check("The backup runs only on this machine" in screen, "it says where the backup runs")
        copy_settings()
        trust_caddy(first)
        check(Site(first, URL).raised(cause) == third.raised(cause) == 0, "the cause is carried over without its money")
        secrets = {do(machine, "cat /etc/gala/gateway.json /etc/gala/notifications.json") for machine in machines}
        check(len(secrets) == 1, "all nodes have the same secrets")
        do(first, "galactl verify")
    finally:
        for machine in machines:
            machine.end()
        network.remove()
