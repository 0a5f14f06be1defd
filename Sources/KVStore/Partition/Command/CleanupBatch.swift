/// A log entry that resolves and settles several committed transactions. From feature level 4 on.
///
///     version 4: 1 byte │ resolutions │ settlements │ later fields
///
///     resolutions   how many │ id  anchor  timestamp │ …
///     settlements   how many │ id  primary │ …
///
/// Every item is idempotent, so the entry needs no id.
struct CleanupBatch: Hashable, Sendable {
    /// See ``TransactionCommand/resolve(_:anchor:_:)``.
    struct Resolution: Hashable, Sendable {
        let id: TransactionID
        let anchor: [UInt8]
        let timestamp: Timestamp

        /// The same resolution as an entry of its own.
        var step: TransactionCommand { .resolve(id, anchor: anchor, .committed(timestamp)) }
    }

    /// See ``TransactionCommand/settle(_:primary:)``.
    struct Settlement: Hashable, Sendable {
        let id: TransactionID
        let primary: [UInt8]
    }

    var resolutions: [Resolution] = []
    var settlements: [Settlement] = []

    /// Continues the versions of ``Command`` and ``RepartitionStep``.
    static let version: UInt8 = 4
    /// The maximum number of resolutions, and of settlements, in one entry.
    static let maxItems = 64

    func encoded() throws(FieldError) -> [UInt8] {
        var bytes = [Self.version]
        try bytes.appendItemCount("resolutions", resolutions.count)
        for resolution in resolutions {
            bytes.appendFixed(resolution.id.rawValue)
            try bytes.appendKey("anchor", resolution.anchor)
            bytes.appendTimestamp(resolution.timestamp)
        }
        try bytes.appendSettlements(settlements)
        return bytes
    }
}

extension CleanupBatch {
    init(encoded bytes: [UInt8]) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("command version", upTo: Self.version)
        for _ in 0..<(try reader.count("resolutions", upTo: Self.maxItems)) {
            let id = try reader.transactionID("id")
            let anchor = try reader.key("anchor")
            resolutions.append(Resolution(id: id, anchor: anchor, timestamp: try reader.timestamp("timestamp")))
        }
        settlements = try reader.settlements()
        try reader.skipLaterFields()
    }
}

extension [UInt8] {
    mutating func appendSettlements(_ settlements: [CleanupBatch.Settlement]) throws(FieldError) {
        try appendItemCount("settlements", settlements.count)
        for settlement in settlements {
            appendFixed(settlement.id.rawValue)
            try appendKey("primary", settlement.primary)
        }
    }

    fileprivate mutating func appendItemCount(_ field: String, _ count: Int) throws(FieldError) {
        guard count <= CleanupBatch.maxItems else {
            throw FieldError(field, "must be at most \(CleanupBatch.maxItems)")
        }
        appendNumber(count)
    }
}

extension FieldReader {
    mutating func settlements() throws(FieldError) -> [CleanupBatch.Settlement] {
        var settlements: [CleanupBatch.Settlement] = []
        for _ in 0..<(try count("settlements", upTo: CleanupBatch.maxItems)) {
            settlements.append(CleanupBatch.Settlement(id: try transactionID("id"), primary: try key("primary")))
        }
        return settlements
    }
}
