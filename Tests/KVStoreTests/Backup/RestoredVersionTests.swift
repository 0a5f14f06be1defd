import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct RestoredVersionTests {
    private static let value = [KeySpace.domain, 0x20, 0x00, 1]
    private static let counter = [KeySpace.domain, 0x20, 0x00, 2]
    private static let origin = Timestamp(30)

    private static func draft(versions: [UInt64] = [10, 20], origin: Timestamp = origin) -> TransactionDraft {
        var draft = TransactionDraft(changes: [.init(key: value, .insert([1])), .init(key: counter, .add(.init(-5)))])
        draft.origin = DraftOrigin(timestamp: origin, versions: versions.map { Timestamp($0) })
        return draft
    }

    @Test func restoredKeysKeepTheirVersionsAndCanBeSentAgain() throws {
        let started = try StartedCluster(partitions: 2)
        let expected = [
            StoredEntry(.bytes([1]), version: Timestamp(10)), StoredEntry(.counter(-5), version: Timestamp(20)),
        ]
        for node in 1...3 as ClosedRange<UInt64> {
            _ = try require(started.commit(Self.draft(), at: node)).get()
            try expectEqual(started.read([Self.value, Self.counter], at: Self.origin), expected)
        }
        expectEqual(
            started.commit(Self.draft(versions: [10, 21])),
            .failure(.refused(.checkFailed, key: Self.counter))
        )
        expectThrows(TransactionError.snapshotTooOld) { try started.read([Self.counter], at: Timestamp(19)) }

        let later = try started.committed([.init(key: Self.value, .delete), .init(key: Self.counter, .add(.init(7)))])
        try expectEqual(started.latest(Self.counter), StoredEntry(.counter(2), version: later))
        try expectEqual(started.read([Self.value, Self.counter], at: Self.origin), expected)
        expectEqual(started.commit(Self.draft()), .failure(.refused(.checkFailed, key: Self.value)))
    }

    @Test func aBackupFromTheFutureIsRefused() throws {
        let started = try StartedCluster(partitions: 2)
        let future = try started.timestamp().advanced(by: .seconds(60))
        expectEqual(started.commit(Self.draft(origin: future)), .failure(.refused(.checkFailed, key: Self.value)))
        try expectNil(started.latest(Self.value))
    }

    @Test(arguments: [[10], [10, 20, 30], [0, 20], [10, 31]] as [[UInt64]])
    func versionsThatDoNotFitTheDraftAreInvalid(versions: [UInt64]) {
        let draft = Self.draft(versions: versions)
        expectThrows(FieldError.self) { try draft.validate() }
        var bytes: [UInt8] = []
        draft.write(into: &bytes)
        var reader = FieldReader(bytes)
        expectThrows(FieldError.self) { try TransactionDraft(from: &reader) }
    }

    @Test func aChangedEncodingIsRejectedOrIsAnotherValidDraft() throws {
        var encoded: [UInt8] = []
        try Self.draft().encode(into: &encoded)
        var reader = FieldReader(encoded)
        try expectEqual(TransactionDraft(from: &reader), Self.draft())
        for index in encoded.indices {
            for bit in 0..<8 {
                var bytes = encoded
                bytes[index] ^= 1 << bit
                var reader = FieldReader(bytes)
                guard let draft = try? TransactionDraft(from: &reader) else { continue }
                expectComparison(draft, !=, Self.draft())
                try draft.validate()
            }
        }
    }
}
