import Domain
import KVStore

/// Writes jobs of kinds that the product has.
struct TimerWriter {
    private static let timersOfCommit = 500
    /// How many homes are written to at once.
    private static let writers = 8

    private let database: Database

    init(_ database: Database) { self.database = database }

    /// Returns once the node knows the cluster's time, and so can take part in transactions.
    func waitForTime() async throws {
        _ = try await database.snapshot(patience: .seconds(30))
    }

    /// Timers that are due in a year or later, spread over all homes and a month.
    func writeIdle(_ count: Int) async throws {
        if count == 0 { return }
        let year = try await now().advanced(by: .seconds(365 * 86_400))
        let homes = Home.count
        try await withThrowingTaskGroup(of: Void.self) { group in
            for writer in 0..<Self.writers {
                group.addTask {
                    for number in stride(from: writer, to: homes, by: Self.writers) {
                        let share = (count - number + homes - 1) / homes
                        let timers = (0..<share).map { place in
                            let subject = UInt64(place * homes + number + 1)
                            let due = year.advanced(by: .milliseconds(Int64(place) * 2_592_000_000 / Int64(share)))
                            return (ResetCleanupJob(subject: subject), due)
                        }
                        try await write(timers, at: Home(UInt8(number)))
                    }
                }
            }
            try await group.waitForAll()
        }
    }

    /// Timers that each write a notification for a user, all due at the same millisecond.
    func write(for users: [UserID], each: Int, due: Instant) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for user in users {
                group.addTask {
                    let timers = (1...each).map { (PasswordChangedJob(user: user, revision: UInt64($0), at: due), due) }
                    try await write(timers, at: Home(of: user))
                }
            }
            try await group.waitForAll()
        }
    }

    private func now() async throws -> Instant { try await database.snapshot().timestamp.instant }

    private func write(_ timers: [(job: some Job, due: Instant)], at home: Home) async throws {
        for begin in stride(from: 0, to: timers.count, by: Self.timersOfCommit) {
            let part = timers[begin..<min(begin + Self.timersOfCommit, timers.count)]
            var isWritten = false
            while !isWritten {
                do {
                    _ = try await database.transact(patience: .seconds(30)) { txn in
                        for (job, due) in part { try txn.schedule(job, at: home, due: due) }
                    }
                    isWritten = true
                } catch TransactionError.refused(.checkFailed, _) {
                    // An earlier attempt with an unknown outcome has committed.
                    isWritten = true
                } catch TransactionError.unknown, TransactionError.conflict, TransactionError.noLeader,
                    TransactionError.overloaded
                {
                    // An earlier attempt may still block this one.
                    continue
                }
            }
        }
    }
}

/// A job of the kind that removes the record of an old password reset, of which there is none.
private struct ResetCleanupJob: Job {
    static let kind = JobKind(6, "password-reset-over")
    let subject: UInt64
    var unknownFields = UnknownFields()

    init(subject: UInt64) { self.subject = subject }

    init(from reader: inout RecordReader) throws(RecordError) {
        _ = try reader.number(1)
        subject = try reader.number(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, 1)
        writer.number(2, subject)
    }
}

/// A job of the kind that notifies a user of a password change.
private struct PasswordChangedJob: Job {
    static let kind = JobKind(2, "password-changed")
    let user: UserID
    let revision: UInt64
    let at: Instant
    var subject: UInt64 { user.rawValue }
    var unknownFields = UnknownFields()

    init(user: UserID, revision: UInt64, at: Instant) {
        self.user = user
        self.revision = revision
        self.at = at
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        at = try reader.instant(2)
        revision = 0
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.instant(2, at)
    }
}
