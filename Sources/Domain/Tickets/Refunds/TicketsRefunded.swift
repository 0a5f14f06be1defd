import DomainCore
import DomainEvents
import DomainNotifications
import DomainPayments
import KVStore

/// Reports a ticket refund to the buyer, any other holders of the tickets and the organizers' webhooks. The buyer is
/// not notified of their own chargeback. A refund that is divided among several cards is reported once, with its sum.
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
            let variant = try await Notice.variant(for: refund, of: reservation, in: run.snapshot)
            var amount = refund.amount
            // A part that its card cannot take has its own notification.
            for part in reservation.refunds where part.firstPart == refund.id {
                let partVariant = try await Notice.variant(for: part, of: reservation, in: run.snapshot)
                if partVariant.isEmpty == variant.isEmpty { amount += part.amount }
            }
            let facts = [
                NoticeArgument("event", .text(event.details.name)),
                NoticeArgument("amount", .money(Money(amount, reservation.currency))),
                NoticeArgument("tickets", .text(String(refund.tickets.count))),
                NoticeArgument("reservation", .text(reservation.id.description)),
            ]
            let subject = NoticeSubject("reservation", reservation.id.rawValue)
            // The event may have been cancelled only after this refund.
            let isCancelled = event.status == .cancelled && !tickets.contains { $0.record.status == .refunded }
            let hasPaidOffline = (reservation.staffOrder?.received ?? 0) > 0 && !reservation.isKeptByStaff
            let buyerVariant: [NoticeArgument] =
                hasPaidOffline && refund.amount == 0 ? [.variant(Notice.paidOffline)] : variant
            let cancellation = MailCause.cancellation(by: event.owner, for: event.organizationID)
            var notices: [JobChanges] = []
            // If a refund ended no ticket and could not go to a guest's card, this job does not notify the guest.
            // Another notification tells them that the money is still owed.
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
