public import KVStore

extension Table {
    /// name → ``Effects/Setting``: cluster-wide operator settings, in the first bucket.
    package static let settings = Table(0x07)
}

/// A stored operator switch that controls whether call jobs (see ``JobHandler``) run. They send emails, text and push
/// messages and webhook requests, and call the payment gateway. Imports and reports also run as call jobs. A hold
/// also stops reconciliation, but not what a request sends itself, such as a payer's charge or an admin's test email.
///
/// A cluster that runs on a copy of the data must not contact users, because the original may still be running or may
/// already have done so. The switch therefore records the cluster it was set for. In a cluster with a different
/// `cluster.id`, all call jobs are held until an admin or an operator sets the switch to `run`. Held jobs wait and are
/// not lost.
public struct Effects: Sendable {
    private let services: Services
    private let cluster: String

    /// - Parameter cluster: The cluster's name, `cluster.id`.
    public init(_ services: Services, cluster: String) {
        self.services = services
        self.cluster = cluster
    }

    /// The position of the switch.
    public enum Mode: UInt64, Hashable, Sendable, CaseIterable {
        /// Outbound calls are made.
        case run = 1
        /// Outbound calls are held.
        case hold = 2

        /// The name used by operators.
        public var name: String { "\(self)" }
    }

    /// The stored state of the switch.
    public struct Setting: Record, Hashable {
        public var mode: Mode
        /// The cluster for which the switch was set.
        public var cluster: String
        /// The time of the last change, or nil if it was never changed.
        public var changedAt: Instant?
        /// The user who made the last change, or nil if it was not a user.
        public var changedBy: UserID?
        /// The reason for the last change.
        public var comment: String?
        /// Whether the data is a copy for which calls have not been released yet.
        var isCopy = false
        /// The time at which calls were released for a copy, or nil if the data never was one. The original cluster may
        /// have run the jobs that were due by then.
        package var copiedUntil: Instant?
        public var unknownFields = UnknownFields()

        init(_ mode: Mode, cluster: String) {
            self.mode = mode
            self.cluster = cluster
        }

        public init(from reader: inout RecordReader) throws(RecordError) {
            mode = try reader.choice(1)
            cluster = try reader.text(2)
            changedAt = try reader.instant(ifPresent: 3)
            changedBy = try reader.id(ifPresent: 4)
            comment = try reader.text(ifPresent: 5)
            isCopy = try reader.flag(ifPresent: 6) ?? false
            copiedUntil = try reader.instant(ifPresent: 7)
        }

        public func write(to writer: inout RecordWriter) {
            writer.choice(1, mode)
            writer.text(2, cluster)
            writer.instant(3, changedAt)
            writer.id(4, changedBy)
            writer.text(5, comment)
            writer.flag(6, isCopy ? true : nil)
            writer.instant(7, copiedUntil)
        }
    }

    package static let key = DomainKey(.settings, in: Bucket(0)).appending("effects")

    /// Returns the effective setting for this cluster. If none is stored, the mode is `run` and the version is zero.
    public func setting() async throws -> Stored<Setting> {
        try await setting(in: services.database.snapshot())
    }

    package func setting(in view: some RecordView) async throws(TransactionError) -> Stored<Setting> {
        guard let stored = try await view.record(Setting.self, at: Self.key) else {
            return Stored(Setting(.run, cluster: cluster), version: .zero)
        }
        guard stored.record.mode == .run, stored.record.cluster != cluster else { return stored }
        var setting = stored.record
        setting.mode = .hold
        setting.comment = "The data come from cluster \(setting.cluster)."
        return Stored(setting, version: stored.version)
    }

    /// Sets the switch. Nodes apply it within seconds, and calls in flight run to completion.
    ///
    /// - Parameter version: The version that the caller last read.
    /// - Throws: ``DomainError`` (`precondition-failed`) or ``TransactionError``.
    public func set(
        _ mode: Mode,
        _ comment: String?,
        ifVersion version: Timestamp,
        by user: UserID?
    ) async throws -> Stored<Setting> {
        let committed = try await services.database.transact { txn in
            guard try await setting(in: txn).version == version else { throw DomainError.stale }
            return try await write(mode, comment, by: user, in: txn)
        }
        return Stored(committed.value, version: committed.timestamp)
    }

    /// Returns whether the data is a copy for which no operator has released calls yet.
    package func isCopy(_ setting: Setting) -> Bool { setting.isCopy || setting.cluster != cluster }

    /// Stores a new mode. The mode `run` also releases a copy of the data.
    package func write(
        _ mode: Mode,
        _ comment: String?,
        by user: UserID?,
        in txn: Transaction
    ) async throws -> Setting {
        var setting = try await txn.record(Setting.self, at: Self.key)?.record ?? Setting(mode, cluster: cluster)
        let now = try await txn.now()
        let isCopy = isCopy(setting)
        if isCopy, mode == .run { setting.copiedUntil = now }
        setting.mode = mode
        setting.cluster = cluster
        setting.isCopy = isCopy && mode == .hold
        setting.changedAt = now
        setting.changedBy = user
        setting.comment = comment
        txn.put(setting, at: Self.key)
        return setting
    }

    // MARK: For nodes

    /// Returns whether calls may be made. The first check in a new cluster records the cluster's name.
    func areRunning() async throws -> Bool {
        let known = try await setting()
        guard known.version >= services.database.recoveredAt else {
            try await holdAfterRecovery()
            return false
        }
        guard known.version == .zero else { return known.record.mode == .run }
        return try await services.database.transact { txn in
            let known = try await setting(in: txn)
            if known.version == .zero { txn.put(known.record, at: Self.key) }
            return known.record.mode == .run
        }.value
    }

    /// Marks the data as a copy and holds calls, regardless of the current mode.
    package func hold(_ comment: String) async throws {
        _ = try await services.database.transact { txn in
            var setting = try await setting(in: txn).record
            if setting.isCopy { return }
            if setting.mode == .run { setting = try await write(.hold, comment, by: nil, in: txn) }
            setting.isCopy = true
            txn.put(setting, at: Self.key)
        }
    }

    /// Holds calls, unless the switch has been set since this node's last recovery from the loss of a majority. The
    /// data then counts as a copy, because the lost nodes may have run jobs that look due again. Also begins the
    /// ``RecoveryHold``.
    package func holdAfterRecovery() async throws {
        _ = try await services.database.transact { txn in
            try await RecoveryHold.begin(at: services.database.recoveredAt, in: txn)
            guard try await setting(in: txn).version < services.database.recoveredAt else { return }
            var setting = try await write(
                .hold,
                "The cluster has recovered from the loss of a majority.",
                by: nil,
                in: txn
            )
            setting.isCopy = true
            txn.put(setting, at: Self.key)
            try await txn.recordGap(since: nil)
        }
    }
}

/// A node's cache of the switch. It is refreshed once a second, and only while calls are due. No call is allowed on the
/// basis of a value that is more than two seconds old.
actor EffectsGate {
    private static let cacheLifetime = Duration.seconds(1)

    private let effects: Effects?
    /// True until this node has stored the hold that was requested at startup. It makes no calls before that.
    private(set) var mustHold: Bool
    private var known: (isOpen: Bool, at: Instant)?
    private var refreshesInFlight = 0
    private var isPaused = false

    /// - Parameter effects: Nil if calls are never held.
    init(_ effects: Effects?, mustHold: Bool) {
        self.effects = effects
        self.mustHold = effects != nil && mustHold
    }

    /// Whether calls were held at the last check.
    var isHeld: Bool { known?.isOpen == false }

    func setPaused(_ isPaused: Bool) {
        self.isPaused = isPaused
        known = nil
    }

    /// Returns whether calls may be made; false if the store cannot be read.
    func isOpen(_ now: Instant) async -> Bool {
        guard let effects else { return true }
        if isPaused, !mustHold { return false }
        if let known, known.at <= now {
            let age = now.duration(since: known.at)
            if age < Self.cacheLifetime { return known.isOpen }
            // Concurrent callers share one refresh, unless the cached value is too old to allow a call.
            if refreshesInFlight > 0, !known.isOpen || age < Self.cacheLifetime * 2 { return known.isOpen }
        }
        refreshesInFlight += 1
        defer { refreshesInFlight -= 1 }
        do {
            if mustHold { try await effects.hold("The node was started with --hold-effects.") }
            mustHold = false
            let isOpen = try await effects.areRunning()
            known = (isOpen, now)
            return isOpen
        } catch {
            return false
        }
    }
}
