import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// A follower that has entries which its leader no longer has, and does not know that they are committed.
@Suite struct SnapshotOfKnownEntriesTests {
    private let trio: StoreTrio

    init() throws {
        var options = StoreOptions()
        options.keptEntries = 0
        trio = try StoreTrio(options)
    }

    @Test func aFollowerThatDoesNotNeedASnapshotDeclinesItAndLearnsTheCommitIndex() throws {
        try trio.live(300)
        let leader = try require(trio.leader)
        let follower = try require(trio.nodes.first { $0 !== leader })
        try trio.live(1)
        // Entries reach the follower, but its responses are lost.
        let isFromFollower: (StoreMessage) -> Bool = { $0.from == follower.id }
        for id: UInt128 in 1...5 {
            try leader.store?.submit(command(id, put("a", "\(id)")), to: partition, token: RequestToken(UInt64(id)))
        }
        try expectEqual(trio.live(5, isLost: isFromFollower).count, 5)
        let status = try require(leader.store?.status(of: partition))
        expectEqual(follower.store?.status(of: partition)?.last, status.last)
        try leader.engine?.flush()
        _ = try leader.store?.maintain()
        expectEqual(leader.store?.status(of: partition)?.base, status.last)
        // The follower loses its commit index, which need not be durable, and the leader loses the follower's progress.
        follower.crash(power: .nothing)
        try follower.start()
        leader.store?.nodeReturned(follower.id)
        try trio.live(300)
        expectEqual(trio.applied(follower), trio.applied(leader))
    }
}
