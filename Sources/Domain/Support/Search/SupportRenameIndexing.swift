package import DomainAccounts
import DomainCore
package import KVStore

/// Copies a user's current name to the search texts of the cases that they raised, a page at a time.
struct SupportRenameIndexing: Job {
    static let kind = JobKind(157, "support-rename-indexing")

    let user: UserID
    /// Unique, because the jobs of two changes may overlap.
    let revision: UInt64
    let cursor: [UInt8]?
    var unknownFields = UnknownFields()

    var subject: UInt64 { user.rawValue }

    init(_ user: UserID, revision: UInt64, after cursor: [UInt8]?) {
        self.user = user
        self.revision = revision
        self.cursor = cursor
    }

    static func handler(_ database: Database) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            let request = PageRequest(limit: SupportIndexer.pageSize, after: job.cursor)
            let page = try await run.snapshot.page(
                SupportCase.ofUser,
                under: SupportKeys.cases(raisedBy: job.user),
                request
            )
            for found in page.items {
                try await SupportIndexer(database).requesterChanged(in: found.record.id)
            }
            guard let cursor = page.next else { return { _ in } }
            let next = Self(job.user, revision: try await run.mint(1)[0], after: cursor)
            return { try $0.schedule(next, at: run.home, due: run.now) }
        }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        self.init(try reader.id(1), revision: try reader.number(2), after: try reader.bytes(ifPresent: 3))
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.number(2, revision)
        writer.bytes(3, cursor)
    }
}

extension SupportCapability: ProfileObserver {
    package static func profileChanged(from old: User, to new: User, in txn: Transaction) async throws {
        guard new.profile.name != old.profile.name else { return }
        if try await txn.allEntries(under: SupportKeys.cases(raisedBy: new.id)).isEmpty() { return }
        let now = try await txn.startTimestamp()
        let job = SupportRenameIndexing(new.id, revision: now.rawValue, after: nil)
        try txn.schedule(job, at: Home(of: new.id), due: now.instant)
    }
}
