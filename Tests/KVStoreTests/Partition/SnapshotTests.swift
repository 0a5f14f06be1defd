import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Snapshots: a transfer.
@Suite struct SnapshotTests {
    /// A replica with data of all kinds: small and large, compressible and not.
    static func source(_ kind: EngineKind, entries: Int = 60) throws -> StateMachine {
        let machine = try open(EngineFixture(kind).engine)
        var random = SplitMix(seed: 11)
        _ = try machine.apply([Entry(1, .configuration(Configuration(voters: [NodeID(1), NodeID(8)])))])
        for number in 0..<entries {
            let noise = (0..<Int.random(in: 0...300, using: &random)).map { _ in
                UInt8.random(in: 0...255, using: &random)
            }
            let value = number % 2 == 0 ? noise : [UInt8](repeating: 5, count: 400)
            try machine.run(.put(key: bytes("key \(1_000 + number)")[...], value: value[...]))
        }
        return machine
    }

    @Test(arguments: EngineKind.allCases, EngineKind.allCases)
    func everythingArrivesAndNothingOfTheOldDataStays(from: EngineKind, to: EngineKind) throws {
        let source = try Self.source(from)
        let fixture = try EngineFixture(to)
        let engine = FailingEngine(fixture.engine)
        let neighbour = try open(engine, PartitionID(partition.rawValue + 1))
        try neighbour.run(put("n", "1"))
        let machine = try StateMachine(partition, in: engine, initial: Configuration(voters: []))
        try machine.run(put("", "old"), put("key 1003x", "old"), put("zzz", "old"), put("key 1003", "old"))
        let receiver = try transfer(from: source, to: machine)
        expectEqual(receiver.metadata, source.state.metadata)
        try expectEqual(machine.text("zzz"), "old")
        try machine.install(receiver)
        expectEqual(engine.ingestions, 1)
        try expectEqual(machine.contents(), source.contents())
        expectEqual(machine.state, source.state)
        try expectEqual(machine.checksum(), source.checksum())
        try expectEqual(machine.flushedIndex(), source.state.position.index)
        try expectEqual(neighbour.contents(), [Pair("n", "1")])
        try expectEqual(open(engine).state, source.state)
        let next = try Entry(source.state.position.index.rawValue + 1, command(7, mintedAt: 3, put("a", "1")))
        try expectEqual(machine.apply([next]), source.apply([next]))
        try expectEqual(machine.checksum(), source.checksum())
    }

    @Test(arguments: EngineKind.allCases)
    func aSnapshotIsUnaffectedByLaterWrites(kind: EngineKind) throws {
        let source = try Self.source(kind)
        let checksum = try source.checksum()
        let writer = try source.makeSnapshot(chunkBytes: 1_000)
        let machine = try open(EngineFixture(.memory).engine)
        let receiver = machine.receiveSnapshot()
        while let chunk = try writer.nextChunk() {
            try receiver.receive(chunk)
            try source.run(put("key \(writer.nextNumber)", "changed"), delete(from: "key 1000", upTo: "key 1050"))
        }
        try machine.install(receiver)
        try expectEqual(machine.checksum(), checksum)
    }

    @Test(arguments: [1, 100, 1_000, 100_000])
    func chunksKeepToTheirSizeTheSameFromEveryKindOfEngine(chunkBytes: Int) throws {
        let memory = try chunks(of: try Self.source(.memory), chunkBytes: chunkBytes)
        let rocks = try chunks(of: try Self.source(.rocks), chunkBytes: chunkBytes)
        expectEqual(memory, rocks)
        expectAll(memory) { $0.count <= SnapshotChunk.headerBytes + max(chunkBytes, 450) }
        let compressed = memory.filter { $0[2] == 1 }
        expect(chunkBytes < 1_000 || !compressed.isEmpty)
    }

    @Test(arguments: EngineKind.allCases)
    func theLargestEntriesFit(kind: EngineKind) throws {
        let source = try open(EngineFixture(kind).engine)
        var random = SplitMix(seed: 3)
        let value = random.bytes(CommandLimits.valueBytes)
        let key = [UInt8](repeating: 0xFF, count: CommandLimits.keyBytes)
        try source.run(.put(key: key[...], value: value[...]), put("a", "1"))
        let machine = try open(EngineFixture(kind).engine)
        try machine.install(try transfer(from: source, to: machine, chunkBytes: SnapshotLimits.chunkBytes))
        try expectEqual(machine.checksum(), source.checksum())
    }

    @Test(arguments: EngineKind.allCases)
    func anEmptyPartitionCanBeSent(kind: EngineKind) throws {
        let source = try open(EngineFixture(kind).engine)
        _ = try source.apply([Entry(1)])
        let machine = try open(EngineFixture(kind).engine)
        try machine.install(try transfer(from: source, to: machine))
        try expectEqual(machine.checksum(), source.checksum())
    }

    @Test(arguments: EngineKind.allCases)
    func anInterruptedTransferResumesAtAnyRequestedChunk(kind: EngineKind) throws {
        let source = try Self.source(kind, entries: 120)
        let all = try chunks(of: source, chunkBytes: 200)
        expectComparison(all.count, >, SnapshotWriter.bookmarkCount + 2)
        let writer = try source.makeSnapshot(chunkBytes: 200)
        let machine = try open(EngineFixture(kind).engine)
        let receiver = machine.receiveSnapshot()
        var random = SplitMix(seed: 5)
        while !receiver.isComplete {
            // Some chunks are made, only some of those arrive, then the connection breaks.
            try expectEqual(writer.seek(to: receiver.wanted), .reached)
            let made = Int.random(in: 1...90, using: &random)
            let arriving = Int.random(in: 0...min(made, 20), using: &random)
            for number in 0..<made {
                let place = Int(writer.nextNumber)
                guard let chunk = try writer.nextChunk() else { break }
                expectEqual(chunk, all[place])
                if number < arriving { try receiver.receive(chunk) }
            }
        }
        for number in all.indices.reversed() {
            try expectEqual(writer.seek(to: UInt64(number)), .reached)
            try expectEqual(writer.nextChunk(), all[number])
        }
        try expectEqual(writer.seek(to: UInt64(all.count)), .behindEnd)
        try machine.install(receiver)
        try expectEqual(machine.checksum(), source.checksum())
    }

    @Test(arguments: EngineKind.allCases)
    func aSecondWriterResumesAtTheFirstOnesPositionAFewChunksAtATime(kind: EngineKind) throws {
        let source = try Self.source(kind, entries: 120)
        let all = try chunks(of: source, chunkBytes: 200)
        for wanted in [1, 7, 40, all.count - 1] {
            let writer = try source.makeSnapshot(chunkBytes: 200)
            try expectEqual(writer.nextChunk(), all[0])
            var turns = 1
            while try writer.seek(to: UInt64(wanted), making: 5) == .onTheWay { turns += 1 }
            expectEqual(turns, max(1, (wanted + 3) / 5))
            try expectEqual(writer.nextChunk(), all[wanted])
        }
        let writer = try source.makeSnapshot(chunkBytes: 200)
        try expectEqual(writer.seek(to: UInt64(all.count + 3)), .behindEnd)
        try expectEqual(writer.seek(to: 0), .reached)
        try expectEqual(writer.nextChunk(), all[0])
    }

    @Test func anotherReplicaAtTheSamePositionCanResumeTheTransfer() throws {
        let all = [try Self.source(.memory), try Self.source(.rocks)].map { try? chunks(of: $0, chunkBytes: 500) }
        let machine = try open(EngineFixture(.rocks).engine)
        let receiver = machine.receiveSnapshot()
        for number in 0..<(all[0]?.count ?? 0) { try receiver.receive(try require(all[number % 2])[number]) }
        try machine.install(receiver)
        try expectEqual(machine.checksum(), Self.source(.memory).checksum())
    }

    @Test(arguments: EngineKind.allCases)
    func onlyACompleteSnapshotIsInstalledAndOnlyOnce(kind: EngineKind) throws {
        let source = try Self.source(kind)
        let machine = try open(EngineFixture(kind).engine)
        let partial = machine.receiveSnapshot()
        for chunk in try chunks(of: source, chunkBytes: 1_000).dropLast() {
            expectThrows(StateMachineError.snapshotIncomplete) { try machine.install(partial) }
            try partial.receive(chunk)
        }
        expectThrows(StateMachineError.snapshotIncomplete) { try machine.install(partial) }
        let complete = try transfer(from: source, to: machine)
        let foreign = try open(try EngineFixture(kind).engine, PartitionID(3))
        expectThrows(StateMachineError.snapshotIncomplete) { try foreign.install(complete) }
        try machine.install(complete)
        expectThrows(StateMachineError.snapshotIncomplete) { try machine.install(complete) }
        try machine.run(put("x", "1"))
        let behind = try transfer(from: source, to: machine)
        expectThrows(
            StateMachineError.snapshotBehind(applied: machine.state.position, snapshot: source.state.position)
        ) {
            try machine.install(behind)
        }
    }

    @Test func anEngineErrorEndsTheReceiverAndKeepsTheData() throws {
        let source = try Self.source(.memory)
        let engine = FailingEngine(try EngineFixture(.memory).engine)
        let machine = try open(engine)
        try machine.run(put("old", "1"))
        let receiver = machine.receiveSnapshot()
        let first = try require(try chunks(of: source, chunkBytes: 1_000).first)
        engine.failure = .noSpace("full")
        expectThrows(SnapshotError.engine(.noSpace("full"))) { try receiver.receive(first) }
        expectThrows(SnapshotError.finished) { try receiver.receive(first) }
        engine.failure = nil
        let complete = try transfer(from: source, to: machine)
        engine.failure = .noSpace("full")
        expectThrows(StateMachineError.engine(.noSpace("full"))) { try machine.install(complete) }
        try expectEqual(machine.contents(), [Pair("old", "1")])
    }
}
