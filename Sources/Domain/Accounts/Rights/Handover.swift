package import DomainCore
package import KVStore

/// A role that a user has lost, and in which they may have unfinished work. A block starts the handover of a site role,
/// but not of a role in an organization.
package struct EndedRole: Hashable, Sendable {
    package let user: UserID
    /// The organization that the user managed, or nil for the site role of a support agent or an admin.
    package let organization: OrganizationID?
}

extension RightsSweep {
    /// Returns a sweep that runs after a role has ended. The user may have it again by then.
    package static func handover(
        _ name: String,
        step:
            @escaping @Sendable (EndedRole, _ cursor: [UInt8]?, JobRun) async throws -> (
                changes: JobChanges, next: [UInt8]?
            )?
    ) -> RightsSweep {
        var sweep = RightsSweep(name) { holder, cursor, run in
            guard case .endedRole(let role) = holder else { return nil }
            return try await step(role, cursor, run)
        }
        sweep.isHandover = true
        return sweep
    }
}

extension Transaction {
    /// Starts the handovers of all capabilities after the commit.
    ///
    /// - Parameter organization: See ``EndedRole/organization``.
    package func handOverWork(of user: UserID, in organization: OrganizationID?) async throws(TransactionError) {
        let role = EndedRole(user: user, organization: organization)
        // One commit may end several roles of a user, or also start their other sweeps with the plain timestamp.
        let revision = try await startTimestamp().rawValue ^ (organization?.rawValue ?? .max)
        let job = RightsChanged(.endedRole(role), revision: revision)
        let due = try await now()
        // A batch of jobs may end the same role twice. An insert after a deletion has no condition.
        cancel(job, at: job.home, due: due)
        try schedule(job, at: job.home, due: due)
    }
}

extension RecordView {
    /// Returns the user who takes over a former organizer's work: an owner, or else a manager. Members who have
    /// accepted their role come first.
    package func successor(in organization: OrganizationID) async throws(TransactionError) -> UserID? {
        let all = try await staff(of: organization, atLeast: .manager, for: .standingGrant)
        let candidates = all.contains(where: \.isAccepted) ? all.filter(\.isAccepted) : all
        return (candidates.first { $0.role == .owner } ?? candidates.first)?.user
    }
}
