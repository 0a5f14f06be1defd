import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite struct PartitionReaderTests {
    @Test(arguments: EngineKind.allCases, [1, 2, 3, 7, 100])
    func aScanComesInPagesThatJoinWithoutGapOrOverlap(kind: EngineKind, count: Int) throws {
        let machine = try open(EngineFixture(kind).engine)
        let expected = letters("abcdefg")
        for pair in expected { _ = try machine.run(.put(key: pair.key[...], value: pair.value[...])) }
        var read: [Pair] = []
        var next: [UInt8]? = []
        while let from = next {
            let page = try machine.reader.scan(from: from[...], limit: ScanLimit(entries: count))
            expectComparison(page.entries.count, <=, count)
            read += page.entries.map { Pair($0.key, $0.value) }
            next = page.next
        }
        expectEqual(read, expected)
    }

    @Test(arguments: EngineKind.allCases)
    func endsLimitsAndNeighbours(kind: EngineKind) throws {
        let engine = try EngineFixture(kind).engine
        for number in [partition.rawValue - 1, partition.rawValue + 1] {
            try open(engine, PartitionID(number)).run(put("b", "of a neighbour"))
        }
        let machine = try open(engine)
        try expectEqual(machine.contents(), [])
        try machine.run(put("a", "1"), put("b", "2"), put("bb", "3"), put("c", "4"))
        func keys(_ from: String, _ upTo: String?) throws -> [String] {
            try machine.reader.scan(from: bytes(from)[...], upTo: upTo.map { bytes($0)[...] }).entries
                .map { String(decoding: $0.key, as: UTF8.self) }
        }
        try expectEqual(keys("", nil), ["a", "b", "bb", "c"])
        try expectEqual(keys("b", "c"), ["b", "bb"])
        try expectEqual(keys("b", "b"), [])
        try expectEqual(keys("c", "b"), [])
        try expectEqual(keys("ba", nil), ["bb", "c"])
        let page = try machine.reader.scan(limit: ScanLimit(bytes: 3))
        expectEqual(page.entries.count, 2)
        expectEqual(page.next, bytes("bb"))
        let long = [UInt8](repeating: 0, count: CommandLimits.keyBytes + 1)[...]
        for body in [
            { _ = try machine.reader.value(of: long) },
            { _ = try machine.reader.scan(from: long) },
            { _ = try machine.reader.scan(upTo: long) },
            { _ = try machine.reader.scan(limit: ScanLimit(entries: 0)) },
            { _ = try machine.reader.scan(limit: ScanLimit(entries: ScanLimit.mostEntries + 1)) },
            { _ = try machine.reader.scan(limit: ScanLimit(bytes: ScanLimit.mostBytes + 1)) },
        ] as [() throws -> Void] {
            let error = expectThrows(StateMachineError.self) { try body() }
            guard case .limit = error else {
                Issue.record("a limit was refused with \(String(describing: error))")
                continue
            }
        }
    }

    @Test(arguments: EngineKind.allCases)
    func theChecksumDetectsEveryDifferenceAndCoversOnlyReplicatedState(kind: EngineKind) throws {
        func make(
            _ initial: Configuration,
            _ change: (StateMachine, any Engine) throws -> Void
        ) throws -> PartitionChecksum {
            let engine = try EngineFixture(kind).engine
            let machine = try StateMachine(partition, in: engine, initial: initial)
            try machine.run(put("a", "1"), put("bc", "23"))
            try change(machine, engine)
            return try machine.checksum()
        }
        let plain = try make(threeVoters) { _, _ in }
        expectEqual(plain.entries, 2)
        expectEqual(plain.bytes, 6)
        expectEqual(plain.position, LogPosition(term: Term(1), index: LogIndex(2)))
        try expectEqual(make(Configuration(voters: [])) { _, _ in }, plain)
        try expectEqual(make(threeVoters) { _, engine in try open(engine, PartitionID(9)).run(put("z", "1")) }, plain)
        // Each stored entry in turn: another byte in its value, another in its key, and the entry gone.
        let sample = try EngineFixture(kind).engine
        try open(sample).run(put("a", "1"), put("bc", "23"))
        for pair in try sample.contents().dropFirst() {
            var value = pair.value
            value[value.count - 1] ^= 1
            var key = pair.key
            key[key.count - 1] ^= 0x10
            for changed in [[Pair(pair.key, value)], [Pair(key, pair.value)], []] {
                let other = try make(threeVoters) { _, engine in
                    try engine.delete(KeyRange(pair.key, pair.key + [0]))
                    try engine.put(changed)
                }
                expectComparison(other.checksum, !=, plain.checksum)
            }
        }
        let other = try make(threeVoters) { machine, _ in _ = try machine.apply([Entry(3, .configuration(threeVoters))])
        }
        let another = try make(threeVoters) { machine, _ in
            _ = try machine.apply([Entry(3, .configuration(Configuration(voters: [NodeID(1)])))])
        }
        expectEqual(other.position, another.position)
        expectComparison(other.checksum, !=, another.checksum)
    }

    @Test func theChecksumOfAKnownPartitionHasNotChanged() throws {
        let machine = try open(EngineFixture(.memory).engine)
        try machine.run(put("a", "1"), put("bc", "23"))
        // From another program's CRC32C over the bytes that the format describes.
        try expectEqual(machine.checksum().checksum, 0x4BBD_D833)
    }
}

@Suite struct DestroyTests {
    @Test(arguments: EngineKind.allCases)
    func nothingIsLeftOfAPartitionAndItsNeighboursStay(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        let neighbours = [partition.rawValue - 1, partition.rawValue + 1].map { PartitionID($0) }
        for neighbour in neighbours { try open(fixture.engine, neighbour).run(put("n", "1")) }
        try fixture.engine.put([Pair([1], [1]), Pair([3], [3])])
        let before = try fixture.engine.contents()
        try open(fixture.engine).run(put("a", "1"), put("b", "2"))
        for _ in 0..<2 {
            try StateMachine.destroy(partition, in: fixture.engine)
            try expectEqual(fixture.engine.contents(), before)
            let fresh = try open(fixture.engine)
            expectEqual(fresh.state.position, .origin)
            try expectEqual(fresh.flushedIndex(), .zero)
            try expectEqual(
                fresh.apply([try Entry(1, command(1, compare("a", nil, set: "1")))]).first?.commandOutcome,
                .applied
            )
        }
        try StateMachine.destroy(partition, in: fixture.engine)
        try fixture.crash()
        try expectEqual(fixture.engine.contents(), before)
    }

    @Test(arguments: EngineKind.allCases)
    func aReplicaThatIsMadeLaterNeverTakesTheFlushedIndexOfAnEarlierOne(kind: EngineKind) throws {
        let fixture = try EngineFixture(kind)
        try open(fixture.engine).run(put("a", "1"), put("a", "2"), put("a", "3"))
        try fixture.engine.flush()
        try StateMachine.destroy(partition, in: fixture.engine)
        let later = try open(fixture.engine)
        try later.run(put("b", "1"))
        try expectEqual(later.flushedIndex(), .zero)
        try fixture.crash()
        try expectEqual(open(fixture.engine).state.position, .origin)
    }
}
