import APIPageFramework
import APIPositions
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// An associate's page: their shift, their position and the open offer.
struct AssociatePages: DispatchPageGroup {
    static let path = "/associate"
    /// The path of the feed that announces offers on an associate's other pages.
    static let offersFeed = path + "/offers"

    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .users,
                performing: [
                    .put("/v1/associates/me/shift"), .put("/v1/users/me/position"), .acceptOffer, .declineOffer,
                    .post("/v1/associates/me/assignments/{request}/accept"),
                    .delete("/v1/associates/me/assignments/{request}"),
                    .delete("/v1/organizations/{id}/associates/{user}"),
                    .delete("/v1/associates/me/refusals/{organization}"),
                ],
                show: show,
                send: send
            ),
            PageRoute(Self.path + "/feed", for: .users, show: follow),
            PageRoute(Self.offersFeed, for: .users, show: followOffers).readingAfresh,
        ]
    }

    private static func state(of status: AssociateStatus) -> String {
        let order = status.order.map { "\($0.order.id).\($0.order.status.name)" }
        let work = status.offer?.id.description ?? order ?? "free"
        let assignments = status.assignments.map { ".\($0.request)\($0.isAccepted ? "a" : "")" }.joined()
        let engagement = status.organizations.isEmpty ? ".unengaged" : ""
        return "\(status.isOnline).\(work)\(assignments)\(engagement)"
    }

    private struct View: Sendable {
        struct Offer: Sendable {
            let id: String
            let name: String
            let distance: String
            let seconds: Int64
            let clock: String
            let earnings: String
            let facts: FactList
        }

        struct Employer: Sendable {
            let id: String
            let name: String
            let hasLeft: Bool
            let isInvitation: Bool
            /// Whether leaving would end an order or an assignment.
            let hasWork: Bool
        }

        let headline: String
        let isOnline: Bool
        /// A sentence that says whether the associate will receive offers, and if not, why.
        let reach: String
        let offer: Offer?
        let order: DispatchRow?
        let unanswered: [AssignmentCard]
        let bookings: [AssignmentCard]
        let sharing: LocationSharing?
        let debt: String?
        let facts: FactList
        let employers: [Employer]
        let withoutScript: ScriptlessReload?
    }

    /// The view for a user whom no organization has engaged.
    private struct Outsider: Sendable {
        let username: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let status: AssociateStatus
        do { status = try await platform.associates.status(of: user) } catch let error as DomainError
            where error == .notFound
        {
            let name = try await database.snapshot().users([user])[0].map { "\($0.username)" }
            return .page("associate-outsider", Outsider(username: name), title: "Work as a helper")
        }
        var facts = FactList()
        let count = status.rating.count == 0 ? "" : ", " + CountText.of(Int64(status.rating.count), "rating")
        facts.add("Your rating", DispatchText.rating(status.rating.mean) + count)
        for balance in status.balances { facts.add("Balance", MoneyText.exact(balance)) }
        let limit = platform.registry[ClusterSettings.self][.dispatchDebtLimit]
        let employers = try await employers(of: status)
        let cards = status.assignments.map { assignment in
            let employer = employers.first { $0.id == "\(assignment.terms.organization)" }
            return AssignmentCard(assignment, from: employer?.name, now: now)
        }
        let view = View(
            headline: status.awaitsAnswer ? "An offer for you" : status.isOnline ? "You are online" : "You are offline",
            isOnline: status.isOnline,
            reach: Self.reach(of: status),
            offer: status.offer.map(offer),
            order: status.order.map { DispatchRow($0, now: now) },
            unanswered: cards.filter { !$0.isAccepted },
            bookings: cards.filter(\.isAccepted),
            sharing: status.isOnline || status.order != nil ? .required(call.form) : nil,
            debt: status.balances.first { -$0.amount > Int64(limit) }.map {
                MoneyText.exact(Money(-$0.amount, $0.currency))
            },
            facts: facts,
            employers: employers,
            withoutScript: status.isOnline && status.isReachable
                ? ScriptlessReload(address: Self.path, seconds: 5) : nil
        )
        return .page(
            "associate",
            view,
            title: view.headline,
            feed: RecordWatch.url(of: Self.path, in: Self.state(of: status))
        )
    }

    private func employers(of status: AssociateStatus) async throws -> [View.Employer] {
        let left = try await platform.associates.refusals(by: status.user)
        let ids = status.organizations + left
        let organizations = try await database.snapshot().organizations(ids)
        let running = status.order.flatMap { $0.order.endedAt == nil ? $0.order.organization : nil }
        return ids.indices.map { index in
            let hasLeft = index >= status.organizations.count
            return View.Employer(
                id: "\(ids[index])",
                name: organizations[index]?.name ?? "A private person \(UserID(ids[index].rawValue).hint)",
                hasLeft: hasLeft,
                isInvitation: status.invitations.contains(ids[index]),
                hasWork: running == ids[index] || status.assignments.contains { $0.terms.organization == ids[index] }
            )
        }
    }

    private static func reach(of status: AssociateStatus) -> String {
        if status.organizations.isEmpty {
            return "You no longer work for any organization, so you will not receive offers."
        }
        guard status.isOnline else {
            return
                "You will not receive offers, except from a manager. Missing three offers in a row takes you offline."
        }
        if status.order != nil { return "You will receive offers again when your order ends." }
        return status.isReachable
            ? "Waiting for an offer. Keep this page open."
            : "You will not receive offers until you share your position."
    }

    private func offer(_ offer: DispatchOffer) -> View.Offer {
        let seconds = max(0, offer.expiresAt.duration(since: now).components.seconds)
        var facts = FactList()
        facts.add("Zone", offer.zone)
        if offer.startsAt == nil { facts.add("Starts", "Now") }
        facts.add("Starts", at: offer.startsAt, now: now)
        facts.add("Estimated duration", offer.minutes.map(DispatchText.duration(minutes:)))
        return View.Offer(
            id: "\(offer.id)",
            name: offer.serviceName,
            distance: DispatchText.distance(Double(offer.distanceMeters)),
            seconds: seconds,
            clock: "\(seconds / 60):" + (seconds % 60 < 10 ? "0" : "") + "\(seconds % 60)",
            earnings: MoneyText.exact(Money(offer.estimate.earnings, offer.estimate.currency)),
            facts: facts
        )
    }

    @Sendable private func follow(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let seen = call.query["seen"]
        let associates = platform.associates
        let first = try await associates.status(of: user)
        return .feed(
            Feed { client in
                var status = first
                while Self.state(of: status) == seen {
                    try client.send(Self.reach(of: status), as: .text, id: "0", event: "reach")
                    try await client.pace()
                    // A position changes no record, so it does not end the wait.
                    let awaitsPosition = status.isOnline && !status.isReachable
                    try await associates.waitForChange(after: status, wait: .seconds(awaitsPosition ? 2 : 20))
                    try Task.checkCancellation()
                    status = try await associates.status(of: user)
                }
                try client.reload(Self.path)
            }
        )
    }

    @Sendable private func followOffers(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let associates = platform.associates
        let first = try await associates.status(of: user)
        return .feed(
            Feed { client in
                var status = first
                while !Task.isCancelled {
                    let markup = status.awaitsAnswer ? PageTemplates.render("associate-offer-note", NoView()) : ""
                    try client.send(markup, as: .text, id: "0", event: "offer")
                    try await client.pace()
                    try await associates.waitForChange(after: status, wait: .seconds(20))
                    status = try await associates.status(of: user)
                }
            }
        )
    }

    @Sendable private func send(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        switch call.form.text("step") {
        case "online", "offline":
            let isOnline = call.form.text("step") == "online"
            try await call.repeating { _ = try await platform.associates.setShift(online: isOnline, of: user) }
        case "leave", "allow":
            let id = try call.read { $0.required("organization", "Organization", IdentifierRule<OrganizationID>()) }
            if call.form.text("step") == "leave" {
                try await call.repeating { try await platform.associates.dismiss(user, from: id, by: user) }
            } else {
                // The organization may then invite the user again. The engagement is not restored.
                try await call.repeating { try await platform.associates.allow(id, by: user) }
            }
        case "confirm", "drop": return try await answerAssignment(call)
        case "position": try PositionPages.reportTyped(call, to: platform.positions)
        case "accept", "decline":
            do { return try await answer(call) } catch let error as DomainError where error.matches(.illegalTransition)
            {
                throw call.form.rejecting(
                    "This offer is no longer open: it expired, or the request was cancelled"
                )
            }
        default: throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        return .redirect(Self.path)
    }

    private func answer(_ call: PageCall) async throws -> PageReply {
        let user = try call.user()
        let offers = platform.dispatchOffers
        let id = try call.read { $0.required("offer", "Offer", IdentifierRule<DispatchOfferID>()) }
        guard call.form.text("step") == "accept" else {
            return try await call.submit(Endpoint.declineOffer.with(id)) { key in
                try await offers.decline(id, by: user, once: key, answer: AssociateSchemas.declined)
            } then: { _ in
                Self.path
            }
        }
        return try await call.submit(Endpoint.acceptOffer.with(id)) { key in
            try await offers.accept(id, by: user, once: key, answer: AssociateSchemas.accepted)
        } then: { _ in
            try await offers.offer(id, to: user).order?.page ?? Self.path
        }
    }
}
