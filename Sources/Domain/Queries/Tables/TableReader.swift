import DomainCalendar
import DomainCore
import DomainDonations
import DomainDonors
import DomainEvents
import DomainLedger
import DomainMeetings
import DomainPayments
import DomainRecurringGifts
import DomainTickets
import KVStore

/// Reads the source rows of a query: section by section, each oldest first.
///
///     organization ─▶ its events, meetings or orders ─▶ their entries ─▶ the records that an entry names
///
/// **Isolation.** Every key is derived along this path. A query's text can only narrow the ``RowSelection``. Hidden
/// values, such as an anonymous donor, are null in the source row, so no clause can depend on them.
struct TableReader: Sendable {
    private(set) var position: TablePosition

    private let table: QueryTable
    private let selection: RowSelection
    private let organization: OrganizationID
    private let limits: QueryLimits
    private let zone: NamedTimeZone
    private let receipts: (any GiftReceiptProvider.Type)?
    private let bookSelection: BookSelection
    private let openBooks: BookScan.Opener
    private var builder: RowBuilder
    private var gifts: GiftScan?
    private var tickets: TicketFinder
    /// Nil until the first read.
    private var sections: [TableSection]?
    /// The sum of the weights of the sections before each section, and of all.
    private var weightsBefore = [0]
    private var scan: SectionScan?
    /// Nil until a list is read by period.
    private var window: IDWindow?
    /// Nil until the books are read.
    private(set) var books: BookScan?

    private var snapshot: Snapshot { builder.snapshot }

    init(
        _ plan: QueryPlan,
        of organization: OrganizationID,
        in snapshot: Snapshot,
        _ zone: NamedTimeZone,
        selection: RowSelection,
        receipts: (any GiftReceiptProvider.Type)?,
        bookProvider: (any BookProvider.Type)?,
        openBooks: @escaping BookScan.Opener,
        limits: QueryLimits,
        after position: TablePosition
    ) {
        table = plan.table
        self.organization = organization
        self.zone = zone
        self.selection = selection
        self.receipts = receipts
        bookSelection = BookSelection(for: plan, of: organization, rows: selection)
        self.openBooks = openBooks
        self.limits = limits
        self.position = position
        builder = RowBuilder(plan.fields, in: snapshot, books: bookProvider, times: selection.recordingTimes)
        tickets = TicketFinder(selection, zone, in: snapshot)
    }

    var isAtEnd: Bool { sections.map { position.section >= $0.count } ?? false }

    /// An estimate from 0 to 100, which never decreases.
    var percent: Int {
        guard let sections, !isAtEnd else { return isAtEnd ? 100 : 0 }
        let section = sections[position.section]
        // If the size is unknown or was exceeded, approach the section's end without reaching it.
        let size = max(section.expectedEntries, position.entries + (section.expectedEntries > 0 ? 1 : 100_000))
        let done = Double(section.weight) * Double(position.entries) / Double(size)
        return Int(100 * (Double(weightsBefore[position.section]) + done) / Double(weightsBefore[sections.count]))
    }

    /// Returns the rows of one page. The position changes only if it succeeds.
    mutating func next() async throws -> [[QueryValue]] {
        if sections == nil {
            let found = try await TableSection.all(of: table, organization, in: snapshot)
            for section in found { weightsBefore.append(weightsBefore[weightsBefore.count - 1] + section.weight) }
            sections = found
        }
        guard let sections else { return [] }
        while !isAtEnd, !isSelected(sections[position.section]) {
            position = TablePosition(section: position.section + 1)
        }
        if isAtEnd { return [] }
        let section = sections[position.section]
        if case .books(let events) = section { return try await nextOfBooks(events: events) }
        var scan = if let scan { scan } else { try await startScan(of: section) }
        let entries = try await scan.next(in: snapshot)
        let rows = entries.isEmpty ? [] : try await rows(from: entries, of: section)
        if scan.isAtEnd {
            position = TablePosition(section: position.section + 1)
            self.scan = nil
        } else {
            position.after = scan.after
            self.scan = scan
            position.entries += entries.count
        }
        return rows
    }

    private func isSelected(_ section: TableSection) -> Bool {
        switch section {
        case .event(let event): selection.includes(event)
        case .meeting(_, let event): selection.includes(event)
        default: true
        }
    }

    private mutating func nextOfBooks(events: [EventID: String]) async throws -> [[QueryValue]] {
        if books == nil {
            var wanted = bookSelection
            wanted.events = selection.events(among: events).map(Set.init)
            books = try await BookScan(wanted, pageSize: limits.scanEntries, open: openBooks)
        }
        guard let (entries, next) = try await books?.page(after: position.inBooks) else { return [] }
        let selected =
            selection.includesAllEvents
            ? entries : entries.filter { selection.includes($0.event, named: $0.event.flatMap { events[$0] }) }
        let rows = try await builder.bookEntries(selected, of: organization, events: events, in: zone, giftScan())
        if let next {
            position.inBooks = next
            position.entries += entries.count
        } else {
            position = TablePosition(section: position.section + 1)
        }
        return rows
    }

    private mutating func startScan(of section: TableSection) async throws -> SectionScan {
        switch section {
        case .books: preconditionFailure("the books have their own scan")
        case .meeting(let meeting, _):
            return try await listScan(of: MeetingKeys.attendees(of: meeting)) {
                try await snapshot.attendeeIDs(of: meeting, answeringIn: $0)?.map(\.rawValue)
            }
        case .offlineSales(let names):
            let events = selection.events(among: names)
            return
                try await tickets
                .offlineSales(of: organization, at: events, after: position.after, limit: limits.scanEntries)
        case .offlineGifts(let total), .refundsOfOfflineGifts(_, let total):
            return try await OfflineGiftFinder(selection, of: organization, zone, in: snapshot)
                .scan(of: table, events: selectedEvents, total: total, after: position.after, limit: limits.scanEntries)
        case .orders(let events):
            return try await OrderFinder(selection, of: organization, in: snapshot)
                .scan(of: table, events: events, after: position.after, limit: limits.scanEntries)
        case .event(let event):
            let gifts = event.homes.all.map { LedgerKeys.entries(of: .cause(event.id), in: $0) }
            return switch table {
            case .tickets, .sales, .allSales:
                try await tickets.scan(of: event, after: position.after, limit: limits.scanEntries)
            case .refunds, .allRefunds: try await refundScan(of: event.id)
            case .recurringGifts: try await recurringGiftScan(of: event.id)
            case .movements: try await ledgerScan(of: gifts + [LedgerKeys.entries(of: .eventSales(event.id))])
            default: try await ledgerScan(of: gifts)
            }
        }
    }

    private var selectedEvents: [EventID] {
        let events = (sections ?? []).compactMap { if case .event(let event) = $0 { event } else { nil } }
        return events.filter(selection.includes).map(\.id)
    }

    private mutating func ledgerScan(of lists: [DomainKey]) async throws -> SectionScan {
        try await periodScan(of: lists) { try $0.map { try Posting($0).at.instant } }
    }

    private mutating func refundScan(of event: EventID) async throws -> SectionScan {
        try await periodScan(of: [RefundKeys.refunds(of: event)]) { [snapshot] in
            try await snapshot.refunds(listedIn: $0).map(\.begun)
        }
    }

    private func recurringGiftScan(of event: EventID) async throws -> SectionScan {
        try await listScan(of: RecurringGiftKeys.gifts(to: event)) {
            try await snapshot.recurringGiftIDs(to: event, madeIn: $0)?.map(\.rawValue)
        }
    }

    /// Returns a scan of the period's entries in a list whose keys end in an id.
    ///
    /// - Parameter find: Returns the ids of a period from an index, or nil until that index is built.
    private func listScan(
        of list: DomainKey,
        find: (ClosedRange<Instant>) async throws -> [UInt64]?
    ) async throws -> SectionScan {
        guard selection.period != .all, let ids = try await find(selection.period.bounds) else {
            return .forward(list, after: position.after, limit: limits.scanEntries)
        }
        return .listed(ListedScan(ids, after: position.after, limit: limits.scanEntries) { list.appending($0) })
    }

    /// Returns a scan of the part of some lists that has the rows of the period.
    private mutating func periodScan(of lists: [DomainKey], times: IDWindow.Times) async throws -> SectionScan {
        var window = if let window { window } else { IDWindow(try await timesOfEntries()) }
        try await window.narrow(to: lists, in: snapshot, times: times)
        self.window = window
        let after = max(position.after, window.after)
        return .reversed(OldestFirstScan(lists, after: after, through: window.through, entries: limits.scanEntries))
    }

    /// In `all_gifts` and `all_donations`, a card gift has the time of its charge, and may have been posted days later.
    private func timesOfEntries() async throws -> TimeRange {
        let period = selection.period
        guard table == .allGifts || table == .allDonations, let end = period.to else { return period }
        let start = period.from ?? Instant(milliseconds: 0)
        let last = try await snapshot.lastSettlement(ofGiftsTo: organization, from: start, before: end)
        return TimeRange(from: period.from, to: last)
    }

    /// Returns the names of the organization's events.
    func eventNames() async throws -> [String] {
        try await snapshot.events(of: organization).map(\.record.details.name)
    }

    private mutating func rows(
        from entries: [EntryPage.Entry],
        of section: TableSection
    ) async throws -> [[QueryValue]] {
        switch (section, table) {
        case (.books, _): preconditionFailure("the books have their own scan")
        case (.meeting(let meeting, let event), _): try await builder.answers(entries, to: meeting, of: event)
        case (.orders(let events), _):
            try await builder.orders(entries, events: events, in: table, from: selection.period.from)
        case (.event(let event), .tickets), (.event(let event), .sales), (.event(let event), .allSales):
            try await builder.tickets(tickets.selected(among: entries), of: event, in: table, zone)
        case (.event(let event), .refunds), (.event(let event), .allRefunds):
            try await builder.refunds(entries, of: event)
        case (.event(let event), .recurringGifts): try await builder.recurringGifts(entries, of: event)
        case (.event(let event), .movements): try await builder.movements(entries, of: event)
        case (.event(let event), _): try await builder.gifts(entries, of: event, in: table, giftScan())
        case (.offlineSales(let events), .sales), (.offlineSales(let events), .allSales):
            try await builder.salesWithoutTickets(
                entries.records(of: OfflineSale.self).filter {
                    selection.includes($0.payment, in: zone) && selection.includes($0.event, named: events[$0.event])
                },
                events: events,
                in: table,
                zone
            )
        case (.offlineSales(let events), _):
            try entries.records(of: OfflineSale.self).flatMap {
                builder.refunds(of: $0.payment, id: $0.id, event: ($0.event, events[$0.event]), in: zone)
            }
        case (.refundsOfOfflineGifts(let events, _), _):
            try entries.records(of: OfflineGift.self).flatMap {
                builder.refunds(of: $0.payment, id: $0.id, event: ($0.event, events[$0.event]), in: zone)
            }
        case (.offlineGifts, _): try await builder.offlineGifts(entries, in: table, zone, giftScan())
        }
    }

    private mutating func giftScan() async throws -> GiftScan {
        if let gifts { return gifts }
        let new = try await GiftScan(
            of: organization,
            in: snapshot,
            builder.giftNeeds(of: table),
            receipts: receipts,
            cachedRefunds: limits.cachedRefunds
        )
        gifts = new
        return new
    }
}
