import DomainAccounts
import DomainConfiguration
import DomainCore
import KVStore

/// Returns a former agent's active cases to their teams, which are notified of those that are not pending.
enum SupportHandover {
    private static let pageSize = 25

    /// The sweep reads the whole queue. It could miss a case in the assignee's own list, where a case moves when its
    /// deadline changes.
    static func sweep(_ settings: ClusterSettings) -> RightsSweep {
        .handover("support-cases") { role, cursor, run in
            guard role.organization == nil else { return nil }
            let request = PageRequest(limit: pageSize, after: cursor)
            let page = try await run.snapshot.page(SupportCase.active, under: SupportKeys.queue, request)
            let ids = page.items.map(\.record).filter { $0.assignee == role.user }.map(\.id)
            return ({ try await unassign(ids, from: role.user, settings, in: $0) }, page.next)
        }
    }

    private static func unassign(
        _ ids: [SupportCaseID],
        from agent: UserID,
        _ settings: ClusterSettings,
        in txn: Transaction
    ) async throws {
        guard !ids.isEmpty, try await txn.isFormerAgent(agent) else { return }
        for id in ids {
            guard let found = try await txn.supportCase(id)?.record, found.assignee == agent else { continue }
            var editor = try await SupportCaseEditor(found, settings, in: txn)
            editor.current.assignee = nil
            try editor.record(.edited, by: nil, keepsStatus: true)
            if found.status == .open { try editor.announce(.handedOver, by: nil, to: .agents) }
            try await editor.save()
        }
    }
}

extension RecordView {
    /// False for an operator account, whose roles are not stored.
    func isFormerAgent(_ id: UserID) async throws -> Bool {
        guard try await user(id) != nil else { return try await isErased(id) }
        return try await !isAgent(id, for: .standingGrant)
    }
}
