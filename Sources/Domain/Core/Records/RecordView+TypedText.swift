package import KVStore

extension RecordView {
    /// Finds a record whose key is a prefix and a text, ignoring the differences that ``Swift/String/searchable``
    /// folds: case and accents. For example, `cafe` finds the promo code `CAFÉ`.
    ///
    /// The keys are not folded, and several may have the same folded form, so an exact match wins. Any other match is
    /// the folded text itself, or departs from it at a character outside ASCII. Only those ranges are read.
    ///
    /// - Parameter spelling: Returns a text as keys spell it. It must put ASCII letters into one case.
    package func record<R: Record>(
        _ type: R.Type,
        under prefix: DomainKey,
        matching typed: String,
        spelling: (String) -> String
    ) async throws(TransactionError) -> Stored<R>? {
        let exact = prefix.appending(spelling(typed))
        if let found = try await record(type, at: exact) { return found }
        let folded = spelling(typed.searchable)
        if prefix.appending(folded) != exact, let found = try await record(type, at: prefix.appending(folded)) {
            return found
        }
        let ascii = Array(folded.utf8.prefix { $0 < 0x80 })
        for length in 0...ascii.count {
            let stem = prefix.bytes + ascii.prefix(length)
            var cursor: [UInt8]? = stem + [0x80]
            while let start = cursor {
                let page = try await scan(KeyRange(start, stem + [0xFF]), limit: PageRequest.limits.upperBound)
                for item in page.entries {
                    // Two bytes terminate the text.
                    let text = String(decoding: prefix.place(of: item.key).dropLast(2), as: UTF8.self)
                    if spelling(text.searchable) == folded { return try Stored(item.entry, at: item.key) }
                }
                cursor = page.next
            }
        }
        return nil
    }
}
