package import KVStore

extension Table {
    package static let backfillStates = Table.extended(1)
    static let backfillProgress = Table.extended(2)
}

/// Builds an index, or other derived rows, for the records that are older than it, while writers go on.
///
///     disabled ──▶ write-only ──▶ readable
///     no state     writers keep the rows up to date,      readers use them
///                  and a scan adds those of older records
///
/// A backfill of a level up to `FeatureLevel.oldest` is a *migration*. A node completes all migrations before it
/// serves, so writers always keep their rows up to date, and readers always use them.
///
/// A backfill of a later level runs while the cluster serves. A node learns of that level late, and could skip an index
/// after the scan has passed. Writers therefore follow the stored state, which they read in their transaction until
/// their node has seen it. The scan's cursor has another key, so that progress conflicts with no writer.
///
/// A stored state is never deleted or rewritten once it is complete: other nodes read it, and its commit time decides
/// which gifts and invoices count as those of an earlier release.
///
/// Three more rules make the result exact:
///
/// - The scan uses snapshots from after the commit that starts the backfill, with which a writer that found no state
///   conflicts. It therefore sees every record that was written without entries.
/// - Each batch checks its records' versions. If a record has changed, each half of the batch is read and committed
///   again.
/// - A step is safe to repeat and to run on two nodes, because it skips the records whose entries exist.
///
/// A backfill is a maintenance task and not a job, because a job would delay the other jobs of its home, and would be
/// given up after twelve errors.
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

    package init(_ name: String, since level: FeatureLevel) {
        self.init(name, since: level, stateKey: DomainKey(.backfillStates, in: Bucket(0)).appending(name))
    }

    /// A backfill whose state an earlier release has stored outside the table of states.
    ///
    /// - Parameter completionField: The field of the state's record that says whether the backfill is complete.
    package init(_ name: String, since level: FeatureLevel, stateKey: DomainKey, completionField: Int = 2) {
        self.name = name
        self.level = level
        self.stateKey = stateKey
        self.completionField = completionField
    }

    /// Whether the backfill is complete before any node serves.
    package var isMigration: Bool { level <= .oldest }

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
        if backfill.isMigration { return true }
        return try await exists(permanentKey: backfill.stateKey.bytes)
    }
}
