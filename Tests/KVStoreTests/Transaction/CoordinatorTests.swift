import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct CoordinatorTests {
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
        let home = TwoPartitions().descriptor(of: Coordinator.primary(of: draft, attempt, shares))?.id ?? Self.left
        let actions = coordinator.begin(
            shares,
            home: home,
            mintedAt: LogIndex(3),
            expires: 50,
            deadline: 1_000,
            primaryPrepares: true
        )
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

    @Test(arguments: [.died(key: [1]), .timedOut(key: [1]), .copiesTooMuch, .unreadable("")] as [PartitionResponse])
    func aSharedDraftIsFencedBeforeItsPutsAreSentAlone(refusal: PartitionResponse) throws {
        let shared = draft(.put("a", "1"), .put("b", "2")).shared
        let attempt = TransactionAttempt(id: 7, age: age(1))
        var coordinator = Coordinator(shared, attempt)
        _ = coordinator.begin(
            try require(TwoPartitions().shares(of: shared, attempt)),
            home: Self.left,
            mintedAt: LogIndex(3),
            expires: 50,
            deadline: 1_000,
            primaryPrepares: false
        )
        let fence = PartitionRequest.decide(attempt.id, primary: bytes("a"), mustEnd: true)
        expectEqual(coordinator.received(refusal, by: Self.left, isCertain: true), [.send(Self.left, fence)])
        let ending = coordinator.received(.outcome(.rolledBack), by: Self.left, isCertain: true)
        expectEqual(ending, [.finish(.failed(.interrupted)), .end])
    }

    /// Advances a two-partition transaction until its commit is sent.
    private func committing() -> Coordinator {
        var (coordinator, _) = begun("a", "x")
        _ = coordinator.received(.outcome(.prepared), by: Self.left, isCertain: true)
        _ = coordinator.received(.outcome(.prepared), by: Self.right, isCertain: true)
        _ = coordinator.fetched(9)
        return coordinator
    }

    @Test func keysOfOnePartitionTakeOneRound() {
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

    @Test(arguments: [("x a", "a"), ("a y x", "x"), ("x b a", "a"), ("y x b a", "a")])
    func thePartWithTheMostWritesIsThePrimary(keys: String, primary: String) throws {
        let draft = TransactionDraft(changes: keys.split(separator: " ").map { .init(key: Array($0.utf8), .put([])) })
        let attempt = TransactionAttempt(id: 7, age: age(1))
        let shares = try require(TwoPartitions().shares(of: draft, attempt))
        expectEqual(Coordinator.primary(of: draft, attempt, shares), bytes(primary))
    }

    @Test func partitionsPrepareAtOnceThenTheTimestampIsFetchedAndThePrimaryCommits() {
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

    @Test(arguments: [
        PartitionResponse.outcome(.needsNewerTimestamp(key: bytes("x"))), .outcome(.wrongPartition(epoch: 5)),
        moved,
    ])
    func aRecordIsKeptUntilEveryParticipantHasAppliedItsOutcome(response: PartitionResponse) {
        var coordinator = committing()
        _ = coordinator.received(.outcome(.committed(9)), by: Self.left, isCertain: true)
        expectEqual(coordinator.received(response, by: Self.right, isCertain: true), [.end])
    }

    @Test func anOutcomeAfterTheTimeoutGoesToTheParticipantsAndNotAgainToTheCaller() {
        var coordinator = committing()
        expectEqual(coordinator.timeOut(), [.finish(.failed(.unknown))])
        expectEqual(
            coordinator.received(.outcome(.committed(9)), by: Self.left, isCertain: true),
            [
                .send(Self.right, .resolve(7, anchor: bytes("x"), .committed(9)))
            ]
        )
    }

    @Test(arguments: [PartitionResponse.outcome(.rolledBack), .outcome(.tooLate), .overloaded, moved])
    func aResponseAfterTheTimeoutNeverCompletesTheCallerTwice(response: PartitionResponse) {
        var coordinator = committing()
        _ = coordinator.timeOut()
        let actions = coordinator.received(response, by: Self.left, isCertain: false)
        expect(!actions.contains { if case .finish = $0 { true } else { false } }, "\(actions)")
    }

    @Test(arguments: [TransactionOutcome.tooLate, .rolledBack, .wrongPartition(epoch: 2)])
    func aDelayOrASplitBlamesNoKey(outcome: TransactionOutcome) {
        for var coordinator in [begun("a").0, begun("a", "x").0] {
            let actions = coordinator.received(.outcome(outcome), by: Self.left, isCertain: true)
            expectEqual(actions.first, .finish(.failed(.interrupted)))
        }
    }

    @Test func aCommitWhoseResponseIsLostIsUnknown() {
        var coordinator = committing()
        expectEqual(
            coordinator.received(Self.moved, by: Self.left, isCertain: false),
            [.finish(.failed(.unknown)), .end]
        )
    }

    @Test func withCopiesInDoubtTheCoordinatorBarsTheTransactionBeforeReportingNoEffect() {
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

    @Test func aBarThatArrivesTooLateReportsTheCommit() {
        var (coordinator, _) = begun("a")
        _ = coordinator.received(Self.moved, by: Self.left, isCertain: false)
        expectEqual(
            coordinator.received(.outcome(.committed(9)), by: Self.left, isCertain: true),
            [
                .finish(.committed(9)), .end,
            ]
        )
    }

    @Test func aBarWithoutAResponseLeavesTheOutcomeUnknown() {
        var (coordinator, _) = begun("a")
        _ = coordinator.received(Self.moved, by: Self.left, isCertain: false)
        expectEqual(
            coordinator.received(Self.moved, by: Self.left, isCertain: false),
            [.finish(.failed(.unknown)), .end]
        )
    }

    @Test func withoutDoubtAboutCopiesNothingNeedsToBeBarred() {
        var (coordinator, _) = begun("a")
        expectEqual(
            coordinator.received(Self.moved, by: Self.left, isCertain: true),
            [.finish(.failed(.noLeader)), .end]
        )
    }

    @Test func aOneRoundTransactionOutsideTheDeduplicationWindowIsUnknown() {
        var (coordinator, _) = begun("a")
        expectEqual(
            coordinator.received(.expired, by: Self.left, isCertain: false),
            [.finish(.failed(.unknown)), .end]
        )
    }

    @Test func aFailedPrepareRollsBackItselfAndEveryPartThatMayBePrepared() {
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

    @Test func aTimestampThatComesAfterARollbackHasBegunCommitsNothing() {
        var (coordinator, _) = begun("a", "x")
        _ = coordinator.received(.outcome(.prepared), by: Self.left, isCertain: true)
        _ = coordinator.received(.outcome(.prepared), by: Self.right, isCertain: true)
        _ = coordinator.timeOut()
        expectEqual(coordinator.fetched(9), [])
    }

    @Test func aTransactionThatHasLockedAKeyUsesARecordEvenWithinOnePartition() {
        let (_, actions) = begun("b", locked: "a")
        guard case .send(Self.left, .prepare(let prepare))? = actions.only else {
            Issue.record("\(actions)")
            return
        }
        expectEqual(prepare.primary, bytes("a"))
        expectEqual(prepare.step, 1)
    }

    @Test func givingUpReportsUnknownOnlyIfACommitWasSent() {
        var (preparing, _) = begun("a", "x")
        expectEqual(preparing.giveUp(), [.finish(.failed(.stopping)), .end])
        var committing = committing()
        expectEqual(committing.giveUp(), [.finish(.failed(.unknown)), .end])
    }
}
