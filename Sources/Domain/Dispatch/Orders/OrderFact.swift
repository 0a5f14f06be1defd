package import DomainCore
import DomainNotifications
import KVStore

/// Reports a change of an order to the ``DispatchNotifier`` and, for a step of its life cycle, to the organization's
/// webhooks. It is committed with the change. The facts of one order run in sequence.
struct OrderFact: Job {
    static let kind = JobKind(218, "order-fact")

    /// The order after the change, without its code and personal data.
    let order: Order
    let change: OrderHistoryEntry
    let reversal: OrderReversal?
    var subject: UInt64 { order.id.rawValue }
    var revision: UInt64 { change.sequence }
    var unknownFields = UnknownFields()

    init(_ order: Order, _ change: OrderHistoryEntry, reversal: OrderReversal?) {
        var order = order
        order.erase()
        order.code = ""
        // One commit may hold several changes.
        order.status = change.status
        self.order = order
        self.change = change
        self.reversal = reversal
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        order = try reader.record(1)
        change = try reader.record(2)
        reversal = try reader.record(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.record(1, order)
        writer.record(2, change)
        writer.record(3, reversal)
    }

    static func handler(
        _ notifier: DispatchNotifier,
        _ encoder: OrderWebhookEncoder,
        ids: any IdentifierSource
    ) -> JobHandler {
        JobHandler.commit(Self.self) { fact, run in
            let notify = try await notifier.notify(fact.event, of: fact.order, run)
            guard fact.change.event.changesStatus, let bodies = encoder.bodies else { return notify }
            let order = fact.order
            let type = fact.order.status.webhookEvent
            let publish = try await run.publish(type, about: fact.subject, to: order.organization, ids: ids) {
                bodies.order(type.name, order, at: fact.change.at)
            }
            return { txn in
                try await notify(txn)
                try await publish(txn)
            }
        }
    }

    private var event: DispatchEvent {
        var event = DispatchEvent(.orderChanged, order, by: change.actor)
        event.change = change
        event.reversal = reversal
        return event
    }
}

/// Serializes the bodies of webhook requests about orders. The API layer implements it.
package protocol OrderMessageBodies: Sendable {
    /// `{type, timestamp, data}`, where `data` is the order without names, place, notes and reasons.
    func order(_ type: String, _ order: Order, at moment: Instant) -> [UInt8]
}

/// The registry's entry for ``OrderMessageBodies``.
package struct OrderWebhookEncoder: Sendable {
    /// Nil if a library client's message bodies know no orders.
    fileprivate let bodies: (any OrderMessageBodies)?

    package init(_ bodies: (any OrderMessageBodies)?) { self.bodies = bodies }
}

extension Order.Status {
    fileprivate var webhookEvent: WebhookEvent {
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
