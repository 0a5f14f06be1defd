internal import DomainCore

extension Table {
    /// term │ whether it is cut │ newest event first → one byte.
    static let eventWords = Table(0x8B)
}

/// The searchable text of an event, and its entries in the word index.
///
/// A typed word matches if a *term* begins with it. The terms are the words of the description, and every suffix of the
/// words of the name and the location, so that `konzert` finds `Benefizkonzert`. In scripts that do not separate
/// words, a term begins at every character of the description too.
///
/// The entries are written in the event's own transaction, whose size is limited. An event with too many terms is
/// therefore indexed by their first three bytes or, if those are still too many, by the empty term. Searches read these
/// lists as well, and compare every candidate with the event itself.
struct EventWords {
    /// An edit may remove this many entries and add as many.
    static let maxEntries = 420
    private static let termBytes = 16
    private static let cutLengths = [3, 0]
    /// Shorter suffixes would match nearly every event. One character of a script without spaces has this length.
    private static let minSuffixBytes = 3
    /// The first byte of U+0800 and above in UTF-8: Thai, Chinese, Japanese, Korean and others.
    private static let firstUnspacedByte: UInt8 = 0xE0
    /// Both sort before every byte of a word.
    private static let whole: UInt8 = 0
    private static let cut: UInt8 = 1

    static let table = DomainKey(.eventWords, in: Bucket(of: "event words"))
    static let value: [UInt8] = [1]

    private var terms: [ArraySlice<UInt8>] = []

    init(_ details: EventDetails) {
        for word in details.name.searchWords + (details.location?.searchWords ?? []) {
            add(word) { UTF8.isContinuation($0) == false }
        }
        for word in details.description?.searchWords ?? [] { add(word) { $0 >= Self.firstUnspacedByte } }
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

    func matches(_ search: TextSearch) -> Bool {
        !search.matchesNothing && search.words.allSatisfy { word in terms.contains { $0.starts(with: word.utf8) } }
    }

    /// Returns the keys of an event's entries, in order.
    func keys(of event: EventID) -> [DomainKey] {
        for length in [Self.termBytes] + Self.cutLengths {
            let distinct = Set(terms.map { $0.prefix(length) })
            guard distinct.count <= Self.maxEntries else { continue }
            let end = length == Self.termBytes ? Self.whole : Self.cut
            return distinct.sorted { $0.lexicographicallyPrecedes($1) }.map {
                Self.key($0).appending(byte: end).appendingNewestFirst(event)
            }
        }
        preconditionFailure("there is only one empty term")
    }

    /// Returns the prefix of the lists of all terms that begin with a word, and the lists of shorter, cut terms.
    static func lists(for word: String) -> (prefix: DomainKey, cut: [DomainKey]) {
        let bytes = Array(word.utf8)
        let shorter = cutLengths.filter { $0 < bytes.count }
        return (key(bytes.prefix(termBytes)), shorter.map { key(bytes.prefix($0)).appending(byte: cut) })
    }

    /// Returns the list that an entry belongs to, and the inverted id of its event.
    static func parse(_ entry: [UInt8]) -> (list: DomainKey, place: UInt64)? {
        guard entry.starts(with: table.bytes), entry.count > table.bytes.count + 8 else { return nil }
        let place = entry.suffix(8).reduce(0) { $0 << 8 | UInt64($1) }
        return (key(entry.dropFirst(table.bytes.count).dropLast(8)), place)
    }

    private static func key(_ bytes: ArraySlice<UInt8>) -> DomainKey {
        var key = table
        for byte in bytes { key = key.appending(byte: byte) }
        return key
    }
}
