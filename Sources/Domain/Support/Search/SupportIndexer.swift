import DomainAccounts
import DomainCore
import KVStore

/// Writes the search texts that do not fit the transaction that caused them, with one commit for each.
///
/// Each commit reads the original, so it is idempotent and cannot bring back an erased word.
struct SupportIndexer {
    /// A message may have 80 KB.
    static let pageSize = 20

    private let database: Database

    init(_ database: Database) { self.database = database }

    func requesterChanged(in id: SupportCaseID) async throws {
        _ = try await database.transact { txn in
            if let found = try await txn.supportCase(id)?.record { try await txn.indexRequester(of: found) }
        }
    }

    /// Updates a message's copies in its own case and along that case's chain of merges.
    func messageChanged(_ message: SupportMessageLocator) async throws {
        for found in try await database.snapshot().mergeChain(from: message.caseID) {
            try await index(message, in: found)
        }
    }

    func index(_ locator: SupportMessageLocator, in found: SupportCase) async throws {
        _ = try await database.transact { txn in
            guard let message = try await txn.record(SupportMessage.self, at: locator.key)?.record else { return }
            try await txn.index(SupportSearchText(message, in: found))
        }
    }
}

extension Transaction {
    /// - Parameter isNew: Whether this transaction creates the original, so that there is no copy to read.
    func index(_ text: SupportSearchText, isNew: Bool = false) async throws {
        let old: SupportSearchText? = isNew ? nil : try await record(at: SupportSearchText.table.key(text))?.record
        if text != old { try await save(text, replacing: old) }
    }

    func indexRequester(of found: SupportCase, isNew: Bool = false) async throws {
        var account: User?
        if let id = found.requester.user, try await !isErased(id) { account = try await user(id) }
        try await index(SupportSearchText(requesterOf: found, account: account), isNew: isNew)
    }
}
