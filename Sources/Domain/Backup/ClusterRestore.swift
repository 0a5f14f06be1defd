import DomainAccounts
package import DomainCore
package import KVStore

/// Fills a new cluster from a backup. Every step can be repeated, on any node.
///
/// Nothing else may use the store until ``RestoreState/isOpen``: the keys arrive in no transactional order, and with
/// versions in the past. Keys do not depend on the partition layout, because ids name homes; counters arrive as sums;
/// leases have expired by the end; timers are jobs, which run when they are due.
package struct ClusterRestore: Sendable {
    /// An id carries a time within its node's lease, which ends up to a minute after the node last reached its cluster.
    /// The old cluster's ids are therefore older than the new one's if that waits as long.
    package static let idMargin = Duration.seconds(60)

    private let services: Services
    private let cluster: String
    private var database: Database { services.database }

    /// - Parameter cluster: This cluster's `cluster.id`.
    package init(_ services: Services, cluster: String) {
        self.services = services
        self.cluster = cluster
    }

    package func state() async throws(TransactionError) -> RestoreState {
        try await Self.state(in: database.snapshot())
    }

    private static func state(in view: some RecordView) async throws(TransactionError) -> RestoreState {
        try await view.record(RestoreState.self, at: RestoreState.key)?.record ?? RestoreState(.unused)
    }

    /// Returns the state to a node that is starting. In a new cluster, the first node to ask decides for all.
    ///
    /// - Parameter expectsRestore: Whether the node was started with `--restore`.
    package func join(expectsRestore: Bool) async throws -> RestoreState {
        try await database.transact { txn in
            if let known = try await txn.record(RestoreState.self, at: RestoreState.key) { return known.record }
            let first = try await txn.scan(KeySpace.everything, limit: 1)
            guard first.entries.isEmpty, first.next == nil else { return RestoreState(.unused) }
            let state = RestoreState(expectsRestore ? .waiting : .unused)
            txn.put(state, at: RestoreState.key)
            return state
        }.value
    }

    /// Chooses the backup, or returns the progress if it has been chosen before.
    ///
    /// - Parameter level: The feature level of the backup's data.
    package func begin(_ source: RestoreState.Source, level: UInt32) async throws -> RestoreState {
        try await database.transact { txn in
            var state = try await Self.state(in: txn)
            if state.source == source { return state }
            let now = try await txn.startTimestamp()
            if let refusal = refusal(of: source, level: level, state, at: now) { throw refusal }
            state.phase = .loading
            state.source = source
            state.opensAt = now.instant.advanced(by: Self.idMargin)
            txn.put(state, at: RestoreState.key)
            return state
        }.value
    }

    /// Makes cluster time step past a backup from the future, unless the backup is refused for another reason.
    ///
    /// The cluster holds no data yet, so nothing expires. It then has the time that the lost one had, and falls back to
    /// the nodes' clocks as that one did.
    package func advanceClock(past source: RestoreState.Source, level: UInt32) async throws {
        let snapshot = try await database.snapshot()
        guard source.timestamp >= snapshot.timestamp else { return }
        let state = try await Self.state(in: snapshot)
        if let refusal = refusal(of: source, level: level, state, at: .max) { throw refusal }
        switch try await database.stepTime(past: source.timestamp) {
        case .done: return
        case .refused(let reason), .notFound(let reason):
            throw Self.refusal("The backup is from \(source.timestamp.instant), but \(reason).")
        case .noLeader: throw TransactionError.noLeader
        case .unfinished: throw TransactionError.unknown
        }
    }

    /// Loads consecutive entries of the backup.
    ///
    /// - Parameters:
    ///   - offset: The number of the backup's keys before them.
    ///   - confirmed: Lets calls overlap. It is the number of keys, counted from the first, whose calls have returned,
    ///     and only these are recorded as loaded.
    package func load(
        _ entries: [EntryPage.Entry],
        at offset: UInt64,
        of timestamp: Timestamp,
        confirmed: UInt64? = nil
    ) async throws {
        let snapshot = try await database.snapshot()
        let state = try await Self.state(in: snapshot)
        let end = offset + UInt64(entries.count)
        guard let source = state.source, source.timestamp == timestamp else { throw Self.notBegun }
        guard confirmed.map({ $0 <= offset }) ?? (offset <= state.loaded), end <= source.keys else {
            throw Self.incomplete(state)
        }
        guard end > state.loaded else { return }
        do {
            let wanted = entries.filter { Self.isRestored($0.key) }
            try await database.restore(wanted, from: timestamp, start: snapshot.timestamp)
        } catch TransactionError.refused(_, let key) {
            throw Self.refusal("The cluster holds other data at \(Verification.text(key)). \(Self.startAgain)")
        }
        let loaded = confirmed ?? end
        guard loaded > state.loaded else { return }
        _ = try await database.transact { txn in
            var state = try await Self.state(in: txn)
            guard loaded > state.loaded else { return }
            state.loaded = loaded
            txn.put(state, at: RestoreState.key)
        }
    }

    /// Opens the cluster, with its effects held. Before ``RestoreState/opensAt`` it changes nothing: call it again.
    package func finish() async throws -> RestoreState {
        try await database.transact { txn in
            var state = try await Self.state(in: txn)
            guard let source = state.source, let opensAt = state.opensAt else { throw Self.notBegun }
            guard state.loaded == source.keys else { throw Self.incomplete(state) }
            guard state.phase == .loading, try await txn.now() >= opensAt else { return state }
            // The switch recognizes a copy by the cluster that set it last, and the backup may lack that record.
            for name in [source.cluster, cluster] {
                let comment = "The data were restored from a backup of cluster \(source.cluster)."
                _ = try await Effects(services, cluster: name).write(.hold, comment, by: nil, in: txn)
            }
            if try await txn.get(CarryOver.marker.bytes) == nil {
                try await txn.recordGap(since: source.timestamp.instant)
            } else {
                txn.delete(CarryOver.marker)
            }
            state.phase = .complete
            txn.put(state, at: RestoreState.key)
            return state
        }.value
    }

    /// Returns whether a key is loaded. Sessions and password resets are left out, because they may have been ended or
    /// used after the backup. So are the old cluster's ``RestoreState`` and ``LatestBackup``. API keys and passwords
    /// are loaded, so those that were revoked or changed after the backup work again.
    private static func isRestored(_ key: [UInt8]) -> Bool {
        guard key.first == DomainKey.space, let table = (try? KeyReader(key))?.table else { return true }
        if table == .settings { return key != RestoreState.key.bytes && key != LatestBackup.key.bytes }
        return table != .sessions && table != .passwordResets && table != .resetsOfUsers
    }

    // MARK: Refusals

    private static let startAgain = "Start all nodes on empty data directories with --bootstrap --restore."
    private static let notBegun = refusal("No restore of this backup has begun.")

    private static func refusal(_ detail: String) -> DomainError { DomainError(.conflict, "restore-refused", detail) }

    private static func incomplete(_ state: RestoreState) -> DomainError {
        refusal("\(state.loaded) of the backup's \(state.source?.keys ?? 0) keys are loaded.")
    }

    private func refusal(
        of source: RestoreState.Source,
        level: UInt32,
        _ state: RestoreState,
        at now: Timestamp
    ) -> DomainError? {
        if let other = state.source {
            let name = "the backup of cluster \(other.cluster) from \(other.timestamp.instant)"
            return Self.refusal("This cluster already holds \(name). \(Self.startAgain)")
        }
        if state.phase != .waiting { return Self.refusal("This cluster is in use. \(Self.startAgain)") }
        if source.cluster == cluster {
            return Self.refusal("The backup is of cluster \(cluster), so the new cluster needs another cluster.id.")
        }
        if level > database.level.rawValue {
            let levels = "The backup has feature level \(level), and this cluster \(database.level)."
            return Self.refusal("\(levels) Restore it with a newer release.")
        }
        if source.timestamp >= now {
            let times = "The backup is from \(source.timestamp.instant), but this cluster's time is \(now.instant)."
            let remedy = "Correct the clocks, and restart all nodes together. If they are right, add --advance-clock."
            return Self.refusal("\(times) \(remedy)")
        }
        return nil
    }
}
