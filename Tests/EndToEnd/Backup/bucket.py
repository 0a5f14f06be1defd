"""An S3 bucket in memory that grants only the given permissions. It does not check signatures."""

import http.server
import urllib.parse

NAME = "backups"
# Amazon's action for each request about the bucket, by its query, and for each about an object, by its method.
BUCKET_ACTIONS = {
    "list-type": "s3:ListBucket",
    "versioning": "s3:GetBucketVersioning",
    "lifecycle": "s3:GetLifecycleConfiguration",
}
OBJECT_ACTIONS = {"GET": "s3:GetObject", "PUT": "s3:PutObject", "DELETE": "s3:DeleteObject"}


class Bucket:
    def __init__(self, host, permissions):
        self.permissions = set(permissions)
        self.objects = {}
        bucket = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def respond(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                status, content = bucket.answer(self.command, urllib.parse.urlsplit(self.path), body)
                self.send_response(status)
                self.send_header("Content-Length", str(len(content)))
                self.end_headers()
                self.wfile.write(content)

            do_GET = do_PUT = do_DELETE = respond

        url = host.serve_http(Handler)
        self.environment = {"AWS_ENDPOINT_URL": url, "AWS_ACCESS_KEY_ID": "trial", "AWS_SECRET_ACCESS_KEY": "secret"}

    def answer(self, method, url, body):
        key = url.path.removeprefix(f"/{NAME}").removeprefix("/")
        query = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        if key:
            action = OBJECT_ACTIONS[method]
        else:
            action = next((action for name, action in BUCKET_ACTIONS.items() if name in query), None)
        if action not in self.permissions:
            return refusal(403, "AccessDenied")
        if action == "s3:ListBucket":
            return 200, self.listing(query.get("prefix", ""), query.get("start-after", ""))
        if action == "s3:PutObject":
            self.objects[key] = body
            return 200, b""
        if action == "s3:DeleteObject":
            self.objects.pop(key, None)
            return 204, b""
        if (content := self.objects.get(key)) is not None:
            return 200, content
        return refusal(404, "NoSuchKey") if "s3:ListBucket" in self.permissions else refusal(403, "AccessDenied")

    def listing(self, prefix, after):
        keys = sorted(self.objects.copy())
        names = [key.removeprefix(prefix) for key in keys if key.startswith(prefix) and key > after]
        files = [f"<Contents><Key>{prefix}{name}</Key></Contents>" for name in names if "/" not in name]
        folders = sorted({name.partition("/")[0] for name in names if "/" in name})
        entries = files + [f"<CommonPrefixes><Prefix>{prefix}{name}/</Prefix></CommonPrefixes>" for name in folders]
        return f"<ListBucketResult><IsTruncated>false</IsTruncated>{''.join(entries)}</ListBucketResult>".encode()

    def count_full_backups(self, prefix):
        return sum(key.startswith(prefix) and key.endswith("/manifest.json") for key in self.objects.copy())


def refusal(status, code):
    return status, f"<Error><Code>{code}</Code></Error>".encode()
