import DomainCore

/// An event's tables and guests, from one snapshot. Guests whose payment is disputed are included, and those with
/// cancelled or refunded tickets are not.
package struct SeatingChart: Sendable {
    package struct SeatedTable: Sendable {
        package let table: DiningTable
        package let guests: [GuestListEntry]

        package var isOverfull: Bool { guests.count > table.size }
    }

    /// The guests of one reservation.
    package struct SeatedParty: Sendable {
        package let id: ReservationID
        /// The party's guests. The array is never empty.
        package let guests: [GuestListEntry]

        package var name: String? { guests[0].buyerName ?? guests[0].name }
        /// The paddle number that the party shares, or else the number of its first guest.
        package var paddle: Int64? { (guests.first { $0.ticket.paddle == nil } ?? guests[0]).paddle }
    }

    package let tables: [SeatedTable]
    /// The parties, in the order of their names.
    package let parties: [SeatedParty]

    package var guests: [GuestListEntry] { parties.flatMap(\.guests) }
    package var unseated: [GuestListEntry] { guests.filter { $0.ticket.tableNumber == nil } }

    init(_ plan: SeatingPlan, _ guests: [GuestListEntry]) {
        let parties = Dictionary(grouping: guests, by: \.ticket.reservation)
            .map { SeatedParty(id: $0.key, guests: $0.value) }
            .map { (order: $0.name?.searchable ?? "", party: $0) }
            .sorted { ($0.order, $0.party.id) < ($1.order, $1.party.id) }
            .map(\.party)
        let seated = Dictionary(grouping: parties.flatMap(\.guests), by: \.ticket.tableNumber)
        self.parties = parties
        tables = plan.tables.map { SeatedTable(table: $0, guests: seated[$0.number] ?? []) }
    }
}
