"""A charity's new server, with Postfix in place of its mail provider and two sandboxes in place of Stripe's modes."""

import email
import email.policy
import shlex

from harness import PASSWORD, wait_for
from machine import ENVIRONMENT, do, run

SITE, MAIL = "give.example.test", "mail.example.test"
URL = f"https://{SITE}"
MAIL_PASSWORD = 'a "mail" pa$$word'
SANDBOXES = {"test": "http://127.0.0.1:7200", "live": "http://127.0.0.1:7300"}
CADDY_AUTHORITY = "/var/lib/caddy/.local/share/caddy/pki/authorities/local/root.crt"
PACKAGES = "caddy libsasl2-modules openssl postfix sasl2-bin"
INSTALL = "apt-get install --yes --no-install-recommends"

# It takes mail only with TLS and a login, and delivers all of it to one folder.
POSTFIX = f"""
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={MAIL} \\
    -addext subjectAltName=DNS:{MAIL} -keyout /etc/postfix/key.pem -out /usr/local/share/ca-certificates/mail.crt
update-ca-certificates
printf %s {shlex.quote(MAIL_PASSWORD)} | saslpasswd2 -c -p -u {MAIL} gala
chgrp postfix /etc/sasldb2
useradd --create-home inbox
postconf -M 'submission/inet=submission inet n - n - - smtpd'
postconf myhostname={MAIL} mydestination=example.test,{MAIL} \\
    local_recipient_maps= luser_relay=inbox home_mailbox=Maildir/ \\
    inet_interfaces=127.0.0.1 inet_protocols=ipv4 default_transport=error smtpd_peername_lookup=no \\
    smtpd_tls_security_level=encrypt smtpd_tls_key_file=/etc/postfix/key.pem \\
    smtpd_tls_cert_file=/usr/local/share/ca-certificates/mail.crt smtpd_sasl_auth_enable=yes \\
    smtpd_sasl_local_domain={MAIL} smtpd_sasl_mechanism_filter=plain,login \\
    smtpd_client_restrictions=permit_sasl_authenticated,reject
systemctl restart postfix postfix@-
"""


def fetch_services(base):
    """Has a system fetch Caddy and Postfix, so that they can be installed without a network."""
    for command in ("apt-get update", f"{INSTALL} --download-only {PACKAGES}"):
        run("chroot", str(base), *command.split(), env=ENVIRONMENT)
    return base


def install_services(machine):
    with open(machine.root / "etc/hosts", "a") as hosts:
        hosts.write(f"127.0.0.1 localhost {machine.name} {SITE} {MAIL}\n")
    do(machine, f"{INSTALL} {PACKAGES}")
    do(machine, "set -e" + POSTFIX)
    secrets = {"mail.password": MAIL_PASSWORD, "admin.password": PASSWORD}
    for name, text in (secrets | {f"{mode}.key": f"sk_{mode}_trial" for mode in SANDBOXES}).items():
        (machine.root / "root" / name).write_text(text + "\n")


def start_sandbox(machine, mode):
    url, keys = SANDBOXES[mode], f'{{"apiKey": "sk_{mode}_trial", "callbackSecrets": ["whsec_unused"]}}'
    do(machine, f"umask 077; cat > {mode}.json", keys)
    options = f"--listen {url.removeprefix('http://')} --directory {mode} --secrets {mode}.json"
    do(machine, f"systemd-run --unit sandbox-{mode} --same-dir gala sandbox {options}")
    wait_for(lambda: machine.call(f"curl -s {url}/v1/balance").returncode == 0, "the sandbox listens")


def trust_caddy(machine):
    do(machine, f"install -m 644 {CADDY_AUTHORITY} /usr/local/share/ca-certificates/caddy.crt; update-ca-certificates")


def mails(machine, to):
    files = sorted((machine.root / "home/inbox/Maildir/new").glob("*"))
    messages = [email.message_from_bytes(file.read_bytes(), policy=email.policy.default) for file in files]
    return [message for message in messages if message["X-Original-To"] == to]
