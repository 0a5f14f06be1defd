import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite("Coordinator")
struct CoordinatorTests {
    private static let left = PartitionID(1)
    private static let right = PartitionID(2)
    private static let moved = PartitionResponse.moved(to: nil, mayHappen: false)

    private func begun(_ texts: String..., locked: String? = nil) -> (Coordinator, [Coordinator.Action]) {
        let draft = TransactionDraft(changes: texts.map { .init(key: bytes($0), .put([])) })
        var attempt = TransactionAttempt(id: 7, age: age(1))
        if let locked {
            attempt.primary = bytes(locked)
            attempt.locked = [bytes(locked)]
        }
        var coordinator = Coordinator(draft, attempt)
        let shares = TwoPartitions().shares(of: draft, attempt) ?? []
        let home = TwoPartitions().descriptor(of: Coordinator.primary(of: draft, attempt))?.id ?? Self.left
        let actions = coordinator.begin(shares, home: home, mintedAt: LogIndex(3), expires: 50, deadline: 1_000)
        return (coordinator, actions)
    }

    private struct TwoPartitions: PartitionRouting {
        private let left = PartitionDescriptor(
            id: CoordinatorTests.left,
            range: KeyRange([], bytes("m")),
            epoch: 1
        )
        private let right = PartitionDescriptor(
            id: CoordinatorTests.right,
            range: KeyRange(bytes("m"), bytes("~")),
            epoch: 4
        )

        func descriptor(of key: [UInt8]) -> PartitionDescriptor? { left.range.contains(key) ? left : right }

        func descriptors(of range: KeyRange) -> [(descriptor: PartitionDescriptor, part: KeyRange)]? {
            [(descriptor(of: range.lower) ?? left, range)]
        }
    }

    /// Advances a two-partition transaction until its commit is sent.
    private func committing() -> Coordinator {
        var (coordinator, _) = begun("a", "x")
        _ = coordinator.received(.outcome(.prepared), by: Self.left, isCertain: true)
        _ = coordinator.received(.outcome(.prepared), by: Self.right, isCertain: true)
        _ = coordinator.fetched(9)
        return coordinator
    }

    @Test("Keys of one partition take one round")
    func oneRound() {
        var (coordinator, actions) = begun("b", "a")
        guard case .send(Self.left, .commitOnce(let request))? = actions.only else {
            Issue.record("\(actions)")
            return
        }
        expectEqual(request.id, 7)
        expectEqual(request.epoch, 1)
        expectEqual(request.mintedAt, LogIndex(3))
        expectEqual(
            coordinator.received(.outcome(.committed(9)), by: Self.left, isCertain: false),
            [
                .finish(.committed(9)), .end,
            ]
        )
    }

    @Test(
        "Several partitions prepare at once; the timestamp is fetched when the last one has, the commit goes to the primary"
    )
    func twoPhases() {
        var (coordinator, actions) = begun("x", "a")
        expectEqual(actions.count, 2)
        expectEqual(coordinator.received(.outcome(.prepared), by: Self.right, isCertain: true), [])
        expectEqual(coordinator.received(.outcome(.prepared), by: Self.left, isCertain: true), [.fetchTimestamp])
        let commit = TransactionCommit(epoch: 1, id: 7, primary: bytes("a"), timestamp: 9, participants: [bytes("x")])
        expectEqual(coordinator.fetched(9), [.send(Self.left, .commit(commit))])
        expectEqual(
            coordinator.received(.outcome(.committed(9)), by: Self.left, isCertain: true),
            [
                .finish(.committed(9)), .send(Self.right, .resolve(7, anchor: bytes("x"), .committed(9))),
            ]
        )
        expectEqual(
            coordinator.received(.outcome(.done), by: Self.right, isCertain: true),
            [
                .send(Self.left, .settle(7, primary: bytes("a")))
            ]
        )
        expectEqual(coordinator.received(.outcome(.done), by: Self.left, isCertain: true), [.end])
    }

    @Test(
        "A record is kept until every participant has applied its outcome",
        arguments: [
            PartitionResponse.outcome(.needsNewerTimestamp(key: bytes("x"))), .outcome(.wrongPartition(epoch: 5)),
            moved,
        ]
    )
    func unresolved(response: PartitionResponse) {
        var coordinator = committing()
        _ = coordinator.received(.outcome(.committed(9)), by: Self.left, isCertain: true)
        expectEqual(coordinator.received(response, by: Self.right, isCertain: true), [.end])
    }

    @Test("An outcome after the timeout goes to the participants, and not again to the caller")
    func lateOutcome() {
        var coordinator = committing()
        expectEqual(coordinator.timeOut(), [.finish(.failed(.unknown))])
        expectEqual(
            coordinator.received(.outcome(.committed(9)), by: Self.left, isCertain: true),
            [
                .send(Self.right, .resolve(7, anchor: bytes("x"), .committed(9)))
            ]
        )
    }

    @Test(
        "A response after the timeout never completes the caller twice",
        arguments: [PartitionResponse.outcome(.rolledBack), .outcome(.tooLate), .overloaded, moved]
    )
    func lateFailure(response: PartitionResponse) {
        var coordinator = committing()
        _ = coordinator.timeOut()
        let actions = coordinator.received(response, by: Self.left, isCertain: false)
        #expect(!actions.contains { if case .finish = $0 { true } else { false } })
    }

    @Test(
        "A delay or a split blames no key",
        arguments: [TransactionOutcome.tooLate, .rolledBack, .wrongPartition(epoch: 2)]
    )
    func interruption(outcome: TransactionOutcome) {
        for var coordinator in [begun("a").0, begun("a", "x").0] {
            let actions = coordinator.received(.outcome(outcome), by: Self.left, isCertain: true)
            expectEqual(actions.first, .finish(.failed(.interrupted)))
        }
    }

    @Test("A commit whose response is lost is unknown")
    func lostCommit() {
        var coordinator = committing()
        expectEqual(
            coordinator.received(Self.moved, by: Self.left, isCertain: false),
            [.finish(.failed(.unknown)), .end]
        )
    }

    @Test("With copies in doubt, the coordinator bars the transaction before reporting no effect")
    func barred() {
        var (coordinator, _) = begun("a")
        expectEqual(
            coordinator.received(.timedOut(key: bytes("a")), by: Self.left, isCertain: false),
            [
                .send(Self.left, .decide(7, primary: bytes("a"), mustEnd: true))
            ]
        )
        expectEqual(
            coordinator.received(.outcome(.rolledBack), by: Self.left, isCertain: true),
            [
                .finish(.failed(.conflict(key: bytes("a")))), .end,
            ]
        )
    }

    @Test("A bar that arrives too late reports the commit")
    func barredTooLate() {
        var (coordinator, _) = begun("a")
        _ = coordinator.received(Self.moved, by: Self.left, isCertain: false)
        expectEqual(
            coordinator.received(.outcome(.committed(9)), by: Self.left, isCertain: true),
            [
                .finish(.committed(9)), .end,
            ]
        )
    }

    @Test("A bar without a response leaves the outcome unknown")
    func unbarred() {
        var (coordinator, _) = begun("a")
        _ = coordinator.received(Self.moved, by: Self.left, isCertain: false)
        expectEqual(
            coordinator.received(Self.moved, by: Self.left, isCertain: false),
            [.finish(.failed(.unknown)), .end]
        )
    }

    @Test("Without doubt about copies nothing needs to be barred")
    func certain() {
        var (coordinator, _) = begun("a")
        expectEqual(
            coordinator.received(Self.moved, by: Self.left, isCertain: true),
            [.finish(.failed(.noLeader)), .end]
        )
    }

    @Test("A one-round transaction outside the deduplication window is unknown")
    func expiredOutcome() {
        var (coordinator, _) = begun("a")
        expectEqual(
            coordinator.received(.expired, by: Self.left, isCertain: false),
            [.finish(.failed(.unknown)), .end]
        )
    }

    @Test("A failed prepare rolls back itself and every part that may be prepared")
    func failedPrepare() {
        var (coordinator, _) = begun("a", "x")
        _ = coordinator.received(.outcome(.prepared), by: Self.left, isCertain: true)
        let refusal = TransactionOutcome.refused(.checkFailed, key: bytes("x"))
        expectEqual(
            coordinator.received(.outcome(refusal), by: Self.right, isCertain: true),
            [
                .finish(.failed(.refused(.checkFailed, key: bytes("x")))),
                .send(Self.left, .resolve(7, anchor: bytes("a"), .rolledBack)),
                .send(Self.right, .resolve(7, anchor: bytes("x"), .rolledBack)),
            ]
        )
    }

    @Test("A timestamp that comes after a rollback has begun commits nothing")
    func lateTimestamp() {
        var (coordinator, _) = begun("a", "x")
        _ = coordinator.received(.outcome(.prepared), by: Self.left, isCertain: true)
        _ = coordinator.received(.outcome(.prepared), by: Self.right, isCertain: true)
        _ = coordinator.timeOut()
        expectEqual(coordinator.fetched(9), [])
    }

    @Test("A transaction that has locked a key uses a record, even within one partition")
    func locked() {
        let (_, actions) = begun("b", locked: "a")
        guard case .send(Self.left, .prepare(let prepare))? = actions.only else {
            Issue.record("\(actions)")
            return
        }
        expectEqual(prepare.primary, bytes("a"))
        expectEqual(prepare.step, 1)
    }

    @Test("Giving up reports unknown only if a commit was sent")
    func givingUp() {
        var (preparing, _) = begun("a", "x")
        expectEqual(preparing.giveUp(), [.finish(.failed(.stopping)), .end])
        var committing = committing()
        expectEqual(committing.giveUp(), [.finish(.failed(.unknown)), .end])
    }
}
