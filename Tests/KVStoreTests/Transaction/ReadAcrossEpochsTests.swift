import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Reads that wait while a split hides the intents of its right half, until its abandonment brings them back.
@Suite struct ReadAcrossEpochsTests {
    private static let range = KeyRange(bytes("a"), bytes("z"))
    private static let requests: [PartitionRequest] = [
        .read(keys: [bytes("a"), bytes("x")], at: 50, attempt: nil),
        .scan(range, at: 50, limit: ScanLimit()),
        .changes(ChangesRequest(range: range, after: .zero, through: 50, limit: ScanLimit())),
    ]

    private let left = ScriptedContents.Held(holder: holder(1), key: bytes("a"), mode: .exclusive)
    private let right = ScriptedContents.Held(holder: holder(2), key: bytes("x"), mode: .exclusive)
    private let now = NodeTime(tick: 1, cluster: 10)
    private var participant = Participant(term: Term(3))

    private mutating func begin(_ request: PartitionRequest, _ contents: ScriptedContents) {
        participant.confirmed(Participant.start, now: now, contents: contents)
        let number = participant.receive(request, now: now, contents: contents)
        participant.confirmed(number, now: now, contents: contents)
    }

    private mutating func isWaiting(with contents: ScriptedContents) -> Bool {
        participant.tick(now, contents: contents)
        return !participant.isIdle
    }

    @Test(arguments: requests, [1, 2] as [UInt64])
    mutating func aReadWaitsForIntentsThatComeBack(request: PartitionRequest, firstEpoch: UInt64) {
        let split = ScriptedContents(epoch: 2, held: [left])
        begin(request, firstEpoch == 1 ? ScriptedContents(epoch: 1, held: [left, right]) : split)
        let waits = [
            isWaiting(with: split),
            isWaiting(with: ScriptedContents(epoch: 3, held: [right])),
            isWaiting(with: ScriptedContents(epoch: 3)),
        ]
        expectEqual(waits, [true, true, false])
    }

    @Test mutating func laterIntentsOfTheSameEpochDoNotProlongTheWait() {
        begin(.read(keys: [bytes("a")], at: nil, attempt: nil), ScriptedContents(held: [left]))
        let next = ScriptedContents.Held(holder: holder(3), key: bytes("a"), mode: .exclusive)
        let waits = isWaiting(with: ScriptedContents(held: [next]))
        expect(!waits)
    }
}
