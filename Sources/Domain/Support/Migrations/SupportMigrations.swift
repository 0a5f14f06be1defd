package import DomainCore
import KVStore

extension Backfill {
    static let supportAddresses = Backfill("support-addresses", since: 4)
    static let supportDeadlines = Backfill("support-deadlines", since: 4)
    fileprivate static let supportWords = Backfill("support-words", since: 4)
    fileprivate static let formerAgents = Backfill("former-agents", since: 7)
}

extension SupportCapability {
    package static let backfillScans = [
        BackfillScan(.formerAgents, over: SupportCase.table) { rows, _, database in
            for row in rows { try await unassignFormerAgent(from: ScannedEntry(row).record(), database) }
        },
        BackfillScan(.supportWords, over: SupportCase.table) { rows, _, database in
            for row in rows { try await writeSearchTexts(of: ScannedEntry(row).record(), database) }
        },
    ]

    /// Unassigns the case of an agent who left below level 7, without a notification or a history entry.
    private static func unassignFormerAgent(from seen: SupportCase, _ database: Database) async throws {
        guard seen.status.isActive, seen.assignee != nil else { return }
        _ = try await database.transact { txn in
            guard let old = try await txn.supportCase(seen.id)?.record, let agent = old.assignee,
                try await txn.isFormerAgent(agent)
            else { return }
            var unassigned = old
            unassigned.assignee = nil
            try await txn.save(unassigned, replacing: old)
        }
    }

    private static func writeSearchTexts(of found: SupportCase, _ database: Database) async throws {
        _ = try await database.transact { txn in
            guard let current = try await txn.supportCase(found.id)?.record else { return }
            try await txn.index(SupportSearchText(subjectOf: current))
            try await txn.indexRequester(of: current)
        }
        let messages = ListCursor(pageSize: SupportIndexer.pageSize) {
            try await database.snapshot().allMessages(of: found, $0)
        }
        for try await message in messages { try await SupportIndexer(database).index(message.locator, in: found) }
    }
}
