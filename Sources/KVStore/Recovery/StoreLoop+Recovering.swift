package import Raft

/// Recovery after the loss of a majority. Any survivor conducts it, by requests to the nodes themselves: it needs no
/// partition, but it needs every node that is not lost.
///
///     survey ──▶ report and code                       without a code, this is all
///        ├──▶ declare      every survivor stores the lost nodes and the timestamp floor
///        ├──▶ vote         every replica of a group without a majority votes for the best one,
///        │      └──▶ take over     which then continues alone
///        └──▶ record       once all groups have leaders, the topology is made to fit them
///
/// Each round begins with a new survey and takes the first step that is missing. The conductor stores nothing of its
/// own, so after any crash a repeated order continues, on any survivor.
extension StoreLoop {
    /// How long an obstacle must last for an order to be refused, in ticks. Most pass by themselves.
    private static var obstacleTicks: Int { lostTicks + 150 }

    /// Returns the plan of a recovery or, given that plan's code, executes it. A failure has changed nothing.
    package func orderRecovery(
        lost: [NodeID],
        code: String?,
        timeoutTicks: Int,
        reply: @escaping (Result<RecoveryReport, OrderFailure>) -> Void
    ) {
        guard let topology else {
            let reason = "This node has no records of the cluster's members. Restore a backup into a new cluster."
            return reply(.failure(.refused(reason)))
        }
        if let unknown = lost.first(where: { topology.node($0) == nil }) {
            return reply(.failure(OrderFailure(outcome: .notFound("Node \(node) knows no node \(unknown)."))))
        }
        guard !lost.contains(node) else {
            return reply(.failure(.refused("Node \(node) is running: it has received this. Stop it for good first.")))
        }
        let order = RecoveryOrder(lost: Set(lost).sorted(), code: code, began: ticks, timeoutTicks, reply: reply)
        if let known = membership?.file.recovery, known.lost == order.lost,
            RecoveryDeclaration.text(of: known.code) == code, known.isRecorded(at: revision)
        {
            order.declaration = known
        }
        beginRound(of: order)
    }

    private func beginRound(of order: RecoveryOrder) {
        if let declaration = order.declaration, declaration.isRecorded(at: revision) {
            return finish(order, declaration)
        }
        let survivors = survivors(of: order)
        send(.survey(lost: order.lost), to: survivors) { [unowned self] responses in
            let surveys = responses.compactMap { $0.flatMap { try? NodeSurvey(encoded: $0) } }
            do throws(RecoveryObstacle) {
                try advance(order, surveys)
            } catch {
                guard order.declaration == nil, ticks - order.began >= min(Self.obstacleTicks, order.timeoutTicks)
                else { return retry(order, error.text) }
                order.reply(.failure(.refused(error.text)))
            }
        }
    }

    private func survivors(of order: RecoveryOrder) -> [NodeID] {
        ([node] + peers).filter { !order.lost.contains($0) }.sorted()
    }

    private func advance(_ order: RecoveryOrder, _ surveys: [NodeSurvey]) throws(RecoveryObstacle) {
        guard let topology else { preconditionFailure("a node must keep its topology") }
        if let declaration = order.declaration, declaration.isRecorded(at: revision) {
            return finish(order, declaration)
        }
        if let missing = survivors(of: order).first(where: { id in !surveys.contains { $0.node == id } }) {
            throw RecoveryObstacle("Node \(missing) does not respond. Start it, or name it as lost too.")
        }
        let plan = try RecoveryPlan(topology, lost: order.lost, surveys)
        if order.declaration == nil, plan.pending.isEmpty, !plan.takeovers.isEmpty {
            let ranges = placement.records.map(\.descriptor)
            try RecoveryPlan.checkRanges(ranges, topology, surveys, takeovers: plan.takeovers)
        }
        guard let declaration = order.declaration ?? confirm(order, plan) else { return }
        let nodes = surveys.map(\.node)
        let undeclared = surveys.filter {
            $0.declaration?.lost != order.lost || $0.declaration?.code != declaration.code
        }
        if !undeclared.isEmpty {
            send(.declare(declaration), to: undeclared.map(\.node)) { [unowned self] _ in
                retry(order, "The survivors are storing which nodes are lost.")
            }
        } else if !plan.takeovers.isEmpty {
            takeOver(plan.takeovers, among: nodes, order)
        } else if plan.unsettled.isEmpty, let meta = plan.leaders.first(where: { $0.partition == Self.metaPartition }) {
            let recovered = topology.recovered(from: order.lost, leaders: plan.leaders)
            send(.record(recovered), to: [meta.id.node]) { [unowned self] _ in
                retry(order, "The records of the nodes are being written.")
            }
        } else {
            retry(order, "Partition \(plan.unsettled.first ?? Self.metaPartition) has no established leader yet.")
        }
    }

    /// Returns the declaration that the order confirms. Otherwise replies to the order, and returns nil.
    private func confirm(_ order: RecoveryOrder, _ plan: RecoveryPlan) -> RecoveryDeclaration? {
        if plan.takeovers.isEmpty, plan.pending.isEmpty {
            let reason = "Every partition has a majority without these nodes. Use `galactl node replace` for each."
            order.reply(.failure(.refused(reason)))
        } else if let code = order.code {
            order.declaration = plan.declaration(confirmedBy: code, maxClockStep: options.transactions.maxClockStep)
            order.partitions = plan.report.partitions
            if order.declaration != nil { return order.declaration }
            let reason = "The code is not that of the present report. Get a new report, and confirm its code."
            order.reply(.failure(.refused(reason)))
        } else {
            order.reply(.success(plan.report))
        }
        return nil
    }

    private func takeOver(_ takeovers: [Takeover], among nodes: [NodeID], _ order: RecoveryOrder) {
        send(.vote(takeovers), to: nodes) { [unowned self] responses in
            let isUnanimous = responses.allSatisfy { $0.flatMap { try? NodeResponse(encoded: $0) } == .outcome(.done) }
            guard isUnanimous else { return retry(order, "The survivors have not all agreed on the best replicas.") }
            send(.takeOver(takeovers), to: nodes) { [unowned self] _ in
                retry(order, "The best replicas are taking over.")
            }
        }
    }

    /// A timestamp is issued only below a limit in the log, so a new one proves that the step of time is durable.
    private func finish(_ order: RecoveryOrder, _ declaration: RecoveryDeclaration) {
        timestamp(patience: options.tick * Self.recoveryStepTicks) { [unowned self] result in
            guard case .success = result else { return retry(order, "No timestamp has been issued yet.") }
            pinVersions(before: declaration) { [unowned self] isPinned in
                guard isPinned else { return retry(order, "The earlier versions are being pinned.") }
                order.reply(.success(order.report(.done, survivors: survivors(of: order))))
            }
        }
    }

    /// Begins the next round after a random pause, which keeps two conductors from outvoting each other for ever.
    private func retry(_ order: RecoveryOrder, _ reason: String) {
        guard isEnding || ticks - order.began >= order.timeoutTicks else {
            let pause = options.tick * (2 + Int(environment.entropy.next() % 16))
            return later(after: pause) { $0.beginRound(of: order) }
        }
        guard order.declaration != nil else { return order.reply(.failure(.refused(reason))) }
        var report = order.report(.running, survivors: survivors(of: order))
        report.waitingFor = reason
        order.reply(.success(report))
    }

    /// Sends a step to nodes, which may include this one, and collects their responses: nil for each that has none.
    private func send(_ step: RecoveryStep, to nodes: [NodeID], then completion: @escaping ([[UInt8]?]) -> Void) {
        var responses = [[UInt8]?](repeating: nil, count: nodes.count)
        var waiting = Set(nodes)
        for (index, other) in nodes.enumerated() {
            let take = { (response: [UInt8]?) in
                guard waiting.remove(other) != nil else { return }
                responses[index] = response
                if waiting.isEmpty { completion(responses) }
            }
            if other == node {
                later(after: options.tick * Self.recoveryStepTicks) { _ in take(nil) }
                serve(step, reply: take)
            } else {
                let request = NodeRequest.recovery(step).encoded
                ask(other, about: Self.nodeItself, request, patienceTicks: Self.recoveryStepTicks, reply: take)
            }
        }
    }
}

/// One request of an operator.
private final class RecoveryOrder {
    /// Ascending.
    let lost: [NodeID]
    let code: String?
    /// The tick at which it arrived.
    let began: Int
    let timeoutTicks: Int
    let reply: (Result<RecoveryReport, OrderFailure>) -> Void
    /// Set once the code has been accepted.
    var declaration: RecoveryDeclaration?
    var partitions: [RecoveryReport.Partition] = []

    init(
        lost: [NodeID],
        code: String?,
        began: Int,
        _ timeoutTicks: Int,
        reply: @escaping (Result<RecoveryReport, OrderFailure>) -> Void
    ) {
        self.lost = lost
        self.code = code
        self.began = began
        self.timeoutTicks = timeoutTicks
        self.reply = reply
    }

    func report(_ state: RecoveryReport.State, survivors: [NodeID]) -> RecoveryReport {
        RecoveryReport(
            state: state,
            code: code ?? "",
            lost: lost.map(\.rawValue),
            survivors: survivors.map(\.rawValue),
            partitions: partitions
        )
    }
}
