import DomainCore

/// Sends one delivery.
///
/// Each lane is a separate job kind with its own concurrency limit, so account email does not queue behind receipts and
/// a slow webhook does not delay email.
struct DeliveryJob<Lane: DeliveryLane>: Job {
    static var kind: JobKind { Lane.kind }
    let delivery: DeliveryID
    /// The target webhook, or nil if the delivery goes through a provider.
    let webhook: WebhookID?
    /// The destination, in the lanes that serve several.
    private let circuit: UInt64?
    var subject: UInt64 { delivery.rawValue }
    var unknownFields = UnknownFields()

    /// The circuit breaker key. Deliveries with the same key are deferred together while it is unresponsive.
    var destination: UInt64 { circuit ?? webhook?.rawValue ?? UInt64(Lane.kind.rawValue) }

    /// Nil for a webhook or a browser, which has a circuit of its own that every temporary failure counts against.
    var provider: DeliveryProvider? {
        if Lane.mailPriority != nil { return .mail }
        switch destination {
        case UInt64(TextMessageLane.kind.rawValue): return .texts
        case UInt64(PushLane.kind.rawValue): return .push
        default: return nil
        }
    }

    init(_ delivery: Delivery) {
        self.delivery = delivery.id
        if case .webhook(let webhook, _) = delivery.target { self.webhook = webhook } else { webhook = nil }
        let provider = delivery.channel == .sms ? TextMessageLane.kind : PushLane.kind
        circuit = delivery.subscription?.rawValue ?? (Lane.self == UrgentLane.self ? UInt64(provider.rawValue) : nil)
    }

    init(mail: DeliveryID) {
        delivery = mail
        webhook = nil
        circuit = nil
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        delivery = try reader.id(1)
        webhook = try reader.id(ifPresent: 2)
        circuit = try reader.number(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, delivery)
        writer.id(2, webhook)
        writer.number(3, circuit)
    }
}

/// A class of deliveries that share a concurrency limit.
protocol DeliveryLane: Sendable {
    static var kind: JobKind { get }
    /// The maximum number of concurrent deliveries per node.
    static var maxConcurrency: Int { get }
    /// Nil unless the lane carries email.
    static var mailPriority: MailPriority? { get }
}

extension DeliveryLane {
    static var mailPriority: MailPriority? { nil }
}

/// Account email, which a user is actively waiting for.
enum AccountMailLane: DeliveryLane {
    static let kind = JobKind(16, "account-mail")
    static let maxConcurrency = 4
    static let mailPriority: MailPriority? = .account
}

/// Receipts, tickets and the like.
enum MailLane: DeliveryLane {
    static let kind = JobKind(17, "mail")
    static let maxConcurrency = 16
    static let mailPriority: MailPriority? = .transactional
}

/// Email that goes to many people at once.
enum BulkMailLane: DeliveryLane {
    static let kind = JobKind(21, "bulk-mail")
    static let maxConcurrency = 16
    static let mailPriority: MailPriority? = .bulk
}

/// Text messages, through Twilio or the operator's adapter.
enum TextMessageLane: DeliveryLane {
    static let kind = JobKind(18, "sms")
    static let maxConcurrency = 8
}

/// Push messages through the operator's adapter.
enum PushLane: DeliveryLane {
    static let kind = JobKind(19, "push")
    static let maxConcurrency = 8
}

/// Messages to browsers. Users choose the URLs, so a slow one must not delay the provider's push messages.
enum WebPushLane: DeliveryLane {
    static let kind = JobKind(244, "web-push")
    static let maxConcurrency = 16
}

/// Text and push messages that expire, and so must not queue behind a message to all holders of tickets.
enum UrgentLane: DeliveryLane {
    static let kind = JobKind(245, "urgent-message")
    static let maxConcurrency = 8
}

/// Urgent messages to browsers. The limit exceeds ``PushSubscription/limit``, so one notification cannot fill the lane.
enum UrgentWebPushLane: DeliveryLane {
    static let kind = JobKind(246, "urgent-web-push")
    static let maxConcurrency = 16
}

/// Requests to organizations' webhooks.
enum WebhookLane: DeliveryLane {
    static let kind = JobKind(20, "webhook")
    static let maxConcurrency = 32
}
