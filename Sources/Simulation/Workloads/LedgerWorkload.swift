import KVStore

/// Transfers, withdrawals and refills of amounts, using every way in which the store can change a number:
///
/// - *accounts*: counters, with transfers by bounded addition, either blind or after a read;
/// - *purses*: numbers stored as bytes, with transfers by read-modify-write;
/// - *stocks*: a few hot counters that all clients drain, and that are refilled up to a ceiling.
///
/// Invariants: the sums of accounts and of purses are constant in every snapshot, no amount leaves its bounds, and
/// every refusal for a bound is justified.
final class LedgerWorkload: TransactionWorkload {
    let name = "ledger"
    private var ledger = Ledger()
    private let accounts: [Account]
    private let purses: [Account]
    private let stocks: [Account]
    /// The seeded weight of each kind of transaction.
    private let weights: [(kind: Kind, weight: Int)]
    private let markedPercent: Int
    /// The number of clients that only read. If there are any, the others only transfer, and so go on while reads wait.
    /// Otherwise all clients soon wait for the first stalled transaction, and there is seldom a second one.
    private let auditors: Int
    /// Timestamps that clients have seen, used for historical reads.
    private var known: [Timestamp] = []
    private static let opening: Int64 = 100
    private static let stockCeiling: Int64 = 40

    private struct Account {
        let name: String
        let key: [UInt8]

        init(_ kind: String, _ number: Int) {
            name = "\(kind)\(number)"
            key = TransactionKeys.key(name)
        }
    }

    private enum Kind: CaseIterable {
        case transfer
        case readTransfer
        case purseTransfer
        case take
        case fill
        case snapshot
        case historicalRead
    }

    init(_ chance: inout Chance, accounts count: ClosedRange<Int>, auditors: Int) {
        self.auditors = auditors
        accounts = (0..<chance.from(count)).map { Account("account", $0) }
        purses = (0..<chance.from(2...5)).map { Account("purse", $0) }
        stocks = (0..<chance.from(1...3)).map { Account("stock", $0) }
        var weights: [(kind: Kind, weight: Int)] = []
        for kind in Kind.allCases { weights.append((kind, chance.pick([0, 1, 3, 6]))) }
        weights.append((.snapshot, 2))
        weights.append((chance.pick(Kind.allCases), 4))
        self.weights = weights
        markedPercent = chance.pick([0, 50, 100])
        for stock in stocks { ledger.bounds.append(.init(stock.name, 0...Self.stockCeiling)) }
        for target in accounts + purses { ledger.bounds.append(.init(target.name, 0...Int64.max)) }
        ledger.conserved = [accounts.map(\.name), purses.map(\.name)]
    }

    // MARK: Jobs

    func opening() -> [TransactionJob] {
        let postings =
            (accounts + purses).map { Ledger.Posting($0.name, Self.opening) }
            + stocks.map { Ledger.Posting($0.name, Self.stockCeiling / 2) }
        var changes = accounts.map {
            TransactionDraft.Change(key: $0.key, .add(.init(Self.opening)))
        }
        changes += purses.map { TransactionDraft.Change(key: $0.key, .put(Array("\(Self.opening)".utf8))) }
        changes += stocks.map { TransactionDraft.Change(key: $0.key, .add(.init(Self.stockCeiling / 2))) }
        let plan = TransactionPlan(mode: .change, isMarked: true, timeout: .seconds(600)) { _ in
            TransactionDraft(changes: changes)
        }
        return [job(plan) { _ in postings }]
    }

    func next(_ chance: inout Chance) -> TransactionJob {
        var drawn = chance.below(weights.reduce(0) { $0 + $1.weight })
        var kind = Kind.snapshot
        for candidate in weights {
            if drawn < candidate.weight {
                kind = candidate.kind
                break
            }
            drawn -= candidate.weight
        }
        switch kind {
        case .transfer: return transfer(&chance)
        case .readTransfer: return readTransfer(&chance)
        case .purseTransfer: return purseTransfer(&chance)
        case .take: return take(&chance)
        case .fill: return fill(&chance)
        case .snapshot: return snapshot(&chance, .snapshot, timeout(&chance))
        case .historicalRead:
            return snapshot(&chance, known.isEmpty ? .snapshot : .historicalRead(chance.pick(known)), timeout(&chance))
        }
    }

    func next(_ chance: inout Chance, for client: Int) -> TransactionJob {
        guard auditors > 0 else { return next(&chance) }
        return client < auditors ? snapshot(&chance, .snapshot, timeout(&chance)) : transfer(&chance)
    }

    func closing(_ chance: inout Chance) -> [TransactionJob] {
        let timeout = Duration.seconds(60)
        var jobs = [snapshot(&chance, .snapshot, timeout), snapshot(&chance, .snapshot, timeout)]
        for _ in 0..<4 where !known.isEmpty {
            jobs.append(snapshot(&chance, .historicalRead(chance.pick(known)), timeout))
        }
        return jobs
    }

    func findings() -> [String] { LedgerAudit(of: ledger).findings }

    private func timeout(_ chance: inout Chance) -> Duration { .milliseconds(chance.from(300...4000)) }

    /// Transfers from one account to one or two others, using only additions.
    private func transfer(_ chance: inout Chance) -> TransactionJob {
        let targets = some(accounts, chance.from(2...3), &chance)
        let amount = Int64(chance.from(1...60))
        var postings = [Ledger.Posting(targets[0].name, -amount * Int64(targets.count - 1), floor: 0)]
        postings += targets.dropFirst().map { Ledger.Posting($0.name, amount) }
        let changes = additions(targets, postings)
        let plan = plan(&chance) { _ in TransactionDraft(changes: changes) }
        return job(plan) { _ in postings }
    }

    /// Reads two accounts and transfers a share of the first one's balance.
    private func readTransfer(_ chance: inout Chance) -> TransactionJob {
        let targets = some(accounts, 2, &chance)
        let share = Int64(chance.from(2...4))
        let postings = { (view: TransactionView) -> [Ledger.Posting] in
            let from = view.entries[0]?.number ?? 0
            let to = view.entries[1]?.number ?? 0
            let amount = from / share
            return [
                Ledger.Posting(targets[0].name, -amount, seen: from, floor: 0),
                Ledger.Posting(targets[1].name, amount, seen: to),
            ]
        }
        let plan = plan(&chance, reads: targets.map(\.key)) { [self] view in
            let wanted = postings(view)
            return wanted[0].delta == 0 ? nil : TransactionDraft(changes: additions(targets, wanted))
        }
        return job(plan, postings)
    }

    private func purseTransfer(_ chance: inout Chance) -> TransactionJob {
        let targets = some(purses, 2, &chance)
        let amount = Int64(chance.from(1...70))
        let plan = plan(&chance, reads: targets.map(\.key)) { view in
            guard let from = view.entries[0]?.number, let to = view.entries[1]?.number, from >= amount else {
                return nil
            }
            return TransactionDraft(changes: [
                .init(key: targets[0].key, .put(Array("\(from - amount)".utf8))),
                .init(key: targets[1].key, .put(Array("\(to + amount)".utf8))),
            ])
        }
        return job(plan) { view in
            [
                Ledger.Posting(targets[0].name, -amount, seen: view.entries[0]?.number),
                Ledger.Posting(targets[1].name, amount, seen: view.entries[1]?.number),
            ]
        }
    }

    private func take(_ chance: inout Chance) -> TransactionJob {
        let targets = some(stocks, chance.from(1...2), &chance)
        let postings = targets.map { Ledger.Posting($0.name, -Int64(chance.from(1...9)), floor: 0) }
        let changes = additions(targets, postings)
        let plan = plan(&chance) { _ in TransactionDraft(changes: changes) }
        return job(plan) { _ in postings }
    }

    private func fill(_ chance: inout Chance) -> TransactionJob {
        let targets = some(stocks, chance.from(1...2), &chance)
        let postings = targets.map {
            Ledger.Posting($0.name, Int64(chance.from(1...12)), ceiling: Self.stockCeiling)
        }
        let changes = additions(targets, postings)
        let plan = plan(&chance) { _ in TransactionDraft(changes: changes) }
        return job(plan) { _ in postings }
    }

    private func additions(_ targets: [Account], _ postings: [Ledger.Posting]) -> [TransactionDraft.Change] {
        zip(targets, postings).map { target, posting in
            .init(key: target.key, .add(.init(posting.delta, floor: posting.floor, ceiling: posting.ceiling)))
        }
    }

    private func plan(
        _ chance: inout Chance,
        reads: [[UInt8]] = [],
        _ change: @escaping (TransactionView) -> TransactionDraft?
    ) -> TransactionPlan {
        let isMarked = chance.percent(markedPercent)
        return TransactionPlan(
            mode: .change,
            reads: reads,
            isMarked: isMarked,
            timeout: timeout(&chance),
            change: change
        )
    }

    private func some(_ targets: [Account], _ count: Int, _ chance: inout Chance) -> [Account] {
        var left = targets
        return (0..<min(count, targets.count)).map { _ in left.remove(at: chance.below(left.count)) }
    }

    // MARK: Reads

    /// Reads all amounts, by key or with scans.
    private func snapshot(
        _ chance: inout Chance,
        _ mode: TransactionPlan.Mode,
        _ timeout: Duration
    ) -> TransactionJob {
        let targets = accounts + purses + stocks
        var plan = TransactionPlan(mode: mode, timeout: timeout)
        switch chance.below(20) {
        case 0: plan.ranges = [TransactionKeys.everything]
        case 1..<5: plan.ranges = targets.map { KeyRange($0.key, $0.key + [0]) }
        default: plan.reads = targets.map(\.key)
        }
        let isFresh = if case .snapshot = mode { true } else { false }
        var call: (client: Int, ns: Int64) = (0, 0)
        return TransactionJob(plan: plan) { client, nowNs in
            call = (client, nowNs)
        } completed: { [self] verdict, nowNs in
            guard case .committed(let timestamp, let view) = verdict else { return }
            known.append(timestamp)
            var amounts: [Ledger.Snapshot.Amount] = []
            for (index, target) in targets.enumerated() {
                let entry =
                    view.pages.isEmpty
                    ? view.entries[index] : view.pages.joined().first { $0.key == target.key }?.entry
                amounts.append(.init(target.name, entry?.number ?? 0))
            }
            ledger.snapshots.append(
                Ledger.Snapshot(
                    client: call.client,
                    at: timestamp.rawValue,
                    isFresh: isFresh,
                    amounts,
                    callNs: call.ns,
                    returnNs: nowNs
                )
            )
        }
    }

    // MARK: Recording

    /// Returns a job that records a write, with the reads of the try that committed.
    private func job(
        _ plan: TransactionPlan,
        _ postings: @escaping (TransactionView) -> [Ledger.Posting]
    ) -> TransactionJob {
        var call: (client: Int, ns: Int64) = (0, 0)
        var inDoubtIndex: Int?
        return TransactionJob(plan: plan) { client, nowNs in
            call = (client, nowNs)
        } completed: { [self] verdict, nowNs in
            func entry(_ postings: [Ledger.Posting], _ returnNs: Int64?, _ outcome: Ledger.Outcome) -> Ledger.Entry {
                Ledger.Entry(client: call.client, postings, callNs: call.ns, returnNs: returnNs, outcome)
            }
            let made: Ledger.Entry
            switch verdict {
            case .committed(let timestamp, let view):
                known.append(timestamp)
                made = entry(postings(view), inDoubtIndex == nil ? nowNs : nil, .committed(at: timestamp.rawValue))
            case .refused(.boundReached, let key, let view):
                let refused = (accounts + stocks).first { $0.key == key }
                made = entry(postings(view), nowNs, .refused(key: refused?.name ?? ""))
            case .refused, .failed: made = entry([], nowNs, .failed)
            case .unknown(_, let tries):
                inDoubtIndex = ledger.entries.count
                // With an unknown outcome only the intended deltas matter, not the reads.
                made = entry(tries.last.map(postings) ?? [], nil, .unknown)
            }
            if let index = inDoubtIndex, index < ledger.entries.count {
                ledger.entries[index] = made
            } else {
                ledger.entries.append(made)
            }
        }
    }
}
