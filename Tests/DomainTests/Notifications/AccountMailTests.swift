import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainNotifications

@Suite struct AccountMailTests {
    /// The preferences of a later release, with another language, topic and channel.
    private struct Later: Record, Equatable {
        var language = "it"
        var topics: [UInt64] = [3 << 16 | 1 << 9 | 1 << 2, 40 << 16 | 1 << 1]
        var unknownFields = UnknownFields()

        init() {}

        init(from reader: inout RecordReader) throws(RecordError) {
            language = try reader.text(1)
            topics = try reader.numbers(4)
        }

        func write(to writer: inout RecordWriter) {
            writer.text(1, language)
            writer.numbers(4, topics)
        }
    }

    @Test func preferencesKeepTheValuesOfALaterRelease() throws {
        var preferences = try NoticePreferences(encoded: Later().encoded)
        expectEqual(preferences.language, .english)
        expectEqual(preferences.channels(of: .events), [.email])
        try expectEqual(Later(encoded: preferences.encoded), Later())
        preferences.choose([.inbox], for: .events)
        preferences.choose(.german)
        let changed = try Later(encoded: preferences.encoded)
        let expected: [UInt64] = [0x3_0202, 0x28_0002]
        expectEqual(changed.language, "de")
        expectEqual(changed.topics, expected)
    }

    @Test func redeliveredAccountMailStaysInItsLane() async throws {
        let jobs = TestDomain()
        _ = try await jobs.user("ada")
        try await jobs.runJobs()
        let welcome = try require(try await jobs.notifications.deliveries.list(.init(), PageRequest()).items.first)
        _ = try await jobs.notifications.deliveries.redeliver(welcome.id)
        let lane = JobHandlers(jobs.notifications.handlers.filter { $0.kind == AccountMailLane.kind })
        try await JobWorkers(jobs.services, lane, .init(sleep: { _ in })).drain()
        await expectEqual(jobs.outside.mails.count, 2)
    }
}
