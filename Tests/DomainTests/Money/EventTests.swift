import Domain
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore
@testable import DomainEvents

@Suite struct EventTests {
    private let platform = TestDomain()

    @Test func onlyLegalStatusTransitionsSucceed() async throws {
        let event = try await platform.cause()
        try await expectEqual(platform.bring(event, to: .closed).status, 200)
        await expectThrows(DomainError.illegalTransition(from: "closed", possible: ["cancelled"])) {
            try await platform.bring(event, to: .closed)
        }
        try await expectEqual(platform.bring(event, to: .cancelled).status, 200)
        for status in [Event.Status.closed, .cancelled, .open] {
            await expectThrows(DomainError.illegalTransition(from: "cancelled", possible: [])) {
                try await platform.bring(event, to: status)
            }
        }
        try await expectEqual(platform.breaches(), [])
    }

    @Test func aRepeatedCloseIsReplayed() async throws {
        let event = try await platform.cause()
        let key = TestDomain.key("c", TestDomain.organizer)
        for isReplay in [false, true] {
            let closed = try await platform.events.bring(event, to: .closed, by: TestDomain.organizer, once: key) {
                _ in
                RecordedResponse(status: 200, content: [])
            }
            expectEqual(closed.status, 200)
            expectEqual(closed.isReplay, isReplay)
        }
    }

    @Test func onlyOrganizersMayChangeAnEvent() async throws {
        let own = try await platform.cause()
        let shared = try await platform.cause(organization: OrganizationID(5))
        for event in [own, shared] {
            await expectThrows(DomainError.forbidden) {
                try await platform.bring(event, to: .closed, by: UserID(8))
            }
            let version = try await platform.events.event(event).version
            await expectThrows(DomainError.forbidden) {
                try await platform.events.change(event, seen: version, by: UserID(8)) { $0.details }
            }
        }
        await expectThrows(DomainError.forbidden) {
            try await platform.cause(by: UserID(8), organization: OrganizationID(5))
        }
        await expectThrows(DomainError.notFound) { try await platform.bring(EventID(4), to: .closed) }
    }

    @Test func aChangeRequiresTheCurrentVersion() async throws {
        let event = try await platform.cause()
        let seen = try await platform.events.event(event)
        let changed = try await platform.events.change(event, seen: seen.version, by: TestDomain.organizer) {
            var details = $0.details
            details.goal = 5_000
            return details
        }
        expectComparison(changed.version, >, seen.version)
        try await expectEqual(platform.events.event(event).version, changed.version)
        expectEqual(changed.record.made, seen.version.instant)
        await expectThrows(DomainError.stale) {
            try await platform.events.change(event, seen: seen.version, by: TestDomain.organizer) { $0.details }
        }
    }

    @Test func invalidDetailsAreRefused() async throws {
        let event = try await platform.cause()
        let version = try await platform.events.event(event).version
        let bad: [(String, @Sendable (inout EventDetails) -> Void)] = [
            ("/name", { $0.name = "" }), ("/name", { $0.name = "a\u{7}" }), ("/goal", { $0.goal = 0 }),
            ("/goal", { $0.goal = .max }), ("/capacity", { $0.capacity = -1 }),
            ("/timeZone", { $0.timeZone = "Europe/Atlantis" }), ("/timeZone", { $0.timeZone = "europe/berlin" }),
            (
                "/endsAt",
                {
                    $0.starts = Instant(milliseconds: 2_000)
                    $0.ends = Instant(milliseconds: 1_000)
                }
            ),
        ]
        for (pointer, change) in bad {
            do {
                _ = try await platform.events.change(event, seen: version, by: TestDomain.organizer) {
                    var details = $0.details
                    change(&details)
                    return details
                }
                Issue.record("\(pointer) was accepted")
            } catch let error as DomainError {
                expectEqual(error.faults.map(\.pointer), [pointer])
            }
        }
    }

    @Test(arguments: ["Europe/Berlin", "America/Argentina/Buenos_Aires", "UTC", "Asia/Kolkata", "US/Pacific"])
    func timeZonesOfTheDatabaseAreAccepted(name: String) { expect(TimeZoneNames.contains(name)) }

    @Test(arguments: ["Asia/\u{212A}olkata", "asia/kolkata", "Asia/Kolkata ", ""])
    func timeZoneNamesMustMatchExactly(name: String) { expect(!TimeZoneNames.contains(name)) }

    @Test func theListIsNewestFirstAndItsCursorStable() async throws {
        var made: [EventID] = []
        for _ in 0..<5 { made.append(try await platform.cause()) }
        let first = try await platform.events.list(PageRequest(limit: 2))
        expectEqual(first.items.map(\.record.id), [made[4], made[3]])
        _ = try await platform.cause()
        let rest = try await platform.events.list(PageRequest(after: first.next))
        expectEqual(rest.items.map(\.record.id), [made[2], made[1], made[0]])
        expectNil(rest.next)
    }

    @Test func anOrganizersListHasPersonalAndOrganizationEvents() async throws {
        let own = try await platform.cause()
        let shared = try await platform.cause(organization: OrganizationID(5))
        _ = try await platform.cause(by: UserID(8))
        var filter = Events.Filter()
        filter.organizations = [.personal(TestDomain.organizer), OrganizationID(5)]
        let page = try await platform.events.list(PageRequest(limit: 1), filter)
        expectEqual(page.items.map(\.record.id), [shared])
        let rest = try await platform.events.list(PageRequest(after: page.next), filter)
        expectEqual(rest.items.map(\.record.id), [own])
        expectNil(rest.next)
        // After leaving an organization, even the event's creator no longer lists it.
        filter.organizations = [.personal(TestDomain.organizer)]
        try await expectEqual(platform.events.list(PageRequest(), filter).items.map(\.record.id), [own])
    }

    /// Paging returns each match once, however sparse the matches are.
    @Test func aFilteredListIsCompleteAndOrdered() async throws {
        var wanted: [EventID] = []
        for number in 0..<700 {
            let name = number % 90 == 3 ? "A bridge over the Ru\u{0308}hr" : "A well for the village"
            let details = EventDetails(name: name)
            let draft = Events.Draft(owner: TestDomain.organizer, currency: TestDomain.usd, details: details)
            _ = try await platform.events.make(draft, once: nil) { event in
                if number % 90 == 3 { wanted.append(event.id) }
                return RecordedResponse(status: 201, content: [])
            }
        }
        var filter = Events.Filter()
        let same = "R\u{DC}HR bridge"
        let plain = "ruhr BRIDG\u{C9}"
        for (limit, words) in [(1, same), (3, plain), (8, same), (1_000, plain)] {
            filter.words = words
            var found: [EventID] = []
            var next: [UInt8]?
            repeat {
                let page = try await platform.events.list(PageRequest(limit: limit, after: next), filter)
                expectComparison(page.items.count, <=, limit)
                found += page.items.map(\.record.id)
                next = page.next
            } while next != nil
            expectEqual(found, wanted.reversed(), "\(limit)")
        }
    }

    /// Reading stops with the batch that fills the page.
    @Test func aListOfLargeEventsHasShortPages() async throws {
        var details = EventDetails(name: "A well for the village")
        details.description = String(repeating: "\u{1F3D7}", count: 5_000)
        let draft = Events.Draft(owner: TestDomain.organizer, currency: TestDomain.usd, details: details)
        for _ in 0..<130 {
            _ = try await platform.events.make(draft, once: nil) { _ in RecordedResponse(status: 201, content: []) }
        }
        let first = try await platform.events.list(PageRequest(limit: 1_000))
        expectEqual(first.items.count, PageRequest.usualLimit)
        expectEqual(first.next, first.places.last)
        let rest = try await platform.events.list(PageRequest(limit: 1_000, after: first.next))
        expectEqual(rest.items.count, 30)
        expectNil(rest.next)
        let ids = (first.items + rest.items).map(\.record.id)
        expectEqual(Set(ids).count, 130)
        expectEqual(ids, ids.sorted(by: >))
    }
}
