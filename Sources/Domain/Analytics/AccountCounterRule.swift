import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// Checks that the stored counters of each ``AccountHistory`` equal the entries up to its checkpoint.
///
/// An account's entries precede its checkpoint and counters in the same bucket. A popular cause has millions, so its
/// checkpoint is also looked up at the first entry. From the next page on, entries are added up as they arrive.
struct AccountCounterRule: VerificationRule {
    private final class Account {
        /// The checkpoint according to the scan.
        var through = Timestamp.zero
        var counters: [QuarterHour: PeriodTotals] = [:]
        private(set) var hasEntries = false
        /// The checkpoint up to which entries are added, once it is known.
        private var limit: Timestamp?
        private var waiting: [(at: Timestamp, totals: PeriodTotals)] = []
        private var expected: [QuarterHour: PeriodTotals] = [:]

        func add(_ totals: PeriodTotals, at timestamp: Timestamp) {
            hasEntries = true
            guard let limit else { return waiting.append((timestamp, totals)) }
            if timestamp <= limit { expected[QuarterHour(of: timestamp.instant), default: PeriodTotals()] += totals }
        }

        func setLimit(_ timestamp: Timestamp) {
            guard limit == nil else { return }
            limit = timestamp
            for entry in waiting { add(entry.totals, at: entry.at) }
            waiting = []
        }

        /// Call it at the end of the bucket.
        func agrees() -> Bool {
            setLimit(through)
            return limit == through && expected == counters
        }
    }

    private var bucket: Bucket?
    private var accounts: [LedgerAccount: Account] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .entries || item.table == .accountCounters else { return nil }
        if item.bucket != bucket { finish(&report) }
        bucket = item.bucket
        if case .entry(let name, _, let entry) = try LedgerRecord(item) {
            guard let event = name.event else { return [] }
            let account = self.account(name)
            let isFirst = !account.hasEntries
            account.add(PeriodTotals(entry), at: entry.postedAt ?? item.version)
            guard isFirst else { return [] }
            let home = name == .cause(event) ? Home(moving: name.bucket, to: item.bucket) : nil
            return [Self.checkpoint(of: account, at: AccountHistory.prefix(of: event, giftsIn: home))]
        }
        var reader = item.key
        let event = EventID(try reader.number())
        let name: LedgerAccount = try reader.byte() == AccountHistory.salesByte ? .eventSales(event) : .cause(event)
        let account = self.account(name)
        if reader.isAtEnd {
            account.through = try item.record(AccountHistory.Checkpoint.self).through
            return []
        }
        for row in try item.record(AccountHistory.Block.self).rows { account.counters[row.period] = row.totals }
        return []
    }

    mutating func finish(_ report: inout VerificationReport) {
        for name in accounts.filter({ !$0.value.agrees() }).keys.map(\.description).sorted() {
            report.breach("daily-counters", "the counters of \(name) differ from its history")
        }
        accounts = [:]
    }

    private mutating func account(_ name: LedgerAccount) -> Account {
        if let known = accounts[name] { return known }
        let account = Account()
        accounts[name] = account
        return account
    }

    /// An unreadable checkpoint is reported when the scan reaches it.
    private static func checkpoint(of account: Account, at key: DomainKey) -> Expectation {
        Expectation("daily-counters", key) { entry in
            let stored = entry.flatMap { try? Stored<AccountHistory.Checkpoint>($0, at: key.bytes) }
            account.setLimit(stored?.record.through ?? .zero)
            return nil
        }
    }
}
