import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

/// A turn also completes requests that became ready while it waited for the disk.
@Suite struct TurnTests {
    private let trio: StoreTrio

    init() throws {
        trio = try StoreTrio(StoreOptions())
        try trio.live(300)
    }

    @Test func aCommandAcknowledgedDuringATurnsWriteCompletesInThatTurn() throws {
        let leader = try require(trio.leader?.store)
        try leader.submit(command(1, put("a", "1")), to: partition, token: RequestToken(1))
        let replies = try trio.replies(to: try leader.takeTurn().messages, of: leader)
        try leader.submit(command(2, put("a", "2")), to: partition, token: RequestToken(2))
        let answers = try leader.takeTurn(hearing: replies).answers
        guard case .command(RequestToken(1), .decided(.applied, _, _))? = answers.first else {
            Issue.record("no result for the first command, but \(answers)")
            return
        }
        expectEqual(answers.count, 1)
    }

    @Test func aReadConfirmedDuringATurnsWriteCompletesInThatTurn() throws {
        let leader = try require(trio.leader?.store)
        try leader.read(partition, .value(of: bytes("a")[...]), token: RequestToken(1))
        let replies = try trio.replies(to: try leader.takeTurn().messages, of: leader)
        try leader.submit(command(1, put("a", "1")), to: partition, token: RequestToken(2))
        let answers = try leader.takeTurn(hearing: replies).answers
        guard case .read(RequestToken(1), _)? = answers.first else {
            Issue.record("no result for the read, but \(answers)")
            return
        }
        expectEqual(answers.count, 1)
    }
}
