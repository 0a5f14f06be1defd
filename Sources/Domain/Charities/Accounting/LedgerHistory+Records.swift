import DomainCore
import DomainLedger
import KVStore

extension LedgerHistory {
    /// The end of an account's stored segments, which hold exactly the entries that were committed up to `through`.
    struct Checkpoint: Record {
        let through: Timestamp
        let totals: BookTotals
        var unknownFields = UnknownFields()

        init(through: Timestamp, _ totals: BookTotals) {
            self.through = through
            self.totals = totals
        }

        static func key(_ account: LedgerAccount) -> DomainKey { prefix(.ledgerCheckpoints, account) }

        init(from reader: inout RecordReader) throws(RecordError) {
            through = Timestamp(try reader.number(1))
            totals = try reader.record(2)
        }

        func write(to writer: inout RecordWriter) {
            writer.number(1, through.rawValue)
            writer.record(2, totals)
        }
    }

    /// All entries that were committed from `first` to `last`. Entries of other segments may have ids within this
    /// segment's range of ids.
    struct Segment: Record {
        private(set) var first: Timestamp
        private(set) var last: Timestamp
        private(set) var lowestID: UInt64
        private(set) var highestID: UInt64
        private(set) var count: Int64 = 1
        /// The totals of all earlier entries.
        var before = BookTotals()
        var unknownFields = UnknownFields()

        /// A segment of one entry.
        init(entryAt key: [UInt8], committed: Timestamp) {
            let id = ~key.suffix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            first = committed
            last = committed
            lowestID = id
            highestID = id
        }

        static func keys(of account: LedgerAccount) -> DomainKey { prefix(.ledgerSegments, account) }

        mutating func include(_ other: Segment) {
            first = min(first, other.first)
            last = max(last, other.last)
            lowestID = min(lowestID, other.lowestID)
            highestID = max(highestID, other.highestID)
            count += other.count
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            first = Timestamp(try reader.number(1))
            last = Timestamp(try reader.number(2))
            lowestID = try reader.number(3)
            highestID = try reader.number(4)
            count = try reader.signed(5)
            before = try reader.record(6)
        }

        func write(to writer: inout RecordWriter) {
            writer.number(1, first.rawValue)
            writer.number(2, last.rawValue)
            writer.number(3, lowestID)
            writer.number(4, highestID)
            writer.signed(5, count)
            writer.record(6, before)
        }
    }

    private static func prefix(_ table: Table, _ account: LedgerAccount) -> DomainKey {
        let (kind, owner) = account.parts
        return DomainKey(table, in: account.bucket).appending(byte: kind).appending(owner)
    }
}

/// Checks that each checkpoint of a ``LedgerHistory`` has the totals of the entries up to it, and that its segments
/// follow each other without a gap.
///
/// A cause's entries are spread over several homes. Each lane of the scan looks the checkpoint up when it meets the
/// account's first entry in a bucket, and holds the entries back until the result arrives with the next page.
struct LedgerHistoryRule: GlobalVerificationRule {
    /// For each account that has a checkpoint, the totals of the entries up to the checkpoint, less the checkpoint's
    /// totals.
    private final class Differences {
        var totals: [LedgerAccount: BookTotals] = [:]

        func add(_ part: BookTotals, to account: LedgerAccount) {
            totals[account, default: BookTotals()] += part
            if totals[account]?.sums.isEmpty == true { totals[account] = nil }
        }
    }

    /// The entries of an account in one bucket.
    private final class Run {
        let account: LedgerAccount
        private let differences: Differences
        private var through: Timestamp?
        private var waiting: [(LedgerEntry, Timestamp)] = []

        init(_ account: LedgerAccount, _ differences: Differences) {
            self.account = account
            self.differences = differences
        }

        func add(_ entry: LedgerEntry, at commit: Timestamp) {
            guard let through else { return waiting.append((entry, commit)) }
            if commit <= through {
                differences.totals[account, default: BookTotals()].add(BookLine(entry, at: account))
            }
        }

        func setCheckpoint(_ timestamp: Timestamp) {
            through = timestamp
            for (entry, commit) in waiting { add(entry, at: commit) }
            waiting = []
        }
    }

    private let differences = Differences()
    private var run: Run?
    /// For each account, the number of entries in its checkpoint that the segments seen so far do not cover.
    private var uncovered: [LedgerAccount: Int64] = [:]
    private var covered: (account: LedgerAccount, entries: Int64)?

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        var key = item.key
        switch item.table {
        case .entries:
            guard case .entry(let account, _, let entry) = try LedgerRecord(item), account.event != nil else {
                return []
            }
            return add(entry, at: entry.postedAt ?? item.version, to: account)
        case .ledgerCheckpoints:
            let account = try LedgerKeys.account(&key)
            let checkpoint = try item.record(LedgerHistory.Checkpoint.self)
            differences.add(BookTotals() - checkpoint.totals, to: account)
            cover(-checkpoint.totals.count, of: account)
        case .ledgerSegments:
            let account = try LedgerKeys.account(&key)
            let segment = try item.record(LedgerHistory.Segment.self)
            let earlier = covered?.account == account ? covered?.entries ?? 0 : 0
            if segment.before.count != earlier {
                report.breach("books", "the segment of \(account) at \(segment.last) does not follow the one before it")
            }
            covered = (account, segment.before.count + segment.count)
            cover(segment.count, of: account)
        default: return nil
        }
        return []
    }

    private mutating func add(_ entry: LedgerEntry, at commit: Timestamp, to account: LedgerAccount) -> [Expectation] {
        if let run, run.account == account {
            run.add(entry, at: commit)
            return []
        }
        let new = Run(account, differences)
        let key = LedgerHistory.Checkpoint.key(account)
        new.add(entry, at: commit)
        run = new
        // An unreadable checkpoint is reported when the scan reaches it.
        let lookup = Expectation("books", key) { entry in
            let stored = entry.flatMap { try? Stored<LedgerHistory.Checkpoint>($0, at: key.bytes) }
            new.setCheckpoint(stored?.record.through ?? .zero)
            return nil
        }
        return [lookup]
    }

    private mutating func cover(_ entries: Int64, of account: LedgerAccount) {
        let rest = uncovered[account, default: 0] - entries
        uncovered[account] = rest == 0 ? nil : rest
    }

    func finish(_ report: inout VerificationReport) {
        for name in uncovered.keys.map(\.description).sorted() {
            report.breach("books", "the segments of \(name) do not add up to its checkpoint")
        }
    }

    func merge(_ later: Self, _ report: inout VerificationReport) {
        for (account, totals) in later.differences.totals { differences.add(totals, to: account) }
    }

    func conclude(_ report: inout VerificationReport) {
        for name in differences.totals.filter({ !$0.value.sums.isEmpty }).keys.map(\.description).sorted() {
            report.breach("books", "the checkpoint of \(name) differs from its history")
        }
    }
}
