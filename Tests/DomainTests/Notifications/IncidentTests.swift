import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@Suite struct IncidentTests {
    private static let kind = Incident.Kind(
        "leak",
        .failure,
        title: "A leak",
        remedy: "Fix it.",
        lifetime: .seconds(600)
    )
    private let platform = TestDomain()

    @Test func anyNodeSeesAndResolvesAnIncident() async {
        let first = Incidents(platform.services)
        let second = Incidents(platform.services)
        await first.raise(Self.kind, "It drips")
        await expectEqual(second.open().map(\.text), ["A leak. It drips. Fix it."])
        await second.resolve(Self.kind)
        expect(await first.open().isEmpty)
    }

    @Test func aChangedDeadlineIsAnnouncedAgain() async throws {
        let start = platform.services.now
        var announced: [Instant?] = []
        for (minute, days) in [(0, 5), (1, 5), (2, 3)] {
            let now = start.advanced(by: .minutes(minute))
            let incident = Incident(Self.kind, "It drips", deadline: start.advanced(by: .days(days)), at: now)
            _ = try await platform.services.database.transact { try await $0.raise(incident) }
            announced.append(
                try await platform.services.database.snapshot().incident(Self.kind, subject: "")?.notifiedAt
            )
        }
        expectEqual(announced, [start, start, start.advanced(by: .minutes(2))])
    }

    @Test func aRepeatedErrorWritesOnceAMinuteAndExtendsTheIncident() async {
        let incidents = Incidents(platform.services)
        await incidents.raise(Self.kind, "First")
        let stored = platform.model.contents
        await incidents.raise(Self.kind, "Second")
        expectEqual(platform.model.contents, stored)
        platform.model.advance(by: .seconds(400))
        await incidents.raise(Self.kind, "Third")
        platform.model.advance(by: .seconds(400))
        await expectEqual(incidents.open().map(\.detail), ["Third."])
        platform.model.advance(by: .seconds(400))
        expect(await incidents.open().isEmpty)
    }
}
