package import KVStore

extension Table {
    static let backfillStates = Table.extended(1)
    static let backfillProgress = Table.extended(2)
}

/// Builds an index, or other derived rows, for the records that are older than it, while writers go on.
///
///     disabled ──▶ write-only ──▶ readable
///     no state     writers keep the rows up to date,      readers use them
///                  and a scan adds those of older records
///
/// A node learns of a new feature level late, and could skip an index after the scan has passed. Writers therefore
/// follow the stored state, which they read in their transaction until their node has seen it. The scan's cursor has
/// another key, so that progress conflicts with no writer.
package struct Backfill: Hashable, Sendable {
    package enum State: String, Hashable, Sendable, CaseIterable {
        case disabled
        case writeOnly = "write-only"
        case readable
    }

    /// The name is stored, so it must never change.
    package let name: String
    /// The feature level at which the backfill starts.
    package let level: FeatureLevel
    package let stateKey: DomainKey
    private let completionField: Int
    fileprivate let isWrittenFromLevel: Bool

    package init(_ name: String, since level: FeatureLevel) {
        precondition(level >= .declaredTables, "the table of states needs feature level 4")
        self.init(name, since: level, stateKey: DomainKey(.backfillStates, in: Bucket(0)).appending(name))
    }

    /// A backfill of an earlier release, whose nodes read the same state.
    ///
    /// - Parameters:
    ///   - completionField: The field of the state's record that says whether the backfill is complete.
    ///   - isWrittenFromLevel: Whether that release writes the rows as soon as it knows the level, even without a state.
    package init(
        _ name: String,
        since level: FeatureLevel,
        stateKey: DomainKey,
        completionField: Int = 2,
        isWrittenFromLevel: Bool = false
    ) {
        self.name = name
        self.level = level
        self.stateKey = stateKey
        self.completionField = completionField
        self.isWrittenFromLevel = isWrittenFromLevel
    }

    var progressKey: DomainKey { DomainKey(.backfillProgress, in: Bucket(0)).appending(name) }

    /// Decodes the entry at ``stateKey``. A missing entry means that the backfill has not started.
    package func state(from entry: StoredEntry?) throws(TransactionError) -> State {
        guard let entry else { return .disabled }
        let fields = try Stored<AnyRecord>(entry, at: stateKey.bytes).record.unknownFields.fields
        return fields.contains(field(isComplete: true)) ? .readable : .writeOnly
    }

    func encodedState(isComplete: Bool) -> [UInt8] { [RecordFormat.version] + field(isComplete: isComplete).bytes }

    private func field(isComplete: Bool) -> UnknownFields.Field {
        UnknownFields.Field(number: completionField, bytes: [UInt8(completionField << 1), isComplete ? 1 : 0])
    }

    private struct AnyRecord: Record {
        var unknownFields = UnknownFields()

        init(from reader: inout RecordReader) {}

        func write(to writer: inout RecordWriter) {}
    }
}

extension RecordView {
    package func state(of backfill: Backfill) async throws(TransactionError) -> Backfill.State {
        try backfill.state(from: await get(backfill.stateKey.bytes))
    }
}

extension Transaction {
    /// Whether this transaction must keep a backfill's rows up to date. If not, it commits only before the scan begins.
    package func maintains(_ backfill: Backfill) async throws(TransactionError) -> Bool {
        if backfill.isWrittenFromLevel, level >= backfill.level { return true }
        return try await exists(permanentKey: backfill.stateKey.bytes)
    }
}
