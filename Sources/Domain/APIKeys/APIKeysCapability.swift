package import DomainAccounts
package import DomainCore
import KVStore

/// The credentials of programs.
///
/// An ``APIKey`` belongs to a namespace of the key-value service, to an organization or to the cluster. Each
/// ``APIKeyScope`` of a key allows a set of routes. The ``APIKeySecret`` is returned once, when the key is created, and
/// the store keeps only its digest. Revoking a key deletes its record and writes a `Revocation` for all nodes.
///
/// An organization's key acts for its creator, with their current role. It is suspended while the creator is blocked,
/// and ends for good if they are erased, or leave the organization, even if they join again. It also ends when their
/// account is recovered: see `PersonalGrant`. The other keys belong to their programs, and outlive their creators' rights.
///
/// Keys are checked before any route runs, so the web layer creates ``APIKeys`` itself and nothing is registered here.
///
/// A password reset ends only an organization's keys, so that it does not stop an application or a backup. A key's last
/// use is written at most once an hour, in the background, so that read requests write nothing.
package enum APIKeysCapability: Capability {
    package static let tables: [any DeclaredTables] = [APIKey.table]

    package static func register(in registry: inout ServiceRegistry) {}
}

extension APIKeysCapability: RightsProvider {
    /// A key of a namespace or the cluster belongs to its program, and does not depend on the admin who created it.
    package static let grants = [Grant("organization-api-keys", endsWith: [.block, .removal, .recovery])]

    package static let unconditionalJobs: [JobKind] = []
}

extension APIKeysCapability: CarryOverProvider {
    /// An organization's key was handed out for test data, and must not reach real donors.
    package static var carriedTables: [CarriedTable] {
        [
            CarriedTable("api-keys") { row, live in
                guard try row.record(APIKey.self).organization == nil else {
                    return live.leaveBehind("organizations' API keys")
                }
                try live.keep(row)
            }
        ]
    }
}

extension APIKeysCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .export("apiKeys") { context in
            let page = try await context.snapshot.page(APIKey.lists, under: keys(of: context.user), context.page)
            let rows = page.items.map(\.record).map { key -> ExportValue in
                ["id": .init(key.id), "name": .text(key.name), "createdAt": .init(key.createdAt)]
            }
            return (rows, page.next)
        },
        .step("api-keys") { context in
            let request = PageRequest(after: context.cursor)
            let page = try await context.snapshot.page(APIKey.lists, under: keys(of: context.user), request)
            for key in page.items where key.record.organization != nil { context.replace(key, with: nil) }
            return page.next
        },
    ]

    private static func keys(of creator: UserID) -> DomainKey { APIKey.List.creator.of(creator.rawValue) }
}
