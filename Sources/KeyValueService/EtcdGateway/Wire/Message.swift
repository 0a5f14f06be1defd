import APIRequestHandling
import DomainCore
import NIOCore

/// A request, or a part of one, in Protocol Buffers or their JSON form. Each field is read by its number and its name in
/// etcd's `rpc.proto`. One that is absent or null has its zero value.
///
/// Unlike etcd, it refuses fields that nothing has read, so that no option is silently ignored.
struct Message {
    enum Input {
        case json(JSONInput)
        case protobuf(Protobuf.Value)
    }

    /// Clients must not control the depth of the recursion. A nested transaction takes two levels.
    static let maxDepth = 32
    /// At any depth, because a decoded field is much larger than its two bytes. The largest valid transaction has fewer.
    static let maxFields = 16_384

    /// At most one of these two has elements.
    private var members: [JSONInput.Member] = []
    private var fields: [Protobuf.Field] = []
    private var depth = 0
    private var fieldsLeft = maxFields

    static func read<Value>(_ input: Input, _ read: (inout Message) throws -> Value) throws -> Value {
        var root = Message()
        return try root.descend(into: input, named: "the body", read)
    }

    func has(_ number: Int, _ name: String) -> Bool {
        fields.contains { $0.number == number } || members.contains { $0.name == name }
    }

    /// Refuses a message of alternatives that has more than one.
    func checkAtMostOne(of names: String) throws {
        if members.count + fields.count > 1 {
            throw EtcdError.invalid("a message", "must have at most one of \(names)")
        }
    }

    mutating func flag(_ number: Int, _ name: String) throws -> Bool {
        switch take(number, name) {
        case nil: return false
        case .json(.bool(let value)): return value
        case .protobuf(.varint(let value)): return value != 0
        default: throw EtcdError.invalid(name, "must be true or false")
        }
    }

    mutating func integer(_ number: Int, _ name: String) throws -> Int64 {
        switch take(number, name) {
        case nil: return 0
        case .json(.integer(let value)): return value
        case .json(.string(let text)): if let value = Int64(text) { return value }
        case .protobuf(.varint(let value)): return Int64(bitPattern: value)
        default: break
        }
        throw EtcdError.invalid(name, "must be an integer of 64 bits")
    }

    mutating func text(_ number: Int, _ name: String) throws -> String {
        switch take(number, name) {
        case nil: return ""
        case .json(.string(let text)): return text
        case .protobuf(.bytes(let bytes)):
            if let text = String(validating: bytes.readableBytesView, as: UTF8.self) { return text }
        default: break
        }
        throw EtcdError.invalid(name, "must be a string")
    }

    mutating func bytes(_ number: Int, _ name: String) throws -> [UInt8] {
        switch take(number, name) {
        case nil: return []
        case .json(.string(let text)):
            if let bytes = Base64.decodePadded(text) { return bytes }
            throw EtcdError.invalid(name, "must be base64, with padding")
        case .protobuf(.bytes(let bytes)): return Array(buffer: bytes)
        default: throw EtcdError.invalid(name, "must be a string")
        }
    }

    mutating func choice<Value: Enumeration>(_ number: Int, _ name: String) throws -> Value {
        try Self.choice(take(number, name) ?? .protobuf(.varint(0)), named: name)
    }

    mutating func choices<Value: Enumeration & Hashable>(_ number: Int, _ name: String) throws -> Set<Value> {
        var values: Set<Value> = []
        for element in try elements(number, name) {
            guard case .protobuf(.bytes(var packed)) = element else {
                values.insert(try Self.choice(element, named: name))
                continue
            }
            while packed.readableBytes > 0 {
                values.insert(try Self.choice(.protobuf(.varint(packed.readVarint())), named: name))
            }
        }
        return values
    }

    mutating func message<Value>(
        _ number: Int,
        _ name: String,
        _ read: (inout Message) throws -> Value
    ) throws -> Value? {
        try take(number, name).map { try descend(into: $0, named: name, read) }
    }

    mutating func messages<Value>(
        _ number: Int,
        _ name: String,
        _ read: (inout Message) throws -> Value
    ) throws -> [Value] {
        try elements(number, name).map { try descend(into: $0, named: "each element of \(name)", read) }
    }

    private mutating func descend<Value>(
        into input: Input,
        named name: @autoclosure () -> String,
        _ read: (inout Message) throws -> Value
    ) throws -> Value {
        guard depth < Self.maxDepth else {
            throw EtcdError.invalid("a request", "must be at most \(Self.maxDepth) messages deep")
        }
        var message = Message(depth: depth + 1, fieldsLeft: fieldsLeft)
        switch input {
        case .json(.null): break
        case .json(.object(let members)): message.members = members.compactMap(Self.normalized)
        case .protobuf(.bytes(let bytes)): try message.split(bytes)
        default: throw EtcdError.invalid(name(), "must be an object")
        }
        let value = try read(&message)
        if let unread = message.members.first { throw EtcdError.unimplemented("the member \(unread.name.prefix(64))") }
        if let unread = message.fields.first { throw EtcdError.unimplemented("field \(unread.number) of \(name())") }
        fieldsLeft = message.fieldsLeft
        return value
    }

    private mutating func split(_ bytes: ByteBuffer) throws {
        var bytes = bytes
        fields.reserveCapacity(4)
        while bytes.readableBytes > 0 {
            guard fieldsLeft > 0 else { throw EtcdError.tooManyOperations }
            fieldsLeft -= 1
            fields.append(try bytes.readField())
        }
    }

    /// Turns `rangeEnd` into `range_end`, and leaves `TTL` as it is.
    private static func normalized(_ member: JSONInput.Member) -> JSONInput.Member? {
        func isCapital(_ byte: UInt8) -> Bool { UInt8(ascii: "A")...UInt8(ascii: "Z") ~= byte }
        if case .null = member.value { return nil }
        let name = member.name.utf8
        guard let first = name.first, !isCapital(first), name.contains(where: isCapital) else { return member }
        let words = name.flatMap { isCapital($0) ? [UInt8(ascii: "_"), $0 | 0x20] : [$0] }
        return JSONInput.Member(name: String(decoding: words, as: UTF8.self), value: member.value)
    }

    private static func choice<Value: Enumeration>(_ input: Input, named name: String) throws -> Value {
        let cases = Value.allCases
        switch input {
        case .protobuf(.varint(let number)) where number < cases.count: return cases[Int(number)]
        case .json(.integer(let number)) where 0..<Int64(cases.count) ~= number: return cases[Int(number)]
        case .json(.string(let text)): if let value = Value(rawValue: text) { return value }
        default: break
        }
        throw EtcdError.invalid(name, "must be one of \(cases.map(\.rawValue).joined(separator: ", ")), or its number")
    }

    private mutating func elements(_ number: Int, _ name: String) throws -> [Input] {
        let repeated = fields.compactMap { $0.number == number ? Input.protobuf($0.value) : nil }
        switch take(number, name) {
        case nil, .protobuf: return repeated
        case .json(.array(let elements)): return elements.map(Input.json)
        case .json: throw EtcdError.invalid(name, "must be an array")
        }
    }

    /// Of several fields with one number, the last one counts.
    private mutating func take(_ number: Int, _ name: String) -> Input? {
        if let field = fields.last(where: { $0.number == number }) {
            fields.removeAll { $0.number == number }
            return .protobuf(field.value)
        }
        return members.firstIndex { $0.name == name }.map { .json(members.remove(at: $0).value) }
    }
}

/// An enumeration of etcd. The raw value is the name of a case, and its position is its number.
protocol Enumeration: CaseIterable, RawRepresentable<String> where AllCases == [Self] {}
