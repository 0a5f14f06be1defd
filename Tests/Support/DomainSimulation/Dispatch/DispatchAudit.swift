import Domain
import DomainHarness
import KVStore

/// The rules of dispatch, written again from its description and checked against the raw records.
///
/// It uses none of the domain's transition tables, formulas or running totals. ``violation()`` holds in every snapshot,
/// and ``unfinished(_:)`` once the clients have stopped.
struct DispatchAudit {
    struct Violation: Error { let reason: String }

    let plan: DispatchPlan
    let records: DispatchRecords
    let sent: SentAssignments

    private static let successors: [Order.Status: [Order.Status]] = [
        .accepted: [.arrived, .cancelled, .unpaid], .arrived: [.started, .cancelled, .unpaid],
        .started: [.unpaid, .cancelled],
        .unpaid: [.processing, .closed], .processing: [.closed, .unpaid],
    ]

    func violation() -> String? {
        reason {
            for associate in records.associates { try check(associate) }
            for request in records.requests { try check(request) }
            for order in records.orders {
                try checkHistory(of: order)
                try checkRelease(of: order)
                try checkMoney(of: order)
            }
            try checkInvoiceNumbers()
            for promo in records.promos { try check(promo) }
        }
    }

    /// Returns something that timers, jobs or the gateway's callbacks have yet to finish.
    func unfinished(_ sandbox: SandboxWorld) -> String? {
        reason {
            for request in records.requests {
                try require(![.scheduled, .searching].contains(request.status), "request \(request.id) never ends")
            }
            for order in records.orders {
                try require(order.releasedAt != nil, "order \(order.id) is \(order.status), and never released")
                try require(order.status != .processing, "order \(order.id) is still processing")
                try checkCards(of: order, sandbox)
            }
            try require(records.deadJobs == 0, "\(records.deadJobs) jobs are dead")
        }
    }

    private func reason(_ checks: () throws -> Void) -> String? {
        do { try checks() } catch { return (error as? Violation)?.reason ?? "\(error)" }
        return nil
    }

    func require(_ holds: Bool, _ reason: @autoclosure () -> String) throws {
        if !holds { throw Violation(reason: reason()) }
    }

    // MARK: Matching

    private func check(_ associate: Associate) throws {
        let user = associate.user
        let offers = records.offers { $0.associate == user }
        let open = offers.filter { $0.status == .open }.map { Associate.Work.offer($0.id) }
        let held = records.orders.filter { $0.associate == user && $0.releasedAt == nil }.map(\.id)
        let tasks = open + held.map(Associate.Work.order)
        try require(tasks.count <= 1, "associate \(user) has \(open.count) offers and \(held.count) orders")
        try require(
            associate.task == tasks.first ?? Associate.Work.none,
            "associate \(user) is wrongly busy or free"
        )
        try require(associate.isOnline || open.isEmpty, "associate \(user) is offline, and has an offer")
        guard plan.helpers.contains(where: { $0.user == user && $0.isAsleep }) else { return }
        let expired = offers.count { $0.status == .expired }
        try require(associate.isOnline == (expired < 3), "associate \(user) is online or not after \(expired) expiries")
    }

    private func check(_ request: DispatchRequest) throws {
        let name = "request \(request.id)"
        let offers = records.offers { $0.request == request.id }
        let orders = records.orders.filter { $0.request == request.id }
        let live = orders.filter { $0.outcome != .cancelled && !wasCutShort($0) }
        let open = offers.filter { $0.status == .open }
        try require(records.requests.count { $0.details.note == request.details.note } == 1, "\(name) was made twice")
        try require(open.count <= (request.status == .searching ? 1 : 0), "\(name) has \(open.count) open offers")
        try require(live.count == (request.status == .matched ? 1 : 0), "\(name) has \(live.count) live orders")
        try require(request.offers == offers.count, "\(name) counts \(request.offers) of \(offers.count) offers")
        let offered = orders.count { !records.isByHand($0) }
        try require(offered == offers.count { $0.status == .accepted }, "\(name) has orders without acceptance")
        var asked = [UserID]()
        var gone = [request.requester]
        for offer in offers {
            try require(!(asked + gone).contains(offer.associate), "\(name) must not ask \(offer.associate) (again)")
            try checkQualification(of: offer.associate, for: request)
            try require(offer.distanceMeters <= request.terms.rules.searchMeters, "offer \(offer.id) is too far away")
            // An offer by hand can withdraw an offer or begin a new search, which these records do not show.
            if offer.status != .expired, sent.offers[request.id] == nil { asked.append(offer.associate) }
            guard offer.status == .accepted else { continue }
            asked = []
            gone = gone + [offer.associate]
            guard let order = orders.first(where: { $0.id == offer.order }), order.associate == offer.associate else {
                throw Violation(reason: "offer \(offer.id) has no order")
            }
            try require(order.acceptedAt < offer.expiresAt, "offer \(offer.id) was accepted after it had expired")
        }
        for order in orders { try checkTerms(of: order, request) }
        try checkBoard(request)
    }

    private func checkTerms(of order: Order, _ request: DispatchRequest) throws {
        let own = order.terms
        let agreed = request.terms
        var rules = agreed.rules
        // Assigning an unserved request removes its fee, which an earlier order still has.
        if sent.offers[request.id] != nil, rules.cancelFee == 0, request.order != order.id {
            rules.cancelFee = own.rules.cancelFee
        }
        rules.cancelFee = min(rules.cancelFee, request.estimate.gross)
        try require(
            own.rules == rules && own.service == agreed.service && own.zone == agreed.zone
                && own.surcharge == agreed.surcharge && own.commissionBasisPoints == agreed.commissionBasisPoints,
            "order \(order.id) does not have the terms of request \(request.id)"
        )
    }

    func checkQualification(of user: UserID, for request: DispatchRequest) throws {
        let name = "request \(request.id)"
        guard let helper = plan.helpers.first(where: { $0.user == user }), let place = request.details.place
        else { throw Violation(reason: "\(name) went to a stranger") }
        let zone = place.distanceMeters(to: plan.center) <= 600 ? "inner" : "outer"
        try require(request.terms.zone == zone, "\(name) is in the wrong zone")
        try require(
            request.details.skills.allSatisfy(helper.skills.contains) && helper.zones?.contains(zone) != false,
            "\(name) went to \(user), who lacks its skills or its zone"
        )
    }

    // MARK: Orders

    /// Returns whether the order's request went on without it, although it can be billed.
    func wasReplaced(_ order: Order) -> Bool { records.history(of: order.id).contains { $0.event == .replaced } }

    /// Returns whether the order ended without a bill. A manager's bill then changes its outcome to `completed`.
    private func wasCutShort(_ order: Order) -> Bool {
        records.history(of: order.id).contains { $0.event == .replaced || $0.event == .interrupted }
    }

    private func checkHistory(of order: Order) throws {
        let history = records.history(of: order.id)
        try require(
            history.map(\.sequence) == history.indices.map { UInt64($0 + 1) } && history.first?.status == .accepted
                && history.last?.status == order.status,
            "the history of order \(order.id) is incomplete"
        )
        for (before, after) in zip(history, history.dropFirst()) where before.status != after.status {
            try require(
                Self.successors[before.status]?.contains(after.status) == true,
                "order \(order.id) went from \(before.status) to \(after.status)"
            )
        }
        let once: [Order.Event] = [.arrived, .started, .stopped, .noShow, .paid, .paymentSucceeded, .waived, .released]
        for event in once {
            try require(history.count { $0.event == event } <= 1, "order \(order.id) has \(event.name) twice")
        }
        let rules = order.terms.rules
        if order.startedAt != nil, rules.baseFee + rules.minuteFee + order.terms.surcharge > 0 {
            try require(!history.contains { $0.event == .reassigned }, "the work of order \(order.id) cannot be billed")
        }
        if let noShow = history.first(where: { $0.event == .noShow }), let arrival = order.arrivedAt {
            let waited = noShow.at.duration(since: max(arrival, order.details.startsAt ?? arrival))
            try require(waited >= .seconds(order.terms.rules.noShowSeconds), "order \(order.id) is a no-show too early")
        }
    }

    private func checkRelease(of order: Order) throws {
        let name = "order \(order.id)"
        guard let end = order.endedAt else { return try require(order.releasedAt == nil, "\(name) is released early") }
        if wasCutShort(order) { return try require(order.releasedAt == end, "\(name) still holds its associate") }
        let latest = order.outcome == .completed ? end.advanced(by: .seconds(order.terms.rules.paymentSeconds)) : end
        guard let released = order.releasedAt else {
            return try require(order.outcome == .completed && order.status != .closed, "\(name) is not released")
        }
        // A timer runs by its node's estimate of the time, so a later payment can have an earlier time.
        let isByPayment =
            order.outcome == .completed && !records.history(of: order.id).contains { $0.event == .released }
        let expected = isByPayment ? min(latest, order.closedAt ?? latest) : latest
        try require(released == expected, "\(name) is released at \(released), not \(expected)")
    }
}
