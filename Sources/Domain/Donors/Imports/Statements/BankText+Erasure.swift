internal import DomainCore
internal import KVStore

extension DonorContext {
    private static let linesPerErasure = 20

    /// Removes the bank's text from each line that names a donor. Idempotent.
    ///
    /// No line with a text refers to a donor record, so it reads all of the organization's lines. Call it before deleting
    /// the record, so that a retry still has the name.
    func eraseBankTexts(naming donor: DonorRecord) async throws {
        guard database.level >= .bankLines else { return }
        let (organization, search) = (donor.organization, NameSearch(donor.details))
        let all = try await database.snapshot().all(LineDecision.self, under: DecisionKeys.all(of: organization))
        let keys = try await all.collect(limit: .max) { search.matches($0.record.text) }.items.map {
            DecisionKeys.decision($0.record.id, of: organization)
        }
        for start in stride(from: 0, to: keys.count, by: Self.linesPerErasure) {
            let batch = Array(keys[start...].prefix(Self.linesPerErasure))
            _ = try await database.transact { txn in
                txn.allowDiskReserve()
                for key in batch {
                    guard var line = try await txn.record(LineDecision.self, at: key)?.record, line.text != nil else {
                        continue
                    }
                    let old = line
                    line.text = .erased
                    try await txn.save(line, replacing: old)
                }
                // The other writers of lines detect conflicts through the book.
                try await txn.touchContactBook(of: organization)
            }
        }
    }
}

/// Finds a donor's email address or name anywhere in a bank's text, also in forms such as `ALDER A`.
private struct NameSearch {
    private let name: PersonName.Comparison
    private let lastNames: [String]
    /// A name of one word counts only as the whole payer.
    private let phrases: [[String]]

    init(_ donor: ContactDetails) {
        let parsed = PersonName(donor.name)
        (name, lastNames) = (PersonName.Comparison(parsed), parsed.spellingsOfLastName)
        phrases = [donor.name, donor.email ?? ""].map(\.searchWords).filter { $0.count > 1 }
    }

    func matches(_ text: BankText?) -> Bool {
        guard let text, text != .erased else { return false }
        let words = [text.payer, text.purpose, text.reference].flatMap { $0?.searchWords ?? [] }
        if phrases.contains(where: { LineWords.has($0, in: words) }) { return true }
        guard words.contains(where: lastNames.contains) else { return false }
        let runs = words.indices.dropLast().flatMap { start in
            (2...4).map { words[start...].prefix($0).joined(separator: " ") }
        }
        return (runs + [text.payer ?? text.description]).contains { name.matches(.init(PersonName($0))) }
    }
}
