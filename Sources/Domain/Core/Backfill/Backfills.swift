package import KVStore

/// Runs the backfills of some capabilities, a page at a time.
///
/// A step is safe to repeat, to interrupt and to run on several nodes at once: every stored cursor comes from a scan
/// that began after the state was written, so the worst effect of a race is repeated work.
package struct Backfills: Sendable {
    private struct Plan {
        let backfill: Backfill
        let scans: [BackfillScan]
        var isComplete = false
    }

    private let database: Database
    private var plans: [Plan]

    package init(_ database: Database, capabilities: [any Capability.Type]) {
        self.database = database
        let scans = capabilities.flatMap { capability in
            capability.tables.flatMap(\.declarations).flatMap(BackfillScan.ofIndexes) + capability.backfillScans
        }
        var seen: Set<Backfill> = []
        plans = scans.map(\.backfill).filter { seen.insert($0).inserted }.map { backfill in
            Plan(backfill: backfill, scans: scans.filter { $0.backfill == backfill })
        }
        precondition(Set(seen.map(\.name)).count == seen.count, "two backfills have the same name")
    }

    /// Advances each backfill that the feature level allows. Reads nothing once they are complete.
    ///
    /// - Returns: Whether they are complete.
    /// - Throws: ``BackfillError`` for the first that failed, after the others have had their step.
    package mutating func step(skipping names: [String] = []) async throws -> Bool {
        let allowed = plans.indices.filter {
            plans[$0].backfill.level <= database.level && !names.contains(plans[$0].backfill.name)
        }
        var failure: BackfillError?
        for number in allowed where !plans[number].isComplete {
            try Task.checkCancellation()
            do {
                plans[number] = try await advanced(plans[number])
            } catch {
                failure = failure ?? BackfillError(name: plans[number].backfill.name, cause: error)
            }
        }
        if let failure { throw failure }
        return allowed.allSatisfy { plans[$0].isComplete }
    }

    /// Steps until the backfills that the feature level allows are complete.
    package consuming func complete() async throws {
        while try await !step() {}
    }

    /// Returns whether all migrations are complete, in one read.
    package func areMigrationsComplete() async throws(TransactionError) -> Bool {
        let migrations = plans.map(\.backfill).filter(\.isMigration)
        let entries = try await database.snapshot().entries(at: migrations.map(\.stateKey))
        for (migration, entry) in zip(migrations, entries) where try migration.state(from: entry) != .readable {
            return false
        }
        return true
    }

    /// Whether this node leads the partition with the backfills' states. That selects one node for the migrations
    /// without a lease, for whose end the cluster would have to wait after every crash.
    package var isLeader: Bool { database.leads(DomainKey(.backfillStates, in: Bucket(0)).bytes) }

    package func statuses() async throws(TransactionError) -> [BackfillStatus] {
        let snapshot = try await database.snapshot()
        var statuses: [BackfillStatus] = []
        for plan in plans {
            let state = try await snapshot.state(of: plan.backfill)
            let progress = state == .writeOnly ? try await progress(of: plan, snapshot) : nil
            let percent = state == .readable ? 100 : progress?.percent(ofScans: plan.scans.count) ?? 0
            statuses.append(
                BackfillStatus(
                    backfill: plan.backfill,
                    state: state,
                    percent: percent,
                    rows: progress?.rows,
                    lastError: progress?.lastError
                )
            )
        }
        return statuses
    }

    private func advanced(_ known: Plan) async throws -> Plan {
        var plan = known
        let snapshot = try await database.snapshot()
        switch try await snapshot.state(of: plan.backfill) {
        // The scan needs a later snapshot, which has the commits of all writers that saw no state.
        case .disabled: try await start(plan, snapshot)
        case .writeOnly: try await scanPage(of: plan, snapshot)
        case .readable: plan.isComplete = true
        }
        return plan
    }

    private func start(_ plan: Plan, _ snapshot: Snapshot) async throws {
        for prerequisite in plan.scans.flatMap(\.prerequisites) {
            guard try await snapshot.state(of: prerequisite) == .readable else { return }
        }
        _ = try await database.transact { txn in
            guard try await txn.state(of: plan.backfill) == .disabled else { return }
            txn.put(plan.backfill.encodedState(isComplete: false), at: plan.backfill.stateKey.bytes)
        }
    }

    private func scanPage(of plan: Plan, _ snapshot: Snapshot) async throws {
        var progress = try await progress(of: plan, snapshot)
        guard progress.scan < plan.scans.count else { throw RecordError("the cursor is in an unknown scan") }
        var scan = TableScan(plan.scans[progress.scan].table, from: progress.cursor)
        let rows = try await scan.nextPage(in: snapshot)
        do {
            if !rows.isEmpty { try await plan.scans[progress.scan].visit(rows, snapshot, database) }
        } catch {
            let isTimeLate = error as? TransactionError == .timeIsLate
            progress.lastError = isTimeLate ? TransactionError.lateTimeAdvice : String("\(error)".prefix(500))
            try? await store(progress, of: plan)
            throw error
        }
        progress.cursor = scan.cursor
        progress.lastError = nil
        progress.rows += UInt64(rows.count)
        if scan.cursor == nil { progress.scan += 1 }
        try await store(progress, of: plan)
    }

    private func progress(of plan: Plan, _ snapshot: Snapshot) async throws(TransactionError) -> BackfillProgress {
        try await snapshot.record(at: plan.backfill.progressKey)?.record ?? BackfillProgress()
    }

    private func store(_ progress: BackfillProgress, of plan: Plan) async throws {
        let backfill = plan.backfill
        _ = try await database.transact { txn in
            guard try await txn.state(of: backfill) == .writeOnly else { return }
            if progress.scan == plan.scans.count {
                txn.put(backfill.encodedState(isComplete: true), at: backfill.stateKey.bytes)
                if try await txn.get(backfill.progressKey.bytes) != nil { txn.delete(backfill.progressKey) }
            } else {
                // A slower node must not move the cursor back.
                let stored = try await txn.record(BackfillProgress.self, at: backfill.progressKey)?.record
                if !progress.precedes(stored ?? progress) { txn.put(progress, at: backfill.progressKey) }
            }
        }
    }
}
