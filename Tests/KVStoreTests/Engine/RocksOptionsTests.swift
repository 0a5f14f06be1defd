import KVStore
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite struct RocksOptionsTests {
    @Test(
        arguments: [
            ("directory", { @Sendable in $0.directory = "" }),
            ("directory", { @Sendable in $0.directory = "a\0b" }),
            ("writeBufferBytes", { @Sendable in $0.writeBufferBytes = 0 }),
            ("writeBufferCount", { @Sendable in $0.writeBufferCount = 1 }),
            ("blockCacheBytes", { @Sendable in $0.blockCacheBytes = -1 }),
            ("blockBytes", { @Sendable in $0.blockBytes = 2 << 20 }),
            ("bloomBitsPerKey", { @Sendable in $0.bloomBitsPerKey = 0 }),
            ("tableFileBytes", { @Sendable in $0.tableFileBytes = .max }),
            ("openFiles", { @Sendable in $0.openFiles = 3 }),
            ("backgroundJobs", { @Sendable in $0.backgroundJobs = 1000 }),
        ] as [(String, @Sendable (inout RocksOptions) -> Void)]
    )
    func aBadOptionIsRefusedByNameWithItsRule(field: String, spoil: @Sendable (inout RocksOptions) -> Void) throws {
        var options = RocksOptions(directory: "/nowhere/at/all")
        spoil(&options)
        let error = try require(expectThrows(EngineError.self) { try RocksEngine(options) })
        guard case .invalidOption(let named, let rule) = error else {
            Issue.record("refused with \(error)")
            return
        }
        expectEqual(named, field)
        expectPrefix(rule, "must ")
    }

    @Test func aDirectoryWhoseParentIsMissingIsAnErrorOfTheDisk() throws {
        let error = try require(
            expectThrows(EngineError.self) {
                try RocksEngine(RocksOptions(directory: "/nowhere/at/all"))
            }
        )
        guard case .inputOutput = error else {
            Issue.record("refused with \(error)")
            return
        }
    }
}
