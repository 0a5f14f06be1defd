import DomainAccounts
package import DomainCore
package import KVStore

extension RecordView {
    package func supportCase(_ id: SupportCaseID) async throws(TransactionError) -> Stored<SupportCase>? {
        try await record(at: SupportKeys.supportCase(id))
    }

    package func supportCase(number: UInt64) async throws(TransactionError) -> Stored<SupportCase>? {
        let key = SupportKeys.numbers.appendingNewestFirst(number)
        guard let entry = try await record(SupportCaseEntry.self, at: key) else { return nil }
        return try await supportCase(entry.record.id)
    }

    /// Returns the case that gets the messages addressed to a case: the end of its chain of merges.
    package func supportCase(following id: SupportCaseID) async throws(TransactionError) -> SupportCase? {
        let last = try await mergeChain(from: id).last
        return last?.mergedInto == nil ? last : nil
    }

    /// Returns a case, the case that it was merged into, and so on.
    func mergeChain(from id: SupportCaseID) async throws(TransactionError) -> [SupportCase] {
        var chain = [SupportCase]()
        var next = Optional(id)
        while let current = next, let found = try await supportCase(current)?.record {
            guard chain.count <= SupportLimits.mergedCases else {
                throw .unreadable("the merges of support case \(id) do not end")
            }
            chain.append(found)
            next = found.mergedInto
        }
        return chain
    }

    /// Returns whether a user may act as a case's requester. An organization's case belongs to its current managers and
    /// owners, whoever raised it. The case of an address belongs to the user who has confirmed that address, unless
    /// they are an agent.
    func isRequester(_ user: UserID, of found: SupportCase) async throws -> Bool {
        if let organization = found.organization { return try await organizes(user, organization) }
        guard let address = found.requester.mailAddress else { return found.requester == .user(user) }
        return try await self.user(user)?.requesterAddress == address
    }

    /// Returns whether a case is a user's own, even if they lack the second factor to read it. They are never its
    /// agent.
    func isParty(_ user: UserID, to found: SupportCase) async throws -> Bool {
        guard let organization = found.organization else { return try await isRequester(user, of: found) }
        return try await effectiveRole(of: user, in: organization, for: .standingGrant) ?? .member >= .manager
    }

    func organizes(_ user: UserID, _ organization: OrganizationID) async throws -> Bool {
        try await effectiveRole(of: user, in: organization) ?? .member >= .manager
    }
}

extension Snapshot {
    /// Returns one page of the visible and internal messages of a case and of those merged into it, oldest first.
    func allMessages(of found: SupportCase, _ page: PageRequest) async throws -> Page<SupportMessage> {
        try await SupportCaseReader(stored: Stored(found, version: .zero), role: .agent, snapshot: self).messages(page)
    }
}
