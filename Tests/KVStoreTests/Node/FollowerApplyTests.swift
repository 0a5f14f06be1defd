import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// Followers briefly batch committed entries before applying them.
@Suite struct FollowerApplyTests {
    private let trio: StoreTrio
    private let leader: Store
    private let follower: Store

    /// The follower has just applied a command.
    init() throws {
        var options = StoreOptions()
        options.followerApplyTicks = 3
        options.raft.announcesCommits = true
        options.raft.maxApplyBytes = 1_000
        trio = try StoreTrio(options)
        try trio.live(300)
        let leader = try require(trio.leader?.store)
        self.leader = leader
        follower = try require(trio.nodes.compactMap(\.store).first { $0 !== leader })
        try commit(1)
    }

    /// The number of applied entries by which the follower trails the leader.
    private var lag: Int? {
        guard let own = follower.appliedPosition(of: partition)?.index else { return nil }
        return leader.appliedPosition(of: partition)?.index.distance(from: own)
    }

    private func commit(_ number: UInt64, value: String = "1") throws {
        try leader.submit(command(UInt128(number), put("a", value)), to: partition, token: RequestToken(number))
        try settle(around: leader)
    }

    /// Takes turns until a store has nothing to do. No time passes.
    @discardableResult
    private func settle(around store: Store) throws -> [StoreResult] {
        var answers: [StoreResult] = []
        while store.hasWork {
            let turn = try store.takeTurn()
            answers += turn.answers
            for reply in try trio.replies(to: turn.messages, of: store) { store.receive(reply) }
        }
        return answers
    }

    @Test func theFirstEntryIsAppliedImmediatelyLaterOnesInABatchAfterTheDelay() throws {
        expectEqual(lag, 0)
        for number in UInt64(2)...4 { try commit(number) }
        for _ in 0..<3 {
            expectEqual(lag, 3)
            follower.tick()
            try settle(around: follower)
        }
        expectEqual(lag, 0)
    }

    @Test func aFollowerReadDoesNotWaitForTheDelay() throws {
        try commit(2)
        expectEqual(lag, 1)
        try follower.read(partition, .value(of: bytes("a")[...]), token: RequestToken(3))
        try expectEqual(settle(around: follower).count, 1)
        expectEqual(lag, 0)
    }

    @Test func aFollowerThatBecomesLeaderDoesNotWaitForTheDelay() throws {
        try commit(2)
        try leader.transferLeadership(of: partition, to: follower.node)
        for message in try leader.takeTurn().messages where message.to == follower.node { follower.receive(message) }
        try settle(around: follower)
        let status = try require(follower.status(of: partition))
        expectEqual(status.role, .leader)
        expectEqual(follower.appliedPosition(of: partition), status.last)
    }

    @Test func aFollowerThatGetsLargeBatchesDoesNotWaitBetweenThem() throws {
        for _ in 0..<3 { follower.tick() }
        for number in UInt64(2)...4 {
            try commit(number, value: String(repeating: "v", count: 600))
            expectEqual(lag, 0)
        }
    }
}
