import DomainCore

extension Page {
    /// Merges pages that were read from several lists with the same request. Items with the same cursor count once.
    ///
    /// The result ends where the earliest-ending page does, because the next items of that page's list are not known.
    ///
    /// - Parameter others: Further items with their cursors, in any order, such as tickets that are not indexed yet.
    init(union pages: [Page], and others: [(cursor: [UInt8], item: Item)], _ request: PageRequest) {
        let end = pages.compactMap(\.next).min { $0.lexicographicallyPrecedes($1) }
        var seen: Set<[UInt8]> = []
        let all = others + pages.flatMap { zip($0.places, $0.items).map { (cursor: $0, item: $1) } }
        let known = all.filter { cursor, _ in
            request.after?.lexicographicallyPrecedes(cursor) != false && end?.lexicographicallyPrecedes(cursor) != true
                && seen.insert(cursor).inserted
        }
        let first = known.sorted { $0.cursor.lexicographicallyPrecedes($1.cursor) }.prefix(request.limit)
        self.init(
            items: first.map(\.item),
            places: first.map(\.cursor),
            next: first.count < known.count ? first.last?.cursor : end
        )
    }
}

extension UInt64 {
    /// The number's big-endian bytes, for use in a key or a cursor.
    var keyBytes: [UInt8] { withUnsafeBytes(of: bigEndian) { Array($0) } }
}
