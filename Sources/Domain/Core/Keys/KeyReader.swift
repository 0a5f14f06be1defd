/// Decodes the parts of a domain key in the order in which they were appended.
public struct KeyReader {
    public let bucket: Bucket
    public let table: Table
    private(set) var rest: ArraySlice<UInt8>

    /// Reads the header of a key.
    ///
    /// - Throws: ``RecordError`` if it is not a domain key.
    public init(_ key: [UInt8]) throws(RecordError) {
        guard key.count >= DomainKey.headerBytes, key[0] == DomainKey.space else {
            throw RecordError("not a domain key")
        }
        bucket = Bucket(UInt16(key[1]) << 8 | UInt16(key[2]))
        let isEscaped = key[3] == Table.escape && key.count >= DomainKey.headerBytes + 2
        let extendedNumber = isEscaped ? UInt16(key[4]) << 8 | UInt16(key[5]) : 0
        table = extendedNumber > 0 ? .extended(extendedNumber) : Table(key[3])
        rest = key[(DomainKey.headerBytes + (extendedNumber > 0 ? 2 : 0))...]
    }

    /// Whether all parts have been read.
    public var isAtEnd: Bool { rest.isEmpty }

    /// Reads a number.
    public mutating func number() throws(RecordError) -> UInt64 {
        guard rest.count >= 8 else { throw RecordError("a key ends within a number") }
        var number: UInt64 = 0
        for index in rest.startIndex..<rest.startIndex + 8 { number = number << 8 | UInt64(rest[index]) }
        rest.removeFirst(8)
        return number
    }

    /// Reads an inverted number.
    public mutating func newestFirst() throws(RecordError) -> UInt64 { ~(try number()) }

    /// Reads one byte.
    public mutating func byte() throws(RecordError) -> UInt8 {
        guard let byte = rest.popFirst() else { throw RecordError("a key ends before a part") }
        return byte
    }

    /// Reads a string.
    public mutating func text() throws(RecordError) -> String {
        var bytes: [UInt8] = []
        while let byte = rest.popFirst() {
            if byte != 0 {
                bytes.append(byte)
                continue
            }
            switch rest.popFirst() {
            case 0xFF: bytes.append(0)
            case 1:
                guard let text = String(validating: bytes, as: UTF8.self) else {
                    throw RecordError("a key's text is not UTF-8")
                }
                return text
            default: throw RecordError("a key's string has an invalid escape")
            }
        }
        throw RecordError("a key ends within a text")
    }
}

extension KeyReader {
    package mutating func currency() throws(RecordError) -> Currency {
        guard let currency = Currency(try text()) else { throw RecordError("a key holds an unknown currency") }
        return currency
    }
}
