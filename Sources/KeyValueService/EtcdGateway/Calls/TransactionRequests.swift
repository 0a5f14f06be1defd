import DomainAPIKeys
import KVService
import KVStore

struct Comparison {
    enum Relation: String, Enumeration {
        case equal = "EQUAL"
        case greater = "GREATER"
        case less = "LESS"
        case notEqual = "NOT_EQUAL"
    }

    enum Target: String, Enumeration {
        case version = "VERSION"
        case creation = "CREATE"
        case modification = "MOD"
        case value = "VALUE"
        case lease = "LEASE"

        /// The field with the operand.
        var field: (number: Int, name: String) {
            switch self {
            case .version: (4, "version")
            case .creation: (5, "create_revision")
            case .modification: (6, "mod_revision")
            case .value: (7, "value")
            case .lease: (8, "lease")
            }
        }
    }

    let span: KeySpan
    private let relation: Relation
    private let target: Target
    private var number: Int64 = 0
    private var value: [UInt8] = []

    init(_ message: inout Message) throws {
        span = KeySpan(key: try message.bytes(3, "key"), end: try message.bytes(64, "range_end"))
        relation = try message.choice(1, "result")
        target = try message.choice(2, "target")
        for other in Target.allCases where other != target && message.has(other.field.number, other.field.name) {
            throw EtcdError.invalid(other.field.name, "needs the target \(other.rawValue)")
        }
        if target == .value {
            value = try message.bytes(target.field.number, target.field.name)
        } else {
            number = try message.integer(target.field.number, target.field.name)
        }
    }

    var content: RecordSource.Content { target == .value ? .values : .metadata }

    /// Returns the same comparison as a condition that the store can check at a commit, if there is one.
    func condition(on key: [UInt8]) -> TransactionDraft.Condition? {
        guard span.isOneKey, span.key == key, relation == .equal else { return nil }
        switch (target, number) {
        case (.version, 0), (.creation, 0), (.modification, 0): return .isAbsent
        case (.modification, 1...): return .hasVersion(Timestamp(UInt64(number)))
        default: return nil
        }
    }

    /// - Parameter record: Nil if the span has no key. All its numbers are then zero, and it has no value to compare.
    func holds(for record: KeyRecord?) -> Bool {
        let found: Int64
        switch target {
        case .version: found = record?.writes ?? 0
        case .creation: found = Int64(record?.created.rawValue ?? 0)
        case .modification: found = Int64(record?.modified.rawValue ?? 0)
        case .lease: found = Int64(record?.lease?.rawValue ?? 0)
        case .value:
            guard let record else { return false }
            return holds(isEqual: record.value == value, isLess: record.value.lexicographicallyPrecedes(value))
        }
        return holds(isEqual: found == number, isLess: found < number)
    }

    private func holds(isEqual: Bool, isLess: Bool) -> Bool {
        switch relation {
        case .equal: isEqual
        case .notEqual: !isEqual
        case .less: isLess
        case .greater: !isLess && !isEqual
        }
    }
}

/// A transaction: the comparisons choose one of two lists of steps.
struct Conditional: Sendable {
    let comparisons: [Comparison]
    let success: [Step]
    let failure: [Step]

    init(_ message: inout Message) throws {
        comparisons = try message.messages(1, "compare") { try Comparison(&$0) }
        success = try message.messages(2, "success") { try Step(&$0) }
        failure = try message.messages(3, "failure") { try Step(&$0) }
    }
}

/// A call on keys, alone or in a transaction.
///
/// It and ``Conditional`` contain each other, so a debug build would not infer that they are `Sendable`.
enum Step: Sendable {
    case range(RangeRequest)
    case put(PutRequest)
    case delete(DeleteRequest)
    case conditional(Conditional)
    /// An element of a transaction without a request.
    case missing

    /// At any depth of a transaction, because checking it for duplicate keys takes quadratic time.
    private static let maxOperations = 1_000

    init(_ message: inout Message) throws {
        try message.checkAtMostOne(of: "request_range, request_put, request_delete_range, request_txn")
        let steps = [
            try message.message(1, "request_range") { Step.range(try RangeRequest(&$0)) },
            try message.message(2, "request_put") { Step.put(try PutRequest(&$0)) },
            try message.message(3, "request_delete_range") { Step.delete(try DeleteRequest(&$0)) },
            try message.message(4, "request_txn") { Step.conditional(try Conditional(&$0)) },
        ]
        self = steps.compactMap { $0 }.first ?? .missing
    }

    /// Decodes the request of a call. Returns nil unless it is a call on keys.
    init?(_ call: EtcdAPI.Call, _ body: Body) throws {
        switch call.endpoint {
        case .range: self = .range(try body.read { try RangeRequest(&$0) })
        case .put: self = .put(try body.read { try PutRequest(&$0) })
        case .deleteRange: self = .delete(try body.read { try DeleteRequest(&$0) })
        case .transaction: self = .conditional(try body.read { try Conditional(&$0) })
        default: return nil
        }
    }

    /// The scopes that the caller's API key must have.
    var scopes: [APIKeyScope] {
        switch (reads, writes) {
        case (true, true): [.read, .write]
        case (true, false): [.read]
        case (false, true): [.write]
        case (false, false): []
        }
    }

    /// Whether the response tells anything about the keys' contents.
    var reads: Bool {
        switch self {
        case .range, .missing: true
        case .put(let put): put.returnsPrevious
        case .delete(let delete): delete.returnsPrevious
        case .conditional(let txn): !txn.comparisons.isEmpty || (txn.success + txn.failure).contains(where: \.reads)
        }
    }

    var writes: Bool {
        switch self {
        case .range, .missing: false
        case .put, .delete: true
        case .conditional(let txn): (txn.success + txn.failure).contains(where: \.writes)
        }
    }

    /// The most values that the step reads at a time; `.max` if it may scan them.
    var maxValuesRead: Int {
        switch self {
        case .put, .missing: 1
        case .range(let range): range.span.isOneKey ? 1 : .max
        case .delete(let delete): delete.span.isOneKey ? 1 : .max
        case .conditional(let txn):
            txn.comparisons.allSatisfy(\.span.isOneKey)
                ? (txn.success + txn.failure).map(\.maxValuesRead).max() ?? 1 : .max
        }
    }

    /// The one key whose present state the step reads, and the lease that it is put with.
    var singleKey: (key: [UInt8], lease: LeaseID?)? {
        switch self {
        case .put(let put): (put.key, put.lease)
        case .range(let range) where range.span.isOneKey && range.revision == nil: (range.span.key, nil)
        case .delete(let delete) where delete.span.isOneKey: (delete.span.key, nil)
        default: nil
        }
    }

    /// Stands for the keys that the step may write.
    var firstWrittenKey: [UInt8]? {
        switch self {
        case .range, .missing: nil
        case .put(let put): put.key
        case .delete(let delete): delete.span.key
        case .conditional(let txn): (txn.success + txn.failure).lazy.compactMap(\.firstWrittenKey).first
        }
    }

    /// Checks all branches, whether or not they will run.
    func validate() throws {
        // The size includes the transaction itself.
        guard size - 1 <= Self.maxOperations else { throw EtcdError.tooManyOperations }
        try validateRequests()
        if hasSeveralStepsInABranch { _ = try written() }
    }

    private var hasSeveralStepsInABranch: Bool {
        guard case .conditional(let txn) = self else { return false }
        func hasSeveral(_ steps: [Step]) -> Bool { steps.count > 1 || steps.contains { $0.hasSeveralStepsInABranch } }
        return hasSeveral(txn.success) || hasSeveral(txn.failure)
    }

    private func validateRequests() throws {
        switch self {
        case .range(let range): if range.span.key.isEmpty { throw EtcdError.emptyKey }
        case .delete(let delete): if delete.span.key.isEmpty { throw EtcdError.emptyKey }
        case .put(let put): try put.validate()
        case .missing: throw EtcdError.keyNotFound
        case .conditional(let txn):
            if txn.comparisons.contains(where: { $0.span.key.isEmpty }) { throw EtcdError.emptyKey }
            for step in txn.success + txn.failure { try step.validateRequests() }
        }
    }

    private typealias Written = (puts: Set<[UInt8]>, deletions: [KeySpan])

    /// Returns what the step may write.
    ///
    /// - Throws: If it may put a key that it also puts or deletes elsewhere. One commit has one version of a key.
    private func written() throws -> Written {
        switch self {
        case .range, .missing: return ([], [])
        case .put(let put): return ([put.key], [])
        case .delete(let delete): return ([], [delete.span])
        case .conditional(let txn):
            let success = try Self.written(by: txn.success)
            let failure = try Self.written(by: txn.failure)
            return (success.puts.union(failure.puts), success.deletions + failure.deletions)
        }
    }

    private static func written(by steps: [Step]) throws -> Written {
        func deletes(_ a: Written, keysOf b: Written) -> Bool {
            a.deletions.contains { b.puts.contains(where: $0.contains) }
        }
        var all: Written = ([], [])
        for step in steps {
            let next = try step.written()
            guard all.puts.isDisjoint(with: next.puts), !deletes(all, keysOf: next), !deletes(next, keysOf: all) else {
                throw EtcdError.duplicateKey
            }
            all.puts.formUnion(next.puts)
            all.deletions += next.deletions
        }
        return all
    }

    /// The number of steps and comparisons, at any depth.
    var size: Int {
        guard case .conditional(let txn) = self else { return 1 }
        return (txn.success + txn.failure).reduce(1 + txn.comparisons.count) { $0 + $1.size }
    }
}
