package import DomainCore

///     accepted ──▶ arrived ──▶ started ──▶ unpaid ◀──▶ processing
///        │            │                     ▲  │           │
///        ├────────────┴───── with a fee ────┘  ▼           │
///        ▼                                   closed ◀──────┘
///     cancelled
///
/// A missing step proves nothing, because a phone may have no signal. An order therefore waits until a person ends it,
/// and its managers are alerted when a step is overdue. They can bill, reassign or cancel it in any status before
/// `unpaid`, which the diagram leaves out.
extension Order {
    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        case accepted = 1
        case arrived = 2
        case started = 3
        case unpaid = 4
        /// The gateway has not decided on a card payment.
        case processing = 5
        case closed = 6
        case cancelled = 7

        package var name: String { "\(self)" }

        package var isFinal: Bool { self == .closed || self == .cancelled }
    }

    package enum Outcome: UInt64, Hashable, Sendable, CaseIterable {
        case completed = 1
        case cancelled = 2
        case noShow = 3

        package var name: String { self == .noShow ? "no-show" : "\(self)" }
    }

    /// A user's relation to an order. A party who also manages the organization has the party's role.
    package enum Role: UInt64, Hashable, Sendable, CaseIterable {
        case requester = 1
        case associate = 2
        case manager = 3

        package var name: String { "\(self)" }
    }

    /// What happened to an order, as its history names it.
    package enum Event: UInt64, Hashable, Sendable, CaseIterable {
        case accepted = 1
        case arrived = 2
        case started = 3
        case stopped = 4
        /// The associate cancelled or left the organization. The request searches again.
        case cancelled = 5
        /// The associate was not there an hour after ``Order/arriveBy``. Only in histories stored below level 8.
        case expired = 6
        /// The request was cancelled without a fee, or a reported no-show earned none.
        case requestCancelled = 7
        case requestCancelledWithFee = 8
        case noShow = 9
        /// By wallet or cash, or the total is 0.
        case paid = 10
        case paymentBegan = 11
        case paymentSucceeded = 12
        case paymentDeclined = 13
        case waived = 14
        case cashOffered = 15
        case cashDisputed = 16
        case refunded = 17
        case disputeChanged = 18
        /// The associate was released before the order closed.
        case released = 19
        case archived = 20
        /// A manager took the order from its associate, or a right that the order depends on has ended.
        case reassigned = 21
        /// A manager changed the bill, or a delayed stop lowered it.
        case corrected = 22
        /// A manager ended the order, and stated how long the work took.
        case finished = 23
        /// A manager has seen that nobody answered the door.
        case doorSeen = 24
        /// The requester cancelled, or a right ended, while a step was overdue. See ``Order/awaitsMinutes``.
        case interrupted = 25
        /// A manager set the bill of an order that awaited its minutes.
        case billed = 26
        /// Like ``reassigned``, but the associate may have worked, so the order ``Order/awaitsMinutes``.
        case replaced = 27

        /// The name used in the API, such as `no-show`.
        package var name: String { "\(self)".map { $0.isUppercase ? "-" + $0.lowercased() : String($0) }.joined() }

        /// Whether the event is a step of the life cycle. That includes `billed`, although the order stays `unpaid`.
        var changesStatus: Bool { self == .accepted || Order.lifeCycle.steps.contains { $0.event == self } }
    }

    /// Events that are not listed here leave the status unchanged.
    static let lifeCycle = LifeCycle<Status, Event>([
        .init(.accepted, .arrived, .arrived), .init(.arrived, .started, .started), .init(.started, .stopped, .unpaid),
        .init(.accepted, .cancelled, .cancelled), .init(.arrived, .cancelled, .cancelled),
        .init(.accepted, .expired, .cancelled),
        .init(.accepted, .reassigned, .cancelled), .init(.arrived, .reassigned, .cancelled),
        .init(.started, .reassigned, .cancelled), .init(.started, .requestCancelled, .cancelled),
        .init(.accepted, .requestCancelled, .cancelled), .init(.arrived, .requestCancelled, .cancelled),
        .init(.accepted, .requestCancelledWithFee, .unpaid), .init(.arrived, .requestCancelledWithFee, .unpaid),
        .init(.arrived, .noShow, .unpaid),
        .init(.accepted, .interrupted, .unpaid), .init(.arrived, .interrupted, .unpaid),
        .init(.accepted, .replaced, .unpaid), .init(.arrived, .replaced, .unpaid), .init(.started, .replaced, .unpaid),
        .init(.unpaid, .billed, .unpaid),
        .init(.accepted, .finished, .unpaid), .init(.arrived, .finished, .unpaid), .init(.started, .finished, .unpaid),
        .init(.unpaid, .paid, .closed), .init(.unpaid, .waived, .closed), .init(.unpaid, .paymentBegan, .processing),
        .init(.processing, .paymentSucceeded, .closed), .init(.processing, .paymentDeclined, .unpaid),
    ])

    /// Returns the status after an event, or nil if the event is not allowed.
    static func status(after event: Event, from status: Status) -> Status? {
        if event == .corrected, status != .unpaid { return nil }
        guard event.changesStatus else { return status }
        return lifeCycle.steps.first { $0.from == status && $0.event == event }?.to
    }

    // MARK: Deadlines

    package var arriveBy: Instant { acceptedAt.advanced(by: OrderLimits.travelTime) }

    /// The time from which the associate may report a no-show. Nil before arrival.
    package var noShowAt: Instant? {
        arrivedAt.map { max($0, details.startsAt ?? $0).advanced(by: .seconds(terms.rules.noShowSeconds)) }
    }

    /// Managers are alerted if the associate has arrived, and the work has not started by this time.
    var startBy: Instant? { noShowAt?.advanced(by: OrderLimits.startDelay) }

    /// The time after which further work is not billed. Nil before it starts.
    package var stopAt: Instant? { startedAt?.advanced(by: .minutes(terms.rules.maximumMinutes)) }

    /// Managers are alerted if the work goes on at this time. Nil before it starts.
    var overrunAt: Instant? {
        guard let startedAt, let stopAt, let expected = details.minutes else { return stopAt }
        let minutes = max(expected, terms.rules.minimumMinutes) + OrderLimits.overrunMinutes
        return min(stopAt, startedAt.advanced(by: .minutes(minutes)))
    }

    /// From this time on, an unpaid order holds its associate no longer, and blocks its requester's new requests at
    /// every organization. An order that ``awaitsMinutes`` blocks none.
    package var paymentDueAt: Instant? { (billedAt ?? endedAt)?.advanced(by: .seconds(terms.rules.paymentSeconds)) }

    /// Returns the fee that the requester would owe for a cancellation, if any. None is due if the associate is late.
    package func cancellationFee(at now: Instant) -> OrderBill? {
        guard terms.rules.cancelFee > 0 else { return nil }
        let freeUntil = acceptedAt.advanced(by: .seconds(terms.rules.freeCancelSeconds))
        let isDue = status == .arrived ? arrivedInTime : status == .accepted && now >= freeUntil && now <= arriveBy
        return isDue ? terms.prices.feeBill : nil
    }

    /// What the order's one ``deadlineTimer`` does next, and when. Nil while the order waits for a person to end it,
    /// between the release of its associate and its payment, and once it is archived. The reminder of a debt is
    /// separate: see ``remindAt``.
    var timer: (event: Event, due: Instant)? {
        if endsOnlyByHand, endedAt == nil { return nil }
        // An ongoing order that was stored below level 8 has a job at one of the first three times. They are needed to
        // cancel and to verify that job. Its event is never taken, because ``OrderEditor`` disarms the timer.
        let next: (event: Event, due: Instant?) =
            switch status {
            case .accepted: (.expired, arriveBy.advanced(by: OrderLimits.timeout))
            case .arrived: (.noShow, noShowAt?.advanced(by: OrderLimits.timeout))
            case .started: (.stopped, stopAt)
            case _ where releasedAt == nil: (.released, paymentDueAt)
            default: (.archived, archiveAt)
            }
        return next.due.map { (next.event, $0) }
    }
}

package enum OrderLimits {
    /// The time from the creation of an order until its `arriveBy`.
    static let travelTime = Duration.minutes(30)
    /// How long the start may be missing after a no-show could have been reported, before managers are alerted.
    static let startDelay = Duration.minutes(10)
    /// In an order stored below level 8, the time from the due arrival or no-show report until its timer.
    static let timeout = Duration.hours(1)
    static let archiveAfter = Duration.days(90)
    /// How much longer than expected the work may last before managers are alerted.
    static let overrunMinutes = 30
    /// An associate is at the place if both their distance from it and their accuracy are within this.
    package static let arrivalMeters = 200
    /// After this many wrong codes, one try is allowed per ``codeInterval``.
    static let freeCodeTries: UInt64 = 5
    static let codeInterval = Duration.seconds(60)
    package static let reasonCharacters = 1...500
    package static let commentCharacters = 0...2_000
    package static let ratings = 1...5
    /// The time after an order has closed within which its parties can rate it.
    static let feedbackPeriod = Duration.days(30)
}
