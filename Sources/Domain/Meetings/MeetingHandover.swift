import DomainAccounts
import DomainCore
import KVStore

extension Meetings {
    /// A meeting's record may have close to 1 MiB, and a commit 4 MiB.
    private static let handoversPerCommit = 3
    private static let handoverPageSize = 25

    /// Gives a new ``Meeting/host`` to the meetings of somebody who no longer organizes them. Attendees are not
    /// notified. The new host is an owner, or else a manager. Regaining the role does not bring the meetings back.
    var handover: RightsSweep {
        RightsSweep.handover("meetings") { role, cursor, run in
            guard let organization = role.organization else { return nil }
            let page = try await run.snapshot.page(
                Meeting.ofOrganization,
                under: MeetingKeys.meetings(of: organization),
                PageRequest(limit: Self.handoverPageSize, after: cursor)
            )
            let hosted = page.items.indices.filter {
                page.items[$0].record.host == role.user && page.items[$0].record.status != .archived
            }
            let taken = hosted.prefix(Self.handoversPerCommit)
            let ids = taken.map { page.items[$0].record.id }
            let changes: JobChanges = { txn in try await self.handOver(ids, of: organization, from: role.user, in: txn)
            }
            return (changes, taken.count < hosted.count ? taken.last.map { page.places[$0] } : page.next)
        }
    }

    private func handOver(
        _ ids: [MeetingID],
        of organization: OrganizationID,
        from user: UserID,
        in txn: Transaction
    ) async throws {
        guard !ids.isEmpty, try await txn.effectiveRole(of: user, in: organization) ?? .member < .manager,
            let successor = try await txn.successor(in: organization)
        else { return }
        for id in ids {
            let old = try await txn.meeting(id).record
            guard old.host == user else { continue }
            var meeting = old
            meeting.successors.append(successor)
            try await txn.save(meeting, replacing: old)
        }
    }
}
