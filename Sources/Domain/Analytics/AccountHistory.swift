import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// The entries of an event's account in one home, counted by the time of their commit.
///
///     entries, newest first     ●●●●●●○●○○○○○○○○○○○○○○○○ …
///                               read  │  in the stored counters: committed up to the checkpoint
///
/// A donation writes nothing for this. A reader adds the entries that were committed after the checkpoint to the stored
/// counters, so its result is exact for its snapshot, with or without a checkpoint. It then stores the sum if that saves
/// later readers enough work.
///
/// Entries are ordered by id, so a late commit can follow older ones. The reader therefore goes on until its result
/// agrees with the account's balance and number of donations. A quiet account costs one entry.
///
/// The counters are kept by quarter hour, from which the days of any time zone follow. Counting in the donation's
/// commit would add keys to the fast path, and take the day from an untrusted clock. Counting in the donation's job
/// would lag behind the totals of the same snapshot.
///
/// The reader does not find a sale and its refund that both commit far behind the checkpoint's entries, because they
/// cancel out. The sums stay right, and verification reports the counters if the two belong to different quarter hours.
struct AccountHistory {
    /// How many counted entries a reader passes, unless it meets one from ``skew`` before the checkpoint. A late sale
    /// and its late refund leave the balance unchanged.
    private static let overlap = 100
    /// Far more than the usual time between minting an entry's id and committing it.
    private static let skew = Duration.minutes(10)
    /// The number of uncounted entries from which a reader stores the counters of a busy account.
    private static let storeThreshold = 100
    /// The number of quarter hours in a block: 16 days.
    private static let blockLength: UInt64 = 16 * 96
    private static let giftsByte: UInt8 = 1
    static let salesByte: UInt8 = 2
    /// Limits the entries that one round trip returns for all accounts together, unless they are many.
    private static let entriesPerTrip = 8_000

    private let prefix: DomainKey
    private let holds: DomainKey
    private let gifts: Int64
    /// The balance without the pending debits, once the holds are read.
    private var balance: Int64
    /// The entries that remain to be read; nil once the result is complete.
    private var unread: KeyRange?
    /// The sum of ``posted``.
    private var sum = PeriodTotals()
    /// Whether the reader has passed enough entries that the stored counters include.
    private var isPast = false
    private var checkpoint: Stored<Checkpoint>?
    private let readAt: Timestamp
    /// The posted entries.
    private(set) var posted: [QuarterHour: PeriodTotals] = [:]
    /// The refunds that are deducted from the balance and not yet posted, by the time at which they began.
    private(set) var pending: [QuarterHour: PeriodTotals] = [:]
    private var changedBlocks: Set<UInt64> = []
    /// The number of entries that the stored counters lack.
    private(set) var newEntries = 0
    private var passedEntries = 0
    /// The latest commit among the entries that were read.
    private var latest = Timestamp.zero

    /// Whether to store the counters. A busy account is stored rarely, and once more when it has become quiet.
    var isWorthStoring: Bool {
        newEntries >= Self.storeThreshold || newEntries + passedEntries > 1 && latest.advanced(by: Self.skew) < readAt
    }

    /// - Parameter home: The home of the gifts, or nil for the account of ticket sales.
    static func prefix(of event: EventID, giftsIn home: Home?) -> DomainKey {
        let bucket = home.map { Bucket(of: event).moved(to: $0) } ?? Bucket(of: event)
        return DomainKey(.accountCounters, in: bucket).appending(event).appending(
            byte: home == nil ? salesByte : giftsByte
        )
    }

    /// Reads accounts of an event. Each step takes one round trip for all of them.
    ///
    /// - Parameter homes: The homes of its gifts, and nil for the account of sales.
    /// - Returns: The accounts that may have entries, in the order of `homes`.
    static func read(of event: Event, in homes: [Home?], _ snapshot: Snapshot) async throws -> [AccountHistory] {
        var accounts = try await accountsInUse(of: event, in: homes, snapshot)
        if accounts.isEmpty { return [] }
        let lists = try await snapshot.allEntries(underEach: accounts.flatMap { [$0.holds, $0.prefix] })
        for index in accounts.indices {
            try accounts[index].add(holds: lists[2 * index])
            try accounts[index].add(counters: lists[2 * index + 1])
        }
        try await readPage(of: &accounts, limit: 1, snapshot) { $0.agrees }
        var limit = 2 * overlap
        while case let count = accounts.count(where: { $0.unread != nil }), count > 0 {
            try await readPage(of: &accounts, limit: limit, snapshot) { _ in true }
            limit = min(max(2 * overlap, entriesPerTrip / count), PageRequest.limits.upperBound)
        }
        return accounts
    }

    private static func accountsInUse(
        of event: Event,
        in homes: [Home?],
        _ snapshot: Snapshot
    ) async throws -> [AccountHistory] {
        let balances = homes.map { LedgerKeys.balance(of: account(of: event, giftsIn: $0), event.currency, in: $0) }
        let counts = homes.compactMap(\.self).map { EventKeys.giftCount(event.id, in: $0) }
        let values = try await snapshot.counters(balances + counts)
        var giftCounts = values.dropFirst(homes.count)
        return zip(homes, values).compactMap { home, balance in
            let gifts = home == nil ? 0 : giftCounts.removeFirst()
            // No money leaves a home that has received none, except by an overdraft in the event's own.
            if let home, home != Home(of: event.id), gifts == 0 { return nil }
            return AccountHistory(of: event, giftsIn: home, gifts: gifts, balance: balance, at: snapshot.timestamp)
        }
    }

    private static func account(of event: Event, giftsIn home: Home?) -> LedgerAccount {
        home == nil ? .eventSales(event.id) : .cause(event.id)
    }

    private init(of event: Event, giftsIn home: Home?, gifts: Int64, balance: Int64, at timestamp: Timestamp) {
        let account = Self.account(of: event, giftsIn: home)
        prefix = Self.prefix(of: event.id, giftsIn: home)
        holds = LedgerKeys.holds(at: account, in: home)
        unread = LedgerKeys.entries(of: account, in: home).range
        readAt = timestamp
        self.gifts = gifts
        self.balance = balance
    }

    /// Reads the next entries of the selected accounts that are not complete. They bypass the snapshot's cache, because a
    /// history may be long.
    private static func readPage(
        of accounts: inout [AccountHistory],
        limit: Int,
        _ snapshot: Snapshot,
        where isSelected: (AccountHistory) -> Bool
    ) async throws {
        let selected = accounts.indices.filter { accounts[$0].unread != nil && isSelected(accounts[$0]) }
        if selected.isEmpty { return }
        let pages = try await snapshot.scan(selected.compactMap { accounts[$0].unread }, ScanLimit(entries: limit))
        for (index, page) in zip(selected, pages) { try accounts[index].add(entries: page) }
    }

    /// Whether the totals read so far equal the account's balance and number of donations.
    private var agrees: Bool { sum.gifts == gifts && sum.change == balance }

    private mutating func add(holds: [EntryPage.Entry]) throws {
        for hold in try holds.map({ try Stored<LedgerEntry>($0.entry, at: $0.key) })
        where hold.record.money.amount < 0 {
            balance &-= hold.record.money.amount
            pending[QuarterHour(of: hold.version.instant), default: PeriodTotals()] += PeriodTotals(hold.record)
        }
    }

    private mutating func add(counters: [EntryPage.Entry]) throws {
        for item in counters {
            if item.key == prefix.bytes {
                checkpoint = try Stored(item.entry, at: item.key)
            } else {
                for row in try Stored<Block>(item.entry, at: item.key).record.rows {
                    posted[row.period] = row.totals
                    sum += row.totals
                }
            }
        }
    }

    private mutating func add(entries page: EntryPage) throws {
        let through = checkpoint?.record.through ?? .zero
        for item in page.entries {
            let posting = try Posting(item)
            latest = max(latest, posting.at)
            guard posting.at > through else {
                passedEntries += 1
                if passedEntries >= Self.overlap || posting.at.advanced(by: Self.skew) < through { isPast = true }
                continue
            }
            let period = QuarterHour(of: posting.at.instant)
            let totals = PeriodTotals(posting.entry)
            posted[period, default: PeriodTotals()] += totals
            sum += totals
            changedBlocks.insert(period.number / Self.blockLength)
            newEntries += 1
        }
        if !(isPast && agrees), let next = page.next, let end = unread?.upper {
            unread = KeyRange(next, end)
        } else {
            unread = nil
        }
    }

    /// Stores the counters, unless another reader has done so since the snapshot.
    func store(in database: Database, timeout: Duration) async throws {
        let rows = posted.sorted { $0.key < $1.key }.map { Block.Row($0.key, $0.value) }
        let blocks = Dictionary(grouping: rows) { $0.period.number / Self.blockLength }
        do {
            _ = try await database.transact(patience: timeout) { txn in
                txn.check(prefix.bytes, checkpoint.map { .hasVersion($0.version) } ?? .isAbsent)
                txn.put(Checkpoint(through: readAt), at: prefix)
                for number in changedBlocks.sorted() {
                    txn.put(Block(blocks[number] ?? []), at: prefix.appending(number))
                }
            }
        } catch TransactionError.refused(.checkFailed, _) {
            // The other reader's counters serve as well.
        }
    }
}

extension Snapshot {
    /// Returns the entries under each prefix. Lists that fit into a page share one round trip.
    fileprivate func allEntries(underEach prefixes: [DomainKey]) async throws -> [[EntryPage.Entry]] {
        let pages = try await scan(prefixes.map(\.range), limit: PageRequest.limits.upperBound)
        var lists: [[EntryPage.Entry]] = []
        for (prefix, page) in zip(prefixes, pages) {
            lists.append(page.next == nil ? page.entries : try await allEntries(under: prefix).collect())
        }
        return lists
    }
}

extension AccountHistory {
    struct Checkpoint: Record {
        /// The blocks count exactly the entries that were committed up to this timestamp.
        let through: Timestamp
        var unknownFields = UnknownFields()

        init(through: Timestamp) { self.through = through }

        init(from reader: inout RecordReader) throws(RecordError) { through = Timestamp(try reader.number(1)) }

        func write(to writer: inout RecordWriter) { writer.number(1, through.rawValue) }
    }

    /// The counters of those quarter hours of a block that have entries.
    struct Block: Record {
        let rows: [Row]
        var unknownFields = UnknownFields()

        init(_ rows: [Row]) { self.rows = rows }

        init(from reader: inout RecordReader) throws(RecordError) { rows = try reader.records(1) }

        func write(to writer: inout RecordWriter) { writer.records(1, rows) }

        struct Row: Record {
            let period: QuarterHour
            var totals = PeriodTotals()
            var unknownFields = UnknownFields()

            init(_ period: QuarterHour, _ totals: PeriodTotals) {
                self.period = period
                self.totals = totals
            }

            init(from reader: inout RecordReader) throws(RecordError) {
                period = QuarterHour(number: try reader.number(1))
                totals.gifts = try reader.signed(2)
                totals.income = try reader.signed(3)
                totals.change = try reader.signed(4)
            }

            func write(to writer: inout RecordWriter) {
                writer.number(1, period.number)
                writer.signed(2, totals.gifts)
                writer.signed(3, totals.income)
                writer.signed(4, totals.change)
            }
        }
    }
}
