import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct ParticipantTests {
    private var participant = Participant(term: Term(3))
    private var contents = ScriptedContents()
    private var now = NodeTime(tick: 0, cluster: 10)

    init() {
        participant.confirmed(Participant.start, now: now, contents: contents)
        _ = participant.takeActions()
    }

    /// Submits a request and returns its number and the resulting actions.
    private mutating func receive(_ request: PartitionRequest) -> (number: UInt64, actions: [Participant.Action]) {
        let number = participant.receive(request, now: now, contents: contents)
        return (number, participant.takeActions())
    }

    private mutating func fetched(_ timestamp: Timestamp, for number: UInt64) -> [Participant.Action] {
        participant.fetched(timestamp, for: number)
        return participant.takeActions()
    }

    private mutating func applied(_ number: UInt64, _ outcome: TransactionOutcome) -> [Participant.Action] {
        participant.applied(number, outcome: outcome, now: now, contents: contents)
        return participant.takeActions()
    }

    private mutating func confirmed(_ number: UInt64) -> [Participant.Action] {
        participant.confirmed(number, now: now, contents: contents)
        return participant.takeActions()
    }

    private mutating func tick(_ ticks: Int) -> [Participant.Action] {
        now.tick += ticks
        let isDue = participant.isDue(at: now.tick)
        participant.tick(now, contents: contents)
        let actions = participant.takeActions()
        expect(isDue || actions.isEmpty)
        return actions
    }

    private func read(
        _ key: String,
        at timestamp: Timestamp? = nil,
        by attempt: TransactionID? = nil
    ) -> PartitionRequest {
        .read(keys: [bytes(key)], at: timestamp, attempt: attempt)
    }

    private static let nothing = PartitionResponse.entries([nil])

    // MARK: New leader

    @Test mutating func aNewLeaderAdmitsStepsOnceItHasCaughtUpInTheOrderInWhichTheyCameAndReadsAtAnyTime() {
        participant = Participant(term: Term(4))
        participant.begin()
        expectEqual(participant.takeActions(), [.confirm(Participant.start)])
        let (first, early) = receive(oneRound(1, putting("a")))
        let (second, _) = receive(oneRound(2, putting("b")))
        expectEqual(early, [])
        let (reader, reading) = receive(read("a"))
        expectEqual(reading, [.confirm(reader)])
        participant.unconfirmed(Participant.start, now: now, contents: contents)
        expectEqual(participant.takeActions(), [], "it is retried on the next tick")
        expectEqual(tick(1), [.confirm(Participant.start)])
        expectEqual(confirmed(Participant.start), [.fetchTimestamp(first), .fetchTimestamp(second)])
    }

    @Test mutating func anEarlyRequestHasTheUsualTimeoutAndIsRejectedIfTheLeaderStepsDownBeforeCatchingUp() {
        participant = Participant(term: Term(4))
        participant.begin()
        _ = participant.takeActions()
        let (first, _) = receive(oneRound(1, putting("a")))
        expectEqual(tick(participant.options.timeoutTicks), [.respond(first, .overloaded)])
        let (second, _) = receive(oneRound(2, putting("a")))
        expectEqual(participant.stepDown(leader: nil), [.respond(second, .moved(to: nil, mayHappen: false))])
        expectEqual(confirmed(Participant.start), [])
    }

    @Test mutating func aRequestOfALaterEpochRetriesAndAPrepareOfAnEarlierOneLearnsTheCurrent() {
        contents.epoch = 3
        func routed(_ epoch: UInt64) -> PartitionRequest {
            guard case .commitOnce(var request) = oneRound(TransactionID(UInt128(epoch)), putting("a")) else {
                return oneRound(1, putting("a"))
            }
            request.epoch = epoch
            return .commitOnce(request)
        }
        let (late, turnedDown) = receive(routed(4))
        expectEqual(turnedDown, [.respond(late, .moved(to: nil, mayHappen: false))])
        // A duplicate may have committed in its own epoch, so the log decides.
        let (early, admitted) = receive(routed(2))
        expectEqual(admitted, [.fetchTimestamp(early)])
    }

    // MARK: One round

    @Test mutating func aOneRoundTransactionFetchesItsTimestampUnderLatchesAndIsProposedInThatTerm() {
        let (number, actions) = receive(oneRound(1, putting("a")))
        expectEqual(actions, [.fetchTimestamp(number)])
        guard case .propose(number, let proposal)? = fetched(20, for: number).only,
            case .commitOnce(let commit) = proposal.command
        else {
            Issue.record("it was not proposed")
            return
        }
        expectEqual(commit.term, Term(3))
        expectEqual(commit.timestamp, 20)
        expectEqual(proposal.identity?.id, 1)
        expectEqual(applied(number, .committed(20)), [.respond(number, .outcome(.committed(20)))])
        expect(participant.isIdle)
        expect(participant.latches.isEmpty)
    }

    @Test mutating func aLaterRequestWaitsForLatchesIncludingReadLatchesAndProceedsOnRelease() {
        var draft = putting("b")
        draft.start = 5
        draft.reads = [bytes("a")]
        let (first, _) = receive(oneRound(1, draft))
        let (second, actions) = receive(oneRound(2, putting("a")))
        expectEqual(actions, [])
        _ = fetched(20, for: first)
        expectEqual(
            Set(applied(first, .committed(20))),
            [
                .respond(first, .outcome(.committed(20))), .fetchTimestamp(second),
            ]
        )
    }

    @Test mutating func additionsToOneCounterDoNotWaitForEachOther() {
        let (first, _) = receive(oneRound(1, adding(1, to: "c")))
        let (second, actions) = receive(oneRound(2, adding(2, to: "c")))
        expectEqual(actions, [.fetchTimestamp(second)])
        expectComparison(first, !=, second)
    }

    @Test(arguments: [TransactionOutcome.needsNewerTimestamp(key: bytes("c")), .wrongTerm])
    mutating func aStepThatNeedsANewerTimestampOrOneOfThisTermKeepsItsLatchesAndFetchesAnother(
        outcome: TransactionOutcome
    ) {
        let (number, _) = receive(oneRound(1, adding(1, to: "c")))
        _ = fetched(20, for: number)
        expectEqual(applied(number, outcome), [.fetchTimestamp(number)])
        expect(participant.latches.holds(number))
        guard case .propose(number, _)? = fetched(21, for: number).only else {
            Issue.record("it was not proposed again")
            return
        }
    }

    @Test mutating func aStepThatKeepsNeedingNewerTimestampsTimesOut() {
        let (number, _) = receive(oneRound(1, adding(1, to: "c")))
        _ = fetched(20, for: number)
        _ = tick(participant.options.timeoutTicks)
        expectEqual(
            applied(number, .needsNewerTimestamp(key: bytes("c"))),
            [.respond(number, .timedOut(key: bytes("c")))]
        )
        expect(participant.latches.isEmpty)
        expect(participant.isIdle)
    }

    @Test mutating func aReadThatWaitsForALostProposalIsNotServedBecauseTheNextLeaderMayCommitIt() {
        let (writer, _) = receive(oneRound(1, putting("a")))
        _ = fetched(20, for: writer)
        let (reader, _) = receive(read("a", at: 30))
        let (other, _) = receive(read("b", at: 30))
        expectEqual(confirmed(reader), [])
        expectEqual(confirmed(other), [.respond(other, Self.nothing)])
        participant.lost(writer, now: now, contents: contents)
        expectEqual(
            Set(participant.takeActions()),
            [
                .respond(reader, .moved(to: nil, mayHappen: false)), .respond(writer, .moved(to: nil, mayHappen: true)),
            ]
        )
        expect(participant.isIdle)
        expect(participant.latches.isEmpty)
    }

    @Test mutating func aResolutionThatWasNotAppliedWakesNoWaiter() {
        contents.held = [.init(holder: holder(9), key: bytes("a"), mode: .exclusive)]
        let (reader, _) = receive(read("a"))
        expectEqual(confirmed(reader), [])
        let (resolution, _) = receive(.resolve(9, anchor: bytes("a"), .committed(5)))
        let outcome = TransactionOutcome.needsNewerTimestamp(key: bytes("a"))
        expectEqual(applied(resolution, outcome), [.respond(resolution, .outcome(outcome))])
    }

    @Test mutating func aStepThatMeetsAnIntentWhenAppliedReleasesItsLatchesAndWaits() {
        let (number, _) = receive(oneRound(1, putting("a")))
        let (reader, _) = receive(read("a"))
        _ = fetched(20, for: number)
        expectEqual(confirmed(reader), [])
        // Any outcome is now ordered after the read.
        expectEqual(applied(number, .blocked(key: bytes("a"), by: holder(9))), [.respond(reader, Self.nothing)])
        expect(participant.latches.isEmpty)
        let (resolution, _) = receive(.resolve(9, anchor: bytes("a"), .rolledBack))
        expectEqual(
            applied(resolution, .done),
            [.respond(resolution, .outcome(.done)), .fetchTimestamp(number)]
        )
    }

    @Test mutating func aRetriedStepRunsOnceAndItsLastCallerGetsTheResponse() {
        let (first, _) = receive(oneRound(1, putting("a")))
        let (second, actions) = receive(oneRound(1, putting("a")))
        expectEqual(actions, [.respond(first, .moved(to: nil, mayHappen: true))])
        _ = fetched(20, for: first)
        expectEqual(applied(first, .committed(20)), [.respond(second, .outcome(.committed(20)))])
    }

    // MARK: Reads

    @Test mutating func aStepThatEndsATransactionIsLoggedOnceAndEveryCallerGetsAResponse() {
        let resolution = PartitionRequest.resolve(1, anchor: bytes("a"), .committed(20))
        let (first, actions) = receive(resolution)
        guard case .propose(first, _)? = actions.only else {
            Issue.record("it was not proposed")
            return
        }
        let (second, repeated) = receive(resolution)
        let (third, again) = receive(resolution)
        expectEmpty(repeated)
        expectEmpty(again)
        let response = PartitionResponse.outcome(.done)
        expectEqual(
            applied(first, .done),
            [.respond(first, response), .respond(second, response), .respond(third, response)]
        )
        // A later request is proposed again, because the earlier entry may not have covered it.
        expectEqual(receive(resolution).actions.count, 1)
    }

    @Test mutating func theOldestCallerRetriesIfTooManyWaitAndAllRetryWhenTheLeaderStepsDown() {
        let question = PartitionRequest.decide(1, primary: bytes("a"), mustEnd: true)
        let first = receive(question).number
        let others = (1...16).map { _ in receive(question).number }
        let moved = PartitionResponse.moved(to: nil, mayHappen: true)
        let (last, turnedDown) = receive(question)
        expectEqual(turnedDown, [.respond(others[0], moved)])
        expectEqual(
            participant.stepDown(leader: nil),
            ([first] + others.dropFirst() + [last]).map { .respond($0, moved) }
        )
    }

    @Test mutating func aReadOfTheLatestVersionWaitsOnlyForLatchesHeldOnArrival() {
        let (writer, _) = receive(oneRound(1, putting("a")))
        _ = fetched(20, for: writer)
        let (reader, actions) = receive(read("a"))
        expectEqual(actions, [.confirm(reader)])
        expectEqual(confirmed(reader), [])
        _ = receive(oneRound(2, putting("a")))
        contents.entries[bytes("a")] = StoredEntry(.bytes([1]), version: 20)
        let entry = contents.entries[bytes("a")]
        expectContains(applied(writer, .committed(20)), .respond(reader, .entries([entry])))
    }

    @Test mutating func aReadAtATimestampWaitsOnlyForWritersThatMayHaveAnEarlierOne() {
        let (writer, _) = receive(oneRound(1, putting("a")))
        _ = fetched(20, for: writer)
        let (early, _) = receive(read("a", at: 19))
        expectEqual(confirmed(early), [.respond(early, Self.nothing)])
        let (late, _) = receive(read("a", at: 21))
        expectEqual(confirmed(late), [])
        expectContains(applied(writer, .committed(20)), .respond(late, Self.nothing))
    }

    @Test mutating func aReadAtATimestampWaitsForAWriterWithoutOneWhichMayStillGetAnEarlierOne() {
        let (writer, _) = receive(oneRound(1, putting("a")))
        let (reader, _) = receive(read("a", at: 21))
        expectEqual(confirmed(reader), [])
        _ = fetched(20, for: writer)
        expectContains(applied(writer, .committed(20)), .respond(reader, Self.nothing))
    }

    @Test mutating func aScanWaitsForChangesInsideItsRangeAndNotForOthers() {
        let (writer, _) = receive(oneRound(1, putting("b")))
        let (inside, _) = receive(.scan(KeyRange(bytes("a"), bytes("c")), at: 50, limit: ScanLimit()))
        expectEqual(confirmed(inside), [])
        let (outside, _) = receive(.scan(KeyRange(bytes("c"), bytes("d")), at: 50, limit: ScanLimit()))
        let page = PartitionResponse.page(EntryPage(entries: [], next: nil))
        expectEqual(confirmed(outside), [.respond(outside, page)])
        _ = fetched(20, for: writer)
        expectContains(applied(writer, .committed(20)), .respond(inside, page))
    }

    @Test mutating func noReadIsServedBeforeLeadershipIsConfirmed() {
        let (reader, actions) = receive(read("a"))
        expectEqual(actions, [.confirm(reader)])
        participant.unconfirmed(reader, now: now, contents: contents)
        expectEqual(participant.takeActions(), [.respond(reader, .moved(to: nil, mayHappen: false))])
    }

    @Test mutating func aReadWaitsForIntentsThatMayCommitBelowItAndQueriesTheirPrimaryWhenTheyExpire() {
        contents.held = [.init(holder: holder(9), key: bytes("a"), mode: .exclusive, floor: 15)]
        let (early, _) = receive(read("a", at: 15))
        expectEqual(confirmed(early), [.respond(early, Self.nothing)])
        let (late, _) = receive(read("a", at: 16))
        expectEqual(confirmed(late), [])
        expectEqual(tick(1), [], "its time is not over")
        expectEqual(tick(participant.options.queryTicks), [], "its time is not over")
        now.cluster = 101
        expectEqual(tick(1), [])
        expectEqual(tick(participant.options.queryTicks), [.ask(holder(9), key: bytes("a"))])
        let next = participant.heard(of: 9, .committed(18), key: bytes("a"))
        expectEqual(next, .resolve(9, anchor: bytes("a"), .committed(18)))
        contents.held = []
        let (resolution, _) = receive(.resolve(9, anchor: bytes("a"), .committed(18)))
        expectContains(applied(resolution, .done), .respond(late, Self.nothing))
    }

    @Test mutating func aTransactionEndedByAnotherLeadersEntryBlocksForAtMostOneTick() {
        contents.held = [.init(holder: holder(9), key: bytes("a"), mode: .exclusive)]
        let (number, _) = receive(oneRound(1, putting("a")))
        contents.held = []
        expectEqual(tick(1), [.fetchTimestamp(number)])
    }

    @Test mutating func aTransactionsReadDoesNotWaitForItsOwnLocks() {
        contents.held = [.init(holder: holder(9), key: bytes("a"), mode: .exclusive)]
        let (reader, _) = receive(read("a", by: 9))
        expectEqual(confirmed(reader), [.respond(reader, Self.nothing)])
    }

    // MARK: Prepares

    @Test mutating func aPrepareCarriesTheGreatestTimestampThatItsLeaderHasSeen() {
        let (reader, _) = receive(read("a", at: 40))
        _ = confirmed(reader)
        let (number, actions) = receive(prepareRequest(1, putting("a")))
        guard case .propose(number, let proposal)? = actions.only, case .prepare(let step) = proposal.command else {
            Issue.record("it was not proposed")
            return
        }
        expectEqual(step.floor, 40)
        expectNil(proposal.identity)
    }

    @Test mutating func aReadDoesNotWaitForAPrepareInProgressWhichCommitsLater() {
        _ = receive(prepareRequest(1, putting("a")))
        let (reader, _) = receive(read("a"))
        expectEqual(confirmed(reader), [.respond(reader, Self.nothing)])
    }

    @Test mutating func aYoungerTransactionWithIntentsElsewhereWaitsABoundedTimeAndAnOlderOneKeepsWaiting() {
        contents.held = [.init(holder: holder(9, age: 5), key: bytes("a"), mode: .exclusive)]
        let (younger, _) = receive(prepareRequest(1, putting("a"), age: 6))
        let (older, _) = receive(prepareRequest(2, putting("a"), age: 4))
        expectContains(tick(participant.options.waitDieTicks), .respond(younger, .died(key: bytes("a"))))
        expectNotContains(tick(participant.options.waitDieTicks), .respond(older, .died(key: bytes("a"))))
    }

    @Test mutating func aTransactionOfOneRoundHoldsNothingWhileItWaitsAndSoNeedNotDie() {
        contents.held = [.init(holder: holder(9, age: 1), key: bytes("a"), mode: .exclusive)]
        let (number, _) = receive(oneRound(1, putting("a"), age: 9))
        expectNotContains(tick(participant.options.waitDieTicks * 2), .respond(number, .died(key: bytes("a"))))
        let response = Participant.Action.respond(number, .timedOut(key: bytes("a")))
        expectContains(tick(participant.options.timeoutTicks), response)
    }

    @Test mutating func waitingBehindAnEntryThatIsNotAppliedIsNoConflict() {
        let (first, _) = receive(oneRound(1, putting("a")))
        _ = fetched(11, for: first)
        let (writer, _) = receive(prepareRequest(2, putting("a")))
        let (reader, _) = receive(read("a"))
        _ = confirmed(reader)
        let refusals: [Participant.Action] = [.respond(writer, .overloaded), .respond(reader, .overloaded)]
        expectEqual(tick(participant.options.timeoutTicks), refusals)
    }

    @Test mutating func aLaterTransactionQueuesAfterAnOlderOneThatWaitsForTheSameKey() {
        contents.held = [.init(holder: holder(9), key: bytes("a"), mode: .shared)]
        let (writer, _) = receive(oneRound(1, putting("a"), age: 4))
        // The reader is compatible with the held latches, but would starve the writer.
        let (reader, actions) = receive(oneRound(2, reading("a"), age: 6))
        expectEqual(actions, [])
        contents.held = []
        let (resolution, _) = receive(.resolve(9, anchor: bytes("a"), .rolledBack))
        expectContains(applied(resolution, .done), .fetchTimestamp(writer))
        _ = fetched(20, for: writer)
        expectContains(applied(writer, .committed(20)), .fetchTimestamp(reader))
    }

    // MARK: Decisions

    @Test mutating func aRecordedOutcomeIsReturnedAtOnceAndAPendingTransactionWaitsUntilItExpires() {
        contents.records = [1: .committed(20), 2: .rolledBack, 3: .pending(expires: 50)]
        func decide(_ id: TransactionID, mustEnd: Bool = false) -> PartitionRequest {
            .decide(id, primary: bytes("a"), mustEnd: mustEnd)
        }
        expectEqual(receive(decide(1)).actions, [.respond(1, .outcome(.committed(20)))])
        expectEqual(receive(decide(2)).actions, [.respond(2, .outcome(.rolledBack))])
        expectEqual(receive(decide(3)).actions, [.respond(3, .outcome(.pending(expires: 50)))])
        let ended = TransactionCommand.decide(3, primary: bytes("a"), now: 10, mustEnd: true)
        expectEqual(receive(decide(3, mustEnd: true)).actions, [.propose(4, .init(identity: nil, command: ended))])
        now.cluster = 51
        let expired = TransactionCommand.decide(3, primary: bytes("a"), now: 51, mustEnd: false)
        expectEqual(receive(decide(3)).actions, [.propose(5, .init(identity: nil, command: expired))])
    }

    /// Its record would not outlast the steps still in flight, so one of them could take effect after all.
    @Test mutating func aTransactionOfWhichNothingIsKnownIsNotEndedByANodeThatDoesNotKnowTheTime() {
        let question = PartitionRequest.decide(1, primary: bytes("a"), mustEnd: true)
        now.cluster = .zero
        expectEqual(receive(question).actions, [.respond(1, .moved(to: nil, mayHappen: false))])
        now.cluster = 10
        let ended = TransactionCommand.decide(1, primary: bytes("a"), now: 10, mustEnd: true)
        expectEqual(receive(question).actions, [.propose(2, .init(identity: nil, command: ended))])
    }

    @Test mutating func expiredIntentsAreQueriedEvenWithoutWaiters() {
        contents.held = [.init(holder: holder(9), key: bytes("a"), mode: .exclusive)]
        expectEqual(tick(participant.options.expiryScanTicks), [])
        now.cluster = 101
        expectEqual(tick(participant.options.expiryScanTicks), [.ask(holder(9), key: bytes("a"))])
    }

    // MARK: Stepping down

    @Test mutating func onStepDownEveryCallerLearnsWhetherItsRequestMayBeInTheLog() {
        let (waiting, _) = receive(oneRound(1, putting("a")))
        let (proposed, _) = receive(oneRound(2, putting("b")))
        _ = fetched(20, for: proposed)
        let (reader, _) = receive(read("c"))
        expectEqual(
            participant.stepDown(leader: NodeID(2)),
            [
                .respond(waiting, .moved(to: NodeID(2), mayHappen: false)),
                .respond(proposed, .moved(to: NodeID(2), mayHappen: true)),
                .respond(reader, .moved(to: NodeID(2), mayHappen: false)),
            ]
        )
    }

    @Test mutating func aLostProposalThatMayBeInTheLogIsUnknown() {
        let (number, _) = receive(oneRound(1, putting("a")))
        _ = fetched(20, for: number)
        participant.lost(number, now: now, contents: contents)
        expectEqual(participant.takeActions(), [.respond(number, .moved(to: nil, mayHappen: true))])
        expect(participant.latches.isEmpty)
    }
}
