package import DomainCore
package import KVStore

extension Table {
    /// user → ``UsernameEntry``, for agents and admins; in bucket 0
    package static let agentIndex = Table(0xAF)
    /// The number is shared with tables of support cases.
    static let agentBackfill = Table(0xAB)
}

/// The users who handle support cases. Roles granted below feature level 3 are missing until they are backfilled.
package enum AgentIndex {
    package static let entries = DomainKey(.agentIndex, in: Bucket(0))

    @Sendable package static func key(of user: UserID) -> DomainKey { entries.appending(user) }

    static let backfill = Backfill(
        "agents",
        since: .realMoney,
        stateKey: DomainKey(.agentBackfill, in: Bucket(0)).appending(byte: 2),
        isWrittenFromLevel: true
    )

    /// Returns the cursor of `Snapshot.agents(_:)` that resumes after a user.
    package static func cursor(after user: UserID) -> [UInt8] { entries.place(of: key(of: user).bytes) }

    /// Returns the agents among one page of all users, and the cursor of the next page.
    package static func search(
        _ page: PageRequest,
        _ snapshot: Snapshot
    ) async throws -> (agents: [UserID], next: [UInt8]?) {
        let ids = try await UserList.page(page, snapshot)
        let keys = ids.items.map(DomainKey.user)
        var agents: [UserID] = []
        for (key, entry) in zip(keys, try await snapshot.entries(at: keys)) {
            guard let entry else { continue }
            let user = try Stored<User>(entry, at: key.bytes).record
            if user.roles.handlesCases { agents.append(user.id) }
        }
        return (agents, ids.next)
    }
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
    package var handlesCases: Bool { !isDisjoint(with: [.agent, .admin]) }
}

extension Transaction {
    package func updateAgentIndex(_ user: User) {
        let key = AgentIndex.key(of: user.id)
        if user.roles.handlesCases { put(UsernameEntry(user.id), at: key) } else { delete(key) }
    }
}
