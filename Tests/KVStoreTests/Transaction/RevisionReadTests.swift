import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

private func key(_ name: String) -> String { "\u{4}00000001\u{1}" + name }

/// The conditions under which a leader reports a namespace's revision without a timestamp, and the messages for that.
@Suite struct RevisionReadTests {
    private var participant = Participant(term: Term(1))
    private var contents = ScriptedContents()
    private let now = NodeTime(tick: 0, cluster: 10)

    init() {
        contents.lastCommit = 20
        participant.confirmed(Participant.start, now: now, contents: contents)
    }

    /// Proposes a write to another key of the namespace, and returns its number.
    private mutating func propose(at timestamp: Timestamp) -> UInt64 {
        let number = participant.receive(oneRound(1, putting(key("other"))), now: now, contents: contents)
        participant.fetched(timestamp, for: number)
        return number
    }

    /// Starts a read, confirms it, and returns its number.
    private mutating func read(floor: Timestamp = .zero) -> UInt64 {
        let read = RevisionRead(keys: [bytes(key("a"))], floor: floor)
        let number = participant.receive(.revisionRead(read), now: now, contents: contents)
        participant.confirmed(number, now: now, contents: contents)
        return number
    }

    private func response(to number: UInt64) -> PartitionResponse? {
        for case .respond(number, let response) in participant.actions { return response }
        return nil
    }

    @Test(arguments: [(19, 0, true), (21, 0, false), (21, 22, true)] as [(Timestamp, Timestamp, Bool)])
    mutating func itWaitsOnlyForWritesUpToTheRevision(write: Timestamp, floor: Timestamp, waits: Bool) {
        let writer = propose(at: write)
        let reader = read(floor: floor)
        expectEqual(response(to: reader) == nil, waits)
        contents.lastCommit = 30
        participant.applied(writer, outcome: .committed(write), now: now, contents: contents)
        let revision = max(20, floor)
        expectEqual(
            response(to: reader),
            .revised(RevisedEntries(revision: revision, entries: [nil], snapshot: revision))
        )
    }

    enum Obstacle: CaseIterable {
        case intent, incompleteTimeline, lostProposal, entryOfASuccessor, dividedNamespace
    }

    @Test(arguments: Obstacle.allCases)
    mutating func theLeaderDeclinesIfItCannotDetermineTheRevision(obstacle: Obstacle) {
        switch obstacle {
        case .intent: contents.held = [.init(holder: holder(2), key: bytes(key("other")), mode: .exclusive, floor: 25)]
        case .incompleteTimeline: contents.lastCommit = nil
        case .lostProposal: participant.lost(propose(at: 19), now: now, contents: contents)
        case .entryOfASuccessor: contents.appliedTerm = Term(2)
        case .dividedNamespace: contents.ownsNamespace = false
        }
        let reader = read()
        let refusal: PartitionResponse =
            obstacle == .dividedNamespace ? .outcome(.wrongPartition(epoch: 1)) : .needsTimestamp
        expectEqual(response(to: reader), refusal)
    }

    @Test func theMessagesKeepTheirEncoding() throws {
        let request = PartitionRequest.revisionRead(RevisionRead(keys: [bytes(key("a"))], floor: .zero))
        try expectEqual(request.encoded().prefix(15), [1, 50, 1, 11] + bytes(key("a")))
        try expectEqual(PartitionRequest(encoded: request.encoded()), request)
        let found = RevisedEntries(revision: 9, entries: [nil, StoredEntry(.bytes([1]), version: 8)])
        for response in [PartitionResponse.revised(found), .needsTimestamp] {
            try expectEqual(PartitionResponse(encoded: response.encoded), response)
        }
    }

    @Test(arguments: [[], ["gift"], [key("a"), "\u{4}00000002\u{1}a"], [key("a"), "\u{4}00000001\u{3}a"]])
    func aRequestForKeysOutsideOneNamespaceIsRefused(keys: [String]) throws {
        var encoded: [UInt8] = [1, 50]
        try encoded.appendKeys("keys", keys.map { bytes($0) })
        encoded.appendTimestamp(.zero)
        expectThrows(FieldError("keys", "must be at least one, and all keys or locks of one namespace")) {
            try PartitionRequest(encoded: encoded)
        }
    }
}
