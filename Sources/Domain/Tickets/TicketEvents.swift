internal import DomainAccounts
internal import DomainCore
internal import DomainEvents
internal import DomainNotifications
internal import DomainPayments
internal import KVStore

/// Reports a ticket refund to the buyer, any other holders of the tickets and the organizers' webhooks. The buyer is
/// not notified of their own chargeback.
struct TicketsRefunded: Job {
    static let kind = JobKind(38, "tickets-refunded")
    let reservation: ReservationID
    let buyer: UserID
    let refund: RefundID
    var subject: UInt64 { reservation.rawValue }
    var revision: UInt64 { refund.rawValue }
    var unknownFields = UnknownFields()

    init(_ reservation: Reservation, _ refund: Reservation.Refund) {
        self.reservation = reservation.id
        buyer = reservation.holder
        self.refund = refund.id
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        buyer = try reader.id(2)
        refund = try reader.id(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, buyer)
        writer.id(3, refund)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(TicketsRefunded.self) { job, run in
            let key = TicketKeys.reservation(job.reservation, of: job.buyer)
            guard let reservation = try await run.snapshot.record(Reservation.self, at: key)?.record,
                let refund = reservation.refunds.first(where: { $0.id == job.refund })
            else { throw RecordError("refund \(job.refund) is missing") }
            let event = try await run.snapshot.requiredEvent(reservation.event)
            let tickets: [Stored<Ticket>] = try await run.snapshot.records(
                at: refund.tickets.map { TicketKeys.ticket($0, of: reservation.event) }
            )
            let facts = [
                NoticeArgument("event", .text(event.details.name)),
                NoticeArgument("amount", .money(Money(refund.amount, reservation.currency))),
                NoticeArgument("tickets", .text(String(refund.tickets.count))),
                NoticeArgument("reservation", .text(reservation.id.description)),
            ]
            let subject = NoticeSubject("reservation", reservation.id.rawValue)
            // The event may have been cancelled only after this refund.
            let isCancelled = event.status == .cancelled && !tickets.contains { $0.record.status == .refunded }
            let variant = try await Notice.variant(for: refund, of: reservation, in: run.snapshot)
            let hasPaidOffline = (reservation.staffOrder?.received ?? 0) > 0 && !reservation.isKeptByStaff
            let buyerVariant: [NoticeArgument] = hasPaidOffline ? [.variant(Notice.paidOffline)] : variant
            let cancellation = MailCause.cancellation(by: event.owner, for: event.organizationID)
            var notices: [JobChanges] = []
            let hasNews = !refund.tickets.isEmpty || variant.isEmpty || !reservation.holder.isGuest
            if !refund.isByBank, hasNews {
                notices.append(
                    try await notifier.notify(
                        .init(
                            user: reservation.holder,
                            notice: isCancelled ? Notices.ticketsCancelled : Notices.ticketsRefunded,
                            subject: subject,
                            facts: facts + buyerVariant,
                            cause: reservation.isComplimentary
                                ? cancellation : reservation.receiptCause(of: refund.amount),
                            tracking: reservation.mailTracking
                        ),
                        run
                    )
                )
            }
            for ticket in tickets.map(\.record) where ticket.holder != reservation.holder {
                notices.append(
                    try await notifier.notify(
                        .init(
                            user: ticket.holder,
                            notice: isCancelled ? Notices.ticketCancelled : Notices.ticketEnded,
                            subject: NoticeSubject("ticket", ticket.id.rawValue),
                            facts: [facts[0], NoticeArgument("ticket", .text(ticket.id.description))] + variant,
                            cause: cancellation,
                            tracking: MailTracking(ticket.id, part: ticket.holder.rawValue)
                        ),
                        run
                    )
                )
            }
            let notifications = notices
            let hasSubscriber = try await run.snapshot.hasWebhook(event.organizationID, for: .reservationRefunded)
            return { txn in
                for notice in notifications { try await notice(txn) }
                guard hasSubscriber else { return }
                let payload = ReservationPayload(reservation)
                try await txn.notifyWebhooks(.reservationRefunded, payload, of: event.organizationID, at: run.now)
            }
        }
    }
}

/// Notifies one party of a ticket transfer. Each party has its own job, stored in their home.
struct TicketTransferred: Job {
    static let kind = JobKind(34, "ticket-transferred")
    let ticket: TicketID
    let event: EventID
    let giver: UserID
    let receiver: UserID
    /// Whether this job notifies the receiver rather than the giver.
    let isForReceiver: Bool
    /// The ticket's code revision after the transfer.
    let code: UInt64
    var subject: UInt64 { ticket.rawValue }
    var revision: UInt64 { code << 1 | (isForReceiver ? 1 : 0) }
    var unknownFields = UnknownFields()

    init(_ ticket: Ticket, by giver: UserID, isForReceiver: Bool) {
        self.ticket = ticket.id
        event = ticket.event
        self.giver = giver
        receiver = ticket.holder
        self.isForReceiver = isForReceiver
        code = UInt64(ticket.revision)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        ticket = try reader.id(1)
        event = try reader.id(2)
        giver = try reader.id(3)
        receiver = try reader.id(4)
        isForReceiver = try reader.flag(5)
        code = try reader.number(6)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, ticket)
        writer.id(2, event)
        writer.id(3, giver)
        writer.id(4, receiver)
        writer.flag(5, isForReceiver)
        writer.number(6, code)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(TicketTransferred.self) { job, run in
            let event = try await run.snapshot.requiredEvent(job.event)
            let facts = [
                NoticeArgument("event", .text(event.details.name)),
                NoticeArgument("giver", .text(try await run.snapshot.username(of: job.giver))),
                NoticeArgument("receiver", .text(try await run.snapshot.username(of: job.receiver))),
                NoticeArgument("ticket", .text(job.ticket.description)),
            ]
            let notify = try await notifier.notify(
                .init(
                    user: job.isForReceiver ? job.receiver : job.giver,
                    notice: Notices.ticketTransferred,
                    subject: NoticeSubject("ticket", job.ticket.rawValue),
                    facts: facts,
                    cause: .account(job.giver),
                    tracking: job.isForReceiver ? MailTracking(job.ticket, part: job.receiver.rawValue) : nil
                ),
                run
            )
            return try await job.respectingErasures(notify, run.snapshot)
        }
    }
}

/// Notifies a waitlisted user that places are held for them.
struct PlacesOffered: Job {
    static let kind = JobKind(40, "places-offered")
    let reservation: ReservationID
    let user: UserID
    var subject: UInt64 { reservation.rawValue }
    var unknownFields = UnknownFields()

    init(_ reservation: Reservation) {
        self.reservation = reservation.id
        user = reservation.holder
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        user = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, user)
    }

    static func handler(_ notifier: Notifier) -> JobHandler {
        JobHandler.commit(PlacesOffered.self) { job, run in
            let key = TicketKeys.reservation(job.reservation, of: job.user)
            guard let reservation = try await run.snapshot.record(Reservation.self, at: key)?.record else {
                throw RecordError("reservation \(job.reservation) is missing")
            }
            let event = try await run.snapshot.requiredEvent(reservation.event)
            let facts = [
                NoticeArgument("event", .text(event.details.name)),
                NoticeArgument("until", .instant(reservation.expires)),
                NoticeArgument("reservation", .text(reservation.id.description)),
            ]
            return try await notifier.notify(
                .init(
                    user: job.user,
                    notice: Notices.placesOffered,
                    subject: NoticeSubject("reservation", job.reservation.rawValue),
                    facts: facts + run.snapshot.places(of: reservation),
                    cause: reservation.guest?.isConfirmed == false ? .visitor : .recipient
                ),
                run
            )
        }
    }
}

/// Notifies the organizers' webhooks of a check-in.
struct TicketCheckedIn: Job {
    static let kind = JobKind(35, "ticket-checked-in")
    let checkIn: CheckIn
    var subject: UInt64 { checkIn.ticket.rawValue }
    var unknownFields = UnknownFields()

    init(_ checkIn: CheckIn) { self.checkIn = checkIn }

    init(from reader: inout RecordReader) throws(RecordError) { checkIn = try reader.record(1) }

    func write(to writer: inout RecordWriter) { writer.record(1, checkIn) }

    static func handler() -> JobHandler {
        JobHandler.commit(TicketCheckedIn.self) { job, run in
            let organization = try await run.snapshot.requiredEvent(job.checkIn.event).organizationID
            guard try await run.snapshot.hasWebhook(organization, for: .ticketCheckedIn) else { return { _ in } }
            return { txn in
                try await txn.notifyWebhooks(
                    .ticketCheckedIn,
                    CheckInPayload(job.checkIn),
                    of: organization,
                    at: run.now
                )
            }
        }
    }
}

extension Snapshot {
    /// Returns a user's name, or a placeholder if they have no account.
    fileprivate func username(of user: UserID) async throws(TransactionError) -> String {
        try await self.user(user)?.username.description ?? Notification.erasedName
    }

    /// Returns one line per item of a reservation, such as `2 × Runner`.
    func places(of reservation: Reservation) async throws(TransactionError) -> [NoticeArgument] {
        let types: [Stored<TicketType>] = try await records(at: reservation.typeKeys)
        return zip(reservation.items, types).map { item, type in
            NoticeArgument("places", .text("\(item.quantity) × \(type.record.details.name)"))
        }
    }
}
