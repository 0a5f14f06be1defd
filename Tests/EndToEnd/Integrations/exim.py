"""A private mail server."""

import mailbox
import os

from harness import (
    Host,
    random_key,
    reserve_port,
    write_json,
)

SENDER = "gala@example.test"
NOBODY = 65534

# The last router delivers into a folder, so no mail can leave the machine.
CONFIGURATION = """
primary_hostname = mail.example.test
local_interfaces = 127.0.0.1
daemon_smtp_ports = {port}
exim_user = {user}
exim_group = {group}
spool_directory = {folder}/spool
log_file_path = {folder}/%slog
keep_environment =
tls_advertise_hosts =
domainlist local_domains = example.test
acl_smtp_rcpt = recipient

begin acl
recipient:
{rules}
  accept

begin routers
{router}
everything:
  driver = accept
  transport = folder

begin transports
{transport}
folder:
  driver = appendfile
  directory = {folder}/maildir
  maildir_format
  user = {user}
  group = {group}

begin retry
* * F,1h,1m
"""


class Exim:
    """An unprivileged instance with its own configuration, spool and port."""

    def __init__(self, host: Host) -> None:
        self.host, self.port = host, reserve_port()
        self.folder = host.directory / "exim"
        self.folder.mkdir()
        # Exim does not deliver as root.
        self.user, self.group = (os.getuid(), os.getgid()) if os.getuid() else (NOBODY, NOBODY)
        host.directory.chmod(0o711)
        os.chown(self.folder, self.user, self.group)
        link_keys = write_json(host.directory / "notifications.json", {"linkKeys": [random_key()]})
        # What a node needs to use it.
        self.settings = {
            "mail": {"url": f"smtp://127.0.0.1:{self.port}", "tls": "none", "from": SENDER},
            "notifications": {"secrets": link_keys},
        }

    def running(self, rules: str = "", router: str = "", transport: str = ""):
        """Starts it with additions to its configuration, for the duration of a `with` block."""
        file = self.folder / "exim.conf"
        place = {"port": self.port, "folder": self.folder, "user": self.user, "group": self.group}
        file.write_text(CONFIGURATION.format(rules=rules, router=router, transport=transport, **place))
        file.chmod(0o644)
        command = ["/usr/sbin/exim4", "-C", file, "-bdf"]
        return self.host.serve("exim", command, self.port, directory=self.folder, user=self.user, group=self.group)

    def delivered(self, header: str, value: str) -> list[mailbox.MaildirMessage]:
        if not (self.folder / "maildir/cur").exists():
            return []
        return [mail for mail in mailbox.Maildir(self.folder / "maildir") if mail[header] == value]
