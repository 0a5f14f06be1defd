import DomainCore
import KVStore

/// Verifies the invariants of matching:
///
/// - Nobody has two offers or orders. An associate's record and a request's record each name at most one, so it is
///   enough that every open offer and every order that holds its associate is the one that they name.
/// - An associate's record lists exactly the requests that are assigned to them. Those are open, and have no offer.
/// - Nobody is engaged by an organization that they have refused.
struct MatchingChecks: VerificationRule {
    private static let rule = "dispatch-matching"
    private static let oneAtATime = "one-offer-or-order"

    private var count = 0

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        switch item.table {
        case .matchingLists: return try Self.check(refusal: item)
        case .associates: return try Self.check(associate: item) + Self.assignments(of: item.record())
        case .dispatchOffers: return try Self.check(offer: item)
        case .orders: return Self.check(try item.record(Order.self))
        case .dispatchRequests:
            count += 1
            return check(try item.record(DispatchRequest.self), &report)
        default: return nil
        }
    }

    func finish(_ report: inout VerificationReport) { report.counts.additional["dispatchRequests"] = count }

    // MARK: Requests

    private func check(_ request: DispatchRequest, _ report: inout VerificationReport) -> [Expectation] {
        let id = request.id
        let label = "request \(request.id)"
        if request.status != .searching && request.openOffer != nil
            || request.status == .searching && request.order != nil
        {
            report.breach(Self.oneAtATime, "\(label) is \(request.status.name), and has an offer or an order too many")
        }
        if request.status == .matched, request.order == nil { report.breach(Self.rule, "\(label) has no order") }
        var expected: [Expectation] = []
        if let user = request.assignment?.associate {
            if !request.isOpen || request.openOffer != nil {
                report.breach(Self.rule, "\(label) is assigned, although it has ended or has an offer")
            }
            expected.append(
                Expectation(Self.rule, MatchingKeys.associate(user), "the assigned associate of \(label)") {
                    (associate: Associate) in associate.assignments.contains(id)
                }
            )
        }
        if let open = request.openOffer {
            let key = MatchingKeys.offer(open.id, to: open.associate)
            expected.append(
                Expectation(Self.oneAtATime, key, "the offer of \(label)") { (offer: DispatchOffer) in
                    offer.status == .open && offer.request == id
                }
            )
        }
        if let order = request.order {
            let isMatched = request.status == .matched
            expected.append(
                Expectation(Self.rule, OrderKeys.order(order), "the order of \(label)") { (order: Order) in
                    // A manager may have billed the work of an order that was interrupted.
                    order.request == id && (isMatched == (order.outcome != .cancelled) || order.billedAt != nil)
                }
            )
        }
        return expected
    }

    private static func assignments(of associate: Associate) -> [Expectation] {
        let user = associate.user
        return (associate.assignments + associate.dueAssignments).map { id in
            Expectation(rule, MatchingKeys.request(id), "assignment \(id) of associate \(user)") {
                (request: DispatchRequest) in request.assignment?.associate == user
            }
        }
    }

    // MARK: Offers and orders

    private static func check(associate item: ScannedEntry) throws -> [Expectation] {
        let associate: Associate = try item.record()
        let user = associate.user
        try item.require(MatchingKeys.associate(user))
        switch associate.task {
        case .none: return []
        case .offer(let id):
            let isOnline = associate.isOnline
            return [
                Expectation(oneAtATime, MatchingKeys.offer(id, to: user), "offer \(id) of associate \(user)") {
                    (offer: DispatchOffer) in offer.status == .open && isOnline
                }
            ]
        case .order(let id):
            return [
                Expectation(oneAtATime, OrderKeys.order(id), "order \(id) of associate \(user)") { (order: Order) in
                    order.associate == user && order.releasedAt == nil
                }
            ]
        }
    }

    private static func check(offer item: ScannedEntry) throws -> [Expectation] {
        let offer: DispatchOffer = try item.record()
        let id = offer.id
        let user = offer.associate
        try item.require(MatchingKeys.offer(id, to: user))
        if let order = offer.order {
            return [
                Expectation(rule, OrderKeys.order(order), "the order of offer \(id)") { (order: Order) in
                    order.associate == user && order.request == offer.request
                }
            ]
        }
        guard offer.status == .open else { return [] }
        return [
            Expectation(oneAtATime, MatchingKeys.associate(user), "the associate of open offer \(id)") {
                (associate: Associate) in associate.offer == id
            },
            Expectation(oneAtATime, MatchingKeys.request(offer.request), "the request of open offer \(id)") {
                (request: DispatchRequest) in request.openOffer?.id == id
            },
        ]
    }

    private static func check(_ order: Order) -> [Expectation] {
        guard order.releasedAt == nil else { return [] }
        let id = order.id
        return [
            Expectation(oneAtATime, MatchingKeys.associate(order.associate), "the associate of order \(id)") {
                (associate: Associate) in associate.order == id
            },
            Expectation(oneAtATime, MatchingKeys.request(order.request), "the request of order \(id)") {
                (request: DispatchRequest) in request.order == id
            },
        ]
    }

    // MARK: Refusals

    private static func check(refusal item: ScannedEntry) throws -> [Expectation] {
        var reader = item.key
        let user = UserID(try reader.number())
        guard try reader.byte() == MatchingKeys.List.refusals.rawValue else { return [] }
        let key = MatchingKeys.engagement(of: user, in: OrganizationID(try item.record(MatchingEntry.self).id))
        return [Expectation(rule, nothingAt: key, "the engagement that user \(user) has refused")]
    }
}
