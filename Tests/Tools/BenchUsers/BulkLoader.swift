import ArgumentParser
import Domain
import Glibc
import KVStore

/// Writes many users in large transactions.
///
///     10,000 users ──▶ their rows ──▶ grouped by home ──▶ transactions of up to 1,000 rows
///
/// Automatic splits cut between homes, so each transaction stays in one partition. A user's rows are in several
/// transactions, so an interrupted load leaves incomplete users.
struct BulkLoader: Sendable {
    let store: any TransactionBackend

    private static let writers = 6
    /// Gives each home nearly enough rows for a full transaction.
    private static let chunkUsers = 10_000
    private static let progressInterval = Duration.seconds(5)
    /// Writes stall while compactions catch up.
    private static let timeout = Duration.seconds(600)

    /// Creates the users with these numbers, none of whom may exist, and reports the progress on standard error.
    func load(_ numbers: Range<Int>) async throws {
        let start = ContinuousClock.now
        var done = 0
        var reported = start
        var chunks = stride(from: numbers.lowerBound, to: numbers.upperBound, by: Self.chunkUsers).makeIterator()
        try await withThrowingTaskGroup(of: Int.self) { group in
            func startNext() {
                guard let first = chunks.next() else { return }
                group.addTask { try await write(first..<min(first + Self.chunkUsers, numbers.upperBound)) }
            }
            for _ in 0..<Self.writers { startNext() }
            while let count = try await group.next() {
                startNext()
                done += count
                guard .now - reported >= Self.progressInterval || done == numbers.count else { continue }
                reported = .now
                let rate = Int(Double(done) / ((reported - start) / .seconds(1)))
                let line = "\(numbers.lowerBound + done) of \(numbers.upperBound) users, \(rate) a second\n"
                _ = Glibc.write(STDERR_FILENO, line, line.utf8.count)
            }
        }
    }

    private func write(_ numbers: Range<Int>) async throws -> Int {
        let witness = SyntheticUser(numbers.lowerBound)
        guard Set(try await SignUpRecorder.rows(of: witness)) == Set(witness.signUpRows) else {
            throw ValidationError("a sign-up writes other rows than this tool; update SyntheticUser+Rows.swift")
        }
        var homes = [[Row]](repeating: [], count: Home.count)
        for user in numbers.lazy.map(SyntheticUser.init) {
            for row in user.signUpRows + [user.welcomeRow] { homes[Int(row.home.number)].append(row) }
        }
        while let rows = homes.popLast().map(Self.sorted) {
            for first in stride(from: 0, to: rows.count, by: TransactionLimits.operations) {
                try await insert(rows[first...].prefix(TransactionLimits.operations))
            }
        }
        return numbers.count
    }

    /// Inserts rows exactly once. The store looks up only the first key, which shows whether an earlier attempt with an
    /// unknown outcome has committed.
    private func insert(_ rows: ArraySlice<Row>) async throws {
        var changes = rows.map { TransactionDraft.Change(key: $0.key, .insert($0.value), isNew: true) }
        changes[0].isNew = false
        let draft = TransactionDraft(changes: changes)
        let deadline = ContinuousClock.now + Self.timeout
        var mayHaveCommitted = false
        while true {
            do throws(TransactionError) {
                _ = try await store.commit(draft, store.attempt(age: nil), patience: .seconds(30))
                return
            } catch {
                switch error {
                case .refused(.checkFailed, _) where mayHaveCommitted: return
                case .refused(.checkFailed, _): throw ValidationError("some of these users exist already")
                case .unknown: mayHaveCommitted = true
                case .conflict, .noLeader, .overloaded: break
                default: throw error
                }
                guard .now < deadline else { throw error }
            }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Sorts by key, which spares the store's only thread that work.
    private static func sorted(_ rows: [Row]) -> [Row] {
        let prefixes = rows.map { $0.key.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) } }
        let order = rows.indices.sorted { a, b in
            prefixes[a] == prefixes[b] ? rows[a].key.lexicographicallyPrecedes(rows[b].key) : prefixes[a] < prefixes[b]
        }
        return order.map { rows[$0] }
    }
}
