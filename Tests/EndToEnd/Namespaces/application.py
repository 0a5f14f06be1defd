"""An application's view of a cluster."""

import base64

from harness import Client


def encoded(text):
    return base64.b64encode(text.encode()).decode()


class Application:
    """A namespace and its API key. Paths are relative to the namespace."""

    def __init__(self, cluster, name, secret):
        self.cluster, self.name, self.secret = cluster, name, secret
        self.client = Client(cluster, secret)

    @classmethod
    def create(cls, cluster, name, **members):
        cluster.operator.must("POST", "/v1/namespaces", {"name": name} | members)
        key = {"name": name, "namespace": name, "scopes": ["read", "write"]}
        return cls(cluster, name, cluster.operator.must("POST", "/v1/api-keys", key)["secret"])

    def ask(self, method, path, body=None, **options):
        return self.client.ask(method, f"/v1/namespaces/{self.name}{path}", body, **options)

    def must(self, method, path, body=None, **options):
        return self.ask(method, path, body, **options).expect().json

    def refusal(self, method, path, body=None, *, status):
        """Returns the error code."""
        return self.ask(method, path, body, final=[status]).expect(status).json["code"]

    def lease(self, seconds):
        return self.must("POST", "/leases", {"ttlSeconds": seconds})["id"]

    def lock(self, name, lease):
        return self.must("POST", f"/locks/{name}", {"lease": lease})["token"]

    def cursor(self):
        return self.must("GET", "/kv?limit=1")["watchCursor"]

    def events(self, prefix, cursor, **options):
        """Returns the writes since a cursor as pairs of a key and its text, which is None for a deletion."""
        found = []
        while True:
            page = self.must("GET", f"/watch?prefix={prefix}&cursor={cursor}&waitSeconds=0", **options)
            if not page["items"]:
                return found
            for event in (event for commit in page["items"] for event in commit["events"]):
                found.append((event["key"], base64.b64decode(event["value"]).decode() if "value" in event else None))
            cursor = page["nextCursor"]


def fenced(lock, token):
    """Returns a transaction that writes only while the token holds the lock."""
    return {"checks": [{"lock": lock, "token": token}], "writes": [{"key": "fenced", "value": encoded(token)}]}
