import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Ranges that are known to be empty.
@Suite struct EmptyRangesTests {
    let machine: StateMachine

    init() throws { machine = try open(EngineFixture(.memory).engine) }

    /// The result of a leader's scan from b to d.
    private func scan(at timestamp: UInt64) throws -> [ReadValue] {
        let range = KeyRange(bytes("b"), bytes("d"))
        let page = try machine.entries(in: range, at: Timestamp(timestamp), limit: ScanLimit())
        return page.entries.map { ReadValue($0.entry) }
    }

    @Test func aScanFindsKeysWrittenAfterAnEmptyScanInOneRoundOrInTwoPhases() throws {
        try expectEqual(scan(at: 5), [])
        try machine.step(once(at: 10, draft(.insert("b", "1"))))
        try expectEqual(scan(at: 15), [ReadValue(value: "1", version: 10)])
        try machine.step(once(at: 20, draft(.delete("b"))))
        try machine.step(collect(25))
        try machine.step(prepare(1, primary: "c", draft(.add("c", 2))))
        try expectEqual(scan(at: 25), [])
        expectThrows(StateMachineError.self) { try scan(at: 15) }
        try machine.step(commit(1, primary: "c", at: 30))
        try expectEqual(scan(at: 35), [ReadValue(value: "2", version: 30)])
    }

    @Test func aRangeThatIsEmptyAtOneTimestampKeepsItsKeysAtOthers() throws {
        try machine.step(once(at: 10, draft(.put("c", "1"))))
        try machine.step(once(at: 20, draft(.delete("c"))))
        try expectEqual([5, 25, 15].map { try scan(at: $0) }, [[], [], [ReadValue(value: "1", version: 10)]])
    }

    @Test func aScanFindsKeysInstalledByASnapshot() throws {
        try expectEqual(scan(at: 5), [])
        let other = try open(EngineFixture(.memory).engine)
        try other.step(once(at: 10, draft(.put("c", "1"))))
        let receiver = machine.receiveSnapshot()
        for chunk in try chunks(of: other, chunkBytes: 1_000) { try receiver.receive(chunk) }
        try machine.install(receiver)
        try expectEqual(scan(at: 15), [ReadValue(value: "1", version: 10)])
    }

    @Test(arguments: 1...8)
    func aRangeIsCoveredOnlyIfEachOfItsKeysWasFoundEmptyAndNotWrittenSince(seed: Int) {
        var random = SplitMix(seed: UInt64(seed))
        var known = EmptyRanges()
        var empty: Set<UInt8> = []
        for _ in 0..<2_000 {
            let lower = UInt8.random(in: 0..<40, using: &random)
            let upper = lower + UInt8.random(in: 1...6, using: &random)
            let range = KeyRange([lower], [upper])
            if known.covers(range) { expect(empty.isSuperset(of: lower..<upper), "\(empty)") }
            if Bool.random(using: &random) {
                known.insert(range)
                empty.formUnion(lower..<upper)
                expect(known.covers(range))
            } else {
                known.noteWrite(of: [lower])
                empty.remove(lower)
            }
        }
    }

    @Test func theNumberOfCachedRangesIsLimited() {
        var known = EmptyRanges()
        let ranges = (0...EmptyRanges.limit).map { KeyRange(bytes("\($0)a"), bytes("\($0)b")) }
        for range in ranges.dropLast() { known.insert(range) }
        expectEqual(ranges.filter(known.covers).count, EmptyRanges.limit)
        known.insert(ranges[EmptyRanges.limit])
        expectEqual(ranges.filter(known.covers), [ranges[EmptyRanges.limit]])
    }
}
