import TestAssertions
import Testing

@testable import KVStore

@Suite struct PartialReadTests {
    private static let range = KeyRange([KeySpace.namespaces], [KeySpace.domain + 1])

    /// The values exceed the budget of a read on the loop, and the last key is in another partition.
    @Test func valuesStayAtTheirPartition() throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        let keys = (0..<6).map { [KeySpace.namespaces, $0] } + [[KeySpace.domain, 0xFF]]
        let value = [UInt8](repeating: 7, count: 900_000)
        try cluster.run {
            for key in keys { _ = try await database.transact { $0.put(value, at: key) } }
            let snapshot = try await database.snapshot()
            _ = try await database.transact { $0.delete(keys[1]) }
            let before = cluster.responseBytes

            let entries = try await snapshot.get(keys, valueBytes: 2)
            expectEqual(entries.count { $0?.content == .bytes([7, 7]) && $0?.storedBytes == value.count }, keys.count)
            let size = try await snapshot.size(of: Self.range)
            expectEqual([size.keys, size.keyBytes, size.valueBytes], [7, 14, 7 * value.count])
            let page = try await snapshot.scan(Self.range, ScanLimit(entries: 9, valueBytes: 2, isReversed: true))
            expect(entries.reversed().starts(with: page.entries.map(\.entry)))
            expectEqual(page.entries.count, keys.count)
            expectComparison(cluster.responseBytes - before, <, 2_000)
        }
    }

    @Test func oneScanPassesMoreDeletedKeysThanTheLoopMay() throws {
        let cluster = try MeteredCluster { $0.transactions.loopScanEntries = 20 }
        let database = Database(cluster)
        let keys = (0...250).map { [KeySpace.namespaces, $0] }
        try cluster.run {
            _ = try await database.transact { for key in keys { $0.put([1], at: key) } }
            _ = try await database.transact { for key in keys.dropLast() { $0.delete(key) } }
            await cluster.sleep(.milliseconds(200))
            for rows in [250..<300, 1..<10] {
                let snapshot = try await database.snapshot()
                let before = cluster.rowsRead
                try await expectEqual(snapshot.scan(Self.range, limit: 1).entries.map(\.key), [keys[250]])
                expectContains(rows, cluster.rowsRead - before)
            }
        }
    }

    @Test func moreLongScansThanMayWaitGetFullPages() throws {
        let cluster = try MeteredCluster { $0.transactions.loopScanEntries = 1 }
        let database = Database(cluster)
        try cluster.run {
            _ = try await database.transact {
                for last in 0..<5 as Range<UInt8> { $0.put([1], at: [KeySpace.namespaces, last]) }
            }
            let pages = try await database.snapshot().scan(Array(repeating: Self.range, count: 100), limit: 9)
            expectEqual(pages.count { $0.entries.count == 5 }, 100)
        }
    }

    @Test(arguments: [false, true])
    func aTransactionConflictsOnWhatItHasReadInPart(isCount: Bool) throws {
        let cluster = try MeteredCluster()
        let database = Database(cluster)
        let key = [KeySpace.namespaces, 1]
        let own = [KeySpace.namespaces, 2]
        try cluster.run {
            _ = try await database.transact { for each in [key, own] { $0.put([1, 2], at: each) } }
            var sizes: [Int] = []
            _ = try await database.transact { transaction in
                transaction.put([1], at: own)
                if isCount {
                    sizes.append(try await transaction.size(of: Self.range).valueBytes)
                } else {
                    let entries = try await transaction.get([key, own], valueBytes: 0)
                    sizes.append(entries.reduce(0) { $0 + ($1?.storedBytes ?? 0) })
                }
                if sizes.count == 1 {
                    _ = try await database.transact { $0.put([1, 2, 3], at: key) }
                } else {
                    try await expectEqual(transaction.bytes(key), [1, 2, 3])
                }
            }
            expectEqual(sizes, [3, 4])
        }
    }
}
