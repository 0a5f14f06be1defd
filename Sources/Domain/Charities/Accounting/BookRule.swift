import DomainCalendar
import DomainCore
import DomainDonors
import DomainTickets
import KVStore

/// Checks that bookings add up to their gifts and deposits, and that the last closed day has its closing.
struct BookRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .bookings:
            let booking: Booking = try item.record()
            // The cases for deposits and sales below check their own bookings.
            if booking.lines.first?.kind == .deposit || booking.lines.first?.isSale == true { return [] }
            // The movements of the gateway and of orders have no record in the organization's bucket.
            if booking.lines.first?.asset == .online || booking.lines.first?.asset == .helpers { return [] }
            if booking.lines.contains(where: { $0.kind == .giftAid }) { return [claim(of: booking)] }
            return [
                gift(OfflineGiftID(booking.subject), of: booking.organization, "its booking") {
                    Self.sum($0?.bookLines ?? []) == Self.sum(booking.lines.filter { !booking.isHistory($0) })
                }
            ]
        case OfflineSale.table.declarations[0].table:
            let sale: OfflineSale = try item.record()
            let key = BookKeys.booking(sale.id.rawValue, of: sale.organization)
            return [
                Expectation("books", key, "the booking of offline sale \(sale.id)") { (booking: Booking) in
                    Self.sum(booking.lines) == Self.sum(sale.bookLines)
                }
            ]
        case .deposits:
            let deposit: Deposit = try item.record()
            let key = BookKeys.booking(deposit.id.rawValue, of: deposit.organization)
            let booking = Expectation("books", key, "the booking of deposit \(deposit.id)") { (booking: Booking) in
                Self.sum(booking.lines) == Self.sum(deposit.bookLines)
            }
            let gifts = (deposit.isCancelled ? [] : deposit.items).map { item in
                guard item.isSale else {
                    return gift(item.gift, of: deposit.organization, "deposit \(deposit.id)") {
                        deposit.agrees(item, with: $0?.payment)
                    }
                }
                let key = OfflineSale.key(ReservationID(item.gift.rawValue), of: deposit.organization)
                return Expectation("books", key, "an offline sale of deposit \(deposit.id)") { (sale: OfflineSale) in
                    deposit.agrees(item, with: sale.payment)
                }
            }
            return gifts + [booking]
        case .bookCounters:
            let id = OrganizationID(try item.number(at: 0))
            guard item.keyBytes == BookKeys.closedDays(of: id).bytes else { return [] }
            let key = BookKeys.closedMonths(of: id).appendingNewestFirst(UInt64(clamping: try item.counter()))
            return [Expectation("books", key, "the last closed month of \(id)") { (_: ClosedMonth) in true }]
        default: return nil
        }
    }

    private func claim(of booking: Booking) -> Expectation {
        let key = GiftAidKeys.schedule(GiftAidClaimID(booking.subject), of: booking.organization)
        return Expectation("books", key, "the booked Gift Aid claim \(booking.subject)") { (found: GiftAidSchedule) in
            Self.sum(found.claim.bookLines(in: .utc)) == Self.sum(booking.lines)
        }
    }

    /// - Parameter holds: The condition on the gift. It receives nil if the gift is deleted.
    private func gift(
        _ id: OfflineGiftID,
        of organization: OrganizationID,
        _ other: String,
        holds: @escaping (OfflineGift?) -> Bool
    ) -> Expectation {
        let key = OfflineGift.key(id, of: organization)
        return Expectation("books", key) { entry in
            let gift = entry.flatMap { try? Stored<OfflineGift>($0, at: key.bytes).record }
            return holds(gift) ? nil : "offline gift \(id) does not match \(other)"
        }
    }

    private static func sum(_ lines: [BookLine]) -> Int128 { lines.reduce(0) { $0 + Int128($1.money.amount) } }
}

/// Checks that the stored sums equal the bookings that are marked as summed. Every booking must have that mark.
struct BookingSumRule: VerificationRule {
    private let audit = DailySums.Audit(rule: "books", subject: "bookings")

    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if item.table == .bookingSums {
            try audit.take(stored: item)
            return []
        }
        guard item.table == .bookings else { return nil }
        let booking: Booking = try item.record()
        guard booking.isSummed else {
            audit.unsummed(booking.subject, &report)
            return []
        }
        let key = OfflineGift.key(OfflineGiftID(booking.subject), of: booking.organization)
        let lookup = Expectation("books", key) { [audit] entry in
            let gift = entry.flatMap { try? Stored<OfflineGift>($0, at: key.bytes).record }
            var sums = DailySums()
            sums.add(booking, inPlaceOf: gift?.summedLines ?? [], sign: 1)
            audit.expect(sums, of: booking.organization)
            return nil
        }
        return [lookup]
    }

    func finish(_ report: inout VerificationReport) { audit.finish(&report) }
}
