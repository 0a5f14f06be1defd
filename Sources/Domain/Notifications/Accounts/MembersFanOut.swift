import DomainCore
import KVStore

/// Schedules an ``OwnerNotification`` for each user of a batch, if a message has too many recipients for one commit.
struct MembersFanOut: Job {
    static let kind = JobKind(11, "member-notices")
    /// Two batches must fit into one commit.
    static let batchSize = 200

    private let members: [UserID]
    private let message: OwnerMessage
    let revision: UInt64
    var unknownFields = UnknownFields()

    var subject: UInt64 { members.first?.rawValue ?? 0 }

    init(_ members: ArraySlice<UserID>, _ message: OwnerMessage, revision: UInt64) {
        self.members = Array(members)
        self.message = message
        self.revision = revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        members = try reader.numbers(1).map { UserID($0) }
        message = try reader.record(2)
        revision = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.numbers(1, members.map(\.rawValue))
        writer.record(2, message)
        writer.number(3, revision)
    }

    func run(at now: Instant, in txn: Transaction) throws(TransactionError) {
        for user in members {
            try txn.schedule(OwnerNotification(user, message, revision: revision), at: Home(of: user), due: now)
        }
    }

    static func handler() -> JobHandler {
        JobHandler.commit(MembersFanOut.self) { job, run in { try job.run(at: run.now, in: $0) } }
    }
}
