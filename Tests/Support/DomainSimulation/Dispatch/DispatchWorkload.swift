import Domain
package import DomainHarness
import KVStore
import Raft
package import Simulation

/// All of dispatch, at a simulated cluster under faults.
///
///     opening   two organizations with a service and a promo code each, which share their associates
///     faults    associates, requesters, managers, an administrator and banks do all that they can, also out of turn
///     audits    ``DispatchAudit`` and all verification rules, during the faults and after them
///     closing   the work is ended. Timers and callbacks must end all else. Then ``DispatchProbes`` run
package final class DispatchWorkload: ServiceWorkload {
    /// How long after the clients have stopped something may be unfinished. A withheld refund has growing delays.
    private static let bound = Duration.seconds(900)

    private let plan: DispatchPlan
    private let gateway: SimulatedGateway
    private let outside: SimulatedOutbound
    private let minted = MintedIDs()

    package let settlingTime = Duration.seconds(1_500)

    package init(seed: UInt64) {
        var generator = SeededGenerator(seed: seed &* 47 &+ 13)
        plan = DispatchPlan(&generator)
        gateway = SimulatedGateway(SandboxWorld(name: "d\(seed)x"), generator)
        outside = SimulatedOutbound(seed: seed)
    }

    package func start(on node: SimulatedNode) -> PaymentNode {
        let platform = gateway.services(on: node, minted, outside: outside)
        let settings = platform.registry[ClusterSettings.self]
        settings.set(.dispatchCommission, to: plan.commissionBasisPoints)
        settings.set(.dispatchDebtLimit, to: DispatchPlan.debtLimit)
        platform.registry[Positions.self].replicate()
        node.begin { await platform.workers.run() }
        return platform
    }

    package func work(_ cluster: SimulatedCluster<PaymentNode>) async throws {
        let client = CardMoneyClient(cluster: cluster)
        let (world, probeService) = try await open(client)
        cluster.opened()
        let staff = EventStaff(sales: [], payers: [], client: client)
        let callbacks = GatewayActors(sandbox: gateway.sandbox, convertsCurrency: false, client: client)
        var actors: [ScenarioActor] = [
            (3_000, staff.administer), (8_000, staff.verify), (3_000, { _ in _ = try await world.audit() }),
            (1_200, DispatchBank(world: world).act), (600, { _ in try await callbacks.deliverCallbacks() }),
        ]
        for helper in plan.helpers {
            let associate = DispatchAssociateClient(helper: helper, world: world)
            actors.append((1_500, associate.move))
            if !helper.isAsleep { actors.append((200, associate.work)) }
        }
        for user in plan.requesters {
            let requester = DispatchRequesterClient(user: user, world: world)
            actors += [(1_200, requester.ask), (500, requester.attend)]
        }
        for (provider, service) in zip(plan.providers, world.services) {
            actors.append((900, DispatchManagerClient(provider: provider, service: service, world: world).act))
            actors.append((900, DispatchBoardClient(provider: provider, service: service, world: world).act))
        }
        let end = cluster.elapsed + plan.minimumTime
        try await client.run(actors) { cluster.isFaultPhase || cluster.elapsed < end }
        gateway.calm()
        guard try await close(world, staff, callbacks) else { return }
        if plan.hasProbes { try await probe(world, probeService) }
        try await staff.verify("last")
        if let wrong = minted.wrong { cluster.fail(wrong) }
    }

    // MARK: Opening

    private func open(_ client: CardMoneyClient) async throws -> (DispatchWorld, probeService: DispatchServiceID) {
        let users = plan.helpers.map(\.user) + plan.requesters.dropFirst() + plan.providers.map(\.manager)
        try await forEach(users + [DispatchPlan.prober]) { [outside] in
            try await client.signUp($0, .donor, secrets: outside)
        }
        var services: [DispatchServiceID] = []
        for provider in plan.providers {
            services.append(try await create(provider.details, provider, "service", client))
            let admin = Actor(user: EventStaff.admin, roles: .admin)
            try await sendUntilKnown(client) {
                try await client.send("promo codes", provider.promo.code, as: admin.user) { node, key, respond in
                    try await node.registry[DispatchPromoCodes.self].create(provider.promo, by: admin, once: key) { _ in
                        respond(0)
                    }
                } != nil
            }
        }
        var patient = plan.providers[0].details
        patient.terms.searchSeconds = 600
        patient.terms.searchMeters = 1_000
        patient.terms.offerSeconds = 60
        let probeService = try await create(patient, plan.providers[0], "probe", client)
        let world = DispatchWorld(plan, client, gateway.sandbox, services: services)
        try await forEach(plan.helpers) { [self] helper in
            for provider in plan.providers {
                try await sendUntilKnown(client) { try await world.engage(helper, by: provider) }
            }
            try await world.report(plan.randomPoint(client.cluster.draw), of: helper.user)
            try await sendUntilKnown(client) { try await world.setShift(online: true, of: helper.user) }
        }
        try await world.report(plan.center, of: DispatchPlan.prober)
        try await forEach(plan.requesters) { try await world.topUp(PaymentNode.currency, of: $0, "opening") }
        return (world, probeService)
    }

    private func create(
        _ details: DispatchService.Details,
        _ provider: DispatchPlan.Provider,
        _ name: String,
        _ client: CardMoneyClient
    ) async throws -> DispatchServiceID {
        while true {
            let id = try await client.send("services", name, as: provider.manager) { node, key, respond in
                try await node.registry[DispatchServices.self]
                    .create(details, in: provider.organization, by: provider.manager, once: key) {
                        respond($0.id.rawValue)
                    }
            }
            if let id { return DispatchServiceID(id) }
            try await client.cluster.sleep(.milliseconds(50))
        }
    }

    private func forEach<Item: Sendable>(
        _ items: [Item],
        _ body: @escaping @Sendable (Item) async throws -> Void
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for item in items { group.addTask { try await body(item) } }
            try await group.waitForAll()
        }
    }

    /// Repeats a request until it succeeds. If it never does, the run fails for not finishing.
    private func sendUntilKnown(_ client: CardMoneyClient, _ request: () async throws -> Bool) async throws {
        while try await !request() { try await client.cluster.sleep(.milliseconds(50)) }
    }

    // MARK: Closing

    /// Returns whether everything has finished.
    private func close(_ world: DispatchWorld, _ staff: EventStaff, _ callbacks: GatewayActors) async throws -> Bool {
        let cluster = world.cluster
        let began = cluster.elapsed
        var pause = Duration.milliseconds(400)
        var unfinished = "no audit finishes"
        while cluster.elapsed - began < Self.bound {
            try await staff.finishPayouts()
            callbacks.finish()
            for _ in 0..<3 { try await callbacks.deliverCallbacks() }
            if let records = try await world.audit() {
                guard let reason = world.audit(of: records).unfinished(world.sandbox) else {
                    count(records, cluster)
                    return true
                }
                unfinished = reason
                if records.deadJobs > 0 { try await replayJobs(world) }
                try await endWork(records, world, "closing-\(cluster.elapsed)")
            }
            try await cluster.sleep(pause)
            pause = min(pause * 3 / 2, .seconds(120))
        }
        cluster.fail(unfinished)
        return false
    }

    /// Replays the jobs that are dead because their nodes kept crashing, as an operator would. No other job may be dead.
    private func replayJobs(_ world: DispatchWorld) async throws {
        let failure = try await world.client.attempt("the dead jobs") { node -> String? in
            for job in try await MoneyNode.everything({ try await node.jobs.list(.dead, $0) }) {
                guard job.lastError == Jobs.endedNodes else { return "job \(job.id) is dead: \(job.lastError ?? "")" }
                // A duplicate of this request may have replayed it.
                _ = try? await node.jobs.replay(job.id)
            }
            return nil
        }
        if let failure = failure ?? nil { world.cluster.fail(failure) }
    }

    /// Ends the orders whose timers are minutes or hours away. Unpaid ones stay, so that their timers release them.
    private func endWork(_ records: DispatchRecords, _ world: DispatchWorld, _ name: String) async throws {
        for request in records.requests where request.isOpen && !isAwaited(request, at: records.now) {
            try await world.cancel(
                request.id,
                by: request.details.enteredBy ?? request.requester,
                "\(name)-\(request.id)"
            )
        }
        for order in records.orders where order.endedAt == nil {
            if order.status == .started {
                try await world.take(.stop, on: order, by: order.associate, "\(name)-\(order.id)")
            } else {
                try await world.cancel(
                    order.request,
                    by: order.details.enteredBy ?? order.requester,
                    "\(name)-\(order.id)"
                )
            }
        }
    }

    /// Returns whether an open request is left to its timer. An accepted assignment that is due must become an order. A
    /// booking would search for half an hour, and an offer by hand would wait for ten minutes.
    private func isAwaited(_ request: DispatchRequest, at now: Instant) -> Bool {
        guard let assignment = request.assignment else { return plan.awaitsSearches && request.details.startsAt == nil }
        return assignment.isAccepted && request.neededAt <= now.advanced(by: .seconds(30 * 60 + 5))
    }

    private func probe(_ world: DispatchWorld, _ service: DispatchServiceID) async throws {
        try await forEach(plan.helpers) { [self] helper in
            try await sendUntilKnown(world.client) { try await world.engage(helper, by: plan.providers[0]) }
        }
        let probes = DispatchProbes(world: world)
        for _ in 0..<10 {
            guard let distances = try await probes.checkPositions() else {
                try await world.cluster.sleep(.seconds(1))
                continue
            }
            return try await probes.checkRanking(distances, service: service)
        }
        world.cluster.fail("some node takes no positions after the faults")
    }

    private func count(_ records: DispatchRecords, _ cluster: SimulatedCluster<PaymentNode>) {
        cluster.count("orders", by: records.orders.count)
        let byHand = records.orders.filter(records.isByHand)
        cluster.count("orders by hand", by: byHand.count)
        cluster.count("bookings served by hand", by: byHand.count { $0.details.startsAt != nil })
        cluster.count("orders for callers", by: records.orders.count(where: \.details.isForCaller))
        cluster.count("invoices and credit notes", by: records.invoices.count)
        cluster.count("offers expired", by: records.offers.count { $0.record.status == .expired })
        cluster.count("requests without an associate", by: records.requests.count { $0.status == .noAssociate })
        cluster.count("orders with a fee", by: records.orders.count(where: \.isFeeDue))
        cluster.count("orders with a discount", by: records.orders.count { $0.bill.discount > 0 })
        cluster.count("orders charged back", by: records.orders.count { $0.billing.disputed > 0 })
    }
}
