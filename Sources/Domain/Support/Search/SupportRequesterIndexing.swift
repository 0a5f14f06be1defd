import DomainCore
import KVStore

/// Copies a new requester's name to the search texts of a case and of those merged into it.
struct SupportRequesterIndexing: Job {
    static let kind = JobKind(158, "support-requester-indexing")

    let subject: UInt64
    let revision: UInt64
    var unknownFields = UnknownFields()

    init(_ changed: SupportCase) {
        subject = changed.id.rawValue
        revision = changed.requesterRevision
    }

    static func handler(_ database: Database) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            let id = SupportCaseID(job.subject)
            let sources = try await run.snapshot.supportCase(id)?.record.sources ?? []
            for id in [id] + sources { try await SupportIndexer(database).requesterChanged(in: id) }
            return { _ in }
        }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        subject = try reader.number(1)
        revision = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, subject)
        writer.number(2, revision)
    }
}
