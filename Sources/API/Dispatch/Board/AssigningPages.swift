import APIPageFramework
import APIPositions
import APIRequestHandling
import APISiteServices
import DomainDispatch
import DomainPositions
import KVStore

/// A manager's page of a request that has no order, where they choose its helper.
struct AssigningPages: DispatchPageGroup {
    static let pattern = DispatchDesk.List.requests.pattern + "/{request}"
    private static let helpersPerPage = 100

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.pattern,
                for: .users,
                performing: [
                    .put("/v1/dispatch/requests/{request}/assignment"),
                    .delete("/v1/dispatch/requests/{request}/assignment"),
                ],
                show: show,
                send: send
            ),
            PageRoute(Self.pattern + "/feed", for: .users, show: follow),
        ]
    }

    private struct View: Sendable {
        struct Helper: Sendable {
            let id: String
            let name: String
            let detail: String
            /// The start of another assignment of this helper that would overlap the request.
            let overlap: Moment?
            /// Whether a complaint keeps the automatic search from matching this helper with the requester.
            let isAvoided: Bool
            let isEligible: Bool
            let meters: Double
        }

        let name: String
        let state: String
        let tone: String
        let lead: String
        let facts: FactList
        let isAssigned: Bool
        let isAssignable: Bool
        let board: String
        let cancel: String?
        let erase: String?
        var helpers: [Helper] = []
        var hasChoice = false
        var more: String?
    }

    /// Returns the text whose change reloads the page. It omits automatic offers, because a reload would discard the
    /// manager's choice.
    private static func state(of request: DispatchRequest) -> String {
        request.status.name + (request.assignment.map { ".\($0.associate).\($0.isAccepted)" } ?? "")
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let request = try await DispatchDesk.request(call, platform)
        if let order = request.order { return .redirect(order.page) }
        let text = try await BoardText(for: [request], platform)
        let state = text.state(of: request)
        var view = View(
            name: request.terms.serviceName,
            state: state.text,
            tone: state.tone,
            lead: (text.chosenHelper(of: request).map { $0 + ". " } ?? "") + outlook(of: request),
            facts: facts(of: request, text),
            isAssigned: request.assignment != nil,
            isAssignable: request.isAssignable(at: now),
            board: DispatchDesk.List.board.path(request.terms.organization),
            cancel: request.isOpen ? request.id.page + "/cancel" : nil,
            erase: request.details.callerName == nil
                ? nil : CallerPages.erasurePath(request.id, request.terms.organization)
        )
        if view.isAssignable { try await addHelpers(for: request, call, to: &view) }
        let feed = RecordWatch.url(of: request.deskPage, in: Self.state(of: request))
        return .page("dispatch-assign", view, title: "Request for \(view.name)", feed: feed)
    }

    private func outlook(of request: DispatchRequest) -> String {
        if let assignment = request.assignment {
            guard assignment.isAccepted else { return "Without an answer, the automatic search takes over." }
            return request.searchFrom > now
                ? "The order begins 30 minutes before the start." : "The order begins when their current one has ended."
        }
        return switch request.status {
        case .scheduled: "Unless you choose a helper, those nearby are asked 30 minutes before the start."
        case .searching, .matched: "Helpers nearby are being asked, one at a time."
        case .noAssociate where request.details.isForCaller: "Nobody accepted in time. Please tell the caller."
        case .noAssociate: "Nobody accepted in time, and the client was notified."
        case .cancelled: "Nothing is paid."
        }
    }

    private func facts(of request: DispatchRequest, _ text: BoardText) -> FactList {
        var facts = FactList()
        facts.add(request.details.isForCaller ? "Caller" : "Requested by", text.client(of: request))
        facts.add("Phone", request.details.contactPhone)
        facts.add("Requested", at: request.createdAt, now: now)
        if let assignment = request.assignment {
            facts.add("Answer due", at: assignment.isAccepted ? nil : assignment.answerBy, now: now)
        } else if request.status == .searching {
            facts.add("Searching until", at: request.searchUntil, now: now)
        }
        facts.add("Zone", request.terms.zone)
        facts.add(request.details, now: now)
        facts.add("Estimate", request.estimate.money)
        return facts
    }

    private func addHelpers(for request: DispatchRequest, _ call: PageCall, to view: inout View) async throws {
        let page = try await platform.associates.list(
            of: request.terms.organization,
            for: call.user(),
            call.page(limit: Self.helpersPerPage)
        )
        let others = page.items.filter { $0.engagement.user != request.assignment?.associate }
        let candidates = try await platform.dispatchBoards.candidates(others, for: request)
        let users = try await database.snapshot().disclose(candidates.map(\.associate.engagement.namedUser))
        let helpers = zip(candidates, users).map { helper($0, named: $1.label, for: request) }
            .sorted { ($0.meters, $0.name) < ($1.meters, $1.name) }
        view.helpers = helpers.filter(\.isEligible) + helpers.filter { !$0.isEligible }
        view.hasChoice = helpers.contains(where: \.isEligible)
        view.more = call.next(page)
    }

    private func helper(
        _ candidate: DispatchBoards.Candidate,
        named name: String,
        for request: DispatchRequest
    ) -> View.Helper {
        let associate = candidate.associate
        let position =
            associate.isReachable ? associate.engagement.namedUser.disclose(platform.positions.position(of:)) : nil
        let meters = position.flatMap { request.details.place?.distanceMeters(to: $0.point) }
        let availability = BoardText.availability(of: associate, isWorking: candidate.isWorking).text
        let distance = meters.map { ", \(DispatchText.distance($0)) away" } ?? ""
        return View.Helper(
            id: "\(associate.engagement.user)",
            name: name,
            detail: candidate.obstacle.map(Self.text(of:)) ?? availability + distance,
            overlap: candidate.overlap.map { Moment($0, now: now) },
            isAvoided: candidate.isAvoided,
            isEligible: candidate.obstacle == nil,
            meters: meters ?? .infinity
        )
    }

    private static func text(of obstacle: AssignmentObstacle) -> String {
        guard case .inDebt(let debt) = obstacle else { return CountText.capital(obstacle.phrase) }
        return "Owes \(MoneyText.exact(debt)), which is more than the site allows"
    }

    @Sendable private func follow(_ call: PageCall) async throws -> PageReply {
        let request = try await DispatchDesk.request(call, platform)
        let watch = RecordWatch(database: database, range: request.id.changeRange, page: request.deskPage) {
            RecordWatch.Reading(state: Self.state(of: try await DispatchDesk.request(call, platform))) { [] }
        }
        return .feed(watch.feed(call))
    }

    @Sendable private func send(_ call: PageCall) async throws -> PageReply {
        let request = try await DispatchDesk.request(call, platform)
        let manager = try call.user()
        do {
            if call.form.text("step") == "unassign" {
                try await call.repeating { try await platform.assignments.unassign(request.id, by: manager) }
            } else {
                let user = try call.read { $0.required("associateId", "Helper", IdentifierRule<UserID>()) }
                try await call.repeating { try await platform.assignments.assign(request.id, to: user, by: manager) }
            }
        } catch let error as DomainError where error.matches(.associateUnavailable) {
            throw call.form.rejecting("This helper can no longer be chosen. Please choose another")
        } catch let error as DomainError where error.matches(.illegalTransition) {
            throw call.form.rejecting("The request has an order by now, or has ended. Nothing was changed")
        } catch let error as DomainError where error.matches(.promoExhausted) || error.matches(.unknownPromoCode) {
            throw call.form.rejecting("The request’s promo code has run out, so the client must make a new request")
        }
        return .redirect(DispatchDesk.List.board.path(request.terms.organization))
    }
}
