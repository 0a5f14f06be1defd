"""A private Postfix. Debian's package conflicts with Exim's, so it is unpacked and not installed."""

import email
import email.message
import email.policy
import os
import pathlib
import re
import shutil
import smtplib

from harness import ROOT, Cluster, Failed, eventually, random_key, reserve_port, write_json
from Integrations.exim import NOBODY, SENDER

# There is no SMTP client among the services, and no name is resolved, so no mail can leave the machine.
MAIN = """
compatibility_level = 3.6
myhostname = mail.example.test
mydestination = example.test
inet_interfaces = 127.0.0.1
inet_protocols = ipv4
mynetworks = 127.0.0.1/32
smtpd_peername_lookup = no
default_transport = error
relay_transport = error
biff = no
mail_owner = mail
setgid_group = news
queue_directory = {folder}/queue
data_directory = {folder}/data
mail_spool_directory = {folder}/boxes
daemon_directory = {folder}/usr/lib/postfix/sbin
shlib_directory = {folder}/usr/lib/postfix
meta_directory = {folder}/etc/postfix
import_environment = MAIL_CONFIG LD_LIBRARY_PATH POSTLOG_SERVICE POSTLOG_HOSTNAME
maillog_file = /dev/stdout
alias_maps = hash:{folder}/aliases
# An unknown recipient is accepted and bounced later, as a relay would.
local_recipient_maps =
"""
MASTER = """
127.0.0.1:{port} inet n - n - - smtpd
cleanup unix n - n - 0 cleanup
qmgr unix n - n 300 1 qmgr
rewrite unix - - n - - trivial-rewrite
bounce unix - - n - 0 bounce
defer unix - - n - 0 bounce
trace unix - - n - 0 bounce
error unix - - n - - error
retry unix - - n - - error
local unix - n n - - local
postlog unix-dgram n - n - 1 postlogd
"""
QUEUES = "active bounce corrupt defer deferred hold incoming private public trace".split()


class Postfix:
    """Pipes Gala's mail to `galactl inbound` as the manual says, and keeps a Maildir for each other mailbox."""

    def __init__(self, cluster: Cluster, secret: str) -> None:
        self.host, self.port = cluster.host, reserve_port()
        self.folder = self.host.directory / "postfix"
        self.environment = {"MAIL_CONFIG": str(self.folder), "LD_LIBRARY_PATH": str(self.folder / "usr/lib/postfix")}
        self._unpack()
        secrets = write_json(self.folder / "inbound.json", {"secrets": [secret]})
        os.chown(secrets, NOBODY, NOBODY)
        manual = (ROOT / "docs/operating/inbound-mail.md").read_text()
        documented = re.search(r"# /etc/postfix/main.cf\n(.*?)# /etc/aliases\n(.*?)```", manual, re.DOTALL)
        if not documented:
            raise Failed("docs/operating/inbound-mail.md has no Postfix configuration")
        self.alias = documented[2]
        for placeholder, own in (
            ("/usr/bin/galactl", shutil.copy(cluster.programs / "galactl", self.folder)),
            ("/etc/gala-inbound.json", secrets),
            ("https://gala.example.org", cluster.endpoints()),
        ):
            if placeholder not in self.alias:
                raise Failed(f"the alias in docs/operating/inbound-mail.md lacks {placeholder}")
            self.alias = self.alias.replace(placeholder, str(own))
        (self.folder / "main.cf").write_text(MAIN.format(folder=self.folder) + documented[1])
        (self.folder / "master.cf").write_text(MASTER.format(port=self.port))
        # What a node needs to use it.
        self.settings = {
            "mail": {"url": f"smtp://127.0.0.1:{self.port}", "tls": "none", "from": SENDER},
            "notifications": {"secrets": write_json(self.folder / "keys.json", {"linkKeys": [random_key()]})},
        }

    def _unpack(self) -> None:
        self.host.directory.chmod(0o711)
        (self.folder / "queue/pid").mkdir(parents=True)
        self.host.run(["apt-get", "download", "postfix"], directory=self.folder, environment=dict(os.environ))
        self.host.run(["dpkg-deb", "--extract", next(self.folder.glob("postfix_*.deb")), self.folder])
        for name in ["data", "boxes", *(f"queue/{queue}" for queue in QUEUES)]:
            (self.folder / name).mkdir()
            shutil.chown(self.folder / name, NOBODY if name == "boxes" else "mail")

    def running(self):
        """Starts it for the duration of a `with` block."""
        master = self.folder / "usr/lib/postfix/sbin/master"
        return self.host.serve("postfix", [master, "-d", "-s"], self.port, environment=self.environment)

    def set_mailboxes(self, *names: str) -> None:
        aliases = self.folder / "next-aliases"
        aliases.write_text(self.alias + "".join(f"{name}: {self._box(name)}/\n" for name in names))
        self.host.run([self.folder / "usr/sbin/postalias", f"hash:{aliases}"], environment=self.environment)
        # Postfix notices a replaced table, but not one that was rewritten within the second of its last change.
        aliases.with_suffix(".db").replace(self.folder / "aliases.db")

    def send(self, mail: email.message.EmailMessage) -> None:
        with smtplib.SMTP("127.0.0.1", self.port, local_hostname="client.example.test") as connection:
            connection.send_message(mail)

    def delivered(self, name: str, words: str) -> list[email.message.EmailMessage]:
        files = self._box(name).glob("new/*")
        mails = [email.message_from_bytes(file.read_bytes(), policy=email.policy.default) for file in files]
        return [mail for mail in mails if words in mail.get_body(["plain"]).get_content()]

    def wait_for(self, name: str, words: str) -> email.message.EmailMessage:
        eventually(lambda: self.delivered(name, words), f"{name} gets a mail with {words!r}")
        return self.delivered(name, words)[0]

    def _box(self, name: str) -> pathlib.Path:
        return self.folder / "boxes" / name
