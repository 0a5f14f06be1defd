import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainEvents

@Suite struct EventIndexTests {
    private let platform = TestDomain()
    private let organization = OrganizationID(5)

    private var backfills: Backfills { Backfills(platform.services.database, capabilities: [EventsCapability.self]) }

    private func listed() async throws -> [EventID] {
        let snapshot = try await platform.services.database.snapshot()
        let ids = try await snapshot.eventIDs(of: organization)
        try await expectEqual(snapshot.events(of: organization).map(\.record.id), ids)
        return ids
    }

    private func move(_ event: EventID, to start: UInt64?) async throws {
        let version = try await platform.events.event(event).version
        _ = try await platform.events.change(event, seen: version, by: TestDomain.organizer) { event in
            var details = event.details
            details.starts = start.map { Instant(milliseconds: $0) }
            return details
        }
    }

    private func starting(from start: UInt64) async throws -> [EventID] {
        try await platform.events.starting(from: Instant(milliseconds: start), limit: 10, Events.Filter()).map(\.id)
    }

    @Test func theListIsCompleteBeforeDuringAndAfterTheBackfill() async throws {
        platform.model.level = .jobs
        var own: [EventID] = []
        for number in 0..<105 {
            let event = try await platform.cause(organization: number % 8 == 0 ? organization : nil)
            if number % 8 == 0 { own.append(event) }
        }
        try await move(own[0], to: 3_000)
        var backfills = backfills
        _ = try await backfills.step()
        try await expectEqual(backfills.statuses().map(\.state), [.disabled])
        try await expectEqual(listed(), own)
        var steps = 0
        var isComplete = false
        while !isComplete {
            platform.model.level = .newest
            isComplete = try await backfills.step()
            steps += 1
            // A node that has not learned of the new level yet.
            platform.model.level = .jobs
            own.append(try await platform.cause(organization: organization))
            try await move(own[1], to: UInt64(steps) * 100)
            try await expectEqual(listed(), own)
            try await expectEqual(platform.breaches(), [])
        }
        expectComparison(steps, >=, 3)
        try await expectEqual(starting(from: UInt64(steps) * 100), [own[1], own[0]])
        try await expectEqual(starting(from: UInt64(steps) * 100 + 1), [own[0]])
        try await move(own[0], to: nil)
        try await expectEqual(starting(from: 0), [own[1]])
    }

    @Test func aCursorSurvivesTheEndOfTheBackfill() async throws {
        var events: [EventID] = []
        for number in 0..<4 {
            events.insert(try await platform.cause(organization: number % 2 == 0 ? organization : nil), at: 0)
        }
        _ = try await platform.cause(by: UserID(91))
        var filter = Events.Filter()
        filter.organizations = [organization, .personal(TestDomain.organizer)]
        let first = try await platform.events.list(PageRequest(limit: 1), filter)
        try await backfills.complete()
        let rest = try await platform.events.list(PageRequest(after: first.next), filter)
        expectEqual((first.items + rest.items).map(\.record.id), events)
        expectNil(rest.next)
    }

    @Test func verificationFindsMissingAndStaleEntries() async throws {
        let event = try await platform.events.event(platform.cause()).record
        try await backfills.complete()
        platform.model.damage(Event.byOrganization.entries(event)[0].key.bytes, nil)
        let stale = OpenEvents.byStart.prefix(of: nil).appending(UInt64(7)).appending(event.id)
        platform.model.damage(stale.bytes, .bytes(EventListing(event.id).encoded))
        let found = try await platform.breaches().map { $0.split(separator: " entry")[0] }.sorted()
        expectEqual(found, ["index: events-of-organizations: missing", "index: open-events: dangling"])
    }
}
