"""A connection to one server in either of etcd's protocols. Both take and return the JSON gateway's messages."""

import contextlib
import json
import queue
import typing
import zlib

import grpc
from aetcd.rpc import rpc_pb2
from google.protobuf import json_format
from harness.transport import connect, exchange

from . import election_messages

# By the end of the path: the method, and the stem of its messages' names.
METHODS = {
    "range": ("KV/Range", "Range"),
    "put": ("KV/Put", "Put"),
    "deleterange": ("KV/DeleteRange", "DeleteRange"),
    "txn": ("KV/Txn", "Txn"),
    "compaction": ("KV/Compact", "Compaction"),
    "grant": ("Lease/LeaseGrant", "LeaseGrant"),
    "keepalive": ("Lease/LeaseKeepAlive", "LeaseKeepAlive"),
    "timetolive": ("Lease/LeaseTimeToLive", "LeaseTimeToLive"),
    "revoke": ("Lease/LeaseRevoke", "LeaseRevoke"),
    "leases": ("Lease/LeaseLeases", "LeaseLeases"),
    "watch": ("Watch/Watch", "Watch"),
    "campaign": ("Election/Campaign", "Campaign"),
    "proclaim": ("Election/Proclaim", "Proclaim"),
    "leader": ("Election/Leader", "Leader"),
    "observe": ("Election/Observe", "Leader"),
    "resign": ("Election/Resign", "Resign"),
}
# A truncated field, a truncated tag, an endless number, a wire type that does not exist, and field 0.
MALFORMED = [b"\x0a\x05a", b"\x80", b"\x0a" + b"\xff" * 11, b"\x0f", b"\0\0"]


class JSON:
    # Debian builds etcd 3.5 with a later JSON library, whose parser and errors differ from what Gala has released.
    peer = "3.4"

    def __init__(self, url, token=None):
        self.url, self.connection = url, connect(url)
        self.headers = {"Authorization": token} if token else {}

    def call(self, path, body):
        return exchange(self.connection, "POST", f"/v3/{path}", body, self.headers)

    def stream(self, path, body):
        """Each chunk must be one message."""
        connection = connect(self.url, timeout=None)
        connection.request("POST", f"/v3/{path}", body, self.headers)
        response = connection.getresponse()
        assert response.status == 200 and response.chunked, response.read()
        with contextlib.suppress(OSError):
            while size := int(response.fp.readline().strip() or b"0", 16):
                # After a long message, etcd sends the line break in a chunk of its own.
                if chunk := response.fp.read(size + 2).strip():
                    yield json.loads(chunk)


class Response(typing.NamedTuple):
    status: str
    json: dict


def method_of(path):
    """Returns gRPC's path, and the classes of the request and the response."""
    method, stem = METHODS[path.rpartition("/")[2]]
    is_election = method.startswith("Election/")
    classes = election_messages.CLASSES if is_election else vars(rpc_pb2)
    package = election_messages.PACKAGE if is_election else "etcdserverpb"
    return f"/{package}.{method}", classes[f"{stem}Request"], classes[f"{stem}Response"]


def encode(request, body):
    """Malformed JSON becomes malformed protobuf."""
    try:
        return json_format.Parse(body, request()).SerializeToString()
    except json_format.ParseError:
        return MALFORMED[zlib.crc32(body) % len(MALFORMED)]


def decode(response, data):
    return json_format.MessageToDict(response.FromString(data), preserving_proto_field_name=True)


class GRPC:
    peer = "3.5"

    def __init__(self, url, token=None):
        self.channel = grpc.insecure_channel(url.removeprefix("http://"), [("grpc.enable_http_proxy", 0)])
        self.metadata = [("token", token)] if token else []

    def call(self, path, body):
        method, request, response = method_of(path)
        try:
            # A stream of one renewal looks like a unary call.
            data = self.channel.unary_unary(method)(encode(request, body), 60, self.metadata)
        except grpc.RpcError as error:
            code = error.code().name
            return Response(code, {"code": code, "error": error.details(), "message": error.details()})
        return Response("OK", decode(response, data))

    def stream(self, path, body):
        method, request, response = method_of(path)
        requests = queue.SimpleQueue()
        requests.put(encode(request, body))
        if path != "watch":
            requests.put(None)
        try:
            for data in self.channel.stream_stream(method)(iter(requests.get, None), metadata=self.metadata):
                yield {"result": decode(response, data)}
        except grpc.RpcError as error:
            yield {"error": error.details()}
        finally:
            requests.put(None)
