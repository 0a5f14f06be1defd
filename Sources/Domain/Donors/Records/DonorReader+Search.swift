package import DomainCore
package import KVStore

extension DonorReader {
    /// If a word has fewer index entries than this, a ``WordSearch`` need not read the lists of the other words.
    private static let commonWordEntries = 33

    /// Returns a page of the donors that match, newest record first, or nil if the indexes cannot answer.
    ///
    /// A search for a whole email address finds only the donors with that address. The words of an address, such as
    /// `com`, are the most common of all, and their lists are then not read.
    func search(_ search: TextSearch, _ page: PageRequest) async throws -> Page<Donor>? {
        if search.matchesNothing { return Page(items: [], places: [], next: nil) }
        guard !search.isEmpty else { return nil }
        let address = search.words.joined(separator: " ")
        let exact = try await snapshot.donorIDs(
            under: [DonorKeys.records(with: .email, address, of: organization)],
            limit: 100
        )
        if (1..<100).contains(exact.count) {
            let unseen = exact.sorted(by: >).filter { id in page.after.map { id < DonorID(endOf: $0) } ?? true }
            let next = unseen.count > page.limit ? [UInt8].newestFirst(unseen[page.limit - 1].rawValue) : nil
            return try await donors(among: Array(unseen.prefix(page.limit)), next: next) {
                DonorTrait.email.value(in: $0.details) == address
            }
        }
        let scope = DonorKeys.rows(.donorWords, of: organization)
        guard let found = try await WordSearch(search, scopes: [scope], in: snapshot)?.candidates(page) else {
            return nil
        }
        return try await donors(among: found.items.map { DonorID(~$0) }, next: found.next) { $0.terms.matches(search) }
    }

    /// A fast path for names such as `John Smith`. Returns the donors whose name consists of two or more common words,
    /// or nil if there are none or too many, or a word is rare.
    func donors(withCommonName search: TextSearch, limit: Int) async throws -> Page<Donor>? {
        guard search.words.count > 1 else { return nil }
        let named = try await donors(named: search, limit: limit)
        guard !named.items.isEmpty, named.next == nil else { return nil }
        let scope = DonorKeys.rows(.donorWords, of: organization)
        let lists = search.words.map { word in word.utf8.reduce(scope) { $0.appending(byte: $1) } }
        let heads = try await snapshot.firstKeys(under: lists, limit: Self.commonWordEntries)
        return heads.allSatisfy { $0.count == Self.commonWordEntries } ? named : nil
    }

    func donors(named search: TextSearch, limit: Int) async throws -> Page<Donor> {
        let list = DonorKeys.records(with: .name, search.sortedWords, of: organization)
        let found = try await snapshot.entries(under: list, PageRequest(limit: limit))
        return try await donors(among: found.items.map { DonorID(endOf: $0.key) }, next: found.next) {
            $0.isNamed(search)
        }
    }

    /// Lists each donor at the position of their newest record that matches.
    private func donors(
        among candidates: [DonorID],
        next: [UInt8]?,
        where isMatch: (DonorRecord) -> Bool
    ) async throws -> Page<Donor> {
        try await load(candidates)
        let hits = candidates.filter { donor($0)?.records.filter(isMatch).map(\.id).max() == $0 }
        return Page(items: hits.compactMap(donor), places: hits.map { [UInt8].newestFirst($0.rawValue) }, next: next)
    }
}

extension TextSearch {
    fileprivate var sortedWords: String { words.sorted().joined(separator: " ") }
}

extension DonorRecord {
    func isNamed(_ search: TextSearch) -> Bool { DonorTrait.name.value(in: details) == search.sortedWords }
}

extension Snapshot {
    /// Returns the first keys of each list.
    package func firstKeys(under lists: [DomainKey], limit: Int) async throws -> [[[UInt8]]] {
        try await firstKeys(in: lists.map(\.range), limit: limit)
    }

    package func firstKeys(in lists: [KeyRange], limit: Int) async throws -> [[[UInt8]]] {
        var all: [[[UInt8]]] = []
        for start in stride(from: 0, to: lists.count, by: 256) {
            let ranges = Array(lists[start...].prefix(256))
            for (range, first) in zip(ranges, try await scan(ranges, limit: limit)) {
                var keys = first.entries.map(\.key)
                var next = first.next
                // After many deletions, a scan can stop early.
                while keys.count < limit, let from = next {
                    let page = try await scan(KeyRange(from, range.upper), limit: limit - keys.count)
                    keys = keys + page.entries.map(\.key)
                    next = page.next
                }
                all.append(keys)
            }
        }
        return all
    }

    func donorIDs(under lists: [DomainKey], limit: Int) async throws -> [DonorID] {
        try await firstKeys(under: lists, limit: limit).joined().map { DonorID(endOf: $0) }
    }
}
