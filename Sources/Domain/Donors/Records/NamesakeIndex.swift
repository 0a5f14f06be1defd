package import DomainCore
import KVStore

/// Reads the lists of an organization's donor records that have a word, each list whole and only once.
///
/// A common last name has too many records to load for each person. Its list is therefore intersected with the lists of
/// the person's first name. One index may serve the successive snapshots of a long file.
package final class NamesakeIndex {
    /// A last name with at most this many records is not narrowed, because loading them costs less.
    private static let maxLoadedWhole = 32
    /// The spellings of a word multiply with each vowel. A first name with more of them narrows nothing.
    private static let maxVowels = 4

    /// The words under which the records of one person may be listed.
    struct Name {
        /// A word other than the last name that each of these records has, in full or as an initial.
        let first: String?
        let spellingsOfLast: [String]
    }

    private let scope: DomainKey
    private var lists: [String: Set<DonorID>] = [:]

    package init(of organization: OrganizationID) { scope = DonorKeys.rows(.donorWords, of: organization) }

    /// Returns the records that may have each name, newest first.
    func records(like names: [Name], in snapshot: Snapshot) async throws -> [[DonorID]] {
        try await read(names.flatMap(\.spellingsOfLast), snapshot)
        let firstNames = names.map { name in
            let isCommon = name.spellingsOfLast.contains { lists[$0, default: []].count > Self.maxLoadedWhole }
            return isCommon ? name.first.flatMap(Self.spellings(ofFirstName:)) : nil
        }
        try await read(firstNames.flatMap { $0 ?? [] }, snapshot)
        return zip(names, firstNames).map { name, firstNames in
            let ids = name.spellingsOfLast.flatMap { last -> [DonorID] in
                let namesakes = lists[last, default: []]
                guard let firstNames else { return Array(namesakes) }
                return firstNames.flatMap { Self.common(namesakes, lists[$0, default: []]) }
            }
            return ids.sorted(by: >)
        }
    }

    private static func common(_ a: Set<DonorID>, _ b: Set<DonorID>) -> [DonorID] {
        a.count < b.count ? Array(a).filter(b.contains) : Array(b).filter(a.contains)
    }

    /// Returns the words that ``PersonName`` takes for a first name: its initial, and each spelling of its possible
    /// umlauts. Returns nil if there are too many, as for an initial, which stands for any name.
    private static func spellings(ofFirstName word: String) -> [String]? {
        guard word.count > 1, word.count(where: "aou".contains) <= maxVowels else { return nil }
        var spellings = [""]
        var endings: [String] = []
        for letter in word.map(String.init) where !endings.contains(letter) {
            endings = letter == "a" ? ["e", "a"] : letter == "o" || letter == "u" ? ["e"] : []
            spellings = spellings.flatMap { start in ([""] + endings).map { start + letter + $0 } }
        }
        return spellings + [word, String(word.prefix(1))]
    }

    private func read(_ words: [String], _ snapshot: Snapshot) async throws {
        let unread = Set(words.filter { lists[$0] == nil }).sorted()
        let ranges = unread.map { SearchTerms.list(of: $0, in: scope).range }
        for (word, keys) in zip(unread, try await snapshot.allKeys(in: ranges)) {
            lists[word] = Set(keys.lazy.map { DonorID(endOf: $0) })
        }
    }
}
