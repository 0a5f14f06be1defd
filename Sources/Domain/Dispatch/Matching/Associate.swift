package import DomainCore

/// A helper's availability, over all organizations.
///
/// Every commit that makes or ends an offer, begins an order, or releases the associate from one rewrites this record,
/// so two of them conflict. That keeps an associate from being held by two offers or orders at once.
package struct Associate: Record, Hashable {
    package let user: UserID
    package internal(set) var isOnline = false
    package internal(set) var task = Work.none
    /// The offers that have expired since the associate last answered one or went online.
    package internal(set) var expiries = 0
    /// When the associate was last released from an order.
    package internal(set) var lastOrderAt: Instant?
    /// The requests whose ``RequestAssignment`` names them.
    var assignments: [DispatchRequestID] = []
    /// The ``assignments`` that wait for the end of the current order. They take precedence over automatic offers.
    var dueAssignments: [DispatchRequestID] = []
    package var unknownFields = UnknownFields()

    package enum Work: Hashable, Sendable {
        case none
        case offer(DispatchOfferID)
        case order(OrderID)
    }

    init(_ user: UserID) { self.user = user }

    package var offer: DispatchOfferID? { if case .offer(let id) = task { id } else { nil } }

    package var order: OrderID? { if case .order(let id) = task { id } else { nil } }

    var isFree: Bool { isOnline && task == .none && dueAssignments.isEmpty }

    mutating func removeAssignment(_ request: DispatchRequestID) {
        assignments.removeAll { $0 == request }
        dueAssignments.removeAll { $0 == request }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        isOnline = try reader.flag(2)
        let offer: DispatchOfferID? = try reader.id(ifPresent: 3)
        let order: OrderID? = try reader.id(ifPresent: 4)
        guard offer == nil || order == nil else { throw RecordError("an associate has an offer and an order") }
        task = offer.map(Work.offer) ?? order.map(Work.order) ?? Work.none
        expiries = Int(try reader.signed(5))
        lastOrderAt = try reader.instant(ifPresent: 6)
        assignments = try reader.numbers(7).map { DispatchRequestID($0) }
        dueAssignments = try reader.numbers(8).map { DispatchRequestID($0) }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.flag(2, isOnline)
        writer.id(3, offer)
        writer.id(4, order)
        writer.signed(5, Int64(expiries))
        writer.instant(6, lastOrderAt)
        writer.numbers(7, assignments.map(\.rawValue))
        writer.numbers(8, dueAssignments.map(\.rawValue))
    }
}

/// The work that one organization may offer to an associate.
package struct Engagement: Record, Hashable {
    package let organization: OrganizationID
    package let user: UserID
    package let skills: [String]
    /// Names of zones, or nil for all.
    package let zones: [String]?
    package let createdAt: Instant
    /// Whether the user has consented to the engagement. A user who is only invited still gets automatic offers, but no
    /// assignments. Accepting an offer counts as consent.
    var isAccepted = false
    /// The manager whose email quota is charged until the user accepts. Nil for an engagement from below level 4.
    var invitedBy: UserID?
    package var unknownFields = UnknownFields()

    init(_ user: UserID, in organization: OrganizationID, skills: [String], zones: [String]?, since: Instant) {
        self.organization = organization
        self.user = user
        self.skills = skills
        self.zones = zones
        createdAt = since
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        user = try reader.id(2)
        skills = try reader.texts(3)
        let names = try reader.texts(4)
        zones = names.isEmpty ? nil : names
        createdAt = try reader.instant(5)
        isAccepted = try reader.flag(ifPresent: 6) ?? false
        invitedBy = try reader.id(ifPresent: 7)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.id(2, user)
        writer.texts(3, skills)
        writer.texts(4, zones ?? [])
        writer.instant(5, createdAt)
        writer.flag(6, isAccepted ? true : nil)
        writer.id(7, invitedBy)
    }
}
