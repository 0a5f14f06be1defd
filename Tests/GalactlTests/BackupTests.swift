import BackupFormat
import Crypto
import Foundation
import GalaText
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct BackupTests {
    /// A cluster that keeps the rows of every timestamp that it has given out.
    private final class Source: BackupSource, @unchecked Sendable {
        var cluster = "old"
        var rows: [[UInt8]: BackupRow] = [:]
        var snapshots: [String: [BackupRow]] = [:]
        var pagesUntilFailure = Int.max
        var completed: [String] = []
        private var clock: UInt64 = 0

        var sorted: [BackupRow] { rows.values.sorted { $0.key.lexicographicallyPrecedes($1.key) } }

        func change(_ count: Int, _ random: inout Generator) {
            for _ in 0..<count {
                clock += 1
                let key: [UInt8] = [0x10] + "secret\(random.next() % 60)".utf8
                let content: BackupRow.Content? =
                    [nil, .counter(Int64(truncatingIfNeeded: random.next())), .bytes([]), .bytes(key[...])]
                    .randomElement(using: &random) ?? nil
                rows[key] = content.map { BackupRow(key: key[...], version: clock, $0) }
            }
        }

        func status() -> BackupStatus {
            clock += 1
            snapshots["\(clock)"] = sorted
            return BackupStatus(cluster: cluster, level: 8, timestamp: "\(clock)", time: "then")
        }

        func page(at timestamp: String, from key: [UInt8], upTo end: [UInt8]) throws -> BackupPage {
            pagesUntilFailure -= 1
            guard pagesUntilFailure >= 0 else { throw CancellationError() }
            guard let rest = snapshots[timestamp]?.drop(while: { $0.key.lexicographicallyPrecedes(key) }) else {
                throw SnapshotExpired()
            }
            var bytes = BackupPage.header(next: rest.dropFirst(5).first.map { Array($0.key) })
            for row in rest.prefix(5) { row.encode(into: &bytes) }
            return try BackupPage(bytes)
        }

        func changes(in range: BackupRange, after cursor: UInt64, through: UInt64) throws -> BackupChangesPage {
            throw SnapshotExpired()
        }

        func complete(_ timestamp: String, disk: String?) { completed.append(timestamp) }
    }

    private struct Generator: RandomNumberGenerator {
        var state: UInt64

        mutating func next() -> UInt64 {
            state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return state ^ state >> 29
        }
    }

    private final class BackupFixture {
        let root = FileManager.default.temporaryDirectory.path + "/gala-backup-\(UUID().uuidString)"
        let source = Source()
        var random = Generator(state: 1)
        var key: SymmetricKey?

        init(isEncrypted: Bool = false) {
            key = isEncrypted ? SymmetricKey(size: .bits256) : nil
            source.change(120, &random)
        }

        deinit { try? FileManager.default.removeItem(atPath: root) }

        func storage(_ name: String) -> FolderStorage { FolderStorage("\(root)/\(name)") }

        func chain(_ name: String) throws -> BackupChain {
            try BackupChain(storage(name), key: key) { FolderStorage($0) }
        }

        @discardableResult
        func create(_ name: String, base: String? = nil) async throws -> BackupManifest {
            var writer = BackupWriter(source: source, storage: storage(name), base: try base.map(chain), key: key)
            writer.limits = FileCutter.Limits(bytes: 150, keys: 12)
            return try await writer.run()
        }

        func rows(_ name: String) throws -> [BackupRow] {
            var reader = ChainReader(try chain(name).verified())
            var rows: [BackupRow] = []
            while let row = try reader.next() { rows.append(row) }
            return rows
        }

        /// Returns the reason why a backup cannot be read, or an empty string.
        func failure(_ name: String) -> String {
            do { _ = try rows(name) } catch { return "\(error)" }
            return ""
        }

        func files(_ name: String) throws -> [String] {
            try FileManager.default.contentsOfDirectory(atPath: "\(root)/\(name)").sorted()
        }

        func edit(_ name: String, _ file: String, _ change: (inout [UInt8]) -> Void) throws {
            var bytes = try require(try storage(name).read(file, limit: .max))
            change(&bytes)
            try storage(name).write(bytes, to: file)
        }
    }

    @Test(arguments: [false, true])
    func eachBackupOfAChainHoldsTheKeysOfItsTimestamp(isEncrypted: Bool) async throws {
        let fixture = BackupFixture(isEncrypted: isEncrypted)
        var expected: [[BackupRow]] = []
        for (number, changes) in [0, 10, 0, 100, 3].enumerated() {
            fixture.source.change(changes, &fixture.random)
            expected.append(fixture.source.sorted)
            let manifest = try await fixture.create("\(number)", base: number == 0 ? nil : "\(number - 1)")
            expectEqual(manifest.keys, expected[number].count)
            expectEqual(fixture.source.completed.last, manifest.timestamp)
            if number > 0 { expectComparison(manifest.files.reduce(0) { $0 + $1.rows }, <=, changes) }
        }
        for (number, rows) in expected.enumerated() { try expectEqual(fixture.rows("\(number)"), rows) }
        fixture.source.rows = [:]
        try await fixture.create("empty", base: "4")
        try expectEqual(fixture.rows("empty"), [])
    }

    @Test(arguments: [nil, "base"])
    func anInterruptedBackupContinuesAtItsTimestamp(base: String?) async throws {
        let fixture = BackupFixture()
        try await fixture.create("base")
        fixture.source.change(40, &fixture.random)
        let expected = fixture.source.sorted
        fixture.source.pagesUntilFailure = 5
        await expectThrows(CancellationError.self) { try await fixture.create("a", base: base) }
        expectContains(fixture.failure("a"), "manifest.json is missing")
        fixture.source.change(40, &fixture.random)
        fixture.source.pagesUntilFailure = .max
        let manifest = try await fixture.create("a", base: base)
        try expectEqual(fixture.rows("a"), expected)
        try expectEqual(fixture.files("a"), manifest.files.map(\.name) + ["manifest.json"])
    }

    @Test func anInterruptedBackupRenewsItsPinWhileItIsReadBack() async throws {
        let fixture = BackupFixture()
        var writer = BackupWriter(source: fixture.source, storage: fixture.storage("a"), base: nil, key: nil)
        writer.limits = FileCutter.Limits(bytes: 150, keys: 1)
        fixture.source.pagesUntilFailure = 3
        await expectThrows(CancellationError.self) { try await writer.run() }
        let stored = try fixture.files("a").count { $0.hasSuffix(".lz4") }
        fixture.source.pagesUntilFailure = .max
        var renewals = 0
        writer.notice = { _ in renewals = Int.max - fixture.source.pagesUntilFailure }
        _ = try await writer.run()
        expectComparison(stored, >, BackupWriter.defaultConcurrency)
        expectComparison(renewals * BackupWriter.defaultConcurrency, >=, stored)
    }

    @Test(arguments: [false, true])
    func aBackupStartsAgainIfItsTimestampIsGone(isClusterNew: Bool) async throws {
        let fixture = BackupFixture()
        fixture.source.pagesUntilFailure = 5
        await expectThrows(CancellationError.self) { try await fixture.create("a") }
        fixture.source.snapshots = isClusterNew ? fixture.source.snapshots.mapValues { _ in [] } : [:]
        fixture.source.change(40, &fixture.random)
        fixture.source.pagesUntilFailure = .max
        let manifest = try await fixture.create("a")
        try expectEqual(fixture.rows("a"), fixture.source.sorted)
        try expectEqual(fixture.files("a"), manifest.files.map(\.name) + ["manifest.json"])
    }

    @Test func aBackupThatCannotBeReadBackIsNotComplete() async throws {
        struct LosingStorage: BackupStorage {
            let inner: FolderStorage
            var location: String { inner.location }

            func names() throws(Failure) -> [String] { try inner.names() }
            func folder(_ name: String) -> any BackupStorage { inner.folder(name) }
            func read(_ name: String, limit: Int) throws(Failure) -> [UInt8]? { try inner.read(name, limit: limit) }
            func remove(_ name: String) throws(Failure) { try inner.remove(name) }
            func write(_ bytes: [UInt8], to name: String) throws(Failure) {
                try inner.write(name.hasSuffix(".lz4") ? bytes.dropLast() : bytes, to: name)
            }
        }
        let fixture = BackupFixture()
        let storage = LosingStorage(inner: fixture.storage("a"))
        let writer = BackupWriter(source: fixture.source, storage: storage, base: nil, key: nil)
        await expectThrows(Failure.self) { try await writer.run() }
        expectEmpty(fixture.source.completed)
        expectContains(fixture.failure("a"), "manifest.json is missing")
        try await fixture.create("a")
        try expectEqual(fixture.rows("a"), fixture.source.sorted)
    }

    @Test func aFolderWithABackupAndTheBaseOfAnotherClusterAreRefused() async throws {
        let fixture = BackupFixture()
        let manifest = try await fixture.create("a")
        await expectThrows(Failure.self) { try await fixture.create("a") }
        try expectEqual(fixture.chain("a").manifest, manifest)
        fixture.source.cluster = "other"
        await expectThrows(Failure.self) { try await fixture.create("b", base: "a") }
        try expectEqual(fixture.files(""), ["a"])
    }

    @Test func verifyNamesEveryChangedCutAndMissingFileOfABase() async throws {
        let fixture = BackupFixture()
        let names = try await fixture.create("a").files.map(\.name)
        try await fixture.create("b", base: "a")
        try fixture.edit("a", names[0]) { $0[$0.count / 2] ^= 1 }
        try fixture.edit("a", names[1]) { $0.removeLast() }
        try fixture.storage("a").remove(names[2])
        try fixture.edit("a", names[3]) { $0.append(0) }
        let lines = fixture.failure("b").split(separator: "\n")
        try requireComparison(lines.count, ==, 4)
        for (index, verdict) in ["was changed", "was cut", "is missing", "was changed"].enumerated() {
            expectPrefix(lines[index], "\(fixture.root)/a/\(names[index]) \(verdict)")
        }
    }

    @Test(arguments: [false, true])
    func noChangeOfTheManifestGoesUnnoticed(isEncrypted: Bool) async throws {
        let fixture = BackupFixture(isEncrypted: isEncrypted)
        let manifest = try await fixture.create("a")
        let original = try require(try fixture.storage("a").read("manifest.json", limit: .max))
        for _ in 0..<60 {
            var bytes = original
            bytes[Int.random(in: bytes.indices, using: &fixture.random)] ^= 1 << (fixture.random.next() % 7)
            try Data(bytes).write(to: URL(filePath: fixture.storage("a").path(of: "manifest.json")))
            do { try expectEqual(fixture.chain("a").manifest, manifest) } catch {
                expectContains("\(error)", "manifest.json")
            }
        }
    }

    @Test func aManifestWithAGapIsInvalidDespiteItsChecksum() async throws {
        let fixture = BackupFixture()
        let complete = try await fixture.create("a")
        for index in [0, 1, complete.files.count - 1] {
            var manifest = complete
            manifest.files.remove(at: index)
            try manifest.write(to: BackupManifest.name, in: fixture.storage("a"), .none)
            expectContains(fixture.failure("a"), "its ranges have a gap")
        }
    }

    @Test func aBaseIsFoundAfterAMoveButNeverConfusedWithAnother() async throws {
        let fixture = BackupFixture()
        try await fixture.create("here/a")
        try await fixture.create("here/b", base: "here/a")
        try FileManager.default.moveItem(atPath: fixture.root + "/here", toPath: fixture.root + "/there")
        try expectEqual(fixture.rows("there/b"), fixture.source.sorted)
        try FileManager.default.removeItem(atPath: fixture.root + "/there/a")
        try await fixture.create("there/a")
        expectContains(fixture.failure("there/b"), "there/a/manifest.json belongs to another backup")
    }

    @Test func anEncryptedBackupShowsNoKeysAndNeedsItsOwnKey() async throws {
        let fixture = BackupFixture(isEncrypted: true)
        try await fixture.create("a")
        for name in try fixture.files("a") {
            let text = String(decoding: try fixture.storage("a").read(name, limit: .max) ?? [], as: UTF8.self)
            expectNotContains(text, "secret")
            expectNotContains(text, "secret".utf8.hexadecimal)
        }
        fixture.key = nil
        expectContains(fixture.failure("a"), "--key-file")
        try await fixture.create("plain")
        fixture.key = SymmetricKey(size: .bits256)
        expectContains(fixture.failure("a"), "another key")
        expectContains(fixture.failure("plain"), "is not encrypted")
    }

    @Test func damagedRowsAndFramesAreRejectedWithoutACrash() throws {
        let fixture = BackupFixture()
        var content: [UInt8] = []
        for row in fixture.source.sorted { row.encode(into: &content) }
        let frame = try LZ4Frame.compress(content)
        expectEqual(LZ4Frame.decompress(frame, limit: content.count), content)
        expectNil(LZ4Frame.decompress(frame, limit: content.count - 1))
        for _ in 0..<300 {
            var rows = content
            var damaged = frame
            rows[Int.random(in: rows.indices, using: &fixture.random)] ^= UInt8.random(
                in: 1...255,
                using: &fixture.random
            )
            var reader = BackupRowReader(rows[...])
            var again: [UInt8] = []
            while let row = try? reader.next() { row.encode(into: &again) }
            expect(rows.starts(with: again), "\(rows)")
            damaged[Int.random(in: damaged.indices, using: &fixture.random)] ^= 1
            expectContains([nil, content], LZ4Frame.decompress(damaged, limit: 1 << 16))
        }
    }

    @Test func anObjectStoreNeedsItsEndpointAndCredentials() throws {
        let environment = [
            "AWS_ENDPOINT_URL": "http://127.0.0.1:1", "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret",
        ]
        try expectEqual(S3Storage("s3://bucket//a/b/", environment: environment).location, "s3://bucket/a/b")
        for name in environment.keys.sorted() {
            expectThrows(Failure.self) {
                try S3Storage("s3://b/a", environment: environment.filter { $0.key != name })
            }
        }
        for address in ["s3://", "s3://bucket/../a", "s3://bucket/a b", "s3://bucket/a?x"] {
            expectThrows(Failure.self) { try S3Storage(address, environment: environment) }
        }
    }
}
