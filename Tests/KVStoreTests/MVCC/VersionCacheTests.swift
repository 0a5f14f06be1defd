import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

@Suite struct VersionCacheTests {
    private static let partition = PartitionID(3)

    /// A version whose row has the given size.
    private func row(_ timestamp: UInt64, bytes: Int = 20) -> LatestVersion {
        let value = [UInt8](repeating: 7, count: bytes - CurrentVersion.headerBytes)
        return LatestVersion(value[...], Timestamp(timestamp))
    }

    /// The cached version of a key.
    private func found(_ cache: VersionCache, _ key: UInt8, in partition: PartitionID = partition) -> UInt64? {
        cache.latest(of: [key], in: partition)?.version.timestamp.rawValue
    }

    @Test func theLatestRecordedVersionIsCachedPerPartition() {
        let cache = VersionCache()
        expectNil(found(cache, 1))
        cache.set(row(1), of: [1], in: Self.partition)
        cache.set(row(2), of: [2], in: Self.partition)
        cache.forget([2], in: Self.partition)
        expectEqual(found(cache, 1), 1)
        expectNil(found(cache, 2))
        expectNil(found(cache, 1, in: PartitionID(4)))
        cache.set(row(9), of: [1], in: Self.partition)
        cache.set(row(8), of: [2], in: Self.partition)
        expectEqual(found(cache, 1), 9)
        expectEqual(found(cache, 2), 8)
        cache.removeAll()
        expectNil(found(cache, 1))
    }

    @Test func eachOfManyKeysHasItsOwnEntryEvenWithACommonPrefix() {
        let cache = VersionCache()
        let keys = (0..<2_000).map { [UInt8](repeating: UInt8($0 & 1), count: $0 / 2 + 1) }
        for (number, key) in keys.enumerated() { cache.set(row(UInt64(number)), of: key[...], in: Self.partition) }
        for (number, key) in keys.enumerated() {
            expectEqual(cache.latest(of: key[...], in: Self.partition), row(UInt64(number)))
        }
    }

    @Test func absentKeysAreNotCached() throws {
        let fixture = try EngineFixture(.memory)
        let cache = VersionCache()
        let keys = PartitionKeys(Self.partition)
        try expectNil(cache.read([1], keys, from: fixture.engine))
        var batch = WriteBatch()
        batch.put(keys.current([1]), row(5).row)
        try fixture.engine.write(batch)
        try expectEqual(cache.read([1], keys, from: fixture.engine), row(5))
        expectEqual(cache.latest(of: [1], in: Self.partition), row(5))
    }

    @Test func ifALongRowsValueIsNotNeededOnlyItsVersionIsReadAndNothingIsCached() throws {
        let fixture = try EngineFixture(.memory)
        let cache = VersionCache()
        let keys = PartitionKeys(Self.partition)
        let long = row(5, bytes: VersionCache.maxRowBytes + 1)
        var batch = WriteBatch()
        batch.put(keys.current([1]), long.row)
        try fixture.engine.write(batch)
        try expectEqual(cache.read([1], whole: false, keys, from: fixture.engine), LatestVersion(long.version))
        expectNil(found(cache, 1))
        try expectEqual(cache.read([1], keys, from: fixture.engine), long)
        expectNil(found(cache, 1))
    }

    @Test func entriesInUseStayOthersAreEvictedAndStaleOnesNeverReturn() {
        let cache = VersionCache(limitBytes: 20_000)
        cache.set(row(1), of: [1], in: Self.partition)
        cache.set(row(2), of: [2], in: Self.partition)
        for round in 0..<1_000 {
            cache.set(row(3, bytes: 100), of: [3, UInt8(round & 255)], in: Self.partition)
            if round % 10 == 0 { expectEqual(found(cache, 1), 1) }
        }
        expectNil(found(cache, 2))
    }

    @Test func aLargeCacheKeepsTheMostRecentKeysInAllItsTablesWithinItsLimit() {
        let cache = VersionCache(limitBytes: 4 << 20)
        let keys = (0..<20_000).map { number in withUnsafeBytes(of: number) { Array($0)[...] } }
        func known() -> [ArraySlice<UInt8>] { keys.filter { cache.latest(of: $0, in: Self.partition) != nil } }
        for key in keys { cache.set(row(1, bytes: 1_000), of: key, in: Self.partition) }
        expectAll(keys.suffix(500)) { cache.latest(of: $0, in: Self.partition) != nil }
        expectComparison(known().count * 1_000, <=, 4 << 20)
        cache.removeAll()
        expectEmpty(known())
    }

    @Test(arguments: 1...8)
    func aLookUpReturnsTheLatestRecordedVersionFromEitherHalf(seed: Int) {
        var random = SplitMix(seed: UInt64(seed))
        let cache = VersionCache(limitBytes: 1 << Int.random(in: 15...17, using: &random))
        var noted: [UInt8: UInt64] = [:]
        var knownCount = 0
        for moment in 1...20_000 as ClosedRange<UInt64> {
            let key = UInt8.random(in: 0...255, using: &random)
            // This changes no result, whatever is cached.
            let uses = [key, key &+ 1].map { Footprint.Use([$0], .delete, isNew: false) }
            cache.prefetch(uses[...], in: Self.partition)
            switch Int.random(in: 0..<4, using: &random) {
            case 0:
                cache.forget([key], in: Self.partition)
                noted[key] = nil
            case 1:
                let bytes = Int.random(in: 20...200, using: &random)
                cache.set(row(moment, bytes: bytes), of: [key], in: Self.partition)
                noted[key] = moment
            default:
                guard let known = found(cache, key) else { continue }
                knownCount += 1
                if known != noted[key] { Issue.record("\(key) had \(known) before \(String(describing: noted[key]))") }
            }
        }
        expectComparison(knownCount, >, 500)
    }

    @Test func replacementRowsCountAgainstTheLimitLikeOtherRows() {
        let cache = VersionCache(limitBytes: 40_000)
        for key in 0..<100 as Range<UInt8> {
            cache.set(row(1), of: [key], in: Self.partition)
            cache.set(row(2, bytes: 4_000), of: [key], in: Self.partition)
        }
        expectComparison((0..<100 as Range<UInt8>).count { found(cache, $0) != nil }, <=, 12)
    }

    @Test func aLongRowIsNotCachedAndEvictsItsPreviousVersion() {
        let cache = VersionCache()
        cache.set(row(1), of: [1], in: Self.partition)
        cache.set(row(2, bytes: VersionCache.maxRowBytes + 1), of: [1], in: Self.partition)
        expectNil(found(cache, 1))
    }
}
