import KVService
import KVStore

/// The keys that `key` and `range_end` name.
struct KeySpan {
    let key: [UInt8]
    /// Empty for one key, and a zero byte for all keys from ``key`` on.
    let end: [UInt8]

    var isOneKey: Bool { end.isEmpty }
    var isEmpty: Bool { !isOneKey && !contains(key) }

    var selection: KeySelection {
        isOneKey ? KeySelection(key: key) : KeySelection(start: key, end: end == [0] ? nil : isEmpty ? key : end)
    }

    func contains(_ other: [UInt8]) -> Bool {
        guard !isOneKey else { return other == key }
        return !other.lexicographicallyPrecedes(key) && (end == [0] || other.lexicographicallyPrecedes(end))
    }
}

extension KeySpan {
    init(_ message: inout Message) throws {
        self.init(key: try message.bytes(1, "key"), end: try message.bytes(2, "range_end"))
    }
}

struct RangeRequest {
    enum Order: String, Enumeration {
        case unspecified = "NONE"
        case ascending = "ASCEND"
        case descending = "DESCEND"
    }

    enum Target: String, Enumeration {
        case key = "KEY"
        case version = "VERSION"
        case creation = "CREATE"
        case modification = "MOD"
        case value = "VALUE"
    }

    let span: KeySpan
    /// `Int.max` without one.
    let limit: Int
    /// Nil for the present.
    let revision: Timestamp?
    let order: Order
    let target: Target
    let omitsValues: Bool
    let onlyCounts: Bool
    /// Zero does not restrict.
    private let created: (min: Int64, max: Int64)
    private let modified: (min: Int64, max: Int64)

    init(_ message: inout Message) throws {
        span = try KeySpan(&message)
        let limit = try message.integer(3, "limit")
        let revision = try message.integer(4, "revision")
        self.limit = limit > 0 ? Int(limit) : .max
        self.revision = revision > 0 ? Timestamp(UInt64(revision)) : nil
        order = try message.choice(5, "sort_order")
        target = try message.choice(6, "sort_target")
        omitsValues = try message.flag(8, "keys_only")
        onlyCounts = try message.flag(9, "count_only")
        created = (try message.integer(12, "min_create_revision"), try message.integer(13, "max_create_revision"))
        modified = (try message.integer(10, "min_mod_revision"), try message.integer(11, "max_mod_revision"))
        // It allows a stale answer, but clients watch from the revision in the header, which needs a snapshot.
        _ = try message.flag(7, "serializable")
    }

    /// - Parameter prefix: Its last byte must not be 0xFF.
    init(oldestKeyWithPrefix prefix: [UInt8]) {
        var end = prefix
        end[end.count - 1] += 1
        span = KeySpan(key: prefix, end: end)
        limit = 1
        revision = nil
        order = .ascending
        target = .creation
        omitsValues = false
        onlyCounts = false
        created = (0, 0)
        modified = (0, 0)
    }

    var content: RecordSource.Content { omitsValues || onlyCounts ? .metadata : .values }
    /// Whether it reads the present value of one key.
    var readsOneValue: Bool { span.isOneKey && revision == nil && content == .values }
    var isInKeyOrder: Bool { target == .key && order != .descending }
    var hasFilters: Bool { created != (0, 0) || modified != (0, 0) }

    func admits(_ record: KeyRecord, in transaction: Timestamp) -> Bool {
        func fits(_ timestamp: Timestamp, _ bounds: (min: Int64, max: Int64)) -> Bool {
            let revision = Int64(min(timestamp, transaction).rawValue)
            return revision >= bounds.min && (bounds.max == 0 || revision <= bounds.max)
        }
        return fits(record.created, created) && fits(record.modified, modified)
    }

    /// Keys that are equal by the target stay in the order of keys.
    func precedes(_ first: KeyRecord, _ second: KeyRecord) -> Bool {
        let (a, b) = order == .descending ? (second, first) : (first, second)
        return switch target {
        case .key: a.key.lexicographicallyPrecedes(b.key)
        case .version: a.writes < b.writes
        case .creation: a.created < b.created
        case .modification: a.modified < b.modified
        case .value: a.value.lexicographicallyPrecedes(b.value)
        }
    }
}

struct PutRequest {
    let key: [UInt8]
    let value: [UInt8]
    let lease: LeaseID?
    let returnsPrevious: Bool
    let keepsValue: Bool
    let keepsLease: Bool

    init(_ message: inout Message) throws {
        key = try message.bytes(1, "key")
        value = try message.bytes(2, "value")
        let lease = try message.integer(3, "lease")
        self.lease = lease == 0 ? nil : LeaseID(number: lease)
        returnsPrevious = try message.flag(4, "prev_kv")
        keepsValue = try message.flag(5, "ignore_value")
        keepsLease = try message.flag(6, "ignore_lease")
    }

    var isPlain: Bool { lease == nil && !returnsPrevious && !keepsValue && !keepsLease }

    func validate() throws {
        if key.isEmpty { throw EtcdError.emptyKey }
        if value.count > ServiceLimits.largeValueBytes { throw EtcdError.tooLarge }
        if keepsValue, !value.isEmpty { throw EtcdError.valueProvided }
        if keepsLease, lease != nil { throw EtcdError.leaseProvided }
    }
}

struct DeleteRequest {
    let span: KeySpan
    let returnsPrevious: Bool

    init(_ message: inout Message) throws {
        span = try KeySpan(&message)
        returnsPrevious = try message.flag(3, "prev_kv")
    }
}

extension LeaseID {
    /// A negative number names no lease.
    init(number: Int64) { self.init(rawValue: UInt64(bitPattern: number)) }
}
