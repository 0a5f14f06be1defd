import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import Simulation

/// Of a scripted cluster's two partitions, the second has all of the domain's keys.
extension ScriptedCluster {
    static let parent = PartitionID(3)
    static let child = PartitionID(4)
    static let cut: [UInt8] = [KeySpace.domain, 0x80, 0]
    static let leftKey: [UInt8] = [KeySpace.domain, 0x20, 0, 1]
    static let rightKey: [UInt8] = [KeySpace.domain, 0xC0, 0, 1]
    static let operatorKey: [UInt8] = [KeySpace.operators, 1]

    /// Returns a cluster that has the value 1 on each side of ``cut``.
    static func withKeys(nodes: Int = 3, adjust: (inout WorldOptions) -> Void = { _ in }) throws -> ScriptedCluster {
        let cluster = ScriptedCluster(nodes: nodes) { options in
            // The only register is then in the first partition, which no merge removes.
            options.keys = 1
            adjust(&options)
        }
        cluster.world.watchOwners()
        try cluster.put(1, at: [leftKey, rightKey])
        return cluster
    }

    /// Runs until a call on a node's loop has replied.
    func result<Value>(at node: UInt64, _ call: (StoreLoop, @escaping (Value) -> Void) -> Void) throws -> Value {
        var result: Value?
        call(try loop(node)) { result = $0 }
        run { result != nil }
        return try require(result)
    }

    @discardableResult
    func order(_ order: PartitionOrder, at node: UInt64 = 1) throws -> Result<PartitionChange, OrderFailure> {
        try result(at: node) { $0.order(order, timeoutTicks: 500, reply: $1) }
    }

    func split(at node: UInt64 = 1) throws {
        _ = try order(.split(Self.parent, at: Self.cut), at: node).get()
        run { world.nodes.topology?.change == nil }
    }

    /// Splits, but keeps the parent's leader from releasing the child's rows until ``releaseRows()``.
    func splitKeepingRows() throws {
        _ = try order(.split(Self.parent, at: Self.cut)).get()
        run {
            for loop in world.machines.compactMap(\.process?.loop)
            where loop.store.machine(of: Self.parent)?.facts.handover != nil {
                loop.transactions.served[Self.parent]?.repartition.isProposing = true
            }
            return world.nodes.topology?.change == nil
        }
    }

    func releaseRows() {
        for machine in world.machines {
            machine.process?.loop?.transactions.served[Self.parent]?.repartition.isProposing = false
        }
        run { world.hasSettledPartitions }
    }

    func put(_ value: UInt8, at keys: [[UInt8]], through node: UInt64 = 1) throws {
        let draft = TransactionDraft(changes: keys.map { .init(key: $0, .put([value])) })
        for _ in 0..<5 {
            let result: Result<Timestamp, TransactionError> = try result(at: node) { loop, reply in
                loop.commit(draft, loop.transactionAttempt(age: nil), patience: .seconds(5), reply: reply)
            }
            if case .success = result { return }
        }
        Issue.record("the write did not commit")
    }

    func get(_ key: [UInt8], through node: UInt64 = 1) throws -> StoredEntry.Content? {
        try result(at: node) { $0.latest(of: key, patience: .seconds(5), reply: $1) }.get()?.content
    }

    /// Reads each key 50 times a second.
    func load(_ keys: [[UInt8]], seconds: Int) throws {
        for _ in 0..<50 * seconds {
            for key in keys { try loop(1).latest(of: key, patience: .seconds(5)) { _ in } }
            run(seconds: 0.02)
        }
    }

    func facts(of partition: PartitionID, at node: UInt64) -> PartitionMetadata? {
        self[node].process?.loop?.store.machine(of: partition)?.facts
    }

    /// The value that a node's replica has applied.
    func stored(_ key: [UInt8], in partition: PartitionID, at node: UInt64) -> StoredEntry.Content? {
        (try? self[node].process?.loop?.store.reader(of: partition)?.latest(of: key))?.content
    }

    /// Makes a node lead a partition.
    func lead(_ partition: PartitionID, at node: UInt64) {
        world.leader(of: partition).map { try? $0.0.loop?.transferLeadership(of: partition, to: NodeID(node)) }
        run { self[node].process?.loop?.transactions.served[partition] != nil }
    }

    /// Sends one request to a partition's leader, as a coordinator would.
    func send(_ request: PartitionRequest, to partition: PartitionID, at node: UInt64 = 1) throws -> PartitionResponse {
        try result(at: node) { loop, reply in
            loop.transactions.send(request, to: partition, until: loop.ticks + 500) { response, _ in reply(response) }
        }
    }

    /// Prepares writes of the value 2 for a transaction whose coordinator the test plays.
    func prepare(_ keys: [[UInt8]], of attempt: TransactionAttempt, primary: [UInt8]) throws {
        let owner = try require(try loop(1).routing.descriptor(of: keys[0]))
        let later = try loop(1).clusterTime.advanced(by: .seconds(25))
        let prepare = TransactionPrepare(
            epoch: owner.epoch,
            id: attempt.id,
            age: attempt.age,
            step: 0,
            primary: primary,
            floor: .zero,
            expires: later,
            deadline: later,
            draft: TransactionDraft(changes: keys.map { .init(key: $0, .put([2])) })
        )
        try expectEqual(send(.prepare(prepare), to: owner.id), .outcome(.prepared))
    }

    /// Returns a one-round commit that adds 5 to a counter, as a coordinator would send it to a partition.
    func addition(to counter: [UInt8], in partition: PartitionID, epoch: UInt64) throws -> OneRoundRequest {
        let attempt = try loop(1).transactionAttempt(age: nil)
        return OneRoundRequest(
            id: attempt.id,
            age: attempt.age,
            mintedAt: try require(try loop(1).appliedIndex(of: partition)),
            epoch: epoch,
            deadline: try loop(1).clusterTime.advanced(by: .seconds(25)),
            draft: Self.addition(to: counter)
        )
    }

    static func addition(to counter: [UInt8]) -> TransactionDraft {
        TransactionDraft(changes: [.init(key: counter, .add(.init(5)))])
    }

    func timestamp() throws -> Timestamp {
        try result(at: 1) { $0.timestamp(patience: .seconds(5), reply: $1) }.get()
    }
}

extension Result<PartitionChange, OrderFailure> {
    /// The reason, if the order was refused.
    var refusal: String? {
        guard case .failure(let failure) = self, case .refused(let reason) = failure.outcome else { return nil }
        return reason
    }
}
