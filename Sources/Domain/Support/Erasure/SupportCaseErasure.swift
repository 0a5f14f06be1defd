import DomainCore
import KVStore

/// Finishes an agent's erasure of a case: the cases that were merged into it, and all messages, a page at a time.
struct SupportCaseErasure: Job {
    static let kind = JobKind(159, "support-case-erasure")

    let subject: UInt64
    /// The erasure's history entry in the upper half, and the page in the lower.
    private(set) var revision: UInt64
    private var cursor: [UInt8]?
    var unknownFields = UnknownFields()

    init(_ id: SupportCaseID, _ thread: SupportThread) {
        subject = id.rawValue
        revision = thread.historyCount << 32
    }

    static func handler(_ cases: SupportCases) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            guard let found = try await run.snapshot.supportCase(SupportCaseID(job.subject))?.record else {
                throw RecordError("support case \(job.subject) is missing")
            }
            if job.cursor == nil { for id in found.sources { try await cases.eraseRecord(id) } }
            let request = PageRequest(limit: SupportIndexer.pageSize, after: job.cursor)
            let page = try await run.snapshot.allMessages(of: found, request)
            for message in page.items { try await cases.eraseMessage(message.locator) }
            return { txn in
                guard let cursor = page.next else { return }
                var next = job
                next.revision = job.revision + 1
                next.cursor = cursor
                try txn.schedule(next, at: run.home, due: run.now)
            }
        }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        subject = try reader.number(1)
        revision = try reader.number(2)
        cursor = try reader.bytes(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, subject)
        writer.number(2, revision)
        writer.bytes(3, cursor)
    }
}
