/// One key of a backup, as it is stored in files and sent between `galactl` and a node. Numbers are big-endian.
///
///     key length: 2 bytes │ key │ kind: 1 byte │ version: 8 bytes │ content
///
///     0 deleted    no content; only in incremental and continuous backups
///     1 bytes      length: 4 bytes │ value
///     2 counter    sum: 8 bytes
package struct BackupRow: Hashable, Sendable {
    package enum Content: Hashable, Sendable {
        case deleted
        case bytes(ArraySlice<UInt8>)
        case counter(Int64)
    }

    package let key: ArraySlice<UInt8>
    /// The timestamp of the key's last write; zero for a deletion.
    package let version: UInt64
    package let content: Content

    package init(key: ArraySlice<UInt8>, version: UInt64, _ content: Content) {
        precondition(1...Int(UInt16.max) ~= key.count, "a key has 1 to 65,535 bytes")
        self.key = key
        self.version = version
        self.content = content
    }

    /// The encoded size.
    package var sizeBytes: Int {
        switch content {
        case .deleted: 11 + key.count
        case .bytes(let value): 15 + key.count + value.count
        case .counter: 19 + key.count
        }
    }

    package func encode(into bytes: inout [UInt8]) {
        bytes.append(bigEndian: UInt16(key.count))
        bytes += key
        switch content {
        case .deleted:
            bytes.append(0)
            bytes.append(bigEndian: version)
        case .bytes(let value):
            bytes.append(1)
            bytes.append(bigEndian: version)
            bytes.append(bigEndian: UInt32(value.count))
            bytes += value
        case .counter(let sum):
            bytes.append(2)
            bytes.append(bigEndian: version)
            bytes.append(bigEndian: UInt64(bitPattern: sum))
        }
    }
}

/// Decodes rows one at a time, and checks that their keys ascend.
package struct BackupRowReader: Sendable {
    private var rest: ArraySlice<UInt8>
    private var lastKey: ArraySlice<UInt8> = []

    package init(_ bytes: ArraySlice<UInt8>) { rest = bytes }

    /// Returns the next row, or nil at the end.
    package mutating func next() throws(MalformedRows) -> BackupRow? {
        if rest.isEmpty { return nil }
        let key = try rest.take(Int(try rest.takeNumber(bytes: 2)))
        guard lastKey.lexicographicallyPrecedes(key) else { throw MalformedRows("the keys are out of order") }
        lastKey = key
        let kind = try rest.takeNumber(bytes: 1)
        let version = try rest.takeNumber(bytes: 8)
        let content: BackupRow.Content
        switch kind {
        case 0: content = .deleted
        case 1: content = .bytes(try rest.take(Int(try rest.takeNumber(bytes: 4))))
        case 2: content = .counter(Int64(bitPattern: try rest.takeNumber(bytes: 8)))
        default: throw MalformedRows("a row has the unknown kind \(kind)")
        }
        return BackupRow(key: key, version: version, content)
    }
}

/// A node's response to a request for rows.
///
///     length of the next page's first key, or 0 at the end: 2 bytes │ that key │ row …
package struct BackupPage: Sendable {
    /// The key at which the next page begins; nil after the last page.
    package let next: [UInt8]?
    package var rows: BackupRowReader

    package init(_ bytes: [UInt8]) throws(MalformedRows) {
        var rest = bytes[...]
        let key = try rest.take(Int(try rest.takeNumber(bytes: 2)))
        next = key.isEmpty ? nil : Array(key)
        rows = BackupRowReader(rest)
    }

    /// Returns the bytes that precede a page's rows.
    package static func header(next: [UInt8]?) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(bigEndian: UInt16(next?.count ?? 0))
        return bytes + (next ?? [])
    }
}

/// Bytes that are not a sequence of rows.
package struct MalformedRows: Error, Hashable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}

extension [UInt8] {
    mutating func append(bigEndian number: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: number.bigEndian) { append(contentsOf: $0) }
    }
}

extension ArraySlice<UInt8> {
    fileprivate mutating func take(_ length: Int) throws(MalformedRows) -> ArraySlice<UInt8> {
        guard length <= count else { throw MalformedRows("the last row is incomplete") }
        defer { self = dropFirst(length) }
        return prefix(length)
    }

    mutating func takeNumber(bytes: Int) throws(MalformedRows) -> UInt64 {
        try take(bytes).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
