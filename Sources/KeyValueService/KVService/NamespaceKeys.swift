package import KVStore

/// Identifies a namespace. It is a timestamp, so it is never reused.
package struct NamespaceID: Hashable, Comparable, Sendable, CustomStringConvertible {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }

    package var createdAt: Timestamp { Timestamp(rawValue) }
    package var description: String { String(rawValue) }

    package static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}

/// The rows of one namespace. They are adjacent, so a small namespace commits in one log entry.
///
///     04 │ namespace │ 01 │ key                            the value or counter
///                    │ 02 │ name │ 00 │ slot               a holder of a lock, or a waiter: its lease and value
///                    │ 03 │ lease                          TTL and prefix; the version is that of the last renewal
///                    │ 03 │ lease │ 00                     the same once the lease is closed, with its last renewal
///                    │ 04 │ due │ key                      a key with a TTL
///                    │ 05 │ lease │ table │ rest           an attachment: a key or lock ends with the lease; a lock's slot
///                    │ 06 │ lease                          counter: the lease's attachments
///                    │ 07 │ key                            marks the version of a key as temporary; a TTL's due time
///                    │ 08 │ id │ 00 │ prefix               the outcome of a transaction
///                    │ 09                                  counter: the leases
///                    │ 16                                  the ``HistoryRecord``
///                    │ 17 │ hash of a range                a ``QuietRecord``
///                    │ 18                                  the ``LeaseAges``
///
/// Rows of tables 04, 05 and 07 apply only to the version that was written in the same commit, so a plain put or
/// deletion need not read or remove them. Watches follow tables 01 and 02, and expiry follows 03 and 04.
struct NamespaceKeys: Sendable {
    enum Table: UInt8, CaseIterable {
        case data = 1
        case locks, leases, expiries, attachments, attachmentCounts, marks, transactions, leaseCount
        case history = 16
        case quietRanges, leaseAges
    }

    /// The length of the part up to and including the table.
    static let headerBytes = 10

    private let root: [UInt8]

    init(_ id: NamespaceID) { root = [KeySpace.namespaces] + id.rawValue.bytes }

    var all: KeyRange { KeyRange(prefix: root) }
    var watched: KeyRange { KeyRange(key(.data), key(.leases)) }
    var expiring: KeyRange { KeyRange(key(.leases), key(.attachments)) }

    func key(_ table: Table, _ rest: some Sequence<UInt8> = EmptyCollection()) -> [UInt8] {
        var key = root
        key.append(table.rawValue)
        key.append(contentsOf: rest)
        return key
    }

    func key(_ table: Table, _ lease: LeaseID) -> [UInt8] { key(table, lease.rawValue.bytes) }

    func range(_ table: Table, prefix: [UInt8] = []) -> KeyRange { KeyRange(prefix: key(table, prefix)) }

    /// Adjacent to the open lease's key, so that closing commits in one partition.
    func closedLease(_ id: LeaseID) -> [UInt8] { key(.leases, id) + [0] }

    func key(of lease: Lease) -> [UInt8] { lease.isClosed ? closedLease(lease.id) : key(.leases, lease.id) }

    func queue(ofLock name: [UInt8]) -> KeyRange { range(.locks, prefix: name + [0]) }

    func attachments(of lease: LeaseID) -> KeyRange { range(.attachments, prefix: lease.rawValue.bytes) }

    func attachment(of row: [UInt8], to lease: LeaseID) -> [UInt8] {
        key(.attachments, lease.rawValue.bytes + row[root.count...])
    }

    /// Returns the row that an attachment or an expiry refers to.
    func target(of row: EntryPage.Entry) -> [UInt8] {
        let rest = row.key.dropFirst(Self.headerBytes + 8)
        return table(of: row.key) == .expiries ? key(.data, rest) : root + rest + VersionedValue(row.entry).bytes
    }

    /// Returns the mark of a key's row; nil for the row of a lock.
    func mark(of row: [UInt8]) -> [UInt8]? {
        table(of: row) == .data ? key(.marks, row[Self.headerBytes...]) : nil
    }

    /// Returns nil for a key of another namespace.
    func table(of row: [UInt8]) -> Table? {
        row.count > root.count && row.starts(with: root) ? Table(rawValue: row[root.count]) : nil
    }

    /// Returns the lease or due time that follows the table.
    static func number(in row: [UInt8]) -> UInt64 { UInt64(bytes: row.dropFirst(headerBytes).prefix(8)) }
}

extension UInt64 {
    /// Big-endian.
    var bytes: [UInt8] { withUnsafeBytes(of: bigEndian) { Array($0) } }

    init(bytes: ArraySlice<UInt8>) { self = bytes.reduce(0) { $0 << 8 | UInt64($1) } }
}

extension KeyRange {
    /// All keys with a prefix, whose first byte is below FF.
    init(prefix: [UInt8]) { self.init(prefix, KeyRange.end(ofPrefix: prefix) ?? prefix) }
}
