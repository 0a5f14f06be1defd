import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// A ``DispatchEvent`` with the records that its notices depend on, as they are when its job runs. A *row* is a
/// ``NoticeRow``: one recipient's notice.
struct EventContext {
    let event: DispatchEvent
    /// Nil for an event of an order or an engagement.
    private(set) var request: DispatchRequest?
    private(set) var order: Order?
    /// The event's offer, unless it or its associate's engagement has ended.
    private(set) var openOffer: DispatchOffer?
    /// Whether moderation has stopped the requester, the service or the organization. Read only where a row needs it.
    private(set) var isBarred = false
    /// The cause of emails to the associate, if they are engaged. Read only where a row needs it.
    private var engagementCause: MailCause?

    var awaitsAnswer: Bool { request?.assignment.map { $0.associate == event.associate && !$0.isAccepted } ?? false }
    var isEngaged: Bool { engagementCause != nil }
    var organization: OrganizationID { terms?.organization ?? OrganizationID(event.subject) }
    private var terms: RequestTerms? { order?.terms ?? request?.terms }

    /// - Parameter known: The order right after the event, or nil to read its current state.
    init(_ event: DispatchEvent, order known: Order?, _ snapshot: Snapshot) async throws {
        self.event = event
        order = known
        if let id = event.order {
            if known == nil { order = try await snapshot.order(id)?.record }
        } else if let id = event.request {
            request = try await snapshot.dispatchRequest(id)?.record
        }
        if event.request != nil, terms == nil { throw RecordError("request or order \(event.subject) is missing") }
        try await readRights(snapshot)
        if isEngaged, let id = event.offer, let user = event.associate {
            let offer = try await snapshot.dispatchOffer(id, to: user)
            if offer?.status(at: snapshot.timestamp.instant) == .open { openOffer = offer }
        }
    }

    private mutating func readRights(_ snapshot: Snapshot) async throws {
        if [.booked, .unserved, .requestCancelled].contains(event.kind), let request {
            isBarred = try await snapshot.isBarred(request.terms, for: request.requester)
        }
        if event.kind == .engaged { isBarred = try await snapshot.isSuspended(organization) }
        if [.offered, .engaged, .dismissed].contains(event.kind), let user = event.associate {
            engagementCause = try await snapshot.engagement(of: user, in: organization)?.mailCause(in: snapshot)
        }
    }

    /// Returns the user in a role, or nil if there is none or there are many.
    func user(_ recipient: NoticeRow.Recipient) -> UserID? {
        switch recipient {
        case .requester: order?.requester ?? request?.requester
        case .associate: event.associate
        case .guarantor: order?.billing.cashGuarantor
        case .managers: nil
        }
    }

    // MARK: Messages

    func message(_ row: NoticeRow, to user: UserID) -> Notifier.Message {
        let cause = cause(of: row)
        var message = Notifier.Message(
            user: user,
            notice: row.notice,
            subject: subject(for: row.recipient),
            facts: arguments(for: row.recipient) + (row.variant.map { [.variant($0)] } ?? []),
            cause: cause ?? .account(user)
        )
        message.omitsMail = cause == nil || row.options.contains(.omitsMail)
        return message
    }

    /// Anybody can make requests and engage users, so the emails about those events count against their sender's quota.
    ///
    /// - Returns: Nil if such an email has no sender. The notification then has no email.
    private func cause(of row: NoticeRow) -> MailCause? {
        switch (event.kind, row.recipient) {
        case (.offered, _), (.engaged, _): engagementCause
        case (.dismissed, _): event.actor.map { .account($0, for: organization) }
        case (.booked, .managers), (.unserved, .managers):
            request.map { .account($0.details.enteredBy ?? $0.requester) }
        case (.requestCancelled, .managers): event.actor.map { .account($0) }
        case (.orderChanged, .requester) where event.change?.event == .paymentSucceeded: .cardPayment
        default: .recipient
        }
    }

    /// Returns a subject whose page the recipient may open.
    private func subject(for recipient: NoticeRow.Recipient) -> NoticeSubject {
        // A guarantor may no longer be a manager.
        if recipient == .guarantor, let user = user(.guarantor) { return NoticeSubject("earnings", user.rawValue) }
        if let order { return NoticeSubject("order", order.id.rawValue) }
        if let offer = event.offer { return NoticeSubject("offer", offer.rawValue) }
        if recipient == .associate { return NoticeSubject("engagement", organization.rawValue) }
        return NoticeSubject(request == nil ? "dispatch-associates" : "dispatch-request", event.subject)
    }

    /// Returns the notice's arguments. They name no person and no address, so an erasure need not find them.
    private func arguments(for recipient: NoticeRow.Recipient) -> [NoticeArgument] {
        guard let terms else { return [] }
        var arguments = [NoticeArgument("service", .text(terms.serviceName))]
        func add(_ name: String, _ value: NoticeArgument.Value) { arguments.append(NoticeArgument(name, value)) }
        if let offer = openOffer {
            add("zone", .text(offer.zone))
            add("meters", .text(String(offer.distanceMeters)))
            add("earnings", .money(Money(offer.estimate.earnings, terms.currency)))
            add("expiresAt", .instant(offer.expiresAt))
        } else if let request {
            add("time", .instant(request.neededAt))
        } else if let reversal = event.reversal {
            add("amount", .money(Money(abs(reversal.amount), terms.currency)))
            if recipient == .associate { add("change", .money(Money(reversal.associateChange, terms.currency))) }
            if recipient == .guarantor { add("change", .money(Money(reversal.guarantorChange, terms.currency))) }
        } else if let order {
            add("amount", .money(order.bill.money))
            if let change = event.change {
                add("time", .instant(change.event == .accepted ? order.arriveBy : change.at))
                add("event", .text(change.event.name))
            }
        }
        return arguments
    }
}
