"""Converts between protobuf and the JSON form of the etcd messages that the steps use. Enums are numbers."""
import base64
import io

# Each field is `number:name`, followed by `:type` unless it is an integer. `*` marks a repeated field.
MESSAGES = {
    "Header": "1:cluster_id 2:member_id 3:revision 4:raft_term",
    "KeyValue": "1:key:bytes 2:create_revision 3:mod_revision 4:version 5:value:bytes 6:lease",
    "RangeRequest": "1:key:bytes 2:range_end:bytes 3:limit 4:revision 8:keys_only 9:count_only",
    "RangeResponse": "1:header:Header 2:kvs:*KeyValue 3:more 4:count",
    "PutRequest": "1:key:bytes 2:value:bytes 3:lease 4:prev_kv",
    "PutResponse": "1:header:Header 2:prev_kv:KeyValue",
    "DeleteRangeRequest": "1:key:bytes 2:range_end:bytes 3:prev_kv",
    "DeleteRangeResponse": "1:header:Header 2:deleted 3:prev_kvs:*KeyValue",
    "Compare": "1:result 2:target 3:key:bytes 6:mod_revision",
    "RequestOp": "1:request_range:RangeRequest 2:request_put:PutRequest",
    "ResponseOp": "1:response_range:RangeResponse 2:response_put:PutResponse",
    "TxnRequest": "1:compare:*Compare 2:success:*RequestOp 3:failure:*RequestOp",
    "TxnResponse": "1:header:Header 2:succeeded 3:responses:*ResponseOp",
    "CompactRequest": "1:revision",
    "CompactResponse": "1:header:Header",
    "WatchCreateRequest": "1:key:bytes 2:range_end:bytes 3:start_revision 6:prev_kv",
    "WatchRequest": "1:create_request:WatchCreateRequest",
    "Event": "1:type 2:kv:KeyValue 3:prev_kv:KeyValue",
    "WatchResponse": "1:header:Header 2:watch_id 3:created 4:canceled 5:compact_revision 11:events:*Event",
    "LeaseGrantRequest": "1:TTL",
    "LeaseGrantResponse": "1:header:Header 2:ID 3:TTL",
    "LeaseKeepAliveRequest": "1:ID",
    "LeaseKeepAliveResponse": "1:header:Header 2:ID 3:TTL",
    "LeaseTimeToLiveRequest": "1:ID 2:keys",
    "LeaseTimeToLiveResponse": "1:header:Header 2:ID 3:TTL 4:grantedTTL 5:keys:*bytes",
    "LeaseRevokeRequest": "1:ID",
    "LeaseRevokeResponse": "1:header:Header",
}
VARINT, LENGTH_DELIMITED = 0, 2


def fields(message):
    """Yields the number, the name and the type of each field, and whether it is repeated."""
    for field in MESSAGES[message].split():
        number, name, kind = f"{field}:integer".split(":")[:3]
        yield int(number), name, kind.removeprefix("*"), kind.startswith("*")


def varint(number):
    return bytes([number]) if number < 0x80 else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def read_varint(stream):
    byte = stream.read(1)[0]
    return byte if byte < 0x80 else byte & 0x7F | read_varint(stream) << 7


def encode(message, value):
    known = {name: (number, kind, is_repeated) for number, name, kind, is_repeated in fields(message)}
    data = b""
    for name, member in value.items():
        number, kind, is_repeated = known[name]
        for each in member if is_repeated else [member]:
            if kind == "integer":
                data += varint(number << 3 | VARINT) + varint(int(each))
            else:
                content = base64.b64decode(each) if kind == "bytes" else encode(kind, each)
                data += varint(number << 3 | LENGTH_DELIMITED) + varint(len(content)) + content
    return data


def decode(message, data):
    """Skips unknown fields."""
    known = {number: rest for number, *rest in fields(message)}
    stream, value = io.BytesIO(data), {}
    while stream.tell() < len(data):
        number, wire_type = divmod(read_varint(stream), 8)
        content = read_varint(stream) if wire_type == VARINT else stream.read(read_varint(stream))
        if number not in known:
            continue
        name, kind, is_repeated = known[number]
        if kind == "integer":
            member = str(content)
        else:
            member = base64.b64encode(content).decode() if kind == "bytes" else decode(kind, content)
        value[name] = [*value.get(name, []), member] if is_repeated else member
    return value
