import HistoryFiles
import Simulation
import TestAssertions
import Testing

/// Strict serializability of transactions over numbers.
@Suite struct TransactionSerializabilityTests {
    private typealias Action = TransactionOperation.Action

    private func entry(
        _ callNs: Int64,
        _ returnNs: Int64?,
        _ actions: [Action],
        _ response: TransactionOperation.Response = .committed(reads: [:])
    ) -> TransactionHistory.Entry {
        .init(
            client: Int(callNs),
            operation: TransactionOperation(actions),
            callNs: callNs,
            completion: returnNs.map { .init(response: response, returnNs: $0) }
        )
    }

    private func verdict(_ entries: TransactionHistory.Entry...) -> TransactionSerializability.Verdict {
        TransactionSerializability(of: TransactionHistory(entries: entries)).verdict
    }

    private func sees(_ reads: [String: Int64?]) -> TransactionOperation.Response { .committed(reads: reads) }

    @Test func holdsForReadsThatReturnTheWrittenValues() {
        expectEqual(
            verdict(
                entry(0, 1, [.write(key: "a", 5), .write(key: "b", 6)]),
                entry(2, 3, [.read(key: "a"), .read(key: "b")], sees(["a": 5, "b": 6])),
                entry(2, 3, [.read(key: "c")], sees(["c": nil]))
            ),
            .serializable
        )
    }

    @Test func isBrokenByAReadOfHalfATransaction() {
        expectEqual(
            verdict(
                entry(0, 9, [.write(key: "a", 5), .write(key: "b", 6)]),
                entry(0, 9, [.read(key: "a"), .read(key: "b")], sees(["a": 5, "b": nil]))
            ),
            .notSerializable
        )
    }

    @Test func isBrokenByASumBelowItsFloorAndHoldsOfAFloorThatAnothersOutcomeKept() {
        let open = entry(0, 1, [.write(key: "a", 100)])
        let takes = { (callNs: Int64, returnNs: Int64) in
            self.entry(callNs, returnNs, [.add(key: "a", delta: -80, floor: 0), .add(key: "e", delta: 80, floor: nil)])
        }
        expectEqual(verdict(open, takes(2, 6)), .serializable)
        expectEqual(verdict(open, takes(2, 6), takes(2, 6)), .notSerializable)
        expectEqual(verdict(open, takes(2, 6), takes(2, 6), entry(3, nil, [.write(key: "a", 100)])), .serializable)
    }

    @Test func isBrokenByAnUnjustifiedRejection() {
        let open = entry(0, 1, [.write(key: "a", 100)])
        let refused = { (bound: Bool, delta: Int64) in
            self.entry(2, 3, [.add(key: "a", delta: delta, floor: 0)], .refused(isBound: bound))
        }
        expectEqual(verdict(open, refused(true, -101)), .serializable)
        expectEqual(verdict(open, refused(true, -100)), .notSerializable)
        expectEqual(verdict(open, refused(false, -100)), .serializable)
    }

    @Test func isBrokenByAStaleRead() {
        expectEqual(
            verdict(entry(0, 1, [.write(key: "a", 5)]), entry(2, 3, [.read(key: "a")], sees(["a": nil]))),
            .notSerializable
        )
    }

    @Test func holdsWhetherOrNotAnUnknownTransactionTookEffectIfItWasAtomic() {
        let moved = entry(0, nil, [.write(key: "a", 5), .write(key: "b", 6)])
        expectEqual(verdict(moved, entry(1, 2, [.read(key: "a")], sees(["a": nil]))), .serializable)
        expectEqual(verdict(moved, entry(1, 2, [.read(key: "a")], sees(["a": 5]))), .serializable)
        expectEqual(
            verdict(
                moved,
                entry(1, 2, [.read(key: "a")], sees(["a": 5])),
                entry(3, 4, [.read(key: "b")], sees(["b": nil]))
            ),
            .notSerializable
        )
    }

    @Test func isCheckedSeparatelyForIndependentKeysAndUndecidedPastItsLimits() {
        let many = (0..<24).map { entry(0, 100, [.write(key: "a", Int64($0))]) }
        let reads = (0..<12).map { entry(0, 100, [.read(key: "a")], sees(["a": Int64($0)])) }
        let history = TransactionHistory(entries: many + reads + [entry(0, 1, [.write(key: "z", 1)])])
        let judgement = TransactionSerializability(of: history, limits: SearchLimits(steps: 3))
        expectEqual(judgement.groupCount, 2)
        expectEqual(judgement.verdict, .undecided)
        expectEqual(judgement.undecided, [["a"]])
    }

    @Test func roundTripsTheSharedFormatAndRejectsTheKnownBadHistory() throws {
        let text = #"""
            {"p":0,"call":0,"ret":10,"op":{"t":[["w","a",100]]},"out":{"ok":true}}
            {"p":0,"call":20,"ret":60,"op":{"t":[["add","a",-80,0],["add","e",80]]},"out":{"ok":true}}
            {"p":1,"call":20,"ret":60,"op":{"t":[["add","a",-80,0],["add","e",80]]},"out":{"ok":true}}
            """#
        let history = try TransactionHistory(jsonLines: Array(text.utf8))
        let judgement = TransactionSerializability(of: history)
        expectEqual(judgement.verdict, .notSerializable)
        let again = try TransactionHistory(jsonLines: history.jsonLines)
        expectEqual(again, history)
        let expected = """
            keys a, e: no order of their transactions is possible.
              The longest valid prefix has 2 transactions, ending with
                client 0 [0, 10] write a 100 → committed
                client 0 [20, 60] add a -80 floor 0, add e 80 → committed
              after which a = 20, e = 80, and nothing that real time allows next fits:
                client 1 [20, 60] add a -80 floor 0, add e 80 → committed
            """
        expectEqual(judgement.failures.map(\.description), [expected])
    }

    @Test func parsesReadResultsAndRejectionReasons() throws {
        let text = #"""
            {"p":0,"call":0,"ret":10,"op":{"t":[["r","a"],["r","b"],["w","b",2]]},"out":{"ok":true,"r":{"a":1,"b":null}}}
            {"p":1,"call":5,"ret":null,"op":{"t":[["add","a",-80,null]]},"out":{}}
            {"p":2,"call":7,"ret":9,"op":{"t":[["add","a",-80,0]]},"out":{"ok":false,"why":"bound"}}
            """#
        let history = try TransactionHistory(jsonLines: Array(text.utf8))
        expectEqual(history.entries[0].completion?.response, .committed(reads: ["a": 1, "b": nil]))
        expectNil(history.entries[1].completion)
        expectEqual(history.entries[1].operation.actions, [.add(key: "a", delta: -80, floor: nil)])
        expectEqual(history.entries[2].completion?.response, .refused(isBound: true))
        expectThrows(HistoryFormatError.self) {
            try TransactionHistory(
                jsonLines: Array(#"{"p":0,"call":0,"ret":1,"op":{"t":[["x","a"]]},"out":{"ok":true}}"#.utf8)
            )
        }
    }
}
