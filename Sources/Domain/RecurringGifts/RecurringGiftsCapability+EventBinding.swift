import DomainCore
package import DomainEvents
package import KVStore

extension RecurringGiftsCapability: EventBindingProvider {
    /// Prevents moving an event with recurring gifts to another organization.
    package static func binding(of event: Event, in txn: Transaction) async throws -> String? {
        try await txn.hasRows(under: RecurringGiftKeys.gifts(to: event.id)) ? "recurring gifts" : nil
    }

    package static func dependents(
        of event: Event,
        becoming status: Event.Status,
        in snapshot: Snapshot
    ) async throws -> [EventDependents] {
        let gifts = try await snapshot.recurringGifts(to: [event.id])
        let yearly = gifts.reduce(Int128(0)) { $0 + Int128($1.yearly.amount) }
        let dependents = EventDependents(
            kind: "recurring-gifts",
            title: "Recurring gifts",
            count: gifts.count,
            amount: Int64(clamping: yearly),
            consequence: "The amount is what they would give in a year. Their shares for this cause stop for good, and "
                + "their donors are told. Shares for other causes continue.",
            path: "/organizations/\(event.organizationID)/recurring-gifts?event=\(event.id)"
        )
        return [dependents]
    }
}
