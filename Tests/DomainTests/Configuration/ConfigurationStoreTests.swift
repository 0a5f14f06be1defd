import Domain
import DomainHarness
import KVStore
import ModelStore
import Raft
import TestAssertions
import Testing

@testable import DomainConfiguration
@testable import DomainCore

@Suite struct ConfigurationStoreTests {
    private static let hours = Setting<SettingValue>(
        "test.hours",
        default: [:],
        rule: "must be an object",
        summary: "",
        decode: { $0.names == nil ? nil : $0 },
        encode: { $0 }
    )

    private struct Node {
        let services: Services
        let settings = ClusterSettings(ConfigurationCapability.settings + [ConfigurationStoreTests.hours])
        let store: ConfigurationStore
        let poller: ConfigurationPoller

        init(_ backend: ModelBackend, cluster: String = "one") {
            services = Services(database: Database(backend), ids: CountingIDs())
            store = ConfigurationStore(services, settings: settings, effects: Effects(services, cluster: cluster))
            poller = ConfigurationPoller(services.database, settings: settings)
        }

        @discardableResult
        func set(_ name: String, _ value: SettingValue?) async throws -> SettingStatus {
            try await store.set(name, to: value, ifTag: store.status(of: name).tag, by: ConfigurationAuthor(UserID(7)))
        }

        func rollBack(_ version: Int) async throws {
            _ = try await store.rollBack(to: version, by: ConfigurationAuthor(nil), once: nil) { _ in
                RecordedResponse(status: 200, content: [])
            }
        }

        func value(_ name: String) async throws -> SettingValue { try await store.status(of: name).value }

        var breaches: [String] {
            get async throws { try await Verification(services.database).run().breaches.map(\.detail) }
        }
    }

    @Test func aStoredValueWinsOverTheNodesOwnUntilItIsRemoved() async throws {
        let backend = ModelBackend()
        let first = Node(backend)
        let second = Node(backend)
        second.settings.setLocalValues(["log.level": "warning"])
        try await first.set("log.level", "debug")
        expectEqual(first.settings[.logLevel], "debug")
        expectEqual(second.settings[.logLevel], "warning")
        try await second.poller.refresh()
        expectEqual(second.settings[.logLevel], "debug")
        try await second.poller.report(as: 2)
        try await first.set("log.level", nil)
        try await first.poller.refresh()
        expectEqual(first.poller.version(of: 1, askedAt: 1), 2)
        expectEqual(first.poller.version(of: 2, askedAt: 1), 1)
        try await second.poller.refresh()
        expectEqual(first.settings[.logLevel], "info")
        expectEqual(second.settings[.logLevel], "warning")
        try await expectEqual(second.store.status(of: "log.level").source, .node)
        try await expectEqual(first.breaches, [])
    }

    @Test func aNodeNeverGoesBackToAnEarlierVersion() async throws {
        let node = Node(ModelBackend())
        try await node.set("log.level", "debug")
        let earlier = try await node.services.database.snapshot().configuration()
        try await node.set("log.level", "error")
        node.settings.apply(earlier)
        expectEqual(node.settings[.logLevel], "error")
        expectEqual(node.settings.version, 2)
    }

    @Test func aTagDoesNotComeBackWithTheDefault() async throws {
        let node = Node(ModelBackend())
        let first = try await node.store.status(of: "log.level").tag
        try await node.set("log.level", "debug")
        try await node.set("log.level", nil)
        await expectThrows(DomainError.stale) {
            try await node.store.set("log.level", to: "error", ifTag: first, by: ConfigurationAuthor(nil))
        }
    }

    @Test func everyVersionCanBeRestored() async throws {
        let node = Node(ModelBackend())
        let values: [(String, [SettingValue?])] = [
            ("log.level", ["debug", "error", nil]), ("tickets.holdSeconds", [1, 300, nil]),
            ("test.hours", [["a": [1, -2], "b": ["c": true]], ["ä": ""], nil]),
        ]
        var generator = SeededGenerator(seed: 64)
        var model: [[String: SettingValue]] = [[:]]
        for _ in 0..<60 {
            var next = try require(model.last)
            if generator.next() % 3 == 0 {
                let version = Int(generator.next() % UInt64(model.count))
                try await node.rollBack(version)
                next = model[version]
            } else {
                let (name, choices) = values[Int(generator.next() % 3)]
                let value = choices[Int(generator.next() % 3)]
                try await node.set(name, value)
                if value == nil, next[name] == nil { continue }
                next[name] = value
            }
            model.append(next)
            let (version, all) = try await node.store.all()
            let stored = all.filter { $0.source == .cluster }.map { ($0.setting.name, $0.value) }
            expectEqual(version, model.count - 1)
            expectEqual(Dictionary(uniqueKeysWithValues: stored), next)
        }
        try await expectEqual(node.breaches, [])
    }

    @Test func aValueThatCouldNotBeReadBackIsRefused() async throws {
        let node = Node(ModelBackend())
        let deep = (0..<9).reduce(SettingValue.integer(1)) { inner, _ in ["a": inner] }
        for value in [deep, ["a": .text(String(repeating: "x", count: 5_000))]] {
            await expectThrows(DomainError.invalid("/value", "too-long", "is too large")) {
                try await node.set("test.hours", value)
            }
        }
    }

    @Test func aRollbackNeitherHoldsNorReleasesEffects() async throws {
        let node = Node(ModelBackend())
        try await node.set("log.level", "debug")
        try await node.set("effects", "hold")
        try await node.rollBack(0)
        try await expectEqual(node.value("effects"), "hold")
        try await node.set("effects", "run")
        try await node.rollBack(2)
        try await expectEqual(node.value("log.level"), "debug")
        try await expectEqual(node.value("effects"), "run")
        try await expectEqual(node.breaches, [])
    }

    @Test(arguments: 0..<4) func verificationFindsAMissingRecord(index: Int) async throws {
        let backend = ModelBackend()
        let node = Node(backend)
        for level in ["debug", "error", "trace"] { try await node.set("log.level", .text(level)) }
        let keys = [
            ConfigurationKeys.state, ConfigurationKeys.change(1, of: "log.level"),
            ConfigurationKeys.change(3, of: "log.level"), ConfigurationKeys.entry(2, of: "log.level"),
        ]
        backend.damage(keys[index].bytes, nil)
        try await expectComparison(node.breaches, !=, [])
    }
}
