"""Uses the page Bank as the treasurer does. The API can neither remember a payer nor show a preselection."""
import html.parser
import urllib.parse

from .accounts import PASSWORD
from .actor import FORM

BOUNDARY = "statement-boundary"


class Fields(html.parser.HTMLParser):
    """Collects the values that a browser would send from a page's forms."""

    def __init__(self):
        super().__init__()
        self.values = {}
        self.select = None

    def handle_starttag(self, tag, attrs):
        attributes = dict(attrs)
        if tag == "select":
            self.select = attributes["name"]
        elif tag == "option" and (self.select not in self.values or "selected" in attributes):
            self.values[self.select] = attributes["value"]
        elif tag == "input" and (attributes.get("type") not in ("checkbox", "radio") or "checked" in attributes):
            self.values[attributes.get("name")] = attributes.get("value", "on")


class BankPage:
    def __init__(self, player):
        self.player = player
        self.path = f"/organizations/{player.variables['saved.trust']}/bank"
        self.cookie = ""
        login = self.fields("/sign-in") | {"username": "tess-stored", "password": PASSWORD}
        cookies = self.post("/sign-in", urllib.parse.urlencode(login), FORM).headers.get_all("Set-Cookie")
        self.cookie = "; ".join(cookie.partition(";")[0] for cookie in cookies)

    def fields(self, path):
        parser = Fields()
        parser.feed(self.player.deployment.send(1, "GET", path, None, {"Cookie": self.cookie}).expect().text)
        return parser.values

    def post(self, path, body, headers):
        headers = headers | {"Cookie": self.cookie}
        return self.player.deployment.send(1, "POST", path, body.encode(), headers).expect(303)

    def upload(self, text):
        """Returns the id of the statement's import. Its lines may still be on their way to the table."""
        shown = self.fields(self.path)
        fields = {name: shown[name] for name in ("token", "attempt", "certifiedElsewhere")}
        fields |= {"step": "upload", "event": self.player.variables["saved.roof"]}
        parts = [f'name="{name}"\r\n\r\n{value}' for name, value in fields.items()]
        parts.append(f'name="file"; filename="statement.csv"\r\nContent-Type: text/csv\r\n\r\n{text}')
        body = "".join(f"--{BOUNDARY}\r\nContent-Disposition: form-data; {part}\r\n" for part in parts)
        headers = {"Content-Type": "multipart/form-data; boundary=" + BOUNDARY}
        location = self.post(self.path + "?send", body + f"--{BOUNDARY}--\r\n", headers).headers["Location"]
        if "/statements/" in location:
            # Later releases show, at any feature level, the columns of a new layout first.
            form = urllib.parse.urlencode(self.fields(location))
            location = self.post(location.partition("?")[0] + "?send", form, FORM).headers["Location"]
        return urllib.parse.parse_qs(urllib.parse.urlsplit(location).query)["uploaded"][0]

    def rows(self):
        """Returns the preselected decision and the donor of each undecided line, oldest first."""
        fields = self.fields(self.path)
        return [(fields["decision-" + line], fields.get("donor-" + line)) for line in fields.get("lines", "").split()]
