import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainEvents

@Suite struct EventIndexTests {
    private let platform = TestDomain()
    private let organization = OrganizationID(5)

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

    @Test func theMigrationListsTheEventsOfLevel2() async throws {
        try await FrozenRows("unindexed-events").migrate(in: platform.model, platform.services)
        let all = try await platform.services.database.snapshot().allEvents(PageRequest(limit: 1_000)).items
        var own = all.reversed().map(\.record).filter { $0.organizationID == organization }.map(\.id)
        expectEqual([all.count, own.count], [105, 14])
        try await expectEqual(listed(), own)
        try await expectEqual(platform.breaches(), [])
        own.append(try await platform.cause(organization: organization))
        try await move(own[1], to: 300)
        try await expectEqual(listed(), own)
        try await expectEqual(platform.breaches(), [])
        try await expectEqual(starting(from: 300), [own[1], own[0]])
        try await expectEqual(starting(from: 301), [own[0]])
        try await move(own[0], to: nil)
        try await expectEqual(starting(from: 0), [own[1]])
    }

    @Test func aCursorContinuesTheListOfSeveralOrganizations() async throws {
        var events: [EventID] = []
        for number in 0..<4 {
            events.insert(try await platform.cause(organization: number % 2 == 0 ? organization : nil), at: 0)
        }
        _ = try await platform.cause(by: UserID(91))
        var filter = Events.Filter()
        filter.organizations = [organization, .personal(TestDomain.organizer)]
        let first = try await platform.events.list(PageRequest(limit: 1), filter)
        let rest = try await platform.events.list(PageRequest(after: first.next), filter)
        expectEqual((first.items + rest.items).map(\.record.id), events)
        expectNil(rest.next)
    }

    @Test func verificationFindsMissingAndStaleEntries() async throws {
        let event = try await platform.events.event(platform.cause()).record
        platform.model.damage(Event.byOrganization.entries(event)[0].key.bytes, nil)
        let stale = OpenEvents.byStart.prefix(of: nil).appending(UInt64(7)).appending(event.id)
        platform.model.damage(stale.bytes, .bytes(EventListing(event.id).encoded))
        let found = try await platform.breaches().map { $0.split(separator: " entry")[0] }.sorted()
        expectEqual(found, ["index: events-of-organizations: missing", "index: open-events: dangling"])
    }
}
