import KVStore

/// Lets the calls of one kind share the commits that record their results.
///
/// While calls keep ending, the first caller of a partition waits briefly, and then commits for all callers that have
/// joined it. If that fails, each caller commits alone and gets its own error.
actor SharedCommits {
    private static let maxDelay = Duration.milliseconds(250)
    private static let delayStep = Duration.milliseconds(50)

    private struct Member {
        let reads: [[UInt8]]
        let body: @Sendable (Transaction) async throws -> any Sendable
    }

    private enum Outcome: Sendable {
        case committed(any Sendable, at: Timestamp)
        case unknown
        case notCommitted
    }

    private let services: Services
    private let permits: Int
    private let sleep: @Sendable (Duration) async throws -> Void
    /// The callers that have joined the first caller of each partition.
    private var joiners: [KeyRange: [(member: Member, reply: CheckedContinuation<Outcome, Never>)]] = [:]
    private var delay = SharedCommits.delayStep
    private var streak = JobStreak()

    /// - Parameter permits: The kind's limit of concurrent calls. A call keeps its permit while it waits, so the delay
    ///   shrinks if half of the permits are held by waiting calls.
    init(_ services: Services, permits: Int, sleep: @escaping @Sendable (Duration) async throws -> Void) {
        self.services = services
        self.permits = permits
        self.sleep = sleep
    }

    /// Runs a transaction for a job of a home, with the outcomes of `Database.transact`.
    ///
    /// - Parameters:
    ///   - reads: The keys that `body` usually reads.
    ///   - known: An earlier snapshot that has cached them. A caller that commits alone tries it first, which saves a
    ///     timestamp and a read unless one of those keys has changed.
    func transact<Value: Sendable>(
        at home: Home,
        reading reads: [[UInt8]] = [],
        knownAt known: Snapshot? = nil,
        _ body: @escaping @Sendable (Transaction) async throws -> Value
    ) async throws -> (value: Value, timestamp: Timestamp) {
        streak.add(1, at: services.now)
        switch await share(Member(reads: reads) { try await body($0) }, home) {
        case .committed(let value, let timestamp):
            guard let value = value as? Value else { preconditionFailure("each caller gets its own body's result") }
            return (value, timestamp)
        case .unknown: throw TransactionError.unknown
        case .notCommitted:
            let committed = try await ReadScope.run(on: services.database, from: known) {
                ReadScope.renew()
                return try await services.database.transact(body)
            }
            return (committed.value, committed.timestamp)
        }
    }

    private func share(_ member: Member, _ home: Home) async -> Outcome {
        guard streak.isLong(at: services.now),
            let partition = services.database.partitionRange(of: JobKeys.jobs(at: home).bytes)
        else { return .notCommitted }
        if joiners[partition] == nil { return await lead(member, partition) }
        return await withCheckedContinuation { joiners[partition, default: []].append((member, $0)) }
    }

    private func lead(_ member: Member, _ partition: KeyRange) async -> Outcome {
        joiners[partition] = []
        // A node that shuts down commits at once.
        try? await sleep(delay)
        let isCrowded = joiners.reduce(0) { $0 + 1 + $1.value.count } >= permits / 2
        delay = isCrowded ? delay / 2 : min(delay + min(delay + .milliseconds(1), Self.delayStep), Self.maxDelay)
        guard let joined = joiners.removeValue(forKey: partition), !joined.isEmpty else { return .notCommitted }
        let outcomes = await commit([member] + joined.map { $0.member })
        for (joiner, outcome) in zip(joined, outcomes.dropFirst()) { joiner.reply.resume(returning: outcome) }
        return outcomes[0]
    }

    private nonisolated func commit(_ members: [Member]) async -> [Outcome] {
        do {
            let committed = try await services.database.transact { txn in
                txn.expect(members.flatMap(\.reads))
                var values: [any Sendable] = []
                for member in members { values.append(try await member.body(txn)) }
                return values
            }
            return committed.value.map { .committed($0, at: committed.timestamp) }
        } catch TransactionError.unknown {
            return members.map { _ in .unknown }
        } catch {
            return members.map { _ in .notCommitted }
        }
    }
}
