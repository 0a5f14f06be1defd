import BackupFormat
import Synchronization
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct IncrementalBackupTests {
    /// Makes a backup, checks it against the cluster, and returns the number of pages of all keys that it has read.
    private func create(_ name: String, base: String?, _ fixture: ContinuousBackupFixture) async throws -> Int {
        func chain(_ name: String) throws -> BackupChain {
            try BackupChain(FolderStorage("\(fixture.root)/\(name)"), key: nil) { FolderStorage($0) }
        }
        fixture.cluster.state.withLock { $0.pagesRead = 0 }
        let storage = FolderStorage("\(fixture.root)/\(name)")
        var writer = BackupWriter(source: fixture.cluster, storage: storage, base: try base.map(chain), key: nil)
        writer.limits = FileCutter.Limits(bytes: 150, keys: 7)
        let manifest = try await writer.run()
        var reader = ChainReader(try chain(name).verified())
        var rows: [BackupRow] = []
        while let row = try reader.next() { rows.append(row) }
        expectEqual(rows, fixture.cluster.rows(at: UInt64(manifest.timestamp) ?? 0), "\(name)")
        return fixture.cluster.state.withLock { $0.pagesRead }
    }

    @Test func onlyTheChangesAreRead() async throws {
        let fixture = try ContinuousBackupFixture()
        try await expectComparison(create("0", base: nil, fixture), >, 0)
        for (number, writes) in [5, 0, 200, 30].enumerated() {
            fixture.cluster.write(writes)
            try await expectEqual(create("\(number + 1)", base: "\(number)", fixture), 0)
        }
    }

    @Test func expiredChangesAreFoundByComparison() async throws {
        let fixture = try ContinuousBackupFixture()
        _ = try await create("base", base: nil, fixture)
        fixture.cluster.write(40)
        fixture.cluster.state.withLock { $0.safePoint = $0.now }
        try await expectComparison(create("next", base: "base", fixture), >, 0)
    }

    @Test func writesThatTheClusterHasLostAreRemoved() async throws {
        let fixture = try ContinuousBackupFixture()
        let image = fixture.cluster.state.withLock { $0 }
        fixture.cluster.write(40)
        _ = try await create("base", base: nil, fixture)
        fixture.cluster.state.withLock { $0 = image }
        fixture.cluster.advance(seconds: 60)
        try await expectComparison(create("next", base: "base", fixture), >, 0)
    }
}
