import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite("Ranges that are known to be empty")
struct EmptyRangesTests {
    let machine: StateMachine

    init() throws { machine = try open(EngineFixture(.memory).engine) }

    /// The result of a leader's scan from b to d.
    private func scan(at timestamp: UInt64) throws -> [String] {
        let range = KeyRange(bytes("b"), bytes("d"))
        return try machine.entries(in: range, at: Timestamp(timestamp), limit: ScanLimit()).entries.map(\.entry.text)
    }

    @Test("A scan finds keys written after an empty scan, in one round or in two phases")
    func written() throws {
        try expectEqual(scan(at: 5), [])
        try machine.step(once(at: 10, draft(.insert("b", "1"))))
        try expectEqual(scan(at: 15), ["1@10"])
        try machine.step(once(at: 20, draft(.delete("b"))))
        try machine.step(collect(25))
        try machine.step(prepare(1, primary: "c", draft(.add("c", 2))))
        try expectEqual(scan(at: 25), [])
        expectThrows(StateMachineError.self) { try scan(at: 15) }
        try machine.step(commit(1, primary: "c", at: 30))
        try expectEqual(scan(at: 35), ["2@30"])
    }

    @Test("A range that is empty at one timestamp keeps its keys at others")
    func otherTimestamps() throws {
        try machine.step(once(at: 10, draft(.put("c", "1"))))
        try machine.step(once(at: 20, draft(.delete("c"))))
        try expectEqual([5, 25, 15].map { try scan(at: $0) }, [[], [], ["1@10"]])
    }

    @Test("A scan finds keys installed by a snapshot")
    func installed() throws {
        try expectEqual(scan(at: 5), [])
        let other = try open(EngineFixture(.memory).engine)
        try other.step(once(at: 10, draft(.put("c", "1"))))
        let receiver = machine.receiveSnapshot()
        for chunk in try chunks(of: other, chunkBytes: 1_000) { try receiver.receive(chunk) }
        try machine.install(receiver)
        try expectEqual(scan(at: 15), ["1@10"])
    }

    @Test("A range is covered only if each of its keys was found empty and not written since", arguments: 1...8)
    func model(seed: Int) {
        var random = SplitMix(seed: UInt64(seed))
        var known = EmptyRanges()
        var empty: Set<UInt8> = []
        for _ in 0..<2_000 {
            let lower = UInt8.random(in: 0..<40, using: &random)
            let upper = lower + UInt8.random(in: 1...6, using: &random)
            let range = KeyRange([lower], [upper])
            if known.covers(range) { #expect(empty.isSuperset(of: lower..<upper)) }
            if Bool.random(using: &random) {
                known.insert(range)
                empty.formUnion(lower..<upper)
                #expect(known.covers(range))
            } else {
                known.noteWrite(of: [lower])
                empty.remove(lower)
            }
        }
    }

    @Test("The number of cached ranges is limited")
    func limit() {
        var known = EmptyRanges()
        let ranges = (0...EmptyRanges.limit).map { KeyRange(bytes("\($0)a"), bytes("\($0)b")) }
        for range in ranges.dropLast() { known.insert(range) }
        expectEqual(ranges.filter(known.covers).count, EmptyRanges.limit)
        known.insert(ranges[EmptyRanges.limit])
        expectEqual(ranges.filter(known.covers), [ranges[EmptyRanges.limit]])
    }
}
