import DomainCore
import DomainDonors
import DomainEvents
import DomainLedger
import DomainPayments
import KVStore

/// The ledger entries of an event's account in all its homes (shards), cut into segments by the times of their commits.
///
///     commits ──▶   │ segment │ segment │ segment │ segment │ ● ● ●
///                   └──────── stored ─────────────┘ checkpoint
///
/// Each segment holds the totals of all earlier entries, and the range of its own ids. The totals at any timestamp
/// therefore cost one lookup and the entries of one segment, whatever the time zone or the cutoff of a closing.
///
/// A donation writes nothing for this history. A reader builds the segments after the checkpoint in memory, so its
/// result is exact for its snapshot. The reader stores the new segments if that saves later readers enough work.
///
/// Sums by day or by quarter hour would not do, because a payout, and a month that is closed early, end at an arbitrary
/// commit.
///
/// A checkpoint must agree with the account's balance and income, so it misses no gift or sale. It may miss two other
/// entries that cancel out, such as a chargeback and its reversal, if both commit more than ten minutes after their ids
/// were minted. Verification reports that. A counter of entries would find them, but every gift would have to write it.
struct LedgerHistory: Sendable {
    /// A segment ends with the commit that brings it to this many entries.
    private static let segmentEntries: Int64 = 32
    /// The most segments that a reader builds. Beyond this number it makes the segments longer, which bounds its
    /// memory.
    private static let maxNewSegments = 20_000
    private static let segmentsPerCommit = 500
    /// A margin that is far longer than the usual time between minting an entry's id and committing the entry.
    private static let skew = Duration.minutes(10)

    let account: LedgerAccount
    private let event: Event
    private let homes: [Home?]
    private let snapshot: Snapshot
    private let checkpoint: Checkpoint
    /// The segments after the checkpoint, oldest first.
    private var recent: [Segment] = []
    private var totals: BookTotals
    private var entriesRead = 0

    private var lists: [DomainKey] { homes.map { LedgerKeys.entries(of: account, in: $0) } }

    /// Reads the histories of some accounts of `events`.
    static func all(_ accounts: [LedgerAccount], of events: [Event], in snapshot: Snapshot) async throws -> [Self] {
        let wanted = Set(accounts)
        let events = events.filter { $0.ledgerAccounts.contains(where: wanted.contains) }
        let homes = try await snapshot.homes(of: events.map(\.id))
        let parts = zip(events, homes).flatMap { event, homes -> [(LedgerAccount, Event, [Home?])] in
            [(.cause(event.id), event, homes.all), (.eventSales(event.id), event, [nil])]
        }.filter { wanted.contains($0.0) }
        let checkpoints: [Checkpoint?] = try await snapshot.optionalRecords(at: parts.map { Checkpoint.key($0.0) })
        var histories: [Self] = []
        for ((account, event, homes), stored) in zip(parts, checkpoints) {
            let checkpoint = stored ?? Checkpoint(through: .zero, BookTotals())
            var history = Self(
                account: account,
                event: event,
                homes: homes,
                snapshot: snapshot,
                checkpoint: checkpoint,
                totals: checkpoint.totals
            )
            try await history.readRecent()
            histories.append(history)
        }
        return histories
    }

    // MARK: Reading

    /// Returns the totals of the entries that were committed up to a timestamp.
    func totals(through end: Timestamp) async throws -> BookTotals {
        if end == .zero { return BookTotals() }
        guard let segment = try await segments(after: end, limit: 1).first else { return totals }
        var sum = segment.before
        if segment.first <= end {
            try await visit([segment], after: .zero, through: end) { sum.add(BookLine($0.entry, at: account)) }
        }
        return sum
    }

    /// Like ``totals(through:)``, for ascending timestamps. Timestamps in the same segment share its reads.
    func totals(throughEach ends: [Timestamp]) async throws -> [BookTotals] {
        var all: [BookTotals] = []
        while all.count < ends.count, let segment = try await segments(after: ends[all.count], limit: 1).first {
            let covered = [ends[all.count]] + ends[(all.count + 1)...].prefix { $0 < segment.last }
            var sums = covered.map { _ in segment.before }
            if let last = covered.last, segment.first <= last {
                try await visit([segment], after: .zero, through: last) { posting in
                    let line = BookLine(posting.entry, at: account)
                    for index in sums.indices where posting.at <= covered[index] { sums[index].add(line) }
                }
            }
            all += sums
        }
        return all + ends[all.count...].map { _ in totals }
    }

    /// Visits the entries of the next few segments of an interval, in no particular order.
    ///
    /// - Parameter count: About how many entries to visit.
    /// - Returns: The timestamp up to which all entries were visited.
    func visit(
        after start: Timestamp,
        through end: Timestamp,
        about count: Int,
        _ body: (Posting) -> Void
    ) async throws -> Timestamp {
        let limit = min(count / Int(Self.segmentEntries) + 1, PageRequest.limits.upperBound)
        var chosen = [Segment]()
        var entries = 0
        for segment in try await segments(after: start, limit: limit) where segment.first <= end && entries < count {
            chosen.append(segment)
            entries += Int(segment.count)
        }
        guard let last = chosen.last?.last else { return end }
        try await visit(chosen, after: start, through: end, body)
        return last
    }

    /// Returns a commit up to which some histories together have at most about `count` entries after `start`, or nil if
    /// they have fewer in all.
    static func commit(reaching count: Int, after start: Timestamp, in histories: [Self]) async throws -> Timestamp? {
        let limit = min(count / Int(segmentEntries) + 1, PageRequest.limits.upperBound)
        var segments: [(last: Timestamp, count: Int, hidesMore: Bool)] = []
        for history in histories {
            let next = try await history.segments(after: start, limit: limit)
            guard let last = next.last?.last else { continue }
            let hasMore = next.count == limit || history.recent.last.map { $0.last > last } == true
            segments += next.map { ($0.last, Int($0.count), hasMore && $0.last == last) }
        }
        var entries = 0
        for segment in segments.sorted(by: { $0.last < $1.last }) {
            entries += segment.count
            if entries >= count || segment.hidesMore { return segment.last }
        }
        return nil
    }

    /// Returns some of the first segments that have an entry after a timestamp.
    private func segments(after start: Timestamp, limit: Int) async throws -> [Segment] {
        if start < checkpoint.through {
            let list = Segment.keys(of: account)
            let request = PageRequest(limit: limit, after: list.place(of: list.appending(start.rawValue).bytes))
            let stored = try await snapshot.records(Segment.self, under: list, request).items
            if !stored.isEmpty { return stored.map(\.record) }
        }
        return Array(recent.drop { $0.last <= start }.prefix(limit))
    }

    /// - Parameter segments: Consecutive segments.
    private func visit(
        _ segments: [Segment],
        after start: Timestamp,
        through end: Timestamp,
        _ body: (Posting) -> Void
    ) async throws {
        let whole = segments.dropFirst().reduce(into: segments[0]) { $0.include($1) }
        let ranges = lists.map {
            KeyRange(
                $0.appendingNewestFirst(whole.highestID).bytes,
                $0.appendingNewestFirst(whole.lowestID).range.upper
            )
        }
        try await snapshot.forEachPage(in: ranges) { entries in
            for item in entries {
                let posting = try Posting(item)
                if posting.at > start, posting.at >= whole.first, posting.at <= min(end, whole.last) { body(posting) }
            }
        }
    }

    // MARK: After the checkpoint

    /// Reads the entries after the checkpoint. Entries are sorted by id, so an entry that was committed late can be
    /// stored among older ones. The scan therefore continues until it is well before the checkpoint and its totals
    /// agree with the account's counters.
    private mutating func readRecent() async throws {
        var slices = TimeSlices()
        var expected = Sums?.none
        var isPast = false
        var request = PageRequest(limit: checkpoint.through == .zero ? PageRequest.limits.upperBound : 4)
        while true {
            let page = try await snapshot.entries(under: lists, request)
            for item in page.items {
                let posting = try Posting(item)
                if posting.at.advanced(by: Self.skew) < checkpoint.through { isPast = true }
                guard posting.at > checkpoint.through else { continue }
                let line = BookLine(posting.entry, at: account)
                slices.add(line, of: Segment(entryAt: item.key, committed: posting.at))
                totals.add(line)
            }
            entriesRead += page.items.count
            guard let next = page.next else { break }
            if isPast, expected == nil { expected = try await countedSums() }
            if expected == Sums(totals) { break }
            request = PageRequest(limit: min(4 * request.limit, PageRequest.limits.upperBound), after: next)
        }
        recent = slices.segments(after: checkpoint.totals)
    }

    /// The two sums that the scan compares with the counters. The balance alone would miss a late gift and a late
    /// refund of the same amount.
    private struct Sums: Equatable {
        let balance: Int64
        let income: Int64

        init(balance: Int64, income: Int64) {
            self.balance = balance
            self.income = income
        }

        init(_ totals: BookTotals) {
            let received = totals.sums.filter { $0.key.kind == .gift || $0.key.kind == .tickets }
            balance = Int64(truncatingIfNeeded: totals.amount)
            income = Int64(truncatingIfNeeded: received.values.reduce(0) { $0 + $1.amount })
        }
    }

    /// Returns the sums according to the account's counters. It adds pending debits back, because each is deducted from
    /// the balance, and counted as spent, before it has an entry.
    private func countedSums() async throws -> Sums {
        let fund: Fund = account == .cause(event.id) ? .gifts : .sales
        let keys = homes.map { LedgerKeys.balance(of: account, event.currency, in: $0) }
        let spent = EventFunds.Use.allCases.map { EventFunds.spent($0, from: fund, of: event.id) }
        let counters = try await snapshot.counters(keys + spent)
        var balance = counters.prefix(keys.count).reduce(0, &+)
        try await snapshot.forEachPage(in: homes.map { LedgerKeys.holds(at: account, in: $0).range }) { holds in
            for hold in holds {
                balance &-= min(0, try Stored<LedgerEntry>(hold.entry, at: hold.key).record.money.amount)
            }
        }
        return Sums(balance: balance, income: counters.reduce(0, &+))
    }

    /// Stores the new segments, unless there is little to gain or another reader has stored its own since the snapshot.
    func store(in database: Database, timeout: Duration) async throws {
        guard entriesRead >= Self.segmentEntries else { return }
        let key = Checkpoint.key(account)
        var rest = recent[...]
        var stored = checkpoint.through
        repeat {
            let part = rest.prefix(Self.segmentsPerCommit)
            rest = rest.dropFirst(part.count)
            let next =
                rest.first.map { Checkpoint(through: Timestamp($0.first.rawValue - 1), $0.before) }
                ?? Checkpoint(through: snapshot.timestamp, totals)
            let isStored = try await database.transact(patience: timeout) { [stored] txn in
                guard try await txn.record(Checkpoint.self, at: key)?.record.through ?? .zero == stored else {
                    return false
                }
                txn.put(next, at: key)
                for segment in part { txn.put(segment, at: Segment.keys(of: account).appending(segment.last.rawValue)) }
                return true
            }.value
            guard isStored else { return }
            stored = next.through
        } while !rest.isEmpty
    }

    /// Groups entries, which may arrive in any order, into slices of time. The slices are widened whenever there are
    /// too many.
    private struct TimeSlices {
        private typealias Slice = (segment: Segment, totals: BookTotals)

        private var slices: [UInt64: Slice] = [:]
        private var shift: UInt64 = 0

        mutating func add(_ line: BookLine, of entry: Segment) {
            var totals = BookTotals()
            totals.add(line)
            insert((entry, totals))
            while slices.count > maxNewSegments {
                let narrow = slices.values
                slices = [:]
                shift = shift + 2
                for slice in narrow { insert(slice) }
            }
        }

        private mutating func insert(_ new: Slice) {
            let number = new.segment.first.rawValue >> shift
            var slice = new
            if let known = slices[number] {
                slice.segment.include(known.segment)
                slice.totals += known.totals
            }
            slices[number] = slice
        }

        func segments(after earlier: BookTotals) -> [Segment] {
            var segments = [Segment]()
            var totals = earlier
            for (_, slice) in slices.sorted(by: { $0.key < $1.key }) {
                if let last = segments.last, last.count < segmentEntries {
                    segments[segments.count - 1].include(slice.segment)
                } else {
                    segments.append(slice.segment)
                    segments[segments.count - 1].before = totals
                }
                totals += slice.totals
            }
            return segments
        }
    }
}

extension BookLine {
    /// Makes the line of a ledger entry. The line's days depend on the ``BookCalendar``, so a caller that needs only
    /// totals may omit `date`.
    init(_ entry: LedgerEntry, at account: LedgerAccount, on date: CalendarDate = CalendarDate(daysSince1970: 0)) {
        self.init(Kind(entry.kind, entry.label), entry.money, in: .online, on: date)
        event = account.event
        if case .eventSales = account { isSale = true }
    }
}
