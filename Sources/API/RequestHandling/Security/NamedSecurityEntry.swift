package import DomainAccounts
package import DomainCore
import KVStore

/// An entry of the security log with the current user names of its accounts. An erased user has none.
package struct NamedSecurityEntry: Sendable {
    package let entry: SecurityEntry
    package let actorName: String?
    package let subjectName: String?
}

extension SecurityEntry.List: NamedCase {}

extension Sessions {
    /// Returns a page of the security log, including what this node has counted so far. Requires an admin.
    package func securityEntries(
        _ list: SecurityEntry.List,
        of user: UserID?,
        _ request: PageRequest,
        _ actor: Actor
    ) async throws -> Page<NamedSecurityEntry> {
        guard let services = users?.accounts.services else { throw DomainError.notFound }
        await securityLog.flush()
        let page = try await SecurityLog(services).entries(list, of: user, request, actor)
        let ids = Array(Set(page.items.flatMap(\.users)))
        var names: [UserID: String] = [:]
        for (id, found) in zip(ids, try await services.database.snapshot().users(ids)) {
            names[id] = found?.username.description ?? operators.username(ofAccount: id.description)
        }
        return page.map { entry in
            NamedSecurityEntry(
                entry: entry,
                actorName: entry.actor.flatMap { names[$0] },
                subjectName: entry.affectedUser.flatMap { names[$0] }
            )
        }
    }
}
