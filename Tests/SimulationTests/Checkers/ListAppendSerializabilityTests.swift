import Simulation
import TestAssertions
import Testing

@Suite("Strict serializability of list-append transactions")
struct ListAppendSerializabilityTests {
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

    @Test("holds for serial transactions")
    func serial() {
        let judgement = check(
            txn(0, 1, append("x", 1), append("y", 10)),
            txn(2, 3, read("x", [1]), append("x", 2)),
            txn(4, 5, read("x", [1, 2]), read("y", [10]))
        )
        expect(judgement.isSerializable)
        expectEqual(judgement.committedCount, 3)
        expectEqual(judgement.keyCount, 2)
    }

    @Test("holds for concurrent transactions in any order")
    func concurrent() {
        expect(
            check(
                txn(0, 10, append("x", 1)),
                txn(0, 10, append("x", 2)),
                txn(0, 10, read("x", [2])),
                txn(11, 12, read("x", [2, 1]))
            ).isSerializable
        )
    }

    @Test("holds if a transaction reads its own appends")
    func ownAppends() {
        expect(
            check(
                txn(0, 1, append("x", 1)),
                txn(2, 3, append("x", 2), append("x", 3), read("x", [1, 2, 3])),
                txn(4, 5, read("x", [1, 2, 3]))
            ).isSerializable
        )
    }

    @Test("holds whether an unknown transaction took effect, did not, or did so late")
    func unknownOutcomes() {
        expect(check(unknown(0, append("x", 1)), txn(1, 2, read("x", []))).isSerializable)
        expect(check(unknown(0, append("x", 1)), txn(1, 2, read("x", [1]))).isSerializable)
        expect(check(unknown(0, append("x", 1)), txn(1, 2, read("x", [])), txn(3, 4, read("x", [1]))).isSerializable)
    }

    @Test("holds for unread appends in any order")
    func unread() {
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

    @Test("is broken by a write cycle")
    func writeCycle() {
        let judgement = check(
            txn(0, 9, append("x", 1), append("y", 1)),
            txn(0, 9, append("x", 2), append("y", 2)),
            txn(10, 11, read("x", [1, 2]), read("y", [2, 1]))
        )
        expectEqual(names(judgement), ["G0"])
    }

    @Test("is broken by an aborted read")
    func abortedRead() {
        expectContains(names(check(failed(0, 1, append("x", 1)), txn(2, 3, read("x", [1])))), "G1a")
    }

    @Test("is broken by an intermediate read")
    func intermediateRead() {
        let judgement = check(
            txn(0, 9, append("x", 1), append("x", 2)),
            txn(0, 9, read("x", [1])),
            txn(10, 11, read("x", [1, 2]))
        )
        expectContains(names(judgement), "G1b")
    }

    @Test("is broken by circular information flow")
    func informationCycle() {
        let judgement = check(
            txn(0, 9, append("x", 1), read("y", [2])),
            txn(0, 9, append("y", 2), read("x", [1]))
        )
        expectEqual(names(judgement), ["G1c"])
    }

    @Test("is broken by read skew")
    func readSkew() {
        let judgement = check(
            txn(0, 9, append("x", 1), append("y", 1)),
            txn(0, 9, read("x", [1]), read("y", [])),
            txn(10, 11, read("x", [1]), read("y", [1]))
        )
        expectEqual(names(judgement), ["G-single"])
    }

    @Test("is broken by a lost update, even if the list is never read again")
    func lostUpdate() {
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

    @Test("is broken by write skew")
    func writeSkew() {
        let judgement = check(
            txn(0, 9, read("x", []), append("y", 1)),
            txn(0, 9, read("y", []), append("x", 1)),
            txn(10, 11, read("x", [1]), read("y", [1]))
        )
        expectEqual(names(judgement), ["G2"])
    }

    @Test("is broken by a stale read")
    func staleRead() {
        let judgement = check(
            txn(0, 1, append("x", 1)),
            txn(2, 3, read("x", [])),
            txn(4, 5, read("x", [1]))
        )
        expectEqual(names(judgement), ["G-single-realtime"])
    }

    @Test("is broken by a write order that contradicts real time")
    func writesAgainstTime() {
        let judgement = check(txn(0, 1, append("x", 1)), txn(2, 3, append("x", 2)), txn(4, 5, read("x", [2, 1])))
        expectEqual(names(judgement), ["G0-realtime"])
    }

    @Test("is broken by a read ordered before an acknowledged write through a third transaction")
    func causalTime() {
        let judgement = check(
            txn(0, 20, append("x", 1)),
            txn(1, 2, read("x", [1]), append("y", 1)),
            txn(3, 4, read("y", [1]), read("x", []))
        )
        expect(!judgement.isSerializable)
    }

    @Test("is broken by two lists of which neither is a prefix of the other")
    func incompatible() {
        let judgement = check(
            txn(0, 9, append("x", 1)),
            txn(0, 9, append("x", 2)),
            txn(0, 9, read("x", [1, 2])),
            txn(0, 9, read("x", [2]))
        )
        expectContains(names(judgement), "incompatible-order")
    }

    @Test("is broken by a duplicate append")
    func duplicate() {
        expectContains(names(check(txn(0, 1, append("x", 1)), txn(2, 3, read("x", [1, 1])))), "duplicate")
    }

    @Test("is broken by an element that was never appended")
    func unwritten() {
        expectEqual(names(check(txn(2, 3, read("x", [7])))), ["unwritten"])
    }

    @Test("is broken by a lost committed append")
    func lostAppend() {
        let judgement = check(
            txn(0, 1, append("x", 1)),
            txn(2, 3, append("x", 2)),
            txn(4, 5, append("x", 3)),
            txn(6, 7, read("x", [1, 3]))
        )
        expectContains(names(judgement), "lost-append")
    }

    @Test("is broken by half of an unknown transaction")
    func halfUnknown() {
        let judgement = check(
            unknown(0, append("x", 1), append("y", 1)),
            txn(1, 2, read("x", [1]), read("y", [])),
            txn(3, 4, read("x", [1]), read("y", []))
        )
        expect(!judgement.isSerializable)
    }

    @Test("is broken by a transaction that misses its own append")
    func inconsistentWithin() {
        expectEqual(names(check(txn(0, 1, append("x", 1), read("x", [])))), ["internal"])
        let twice = check(txn(0, 1, append("x", 1)), txn(0, 9, read("x", []), read("x", [1])))
        expectContains(names(twice), "internal")
    }

    @Test("explains the order of the transactions")
    func explains() {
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
