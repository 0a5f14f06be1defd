package import DomainCore
package import KVStore

/// The users who handle support cases. Roles granted below feature level 3 are missing until they are backfilled.
package enum AgentIndex {
    static let entries = DomainKey(.agentIndex, in: Bucket(0))

    @Sendable package static func key(of user: UserID) -> DomainKey { entries.appending(user) }

    static let backfill = Backfill(
        "agents",
        since: .realMoney,
        stateKey: DomainKey(.agentBackfill, in: Bucket(0)).appending(byte: 2),
        isWrittenFromLevel: true
    )

    /// Returns the cursor of `Snapshot.agents(_:)` that resumes after a user.
    package static func cursor(after user: UserID) -> [UInt8] { entries.place(of: key(of: user).bytes) }

    static let scan = BackfillScan.ofUsers(backfill) { $0.roles.handlesCases ? key(of: $0.id) : nil }
}

extension Snapshot {
    /// Returns one page of the agents and admins, in the order of their ids. It may name a user who is being erased.
    ///
    /// Until the index is readable, each call reads all users. The cursors are the same in both states.
    package func agents(_ page: PageRequest) async throws(TransactionError) -> Page<UserID> {
        if try await state(of: AgentIndex.backfill) == .readable {
            return try await records(UsernameEntry.self, under: AgentIndex.entries, page).map(\.record.user)
        }
        let remaining = try await UserList.search(self) {
            $0.roles.handlesCases && page.after?.lexicographicallyPrecedes(AgentIndex.cursor(after: $0.id)) ?? true
        }
        let agents = Array(remaining.prefix(page.limit))
        let cursors = agents.map(AgentIndex.cursor)
        return Page(items: agents, places: cursors, next: remaining.count > agents.count ? cursors.last : nil)
    }
}

extension Roles {
    /// Whether the user is a support agent or an admin.
    package var handlesCases: Bool { !isDisjoint(with: [.agent, .admin]) }
}

extension Transaction {
    func updateAgentIndex(_ user: User) async throws(TransactionError) {
        guard try await maintains(AgentIndex.backfill) else { return }
        let key = AgentIndex.key(of: user.id)
        if user.roles.handlesCases { put(UsernameEntry(user.id), at: key) } else { delete(key) }
    }
}
