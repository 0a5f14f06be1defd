import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

private let namespace = "\u{4}00000001"
private let watched = KeyRange(bytes(namespace + "\u{1}"), bytes(namespace + "\u{3}"))
private let boundaries: [Timestamp] = [12, 15, 18]

private func key(_ name: String) -> String { namespace + "\u{1}" + name }

/// The change of a namespace's sizes between two timestamps.
@Suite struct SizeChangeTests {
    private func makeMachine(journalBytes: Int, isIndexed: Bool) throws -> StateMachine {
        let engine = try EngineFixture(.memory).engine
        let journal = ChangeJournal(limitBytes: journalBytes)
        let versions = try open(engine).versions
        let machine = try StateMachine(
            partition,
            in: engine,
            initial: threeVoters,
            versions: versions,
            journal: journal
        )
        journal.setFloors(5, requestedAfter: journal.resets)
        try machine.step(describe("\u{1}", "z", epoch: 0))
        for state in [Timeline.recording, .complete(after: 5)] where isIndexed {
            let step = RepartitionStep.timeline(state, epoch: 0)
            _ = try machine.apply([Entry(machine.state.position.index.next.rawValue, .command(step.encoded()))])
        }
        return machine
    }

    @Test(arguments: [true, false], 0..<4 as Range<UInt64>)
    func itEqualsTheDifferenceOfTwoScans(usesJournal: Bool, seed: UInt64) throws {
        var random = SplitMix(seed: seed)
        let machine = try makeMachine(journalBytes: usesJournal ? 1 << 20 : 0, isIndexed: !usesJournal)
        let times = Array(10..<20 as Range<UInt64>)
        for time in times {
            let value = String(repeating: "x", count: Int.random(in: 0..<9, using: &random))
            try machine.step(once(at: time, draft(value.count < 3 ? .delete(key("a")) : .put(key("a"), value))))
            try machine.step(prepare(UInt128(100 + time), primary: "~", draft(.add(key("n"), 1))))
        }
        for time in times.shuffled(using: &random) {
            try machine.step(resolve(UInt128(100 + time), anchor: key("n"), committed: time))
        }
        try machine.step(once(at: 20, draft(.delete(key("n")))))
        for after: UInt64 in 9..<20 {
            for through in after + 1...20 {
                try machine.checkSizes(after: Timestamp(after), through: Timestamp(through))
            }
        }
    }

    @Test func valuesThatAnEntryDoesNotHoldInMemoryCountInFull() throws {
        let machine = try makeMachine(journalBytes: 1 << 20, isIndexed: false)
        let names = (0..<6).map { key("\($0)") }
        for (index, name) in names.enumerated() {
            try machine.step(once(at: 10 + UInt64(index), draft(.put(name, String(repeating: "x", count: 1 << 20)))))
        }
        try machine.step(once(at: 20, TransactionDraft(changes: names.map { .init(key: bytes($0), .delete) })))
        try machine.checkSizes(after: 9, through: 20)
    }

    @Test func otherWritesDoNotEvictAQuietNamespace() throws {
        let machine = try makeMachine(journalBytes: 400, isIndexed: false)
        try machine.step(once(at: 10, draft(.put(key("a"), "1"))))
        for time: UInt64 in 11..<40 { try machine.step(once(at: time, draft(.put("\u{4}00000002\u{1}a", "1")))) }
        try machine.step(once(at: 40, draft(.put(key("a"), "22"))))
        try machine.checkSizes(after: 10, through: 40)
        try expectNil(machine.sizeChange(after: 9, through: 40))
    }
}

extension StateMachine {
    fileprivate func sizeChange(after: Timestamp, through: Timestamp) throws -> TableSizes? {
        var request = ChangesRequest(range: watched, after: after, through: through, limit: ScanLimit())
        request.sizeBoundaries = boundaries
        guard var scan = try SizeChangeScan(request, of: self) else { return nil }
        return try TableSizes(encoded: scan.run().difference.encoded[...])
    }

    fileprivate func checkSizes(after: Timestamp, through: Timestamp) throws {
        let limit = ScanLimit(entries: 100, valueBytes: 0)
        var followed = try require(try sizeChange(after: after, through: through))
        var scanned = TableSizes(boundaries: boundaries)
        for item in try entries(in: watched, at: after, limit: limit).entries { followed.add(item) }
        for item in try entries(in: watched, at: through, limit: limit).entries { scanned.add(item) }
        for boundary in boundaries + [.max] {
            expectEqual(followed.size(ofTable: 1, upTo: boundary), scanned.size(ofTable: 1, upTo: boundary))
        }
    }
}
