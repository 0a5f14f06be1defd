import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// A store's progress while its log is being synced.
@Suite struct AdvanceTests {
    private let trio: StoreTrio
    private let leader: Store

    init() throws { (trio, leader) = try Self.started(StoreOptions()) }

    private static func started(_ options: StoreOptions) throws -> (StoreTrio, leader: Store) {
        let trio = try StoreTrio(options)
        try trio.live(300)
        return (trio, try require(trio.leader?.store))
    }

    /// Begins a turn that writes a command, and does not synchronise it.
    @discardableResult
    private func beginWrite(_ number: UInt64, at leader: Store) throws -> [StoreMessage] {
        try leader.submit(command(UInt128(number), put("a", "\(number)")), to: partition, token: RequestToken(number))
        let turn = try leader.prepare()
        expect(turn.needsSync)
        return turn.messages
    }

    /// Ends that turn.
    @discardableResult
    private func endWrite(at leader: Store) throws -> [StoreResult] {
        try leader.sync()
        return try leader.complete().answers
    }

    private func deliver(_ messages: [StoreMessage], from leader: Store, in trio: StoreTrio) throws {
        for reply in try trio.replies(to: messages, of: leader) { leader.receive(reply) }
    }

    @Test func aCommittedDurableCommandCompletesBeforeTheNextWriteDoes() throws {
        let first = try beginWrite(1, at: leader)
        try endWrite(at: leader)
        try beginWrite(2, at: leader)
        try deliver(first, from: leader, in: trio)
        try expectEqual(leader.advance().answers.map(\.token), [RequestToken(1)])
        expect(!leader.canAdvance)
        expect(try endWrite(at: leader).isEmpty)
    }

    @Test func newEntriesReachTheFollowersAtOnceAndAreNotAppliedBeforeTheyAreDurableHere() throws {
        let first = try beginWrite(1, at: leader)
        try leader.submit(command(2, put("a", "2")), to: partition, token: RequestToken(2))
        try deliver(first + (try leader.advance().messages), from: leader, in: trio)
        let status = try require(leader.status(of: partition))
        expectEqual(status.committed, status.last.index)
        expect(try leader.advance().answers.isEmpty)
        try expectEqual(endWrite(at: leader).map(\.token), [RequestToken(1)])
        try expectEqual(leader.takeTurn().answers.map(\.token), [RequestToken(2)])
    }

    @Test func aReadIsConfirmedAndServedWithinOneWrite() throws {
        try beginWrite(1, at: leader)
        try leader.read(partition, .value(of: bytes("a")[...]), token: RequestToken(2))
        try deliver(try leader.advance().messages, from: leader, in: trio)
        try expectEqual(leader.advance().answers.map(\.token), [RequestToken(2)])
    }

    @Test func aFollowerAcknowledgesNothingThatItsWriteHasNotMadeDurable() throws {
        let follower = try require(trio.nodes.compactMap(\.store).first { $0 !== leader })
        let appends = try beginWrite(1, at: leader).filter { $0.to == follower.node }
        for message in appends { follower.receive(message) }
        expect(try follower.prepare().needsSync)
        // A second copy has nothing new to write.
        for message in appends { follower.receive(message) }
        expect(try follower.advance().messages.isEmpty)
    }

    @Test func entriesThatHaveToBeReadFromTheLogWaitUntilItIsFree() throws {
        var options = StoreOptions()
        options.raft.entryCacheBytes = 0
        let (trio, leader) = try Self.started(options)
        let first = try beginWrite(1, at: leader)
        try endWrite(at: leader)
        try beginWrite(2, at: leader)
        try deliver(first, from: leader, in: trio)
        expect(try leader.advance().answers.isEmpty)
        try expectEqual(endWrite(at: leader).map(\.token), [RequestToken(1)])
    }

    @Test func aTurnWithANoticeIsNotAdvanced() throws {
        let other = try require(trio.nodes.first { $0.id != leader.node })
        let term = try require(leader.term(of: partition)).next
        let heartbeat = Message.heartbeat(Heartbeat(commit: .zero, readRound: .none))
        let message = Envelope(partition: partition, from: other.id, to: leader.node, term: term, message: heartbeat)
        leader.receive(.raft(message))
        expect(try leader.prepare().needsSync)
        try leader.read(partition, .nothing, token: RequestToken(1))
        expect(!leader.canAdvance)
    }

    @Test func aLeaderWhoseDiskHangsIsReplacedHoweverManyRequestsItGets() throws {
        var sent = try beginWrite(1, at: leader)
        let others = trio.nodes.compactMap(\.store).filter { $0 !== leader }
        for tick in 0..<UInt64(leader.options.stallTicks + 300) {
            leader.tick()
            try? leader.read(partition, .nothing, token: RequestToken(2 + tick))
            if leader.canAdvance { sent += try leader.advance().messages }
            for other in others { other.tick() }
            sent = try trio.replies(to: sent, of: leader)
            for message in sent where message.to == leader.node { leader.receive(message) }
        }
        expect(others.contains { $0.status(of: partition)?.role == .leader }, "\(others)")
    }
}

extension StoreResult {
    fileprivate var token: RequestToken {
        switch self {
        case .command(let token, _), .read(let token, _): token
        }
    }
}
