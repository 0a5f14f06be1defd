import DomainCore
package import DomainEvents
import KVStore

extension DonorsCapability: DependentProvider {
    package static func dependents(of change: any IntendedChange) async throws -> [Dependent] {
        switch change {
        case let move as EventMove:
            let event = move.event
            let gifts = try await move.blockers("gifts", under: DonorKeys.gifts(to: event.id, of: event.organizationID))
            let messages = try await unsentMessages(about: event, in: move.txn)
            return gifts + (messages == 0 ? [] : [.blocker("a message that is being sent")])
        case let change as EventChange where change.kind == .hiding:
            let messages = Dependent(
                kind: "unsent-messages",
                title: "Messages that are being sent",
                count: try await unsentMessages(about: change.event, in: change.snapshot),
                consequence: "They stop for good.",
                path: nil
            )
            return [messages]
        default: return []
        }
    }

    private static func unsentMessages(about event: Event, in view: some RecordView) async throws -> Int {
        let messages = view.all(OrganizerMessage.self, under: DonorKeys.messages(of: event.organizationID))
        return try await messages.collect { message in
            message.record.draft.event == event.id && [.sending, .waiting].contains(message.record.status)
        }.count
    }
}
