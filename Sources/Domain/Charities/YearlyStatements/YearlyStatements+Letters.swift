import DomainAccounts
package import DomainCore
import DomainDonors
package import DomainNotifications
import KVStore

/// The printing of a ``YearEnd``'s letters. Each row records which of its documents were printed, and the task
/// `confirmPost` marks only those as posted.
extension YearlyStatements {
    package typealias Letter = (documents: [Receipt], language: Language)

    /// The most letters in one file.
    package static let lettersPerFile = 500
    private static let rowsPerCommit = 100

    /// Prints the valid documents of each letter in a file. Records the export in the activity log.
    ///
    /// - Parameters:
    ///   - file: The number of the file, counted from 1.
    ///   - render: Makes the file. If it throws, no letter counts as printed.
    package func printLetters<File>(
        of state: YearEnd,
        file: Int,
        for user: UserID,
        render: ([Letter]) async throws -> File
    ) async throws -> File {
        let id = state.organization
        let snapshot = try await snapshot(of: id, for: user)
        let rows = try await snapshot.all(YearEndRow.self, under: state.list).collect().map(\.record)
            .filter { !$0.letter.isEmpty }.dropFirst((file - 1) * Self.lettersPerFile).prefix(Self.lettersPerFile)
        let keys = rows.flatMap(\.letter).map { ReceiptKeys.receipt($0, of: id) }
        let stored: [Stored<Receipt>] = try await snapshot.records(at: keys)
        var unread = stored[...]
        var letters: [Letter] = []
        var changed: [YearEndRow] = []
        for (old, donor) in zip(rows, try await snapshot.donors(rows.map(\.donor), of: id)) {
            let documents = old.letter.map { _ in unread.removeFirst().record }
            var row = old
            row.printed = []
            // Skip a letter whose statement is cancelled, because the statement carries the address.
            if documents[0].isValid, donor?.id == row.donor, donor?.name != nil {
                let language =
                    if let own = documents[0].language { own } else { try await snapshot.language(of: donor, in: id) }
                let valid = documents.filter(\.isValid)
                letters.append((valid, language))
                row.printed = valid.map(\.issuedNumber)
            }
            if row != old { changed.append(row) }
        }
        try await services.recordSensitive(.lettersExported, by: user, for: id)
        let result = try await render(letters)
        try await store(printed: changed, of: state)
        return result
    }

    /// Stores nothing if a task was running or has started since the rows were read, because the task replaces them.
    private func store(printed rows: [YearEndRow], of known: YearEnd) async throws {
        for start in stride(from: 0, to: rows.count, by: Self.rowsPerCommit) {
            let batch = rows[start...].prefix(Self.rowsPerCommit)
            _ = try await services.database.transact { txn in
                guard var state = try await txn.record(YearEnd.self, at: known.key)?.record, state.isFinished,
                    state.step == known.step
                else { return }
                for row in batch { txn.put(row, at: state.list.appending(row.donor)) }
                state.hasPrinted = state.hasPrinted || batch.contains { !$0.printed.isEmpty }
                txn.put(state, at: state.key)
            }
        }
    }
}
