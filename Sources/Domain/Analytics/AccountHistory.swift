internal import DomainCore
internal import DomainEvents
internal import DomainLedger
internal import KVStore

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
struct AccountHistory {
    /// How many counted entries a reader passes, unless it meets one from ``skew`` before the checkpoint. A late sale
    /// and its late refund leave the balance unchanged.
    private static let overlap = 100
    /// Far more than the usual time between minting an entry's id and committing it.
    private static let skew = Duration.seconds(600)
    /// The number of uncounted entries from which a reader stores the counters of a busy account.
    private static let storeThreshold = 100
    /// The number of quarter hours in a block: 16 days.
    private static let blockLength: UInt64 = 16 * 96
    private static let giftsByte: UInt8 = 1
    static let salesByte: UInt8 = 2

    private let prefix: DomainKey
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

    /// A busy account is stored seldom, and once more when it has become quiet.
    var isWorthStoring: Bool {
        newEntries >= Self.storeThreshold || newEntries + passedEntries > 1 && latest.advanced(by: Self.skew) < readAt
    }

    /// - Parameter home: Nil for the account of sales.
    static func prefix(of event: EventID, giftsIn home: Home?) -> DomainKey {
        let bucket = home.map { Bucket(of: event).moved(to: $0) } ?? Bucket(of: event)
        return DomainKey(.accountCounters, in: bucket).appending(event).appending(
            byte: home == nil ? salesByte : giftsByte
        )
    }

    /// - Parameter home: Nil for the account of sales.
    init(of event: Event, giftsIn home: Home?, _ snapshot: Snapshot) async throws {
        prefix = Self.prefix(of: event.id, giftsIn: home)
        readAt = snapshot.timestamp
        let account: LedgerAccount = home == nil ? .eventSales(event.id) : .cause(event.id)
        let counters = try await snapshot.counters(
            [LedgerKeys.balance(of: account, event.currency, in: home)]
                + (home == nil ? [] : [EventKeys.giftCount(event.id, in: home)])
        )
        let gifts = home == nil ? 0 : counters[1]
        // No money leaves a home that has received none, except by an overdraft in the event's own.
        if let home, home != Home(of: event.id), gifts == 0 { return }
        var balance = counters[0]
        for hold in try await snapshot.allRecords(LedgerEntry.self, under: LedgerKeys.holds(at: account, in: home))
        where hold.record.money.amount < 0 {
            balance &-= hold.record.money.amount
            pending[QuarterHour(of: hold.version.instant), default: PeriodTotals()] += PeriodTotals(hold.record)
        }
        try await readCounters(snapshot)
        try await readEntries(LedgerKeys.entries(of: account, in: home), gifts: gifts, balance: balance, snapshot)
    }

    private mutating func readCounters(_ snapshot: Snapshot) async throws {
        for try await item in snapshot.allEntries(under: prefix) {
            if item.key == prefix.bytes {
                checkpoint = try Stored(item.entry, at: item.key)
            } else {
                for row in try Stored<Block>(item.entry, at: item.key).record.rows {
                    posted[row.period] = row.totals
                }
            }
        }
    }

    private mutating func readEntries(
        _ list: DomainKey,
        gifts: Int64,
        balance: Int64,
        _ snapshot: Snapshot
    ) async throws {
        let through = checkpoint?.record.through ?? .zero
        var sum = posted.values.reduce(into: PeriodTotals()) { $0 += $1 }
        var isPast = false
        var agrees: Bool { sum.gifts == gifts && sum.change == balance }
        var request = PageRequest(limit: agrees ? 1 : 2 * Self.overlap)
        while true {
            let page = try await snapshot.entries(under: list, request)
            for item in page.items {
                let posting = try Posting(item)
                latest = max(latest, posting.at)
                guard posting.at > through else {
                    passedEntries += 1
                    if passedEntries >= Self.overlap || posting.at.advanced(by: Self.skew) < through { isPast = true }
                    continue
                }
                let (period, totals) = (QuarterHour(of: posting.at.instant), PeriodTotals(posting.entry))
                posted[period, default: PeriodTotals()] += totals
                sum += totals
                changedBlocks.insert(period.number / Self.blockLength)
                newEntries += 1
            }
            guard !(isPast && agrees), let next = page.next else { return }
            let limit = request.limit == 1 ? 2 * Self.overlap : PageRequest.limits.upperBound
            request = PageRequest(limit: limit, after: next)
        }
    }

    /// Stores the counters, unless another reader has done so since the snapshot. Needs feature level 3.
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
