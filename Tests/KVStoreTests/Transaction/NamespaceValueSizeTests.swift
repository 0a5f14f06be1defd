import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// The larger values of namespaces.
@Suite struct NamespaceValueSizeTests {
    private let largest = [UInt8](repeating: 7, count: TransactionLimits.largeValueBytes)

    @Test func onlyNamespacesHaveThem() throws {
        func validate(_ value: [UInt8], in space: UInt8) throws {
            try TransactionDraft(changes: [.init(key: [space, 1], .put(value))]).validate()
        }
        try validate(largest, in: KeySpace.namespaces)
        expectThrows(FieldError.self) { try validate(largest + [0], in: KeySpace.namespaces) }
        expectThrows(FieldError.self) { try validate(largest, in: KeySpace.operators) }
    }

    @Test func versionsAndIntentsSurviveASnapshot() throws {
        let fixture = try EngineFixture(.memory)
        let machine = try open(fixture.engine)
        let key = [UInt8](repeating: KeySpace.namespaces, count: TransactionLimits.keyBytes)
        let write = TransactionDraft(changes: [.init(key: key, .put(largest))])
        try machine.step(describe("\u{1}", "z", epoch: 0))
        for time: UInt64 in [1, 2] { try expectEqual(machine.step(once(at: time, write)), committed(time)) }
        try expectEqual(machine.step(prepare(9, primary: "zz", write)), .prepared)
        let copy = try open(fixture.open(beside: "copy"))
        try copy.install(try transfer(from: machine, to: copy))
        try expectEqual(machine.checksum(), copy.checksum())
    }

    @Test func theFullestPageFitsIntoAResponse() throws {
        let key = [UInt8](repeating: KeySpace.namespaces, count: TransactionLimits.keyBytes)
        let count = ScanLimit.mostEntries - 1
        let value = Array(largest.prefix(WireLimits.readBytes / count - 1))
        let small = EntryPage.Entry(key: [1], entry: StoredEntry(.bytes(value), version: Timestamp(1)))
        let last = EntryPage.Entry(key: key, entry: StoredEntry(.bytes(largest), version: Timestamp(1)))
        let page = EntryPage(entries: Array(repeating: small, count: count) + [last], next: key)
        let encoded = PartitionResponse.page(page).encoded
        expectComparison(encoded.count, <=, WireLimits.responseBytes)
        try expectEqual(PartitionResponse(encoded: encoded).encoded, encoded)
    }
}
