import DomainCore
import KVStore

/// The readable part of an event's short URL, such as `clean-water`.
///
/// A slug is never released, because posters and QR codes outlive a change of the URL. An event's former slugs keep
/// leading to it. If the owner of a personal event is erased, its slugs lead nowhere, and a hash keeps them taken.
package enum EventSlug {
    package static let length = 3...60
    /// The number of slugs that one event may ever claim.
    package static let limit = 10

    /// Turns typed text such as `Clean Water!` into `clean-water`. The result may be invalid.
    package static func normalized(_ text: String) -> String { text.searchWords.joined(separator: "-") }

    package static func isValid(_ slug: String) -> Bool {
        length.contains(slug.utf8.count)
            && slug.split(separator: "-", omittingEmptySubsequences: false).allSatisfy(isWord)
    }

    private static func isWord(_ word: some StringProtocol) -> Bool {
        !word.isEmpty && word.utf8.allSatisfy { (48...57).contains($0) || (97...122).contains($0) }
    }

    /// Returns slugs for a name, best first. There are none for a name without Latin letters or digits.
    package static func candidates(for name: String) -> [String] {
        var base = ""
        for word in name.searchWords where isWord(word) {
            guard base.utf8.count + word.utf8.count < 40 else { break }
            base += base.isEmpty ? word : "-" + word
        }
        return isValid(base) ? [base] + (2...9).map { "\(base)-\($0)" } : []
    }

    static func key(_ slug: String) -> DomainKey { DomainKey(.eventSlugs, in: Bucket(of: slug)).appending(slug) }

    /// Gives an event that never had a slug the first free candidate for its name, if there is one.
    static func derive(for event: inout Event, in txn: Transaction) async throws(TransactionError) {
        guard event.details.slug == nil, event.slugs.isEmpty else { return }
        for slug in candidates(for: event.details.name) where try await !isTaken(slug, in: txn) {
            event.details.slug = slug
            return
        }
    }

    /// Claims the event's slug, if it is new. The event must then be saved in the same transaction.
    static func claim(for event: inout Event, in txn: Transaction) async throws {
        guard let slug = event.details.slug, !event.slugs.contains(slug) else { return }
        let isTaken = try await isTaken(slug, in: txn)
        if let error = refusal(isTaken: isTaken, claimed: event.slugs.count) { throw error }
        event.slugs.append(slug)
    }

    /// Keeps a slug taken after its event has given it up, so that no other event can claim it.
    static func retire(_ slug: String, in txn: Transaction) { txn.put([1], at: retiredKey(slug).bytes) }

    private static func isTaken(_ slug: String, in txn: Transaction) async throws(TransactionError) -> Bool {
        if try await txn.get(key(slug).bytes) != nil { return true }
        return try await txn.get(retiredKey(slug).bytes) != nil
    }

    /// The hash is FNV-1a.
    private static func retiredKey(_ slug: String) -> DomainKey {
        let hash = slug.utf8.reduce(0xCBF2_9CE4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        return DomainKey(.retiredSlugs, in: Bucket(of: slug)).appending(hash)
    }

    private static func refusal(isTaken: Bool, claimed: Int) -> DomainError? {
        if isTaken { return .invalid("/slug", "taken", "is taken by another event") }
        guard claimed >= limit else { return nil }
        return .invalid("/slug", "too-many", "must be one of the \(limit) that this event has had")
    }
}
