package import DomainCore
package import KVStore

/// The users who handle support cases.
package enum AgentIndex {
    static let entries = DomainKey(.agentIndex, in: Bucket(0))

    @Sendable package static func key(of user: UserID) -> DomainKey { entries.appending(user) }

    /// Returns the cursor of `Snapshot.agents(_:)` that resumes after a user.
    package static func cursor(after user: UserID) -> [UInt8] { entries.place(of: key(of: user).bytes) }
}

extension Snapshot {
    /// Returns one page of the agents and admins, in the order of their ids. It may name a user who is being erased.
    package func agents(_ page: PageRequest) async throws(TransactionError) -> Page<UserID> {
        try await records(UsernameEntry.self, under: AgentIndex.entries, page).map(\.record.user)
    }
}

extension Roles {
    /// Whether the user is a support agent or an admin.
    package var handlesCases: Bool { !isDisjoint(with: [.agent, .admin]) }
}

extension Transaction {
    func updateAgentIndex(_ user: User) {
        let key = AgentIndex.key(of: user.id)
        if user.roles.handlesCases { put(UsernameEntry(user.id), at: key) } else { delete(key) }
    }
}
