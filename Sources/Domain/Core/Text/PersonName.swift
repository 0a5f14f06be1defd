/// A name as a donor, a volunteer or a bank wrote it, read into its parts.
///
///     Dr Anna van der Berg OBE      title │ first │ last, with its particles and honours
///     BERG, ANNA   BERG A           as banks write it
///
/// No rule fits every name. A reading is therefore never stored. It serves to sort names and to compare them, as when
/// an import suggests a donor or Gift Aid checks that a gift is the declarant's.
package struct PersonName: Hashable, Sendable {
    package enum Kind: Hashable, Sendable {
        case person
        /// Two or more people.
        case couple
        case company
    }

    package let title: String
    /// All given names or initials. Empty if there is only a last name.
    package let first: String
    package let last: String
    package let kind: Kind

    private static let maleTitles = set("mr herr herrn monsieur")
    private static let femaleTitles = set("mrs ms miss frau mme mlle madame sra")
    private static let titles = maleTitles.union(femaleTitles).union(set("mx dr prof professor rev revd sir"))
    /// These words are also first names, so they count as titles only before another first name.
    private static let ranks = set("dame lady lord")
    private static let particles = set("al bin da de del della den der di dos du el la le st ten ter van von zu")
    private static let honours = set("cbe dl esq ii iii jp jr kc mbe md mp obe phd sr")
    private static let legalForms = set(
        "ag cic cio corp corporation ev gbr ggmbh gmbh inc incorporated kg limited llc llp ltd ohg plc pty sarl ug"
    )
    private static let institutions = set("association council foundation society stiftung verein")
    private static let conjunctions = set("and und et")
    private static let households = set("eheleute familie famille family")

    private static func set(_ words: String) -> Set<String> { Set(words.split(separator: " ").map(String.init)) }

    package init(_ full: String) {
        let sides = full.split(separator: ",").map { Self.words(String($0)) }
        let words = sides.flatMap(\.self)
        let initials = words.reversed().prefix(while: Self.isInitial).count
        if sides.count == 2, !sides[1].allSatisfy(Self.isSuffix) {
            self.init(given: sides[1], family: sides[0])
        } else if initials > 0, words.count == initials + 1, !Self.titles.contains(Self.key(words[0])) {
            self.init(given: Array(words[1...]), family: [words[0]])
        } else {
            let start = Self.startOfLastName(in: words)
            self.init(given: Array(words[..<start]), family: Array(words[start...]))
        }
    }

    package init(first: String, last: String) { self.init(given: Self.words(first), family: Self.words(last)) }

    private init(given: [String], family: [String]) {
        let keys = (given + family).map(Self.key)
        let titleCount = given.indices.prefix { index in
            Self.titles.contains(keys[index]) || Self.ranks.contains(keys[index]) && index + 1 < given.count
        }.count
        title = given[..<titleCount].joined(separator: " ")
        first = given[titleCount...].joined(separator: " ")
        last = family.joined(separator: " ")
        let ends = [given.count - 1, keys.count - 1].filter { $0 > 0 }.map { keys[$0] }
        let isJoined =
            (given + family).contains { $0.contains { "&+/".contains($0) } }
            || keys.dropFirst().dropLast().contains(where: Self.conjunctions.contains)
        if ends.contains(where: { Self.legalForms.contains($0) || keys.count > 2 && Self.institutions.contains($0) })
            || isJoined && ["co", "sons"].contains(keys.last)
        {
            kind = .company
        } else {
            kind = isJoined || keys.contains(where: Self.households.contains) ? .couple : .person
        }
    }

    /// Returns the index at which the last name begins, if first names come first.
    package static func startOfLastName(in words: [String]) -> Int {
        var start = max(words.count - 1, 0)
        while start > 0, isSuffix(words[start]) { start -= 1 }
        while start > 1, particles.contains(key(words[start - 1])) { start -= 1 }
        return start
    }

    /// Orders names by last name, then by first name.
    package var sortKey: String { last.searchable + "\t" + first.searchable }

    // MARK: Comparing

    /// Returns whether both can name the same donor. It ignores titles, legal forms, the order of words and the
    /// spelling of umlauts, and an initial stands for any first name that it begins. A single person never matches a
    /// couple.
    package func mayBe(_ other: PersonName) -> Bool { Comparison(self).matches(Comparison(other)) }

    /// A name prepared for many comparisons.
    package struct Comparison: Sendable {
        package let given: [String]
        private let family: [String]
        private let all: [String]
        private let kind: Kind
        private let isFemale: Bool?

        package init(_ name: PersonName) {
            let title = name.title.searchWords
            let first = name.first.searchWords
            let last = PersonName.words(name.last).filter { !isSuffix($0) }
            given = first.filter { !conjunctions.contains($0) }.map(withoutUmlauts)
            family = last.flatMap(\.searchWords).map(withoutUmlauts)
            all = (given + family).sorted()
            kind = name.kind
            isFemale =
                title.contains(where: femaleTitles.contains)
                ? true : title.contains(where: maleTitles.contains) ? false : nil
        }

        /// Keys for looking up candidates. Two names that match have one of these keys in common.
        package var keys: [String] {
            [all.joined(separator: " "), family.joined() + "\t" + (given.first?.prefix(1) ?? "")]
        }

        package func matches(_ other: Comparison) -> Bool {
            if all.isEmpty || (kind == .couple) != (other.kind == .couple) { return false }
            if kind == .person, let isFemale, other.isFemale == !isFemale { return false }
            if all == other.all { return true }
            guard kind != .company, other.kind != .company, family == other.family, !given.isEmpty, !other.given.isEmpty
            else { return false }
            return zip(given, other.given).allSatisfy { a, b in
                a == b || min(a.count, b.count) == 1 && a.first == b.first
            }
        }
    }

    /// The ``Swift/String/searchWords`` under which the last name may be found: `muller` and `mueller` for `Müller`.
    package var spellingsOfLastName: [String] {
        let word = (Self.words(last).last { !Self.isSuffix($0) } ?? "").lowercased()
        let pairs: [Character: String] = ["ä": "ae", "ö": "oe", "ø": "oe", "ü": "ue", "å": "aa"]
        let found = [word, word.map { pairs[$0] ?? String($0) }.joined()].compactMap(\.searchWords.last)
        return Set(found + found.map(Self.withoutUmlauts)).sorted()
    }

    /// Reduces `ae`, `oe`, `ue` and `aa` to the letter that ``Swift/String/searchable`` leaves of an umlaut.
    private static func withoutUmlauts(_ word: String) -> String {
        var plain = ""
        for letter in word {
            let isSecond = plain.last.map { letter == "e" && "aou".contains($0) || letter == "a" && $0 == "a" }
            if isSecond != true { plain.append(letter) }
        }
        return plain
    }

    private static func words(_ text: String) -> [String] {
        text.split(whereSeparator: \.isWhitespace).map(String.init)
    }

    private static func key(_ word: String) -> String { word.searchWords.joined() }

    private static func isSuffix(_ word: String) -> Bool {
        honours.contains(key(word)) || legalForms.contains(key(word))
    }

    private static func isInitial(_ word: String) -> Bool {
        word.first?.isCased == true && !isSuffix(word) && word.searchWords.allSatisfy { $0.count == 1 }
    }
}
