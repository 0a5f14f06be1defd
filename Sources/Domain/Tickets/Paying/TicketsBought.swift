package import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// Notifies the holder and the organizers' webhooks of a purchase or free registration.
///
/// The same commit issues the receipt, so that the receipt exists when the email is sent.
struct TicketsBought: Job {
    static let kind = JobKind(33, "tickets-bought")
    let reservation: ReservationID
    let holder: UserID
    /// The organizer who issued complimentary tickets or a staff order. The email counts against their quota. Nil for a
    /// buyer's own purchase, and in a job stored below level 4.
    let issuer: UserID?
    var subject: UInt64 { reservation.rawValue }
    var unknownFields = UnknownFields()

    init(_ reservation: Reservation, issuer: UserID? = nil) {
        self.issuer = issuer
        self.reservation = reservation.id
        holder = reservation.holder
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        holder = try reader.id(2)
        issuer = try reader.id(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, holder)
        writer.id(3, issuer)
    }

    /// Returns the handler. The jobs of a batch share their reads, so the number of round trips does not grow with the
    /// number of purchases.
    static func handler(_ notifier: Notifier, _ observers: [any SaleObserver.Type]) -> JobHandler {
        JobHandler.together(TicketsBought.self) { jobs, group in
            let snapshot = group.snapshot.remembering()
            let holders = Set(jobs.map(\.holder)).sorted()
            let keys = Notifier.keys(of: holders)
            snapshot.expect(keys)
            let purchases = try await Purchase.read(jobs, snapshot)
            let found = try await snapshot.entries(at: keys)
            let topic = Notices.tickets.topic
            let recipients = try await notifier.recipients(holders, keys[...], found[...], of: topic, snapshot)
            let notices = try await notifier.notify(purchases.map(\.message), recipients, group)
            let organizations = Set(purchases.map(\.event.organizationID)).sorted()
            let subscribers = try await snapshot.organizations(organizations, withWebhookFor: .reservationPaid)
            // An order that was issued unpaid is reported when it is paid.
            let paid = purchases.filter { $0.reservation.staffOrder?.price == nil }
            let sales = paid.map {
                ($0.event.organizationID, OrganizerNews.Sum(sale: $0.reservation.price, of: $0.event.id))
            }
            snapshot.expect(sales.map { OrganizerNews.Subscription.key($0.0) })
            let documents = try await observers.salesChanged(purchases.map(\.reservation), snapshot, group)
            let news = try await OrganizerNews.report(sales, group)
            return { txn in
                try await documents(txn)
                try await notices(txn)
                try await news(txn)
                for purchase in paid where subscribers.contains(purchase.event.organizationID) {
                    let payload = ReservationPayload(purchase.reservation)
                    let organization = purchase.event.organizationID
                    try await txn.notifyWebhooks(.reservationPaid, payload, of: organization, at: group.now)
                }
            }
        }
        .sharingCommits()
    }
}

/// A paid reservation with the records that its notification names.
private struct Purchase: Sendable {
    let reservation: Reservation
    let event: Event
    let places: [NoticeArgument]
    let issuer: UserID?

    static func read(_ jobs: [TicketsBought], _ snapshot: Snapshot) async throws -> [Purchase] {
        let reservations: [Stored<Reservation>] =
            try await snapshot.records(at: jobs.map { TicketKeys.reservation($0.reservation, of: $0.holder) })
        // One round trip fills the cache with all events and ticket types.
        let cached = snapshot.remembering()
        _ = try await cached.entries(
            at: reservations.flatMap { [EventKeys.event($0.record.event)] + $0.record.typeKeys }
        )
        var purchases: [Purchase] = []
        for (job, reservation) in zip(jobs, reservations.map(\.record)) {
            let event = try await cached.requiredEvent(reservation.event)
            let places = try await cached.places(of: reservation)
            purchases.append(Purchase(reservation: reservation, event: event, places: places, issuer: job.issuer))
        }
        return purchases
    }

    var message: Notifier.Message {
        var facts = [
            NoticeArgument("event", .text(event.details.name)),
            NoticeArgument("total", .money(reservation.isPricedOffline ? reservation.price : reservation.charge)),
            NoticeArgument("reservation", .text(reservation.id.description)),
        ]
        if let gift = reservation.includedGift {
            facts += [NoticeArgument("gift", .money(Money(gift, reservation.currency))), .variant("with-gift")]
        }
        let subject = NoticeSubject("reservation", reservation.id.rawValue)
        return Notifier.Message(
            user: reservation.holder,
            notice: Notices.tickets,
            subject: subject,
            facts: facts + places,
            cause: reservation.isComplimentary
                ? .account(issuer ?? event.owner, for: event.organizationID)
                : reservation.receiptCause(of: reservation.total.amount),
            tracking: reservation.mailTracking
        )
    }
}

extension Reservation {
    /// Returns the cause of an email about a payment or refund of `amount`, which decides the quota that it counts
    /// against.
    func receiptCause(of amount: Int64) -> MailCause { .payment(of: amount, byCard: payment != nil) }

    /// Links the email that delivers complimentary tickets to the email about their cancellation.
    var mailTracking: MailTracking? { isComplimentary ? MailTracking(id) : nil }

    /// The keys of the items' ticket types.
    package var typeKeys: [DomainKey] { items.map { TicketKeys.type($0.type, of: event) } }
}
