import APIGiving
import APIPageFramework
import APISiteServices
import KVStore

/// The data of an event's page that is the same for all visitors and languages, read from one snapshot.
final class EventState: SharedState {
    let event: Event
    let places: Availability
    let totals: Causes.Totals
    let organizer: OrganizerByline?
    /// Whether the organization's receipts state the part of a price that a buyer can deduct.
    let statesDeductibleParts: Bool
    let readAt: ContinuousClock.Instant

    var timestamp: Timestamp { places.at }

    init(_ id: EventID, at readAt: ContinuousClock.Instant, _ platform: Platform) async throws {
        let snapshot = try await platform.services.database.snapshot().remembering()
        guard let event = try await platform.causes.event(id, in: snapshot) else { throw DomainError.notFound }
        if let organization = event.namedOrganization { snapshot.expectIdentityAndCountry(of: organization) }
        guard let totals = try await platform.causes.totals(of: [id], in: snapshot)[id] else {
            throw DomainError.notFound
        }
        let charity = try await snapshot.identityAndCountry(of: event.namedOrganization)
        self.event = event
        self.totals = totals
        self.readAt = readAt
        places = try await platform.tickets.types.availability(of: event, in: snapshot)
        organizer = charity.identity.map { OrganizerByline($0) }
        statesDeductibleParts = charity.country?.form?.benefitNote != nil
    }
}

typealias EventStates = SharedStates<EventState>

extension SharedStates<EventState> {
    convenience init(_ platform: Platform, now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }) {
        self.init(platform.services, now: now) { id, readAt in try await EventState(id, at: readAt, platform) }
    }
}
