import DomainAccounts
import DomainCore
import DomainEvents
import DomainNotifications
import DomainPayments
import KVStore

/// Emails a buyer about the payment of an order. The job is stored in the buyer's home.
struct OrderMail: Job {
    static let kind = JobKind(7, "order-payment-requested")
    static let unpaidVariant = "unpaid"
    static let noCardVariant = "unpaid-no-card"

    /// The purpose of the email.
    enum Reason: UInt64 {
        /// Asks for the payment of an order that is held or unpaid.
        case request = 0
        /// Sends a new invoice after the billing details have changed.
        case invoice = 1
        /// An unpaid order is now paid. This is also reported to the organizers.
        case paid = 2
    }

    let reason: Reason
    let reservation: ReservationID
    let holder: UserID
    /// The user who caused the email: the buyer, or an organizer. An organizer's email is dropped if they are blocked
    /// or no longer a manager, or if an admin has hidden the event.
    let author: UserID
    var subject: UInt64 { reservation.rawValue }
    var revision: UInt64 { reason.rawValue }
    var unknownFields = UnknownFields()

    init(_ reason: Reason, _ order: Reservation, by author: UserID) {
        self.reason = reason
        reservation = order.id
        holder = order.holder
        self.author = author
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        holder = try reader.id(2)
        author = try reader.id(3)
        reason = try reader.number(ifPresent: 4).flatMap(Reason.init) ?? .request
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, holder)
        writer.id(3, author)
        writer.number(4, reason == .request ? nil : reason.rawValue)
    }

    static func handler(_ notifier: Notifier, _ context: TicketContext) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            guard let order = try await run.snapshot.reservation(job.reservation, of: job.holder),
                let event = try await run.snapshot.event(order.event)
            else { return { _ in } }
            var changes = job.reason == .paid ? try await report(order, of: event, run) : []
            if let message = try await job.message(about: order, of: event, context, run.snapshot) {
                changes.append(try await notifier.notify(message, run))
            }
            let all = changes
            return { txn in for change in all { try await change(txn) } }
        }
    }

    private static func report(_ order: Reservation, of event: Event, _ run: JobRun) async throws -> [JobChanges] {
        let organization = event.organizationID
        // The managers' digest counts an order once, even if a bounce makes its buyer pay again.
        let sum = OrganizerNews.Sum(sale: order.netPrice, of: event.id)
        let sums = order.staffOrder?.wasSettled == true ? [] : [(organization, sum)]
        let news = try await OrganizerNews.report(sums, run.group)
        guard try await run.snapshot.hasWebhook(organization, for: .reservationPaid) else { return [news] }
        let payload = ReservationPayload(order)
        return [news, { try await $0.notifyWebhooks(.reservationPaid, payload, of: organization, at: run.now) }]
    }

    private func message(
        about order: Reservation,
        of event: Event,
        _ context: TicketContext,
        _ snapshot: Snapshot
    ) async throws -> Notifier.Message? {
        let isByBuyer = author == holder
        guard !order.isKeptByStaff, reason != .request || order.isHeld || order.isUnpaid else { return nil }
        if !isByBuyer {
            guard !event.isHiddenByAdmin, try await snapshot.mayPublish(author, for: event.organizationID) else {
                return nil
            }
        }
        var facts = [
            NoticeArgument("event", .text(event.details.name)),
            NoticeArgument("total", .money(order.isUnpaid ? order.due : order.netPrice)),
        ]
        if reason == .request {
            facts.append(NoticeArgument("until", .instant(order.staffOrder?.payBy ?? order.expires)))
            facts += try await snapshot.places(of: order)
            let takesCard = order.acceptsCard && context.payments.hasGateway
            if order.isUnpaid { facts.append(.variant(takesCard ? Self.unpaidVariant : Self.noCardVariant)) }
        }
        let notice =
            switch reason {
            case .request: Notices.paymentRequested
            case .invoice: Notices.ticketInvoice
            case .paid: Notices.orderPaid
            }
        return Notifier.Message(
            user: holder,
            notice: notice,
            subject: NoticeSubject("reservation", order.id.rawValue),
            facts: facts,
            cause: isByBuyer && reason == .paid ? .cardPayment : .account(author, for: event.organizationID)
        )
    }
}

extension Reservation {
    /// Writes what follows every change of a sale's money or tickets: the suspension during a dispute, the update of
    /// its documents and, if the change has left nothing due for tickets that stay valid, the report that it is paid.
    func followChange(
        since old: Reservation,
        by user: UserID,
        at now: Instant,
        in txn: Transaction
    )
        async throws(TransactionError)
    {
        try await updateSuspension(in: txn)
        try scheduleReceipt(at: now, in: txn)
        guard old.isUnpaid, !isUnpaid, status == .paid else { return }
        try txn.schedule(OrderMail(.paid, self, by: user), at: now)
    }
}

extension Transaction {
    func schedule(_ mail: OrderMail, at now: Instant) throws(TransactionError) {
        // The same job may be waiting already.
        cancel(mail, at: Home(of: mail.holder), due: now)
        try schedule(mail, at: Home(of: mail.holder), due: now)
    }
}
