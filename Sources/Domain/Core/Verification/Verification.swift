public import KVStore

/// Scans one snapshot of all domain data and checks its invariants.
///
///     homes    0 … 15     16 … 31     32 … 47     48 … 63
///              lane ──▶   lane ──▶    lane ──▶    lane ──▶      concurrently, each with its own rules
///                 └──────────┴───────────┴───────────┴──▶ sums that span homes are merged and compared
///
/// A lane reads its keys once, in order. Only sums are kept in memory, and those of accounts only until the end of
/// their bucket. References between records are checked in both directions: those of indexes, transfers and donations
/// by a ``LinkChecksum``, the others by lookups, a page at a time. A side of a transfer can therefore be neither
/// missing nor duplicated, since it has only one possible key. Each capability adds its own rules. The main rules are:
///
/// - each row matches its table's declaration, each index is exact, and each record has its timers
/// - each account's balance is the sum of its history minus its pending debits, and is not below its floor
/// - for each currency, posted and pending debits each equal their credits, and all balances sum to zero
/// - each transfer has the two sides that its state requires, and each side has its transfer
/// - each donation has its transfers and appears in the histories of its donor and causes, and vice versa
/// - a cause's count equals the number of donations in its history
/// - each top-up's status matches its transfer, and a user's counters equal the sums of the top-ups they count
/// - each payment's status matches its purpose, each refund's matches its transfers, and refunds never exceed the
///   payment
/// - the amount that has left an event equals its refunded total
/// - each recorded request has the effect that it records
/// - an event accepts donations in all of its homes if and only if it is open, and has no funds in other homes
/// - no notification is duplicated, and each delivery has its notification
/// - held and sold places match the reservations and tickets, and do not exceed capacity
/// - each ticket belongs to a paid reservation, and each ticket sale has its tickets
/// - recurring donations have their timers, and each due date was charged at most once
public struct Verification: Sendable {
    /// More lanes would take the processors and the partitions' leaders away from users' requests.
    package static let laneCount = 4

    private let database: Database
    private let capabilities: [any Capability.Type]

    package init(_ database: Database, capabilities: [any Capability.Type]) {
        self.database = database
        self.capabilities = capabilities
    }

    /// Runs the verification. If the task is cancelled, throws ``TransactionError/stopping`` before the next read.
    ///
    /// - Parameter timestamp: The time to read at, or nil for now.
    public func run(at timestamp: Timestamp? = nil) async throws(TransactionError) -> VerificationReport {
        try await run(at: timestamp) { _ in }
    }

    /// How the links between the most numerous records are checked.
    package enum Pass: Int, Sendable {
        /// By a ``LinkChecksum``. Unless that is zero, the other pass follows.
        case checksum = 1
        case lookups
    }

    /// - Parameters:
    ///   - laneCount: From 1 to the number of homes. The count affects only the order of the breaches.
    ///   - firstPass: The pass to begin with. It does not affect the report.
    ///   - progress: Called after each page.
    package func run(
        at timestamp: Timestamp?,
        laneCount: Int = Verification.laneCount,
        firstPass: Pass = .checksum,
        progress: (VerificationProgress) -> Void
    ) async throws(TransactionError) -> VerificationReport {
        precondition(1...Home.count ~= laneCount, "a lane has at least one home")
        let snapshot = try await database.snapshot(at: timestamp)
        // After a failure the pin is left to expire, because the store may be unreachable or shutting down.
        var pin = SnapshotPin(snapshot)
        var pass = firstPass
        let catalog = TableCatalog(capabilities)
        let incomplete = try await Self.incompleteIndexes(of: catalog, snapshot)
        while true {
            let lanes = makeLanes(laneCount, for: pass, snapshot) { TableRule(catalog, incomplete: incomplete) }
            if let failure = await Self.scan(lanes, pass, &pin, progress: progress) { throw failure }
            if lanes.reduce(0, { $0 &+ ($1.links?.sum ?? 0) }) == 0 {
                await pin.release()
                return Self.report(of: lanes, at: snapshot.timestamp)
            }
            pass = .lookups
        }
    }

    private static func incompleteIndexes(
        of catalog: TableCatalog,
        _ snapshot: Snapshot
    ) async throws(TransactionError) -> Set<String> {
        let indexes = catalog.indexes.compactMap { index in index.backfill.map { (name: index.name, backfill: $0) } }
            .filter { !$0.backfill.isMigration }
        let states = try await Snapshot.retrying { () throws(TransactionError) in
            try await snapshot.entries(at: indexes.map(\.backfill.stateKey))
        }
        return Set(zip(indexes, states).filter { (try? $0.backfill.state(from: $1)) != .readable }.map(\.0.name))
    }

    private func makeLanes(
        _ count: Int,
        for pass: Pass,
        _ snapshot: Snapshot,
        tableRule: () -> TableRule
    ) -> [VerificationLane] {
        let requests = RequestRule(capabilities.flatMap { $0.requestSubjects })
        return (0..<count).map { number in
            VerificationLane(
                homes: (number * Home.count / count)..<((number + 1) * Home.count / count),
                rules: [requests] + capabilities.flatMap { $0.verificationRules() } + [tableRule()],
                links: pass == .checksum ? LinkChecksum() : nil,
                snapshot
            )
        }
    }

    /// Advances all lanes to their ends, or returns the first failure.
    private static func scan(
        _ lanes: [VerificationLane],
        _ pass: Pass,
        _ pin: inout SnapshotPin,
        progress: (VerificationProgress) -> Void
    ) async -> TransactionError? {
        await withTaskGroup(of: Step.self, returning: TransactionError?.self) { group in
            var parts = lanes.map { VerificationProgress.Part(of: $0) }
            for (number, lane) in lanes.enumerated() { group.addTask { await Step(of: lane, number: number) } }
            while let step = await group.next() {
                if let failure = step.failure {
                    group.cancelAll()
                    return failure
                }
                let number = step.laneNumber
                let lane = lanes[step.laneNumber]
                parts[number] = VerificationProgress.Part(of: lane)
                progress(VerificationProgress(of: parts, pass: pass.rawValue))
                await pin.keep()
                if !lane.isFinished { group.addTask { await Step(of: lane, number: number) } }
            }
            return nil
        }
    }

    /// The outcome of advancing a lane by one page.
    private struct Step: Sendable {
        let laneNumber: Int
        let failure: TransactionError?

        init(of lane: VerificationLane, number: Int) async {
            var failure: TransactionError?
            do throws(TransactionError) { try await lane.advance() } catch { failure = error }
            laneNumber = number
            self.failure = failure
        }
    }

    private static func report(of lanes: [VerificationLane], at timestamp: Timestamp) -> VerificationReport {
        var report = VerificationReport(at: timestamp)
        for lane in lanes { report.add(lane.report) }
        for (index, rule) in lanes[0].rules.enumerated() {
            guard let rule = rule as? any GlobalVerificationRule else { continue }
            rule.conclude(with: lanes.dropFirst().map { $0.rules[index] }, &report)
        }
        return report
    }

    package static func text(_ key: [UInt8]) -> String {
        "key " + key.map { String($0, radix: 16) }.joined(separator: " ")
    }
}
