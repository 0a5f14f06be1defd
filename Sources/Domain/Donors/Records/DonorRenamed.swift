package import DomainAccounts
import DomainCore
package import KVStore

/// Copies a user's current name and email address to their donor records, a page at a time, so that searches find them.
/// ``DonorReader`` applies the profile when it loads a record, so the job only stores the records again.
struct DonorRenamed: Job {
    static let kind = JobKind(189, "donor-renamed")

    let user: UserID
    /// A unique number, because the jobs of two changes may overlap.
    let revision: UInt64
    let cursor: [UInt8]?
    var subject: UInt64 { user.rawValue }
    var unknownFields = UnknownFields()

    init(_ user: UserID, revision: UInt64, after cursor: [UInt8]?) {
        self.user = user
        self.revision = revision
        self.cursor = cursor
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        self.init(try reader.id(1), revision: try reader.number(2), after: try reader.bytes(ifPresent: 3))
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.number(2, revision)
        writer.bytes(3, cursor)
    }

    static func handler(_ context: DonorContext) -> JobHandler {
        .commit(Self.self) { job, run in
            let page = try await run.snapshot.donorRecords(of: job.user, PageRequest(limit: 10, after: job.cursor))
            try await context.change(page.items) { book, id in book.keep(id) }
            guard let cursor = page.next else { return { _ in } }
            let next = Self(job.user, revision: try await run.mint(1)[0], after: cursor)
            return { try $0.schedule(next, at: run.home, due: run.now) }
        }
    }
}

extension DonorsCapability: ProfileObserver {
    package static func profileChanged(from old: User, to new: User, in txn: Transaction) async throws {
        for user in [new.id] + new.claimedGuests {
            if try await txn.allEntries(under: Table.userDonorRecords.rows(of: user)).isEmpty() { continue }
            let now = try await txn.startTimestamp()
            try txn.schedule(
                DonorRenamed(user, revision: now.rawValue, after: nil),
                at: Home(of: user),
                due: now.instant
            )
        }
    }
}

extension Snapshot {
    /// Returns a page of a user's records in all organizations.
    func donorRecords(of user: UserID, _ request: PageRequest) async throws -> Page<DonorRecord> {
        try await page(DonorRecord.byUser, under: Table.userDonorRecords.rows(of: user), request).map(\.record)
    }
}

extension DonorContext {
    /// Reads each record again, and changes it in a commit of its own.
    func change(_ records: [DonorRecord], _ change: (DonorBook, DonorID) -> Void) async throws {
        for record in records {
            _ = try await database.transact { txn in
                let book = try await DonorBook(of: record.organization, in: txn, self)
                try await book.reader.load([record.id])
                change(book, record.id)
                try await book.save()
            }
        }
    }
}
