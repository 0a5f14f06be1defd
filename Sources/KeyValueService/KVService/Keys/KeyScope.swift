import KVStore

/// The keys that a caller may use. All keys, ranges and cursors become keys of the store here, and nowhere else.
package struct KeyScope: Sendable {
    /// The bytes that precede a caller's key in the store.
    let base: [UInt8]
    /// The required prefix of the caller's keys.
    package let prefix: [UInt8]
    /// See ``KeyRecord``.
    var hasEnvelopes = false

    static let operators = KeyScope(base: [KeySpace.operators], prefix: [])

    func stored(_ key: [UInt8]) throws(ServiceError) -> [UInt8] {
        guard 1...KeyValueLimits.keyBytes ~= key.count else {
            throw .invalid("key", "must be from 1 to \(KeyValueLimits.keyBytes) bytes")
        }
        try check(key)
        return base + key
    }

    /// Refuses a key, or the name of a lock, outside the prefix.
    package func check(_ name: [UInt8]) throws(ServiceError) {
        guard name.starts(with: prefix) else { throw outsidePrefix }
    }

    /// Refuses a selection of which the caller may use no key. A watch of it would be silent.
    package func check(overlapping selection: KeySelection) throws(ServiceError) {
        if try stored(selection).isEmpty, try !requested(selection).isEmpty { throw outsidePrefix }
    }

    /// Like ``stored(_:)-(KeySelection)``, but refuses a selection instead of cutting it, for a condition on all its keys.
    func stored(whole selection: KeySelection) throws(ServiceError) -> KeyRange {
        let allowed = try stored(selection)
        let wanted = try requested(selection)
        guard wanted.isEmpty || allowed == wanted else { throw outsidePrefix }
        return allowed
    }

    /// Returns the part of a selection that the caller may use.
    func stored(_ selection: KeySelection) throws(ServiceError) -> KeyRange {
        let wanted = try requested(selection)
        return KeyRange(prefix: base + prefix).clamped(from: wanted.lower, upTo: wanted.upper)
    }

    private var outsidePrefix: ServiceError {
        ServiceError(.outsidePrefix, "It must begin with \(String(decoding: prefix, as: UTF8.self)).")
    }

    private func requested(_ selection: KeySelection) throws(ServiceError) -> KeyRange {
        for (field, bound) in [("prefix", selection.prefix), ("start", selection.start), ("end", selection.end)]
        where bound?.count ?? 0 > KeyValueLimits.keyBytes + 1 {
            throw .invalid(field, "must be at most \(KeyValueLimits.keyBytes) bytes")
        }
        if let start = selection.start, let end = selection.end, KeyOrder.compare(start, end) > 0 {
            throw .invalid("end", "must not be before start")
        }
        return KeyRange(prefix: base + (selection.prefix ?? []))
            .clamped(from: selection.start.map { base + $0 }, upTo: selection.end.map { base + $0 })
    }

    /// Returns the caller's form of a key of the store, or nil if the caller may not see it.
    func known(_ stored: [UInt8]) -> [UInt8]? {
        guard stored.starts(with: base), stored.dropFirst(base.count).starts(with: prefix) else { return nil }
        return Array(stored[base.count...])
    }

    func items(_ entries: [EntryPage.Entry]) -> [EntryPage.Entry] {
        entries.compactMap { item in known(item.key).map { EntryPage.Entry(key: $0, entry: plain(item.entry)) } }
    }
}

/// The keys that have a prefix and are in `start..<end`. A nil member does not restrict them.
package struct KeySelection: Hashable, Sendable {
    package var prefix: [UInt8]?
    package var start: [UInt8]?
    package var end: [UInt8]?

    package init(prefix: [UInt8]? = nil, start: [UInt8]? = nil, end: [UInt8]? = nil) {
        self.prefix = prefix
        self.start = start
        self.end = end
    }

    package init(key: [UInt8]) { self.init(start: key, end: key + [0]) }
}

extension KeyRange {
    /// Returns the part within the given bounds. If there is none, the result is empty.
    func clamped(from start: [UInt8]?, upTo end: [UInt8]?) -> KeyRange {
        let first = start.flatMap { KeyOrder.compare($0, lower) > 0 ? $0 : nil } ?? lower
        let last = end.flatMap { KeyOrder.compare($0, upper) < 0 ? $0 : nil } ?? upper
        return KeyOrder.compare(first, last) < 0 ? KeyRange(first, last) : KeyRange(lower, lower)
    }
}
