package import DomainCore

/// The id encodes the requester's home.
package struct OrderID: HomedIdentifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// The work of one associate for one request, from the time that they set out until it is closed or cancelled.
///
/// Every change of its status goes through ``OrderEditor``.
package struct Order: Record, Hashable {
    package let id: OrderID
    package let request: DispatchRequestID
    package let requester: UserID
    package let associate: UserID
    package let terms: RequestTerms
    package internal(set) var details: RequestDetails
    package internal(set) var billing: OrderBilling
    /// Four digits that the requester tells the associate, who needs them to start work. See ``OrderView/code``.
    package internal(set) var code: String
    /// When the order was created. An assignment may have been accepted days earlier.
    package let acceptedAt: Instant
    package internal(set) var status = Status.accepted
    /// Set together with ``endedAt``.
    package internal(set) var outcome: Outcome?
    package internal(set) var arrivedAt: Instant?
    package internal(set) var startedAt: Instant?
    package internal(set) var endedAt: Instant?
    /// The earlier end that a device has reported, if it lowered the bill.
    package internal(set) var stoppedAt: Instant?
    /// The time at which a manager set the bill, if the order had to wait for that.
    var billedAt: Instant?
    /// The associate is free for other work from this time on. Set once.
    package internal(set) var releasedAt: Instant?
    /// The time at which the bill was paid or waived.
    package internal(set) var closedAt: Instant?
    /// The billed minutes. Nil unless work was done and has ended.
    package internal(set) var minutes: Int?
    /// Whether the bill is the cancellation fee, which a no-show also costs. While the order ``awaitsMinutes``, it
    /// means that a manager may bill the fee.
    package internal(set) var isFeeDue = false
    /// Whether a timer has moved the order to the list of archived orders. No user archives an order.
    package internal(set) var isArchived = false
    /// Nil unless ``trackDebt(at:)`` has found the order to be a debt. The field is stored, so that an order of an
    /// earlier release keeps the timer that was stored with it, and an upgrade emails nobody.
    var reminder: Reminder?
    /// Whether the order has no timer that would end it. False only if its work was last changed below level 8:
    /// see ``timer``.
    var endsOnlyByHand = false
    /// Set if the associate has reported that nobody was at the place.
    package internal(set) var unansweredDoor: UnansweredDoor?
    /// The event that caused the latest commit with a new status. Repeating its step changes nothing.
    var lastEvent = Event.accepted
    /// The number of history entries.
    package internal(set) var revision: UInt64 = 0
    package var unknownFields = UnknownFields()

    init(_ id: OrderID, from request: DispatchRequest, associate: UserID, code: String, at now: Instant) {
        self.id = id
        self.request = request.id
        requester = request.requester
        self.associate = associate
        terms = request.terms.limitingFee(to: request.estimate)
        details = request.details
        billing = request.billing
        self.code = code
        acceptedAt = now
    }

    package var service: DispatchServiceID { terms.service }
    package var organization: OrganizationID { terms.organization }
    /// An estimate until the order has ended.
    package var bill: OrderBill { billing.bill }

    /// Returns the role of one of the two parties, or nil for anybody else.
    package func party(_ user: UserID) -> Role? {
        user == requester ? .requester : user == associate ? .associate : nil
    }

    /// Removes the requester's personal data, including the reasons that managers have written, which may describe them.
    mutating func erase() {
        details.erase()
        billing.payment?.reason = nil
        billing.correctionReason = nil
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        request = try reader.id(2)
        requester = try reader.id(3)
        associate = try reader.id(4)
        terms = try reader.record(5)
        details = try reader.record(6)
        billing = try reader.record(7)
        code = try reader.text(8)
        acceptedAt = try reader.instant(9)
        status = try reader.choice(10)
        outcome = try reader.choice(ifPresent: 11)
        arrivedAt = try reader.instant(ifPresent: 12)
        startedAt = try reader.instant(ifPresent: 13)
        endedAt = try reader.instant(ifPresent: 14)
        releasedAt = try reader.instant(ifPresent: 15)
        closedAt = try reader.instant(ifPresent: 16)
        minutes = try reader.number(ifPresent: 17).map { Int(clamping: $0) }
        isFeeDue = try reader.flag(ifPresent: 18) ?? false
        isArchived = try reader.flag(ifPresent: 19) ?? false
        lastEvent = try reader.choice(20)
        revision = try reader.number(21)
        stoppedAt = try reader.instant(ifPresent: 22)
        endsOnlyByHand = try reader.flag(ifPresent: 23) ?? false
        unansweredDoor = try reader.choice(ifPresent: 24)
        billedAt = try reader.instant(ifPresent: 25)
        reminder = try reader.choice(ifPresent: 29)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, request)
        writer.id(3, requester)
        writer.id(4, associate)
        writer.record(5, terms)
        writer.record(6, details)
        writer.record(7, billing)
        writer.text(8, code)
        writer.instant(9, acceptedAt)
        writer.choice(10, status)
        writer.choice(11, outcome)
        writer.instant(12, arrivedAt)
        writer.instant(13, startedAt)
        writer.instant(14, endedAt)
        writer.instant(15, releasedAt)
        writer.instant(16, closedAt)
        writer.number(17, minutes.map { UInt64($0) })
        writer.flag(18, isFeeDue ? true : nil)
        writer.flag(19, isArchived ? true : nil)
        writer.choice(20, lastEvent)
        writer.number(21, revision)
        writer.instant(22, stoppedAt)
        writer.flag(23, endsOnlyByHand ? true : nil)
        writer.choice(24, unansweredDoor)
        writer.instant(25, billedAt)
        writer.choice(29, reminder)
    }
}

/// One change of an order. Entries are only ever appended.
package struct OrderHistoryEntry: Record, Hashable {
    /// Counts from 1 within the order.
    package let sequence: UInt64
    package let event: Order.Event
    /// The status afterwards.
    package let status: Order.Status
    /// Nil if no user took the step: a timer, the payment gateway, a rights sweep, or the closing of a bill of 0.
    package let actor: UserID?
    package let at: Instant
    package var unknownFields = UnknownFields()

    init(_ sequence: UInt64, _ event: Order.Event, status: Order.Status, actor: UserID?, at: Instant) {
        self.sequence = sequence
        self.event = event
        self.status = status
        self.actor = actor
        self.at = at
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        sequence = try reader.number(1)
        event = try reader.choice(2)
        status = try reader.choice(3)
        actor = try reader.id(ifPresent: 4)
        at = try reader.instant(5)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, sequence)
        writer.choice(2, event)
        writer.choice(3, status)
        writer.id(4, actor)
        writer.instant(5, at)
    }
}
