import DomainCore
package import DomainEvents
import KVStore

extension RecurringGiftsCapability: DependentProvider {
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        switch change {
        case let move as EventMove:
            try await move.blockers("recurring gifts", under: RecurringGiftKeys.gifts(to: move.event.id))
        // The shares for a closed event have already stopped.
        case let change as EventChange where change.event.status == .open: try await [runningGifts(of: change)]
        default: []
        }
    }

    private static func runningGifts(of change: EventChange) async throws -> Dependent {
        let event = change.event
        let gifts = try await change.snapshot.recurringGifts(to: [event.id])
        let yearly = gifts.reduce(Int128(0)) { $0 + Int128($1.yearly.amount) }
        let consequence =
            switch change.kind {
            case .becoming:
                "Their shares for this cause stop for good, and their donors are told. Shares for other causes "
                    + "continue, unless they are too small for a card."
            case .hiding: "Their shares for this cause are skipped while it is hidden."
            case .copy: "They stay with this cause, and give nothing to the copy."
            }
        return Dependent(
            kind: "recurring-gifts",
            title: "Recurring gifts",
            count: gifts.count,
            amount: Int64(clamping: yearly),
            consequence: "The amount is what they would give in a year. " + consequence,
            path: "/organizations/\(event.organizationID)/recurring-gifts?event=\(event.id)"
        )
    }
}
