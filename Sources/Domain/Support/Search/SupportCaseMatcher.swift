import DomainAccounts
import DomainCore
import KVStore

/// Compares cases with the words of one search, by what the caller may read of them.
struct SupportCaseMatcher {
    /// The work of one request. A case that was begun is always read to its end.
    private static let maxCases = 200
    private static let maxBytes = 8 << 20

    private let words: [String]
    private var cases = 0
    private var bytes = 0

    init(_ search: TextSearch) { words = search.words }

    var isExhausted: Bool { cases >= Self.maxCases || bytes >= Self.maxBytes }

    mutating func matches(_ reader: SupportCaseReader) async throws -> Bool {
        cases += 1
        let found = reader.record
        var missing = words
        func completes(_ text: SupportSearchText) -> Bool {
            missing.removeAll(where: text.terms.matches)
            return missing.isEmpty
        }
        if completes(SupportSearchText(subjectOf: found)) { return true }
        var account: User?
        if let id = found.requester.user { account = try await reader.snapshot.user(id) }
        if completes(SupportSearchText(requesterOf: found, account: account)) { return true }
        for try await message in ListCursor(pageSize: PageRequest.usualLimit, reader.messages) {
            bytes += message.text.utf8.count
            if completes(SupportSearchText(message, in: found)) { return true }
        }
        return false
    }
}
