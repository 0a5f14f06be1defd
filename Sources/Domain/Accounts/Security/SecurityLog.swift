package import DomainCore
import KVStore

/// The stored log of sensitive actions and refused logins, for admins.
package struct SecurityLog: Sendable {
    /// Repetitions of an event that has no transaction of its own, which a node has counted.
    package struct Tally: Sendable {
        package let action: ActivityAction
        package let list: SecurityEntry.List
        package let actor: UserID?
        package var keyID: UInt64?
        package var client: String?
        package var last: Instant?
        package var count: UInt64 = 0

        package init(_ action: ActivityAction, in list: SecurityEntry.List, by actor: UserID?) {
            self.action = action
            self.list = list
            self.actor = actor
        }

        /// Returns an entry with an unused key. A key lacks the phrase and the API key, and concurrent transactions may
        /// share their start.
        func entry(in txn: Transaction) async throws -> SecurityEntry {
            var entry = SecurityEntry(self, at: try await txn.startTimestamp())
            while list == .actions, try await txn.get(entry.key(of: nil).bytes) != nil {
                entry = SecurityEntry(self, at: Timestamp(entry.timestamp + 1))
            }
            return entry
        }
    }

    private static let deleteBatchSize = 200

    private let database: Database

    package init(_ services: Services) { database = services.database }

    /// Returns one list, newest first. Requires an admin.
    ///
    /// - Parameter user: Selects the entries in which this user acts or is affected.
    package func entries(
        _ list: SecurityEntry.List,
        of user: UserID?,
        _ page: PageRequest,
        _ actor: Actor
    ) async throws -> Page<SecurityEntry> {
        try actor.require(.admin)
        return try await database.snapshot().records(SecurityEntry.self, under: list.keys(of: user), page).map(\.record)
    }

    /// Returns the entries whose transactions have committed, each once.
    package func committed(among entries: [SecurityEntry]) async throws -> [SecurityEntry] {
        var seen: Set<SecurityEntry> = []
        let found = try await database.snapshot().entries(at: entries.map { $0.key(of: nil) })
        return zip(entries, found).filter { $1 != nil && seen.insert($0).inserted }.map(\.0)
    }

    /// Writes one entry for each tally, in one commit.
    package func append(_ tallies: [Tally]) async throws {
        guard !tallies.isEmpty else { return }
        _ = try await database.transact { txn in
            for tally in tallies {
                var entry = try await tally.entry(in: txn)
                if let actor = tally.actor, try await txn.isErased(actor) { entry.client = nil }
                try await txn.save(entry, replacing: nil)
            }
        }
    }

    /// Deletes the entries that have outlived their list's retention.
    package func removeExpired() async throws {
        for list in SecurityEntry.List.allCases {
            let cutoff = try await database.snapshot().timestamp.instant.advanced(by: .zero - list.retention)
            let prefix = list.keys(of: nil)
            let newest = prefix.appendingNewestFirst(Timestamp(milliseconds: cutoff.milliseconds).rawValue)
            var cursor: [UInt8]? = prefix.place(of: newest.bytes)
            while cursor != nil {
                let request = PageRequest(limit: Self.deleteBatchSize, after: cursor)
                let page = try await database.snapshot().records(SecurityEntry.self, under: prefix, request)
                cursor = page.next
                if page.items.isEmpty { continue }
                _ = try await database.transact { txn in
                    for stored in page.items { try await txn.remove(stored.record) }
                }
            }
        }
    }

    // MARK: Personal data

    static let personalData: [PersonalDataPart] = [
        .export("securityLog") { context in
            let prefix = SecurityEntry.keys(of: context.user)
            let page = try await context.snapshot.records(SecurityEntry.self, under: prefix, context.page)
            let rows = page.items.map(\.record).filter { $0.actor == context.user }.map { entry -> ExportValue in
                ["action": .text(entry.action.name), "at": .init(entry.at), "client": .init(entry.client)]
            }
            return (rows, page.next)
        },
        .each("security-log", under: SecurityEntry.keys(of:)) { (copy: Stored<SecurityEntry>, context) in
            guard copy.record.actor == context.user, copy.record.client != nil,
                let stored = try await context.snapshot.record(SecurityEntry.self, at: copy.record.key(of: nil))
            else { return }
            var entry = stored.record
            entry.client = nil
            context.replace(stored, with: entry)
        },
    ]
}
