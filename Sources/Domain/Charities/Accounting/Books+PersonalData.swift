import DomainAccounts
import DomainCore

extension Books {
    /// The personal data in the books of a user's personal organization, which has the same id as the user.
    static let personalData: [PersonalDataPart] = [
        .export("deposits", under: Table.deposits.rows(of:)) { (deposit: Deposit) in
            [
                "id": .init(deposit.id), "date": .text(deposit.date.description), "money": .init(deposit.total),
                "reference": .init(deposit.reference),
            ]
        },
        .each("deposit-references", under: Table.deposits.rows(of:)) { (stored: Stored<Deposit>, context) in
            var deposit = stored.record
            deposit.reference = nil
            if deposit != stored.record { context.replace(stored, with: deposit) }
        },
        .each("booking-references", under: Table.bookings.rows(of:)) { (stored: Stored<Booking>, context) in
            var booking = stored.record
            for index in booking.lines.indices { booking.lines[index].reference = nil }
            if booking != stored.record { context.replace(stored, with: booking) }
        },
        // Delete the counters first, because one of them refers to a closed month.
        .delete(under: Table.bookCounters.rows(of:)),
        .delete(under: Table.closedMonths.rows(of:)),
        .delete(under: Table.accountCodes.rows(of:)),
    ]
}
