package import DomainCore
package import DomainPositions

/// The id encodes the requester's home.
package struct DispatchRequestID: HomedIdentifier {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A request for an associate (a helper). Every change goes through ``DispatchRequestEditor``.
///
///     scheduled ──▶ searching ◀──▶ matched           scheduled, searching or matched ──▶ cancelled
///                      ▲ ▼
///                  no-associate
///
/// A request for a later time is `scheduled` until ``searchFrom``. While it is `searching`, it waits for a free
/// associate, has one ``openOffer``, or has a manager's ``assignment``. An offer that is declined or expires returns
/// the request to waiting. If nobody has accepted by ``searchUntil``, the search ends as `no-associate`, which only a
/// manager's assignment reopens, within a day. Reopening reserves the promo code again, and drops the cancellation fee.
///
/// The transaction that accepts an offer also creates the ``Order``. If that associate cancels or loses the order, for
/// example to a reassignment, the request searches again without them, so one request can have several orders in turn.
///
/// The ``terms`` are copied from the service when the request is made, so later changes of prices do not affect it. A
/// promo code is reserved in ``billing``, and is returned if the request is cancelled or finds no associate.
package struct DispatchRequest: Record, Hashable {
    package let id: DispatchRequestID
    /// If a manager entered the request for a caller, an id without an account: see ``RequestDetails/enteredBy``.
    package let requester: UserID
    package internal(set) var terms: RequestTerms
    package internal(set) var details: RequestDetails
    /// The estimate and the reserved promo code. Each order begins with a copy.
    package let billing: OrderBilling
    /// The skills of the service and of the request.
    package internal(set) var requiredSkills: [String]
    package let createdAt: Instant
    package internal(set) var status = Status.scheduled
    /// When the latest search began or, while the request is scheduled, will begin.
    package internal(set) var searchFrom: Instant
    /// The number of offers made, in all searches.
    package internal(set) var offers = 0
    package internal(set) var openOffer: OpenOffer?
    /// The associates who have had an offer in this search, or have declined its assignment.
    var asked: [UserID] = []
    /// The associates in ``asked`` whose latest offer expired, oldest first. They are asked again if nobody else is
    /// available.
    var missed: [UserID] = []
    /// The associates who accepted, and then cancelled or lost the order. No later search asks them, but a manager can
    /// still assign them.
    var excluded: [UserID] = []
    /// The associates whom this search skips, because of a complaint about an earlier order of the requester.
    var avoided: [UserID] = []
    /// The order of a matched request, or the one that was cancelled with it.
    package internal(set) var order: OrderID?
    var revision: UInt64 = 0
    package internal(set) var assignment: RequestAssignment?
    /// The associate whose assignment ended without an order, unless a manager took it back.
    package internal(set) var droppedBy: UserID?
    /// Whether the search lasts at least until the work should start. The flag is stored because the timer and the
    /// queue entry derive from ``searchUntil``, and those stored below level 7 do not follow this rule.
    var searchesUntilStart = false
    package var unknownFields = UnknownFields()

    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        case scheduled = 1
        case searching = 2
        case matched = 3
        case noAssociate = 4
        case cancelled = 5

        package var name: String { self == .noAssociate ? "no-associate" : "\(self)" }
    }

    enum Event: Hashable, Sendable { case begin, accept, giveUp, searchAgain, reopen, cancel }

    static let lifeCycle = LifeCycle<Status, Event>([
        .init(.scheduled, .begin, .searching), .init(.searching, .accept, .matched),
        .init(.searching, .giveUp, .noAssociate), .init(.matched, .searchAgain, .searching),
        .init(.scheduled, .cancel, .cancelled), .init(.searching, .cancel, .cancelled),
        .init(.matched, .cancel, .cancelled), .init(.noAssociate, .reopen, .searching),
    ])

    package struct OpenOffer: Hashable, Sendable {
        package let id: DispatchOfferID
        package let associate: UserID
        package let expiresAt: Instant
    }

    init(
        _ id: DispatchRequestID,
        by requester: UserID,
        _ terms: RequestTerms,
        _ details: RequestDetails,
        _ billing: OrderBilling,
        requiredSkills: [String],
        at now: Instant
    ) {
        self.id = id
        self.requester = requester
        self.terms = terms
        self.details = details
        self.billing = billing
        self.requiredSkills = requiredSkills
        createdAt = now
        searchFrom = max(now, details.startsAt?.advanced(by: .zero - MatchingLimits.searchLead) ?? now)
    }

    package var estimate: OrderBill { billing.bill }

    /// No offer is made from this time on. An open one may still be accepted.
    package var searchUntil: Instant {
        let end = searchFrom.advanced(by: .seconds(terms.rules.searchSeconds))
        return searchesUntilStart ? max(end, neededAt) : end
    }

    /// The number of different associates who were asked in the latest search, or have dropped out.
    package var askedCount: Int { Set(asked + excluded).count }

    package var isOpen: Bool { status == .scheduled || status == .searching }

    var isWaiting: Bool { status == .searching && openOffer == nil && assignment == nil }

    /// The due time of the request's one ``timer``, or nil if it needs none.
    var timerDue: Instant? {
        switch status {
        case .scheduled: assignment?.dueAt ?? searchFrom
        case .searching: assignment?.dueAt ?? openOffer?.expiresAt ?? searchUntil
        case .matched, .noAssociate, .cancelled: nil
        }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        requester = try reader.id(2)
        terms = try reader.record(3)
        details = try reader.record(4)
        billing = try reader.record(5)
        requiredSkills = try reader.texts(6)
        createdAt = try reader.instant(7)
        status = try reader.choice(8)
        searchFrom = try reader.instant(9)
        offers = Int(try reader.signed(10))
        if let offer: DispatchOfferID = try reader.id(ifPresent: 11) {
            openOffer = OpenOffer(id: offer, associate: try reader.id(12), expiresAt: try reader.instant(13))
        }
        asked = try reader.numbers(14).map { UserID($0) }
        excluded = try reader.numbers(15).map { UserID($0) }
        order = try reader.id(ifPresent: 16)
        revision = try reader.number(17)
        missed = try reader.numbers(18).map { UserID($0) }
        assignment = try reader.record(ifPresent: 19)
        droppedBy = try reader.id(ifPresent: 20)
        searchesUntilStart = try reader.flag(ifPresent: 21) ?? false
        avoided = try reader.numbers(30).map { UserID($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, requester)
        writer.record(3, terms)
        writer.record(4, details)
        writer.record(5, billing)
        writer.texts(6, requiredSkills)
        writer.instant(7, createdAt)
        writer.choice(8, status)
        writer.instant(9, searchFrom)
        writer.signed(10, Int64(offers))
        writer.id(11, openOffer?.id)
        writer.id(12, openOffer?.associate)
        writer.instant(13, openOffer?.expiresAt)
        writer.numbers(14, asked.map(\.rawValue))
        writer.numbers(15, excluded.map(\.rawValue))
        writer.id(16, order)
        writer.number(17, revision)
        writer.numbers(18, missed.map(\.rawValue))
        writer.record(19, assignment)
        writer.id(20, droppedBy)
        writer.flag(21, searchesUntilStart ? true : nil)
        writer.numbers(30, avoided.map(\.rawValue))
    }
}

/// The requester's description of the work.
package struct RequestDetails: Record, Hashable {
    /// Nil once the requester or the caller is erased, and in copies for readers who may not see it.
    package var place: GeoPoint?
    package var address: String?
    package var startsAt: Instant?
    /// The expected duration, for the estimate.
    package var minutes: Int?
    /// The skills that are needed in addition to those of the service.
    package var skills: [String] = []
    package var event: EventID?
    /// The person whom the help is for, if it is not the requester.
    package var recipient: String?
    package var note: String?
    package var promoCode: String?
    /// The number at which the client can be reached while the order runs. It may lack a country code.
    package var contactPhone: String?
    /// The name of a client without an account, for whom a manager makes the request.
    package var callerName: String?
    /// The manager who made the request for a client without an account. The manager is not the requester, so they do
    /// not owe the bill, and their access ends with their role.
    package internal(set) var enteredBy: UserID?
    package var unknownFields = UnknownFields()

    package init(place: GeoPoint) { self.place = place }

    package var isForCaller: Bool { enteredBy != nil }

    /// Removes the personal data. Skills go too, because they can reveal a need for care.
    package mutating func erase() {
        place = nil
        address = nil
        recipient = nil
        note = nil
        contactPhone = nil
        callerName = nil
        skills = []
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        place = try reader.point(ifPresent: 1)
        address = try reader.text(ifPresent: 2)
        startsAt = try reader.instant(ifPresent: 3)
        minutes = try reader.signed(ifPresent: 4).map { Int($0) }
        skills = try reader.texts(5)
        event = try reader.id(ifPresent: 6)
        recipient = try reader.text(ifPresent: 7)
        note = try reader.text(ifPresent: 8)
        promoCode = try reader.text(ifPresent: 9)
        contactPhone = try reader.text(ifPresent: 10)
        callerName = try reader.text(ifPresent: 11)
        enteredBy = try reader.id(ifPresent: 12)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, place?.packed)
        writer.text(2, address)
        writer.instant(3, startsAt)
        writer.signed(4, minutes.map { Int64($0) })
        writer.texts(5, skills)
        writer.id(6, event)
        writer.text(7, recipient)
        writer.text(8, note)
        writer.text(9, promoCode)
        writer.text(10, contactPhone)
        writer.text(11, callerName)
        writer.id(12, enteredBy)
    }
}
