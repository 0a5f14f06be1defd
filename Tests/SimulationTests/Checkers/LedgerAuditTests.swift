import Simulation
import TestAssertions
import Testing

@Suite struct LedgerAuditTests {
    private func moved(
        _ callNs: Int64,
        _ returnNs: Int64?,
        _ outcome: Ledger.Outcome,
        _ postings: Ledger.Posting...
    ) -> Ledger.Entry {
        Ledger.Entry(client: Int(callNs), postings, callNs: callNs, returnNs: returnNs, outcome)
    }

    private func snapshotRead(
        _ callNs: Int64,
        at timestamp: UInt64,
        isFresh: Bool = true,
        _ amounts: Ledger.Snapshot.Amount...
    ) -> Ledger.Snapshot {
        Ledger.Snapshot(
            client: Int(callNs),
            at: timestamp,
            isFresh: isFresh,
            amounts,
            callNs: callNs,
            returnNs: callNs + 1
        )
    }

    private func rules(_ entries: [Ledger.Entry], _ snapshots: [Ledger.Snapshot] = []) -> [String] {
        var ledger = Ledger()
        ledger.entries = entries
        ledger.snapshots = snapshots
        ledger.bounds = [Ledger.Bounds("a", 0...1000), Ledger.Bounds("b", 0...1000)]
        ledger.conserved = [["a", "b"]]
        return LedgerAudit(of: ledger).findings.map { String($0.prefix { $0 != ":" }) }
    }

    private var opening: Ledger.Entry { moved(0, 1, .committed(at: 10), .init("a", 100), .init("b", 50)) }

    @Test func acceptsAConsistentHistoryWithUnknownRejectedAndLateTransactions() {
        let found = rules(
            [
                opening,
                moved(2, 9, .committed(at: 20), .init("a", -30, floor: 0), .init("b", 30)),
                moved(3, nil, .unknown, .init("a", -20), .init("b", 20)),
                moved(4, 8, .refused(key: "a"), .init("a", -200, floor: 0), .init("b", 200)),
                moved(4, nil, .committed(at: 25), .init("a", 0, seen: 70)),
            ],
            [
                snapshotRead(10, at: 30, .init("a", 70), .init("b", 80)),
                snapshotRead(12, at: 40, .init("a", 50), .init("b", 100)),
                snapshotRead(14, at: 15, isFresh: false, .init("a", 100), .init("b", 50)),
            ]
        )
        expectEqual(found, [])
    }

    @Test func findsAnAmountThatIsNotTheSumOfTheCommits() {
        expectEqual(rules([opening], [snapshotRead(5, at: 20, .init("a", 99))]), ["sum"])
        let doubtful = moved(2, nil, .unknown, .init("a", 7))
        expectEqual(rules([opening, doubtful], [snapshotRead(5, at: 20, .init("a", 107))]), [])
        expectEqual(rules([opening, doubtful], [snapshotRead(5, at: 20, .init("a", 103))]), ["sum"])
    }

    @Test func findsASnapshotWithOneHalfOfATransfer() {
        let transfer = moved(2, nil, .unknown, .init("a", -20), .init("b", 20))
        expectEqual(
            rules([opening, transfer], [snapshotRead(5, at: 20, .init("a", 80), .init("b", 50))]),
            ["conservation"]
        )
    }

    @Test func findsAmountsOutOfBoundsSeenOrNot() {
        let taken = moved(2, 3, .committed(at: 20), .init("a", -130, floor: 0))
        expectEqual(rules([opening, taken]), ["bounds"])
        expectEqual(rules([opening, taken], [snapshotRead(5, at: 21, .init("a", -30))]), ["bounds", "bounds"])
        expectEqual(rules([opening, moved(2, 3, .committed(at: 20), .init("a", 5, ceiling: 104))]), ["bounds"])
    }

    @Test func findsTimestampsThatContradictRealTime() {
        expectEqual(rules([opening, moved(2, 3, .committed(at: 9), .init("c", 1))]), ["real time"])
        expectEqual(rules([opening], [snapshotRead(2, at: 9, .init("a", 0))]), ["real time"])
        expectEqual(rules([opening], [snapshotRead(2, at: 9, isFresh: false, .init("a", 0))]), [])
        expectEqual(rules([opening, moved(0, 3, .committed(at: 9), .init("c", 1))]), [])
    }

    @Test func findsAChangeBasedOnAStaleValue() {
        let first = moved(2, 9, .committed(at: 20), .init("a", 1, seen: 100))
        let second = moved(2, 9, .committed(at: 21), .init("a", 1, seen: 100))
        expectEqual(rules([opening, first]), [])
        expectEqual(rules([opening, first, second]), ["read"])
    }

    @Test func findsAFalseSoldOutRejection() {
        let refused = moved(5, 6, .refused(key: "a"), .init("a", -100, floor: 0))
        expectEqual(rules([opening, refused]), ["false refusal"])
        let concurrent = moved(4, 9, .committed(at: 20), .init("a", -1))
        expectEqual(rules([opening, refused, concurrent]), [])
        let before = moved(2, 3, .committed(at: 15), .init("a", 1))
        expectEqual(rules([opening, before, refused, concurrent]), ["false refusal"])
        expectEqual(rules([opening, refused, moved(2, nil, .unknown, .init("a", -1))]), [])
    }
}
