import Raft

@testable import KVStore

/// The transaction that a scenario's client runs once.
struct Plan: Hashable {
    var name: String
    /// Locked and read, one after the other, before everything else.
    var locks: [[UInt8]] = []
    /// Read at the start.
    var reads: [[UInt8]] = []
    /// Scanned at the start.
    var ranges: [KeyRange] = []
    /// Keys from `locks` and `reads` to which the client's name is appended, so that the value lists its writers.
    var appends: [[UInt8]] = []
    var checks: [TransactionDraft.Check] = []
    var changes: [TransactionDraft.Change] = []
    /// Whether the changes are the puts of several callers, which share one attempt.
    var isShared = false
    /// A single read of the latest version, instead of the above.
    var latest: [UInt8]?
    /// Whether that read also asks for the revision of the key's namespace.
    var asksRevision = false
    /// Begins after this client has its outcome.
    var after: Int?
    /// How often it retries under a new id after a rejection.
    var retries = 0
    /// Until when it may commit.
    var deadline = Timestamp(milliseconds: 1_000)
    /// Whether its primary prepares even without locks, and its intents are rows of their own even if they are small.
    /// Small worlds thus cover the paths of transactions that have locks or large parts.
    var takesLongPath = true

    /// True if it has no changes or checks, and so ends after reading.
    var isRead: Bool { latest != nil || (changes.isEmpty && checks.isEmpty && appends.isEmpty && locks.isEmpty) }

    /// The appended bytes.
    var mark: [UInt8] { Array(name.utf8) }

    init(_ name: String) { self.name = name }

    static func write(_ name: String, _ changes: TransactionDraft.Change...) -> Plan {
        var plan = Plan(name)
        plan.changes = changes
        return plan
    }

    /// - Parameter puts: In key order, and in one partition.
    static func shared(_ name: String, _ puts: TransactionDraft.Change...) -> Plan {
        var plan = Plan(name)
        plan.changes = puts
        plan.isShared = true
        return plan
    }

    static func append(_ name: String, to keys: String...) -> Plan {
        var plan = Plan(name)
        plan.reads = keys.map { key($0) }
        plan.appends = plan.reads
        return plan
    }

    static func lockAndAppend(_ name: String, to keys: String...) -> Plan {
        var plan = Plan(name)
        plan.locks = keys.map { key($0) }
        plan.appends = plan.locks
        return plan
    }

    static func latest(_ name: String, of text: String) -> Plan {
        var plan = Plan(name)
        plan.latest = key(text)
        return plan
    }

    static func revision(_ name: String, of text: String) -> Plan {
        var plan = latest(name, of: text)
        plan.asksRevision = true
        return plan
    }

    static func snapshot(_ name: String, of keys: String...) -> Plan {
        var plan = Plan(name)
        plan.reads = keys.map { key($0) }
        return plan
    }

    static func scan(_ name: String, from lower: String, upTo upper: String) -> Plan {
        var plan = Plan(name)
        plan.ranges = [KeyRange(key(lower), key(upper))]
        return plan
    }

    func reading(_ keys: String...) -> Plan {
        var plan = self
        plan.reads += keys.map { key($0) }
        return plan
    }

    func scanning(from lower: String, upTo upper: String) -> Plan {
        var plan = self
        plan.ranges.append(KeyRange(key(lower), key(upper)))
        return plan
    }

    func checking(_ text: String, _ condition: TransactionDraft.Condition) -> Plan {
        var plan = self
        plan.checks.append(TransactionDraft.Check(key: key(text), condition))
        return plan
    }

    func following(_ client: Int) -> Plan {
        var plan = self
        plan.after = client
        return plan
    }

    func retrying(_ times: Int = 1) -> Plan {
        var plan = self
        plan.retries = times
        return plan
    }
}

func key(_ text: String) -> [UInt8] { Array(text.utf8) }

func put(_ text: String, _ value: String) -> TransactionDraft.Change {
    TransactionDraft.Change(key: key(text), .put(Array(value.utf8)))
}

/// Gives a key that must be absent a value.
func insert(_ text: String, _ value: String) -> TransactionDraft.Change {
    TransactionDraft.Change(key: key(text), .insert(Array(value.utf8)))
}

func delete(_ text: String) -> TransactionDraft.Change { TransactionDraft.Change(key: key(text), .delete) }

/// Adds to a counter.
func add(_ delta: Int64, to text: String, floor: Int64? = nil, ceiling: Int64? = nil) -> TransactionDraft.Change {
    TransactionDraft.Change(key: key(text), .add(TransactionDraft.Addition(delta, floor: floor, ceiling: ceiling)))
}
