"""The messages of etcd's Election service, which aetcd does not have."""

from aetcd.rpc import rpc_pb2
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

PACKAGE = "v3electionpb"
Field = descriptor_pb2.FieldDescriptorProto
BYTES, INTEGER = {"type": Field.TYPE_BYTES}, {"type": Field.TYPE_INT64}
HEADER, LEADER = {"type_name": ".etcdserverpb.ResponseHeader"}, {"type_name": f".{PACKAGE}.LeaderKey"}
# The fields of each message are numbered from 1.
MESSAGES = {
    "LeaderKey": {"name": BYTES, "key": BYTES, "rev": INTEGER, "lease": INTEGER},
    "CampaignRequest": {"name": BYTES, "lease": INTEGER, "value": BYTES},
    "CampaignResponse": {"header": HEADER, "leader": LEADER},
    "ProclaimRequest": {"leader": LEADER, "value": BYTES},
    "ProclaimResponse": {"header": HEADER},
    "LeaderRequest": {"name": BYTES},
    "LeaderResponse": {"header": HEADER, "kv": {"type_name": ".mvccpb.KeyValue"}},
    "ResignRequest": {"leader": LEADER},
    "ResignResponse": {"header": HEADER},
}


def build_classes():
    imports = [file.name for file in (rpc_pb2.DESCRIPTOR, *rpc_pb2.DESCRIPTOR.dependencies)]
    file = descriptor_pb2.FileDescriptorProto(name="election.proto", package=PACKAGE, syntax="proto3")
    file.dependency.extend(imports)
    for name, fields in MESSAGES.items():
        message = file.message_type.add(name=name)
        for number, (field, kind) in enumerate(fields.items(), 1):
            message.field.add(name=field, number=number, **kind)
    messages = descriptor_pool.Default().AddSerializedFile(file.SerializeToString()).message_types_by_name
    return {name: message_factory.GetMessageClass(message) for name, message in messages.items()}


CLASSES = build_classes()
