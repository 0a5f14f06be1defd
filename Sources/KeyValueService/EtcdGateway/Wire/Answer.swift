import APIRequestHandling
import KVService
import KVStore
import NIOCore

/// A response, or a part of one, for Protocol Buffers or their JSON form. Fields with a zero value are left out, and
/// JSON's integers are strings. Clients rely on both.
struct Answer: Sendable {
    private enum Value {
        case flag
        case signed(Int64)
        case unsigned(UInt64)
        case choice(UInt64, name: String)
        case text(String)
        case bytes([UInt8])
        case message(Answer)
        case record(KeyRecord, commit: Timestamp)
        case list([Value])
    }

    private var fields: [(number: Int, name: String, value: Value)] = []
    /// In Protocol Buffers.
    private(set) var sizeBytes = 0

    consuming func with(_ number: Int, _ name: String, flag: Bool) -> Answer {
        adding(number, name, flag ? .flag : nil)
    }

    consuming func with(_ number: Int, _ name: String, integer: some BinaryInteger) -> Answer {
        adding(number, name, integer == 0 ? nil : integer < 0 ? .signed(Int64(integer)) : .unsigned(UInt64(integer)))
    }

    consuming func with<Choice: Enumeration>(_ number: Int, _ name: String, choice: Choice) -> Answer {
        let position = Choice.allCases.firstIndex { $0 == choice } ?? 0
        return adding(number, name, position == 0 ? nil : .choice(UInt64(position), name: choice.rawValue))
    }

    consuming func with(_ number: Int, _ name: String, text: String) -> Answer {
        adding(number, name, text.isEmpty ? nil : .text(text))
    }

    consuming func with(_ number: Int, _ name: String, bytes: [UInt8]) -> Answer {
        adding(number, name, bytes.isEmpty ? nil : .bytes(bytes))
    }

    consuming func with(_ number: Int, _ name: String, message: Answer) -> Answer {
        adding(number, name, .message(message))
    }

    consuming func with(_ number: Int, _ name: String, record: KeyRecord?) -> Answer {
        adding(number, name, record.map { .record($0, commit: .max) })
    }

    /// Even an empty list appears in JSON, where Patroni expects it.
    consuming func with(_ number: Int, _ name: String, urls: [String]) -> Answer {
        adding(number, name, .list(urls.map(Value.text)))
    }

    consuming func with(_ number: Int, _ name: String, keys: [[UInt8]]) -> Answer {
        adding(number, name, keys.isEmpty ? nil : .list(keys.map(Value.bytes)))
    }

    consuming func with(_ number: Int, _ name: String, messages: [Answer]) -> Answer {
        adding(number, name, messages.isEmpty ? nil : .list(messages.map(Value.message)))
    }

    /// - Parameter commit: The revision of the writes of the transaction that has read the records.
    consuming func with(_ number: Int, _ name: String, records: [KeyRecord], commit: Timestamp = .max) -> Answer {
        adding(number, name, records.isEmpty ? nil : .list(records.map { .record($0, commit: commit) }))
    }

    private consuming func adding(_ number: Int, _ name: String, _ value: Value?) -> Answer {
        guard let value else { return self }
        fields.reserveCapacity(4)
        fields.append((number, name, value))
        sizeBytes += Self.size(of: value, number)
        return self
    }

    // MARK: JSON

    var json: JSON { .object(fields.map { ($0.name, Self.json($0.value)) }) }

    /// As a message of a stream.
    var streamed: JSON { .object([("result", json)]) }

    private static func json(_ value: Value) -> JSON {
        switch value {
        case .flag: .bool(true)
        case .signed(let integer): .string(String(integer))
        case .unsigned(let integer): .string(String(integer))
        case .choice(_, let text), .text(let text): .string(text)
        case .bytes(let bytes): .base64(bytes)
        case .message(let message): message.json
        case .record(let record, let commit): record.json(commit: commit)
        case .list(let values): .array(values.map(json))
        }
    }

    // MARK: Protocol Buffers

    func write(to buffer: inout ByteBuffer) {
        let end = buffer.writerIndex + sizeBytes
        for field in fields { Self.write(field.value, field.number, to: &buffer) }
        precondition(buffer.writerIndex == end, "a message must have its announced size")
    }

    private static func size(of value: Value, _ number: Int) -> Int {
        switch value {
        case .flag: Protobuf.size(ofField: number, varint: 1)
        case .signed(let integer): Protobuf.size(ofField: number, varint: UInt64(bitPattern: integer))
        case .unsigned(let integer), .choice(let integer, _): Protobuf.size(ofField: number, varint: integer)
        case .text(let text): Protobuf.size(ofField: number, length: text.utf8.count)
        case .bytes(let bytes): Protobuf.size(ofField: number, length: bytes.count)
        case .message(let message): Protobuf.size(ofField: number, length: message.sizeBytes)
        case .record(let record, let commit):
            Protobuf.size(ofField: number, length: record.encodedSize(valueBytes: record.value.count, commit: commit))
        case .list(let values): values.reduce(0) { $0 + size(of: $1, number) }
        }
    }

    private static func write(_ value: Value, _ number: Int, to buffer: inout ByteBuffer) {
        switch value {
        case .flag: buffer.writeField(number, varint: 1)
        case .signed(let integer): buffer.writeField(number, varint: UInt64(bitPattern: integer))
        case .unsigned(let integer), .choice(let integer, _): buffer.writeField(number, varint: integer)
        case .text(let text): buffer.writeField(number, bytes: Array(text.utf8))
        case .bytes(let bytes): buffer.writeField(number, bytes: bytes)
        case .message(let message):
            buffer.writeField(number, length: message.sizeBytes)
            message.write(to: &buffer)
        case .record(let record, let commit):
            buffer.writeField(number, length: record.encodedSize(valueBytes: record.value.count, commit: commit))
            record.write(to: &buffer, commit: commit)
        case .list(let values): for value in values { write(value, number, to: &buffer) }
        }
    }
}

/// etcd's `KeyValue`. It is encoded directly, because a response may have millions.
extension KeyRecord {
    func encodedSize(valueBytes: Int, commit: Timestamp = .max) -> Int {
        var size = Protobuf.size(ofField: 1, length: key.count)
        size += Protobuf.size(ofField: 2, varint: min(created, commit).rawValue)
        size += Protobuf.size(ofField: 3, varint: min(modified, commit).rawValue)
        size += Protobuf.size(ofField: 4, varint: UInt64(writes))
        if valueBytes > 0 { size += Protobuf.size(ofField: 5, length: valueBytes) }
        return size + Protobuf.size(ofField: 6, varint: lease?.rawValue ?? 0)
    }

    fileprivate func write(to buffer: inout ByteBuffer, commit: Timestamp) {
        buffer.writeField(1, bytes: key)
        buffer.writeField(2, varint: min(created, commit).rawValue)
        buffer.writeField(3, varint: min(modified, commit).rawValue)
        buffer.writeField(4, varint: UInt64(writes))
        if !value.isEmpty { buffer.writeField(5, bytes: value) }
        buffer.writeField(6, varint: lease?.rawValue ?? 0)
    }

    fileprivate func json(commit: Timestamp) -> JSON {
        var members: [(name: String, value: JSON)] = [
            ("key", .base64(key)), ("create_revision", .string(min(created, commit).description)),
            ("mod_revision", .string(min(modified, commit).description)), ("version", .string(String(writes))),
        ]
        if !value.isEmpty { members.append(("value", .base64(value))) }
        if let lease { members.append(("lease", .string(lease.description))) }
        return .object(members)
    }
}
