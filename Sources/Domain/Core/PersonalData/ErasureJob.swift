package import KVStore

/// Makes one commit of an erasure and schedules the next, until the last pass has ended.
package struct ErasureJob: Job {
    package static let kind = JobKind(115, "erasure")

    package let user: UserID
    /// See ``Erasure/generation``.
    package let generation: UInt64
    /// The position in the chain of jobs, so that a job and its successor have different keys.
    private(set) var sequence: UInt64 = 0
    package var unknownFields = UnknownFields()

    package var subject: UInt64 { user.rawValue }
    package var revision: UInt64 { generation << 32 | sequence }

    package var successor: ErasureJob {
        var next = self
        next.sequence += 1
        return next
    }

    init(_ erasure: Erasure) {
        user = erasure.user
        generation = erasure.generation
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        generation = try reader.number(2)
        sequence = try reader.number(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.number(2, generation)
        writer.number(3, sequence)
    }
}

extension Transaction {
    /// Stores a new or restarted erasure, and schedules the job that runs its passes.
    package func start(_ erasure: Erasure, due: Instant) throws(TransactionError) {
        put(erasure, at: erasure.key)
        try schedule(ErasureJob(erasure), at: Home(of: erasure.user), due: due)
    }
}
