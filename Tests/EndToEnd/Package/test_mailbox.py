"""The set-up with a mailbox at Microsoft 365 or Google. The machine has no route to the outside: its hosts file leads
the providers' names to a server on its loopback address.
"""

import json
import ssl

from harness import PASSWORD, check, say
from machine import Machine, Network, base_system, do, install, run
from Notifications.provider import USERNAME, Provider
from server import SANDBOXES, SITE, start_sandbox
from terminal import Terminal

MICROSOFT, GOOGLE, OWN = "smtp.office365.com", "smtp.gmail.com", "amelie@example.test"
SETUP = (
    f"galactl setup --serve site --site {SITE} --https own --trusted-proxies none --skip-address-check --email {OWN}"
    f" --mail-authority mail.pem --stripe-key-file key --stripe-url {SANDBOXES['test']} --currencies USD"
    " --admin amelie --admin-name Amelie --admin-password-file password"
)


def certificate(home):
    key, chain = home / "mail.key", home / "mail.pem"
    options = f"-x509 -nodes -subj /CN=mail -addext subjectAltName=DNS:{MICROSOFT},DNS:{GOOGLE}"
    run("openssl", "req", *options.split(), "-keyout", str(key), "-out", str(chain))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(chain, key)
    return context


def try_providers(machine, provider):
    def limits():
        connections = json.loads(do(machine, "cat /etc/gala/node.json"))["mail"].get("connections")
        return json.loads(do(machine, "galactl config get mail.perMinute --output json"))[0]["value"], connections

    def mail_works():
        return machine.call(f"galactl mail test {OWN}").returncode == 0

    user = Terminal(machine, SETUP)
    user.answer("Mail server", f"smtps://{MICROSOFT}:{provider.port}")
    check("nobody reads" in user.expect("Sender address: "), "it warns, and proposes no sender")
    user.type(OWN + "\n")
    user.answer("User name at the mail server", OWN)
    user.answer("Password at the mail server", PASSWORD)
    user.answer("Use it anyway?", after="is your own mailbox")
    user.expect("Create a mailbox for the site")
    user.interrupt()
    say(user.screen)

    do(machine, "cat > oauth.json", json.dumps(provider.consent()))
    microsoft = f"{SETUP} --mail-server smtps://{MICROSOFT}:{provider.port} --mail-from {USERNAME}"
    screen = do(machine, f"{microsoft} --mail-oauth-file oauth.json")
    say(screen)
    check("30 mails a minute" in screen and limits() == (30, 3), "Microsoft's limits are set", limits())
    do(machine, SETUP)
    do(machine, f"{microsoft} --mail-oauth-file oauth.json")
    check(mail_works() and not provider.refusals, "repeating the set-up uses no refresh token twice")

    google = f"{SETUP} --mail-server smtps://{GOOGLE}:{provider.port} --mail-oauth-file"
    do(machine, "cat > wrong.json", json.dumps(provider.consent() | {"refreshToken": "mistyped"}))
    result = machine.call(f"{google} wrong.json")
    check("invalid_grant" in result.stderr, "a wrong token is explained", result)
    check(mail_works() and limits() == (30, 3), "the earlier settings are back")

    do(machine, "cat > oauth.json", json.dumps(provider.consent()))
    screen = do(machine, f"{google} oauth.json")
    say(screen)
    check("seven days" in screen and limits() == (0, None), "Google's conditions replace Microsoft's", limits())
    do(machine, "echo sk_live_trial > live.key")
    start_sandbox(machine, "live")
    # Each restart moves cluster time past the timestamps that were reserved.
    for _ in range(8):
        do(machine, "systemctl restart gala && galactl config get mail.perMinute")
    live = f"--stripe-key-file live.key --stripe-url {SANDBOXES['live']} --go-live --backup /var/backups/gala"
    screen = do(machine, f"{SETUP} {live} 2>&1")
    check("ahead of the clock" in screen, "the site goes live although cluster time is ahead", screen)
    check('"live-' in do(machine, "cat /etc/gala/node.json") and mail_works(), "the live cluster has the latest token")
    journal = do(machine, "journalctl --no-pager")
    check(not any(token in journal for token in provider.grants), "no token is logged")


def test_a_mailbox_as_the_mail_server(own_host, cache, package):
    network = Network("gala-mailbox", 1)
    machine = Machine(base_system(cache, "bookworm", package), own_host.directory, "gala-mailbox", network.path(1))
    (machine.root / "etc/hosts").write_text(f"127.0.0.1 localhost {machine.name} {MICROSOFT} {GOOGLE}\n")
    try:
        network.make()
        machine.start()
        install(machine, package)
        do(machine, f"echo '{PASSWORD}' > password; echo sk_test_trial > key")
        start_sandbox(machine, "test")
        with network.entered(1):
            provider = Provider(certificate(machine.root / "root"))
        with provider:
            try_providers(machine, provider)
    finally:
        machine.end()
        network.remove()
