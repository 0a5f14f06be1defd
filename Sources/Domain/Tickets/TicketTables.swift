package import DomainCore

extension Table {
    static let ticketSales = Table(0x60)
    static let ticketTypes = Table(0x61)
    static let ticketPlaces = Table(0x62)
    static let reservations = Table(0x63)
    static let reservationHolders = Table(0x64)
    static let reservationsOfEvents = Table(0x65)
    static let placesOfUsers = Table(0x66)
    static let tickets = Table(0x67)
    static let ticketEvents = Table(0x68)
    static let ticketsOfUsers = Table(0x69)
    static let scans = Table(0x6A)
    static let checkIns = Table(0x6B)
    static let flaggedCheckIns = Table(0x6C)
    static let promoCodes = Table(0x6D)
    static let promoUses = Table(0x6E)
    static let waitlist = Table(0x6F)
    static let waitlistQueue = Table(0x70)
    static let waiting = Table(0x71)
    static let shortTicketCodes = Table(0xB5)
    static let ticketCounts = Table(0xCB)
    static let offlineSales = Table.extended(3)
    static let offlineSalesOfEvents = Table.extended(4)
    static let seatingPlans = Table.extended(5)
    static let seatedTickets = Table.extended(6)
    static let paddles = Table.extended(7)
    static let paddlesOfParties = Table.extended(8)
    /// The rows of this table belong to the commitments capability. ``Paddles`` only checks whether a party has a row.
    package static let commitments = Table.extended(9)
    static let promisers = Table.extended(112)
    static let promisersOfUsers = Table.extended(113)
    static let ticketListings = Table.extended(30)
    static let ticketWords = Table.extended(31)
    static let ticketsByType = Table.extended(32)
    static let ticketsByStart = Table.extended(33)
    static let ticketsByEnd = Table.extended(34)
    static let pendingListings = Table.extended(35)
    static let pendingListingsOfUsers = Table.extended(36)
    static let pendingListingCounts = Table.extended(37)
    static let unconfirmedPlaces = Table.extended(70)
    static let unpaidOrders = Table.extended(240)
    static let offlineSaleSums = Table.extended(241)
    static let offlineSalesByDay = Table.extended(411)
    static let reservationsByCharge = Table.extended(412)
}

extension TicketsCapability {
    package static let tables: [any DeclaredTables] = [
        Reservation.table, Ticket.table, CheckIn.table, WaitlistEntry.table, TicketListing.table, PendingListing.table,
        OfflineSale.table, Paddle.table, Promiser.table, SeatingPlan.declaration,
        TableDeclaration(
            .ticketSales,
            "ticket-sales",
            key: "event",
            value: .record(TicketSales.self),
            personalData: .none
        ),
        TableDeclaration(
            .ticketTypes,
            "ticket-types",
            key: "event │ type",
            value: .record(TicketType.self),
            personalData: .erased("those of a personal event lose their names")
        ),
        TableDeclaration(
            .ticketPlaces,
            "ticket-places",
            key: "event │ type or 0 │ free, sold or returned",
            value: .counter,
            personalData: .none
        ),
        TableDeclaration(.placesOfUsers, "places-of-users", key: "user │ type", value: .counter, personalData: .none),
        TableDeclaration(
            .unconfirmedPlaces,
            "unconfirmed-places",
            key: "event │ type │ digest of a client",
            value: .counter,
            personalData: .none
        ),
        TableDeclaration(
            .offlineSaleSums,
            "offline-sale-sums",
            key: "event │ day, or 0 for all",
            value: .counter,
            personalData: .none
        ),
        TableDeclaration(
            .promoCodes,
            "promo-codes",
            key: "event │ folded code",
            value: .record(PromoCode.self),
            personalData: .none
        ),
        TableDeclaration(
            .promoUses,
            "promo-code-uses",
            key: "event │ folded code │ discount or tickets",
            value: .counter,
            personalData: .none
        ),
        TableDeclaration(
            .ticketCounts,
            "ticket-counts",
            key: "event │ sold, used, or sold in a quarter hour",
            value: .counter,
            personalData: .none
        ),
        TableDeclaration(
            .pendingListingCounts,
            "pending-ticket-listing-counts",
            key: "event",
            value: .counter,
            personalData: .none
        ),
    ]
}

extension Reservation: TableRecord {
    package static let table = RecordTable<Reservation>(
        TableDeclaration(
            .reservations,
            "reservations",
            key: "user │ newest reservation first",
            value: .record(Reservation.self),
            personalData: .erased("names, answers, billing details and the reasons of refunds are removed")
        ),
        indexes: [byID, ofEvent, unpaid, byCharge],
        timers: [RecordTimer { $0.isHeld ? (HoldExpiry($0), $0.holdEnds) : nil }, OrderOverdue.timer]
    ) { TicketKeys.reservation($0.id, of: $0.holder) }

    static let byID = TableIndex<Reservation>(
        .reservationHolders,
        "reservations-by-id",
        key: "reservation",
        value: .record(ReservationHolder.self),
        entries: { [IndexEntry(TicketKeys.holder(of: $0.id), ReservationHolder($0))] },
        record: { try $0.record(ReservationHolder.self).reservationKey }
    )

    static let unpaid = TableIndex<Reservation>(
        .unpaidOrders,
        "unpaid-orders",
        key: "event │ newest reservation first",
        value: .record(ReservationHolder.self),
        entries: { order in
            guard order.isUnpaid else { return [] }
            let key = Table.unpaidOrders.rows(ownedBy: order.event).appendingNewestFirst(order.id)
            return [IndexEntry(key, ReservationHolder(order))]
        },
        record: { try $0.record(ReservationHolder.self).reservationKey }
    )

    static let ofEvent = TableIndex<Reservation>(
        .reservationsOfEvents,
        "reservations-of-events",
        key: "event │ newest reservation first",
        value: .record(ReservationHolder.self),
        entries: {
            [IndexEntry(TicketKeys.reservations(of: $0.event).appendingNewestFirst($0.id), ReservationHolder($0))]
        },
        record: { try $0.record(ReservationHolder.self).reservationKey }
    )
}

extension Ticket: TableRecord {
    package static let table = RecordTable<Ticket>(
        TableDeclaration(
            .tickets,
            "tickets",
            key: "event │ ticket",
            value: .record(Ticket.self),
            personalData: .erased("the name, the answers and the note are removed")
        ),
        indexes: [byID, ofHolder, byShortCode, byTable]
    ) { TicketKeys.ticket($0.id, of: $0.event) }

    static let byID = TableIndex<Ticket>(
        .ticketEvents,
        "tickets-by-id",
        key: "ticket",
        value: .record(TicketIndexEntry.self),
        entries: { [IndexEntry(TicketKeys.event(of: $0.id), TicketIndexEntry($0))] },
        record: { try $0.record(TicketIndexEntry.self).ticketKey }
    )

    static let ofHolder = TableIndex<Ticket>(
        .ticketsOfUsers,
        "tickets-of-users",
        key: "user │ newest ticket first",
        value: .record(TicketIndexEntry.self),
        entries: { [IndexEntry(TicketKeys.ticket($0.id, of: $0.holder), TicketIndexEntry($0))] },
        record: { try $0.record(TicketIndexEntry.self).ticketKey }
    )

    static let byShortCode = TableIndex<Ticket>(
        .shortTicketCodes,
        "short-ticket-codes",
        key: "event │ locator │ ticket",
        value: .record(TicketIndexEntry.self),
        entries: {
            $0.hasShortCode ? [IndexEntry(ShortTicketCode.key($0.id, of: $0.event), TicketIndexEntry($0))] : []
        },
        record: { try $0.record(TicketIndexEntry.self).ticketKey }
    )
}

extension CheckIn: TableRecord {
    package static let table = RecordTable<CheckIn>(
        TableDeclaration(
            .scans,
            "ticket-scans",
            key: "event │ ticket │ nonce",
            value: .record(CheckIn.self),
            personalData: .none
        ),
        indexes: [ofEvent, flagged]
    ) { TicketKeys.scan($0.nonce, of: $0.ticket, at: $0.event) }

    static let ofEvent = list(.checkIns, "ticket-scans-of-events") { _ in true }
    static let flagged = list(.flaggedCheckIns, "flagged-ticket-scans") { $0.isFlagged }

    private static func list(
        _ table: Table,
        _ name: String,
        where isListed: @escaping @Sendable (CheckIn) -> Bool
    ) -> TableIndex<CheckIn> {
        TableIndex(
            table,
            name,
            key: "event │ newest scan first",
            value: .record(CheckInIndexEntry.self),
            entries: { scan in
                let key = table.rows(ownedBy: scan.event).appendingNewestFirst(scan.id)
                return isListed(scan) ? [IndexEntry(key, CheckInIndexEntry(scan))] : []
            },
            record: { row in
                let entry: CheckInIndexEntry = try row.record()
                return TicketKeys.scan(entry.nonce, of: entry.ticket, at: EventID(try row.number(at: 0)))
            }
        )
    }
}

extension WaitlistEntry: TableRecord {
    package static let table = RecordTable<WaitlistEntry>(
        TableDeclaration(
            .waitlist,
            "waitlist-entries",
            key: "user │ newest entry first",
            value: .record(WaitlistEntry.self),
            personalData: .erased("the entries leave the queue, which removes a guest's name")
        ),
        indexes: [queue, byType]
    ) { TicketKeys.waitlist(of: $0.user).appendingNewestFirst($0.id) }

    static let queue = TableIndex<WaitlistEntry>(
        .waitlistQueue,
        "waitlist-queues",
        key: "event │ entry",
        value: .record(QueuedEntry.self),
        entries: { $0.isWaiting ? [IndexEntry(TicketKeys.queue(of: $0.event).appending($0.id), QueuedEntry($0))] : [] },
        record: { try $0.record(QueuedEntry.self).entryKey }
    )

    static let byType = TableIndex<WaitlistEntry>(
        .waiting,
        "waiting-users",
        key: "user │ type │ visit, for a guest",
        value: .record(QueuedEntry.self),
        isUnique: true,
        entries: { entry in
            guard entry.isWaiting else { return [] }
            return [IndexEntry(TicketKeys.waiting(entry.user, as: entry.guest, for: entry.type), QueuedEntry(entry))]
        },
        record: { try $0.record(QueuedEntry.self).entryKey }
    )
}
