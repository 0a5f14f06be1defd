import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Transaction steps: encoding.
@Suite struct TransactionEncodingTests {
    static let draft = TransactionDraft(
        start: Timestamp(0x0102),
        reads: [[1], [2, 0]],
        ranges: [KeyRange([3], [4])],
        checks: [.init(key: [5], .exists), .init(key: [6], .isAbsent), .init(key: [7], .hasVersion(Timestamp(9)))],
        changes: [
            .init(key: [8], .put([1, 2])), .init(key: [9], .insert([])), .init(key: [10], .delete),
            .init(key: [11], .add(.init(-1, floor: 0))), .init(key: [12], .add(.init(2, ceiling: 3))),
        ]
    )
    static let draftBytes: [UInt8] =
        [1, 2, 1, 0, 0, 0, 0, 0, 0] + [2, 1, 1, 2, 2, 0] + [1, 1, 3, 1, 4]
        + [3, 1, 5, 1, 1, 6, 2, 1, 7, 3, 9, 0, 0, 0, 0, 0, 0, 0]
        + [5, 1, 8, 1, 2, 1, 2, 1, 9, 2, 0, 1, 10, 3]
        + [1, 11, 4, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 1, 0, 0, 0, 0, 0, 0, 0, 0]
        + [1, 12, 4, 2, 0, 0, 0, 0, 0, 0, 0, 2, 3, 0, 0, 0, 0, 0, 0, 0]

    static let id = TransactionID(0x0100_0000_0000_0000_0000_0000_0000_0002)
    static let idBytes: [UInt8] = [2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]

    static func time(_ byte: UInt8) -> [UInt8] { [byte, 0, 0, 0, 0, 0, 0, 0] }

    static let samples: [(step: TransactionCommand, bytes: [UInt8])] = [
        (
            .commitOnce(
                OneRoundCommit(
                    epoch: 300,
                    term: Term(4),
                    timestamp: Timestamp(5),
                    deadline: Timestamp(6),
                    draft: draft
                )
            ), [1, 0xAC, 2, 4] + time(5) + time(6) + draftBytes
        ),
        (
            .prepare(
                TransactionPrepare(
                    epoch: 1,
                    id: id,
                    age: TransactionAge(milliseconds: 300, tieBreak: 2),
                    step: 3,
                    primary: [4, 5],
                    floor: Timestamp(6),
                    expires: Timestamp(7),
                    deadline: Timestamp(8),
                    draft: TransactionDraft()
                )
            ),
            [2, 1] + idBytes + [0xAC, 2, 2, 3, 2, 4, 5] + time(6) + time(7) + time(8) + [0, 0, 0, 0, 0]
        ),
        (
            .commit(
                TransactionCommit(
                    epoch: 1,
                    id: id,
                    primary: [4],
                    timestamp: Timestamp(5),
                    participants: [[6], [7, 8]]
                )
            ), [3, 1] + idBytes + [1, 4] + time(5) + [2, 1, 6, 2, 7, 8]
        ),
        (.resolve(id, anchor: [4], .committed(Timestamp(5))), [4] + idBytes + [1, 4, 1] + time(5)),
        (.resolve(id, anchor: [4], .rolledBack), [4] + idBytes + [1, 4, 0]),
        (.decide(id, primary: [4], now: Timestamp(5), mustEnd: true), [5] + idBytes + [1, 4] + time(5) + [1]),
        (.settle(id, primary: [4]), [6] + idBytes + [1, 4]),
        (
            .collect(safePoint: Timestamp(1), records: Timestamp(2), from: [4, 0, 1], limit: 5),
            [7] + time(1) + time(2) + [3, 4, 0, 1, 5]
        ),
        (.reserveTimestamps(below: Timestamp(1)), [8] + time(1)),
        (
            .describe(PartitionDescriptor(id: PartitionID(300), range: KeyRange([], [4]), epoch: 5)),
            [9, 0xAC, 2, 5, 0, 1, 4]
        ),
        (
            once(at: 5, term: 4, deadline: 6, KVStoreHarness.draft(.put("a", "1"), .put("a", "2")).shared),
            [1, 0, 4] + time(5) + time(6) + [21, 0, 0, 0, 0, 2, 1, 0x61, 1, 1, 0x31, 1, 0x61, 1, 1, 0x32]
        ),
    ]

    private static func command(_ step: TransactionCommand) -> Command {
        Command(id: CommandID(0x0102), mintedAt: LogIndex(300), transaction: step)
    }

    private static let head: [UInt8] = [2, 2, 1] + [UInt8](repeating: 0, count: 14) + [0xAC, 2]

    @Test(arguments: samples.indices)
    func theFormatHasNotChanged(number: Int) throws {
        let (step, bytes) = Self.samples[number]
        try expectEqual(Self.command(step).encoded(), Self.head + bytes)
        try expectEqual(Command(encoded: Self.head + bytes), Self.command(step))
        try expectEqual(Command(encoded: Self.head + bytes + [9, 1, 0]), Self.command(step))
    }

    @Test(arguments: samples.indices)
    func noInputCrashesTheDecoderAndDecodedValuesReEncodeIdentically(number: Int) throws {
        let bytes = Self.head + Self.samples[number].bytes
        forEachMutation(of: bytes, seed: UInt64(number)) { bytes in
            guard let command = try? Command(encoded: bytes) else { return }
            let written = try? command.encoded()
            expectEqual(written.map { bytes.starts(with: $0) }, true, "\(bytes)")
        }
    }

    @Test func aDraftSaysWhichKeysAreNew() throws {
        let draft = TransactionDraft(changes: [
            .init(key: [8], .insert([7]), isNew: true), .init(key: [9], .insert([])),
        ])
        var bytes: [UInt8] = []
        try draft.encode(into: &bytes)
        expectEqual(bytes, [0, 0, 0, 0, 2, 1, 8, 5, 1, 7, 1, 9, 2, 0])
        var reader = FieldReader(bytes)
        try expectEqual(TransactionDraft(from: &reader), draft)
    }

    @Test func aDraftIsValidatedOnArrivalAndLoggedWithItsOriginalBytes() throws {
        func sent(_ draft: TransactionDraft) throws -> OneRoundDraft? {
            let age = TransactionAge(milliseconds: 1, tieBreak: 2)
            let request = OneRoundRequest(
                id: Self.id,
                age: age,
                mintedAt: LogIndex(3),
                epoch: 300,
                deadline: Timestamp(6),
                draft: draft
            )
            let bytes = try PartitionRequest.commitOnce(request).encoded()
            guard case .commitOnce(let received) = try PartitionRequest(encoded: bytes) else { return nil }
            return received.draft
        }
        let draft = try require(try sent(Self.draft))
        let commit = OneRoundCommit(epoch: 300, term: Term(4), timestamp: Timestamp(5), deadline: Timestamp(6), draft)
        try expectEqual(Self.command(.commitOnce(commit)).encoded(), Self.head + Self.samples[0].bytes)
        expectEqual(Claims(of: draft.parts), Claims(of: Self.draft))
        try expectEqual(sent(Self.draft), draft)
        expectEqual(
            field { try sent(TransactionDraft(changes: [.init(key: [1], .delete), .init(key: [1], .delete)])) },
            "changes"
        )
        let long = [UInt8](repeating: 1, count: TransactionLimits.valueBytes)
        let changes = (1...4 as ClosedRange<UInt8>).map { TransactionDraft.Change(key: [$0], .put(long)) }
        expectEqual(field { try sent(TransactionDraft(changes: changes)) }, "transaction")
    }

    @Test func limitsApplyToEncodingAndDecoding() throws {
        func encode(_ step: TransactionCommand) throws { _ = try Self.command(step).encoded() }
        let long = [UInt8](repeating: 1, count: TransactionLimits.keyBytes + 1)
        expectEqual(field { try encode(.settle(Self.id, primary: [])) }, "primary")
        expectEqual(field { try encode(.settle(Self.id, primary: long)) }, "primary")
        expectEqual(field { try encode(.resolve(Self.id, anchor: long, .rolledBack)) }, "anchor")
        expectEqual(field { try encode(.collect(safePoint: .zero, records: .zero, from: [], limit: 0)) }, "limit")
        expectEqual(field { try encode(.collect(safePoint: .zero, records: .zero, from: [4], limit: 1)) }, "position")
        let many = [[UInt8]](repeating: Array(long.dropLast()), count: 257)
        let commit = TransactionCommit(epoch: 0, id: Self.id, primary: [1], timestamp: .zero, participants: many)
        expectEqual(field { try encode(.commit(commit)) }, "participants")
        let twice = TransactionDraft(changes: [.init(key: [1], .delete), .init(key: [1], .delete)])
        let once = OneRoundCommit(epoch: 0, term: .zero, timestamp: .zero, deadline: .zero, draft: twice)
        expectEqual(field { try encode(.commitOnce(once)) }, "changes")
        var bytes = Self.head + Self.samples[8].bytes
        bytes[Self.head.count] = 12
        expectEqual(field { try Command(encoded: bytes) }, "step")
    }

    static let outcomes: [(outcome: TransactionOutcome, bytes: [UInt8])] = [
        (.committed(Timestamp(5)), [1] + time(5)), (.prepared, [2]), (.rolledBack, [3]),
        (.pending(expires: Timestamp(5)), [4] + time(5)), (.refused(.checkFailed, key: [7]), [5, 1, 1, 7]),
        (.refused(.boundReached, key: [7]), [5, 2, 1, 7]), (.refused(.wrongType, key: [7]), [5, 3, 1, 7]),
        (.outdated(key: [7]), [6, 1, 7]),
        (
            .blocked(
                key: [7],
                by: IntentHolder(
                    id: id,
                    age: TransactionAge(milliseconds: 1, tieBreak: 2),
                    primary: [3],
                    expires: Timestamp(4)
                )
            ), [7, 1, 7] + idBytes + [1, 2, 1, 3] + time(4)
        ),
        (.wrongTerm, [8]), (.tooLate, [9]), (.tooOld, [10]), (.wrongPartition(epoch: 300), [11, 0xAC, 2]),
        (.done, [12]), (.needsNewerTimestamp(key: [7]), [13, 1, 7]),
    ]

    @Test(arguments: 0..<15)
    func outcomesKeepTheirFormatAndNoInputCrashesTheDecoder(number: Int) throws {
        let (outcome, bytes) = Self.outcomes[number]
        var written: [UInt8] = []
        outcome.encode(into: &written)
        expectEqual(written, bytes)
        var reader = FieldReader(bytes)
        try expectEqual(TransactionOutcome(from: &reader), outcome)
        expectEqual(reader.remaining, 0)
        let remembered = RememberedCommand(id: CommandID(1), index: LogIndex(300), outcome: .transaction(outcome))
        try expectEqual(RememberedCommand(encoded: remembered.encoded[...]), remembered)
        expectEqual(remembered.encoded.suffix(bytes.count + 2), [0x81, 0x40] + bytes)
        forEachMutation(of: remembered.encoded, seed: UInt64(number)) { bytes in
            guard let command = try? RememberedCommand(encoded: bytes[...]) else { return }
            expectEqual((try? RememberedCommand(encoded: command.encoded[...])), command)
        }
    }
}
