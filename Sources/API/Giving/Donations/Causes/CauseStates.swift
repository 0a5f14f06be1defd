import APIPageFramework
import APISiteServices

typealias CauseStates = SharedStates<CauseState>

extension SharedStates<CauseState> {
    private static let othersShown = 3

    /// The cache key for the causes that one gift form can give to: those of one organization in one currency.
    private struct Siblings: Hashable, Sendable {
        let organization: OrganizationID
        let currency: Currency
    }

    convenience init(_ platform: Platform, now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }) {
        let siblings = FallbackCache<Siblings, [Event]>(platform.services, freshFor: .seconds(10)) { siblings in
            var filter = Events.Filter.listed(under: platform.policy)
            filter.organizations = [siblings.organization]
            return try await platform.events.openCauses(in: siblings.currency, limit: Self.othersShown + 1, filter)
        }
        self.init(platform.services, now: now) { id, readAt in
            try await CauseState(id, at: readAt, platform) { event in
                let key = Siblings(organization: event.organizationID, currency: event.currency)
                return Array(try await siblings.value(of: key).value.filter { $0.id != id }.prefix(Self.othersShown))
            }
        }
    }
}

extension PageServices {
    func causeStates(_ platform: Platform) -> CauseStates { shared { CauseStates(platform) } }
}
