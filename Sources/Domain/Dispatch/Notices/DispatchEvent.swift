import DomainCore
import KVStore

/// Notifies the people affected by a change of a request, an order or an engagement.
///
///     change ──▶ DispatchEvent ──▶ NoticeTable ──▶ DispatchNotifier ──▶ notifications
///
/// An event says only what has happened. ``NoticeTable`` alone chooses the recipients and their notices.
struct DispatchEvent: Job {
    static let kind = JobKind(214, "dispatch-event")

    enum Kind: UInt64 {
        /// A request was made for a start that is more than 30 minutes ahead.
        case booked = 1
        case offered = 2
        case searchResumed = 3
        case unserved = 4
        case reopened = 5
        case requestCancelled = 6
        /// Like `searchResumed`, but a manager may still bill the work of the last associate.
        case searchResumedAfterWork = 7

        case assignmentOffered = 16
        /// Only if the order does not begin in the same commit.
        case assignmentAccepted = 17
        case assignmentDeclined = 18
        case assignmentExpired = 19
        /// An accepted assignment has ended, and its request goes on.
        case assignmentWithdrawn = 20
        /// An assignment was taken back before its acceptance, or its request was cancelled.
        case assignmentRevoked = 21
        /// A timer has turned an assignment into an order.
        case assignmentDue = 22
        /// An accepted assignment is due, and its associate is still on another order.
        case assignmentDelayed = 23

        /// An entry of the order's history: see ``DispatchEvent/change``.
        case orderChanged = 32
        /// The associate has not arrived in time. Like `overrun` (the work goes on too long) and `notStarted`, this is
        /// scheduled in advance, and ``NoticeTable`` checks whether it still applies.
        case late = 33
        case overrun = 34
        case cashContested = 35
        /// The reminder of an unpaid bill is due, a day after ``Order/paymentDueAt``.
        case overdue = 36
        case complaint = 37
        case notStarted = 38

        case engaged = 48
        case dismissed = 49
        /// An associate has ended their own engagement.
        case left = 50
        case wentOffline = 51
    }

    /// The recipients whom this job has to notify.
    enum Audience: UInt64 {
        case everybody = 1
        case parties = 2
        case managers = 3
    }

    let kind: Kind
    /// The id of the request, of the order or, for an engagement, of the organization.
    let subject: UInt64
    /// Distinguishes events of the same kind and subject.
    var sequence: UInt64
    var request: DispatchRequestID?
    var order: OrderID?
    var offer: DispatchOfferID?
    var associate: UserID?
    /// The user who caused the event, if one is recorded. They get only notices with the option `includesActor`.
    var actor: UserID?
    var change: OrderHistoryEntry?
    var reversal: OrderReversal?
    var audience = Audience.everybody
    /// The manager whom the previous job has notified.
    var lastManager: UserID?
    var unknownFields = UnknownFields()

    /// One commit may have several events of a subject.
    var revision: UInt64 { sequence << 8 | kind.rawValue }

    /// A home that the event's commit writes to anyway.
    var home: Home { request.map { Home(namedBy: $0) } ?? Home(of: associate ?? UserID(subject)) }

    init(_ kind: Kind, subject: UInt64, sequence: UInt64) {
        self.kind = kind
        self.subject = subject
        self.sequence = sequence
    }

    init(_ kind: Kind, _ request: DispatchRequest, associate: UserID? = nil, by actor: UserID? = nil) {
        self.init(kind, subject: request.id.rawValue, sequence: request.revision)
        self.request = request.id
        self.associate = associate
        self.actor = actor
        if kind == .offered { offer = request.openOffer?.id }
    }

    init(_ kind: Kind, _ order: Order, by actor: UserID? = nil) {
        self.init(kind, subject: order.id.rawValue, sequence: order.revision)
        request = order.request
        self.order = order.id
        associate = order.associate
        self.actor = actor
    }

    /// Returns the job for the managers who follow one who has been notified.
    func continued(after manager: UserID, sequence: UInt64) -> Self {
        var next = self
        next.audience = .managers
        next.lastManager = manager
        next.sequence = sequence
        return next
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        self.init(try reader.choice(1), subject: try reader.number(2), sequence: try reader.number(3))
        request = try reader.id(ifPresent: 4)
        order = try reader.id(ifPresent: 5)
        offer = try reader.id(ifPresent: 6)
        associate = try reader.id(ifPresent: 7)
        actor = try reader.id(ifPresent: 8)
        change = try reader.record(ifPresent: 9)
        reversal = try reader.record(ifPresent: 10)
        audience = try reader.choice(11)
        lastManager = try reader.id(ifPresent: 12)
    }

    func write(to writer: inout RecordWriter) {
        writer.choice(1, kind)
        writer.number(2, subject)
        writer.number(3, sequence)
        writer.id(4, request)
        writer.id(5, order)
        writer.id(6, offer)
        writer.id(7, associate)
        writer.id(8, actor)
        writer.record(9, change)
        writer.record(10, reversal)
        writer.choice(11, audience)
        writer.id(12, lastManager)
    }
}

extension Transaction {
    /// Schedules an event's notifications.
    func announce(_ event: DispatchEvent, due: Instant) throws(TransactionError) {
        try schedule(event, at: event.home, due: due)
    }

    func announce(_ kind: DispatchEvent.Kind, _ engagement: Engagement, by actor: UserID?) async throws {
        let sequence = try await startTimestamp().rawValue
        var event = DispatchEvent(kind, subject: engagement.organization.rawValue, sequence: sequence)
        event.associate = engagement.user
        event.actor = actor
        try announce(event, due: try await now())
    }
}
