import DomainAccounts
package import DomainCore
import DomainDonors
import KVStore

/// Imports belong to an organization. A user's own imports are those of their personal organization.
///
/// These steps run before those of `DonorsCapability`, so a running import creates no more contacts while the contacts
/// are erased. `DonorsCapability` deletes the user's upload usage, which shares a table with its own counters.
extension ImportsCapability: PersonalDataProvider {
    package static let personalData: [PersonalDataPart] = [
        .each("gift-imports", under: { ImportKeys.imports(of: .personal($0)) }, deleteImport),
        .each("line-decisions", under: { DecisionKeys.all(of: .personal($0)) }, deleteDecision),
        .delete(under: { DonorKeys.rows(.importIndexes, of: .personal($0)) }),
    ]

    /// A decision has an index entry for each import that contains it, so each has its own commit.
    @Sendable private static func deleteDecision(
        _ stored: Stored<LineDecision>,
        _ context: inout ErasureContext
    ) async throws {
        _ = try await context.registry.services.database.transact { try await $0.remove(stored.record) }
    }

    /// A file has more parts than a page of an erasure allows for, so each import has its own commit.
    @Sendable private static func deleteImport(
        _ entry: Stored<DonorReference>,
        _ context: inout ErasureContext
    ) async throws {
        let key = ImportKeys.giftImport(GiftImportID(entry.record.id))
        _ = try await context.registry.services.database.transact { txn in
            if let found = try await txn.record(GiftImport.self, at: key) { try await txn.discard(found.record) }
        }
    }
}
