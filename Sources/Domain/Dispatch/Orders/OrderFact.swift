package import DomainCore
internal import DomainNotifications
internal import KVStore

/// A change of an order, committed with it. Its job notifies the parties and the organization's webhooks. The facts of
/// one order run in sequence.
struct OrderFact: Job {
    static let kind = JobKind(218, "order-fact")

    /// The order after the change, without its code and personal data.
    let order: Order
    let change: OrderHistoryEntry
    var subject: UInt64 { order.id.rawValue }
    var revision: UInt64 { change.sequence }
    var unknownFields = UnknownFields()

    init(_ order: Order, _ change: OrderHistoryEntry) {
        var order = order
        order.details.erase()
        order.billing.correctionReason = nil
        // One commit may hold several changes.
        (order.code, order.status) = ("", change.status)
        self.order = order
        self.change = change
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        order = try reader.record(1)
        change = try reader.record(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.record(1, order)
        writer.record(2, change)
    }

    static func handler(_ notifier: Notifier, _ encoder: OrderWebhookEncoder, ids: any IdentifierSource) -> JobHandler {
        JobHandler.commit(Self.self) { fact, run in
            var prepared: [JobChanges] = []
            for message in fact.messages { prepared.append(try await notifier.notify(message, run)) }
            if fact.change.event == .requestCancelled, fact.change.actor != fact.order.requester {
                let notify = try await notifier.notify(
                    fact.message(OrderNotices.withdrawn, to: fact.order.requester),
                    run
                )
                prepared.append { txn in if txn.level >= .managedOrders { try await notify(txn) } }
            }
            if fact.change.event.changesStatus, let bodies = encoder.bodies {
                let (order, type) = (fact.order, fact.order.status.webhookEvent)
                let publication = try await run.publish(type, about: fact.subject, to: order.organization, ids: ids) {
                    bodies.order(type.name, order, at: fact.change.at)
                }
                prepared.append(publication)
            }
            return combined(prepared)
        }
    }

    private static func combined(_ all: [JobChanges]) -> JobChanges {
        { txn in for changes in all { try await changes(txn) } }
    }

    private var messages: [Notifier.Message] {
        let (requester, associate) = (order.requester, order.associate)
        let cancelled = (OrderNotices.cancelled, associate)
        let bills = [(OrderNotices.bill, requester), (OrderNotices.bill, associate)]
        let notices: [(Notice, UserID)] =
            switch change.event {
            case .accepted: [(OrderNotices.accepted, requester)]
            case .arrived: [(OrderNotices.arrived, requester)]
            case .started: [(OrderNotices.started, requester)]
            case .stopped, .noShow, .corrected: bills
            case .expired, .reassigned, .requestCancelled: [cancelled]
            case .requestCancelledWithFee: [cancelled] + bills
            case .cashOffered: [(OrderNotices.cash, associate)]
            case .cashDisputed: [(OrderNotices.cashDisputed, requester)]
            case .paid, .paymentSucceeded, .waived:
                [(OrderNotices.closed, requester), (OrderNotices.closed, associate)]
            // The request tells its requester that it searches again.
            case .cancelled: []
            case .paymentBegan, .paymentDeclined, .refunded, .disputeChanged, .released, .archived: []
            }
        return notices.map { message($0, to: $1) }
    }

    private func message(_ notice: Notice, to user: UserID) -> Notifier.Message {
        let arguments = [
            NoticeArgument("service", .text(order.terms.serviceName)),
            NoticeArgument("amount", .money(Money(order.bill.total, order.bill.currency))),
            NoticeArgument("time", .instant(change.event == .accepted ? order.arriveBy : change.at)),
            NoticeArgument("event", .text(change.event.name)),
        ]
        return Notifier.Message(
            user: user,
            notice: notice,
            subject: NoticeSubject("order", subject),
            facts: arguments,
            cause: .recipient
        )
    }
}

/// Serializes the bodies of webhook requests about orders. The API layer implements it.
package protocol OrderMessageBodies: Sendable {
    /// `{type, timestamp, data}`, where `data` is the order without names, place and notes.
    func order(_ type: String, _ order: Order, at moment: Instant) -> [UInt8]
}

/// The registry's entry for ``OrderMessageBodies``.
package struct OrderWebhookEncoder: Sendable {
    /// Nil if a library client's message bodies know no orders.
    fileprivate let bodies: (any OrderMessageBodies)?

    package init(_ bodies: (any OrderMessageBodies)?) { self.bodies = bodies }
}

extension Order.Status {
    fileprivate var webhookEvent: WebhookEventType {
        switch self {
        case .accepted: .orderAccepted
        case .arrived: .orderArrived
        case .started: .orderStarted
        case .unpaid: .orderUnpaid
        case .processing: .orderProcessing
        case .closed: .orderClosed
        case .cancelled: .orderCancelled
        }
    }
}
