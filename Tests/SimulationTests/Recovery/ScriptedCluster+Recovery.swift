import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

typealias RecoveryResult = Result<RecoveryReport, OrderFailure>

extension ScriptedCluster {
    /// One key in each of the two partitions with user data. The first is the primary of a transaction over both.
    static let pair: [[UInt8]] = [[KeySpace.operators, 1], [KeySpace.domain, 1]]

    /// A cluster without register clients, for histories in which acknowledged writes are lost.
    static func withoutClients(nodes: Int, seed: UInt64 = 1) -> ScriptedCluster {
        ScriptedCluster(nodes: nodes, seed: seed) { $0.clients = 0 }
    }

    /// Stops nodes for good. The survivors will write other entries at the indexes that only these nodes had.
    func loseForGood(_ nodes: [UInt64]) {
        for node in nodes { world.retire(self[node]) }
        world.checksums = [:]
    }

    func orderRecovery(
        of lost: [UInt64],
        code: String?,
        at node: UInt64,
        reply: @escaping (RecoveryResult) -> Void
    ) {
        self[node].process?.loop?.orderRecovery(
            lost: lost.map(NodeID.init),
            code: code,
            timeoutTicks: 500,
            reply: reply
        )
    }

    func recover(_ lost: [UInt64], code: String? = nil, at node: UInt64 = 1) throws -> RecoveryResult {
        var result: RecoveryResult?
        orderRecovery(of: lost, code: code, at: node) { result = $0 }
        run { result != nil }
        return try require(result)
    }

    /// Gets a report, confirms it, and returns it.
    @discardableResult
    func recoverFully(_ lost: [UInt64], at node: UInt64 = 1) throws -> RecoveryReport {
        let report = try recover(lost, at: node).get()
        let confirmed = try recover(lost, code: report.code, at: node).get()
        expectEqual(confirmed.state, .done, "\(confirmed) \(world.statusReport)")
        return report
    }

    /// Moves the leaderships to one node, and keeps them there.
    func concentrateLeaders(at node: UInt64) {
        for machine in world.machines { machine.process?.loop?.isDraining = machine.id != NodeID(node) }
        run { world.systemPartitions.allSatisfy { world.leader(of: $0)?.0.node == NodeID(node) } }
    }

    /// The ranges that node 1 routes by, ascending by partition.
    var ranges: [PartitionDescriptor] {
        get throws { try loop(1).routing.descriptors.sorted { $0.id < $1.id } }
    }

    func survey(_ node: UInt64) throws -> NodeSurvey {
        try NodeSurvey(encoded: result(at: node) { $0.serve(.survey(lost: []), reply: $1) })
    }

    func beginCommit(_ value: UInt8, at node: UInt64, reply: @escaping (Timestamp?) -> Void) {
        guard let loop = self[node].process?.loop else { return }
        let draft = TransactionDraft(changes: Self.pair.map { TransactionDraft.Change(key: $0, .put([value])) })
        loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(5)) { reply(try? $0.get()) }
    }

    /// Writes both keys of ``pair`` in one transaction, and returns its timestamp.
    @discardableResult
    func commit(_ value: UInt8, at node: UInt64) throws -> Timestamp {
        var results: [Timestamp?] = []
        beginCommit(value, at: node) { results.append($0) }
        run { !results.isEmpty }
        return try require(results.first ?? nil)
    }

    /// Reads the latest values of ``pair``.
    func readPair(at node: UInt64) throws -> [UInt8?] {
        try Self.pair.map { key in
            var result: Result<StoredEntry?, TransactionError>?
            try loop(node).latest(of: key, patience: .seconds(10)) { result = $0 }
            run { result != nil }
            guard case .bytes(let bytes)? = try require(result).get()?.content else { return nil }
            return bytes.first
        }
    }
}

extension RecoveryResult {
    /// The reason, if the order was refused; otherwise empty.
    var reason: String {
        guard case .failure(let failure) = self, case .refused(let reason) = failure.outcome else { return "" }
        return reason
    }
}
