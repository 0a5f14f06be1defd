internal import DomainCore
internal import KVStore

extension DonorReader {
    /// Returns a page of the donors that match, newest record first, or nil if the indexes cannot answer.
    ///
    /// A donor's whole mail address finds only the donors with that address. Its words, such as `com`, are the most
    /// common of all, and need not be read then.
    func search(_ search: TextSearch, _ page: PageRequest) async throws -> Page<Donor>? {
        if search.matchesNothing { return Page(items: [], places: [], next: nil) }
        guard !search.isEmpty, try await snapshot.state(of: .donorRecords) == .readable else { return nil }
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

    /// A donor is listed at their newest record that matches.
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

extension Snapshot {
    /// Returns the first keys of each list.
    func firstKeys(under lists: [DomainKey], limit: Int) async throws -> [[[UInt8]]] {
        var all: [[[UInt8]]] = []
        for start in stride(from: 0, to: lists.count, by: 256) {
            let ranges = lists[start...].prefix(256).map(\.range)
            for (range, first) in zip(ranges, try await scan(ranges, limit: limit)) {
                var (keys, next) = (first.entries.map(\.key), first.next)
                // After many deletions, a scan can stop early.
                while keys.count < limit, let from = next {
                    let page = try await scan(KeyRange(from, range.upper), limit: limit - keys.count)
                    (keys, next) = (keys + page.entries.map(\.key), page.next)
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
