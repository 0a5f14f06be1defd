"""Calls the etcd gateway by gRPC. Python's standard library has no HTTP/2, so curl is the transport."""
import json
import re
import subprocess
import tempfile
import urllib.parse

from harness import Failed, Response

from . import protobuf

PREFIX = "/etcdserverpb."
CURL = ["curl", "--silent", "--show-error", "--no-buffer", "--http2-prior-knowledge", "--max-time", "60"]
HEADERS = {"Content-Type": "application/grpc", "TE": "trailers"}


def read_message(stream, name):
    prefix = stream.read(5)
    return protobuf.decode(name, stream.read(int.from_bytes(prefix[1:], "big"))) if prefix else None


def call(address, path, body, headers, count=None):
    """Takes and returns JSON. An error has the status 400. With `count`, returns that many messages of a stream."""
    def response(status, value):
        return Response("POST " + path, status, {"Content-Type": "application/json"}, json.dumps(value).encode())

    method = path.rpartition("/")[2]
    request = protobuf.encode(method + "Request", json.loads(body))
    options = [text for name, value in (headers | HEADERS).items() for text in ("--header", f"{name}: {value}")]
    with tempfile.NamedTemporaryFile("r") as metadata:
        options += ["--noproxy", "127.0.0.1", "--dump-header", metadata.name, "--data-binary", "@-"]
        command = [*CURL, *options, f"http://{address}{path}"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as curl:
            curl.stdin.write(b"\0" + len(request).to_bytes(4, "big") + request)
            curl.stdin.close()
            messages = [read_message(curl.stdout, method + "Response") for _ in range(count or 1)]
            if count:
                curl.kill()
                return response(200, messages)
        trailers = dict(re.findall(r"^grpc-(\w+): *(.*)", metadata.read(), re.MULTILINE))
    if "status" not in trailers:
        raise Failed(f"{path} ended without a gRPC status; curl exited with {curl.returncode}")
    if trailers["status"] != "0":
        return response(400, {"code": int(trailers["status"]), "message": urllib.parse.unquote(trailers["message"])})
    return response(200, messages[0])
