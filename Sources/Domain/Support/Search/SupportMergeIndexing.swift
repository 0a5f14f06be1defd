import DomainCore
import KVStore

/// Copies the messages of a merged case to the search texts of its target, a page at a time. A merged case gets no
/// further messages.
struct SupportMergeIndexing: Job {
    static let kind = JobKind(156, "support-merge-indexing")

    private let merged: SupportCaseID
    /// Counts the pages.
    private(set) var revision: UInt64 = 0
    private var cursor: [UInt8]?
    var unknownFields = UnknownFields()

    var subject: UInt64 { merged.rawValue }

    private init(_ merged: SupportCaseID) { self.merged = merged }

    static func start(_ merged: SupportCaseID, into target: SupportCase, in txn: Transaction) async throws {
        try await txn.index(SupportSearchText(awaitingMessagesOf: merged, in: target), isNew: true)
        try await txn.scheduleUnconditionally(Self(merged), at: Home(of: target.id), due: txn.now())
    }

    static func handler(_ database: Database) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            let chain = try await run.snapshot.mergeChain(from: job.merged)
            guard chain.count > 1 else { throw RecordError("support case \(job.merged) is not merged") }
            let request = PageRequest(limit: SupportIndexer.pageSize, after: job.cursor)
            let page = try await run.snapshot.allMessages(of: chain[0], request)
            for message in page.items { try await SupportIndexer(database).index(message.locator, in: chain[1]) }
            return { txn in
                guard let cursor = page.next else {
                    return try await txn.remove(SupportSearchText(awaitingMessagesOf: job.merged, in: chain[1]))
                }
                var next = job
                next.revision = job.revision + 1
                next.cursor = cursor
                try txn.schedule(next, at: run.home, due: run.now)
            }
        }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        merged = try reader.id(1)
        revision = try reader.number(2)
        cursor = try reader.bytes(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, merged)
        writer.number(2, revision)
        writer.bytes(3, cursor)
    }
}
