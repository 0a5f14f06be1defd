package import DomainCore
package import KVStore

// The indexes of the payments for tickets whose times do not follow from any id. Staff date an offline payment freely,
// and a card can be settled any time after its charge.

extension Backfill {
    fileprivate static let saleTimes = Backfill("sale-times", since: 9)
}

extension OfflineSale {
    /// Lists a payment under the day of each of its movements. The books list it under the days on which it is booked,
    /// and those differ from its own days in a closed month.
    static let byDay = TableIndex<Self>(
        .offlineSalesByDay,
        "offline-sales-by-day",
        key: "organization │ day │ payment",
        backfill: .saleTimes,
        entries: { sale in
            Set(sale.payment.movements.map(\.date)).sorted().map {
                IndexEntry(list(on: $0, of: sale.organization).appending(sale.id))
            }
        },
        record: { try key(ReservationID($0.number(at: 16)), of: OrganizationID($0.number(at: 0))) }
    )

    fileprivate static func list(on day: CalendarDate, of organization: OrganizationID) -> DomainKey {
        Table.offlineSalesByDay.rows(ownedBy: organization).appending(UInt64(clamping: day.daysSince1970))
    }
}

extension Reservation {
    /// Lists an order under each ``OnlinePayment/charged``. Most orders have none, because they are settled at once.
    static let byCharge = TableIndex<Reservation>(
        .reservationsByCharge,
        "reservations-by-charge",
        key: "event │ time of the charge │ reservation",
        value: .record(ReservationHolder.self),
        backfill: .saleTimes,
        entries: { order in
            Set(order.onlinePayments.compactMap(\.charged)).sorted().map {
                IndexEntry(list(chargedAt: $0, of: order.event).appending(order.id), ReservationHolder(order))
            }
        },
        record: { try $0.record(ReservationHolder.self).reservationKey }
    )

    fileprivate static func list(chargedAt time: Instant, of event: EventID) -> DomainKey {
        Table.reservationsByCharge.rows(ownedBy: event).appending(time.milliseconds)
    }
}

extension Snapshot {
    /// Returns the offline payments for tickets that have a movement on some days, or nil until their index is built.
    package func offlineSaleIDs(
        of organization: OrganizationID,
        on days: ClosedRange<CalendarDate>
    ) async throws -> Set<ReservationID>? {
        guard try await isReadable(OfflineSale.byDay) else { return nil }
        return try await reservationIDs(
            from: OfflineSale.list(on: days.lowerBound, of: organization),
            through: OfflineSale.list(on: days.upperBound, of: organization)
        )
    }

    /// Returns the offline payments for the tickets of some events, if their ids are in a range.
    package func offlineSaleIDs(
        of organization: OrganizationID,
        at events: [EventID],
        in range: ClosedRange<UInt64>
    ) async throws -> Set<ReservationID> {
        let ranges = events.map { event in
            let list = OfflineSale.list(of: event, organization)
            return KeyRange(
                list.appendingNewestFirst(range.upperBound).bytes,
                list.appendingNewestFirst(range.lowerBound).range.upper
            )
        }
        var ids: Set<ReservationID> = []
        try await forEachPage(in: ranges) { entries in
            ids.formUnion(try entries.map { try ReservationID(~ScannedEntry($0).number(at: 16)) })
        }
        return ids
    }

    /// Returns an event's orders that have an ``OnlinePayment/charged`` in a period, or nil until their index is built.
    package func reservationIDs(
        of event: EventID,
        chargedIn period: ClosedRange<Instant>
    ) async throws -> Set<ReservationID>? {
        guard try await isReadable(Reservation.byCharge) else { return nil }
        return try await reservationIDs(
            from: Reservation.list(chargedAt: period.lowerBound, of: event),
            through: Reservation.list(chargedAt: period.upperBound, of: event)
        )
    }

    private func reservationIDs(from first: DomainKey, through last: DomainKey) async throws -> Set<ReservationID> {
        var ids: Set<ReservationID> = []
        try await forEachPage(in: [KeyRange(first.bytes, last.range.upper)]) { entries in
            ids.formUnion(try entries.map { try ReservationID(ScannedEntry($0).number(at: 16)) })
        }
        return ids
    }
}
