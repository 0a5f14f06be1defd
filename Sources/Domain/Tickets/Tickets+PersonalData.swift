import DomainAccounts
package import DomainCore
import DomainDonations
import DomainEvents
import DomainNotifications
import KVStore

extension TicketsCapability: PersonalDataProvider {
    /// The `export…` parts make up a user's data export. The other parts are the steps of a user's erasure, in order.
    package static let personalData: [PersonalDataPart] = [
        .export("reservations", under: TicketKeys.reservations(of:), row),
        .export("tickets", exportTickets),
        .export("waitlistEntries", under: TicketKeys.waitlist(of:)) { (entry: WaitlistEntry) in
            [
                "id": .init(entry.id), "eventId": .init(entry.event), "ticketTypeId": .init(entry.type),
                "quantity": .integer(entry.quantity), "reservationId": .init(entry.reservation),
                "guestName": .init(entry.isWaiting ? entry.guest?.name : nil), "createdAt": .init(entry.made),
            ]
        },
        // Leaving a waitlist and releasing a hold run in their own commits, and offer the places to other users.
        .each("waitlist", under: TicketKeys.waitlist(of:)) { (stored: Stored<WaitlistEntry>, context) in
            guard stored.record.isWaiting else { return }
            try await context.registry[Tickets.self].waitlist.leave(stored.record.id, by: context.user)
        },
        .each("reservations", under: TicketKeys.reservations(of:)) { (stored: Stored<Reservation>, context) in
            var reservation = stored.record
            var version = stored.version
            let key = TicketKeys.reservation(reservation.id, of: context.user)
            if reservation.status == .held {
                let reservations = context.registry[Tickets.self].reservations
                try await reservations.release(reservation.id, by: context.user)
                guard
                    let released = try await reservations.services.database.snapshot().record(Reservation.self, at: key)
                else { return }
                reservation = released.record
                version = released.version
            }
            let old = reservation
            reservation.erasePersonalData()
            guard reservation != old else { return }
            context.replace(Stored(old, version: version), with: reservation)
        },
        .each("ticket-attendees", under: TicketKeys.tickets(of:)) { (listed: Stored<TicketIndexEntry>, context) in
            let key = TicketKeys.ticket(listed.record.ticket, of: listed.record.event)
            guard let stored = try await context.snapshot.record(Ticket.self, at: key) else { return }
            var ticket = stored.record
            ticket.erasePersonalData()
            if ticket != stored.record { context.replace(stored, with: ticket) }
        },
        .exportPersonalEvents("ticketTypes") { event, snapshot in
            try await snapshot.allRecords(TicketType.self, under: TicketKeys.types(of: event)).map(\.record).map {
                ["id": .init($0.id), "eventId": .init(event), "name": .text($0.details.name), "price": .init($0.price)]
            }
        },
        .eachPersonalEvent("ticket-type-names", eraseTypeNames),
        .export("offlineSales", under: Table.offlineSales.rows(of:)) { (sale: OfflineSale) in
            [
                "reservationId": .init(sale.order), "eventId": .init(sale.event), "money": .init(sale.money),
                "date": .text(sale.date.description), "reference": .init(sale.reference),
            ]
        },
        .each("offline-sale-references", under: Table.offlineSales.rows(of:)) {
            (stored: Stored<OfflineSale>, context) in
            var sale = stored.record
            if sale.payment.reference.take() != nil { context.replace(stored, with: sale) }
        },
        .eachPersonalEvent("kept-tickets") { event, context in
            try await KeptTickets.eraseNames(of: event, context.registry.services.database)
        },
        .each("promisers", under: Promiser.keys(of:), Promiser.erase),
        .eachPersonalEvent("promisers-without-address", Promiser.eraseUnreachable),
        .step("ticket-transfers", eraseNameInTransfers),
        // This step must run after the names were removed from the account, the reservations and the tickets.
        .step("ticket-listings") { context in
            let database = context.registry[Tickets.self].reservations.services.database
            let page = try await context.snapshot.tickets(naming: context.user, after: context.cursor)
            try await ListingWriter(database).refresh(page.tickets)
            return page.next
        },
    ]

    @Sendable private static func eraseTypeNames(_ event: EventID, _ context: inout ErasureContext) async throws {
        let types = try await context.snapshot.allRecords(TicketType.self, under: TicketKeys.types(of: event))
        for (index, stored) in types.enumerated() {
            var type = stored.record
            type.details.name = "Ticket \(index + 1)"
            guard type != stored.record else { continue }
            context.replace(TicketKeys.type(type.id, of: event), version: stored.version, with: type)
        }
    }

    // MARK: Export

    @Sendable private static func row(_ reservation: Reservation) -> ExportValue {
        let items = reservation.items.map { item -> ExportValue in
            [
                "ticketTypeId": .init(item.type), "quantity": .integer(item.quantity), "price": .integer(item.price),
                "discount": .integer(reservation.discount(on: item)),
            ]
        }
        let refunds = reservation.refunds.map { refund -> ExportValue in
            ["amount": .integer(refund.amount), "reason": .init(refund.reason), "createdAt": .init(refund.at)]
        }
        return [
            "id": .init(reservation.id), "eventId": .init(reservation.event), "status": .text(reservation.status.name),
            "items": .list(items), "total": .init(reservation.price), "promoCode": .init(reservation.promoCode),
            "ticketIds": .list(reservation.tickets.map { .init($0) }), "refunds": .list(refunds),
            "attendees": .list(reservation.attendees.map(exported)),
            "paidOffline": .init(reservation.paidOffline?.amount), "createdAt": .init(reservation.made),
            "company": .init(reservation.company), "billingAddress": .init(reservation.billing?.address),
            "buyerReference": .init(reservation.billing?.reference),
            "giftTaxReceipt": reservation.taxDetailsOfGift?.exported ?? .null,
        ]
    }

    private static func exported(_ attendee: TicketAttendee?) -> ExportValue {
        let answers = (attendee?.answers ?? []).map { answer -> ExportValue in
            ["questionId": .integer(Int64(answer.question)), "answer": .text(answer.text)]
        }
        return ["name": .init(attendee?.name), "answers": .list(answers)]
    }

    @Sendable private static func exportTickets(_ context: ExportContext) async throws -> ([ExportValue], [UInt8]?) {
        let listed = try await context.snapshot.page(
            Ticket.ofHolder,
            under: TicketKeys.tickets(of: context.user),
            context.page
        )
        return (listed.items.map { ticketRow($0.record) }, listed.next)
    }

    private static func ticketRow(_ ticket: Ticket) -> ExportValue {
        [
            "id": ExportValue(ticket.id), "eventId": ExportValue(ticket.event),
            "ticketTypeId": ExportValue(ticket.type), "status": .text(ticket.status.name),
            "price": ExportValue(ticket.price), "usedAt": ExportValue(ticket.use?.at),
            "gate": ExportValue(ticket.use?.gate), "attendee": exported(ticket.attendee),
            "table": ExportValue(ticket.tableNumber),
            "acceptedAt": ExportValue(ticket.acceptedAt),
            "note": ExportValue(ticket.noteAboutHolder),
        ]
    }

    // MARK: Transfers

    /// Removes the erased user's name from other users' notifications about transfers. Both parties to a transfer are
    /// notified with both user names, so the user's own notifications lead to the inboxes that quote the name.
    ///
    /// The cursor is the id of the user's notification, followed by the cursor in the other party's inbox.
    @Sendable private static func eraseNameInTransfers(_ context: inout ErasureContext) async throws -> [UInt8]? {
        guard let username = context.erasure.username else { return nil }
        let inbox = Notification.keys(of: context.user)
        let idBytes = MemoryLayout<UInt64>.size
        let start = inbox.bytes + (context.cursor ?? []).prefix(idBytes)
        let page = try await context.snapshot.scan(KeyRange(start, inbox.range.upper), limit: ErasureContext.pageSize)

        for (index, item) in page.entries.enumerated() {
            let own = try Stored<Notification>(item.entry, at: item.key).record
            guard let other = try await otherParty(of: own, than: username, context.snapshot) else { continue }
            let inner = item.key == start ? context.cursor?.dropFirst(idBytes) ?? [] : []
            let next = try await context.visitNotifications(of: other, after: inner.isEmpty ? nil : Array(inner)) {
                stored,
                context in
                guard stored.record.isAboutTransfer,
                    let erased = stored.record.erasing(where: { $0.isParty && $0.value == .text(username) })
                else { return }
                context.replace(erased.key, version: stored.version, with: erased)
            }
            if let next { return inbox.place(of: item.key) + next }
            return (page.entries.dropFirst(index + 1).first?.key ?? page.next).map(inbox.place(of:))
        }
        return page.next.map(inbox.place(of:))
    }

    private static func otherParty(
        of notification: Notification,
        than username: String,
        _ snapshot: Snapshot
    ) async throws -> UserID? {
        guard notification.isAboutTransfer,
            case .text(let text) = notification.facts.first(where: { $0.isParty && $0.value != .text(username) })?.value,
            let name = Username(text)
        else { return nil }
        return try await snapshot.userID(named: name)
    }
}

extension Reservation {
    mutating func erasePersonalData() {
        attendees = []
        staffOrder?.name = nil
        billing = nil
        giftTaxDetails = []
        for index in refunds.indices { refunds[index].reason = nil }
    }
}

extension Ticket {
    mutating func erasePersonalData() {
        attendee = nil
        note = nil
        hostEntry = nil
    }
}

extension TicketTransferred {
    /// Returns the job's writes, guarded so that they cannot leave the name of an erased party in a notification.
    ///
    /// - Parameter notify: Writes the notification, with the names in `snapshot`.
    func respectingErasures(_ notify: @escaping JobChanges, _ snapshot: Snapshot) async throws -> JobChanges {
        let (recipient, other) = isForReceiver ? (receiver, giver) : (giver, receiver)
        guard try await snapshot.isErased(recipient) else {
            let quoted = try await snapshot.isErased(other) ? [recipient] : [recipient, other]
            return { txn in
                for user in quoted { txn.requireNotErased(user) }
                try await notify(txn)
            }
        }
        // The recipient was erased before this job ran, so the erasure found no notification that leads to the other
        // party. The other party's job ran shortly before, so remove the name from its notification here.
        let latest = try await snapshot.notifications(of: other).first {
            $0.record.isAboutTransfer && $0.record.subject.id == ticket.rawValue
        }
        let erased = latest?.record.erasing { $0.name == (isForReceiver ? "receiver" : "giver") }
        return { txn in
            if let erased, try await txn.get(erased.key.bytes) != nil { txn.put(erased, at: erased.key) }
        }
    }
}

extension Notification {
    fileprivate var isAboutTransfer: Bool { notice == Notices.ticketTransferred.rawValue }
}

extension NoticeArgument {
    fileprivate var isParty: Bool { name == "giver" || name == "receiver" }
}
