import NIOCore

/// The wire format of Protocol Buffers, as far as etcd uses it: varints and byte strings.
///
/// See https://protobuf.dev/programming-guides/encoding/.
///
/// Gala does not use SwiftProtobuf, because it would add minutes to the first build for these two kinds of field.
enum Protobuf {
    enum Value: Equatable {
        case varint(UInt64)
        case bytes(ByteBuffer)
    }

    struct Field: Equatable {
        let number: Int
        let value: Value
    }

    fileprivate static let varintType: UInt64 = 0
    fileprivate static let bytesType: UInt64 = 2
    fileprivate static let fieldNumbers: Range<UInt64> = 1..<(1 << 29)

    static func size(ofVarint value: UInt64) -> Int { (70 - (value | 1).leadingZeroBitCount) / 7 }

    /// A field whose value is zero is left out.
    static func size(ofField number: Int, varint value: UInt64) -> Int {
        value == 0 ? 0 : size(ofVarint: UInt64(number) << 3) + size(ofVarint: value)
    }

    static func size(ofField number: Int, length: Int) -> Int {
        size(ofVarint: UInt64(number) << 3) + size(ofVarint: UInt64(length)) + length
    }
}

extension ByteBuffer {
    mutating func readVarint() throws -> UInt64 {
        var value: UInt64 = 0
        for shift in stride(from: 0, to: 64, by: 7) {
            guard let byte: UInt8 = readInteger() else { throw EtcdError.malformed("it ends within a number") }
            if shift == 63, byte > 1 { break }
            value |= UInt64(byte & 0x7F) << shift
            if byte < 0x80 { return value }
        }
        throw EtcdError.malformed("a number has more than 64 bits")
    }

    mutating func readField() throws -> Protobuf.Field {
        let tag = try readVarint()
        guard Protobuf.fieldNumbers.contains(tag >> 3) else { throw EtcdError.malformed("a field number is invalid") }
        let number = Int(tag >> 3)
        switch tag & 7 {
        case Protobuf.varintType: return Protobuf.Field(number: number, value: .varint(try readVarint()))
        case Protobuf.bytesType:
            let length = try readVarint()
            guard length <= readableBytes, let bytes = readSlice(length: Int(length)) else {
                throw EtcdError.malformed("it ends within field \(number)")
            }
            return Protobuf.Field(number: number, value: .bytes(bytes))
        default: throw EtcdError.malformed("field \(number) has wire type \(tag & 7), which etcd does not use")
        }
    }

    mutating func writeVarint(_ value: UInt64) {
        writeWithUnsafeMutableBytes(minimumWritableBytes: Protobuf.size(ofVarint: value)) { bytes in
            var rest = value
            var index = 0
            while rest >= 0x80 {
                bytes[index] = UInt8(truncatingIfNeeded: rest) | 0x80
                rest >>= 7
                index += 1
            }
            bytes[index] = UInt8(rest)
            return index + 1
        }
    }

    /// Writes nothing for zero.
    mutating func writeField(_ number: Int, varint value: UInt64) {
        if value == 0 { return }
        writeVarint(UInt64(number) << 3 | Protobuf.varintType)
        writeVarint(value)
    }

    /// Begins a byte string or a message. The caller writes its content.
    mutating func writeField(_ number: Int, length: Int) {
        writeVarint(UInt64(number) << 3 | Protobuf.bytesType)
        writeVarint(UInt64(length))
    }

    mutating func writeField(_ number: Int, bytes: [UInt8]) {
        writeField(number, length: bytes.count)
        writeBytes(bytes)
    }
}

extension EtcdError {
    /// gRPC prescribes the code.
    fileprivate static func malformed(_ reason: String) -> EtcdError {
        EtcdError(.internal, "gala: the message is not valid Protocol Buffers: \(reason)")
    }
}
