import DomainAccounts
public import DomainCore
import GalaText
import KVStore

/// An organization's endpoint that receives a request for each ``WebhookEvent`` that it subscribes to.
///
/// A webhook *ends* when the account of its ``author`` is recovered, because an intruder may have chosen its URL. It
/// still gets a ``Delivery`` for each event, but these wait until a manager enables it again.
public struct Webhook: Record, Hashable {
    public let id: WebhookID
    public let organization: OrganizationID
    public internal(set) var url: String
    /// The subscribed event types, or nil for all.
    public internal(set) var events: [WebhookEvent]? {
        didSet { unknownEvents = [] }
    }
    /// Subscribed types of a later release. They are kept until a manager replaces ``events``.
    var unknownEvents: [UInt64] = []
    /// The stored status, which stays `active` when the webhook ends. See ``effectiveStatus``.
    public internal(set) var status: Status {
        didSet { endedAt = nil }
    }
    public let createdAt: Instant
    /// The current signing key.
    package private(set) var key: [UInt8]
    /// The previous key, which also signs until it expires.
    private(set) var previousKey: PreviousKey?
    /// The manager who last chose the URL or enabled the webhook. Nil in webhooks of earlier releases.
    package private(set) var author: UserID?
    /// The time at which ``author`` did so. Webhooks of earlier releases use ``createdAt``.
    private(set) var authorizedAt: Instant
    /// The time at which the webhook was disabled because its author was no longer a manager.
    package internal(set) var pausedAt: Instant?
    /// The time of the recovery that has ended the webhook. A recovery writes no webhook, so this is stored only by the
    /// next write. Read it through `RecordView.checkingRecovery(of:)`.
    package internal(set) var endedAt: Instant?
    public var unknownFields = UnknownFields()

    /// Whether a webhook receives requests.
    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        case active = 1
        /// The webhook was disabled by a manager, after failures, or because its author is no longer a manager. It
        /// stays so until a manager enables it, and what happens meanwhile is not sent later.
        case disabled = 2

        /// The name used in the API.
        public var name: String { "\(self)" }
    }

    struct PreviousKey: Hashable {
        let bytes: [UInt8]
        let until: Instant
    }

    /// The length of a signing key, in bytes.
    static let keyBytes = 32
    /// How long the previous key keeps signing after a rotation.
    static let overlap = Duration.hours(24)

    init(
        id: WebhookID,
        organization: OrganizationID,
        url: String,
        events: [WebhookEvent]?,
        key: [UInt8],
        createdAt: Instant
    ) {
        self.id = id
        self.organization = organization
        self.url = url
        self.events = events
        self.key = key
        self.createdAt = createdAt
        authorizedAt = createdAt
        status = .active
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        url = try reader.text(3)
        let isLimited = try reader.flag(ifPresent: 4) ?? false
        let numbers = try reader.numbers(5)
        events = isLimited ? numbers.compactMap { WebhookEvent(rawValue: $0) } : nil
        unknownEvents = numbers.filter { WebhookEvent(rawValue: $0) == nil }
        status = try reader.choice(6)
        createdAt = try reader.instant(7)
        key = try reader.bytes(8)
        let earlier = try reader.bytes(ifPresent: 9)
        let until = try reader.instant(ifPresent: 10)
        if let earlier, let until { previousKey = PreviousKey(bytes: earlier, until: until) }
        // Field 11 was the time of the last success.
        author = try reader.id(ifPresent: 12)
        pausedAt = try reader.instant(ifPresent: 13)
        authorizedAt = try reader.instant(ifPresent: 14) ?? createdAt
        endedAt = try reader.instant(ifPresent: 15)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.text(3, url)
        writer.flag(4, events == nil ? nil : true)
        writer.numbers(5, (events?.map(\.rawValue) ?? []) + unknownEvents)
        writer.choice(6, status)
        writer.instant(7, createdAt)
        writer.bytes(8, key)
        writer.bytes(9, previousKey?.bytes)
        writer.instant(10, previousKey?.until)
        writer.id(12, author)
        writer.instant(13, pausedAt)
        writer.instant(14, authorizedAt == createdAt ? nil : authorizedAt)
        writer.instant(15, endedAt)
    }

    /// The status that managers see: a webhook that has ended is disabled.
    package var effectiveStatus: Status { endedAt == nil ? status : .disabled }

    /// The user whose recovery ends the webhook. If an earlier release stored no author, only that of a personal
    /// organization is known, because it has its owner's id.
    var grantor: UserID { author ?? UserID(organization.rawValue) }

    /// Records the manager who has chosen the URL or enabled the webhook.
    mutating func authorize(by user: UserID, at time: Instant) {
        author = user
        authorizedAt = time
    }

    /// Returns whether the webhook is active and subscribed to an event type.
    func wants(_ event: WebhookEvent) -> Bool { status == .active && events?.contains(event) ?? true }

    /// Returns the signing keys that are valid at a time, newest first.
    package func keys(at time: Instant) -> [[UInt8]] {
        guard let previousKey, time < previousKey.until else { return [key] }
        return [key, previousKey.bytes]
    }

    /// Rotates the signing key. The previous key also signs for ``overlap``.
    mutating func replaceKey(by new: [UInt8], at time: Instant) {
        previousKey = PreviousKey(bytes: key, until: time.advanced(by: Self.overlap))
        key = new
    }

    /// The signing key in the form that receivers configure.
    public var secret: String { "whsec_" + Base64.encodePadded(key) }
}

extension RecordView {
    /// Returns a webhook with its ``Webhook/endedAt`` up to date.
    func checkingRecovery(of webhook: Webhook) async throws(TransactionError) -> Webhook {
        guard webhook.effectiveStatus == .active else { return webhook }
        var checked = webhook
        checked.endedAt = try await recovery(ending: .webhook, of: webhook.grantor, grantedAt: webhook.authorizedAt)
        return checked
    }
}

/// The id of a webhook, which encodes the home of its deliveries.
public struct WebhookID: HomedIdentifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Maps a webhook id to its organization.
struct WebhookOwner: Record {
    let organization: OrganizationID
    var unknownFields = UnknownFields()

    init(_ organization: OrganizationID) { self.organization = organization }

    init(from reader: inout RecordReader) throws(RecordError) { organization = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, organization) }
}

/// An entry in a webhook's list of deliveries.
struct WebhookDeliveryListing: Record {
    let delivery: DeliveryID
    var unknownFields = UnknownFields()

    init(_ delivery: DeliveryID) { self.delivery = delivery }

    init(from reader: inout RecordReader) throws(RecordError) { delivery = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, delivery) }
}

/// Validates webhook URLs.
enum WebhookURL {
    private static let bytesLimit = 2_000

    /// Validates a URL and records any error. Whether a host name resolves to a private address is checked at call
    /// time.
    static func check(_ text: String, allowsPrivate: Bool, _ errors: inout ValidationErrorCollector) {
        let schemes = allowsPrivate ? ["https", "http"] : ["https"]
        guard text.utf8.count <= bytesLimit,
            text.unicodeScalars.allSatisfy({ $0.value > 0x20 && $0.value != 0x7F && !$0.properties.isWhitespace }),
            let origin = URLOrigin(of: text), schemes.contains(origin.scheme)
        else {
            let scheme = allowsPrivate ? "https or http" : "https"
            return errors.add(
                "/url",
                "invalid-url",
                "must be an \(scheme) URL without user name, of at most 2,000 bytes"
            )
        }
        guard !allowsPrivate, let address = NetworkAddress(host: origin.host), !address.isPublic else { return }
        errors.add("/url", "private-address", "must not be a private or loopback address")
    }
}
