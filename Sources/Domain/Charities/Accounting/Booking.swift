import DomainCalendar
import DomainCore
import KVStore

/// The stored lines of one subject outside the ledger: a deposit, an offline sale, a Gift Aid claim, a ``LateCredit``,
/// a movement of the gateway's account or of an order, or an offline gift whose record no longer determines its lines.
///
/// Most offline gifts have no booking, because their one line is derived from the gift's record. A gift gets a booking
/// if it is refunded, bounces, or is entered, changed or removed after its month was closed. The books then read the
/// booking instead of the record.
struct Booking: DatedRecord, Hashable {
    let organization: OrganizationID
    let subject: UInt64
    /// The lines in the order of their booking days. The lines of closed months keep their indexes.
    var lines: [BookLine]
    /// Whether the stored sums include this booking. See ``OfflineBookSums``.
    var isSummed = false
    /// The first day of the books, if the gift is older than that day. Lines before it are *history*.
    var historyBefore: CalendarDate?
    var unknownFields = UnknownFields()

    init(_ subject: some Identifier, of organization: OrganizationID, _ lines: [BookLine]) {
        self.organization = organization
        self.subject = subject.rawValue
        self.lines = lines
    }

    /// Keeps the lines of closed months, and books their difference from `wanted` on open days.
    ///
    /// A correction of a closed payment is kept too, and the next one gets its own line, because a scheduled report may
    /// have listed the first. A line that only moves from an open day into a closed month is no such correction: a
    /// report may have listed it, and no line offsets that.
    mutating func correct(to wanted: [BookLine], closedThrough lastClosed: CalendarDate?, at now: Instant) {
        let firstOpen = lastClosed?.adding(days: 1) ?? CalendarDate(daysSince1970: 0)
        let kept = lines.filter { $0.bookedOn < firstOpen || $0.correctedAt != nil && !isHistory($0) }
        var open: [BookLine] = []
        for var line in wanted + kept.compactMap(counterpart) {
            line.bookedOn = max(line.date, firstOpen)
            let same = open.firstIndex {
                ($0.kind, $0.asset, $0.date, $0.event, $0.subject, $0.money.currency) == (
                    line.kind, line.asset, line.date, line.event, line.subject, line.money.currency
                )
            }
            if let same { open[same].add(line) } else { open.append(line) }
        }
        var moved = lines.filter { !kept.contains($0) && ($0.date < firstOpen || !open.contains($0)) }
        for (index, line) in open.enumerated() where !kept.isEmpty && line.date < firstOpen && line.isOfOfflinePayment {
            let former = moved.firstIndex { ($0.kind, $0.event, $0.money) == (line.kind, line.event, line.money) }
            if let former { moved.remove(at: former) } else { open[index].correctedAt = now }
        }
        lines = kept + open.filter { $0.money.amount != 0 }.sorted { $0.bookedOn < $1.bookedOn }
    }

    func isHistory(_ line: BookLine) -> Bool { historyBefore.map { line.date < $0 } ?? false }

    /// Returns the line that offsets a line of a closed month. A line that has become history is not reversed, because
    /// it is neither income nor a loss of an open month. It is only taken out of the balance that is carried forward.
    private func counterpart(ofClosed line: BookLine) -> BookLine? {
        guard isHistory(line) else { return line.reversed(on: line.date) }
        return line.asset.isCarried
            ? line.deducting(line.money.amount, as: .history, from: line.asset, on: line.date) : nil
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        subject = try reader.number(2)
        lines = try reader.records(3)
        isSummed = try reader.flag(ifPresent: 4) ?? false
        historyBefore = try reader.text(ifPresent: 5).flatMap { CalendarDate($0) }
        let isSale = try reader.flag(ifPresent: 6) ?? lines.contains { $0.kind == .tickets }
        if isSale { for index in lines.indices { lines[index].isSale = true } }
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.number(2, subject)
        writer.records(3, lines)
        writer.flag(4, isSummed ? true : nil)
        writer.text(5, historyBefore?.description)
        // Store the flag only if no line of the kind `tickets` implies it. A sale that bounced on the day of its
        // payment has only its refunds left.
        writer.flag(6, !lines.isEmpty && lines.allSatisfy(\.isTicketRefund) ? true : nil)
    }
}
