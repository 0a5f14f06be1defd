import Simulation
import TestAssertions
import Testing

/// Strict serializability of list-append transactions.
@Suite struct ListAppendSerializabilityTests {
    /// A transaction with its request and response times; the latter is nil without a response.
    private struct Done {
        let call: Int
        let response: Int?
        let operations: [ListAppendHistory.Operation]
        var outcome = ListAppendHistory.Outcome.committed
    }

    private func txn(_ call: Int, _ response: Int, _ operations: ListAppendHistory.Operation...) -> Done {
        Done(call: call, response: response, operations: operations)
    }

    private func failed(_ call: Int, _ response: Int, _ operations: ListAppendHistory.Operation...) -> Done {
        Done(call: call, response: response, operations: operations, outcome: .failed)
    }

    private func unknown(_ call: Int, _ operations: ListAppendHistory.Operation...) -> Done {
        Done(call: call, response: nil, operations: operations)
    }

    private func append(_ key: String, _ element: Int64) -> ListAppendHistory.Operation {
        .append(key: key, element: element)
    }

    private func read(_ key: String, _ list: [Int64]) -> ListAppendHistory.Operation { .read(key: key, list) }

    private func check(_ done: Done...) -> ListAppendSerializability {
        var events: [(moment: Int, place: Int, isAnswer: Bool)] = []
        for (place, transaction) in done.enumerated() {
            events.append((transaction.call, place, false))
            if let response = transaction.response { events.append((response, place, true)) }
        }
        events.sort { ($0.moment, $0.isAnswer ? 1 : 0) < ($1.moment, $1.isAnswer ? 1 : 0) }
        var history = ListAppendHistory()
        var places: [Int: Int] = [:]
        for event in events {
            let transaction = done[event.place]
            if event.isAnswer, let place = places[event.place] {
                history.complete(place, transaction.operations, transaction.outcome, at: Int64(event.moment))
            } else {
                let invoked = transaction.operations.map(\.invoked)
                places[event.place] = history.invoke(client: event.place, invoked, at: Int64(event.moment))
            }
        }
        return ListAppendSerializability(of: history)
    }

    private func names(_ judgement: ListAppendSerializability) -> [String] { judgement.anomalies.map(\.name) }

    // MARK: Valid histories

    @Test func holdsForSerialTransactions() {
        let judgement = check(
            txn(0, 1, append("x", 1), append("y", 10)),
            txn(2, 3, read("x", [1]), append("x", 2)),
            txn(4, 5, read("x", [1, 2]), read("y", [10]))
        )
        expect(judgement.isSerializable)
        expectEqual(judgement.committedCount, 3)
        expectEqual(judgement.keyCount, 2)
    }

    @Test func holdsForConcurrentTransactionsInAnyOrder() {
        expect(
            check(
                txn(0, 10, append("x", 1)),
                txn(0, 10, append("x", 2)),
                txn(0, 10, read("x", [2])),
                txn(11, 12, read("x", [2, 1]))
            ).isSerializable
        )
    }

    @Test func holdsIfATransactionReadsItsOwnAppends() {
        expect(
            check(
                txn(0, 1, append("x", 1)),
                txn(2, 3, append("x", 2), append("x", 3), read("x", [1, 2, 3])),
                txn(4, 5, read("x", [1, 2, 3]))
            ).isSerializable
        )
    }

    @Test func holdsWhetherAnUnknownTransactionTookEffectDidNotOrDidSoLate() {
        expect(check(unknown(0, append("x", 1)), txn(1, 2, read("x", []))).isSerializable)
        expect(check(unknown(0, append("x", 1)), txn(1, 2, read("x", [1]))).isSerializable)
        expect(check(unknown(0, append("x", 1)), txn(1, 2, read("x", [])), txn(3, 4, read("x", [1]))).isSerializable)
    }

    @Test func holdsForUnreadAppendsInAnyOrder() {
        expect(
            check(
                txn(0, 1, append("x", 1)),
                txn(2, 3, read("x", [1])),
                txn(4, 9, append("x", 2)),
                txn(4, 9, read("x", [1]), append("x", 3))
            ).isSerializable
        )
    }

    // MARK: Anomalies

    @Test func isBrokenByAWriteCycle() {
        let judgement = check(
            txn(0, 9, append("x", 1), append("y", 1)),
            txn(0, 9, append("x", 2), append("y", 2)),
            txn(10, 11, read("x", [1, 2]), read("y", [2, 1]))
        )
        expectEqual(names(judgement), ["G0"])
    }

    @Test func isBrokenByAnAbortedRead() {
        expectContains(names(check(failed(0, 1, append("x", 1)), txn(2, 3, read("x", [1])))), "G1a")
    }

    @Test func isBrokenByAnIntermediateRead() {
        let judgement = check(
            txn(0, 9, append("x", 1), append("x", 2)),
            txn(0, 9, read("x", [1])),
            txn(10, 11, read("x", [1, 2]))
        )
        expectContains(names(judgement), "G1b")
    }

    @Test func isBrokenByCircularInformationFlow() {
        let judgement = check(
            txn(0, 9, append("x", 1), read("y", [2])),
            txn(0, 9, append("y", 2), read("x", [1]))
        )
        expectEqual(names(judgement), ["G1c"])
    }

    @Test func isBrokenByReadSkew() {
        let judgement = check(
            txn(0, 9, append("x", 1), append("y", 1)),
            txn(0, 9, read("x", [1]), read("y", [])),
            txn(10, 11, read("x", [1]), read("y", [1]))
        )
        expectEqual(names(judgement), ["G-single"])
    }

    @Test func isBrokenByALostUpdateEvenIfTheListIsNeverReadAgain() {
        let seen = check(
            txn(0, 1, append("x", 1)),
            txn(2, 9, read("x", [1]), append("x", 2)),
            txn(2, 9, read("x", [1]), append("x", 3)),
            txn(10, 11, read("x", [1, 2, 3]))
        )
        expectEqual(names(seen), ["G-single"])
        let unseen = check(
            txn(0, 1, append("x", 1)),
            txn(2, 9, read("x", [1]), append("x", 2)),
            txn(2, 9, read("x", [1]), append("x", 3))
        )
        expect(!unseen.isSerializable)
    }

    @Test func isBrokenByWriteSkew() {
        let judgement = check(
            txn(0, 9, read("x", []), append("y", 1)),
            txn(0, 9, read("y", []), append("x", 1)),
            txn(10, 11, read("x", [1]), read("y", [1]))
        )
        expectEqual(names(judgement), ["G2"])
    }

    @Test func isBrokenByAStaleRead() {
        let judgement = check(
            txn(0, 1, append("x", 1)),
            txn(2, 3, read("x", [])),
            txn(4, 5, read("x", [1]))
        )
        expectEqual(names(judgement), ["G-single-realtime"])
    }

    @Test func isBrokenByAWriteOrderThatContradictsRealTime() {
        let judgement = check(txn(0, 1, append("x", 1)), txn(2, 3, append("x", 2)), txn(4, 5, read("x", [2, 1])))
        expectEqual(names(judgement), ["G0-realtime"])
    }

    @Test func isBrokenByAReadOrderedBeforeAnAcknowledgedWriteThroughAThirdTransaction() {
        let judgement = check(
            txn(0, 20, append("x", 1)),
            txn(1, 2, read("x", [1]), append("y", 1)),
            txn(3, 4, read("y", [1]), read("x", []))
        )
        expect(!judgement.isSerializable)
    }

    @Test func isBrokenByTwoListsOfWhichNeitherIsAPrefixOfTheOther() {
        let judgement = check(
            txn(0, 9, append("x", 1)),
            txn(0, 9, append("x", 2)),
            txn(0, 9, read("x", [1, 2])),
            txn(0, 9, read("x", [2]))
        )
        expectContains(names(judgement), "incompatible-order")
    }

    @Test func isBrokenByADuplicateAppend() {
        expectContains(names(check(txn(0, 1, append("x", 1)), txn(2, 3, read("x", [1, 1])))), "duplicate")
    }

    @Test func isBrokenByAnElementThatWasNeverAppended() {
        expectEqual(names(check(txn(2, 3, read("x", [7])))), ["unwritten"])
    }

    @Test func isBrokenByALostCommittedAppend() {
        let judgement = check(
            txn(0, 1, append("x", 1)),
            txn(2, 3, append("x", 2)),
            txn(4, 5, append("x", 3)),
            txn(6, 7, read("x", [1, 3]))
        )
        expectContains(names(judgement), "lost-append")
    }

    @Test func isBrokenByHalfOfAnUnknownTransaction() {
        let judgement = check(
            unknown(0, append("x", 1), append("y", 1)),
            txn(1, 2, read("x", [1]), read("y", [])),
            txn(3, 4, read("x", [1]), read("y", []))
        )
        expect(!judgement.isSerializable)
    }

    @Test func isBrokenByATransactionThatMissesItsOwnAppend() {
        expectEqual(names(check(txn(0, 1, append("x", 1), read("x", [])))), ["internal"])
        let twice = check(txn(0, 1, append("x", 1)), txn(0, 9, read("x", []), read("x", [1])))
        expectContains(names(twice), "internal")
    }

    @Test func explainsTheOrderOfTheTransactions() {
        let judgement = check(txn(0, 1, append("x", 1)), txn(2, 3, read("x", [])), txn(4, 5, read("x", [1])))
        let expected = """
            G-single-realtime: each of these comes before the next, and the last before the first:
                T1: client 1 [2, 3] read x → []: committed
                T2: client 0 [0, 1] append x 1: committed
              T1 did not see an append of T2 to x (rw)
              T2 returned before T1 was called
            """
        expectEqual(judgement.anomalies.map(\.description), [expected])
    }
}
