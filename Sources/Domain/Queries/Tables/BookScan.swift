import DomainCalendar
import DomainCore
import DomainDonors
import DomainLedger
import DomainPayments
import KVStore

/// A position in the books: the start of a window, and the number of entries after it that have been returned.
struct BookPosition: Hashable, Sendable {
    var start = BookWindow.Bound(day: 0, commit: .zero)
    var returned = 0
}

/// Reads the selected entries of the books, oldest first, a page at a time.
///
/// The order does not depend on the sizes of windows and pages, so a ``BookPosition`` stays valid if they change.
///
/// A treasurer compares each report with the books, and adds up the reports of twelve months. The default reports
/// therefore select from the books' own lines, and have no rules of their own for dates. A line between two assets
/// gives a row for each, so that any sum of `net` is a change of the organization's money. A gift from before the
/// books' first day is a row without an asset, so that reports of donations still list it.
///
/// Only one window is sorted at a time, so a report is in date order at any size, whereas `order by` has a limit of
/// rows. The tables `all_donations`, `all_sales` and `all_refunds` do not get these rows, because saved queries would
/// then have other results.
struct BookScan: Sendable {
    /// Opens the books of a run's snapshot.
    typealias Opener = @Sendable (BookSelection) async throws -> any BookEntrySource

    /// A window costs some reads for each event, however few entries it has.
    private static let pagesPerWindow = 10

    let source: any BookEntrySource

    private let selection: BookSelection
    private let pageSize: Int
    private var window: (start: BookWindow.Bound, entries: [BookEntry], end: BookWindow.Bound?)?

    init(_ selection: BookSelection, pageSize: Int, open: Opener) async throws {
        source = try await open(selection)
        self.selection = selection
        self.pageSize = pageSize
    }

    /// Returns the entries after a position, and the position after them unless they are the last. It may return no
    /// entries before the end.
    mutating func page(after position: BookPosition) async throws -> (entries: [BookEntry], next: BookPosition?) {
        if window?.start != position.start {
            let read = try await source.window(from: position.start, about: Self.pagesPerWindow * pageSize)
            let selected = read.entries.filter { entry in
                if selection.includesRebookedSales, entry.isOfRebookedSale { return true }
                return selection.kinds.contains(entry.kind) && (selection.fund == nil || selection.fund == entry.fund)
            }
            window = (position.start, Self.ordered(selected), read.end)
        }
        guard let window else { preconditionFailure("the window has been read") }
        let entries = Array(window.entries.dropFirst(position.returned).prefix(pageSize))
        let returned = position.returned + entries.count
        if returned < window.entries.count { return (entries, BookPosition(start: window.start, returned: returned)) }
        return (entries, window.end.map { BookPosition(start: $0, returned: returned - window.entries.count) })
    }

    /// Sorts entries stably, and joins those of one withdrawal from several of a cause's homes.
    private static func ordered(_ entries: [BookEntry]) -> [BookEntry] {
        let keys = entries.map(SortKey.init)
        var ordered: [BookEntry] = []
        ordered.reserveCapacity(entries.count)
        var previous: SortKey?
        for index in entries.indices.sorted(by: { keys[$0] < keys[$1] }) {
            let entry = entries[index]
            if keys[index] == previous, entry.posting != nil, let first = ordered.last {
                ordered[ordered.count - 1].money = Money(first.money.amount + entry.money.amount, entry.money.currency)
            } else {
                ordered.append(entry)
            }
            previous = keys[index]
        }
        return ordered
    }

    private struct SortKey: Comparable {
        private let day: Int
        /// Zero outside the ledger.
        private let commit: UInt64
        private let subject: UInt64
        private let event: UInt64
        /// Distinguishes the entries that one commit makes for one subject and event.
        private let part: UInt64

        init(_ entry: BookEntry) {
            let posting = entry.posting
            day = entry.bookedOn.daysSince1970
            commit = posting?.at.rawValue ?? 0
            subject = posting?.entry.reference ?? entry.subject ?? 0
            event = entry.event?.rawValue ?? 0
            let account = (entry.fund?.rawValue ?? 0) << 1 | (entry.asset == .online ? 0 : 1)
            part = posting.map { $0.entry.kind.rawValue << 8 | account } ?? 0
        }

        static func < (a: Self, b: Self) -> Bool {
            (a.day, a.commit, a.subject, a.event, a.part) < (b.day, b.commit, b.subject, b.event, b.part)
        }
    }
}

extension BookSelection {
    /// Selects at least the entries whose rows a query can select.
    init(for plan: QueryPlan, of organization: OrganizationID, rows: RowSelection) {
        // The books count days in the organization's time zone, and a query may have another.
        func days(of range: TimeRange) -> ClosedRange<CalendarDate> { range.widened(by: .hours(24)).days(in: .utc) }
        self.init(of: organization, days: days(of: rows.offlinePeriod))
        firstLedgerDay = days(of: rows.period).lowerBound
        if plan.table == .sales {
            kinds = Set(BookEntry.Kind.returns)
            includesRebookedSales = true
            fund = .sales
            return
        }
        if let names = plan.requiredTexts(of: .kind) { kinds = Set(names.compactMap(BookEntry.Kind.init)) }
        if kinds.contains(.bounce) { kinds.insert(.correction) }
        if let names = plan.requiredTexts(of: .account) { fund = Fund.allCases.first { names == [$0.name] } }
    }
}
