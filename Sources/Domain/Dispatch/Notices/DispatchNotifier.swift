import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// Sends the notices that the ``NoticeTable`` has for an event.
///
/// A job notifies the parties and one manager, and schedules a job for the next manager. That bounds its transaction.
struct DispatchNotifier: Sendable {
    static let templates = [
        MatchingNotices.all, EngagementNotices.all, AssignmentNotices.all, OrderNotices.all, MoneyNotices.all,
        ManagerNotices.all,
    ].flatMap(\.self)

    private let notifier: Notifier

    init(_ registry: ServiceRegistry) {
        notifier = Notifier(settings: registry[NotificationSettings.self])
    }

    var handlers: [JobHandler] {
        [JobHandler.commit(DispatchEvent.self) { try await notify($0, $1) }] + ReleasedJobs.handlers(self)
    }

    /// - Parameter order: The order right after the event, or nil to read its current state.
    func notify(_ event: DispatchEvent, of order: Order? = nil, _ run: JobRun) async throws -> JobChanges {
        let context = try await EventContext(event, order: order, run.snapshot)
        let rows = NoticeTable.rows(for: context)
        var messages = event.audience == .managers ? [] : messagesToParties(rows, context)
        var prepared: [JobChanges] = []
        if event.audience != .parties, let row = rows.first(where: { $0.recipient == .managers }) {
            let managers = try await remainingManagers(rows, context, run.snapshot)
            if let manager = managers.first { messages.append(context.message(row, to: manager)) }
            if managers.count > 1 { prepared.append(try await continuation(of: event, after: managers[0], run)) }
        }
        for message in messages { prepared.append(try await notifier.notify(message, run)) }
        let all = prepared
        return { txn in
            for changes in all { try await changes(txn) }
        }
    }

    private func messagesToParties(_ rows: [NoticeRow], _ context: EventContext) -> [Notifier.Message] {
        rows.compactMap { row in
            guard let user = context.user(row.recipient),
                user != context.event.actor || row.options.contains(.includesActor)
            else { return nil }
            return context.message(row, to: user)
        }
    }

    /// Returns the managers and owners who have yet to be notified, in the order of their ids.
    private func remainingManagers(
        _ rows: [NoticeRow],
        _ context: EventContext,
        _ snapshot: Snapshot
    ) async throws -> [UserID] {
        let informed = rows.map { context.user($0.recipient) } + [context.event.actor]
        let managers = try await snapshot.staff(of: context.organization, atLeast: .manager).filter(\.isAccepted)
        return managers.map(\.user).filter { manager in
            !informed.contains(manager) && context.event.lastManager.map { manager > $0 } ?? true
        }
    }

    private func continuation(of event: DispatchEvent, after manager: UserID, _ run: JobRun) async throws -> JobChanges
    {
        let next = event.continued(after: manager, sequence: try await run.mint(1)[0])
        return { txn in try txn.announce(next, due: run.now) }
    }
}
