import APIPageFramework
package import APISiteServices

/// One line of the list that a page shows before it changes or copies an event. Its template is `event-dependents`.
package struct EventDependentsRow: Sendable {
    let title: String
    let number: Int
    let sum: String?
    let consequence: String
    let path: String?
}

extension Events {
    /// - Parameter linksToRecords: Whether the reader is an organizer, who can open the pages that list the records.
    package func dependentRows(
        of change: EventChange.Kind,
        _ event: Event,
        for actor: Actor,
        linksToRecords: Bool
    ) async throws -> [EventDependentsRow] {
        try await dependents(of: change, event, for: actor).map { found in
            EventDependentsRow(
                title: found.title,
                number: found.count,
                sum: found.amount.map { MoneyText.exact(Money($0, event.currency)) },
                consequence: found.consequence,
                path: linksToRecords ? found.path : nil
            )
        }
    }
}
