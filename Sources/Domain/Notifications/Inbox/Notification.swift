public import DomainCore

/// A stored notification to one user.
public struct Notification: Record, Hashable {
    public let id: NotificationID
    /// The recipient.
    public let user: UserID
    /// The raw value of its ``Notice``.
    public let notice: UInt64
    public let subject: NoticeSubject
    /// The template arguments.
    public internal(set) var facts: [NoticeArgument]
    /// Whether it appears in the inbox. If not, it exists only for its deliveries.
    public let isListed: Bool
    public let createdAt: Instant
    /// Its deliveries, at most one per address.
    let deliveries: [Address]
    /// The address that gets the email. Nil for the user's address at the time of sending.
    let recipient: String?
    public var unknownFields = UnknownFields()

    /// A recipient address and the delivery to it.
    struct Address: Record, Hashable {
        let delivery: DeliveryID
        let channel: Channel
        let device: UInt64?
        var unknownFields = UnknownFields()

        init(_ delivery: DeliveryID, _ channel: Channel, device: UInt64?) {
            self.delivery = delivery
            self.channel = channel
            self.device = device
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            delivery = try reader.id(1)
            channel = try reader.choice(2)
            device = try reader.number(ifPresent: 3)
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, delivery)
            writer.choice(2, channel)
            writer.number(3, device)
        }
    }

    init(
        id: NotificationID,
        user: UserID,
        notice: Notice,
        about subject: NoticeSubject,
        _ facts: [NoticeArgument],
        isListed: Bool,
        createdAt: Instant,
        deliveries: [Address],
        recipient: String? = nil
    ) {
        self.id = id
        self.user = user
        self.notice = notice.rawValue
        self.subject = subject
        self.facts = facts
        self.isListed = isListed
        self.createdAt = createdAt
        self.deliveries = deliveries
        self.recipient = recipient
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        user = try reader.id(2)
        notice = try reader.number(3)
        subject = NoticeSubject(try reader.text(4), try reader.number(5))
        facts = try reader.records(6)
        isListed = try reader.flag(ifPresent: 7) ?? true
        createdAt = try reader.instant(8)
        deliveries = try reader.records(9)
        recipient = try reader.text(ifPresent: 10)
    }

    public func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, user)
        writer.number(3, notice)
        writer.text(4, subject.type)
        writer.number(5, subject.id)
        writer.records(6, facts)
        writer.flag(7, isListed ? nil : false)
        writer.instant(8, createdAt)
        writer.records(9, deliveries)
        writer.text(10, recipient)
    }
}

/// The id of a notification.
public struct NotificationID: HomedIdentifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The history of a user's read position in their inbox.
struct ReadMarks: Record, Hashable {
    /// In ascending order of both id and time.
    private(set) var marks: [Mark] = []
    var unknownFields = UnknownFields()

    /// The maximum number of marks kept. Older notifications report the time of the oldest remaining mark.
    static let limit = 50

    struct Mark: Record, Hashable {
        let upTo: NotificationID
        let at: Instant
        var unknownFields = UnknownFields()

        init(_ upTo: NotificationID, _ at: Instant) {
            self.upTo = upTo
            self.at = at
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            upTo = try reader.id(1)
            at = try reader.instant(2)
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, upTo)
            writer.instant(2, at)
        }
    }

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) { marks = try reader.records(1) }

    func write(to writer: inout RecordWriter) { writer.records(1, marks) }

    /// The newest notification that was read, if any.
    var last: NotificationID? { marks.last?.upTo }

    /// Returns the time at which a notification was read, or nil if it is unread.
    func readAt(_ id: NotificationID) -> Instant? { marks.first { id <= $0.upTo }?.at }

    /// Marks all notifications up to `id` as read.
    ///
    /// - Returns: False if they were already marked.
    mutating func read(upTo id: NotificationID, at time: Instant) -> Bool {
        if let last, id <= last { return false }
        marks.append(Mark(id, time))
        if marks.count > Self.limit { marks.removeFirst() }
        return true
    }
}
