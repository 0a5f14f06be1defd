/// The searchable text of a record, and its entries in a word index.
///
///     scope │ term │ whether it is cut │ position │ suffix
///
/// A typed word matches if a *term* begins with it. The terms are the words of the texts, and the suffixes of three or
/// more bytes of the words of the names, so that `konzert` finds `Benefizkonzert`. In scripts that do not separate
/// words, a term begins at every character of the texts too.
///
/// The entries are written in the record's own transaction, whose size is limited. A record with too many terms is
/// therefore indexed by their first three bytes or, if those are still too many, by the empty term. ``WordSearch``
/// reads these lists as well, and its caller compares every candidate with the record itself.
///
/// A record has at most 420 entries. Only names are indexed by suffixes, because those of a description would take five
/// times the keys. The index is stored, because one in memory would be unbounded, and rebuilt at every start.
package struct SearchTerms {
    /// An edit may remove this many entries and add as many.
    package static let maxEntries = 420
    private static let termBytes = 16
    private static let cutLengths = [3, 0]
    /// Shorter suffixes would match nearly every record. One character of a script without spaces has this length.
    private static let minSuffixBytes = 3
    /// The first byte of U+0800 and above in UTF-8: Thai, Chinese, Japanese, Korean and others.
    private static let firstUnspacedByte: UInt8 = 0xE0
    /// The bytes that end a whole term and a cut term. Both sort before every byte of a word.
    private static let whole: UInt8 = 0
    private static let cut: UInt8 = 1

    private var terms: [ArraySlice<UInt8>] = []

    package init(names: [String?] = [], texts: [String?] = []) {
        for word in names.flatMap({ $0?.searchWords ?? [] }) { add(word) { _ in true } }
        for word in texts.flatMap({ $0?.searchWords ?? [] }) { add(word) { $0 >= Self.firstUnspacedByte } }
    }

    private mutating func add(_ word: String, beginsTerm: (UInt8) -> Bool) {
        let bytes = Array(word.utf8)
        terms.append(bytes[...])
        var followsUnspaced = bytes[0] >= Self.firstUnspacedByte
        for start in bytes.indices.dropFirst() where !UTF8.isContinuation(bytes[start]) {
            if followsUnspaced || beginsTerm(bytes[start]) && bytes.count - start >= Self.minSuffixBytes {
                terms.append(bytes[start...])
            }
            followsUnspaced = bytes[start] >= Self.firstUnspacedByte
        }
    }

    package func matches(_ search: TextSearch) -> Bool { !search.matchesNothing && search.words.allSatisfy(matches) }

    package func matches(_ word: String) -> Bool { terms.contains { $0.starts(with: word.utf8) } }

    /// Returns a record's entries, in key order.
    ///
    /// - Parameters:
    ///   - scope: The prefix of all entries that are searched together.
    ///   - position: Identifies a result, and orders the results.
    ///   - suffix: Distinguishes the records of one result, such as the messages of a case.
    package func entries(
        in scope: DomainKey,
        position: UInt64,
        suffix: UInt64? = nil,
        value: [UInt8] = [1],
        limit: Int = maxEntries
    ) -> [IndexEntry] {
        let (distinct, end) = indexed(limit: limit)
        return distinct.map { term in
            let key = scope.appending(raw: term).appending(byte: end).appending(position)
            return IndexEntry(suffix.map { key.appending($0) } ?? key, bytes: value)
        }
    }

    /// Returns the number of a record's entries without making them.
    package func entryCount(limit: Int) -> Int { indexed(limit: limit).terms.count }

    /// Returns the distinct terms in order, at the greatest length that keeps their number within a limit.
    private func indexed(limit: Int) -> (terms: [ArraySlice<UInt8>], end: UInt8) {
        let sorted = terms.sorted { $0.lexicographicallyPrecedes($1) }
        for length in [Self.termBytes] + Self.cutLengths {
            var distinct: [ArraySlice<UInt8>] = []
            distinct.reserveCapacity(sorted.count)
            for term in sorted where distinct.last != term.prefix(length) { distinct.append(term.prefix(length)) }
            if distinct.count <= limit { return (distinct, length == Self.termBytes ? Self.whole : Self.cut) }
        }
        preconditionFailure("there is only one empty term")
    }

    /// Returns the list of the records that have a word as a whole term.
    package static func list(of word: String, in scope: DomainKey) -> DomainKey {
        scope.appending(raw: Array(word.utf8).prefix(termBytes)).appending(byte: whole)
    }

    /// Returns the prefix of the lists of all terms that begin with a word, and the lists of shorter, cut terms.
    static func lists(for word: String, in scope: DomainKey) -> [DomainKey] {
        let bytes = Array(word.utf8)
        let shorter = cutLengths.filter { $0 < bytes.count }
        return [scope.appending(raw: bytes.prefix(termBytes))]
            + shorter.map { scope.appending(raw: bytes.prefix($0)).appending(byte: cut) }
    }

    /// Returns the list that an entry belongs to, and its position.
    static func parse(_ key: [UInt8], in scope: DomainKey) -> (list: DomainKey, position: UInt64)? {
        let rest = key.dropFirst(scope.bytes.count)
        guard let end = rest.firstIndex(where: { $0 <= cut }), key.count > end + 8 else { return nil }
        return (scope.appending(raw: rest[...end]), key[end + 1...end + 8].reduce(0) { $0 << 8 | UInt64($1) })
    }

    fileprivate static func skipTerm(_ key: inout KeyReader) throws(RecordError) {
        while try key.byte() > cut {}
    }
}

extension KeyReader {
    /// Reads the position of an entry of a word index, after its scope. Its suffix, if any, is the next number.
    package mutating func wordPosition() throws(RecordError) -> UInt64 {
        try SearchTerms.skipTerm(&self)
        return try number()
    }
}
