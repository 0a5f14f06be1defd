import DomainCore
package import DomainDonors
package import KVStore

extension ImportsCapability: DonorMentionEraser {
    private static let linesPerErasure = 20

    /// Removes the bank's text from each line that names a donor, accounts for one of their gifts, or remembers them as
    /// its payer, and ends that memory. Idempotent.
    ///
    /// No index leads from a donor to such lines, so this reads all of the organization's lines.
    package static func eraseMentions(of donor: DonorRecord, in database: Database) async throws {
        let organization = donor.organization
        let mentions = try await database.snapshot().mentions(of: donor)
        for start in stride(from: 0, to: mentions.count, by: linesPerErasure) {
            let batch = Array(mentions[start...].prefix(linesPerErasure))
            _ = try await database.transact { txn in
                txn.allowDiskReserve()
                for mention in batch {
                    let key = DecisionKeys.decision(mention.line, of: organization)
                    guard let old = try await txn.record(LineDecision.self, at: key)?.record else { continue }
                    var line = old
                    if line.text != nil { line.text = .erased }
                    if let memory = mention.memory, line.formerAnswer == memory {
                        line.formerAnswer = nil
                        line.isRemembered = false
                    }
                    try await txn.save(line, replacing: old)
                }
                // The other writers of lines detect conflicts through the contact book.
                try await txn.touchContactBook(of: organization)
            }
        }
    }
}

private struct Mention {
    let line: LineID
    /// The line's ``LineDecision/formerAnswer``, if that names the donor.
    let memory: RememberedAnswer?
}

extension Snapshot {
    fileprivate func mentions(of donor: DonorRecord) async throws -> [Mention] {
        let search = NameSearch(donor.details)
        var found: [Mention] = []
        try await all(LineDecision.self, under: DecisionKeys.all(of: donor.organization)).forEachPage { page in
            let hasText = { (line: LineDecision) in line.text != nil && line.text != .erased }
            let lines = page.map(\.record).filter { hasText($0) || $0.formerAnswer != nil }
            let ids = lines.flatMap(\.claims).filter { $0.kind == .offlineGift }.map { OfflineGiftID($0.id) }
            let gifts = try await offlineGifts(withIDs: ids, of: donor.organization).compactMap(\.self)
            let own = Set(gifts.filter { $0.contact == donor.id }.map { MoneyReference($0.id) })
            for line in lines {
                if line.formerAnswer?.donor == donor.id {
                    found.append(Mention(line: line.id, memory: line.formerAnswer))
                } else if hasText(line), search.matches(line.text) || !own.isDisjoint(with: line.claims) {
                    found.append(Mention(line: line.id, memory: nil))
                }
            }
        }
        return found
    }
}

/// Finds a donor's email address or name anywhere in a bank's text, also in forms such as `ALDER A`.
private struct NameSearch {
    private let name: PersonName.Comparison
    private let lastNames: [String]
    /// The name and the email address, as runs of words. A name of one word matches only as the whole payer.
    private let phrases: [[String]]

    init(_ donor: ContactDetails) {
        let parsed = PersonName(donor.name)
        name = PersonName.Comparison(parsed)
        lastNames = parsed.spellingsOfLastName
        phrases = [donor.name, donor.email ?? ""].map(\.searchWords).filter { $0.count > 1 }
    }

    func matches(_ text: BankText?) -> Bool {
        guard let text else { return false }
        let words = [text.payer, text.purpose, text.reference].flatMap { $0?.searchWords ?? [] }
        if phrases.contains(where: { LineWords.has($0, in: words) }) { return true }
        guard words.contains(where: lastNames.contains) else { return false }
        let runs = words.indices.dropLast().flatMap { start in
            (2...4).map { words[start...].prefix($0).joined(separator: " ") }
        }
        return (runs + [text.payer ?? text.description]).contains { name.matches(.init(PersonName($0))) }
    }
}
