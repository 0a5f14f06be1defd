import Domain
import DomainHarness
import Simulation

/// A manager at the board, who offers requests by hand, enters and starts them for callers, and pauses the service.
struct DispatchBoardClient: Sendable {
    let provider: DispatchPlan.Provider
    let service: DispatchServiceID
    let world: DispatchWorld

    private var user: UserID { provider.manager }
    private var client: CardMoneyClient { world.client }
    private var cluster: SimulatedCluster<PaymentNode> { world.cluster }

    @Sendable func act(_ name: String) async throws {
        if world.oneIn(12) { return try await pause(name) }
        if world.oneIn(5) {
            if let id = try await enterRequest(name), world.oneIn(2) { try await assign(id) }
            return
        }
        let recent = try await client.attempt("the requests to organization \(provider.organization)") {
            try await $0.registry[DispatchRequests.self]
                .list(.organization(provider.organization), for: user, PageRequest(limit: 4))
        }
        guard let request = client.pick(recent?.items ?? [])?.request else { return }
        if let order = request.order, request.details.isForCaller {
            try await advance(order, name)
        } else if request.assignment != nil, world.oneIn(2) {
            try await unassign(request.id)
        } else {
            // A request that is matched or cancelled must refuse it.
            try await assign(request.id)
        }
    }

    // MARK: Offers by hand

    private func assign(_ id: DispatchRequestID) async throws {
        guard let helper = client.pick(world.plan.helpers)?.user else { return }
        world.willAssign(id, to: helper)
        let done = try await client.attempt("assigning request \(id)") {
            try await $0.registry[Assignments.self].assign(id, to: helper, by: user)
        }
        if done != nil { cluster.count("offers by hand") }
    }

    private func unassign(_ id: DispatchRequestID) async throws {
        let done: Void? = try await client.attempt("taking back request \(id)") {
            try await $0.registry[Assignments.self].unassign(id, by: user)
        }
        if done != nil { cluster.count("offers by hand taken back") }
    }

    // MARK: Callers

    private func enterRequest(_ name: String) async throws -> DispatchRequestID? {
        var details = RequestDetails(place: world.plan.randomPoint(cluster.draw))
        details.callerName = "Caller \(name)"
        details.contactPhone = "+12025550100"
        if world.oneIn(2) { details.startsAt = try await world.startOfBooking() }
        return try await world.request(details, service: service, by: user, name)
    }

    private func advance(_ id: OrderID, _ name: String) async throws {
        let found = try await client.attempt("order \(id)") {
            try await $0.registry[Orders.self].order(id, for: user.actor).order
        }
        guard let order = found else { return }
        if order.details.contactPhone == nil {
            cluster.fail("order \(id) is \(order.status), and hides its caller's number from a manager")
        }
        switch order.status {
        case .accepted: try await world.take(.arrive(code: order.code), on: order, by: user, name)
        case .arrived: try await world.take(.start(code: order.code), on: order, by: user, name)
        case .started: try await world.take(.stop, on: order, by: user, name)
        default: try await world.confirmCash(order, by: user, name)
        }
    }

    // MARK: Pauses

    private func pause(_ name: String) async throws {
        if try await setPaused(true) {
            cluster.count("pauses")
            // A delayed request may have ended the pause, so only the records can show whether this one was wrong.
            if try await enterRequest(name) != nil { _ = try await world.audit() }
        }
        while try await !setPaused(false) { try await cluster.sleep(.milliseconds(50)) }
    }

    private func setPaused(_ isPaused: Bool) async throws -> Bool {
        let done: Void? = try await client.attempt("the pause of service \(service)") {
            try await $0.registry[DispatchServices.self]
                .setPaused(isPaused, service, in: provider.organization, by: user)
        }
        return done != nil
    }
}
