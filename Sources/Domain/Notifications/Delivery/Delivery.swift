public import DomainCore

/// One message to one address: an email, a text message, a push message or a webhook request.
///
///     waiting ── claim ──▶ sending ── accepted ────────────────────▶ delivered ─┐
///        ▲                  │ │ │                                               │ bounced
///        └── to be retried ─┘ │ └──── rejected permanently ────────▶ failed ◀───┘
///                             └────── still failing after 3 days ──▶ dead
///
/// A ``DeliveryJob`` makes each attempt in three steps: a commit claims the delivery, ``DeliveryService`` calls the
/// provider or webhook, and another commit records the result. If the node stops in between, the delivery is claimed
/// again. An attempt without a response may have arrived, which ``isRepeat`` records.
///
/// Redelivery returns a delivered, failed or dead delivery to `waiting`. Only a webhook's delivery stores its ``body``.
/// Other messages are rendered at each attempt, from their ``Notification`` or their ``AddressMail``.
public struct Delivery: Record, Hashable {
    public let id: DeliveryID
    public let channel: Channel
    /// The name of the notice, or the webhook event type.
    public let kind: String
    public let target: Target
    public let createdAt: Instant
    public internal(set) var status: Status
    /// Whether the delivery was redelivered, or had an unanswered attempt that may have arrived.
    public internal(set) var isRepeat = false
    /// The most recent attempts, oldest first.
    public internal(set) var tries: [Try] = []
    /// The time of the next attempt, or nil if none is scheduled.
    public internal(set) var nextTry: Instant?
    /// The body of a webhook request. It is the same in every attempt, unless an erasure removes a donor's message.
    public internal(set) var body: [UInt8]?
    /// Whether the target's device is a ``PushSubscription``, and not a ``Device``.
    var isWebPush = false
    /// Set if a capability follows the email's fate in a ``MailStatus``.
    var tracking: MailTracking?
    /// The user who caused an email that its recipient did not ask for. It counts against that user's quota.
    var sender: MailPayer?
    /// The email of a delivery to an address. It is removed once the delivery is delivered or has failed, so that the
    /// address is not kept.
    var mail: AddressMail?
    /// The organizations whose ``MailCopy/Part`` of the email is sent, while another part is being retried.
    var servedOrganizations: Set<OrganizationID> = []
    public var unknownFields = UnknownFields()

    /// The maximum number of attempts kept in ``tries``.
    static let maxRecordedAttempts = 20

    /// The recipient of a delivery.
    public enum Target: Hashable, Sendable {
        /// A user, or one of their devices if `device` is set.
        case user(UserID, NotificationID, device: UInt64?)
        /// An email address, by its hash.
        case address(UInt64)
        /// An organization's webhook.
        case webhook(WebhookID, OrganizationID)
    }

    /// The state of a delivery.
    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The delivery is due now or later.
        case waiting = 1
        /// A node has started sending it.
        case sending = 2
        /// The peer accepted it.
        case delivered = 3
        /// The peer rejected it permanently, it bounced, or it was no longer to be sent, as after an opt-out.
        case failed = 4
        /// The delivery was given up after three days of retries, or while it waited for its sender's quota.
        case dead = 5

        /// The name used in the API.
        public var name: String { "\(self)" }
    }

    /// A life cycle event. `refuse` is a temporary failure, `reject` is a permanent one, and `expire` gives up.
    enum Event: Hashable, Sendable { case claim, accept, refuse, reject, expire, bounce, redeliver }

    static let lifeCycle = LifeCycle<Status, Event>([
        .init(.waiting, .claim, .sending), .init(.sending, .claim, .sending),
        .init(.sending, .accept, .delivered), .init(.sending, .refuse, .waiting),
        .init(.sending, .reject, .failed), .init(.sending, .expire, .dead),
        .init(.delivered, .bounce, .failed),
        .init(.delivered, .redeliver, .waiting), .init(.failed, .redeliver, .waiting),
        .init(.dead, .redeliver, .waiting),
    ])

    /// One delivery attempt.
    public struct Try: Record, Hashable {
        /// The time at which the attempt ended.
        public let at: Instant
        /// The failure reason, or nil on success.
        public let error: String?
        public var unknownFields = UnknownFields()

        init(at: Instant, error: String?) {
            self.at = at
            self.error = error.map { String($0.prefix(300)) }
        }

        public init(from reader: inout RecordReader) throws(RecordError) {
            at = try reader.instant(1)
            error = try reader.text(ifPresent: 2)
        }

        public func write(to writer: inout RecordWriter) {
            writer.instant(1, at)
            writer.text(2, error)
        }
    }

    init(
        id: DeliveryID,
        _ channel: Channel,
        kind: String,
        to target: Target,
        at time: Instant,
        body: [UInt8]? = nil
    ) {
        self.id = id
        self.channel = channel
        self.kind = kind
        self.target = target
        createdAt = time
        status = .waiting
        nextTry = time
        self.body = body
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        channel = try reader.choice(2)
        kind = try reader.text(3)
        let user = try reader.id(ifPresent: 4, as: UserID.self)
        let notification = try reader.id(ifPresent: 5, as: NotificationID.self)
        let device = try reader.number(ifPresent: 6)
        let webhook = try reader.id(ifPresent: 7, as: WebhookID.self)
        let organization = try reader.id(ifPresent: 8, as: OrganizationID.self)
        createdAt = try reader.instant(9)
        status = try reader.choice(10)
        isRepeat = try reader.flag(ifPresent: 11) ?? false
        tries = try reader.records(12)
        nextTry = try reader.instant(ifPresent: 13)
        body = try reader.bytes(ifPresent: 14)
        isWebPush = try reader.flag(ifPresent: 15) ?? false
        tracking = try reader.record(ifPresent: 16)
        sender = try reader.payer(17, for: 18)
        let hash = try reader.number(ifPresent: 19)
        mail = try reader.record(ifPresent: 20)
        for number in try reader.numbers(21) { servedOrganizations.insert(OrganizationID(number)) }
        if let user, let notification {
            target = .user(user, notification, device: device)
        } else if let webhook, let organization {
            target = .webhook(webhook, organization)
        } else if let hash {
            target = .address(hash)
        } else {
            throw RecordError("a delivery has no target")
        }
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.choice(2, channel)
        writer.text(3, kind)
        switch target {
        case .user(let user, let notification, let device):
            writer.id(4, user)
            writer.id(5, notification)
            writer.number(6, device)
        case .webhook(let webhook, let organization):
            writer.id(7, webhook)
            writer.id(8, organization)
        case .address: break
        }
        writer.instant(9, createdAt)
        writer.choice(10, status)
        writer.flag(11, isRepeat ? true : nil)
        writer.records(12, tries)
        writer.instant(13, nextTry)
        writer.bytes(14, body)
        writer.flag(15, isWebPush ? true : nil)
        writer.record(16, tracking)
        writer.id(17, sender?.user)
        writer.id(18, sender?.organization)
        if case .address(let hash) = target { writer.number(19, hash) }
        writer.record(20, mail)
        if !servedOrganizations.isEmpty { writer.numbers(21, servedOrganizations.map(\.rawValue).sorted()) }
    }

    /// False while the delivery is under way, and for an email to an address that is no longer stored.
    package var canBeRedelivered: Bool {
        if case .address = target, mail == nil { return false }
        return status != .waiting && status != .sending
    }

    /// The browser subscription that the delivery goes to, if any.
    var subscription: PushSubscriptionID? {
        guard isWebPush, case .user(_, _, let device?) = target else { return nil }
        return PushSubscriptionID(device)
    }

    /// Records the result of an attempt.
    mutating func note(_ result: CallResult, at time: Instant) {
        note(result.reason, at: time)
        if case .unanswered = result { isRepeat = true }
    }

    /// Records an attempt with its error, which is nil on success.
    mutating func note(_ error: String?, at time: Instant) {
        tries.append(Try(at: time, error: error))
        if tries.count > Self.maxRecordedAttempts { tries.removeFirst() }
    }

    /// Applies a life cycle event.
    ///
    /// - Throws: `illegal-transition`.
    mutating func step(_ event: Event) throws(DomainError) {
        status = try Self.lifeCycle.next(from: status, on: event, naming: \.name) ?? status
    }
}

/// The id of a delivery, which encodes its home.
public struct DeliveryID: HomedIdentifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}
