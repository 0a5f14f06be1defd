import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// No single media fault silently loses an acknowledged record.
@Suite struct LogDamageTests {
    /// A small log of two segments, with replaced and compacted entries, and its true contents.
    private struct SampleLog {
        let disk: SimulatedDisk
        let truth: LogModel
        let names: [String]

        init(closed: Bool = false, settled: Bool = false) throws {
            let harness = LogHarness(seed: 4)
            harness.options = .tiny
            var records = RecordGenerator(seed: 11)
            records.groupCount = 3
            try harness.start()
            while (harness.log?.segmentCount ?? 0) < 2 || harness.log?.head?.nextSector ?? 0 < 8 {
                for _ in 0..<3 { try harness.append(records.next(for: harness.model)) }
                try harness.sync()
            }
            if closed { try harness.log?.close() }
            if settled { try harness.log?.settle() }
            disk = harness.disk
            truth = harness.model
            names = disk.fileNames(LogHarness.path)
            harness.kill()
        }

        func size(_ name: String) -> Int { disk.contents(LogHarness.path, name)?.count ?? 0 }

        /// The offset just after the last batch.
        var end: Int { ((disk.contents(LogHarness.path, newest)?.lastIndex { $0 != 0 } ?? 0) / 512 + 1) * 512 }

        var newest: String { names.filter { $0.hasSuffix(".segment") }.last ?? "" }
    }

    private enum Verdict: Equatable {
        case unharmed
        /// Damage was reported and every group is intact.
        case reportedHarmless
        /// Damage was reported, and each affected group knows where its log ended.
        case reportedExactly
        /// Damage was reported, and some group must be replaced.
        case reportedUnknown
        case refused
        case silentLoss(String)
    }

    /// Opens the damaged log and compares it with the model.
    private func examine(_ disk: SimulatedDisk, _ truth: LogModel) throws -> Verdict {
        let opened: (log: WriteAheadLog, recovery: LogRecovery)
        do {
            opened = try WriteAheadLog.open(in: disk.directory(LogHarness.path), options: .tiny)
        } catch {
            return .refused
        }
        let (log, recovery) = opened
        var verdict = recovery.damage.isEmpty ? Verdict.unharmed : .reportedHarmless
        for id in truth.groups.keys.sorted() {
            guard let truly = truth.groups[id] else { continue }
            guard let found = recovery.groups.first(where: { $0.group == id }) else {
                if !recovery.mayMissGroups { return .silentLoss("group \(id) is missing") }
                verdict = .reportedUnknown
                continue
            }
            var group = try LogModel.Group(found, log)
            expect(found.floor == nil || found.hardState.commit <= found.last.index)
            group.hardState.commit = found.writtenCommit
            if found.floor == nil {
                if group != truly { return .silentLoss("group \(id) differs and has no floor") }
                continue
            }
            if recovery.damage.isEmpty { return .silentLoss("group \(id) has a floor and no damage is reported") }
            if found.floor == .unknown {
                verdict = .reportedUnknown
                continue
            }
            guard found.floor == .position(truly.last), group.hardState == truly.hardState else {
                return .silentLoss("group \(id) has the wrong end or hard state")
            }
            if verdict != .reportedUnknown { verdict = .reportedExactly }
        }
        return verdict
    }

    private func count(_ verdicts: [Verdict], _ verdict: Verdict) -> Int { verdicts.count { $0 == verdict } }

    private func silent(_ verdicts: [Verdict]) -> [String] {
        verdicts.compactMap { if case .silentLoss(let detail) = $0 { detail } else { nil } }
    }

    @Test(arguments: [UInt8(0x01), 0x80, 0xFF], [false, true])
    func anyFlippedByteIsReportedWithTheTrueLogEnd(mask: UInt8, closed: Bool) throws {
        let sample = try SampleLog(closed: closed)
        // One mask for every byte; the others for some. The reserved zeros of the newest segment are all alike.
        let step = mask == 0x80 && !closed ? 1 : 29
        var verdicts: [Verdict] = []
        for name in sample.names {
            for offset in stride(from: 0, to: sample.size(name), by: step) {
                guard name != sample.newest || offset < sample.end + 600 || offset % 97 == 0 else { continue }
                let disk = sample.disk.copy(seed: 1)
                disk.corrupt(LogHarness.path, name, at: offset, mask: mask)
                let verdict = try examine(disk, sample.truth)
                if verdict == .reportedUnknown {
                    // The only offset that may have held a whole one-sector batch, unless the log was closed there.
                    expect(!closed)
                    expectEqual(name, sample.newest)
                    expectEqual(offset / 512, sample.end / 512)
                }
                verdicts.append(verdict)
            }
        }
        expectEqual(silent(verdicts), [])
        expectEqual(count(verdicts, .refused), 0)
        expectComparison(count(verdicts, .reportedExactly), >, verdicts.count / 10)
    }

    @Test func aFlippedByteInTheLastBatchIsNotATornTail() throws {
        for wiped in [false, true] {
            let sample = try SampleLog()
            // An empty manifest proves nothing, as after a power loss before it became durable.
            if wiped {
                sample.disk.shorten(LogHarness.path, sample.names.last { $0.hasSuffix("ledger") } ?? "", to: 512)
            }
            let contents = try require(sample.disk.contents(LogHarness.path, sample.newest))
            let lastUsed = try require(contents.lastIndex { $0 != 0 })
            let last = lastUsed / 512 * 512
            for offset in last..<last + 512 {
                let disk = sample.disk.copy(seed: 1)
                disk.corrupt(LogHarness.path, sample.newest, at: offset, mask: 0x10)
                let verdict = try examine(disk, sample.truth)
                expectEqual(verdict, wiped ? .reportedUnknown : .reportedExactly)
            }
        }
    }

    @Test func theNextBatchAttestsWithoutTheManifest() throws {
        let sample = try SampleLog()
        let name = try require(sample.names.last { $0.hasSuffix(".ledger") })
        let ledger = try require(sample.disk.contents(LogHarness.path, name))
        let rosterEnd = ledger.withUnsafeBytes { raw in
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: raw[512...]))
            _ = ManifestRecord.next(&reader, seed: ManifestRecord.seed(identity: 77, segment: 2))
            return 512 + reader.offset
        }
        sample.disk.shorten(LogHarness.path, name, to: rosterEnd)
        var exact = 0
        // All but the last batch, which may take up to three sectors.
        for offset in stride(from: 512, to: sample.end - 3 * 512, by: 17) {
            let disk = sample.disk.copy(seed: 1)
            disk.corrupt(LogHarness.path, sample.newest, at: offset, mask: 0x10)
            let verdict = try examine(disk, sample.truth)
            expect(verdict == .reportedExactly || verdict == .reportedHarmless)
            if verdict == .reportedExactly { exact += 1 }
        }
        expectComparison(exact, >, 10)
    }

    @Test func theManifestRevealsALostLastBatch() throws {
        let sample = try SampleLog()
        let contents = try require(sample.disk.contents(LogHarness.path, sample.newest))
        let last = try require(contents.lastIndex { $0 != 0 }) / 512 * 512
        sample.disk.overwrite(LogHarness.path, sample.newest, at: last, with: [UInt8](repeating: 0, count: 512))
        try expectEqual(examine(sample.disk, sample.truth), .reportedExactly)
    }

    @Test func aLostSegmentIsReportedOncePerLocation() throws {
        let sample = try SampleLog()
        for name in sample.names where name.hasPrefix("00000000000000000001.") {
            let zeros = [UInt8](repeating: 0, count: sample.size(name))
            sample.disk.overwrite(LogHarness.path, name, at: 0, with: zeros)
        }
        let opened = try WriteAheadLog.open(in: sample.disk.directory(LogHarness.path), options: .tiny)
        let damage = opened.recovery.damage
        expect(!damage.isEmpty)
        expectEqual(Set(damage).count, damage.count, "\(damage.map(\.description))")
    }

    @Test func truncationAtAnyOffsetIsReported() throws {
        for closed in [false, true] {
            let sample = try SampleLog(closed: closed)
            var verdicts: [Verdict] = []
            for name in sample.names {
                for size in stride(from: 0, to: sample.size(name), by: 61) {
                    let disk = sample.disk.copy(seed: 1)
                    disk.shorten(LogHarness.path, name, to: size)
                    verdicts.append(try examine(disk, sample.truth))
                }
            }
            expectEqual(silent(verdicts), [])
            expectEqual(count(verdicts, .refused), 0)
            if closed { expectEqual(count(verdicts, .reportedUnknown), 0) }
        }
    }

    @Test func aLostBlockOfTheCatalogLeavesTheOther() throws {
        let sample = try SampleLog()
        for block in [0, 4096] {
            let disk = sample.disk.copy(seed: 1)
            for offset in stride(from: block, to: block + 4096, by: 512) {
                disk.corrupt(LogHarness.path, "catalog", at: offset + 20, mask: 1)
            }
            let found = Catalog.find(in: try require(disk.contents(LogHarness.path, "catalog")))
            expectEqual(found.identity, 77)
            expect(!found.isIntact)
            try expectEqual(examine(disk, sample.truth), .reportedHarmless)
        }
    }

    @Test func aDeletedFileIsReported() throws {
        for closed in [false, true] {
            let sample = try SampleLog(closed: closed)
            for name in sample.names {
                let disk = sample.disk.copy(seed: 1)
                disk.delete(LogHarness.path, name)
                let verdict = try examine(disk, sample.truth)
                expectComparison(verdict, !=, .unharmed)
                expectComparison(verdict, !=, .refused)
                if !name.hasSuffix(".segment") { expectEqual(verdict, .reportedHarmless) }
                if name == sample.newest { expectEqual(verdict, closed ? .reportedExactly : .reportedUnknown) }
                if case .silentLoss(let detail) = verdict { Issue.record("\(name): \(detail)") }
                if closed { expectComparison(verdict, !=, .reportedUnknown) }
            }
            for name in sample.names { sample.disk.delete(LogHarness.path, name) }
            expectThrows(LogError.missing) {
                try WriteAheadLog.open(in: sample.disk.directory(LogHarness.path), options: .tiny)
            }
        }
    }

    @Test func swappedFilesAreReported() throws {
        let sample = try SampleLog()
        for (place, first) in sample.names.enumerated() {
            for second in sample.names[(place + 1)...] {
                let disk = sample.disk.copy(seed: 1)
                disk.swap(LogHarness.path, first, second)
                let verdict = try examine(disk, sample.truth)
                if case .silentLoss(let detail) = verdict { Issue.record("\(first) and \(second): \(detail)") }
                expectComparison(verdict, !=, .unharmed)
            }
        }
    }

    @Test func bytesFromAnotherSegmentOrOffsetAreNeverReadAsRecords() throws {
        let sample = try SampleLog(settled: true)
        let segments = sample.names.filter { $0.hasSuffix(".segment") }
        let old = try require(sample.disk.contents(LogHarness.path, segments[0]))
        let new = try require(sample.disk.contents(LogHarness.path, segments[1]))
        let free = try require(new.lastIndex { $0 != 0 }) / 512 + 1
        // After the tail: first a whole old segment, then a copy of the tail's own first batches.
        for stale in [Array(old.dropFirst(512)), Array(new[512..<512 * 4])] {
            let disk = sample.disk.copy(seed: 1)
            let freeBytes = new.count - free * 512
            disk.overwrite(LogHarness.path, segments[1], at: free * 512, with: Array(stale.prefix(freeBytes)))
            let verdict = try examine(disk, sample.truth)
            // Foreign bytes at the next batch's offset may have overwritten one, so they are reported but never
            // trusted.
            expectEqual(verdict, .reportedUnknown)
            let behind = sample.disk.copy(seed: 1)
            behind.overwrite(
                LogHarness.path,
                segments[1],
                at: (free + 1) * 512,
                with: Array(stale.prefix(freeBytes - 512))
            )
            try expectEqual(examine(behind, sample.truth), .reportedHarmless)
        }
    }

    @Test func anUnreadableSectorIsTreatedAsDamage() throws {
        let sample = try SampleLog()
        for name in sample.names {
            for offset in stride(from: 0, to: sample.size(name), by: 512) {
                let disk = sample.disk.copy(seed: 1)
                disk.makeUnreadable(LogHarness.path, name, at: offset)
                let verdict = try examine(disk, sample.truth)
                if case .silentLoss(let detail) = verdict { Issue.record("\(name) at \(offset): \(detail)") }
                expectComparison(verdict, !=, .refused)
            }
        }
    }

    @Test(arguments: 0..<40)
    func misdirectedAndPartialWritesAreReported(seed: UInt64) throws {
        let harness = LogHarness(seed: seed)
        var records = RecordGenerator(seed: seed)
        try harness.start()
        for step in 0..<30 {
            if step == 12 + Int(seed % 10) {
                if seed % 2 == 0 { harness.disk.misdirectNextWrite(bySectors: Int(seed % 5) + 1) }
                if seed % 2 == 1 { harness.disk.tearNextWrite() }
            }
            for _ in 0..<2 { try harness.append(records.next(for: harness.model)) }
            try harness.sync()
        }
        harness.kill()
        let verdict = try examine(harness.disk, harness.model)
        if case .silentLoss(let detail) = verdict { Issue.record("\(detail)") }
    }

    @Test(arguments: 0..<30)
    func aFloorLastsUntilTheReplicaIsRepaired(seed: UInt64) throws {
        let sample = try SampleLog()
        let disk = sample.disk.copy(seed: seed)
        var random = SeededGenerator(seed: seed)
        let offset = 512 * Int.random(in: 1..<12, using: &random)
        disk.corrupt(LogHarness.path, sample.names.first { $0.hasSuffix(".segment") } ?? "", at: offset, mask: 4)
        let path = LogHarness.path
        let (log, recovery) = try WriteAheadLog.open(in: disk.directory(path), options: .tiny)
        let hurt = recovery.groups.filter { $0.floor != nil }
        // The log stays usable. The surviving entries are durable together with the floors.
        let other = PartitionID(50)
        try log.append(.create(other))
        for group in hurt {
            let next = Entry(index: group.last.index.next, term: Term(1 << 20), payload: .noop)
            try log.append(.entries(group.group, [next]))
        }
        try log.sync()
        disk.losePower(.nothing)
        let (again, second) = try WriteAheadLog.open(in: disk.directory(path), options: .tiny)
        for group in hurt {
            let found = try require(second.groups.first { $0.group == group.group })
            expectEqual(found.floor, group.floor)
            expectEqual(found.last, LogPosition(term: Term(1 << 20), index: group.last.index.next))
            expectEqual(found.hardState, group.hardState)
            try again.append(.repaired(group.group))
        }
        expect(second.groups.contains { $0.group == other && $0.floor == nil })
        try again.sync()
        disk.losePower(.nothing)
        let (_, third) = try WriteAheadLog.open(in: disk.directory(path), options: .tiny)
        expectAll(third.groups) { $0.floor == nil }
    }

    @Test func recordsAfterALostReplacementAreNotJoinedToTheReplacedEntries() throws {
        let harness = LogHarness(seed: 1)
        harness.options = .tiny
        let group = PartitionID(1)
        func entries(_ range: ClosedRange<UInt64>, _ term: UInt64) -> LogRecord {
            .entries(group, range.map { Entry(index: LogIndex($0), term: Term(term), payload: .noop) })
        }
        try harness.start()
        try harness.append(.create(group))
        try harness.append(.hardState(group, HardState(term: Term(1), vote: nil, commit: LogIndex(4))))
        // One sector each: entries, their replacement, an unrelated record, the replacement's continuation.
        let other = LogRecord.create(PartitionID(2))
        for record in [entries(1...10, 1), entries(5...10, 2), other, entries(11...12, 2)] {
            try harness.append(record)
            try harness.sync()
        }
        while harness.log?.segmentCount == 1 {
            try harness.append(.hardState(PartitionID(2), HardState(term: Term(1), vote: nil, commit: .zero)))
            try harness.sync()
        }
        harness.kill()
        // The replacement, the batch that attests it and the manifest are lost.
        let names = harness.disk.fileNames(LogHarness.path)
        for sector in [3, 4] {
            harness.disk.corrupt(LogHarness.path, names[1], at: sector * 512 + 100, mask: 1)
        }
        harness.disk.shorten(LogHarness.path, names[0], to: 512)
        let (log, recovery) = try WriteAheadLog.open(in: harness.disk.directory(LogHarness.path), options: .tiny)
        let found = try require(recovery.groups.first)
        expectEqual(found.floor, .position(LogPosition(term: Term(2), index: LogIndex(12))))
        // It is unknown whether the remaining entries were replaced.
        expectEqual(found.last, LogPosition(term: Term(1), index: LogIndex(4)))
        expect(try log.read(group, from: LogIndex(1), maxBytes: 1000).allSatisfy { $0.term == Term(1) })
    }

    @Test func aRecordCorruptedAtRunTimeStopsTheLog() throws {
        let harness = LogHarness(seed: 1)
        let group = PartitionID(1)
        try harness.start()
        try harness.append(.create(group))
        try harness.append(.entries(group, [Entry(index: LogIndex(1), term: Term(1), payload: .command([1, 2, 3]))]))
        try harness.sync()
        let name = "00000000000000000001.segment"
        harness.disk.corrupt(LogHarness.path, name, at: 1024 + 40, mask: 1)
        let damage = LogDamage(kind: .batch, segment: 1, offset: 1024, groups: [group])
        expectThrows(LogError.damaged(damage)) { try harness.log?.read(group, from: LogIndex(1), maxBytes: 10) }
        expectThrows(LogError.damaged(damage)) { try harness.log?.sync() }
    }
}
