/// Maps operators' keys into the store's key space by adding a one-byte prefix, which preserves their order.
public enum OperatorKeys {
    private static let space: UInt8 = 0x01
    private static let nextSpace: UInt8 = 0x02

    /// Returns the store key for an operator's key.
    public static func stored(_ key: [UInt8]) -> [UInt8] {
        var stored: [UInt8] = []
        stored.reserveCapacity(1 + key.count)
        stored.append(space)
        stored.append(contentsOf: key)
        return stored
    }

    /// Returns the operator's key for a store key.
    public static func known(_ stored: [UInt8]) -> [UInt8] { Array(stored.dropFirst()) }

    /// Returns the range of store keys with `prefix`, starting at `from`.
    public static func range(prefix: [UInt8], from: [UInt8]?) -> KeyRange {
        let start = from.map { KeyOrder.compare($0, prefix) < 0 ? prefix : $0 } ?? prefix
        let upper = KeyRange.end(ofPrefix: stored(prefix)) ?? [nextSpace]
        let lower = stored(start)
        return KeyOrder.compare(lower, upper) < 0 ? KeyRange(lower, upper) : KeyRange(upper, upper)
    }
}

extension VersionedValue {
    /// Converts an entry for operators. A counter is rendered as decimal text.
    public init(_ entry: StoredEntry) {
        switch entry.content {
        case .bytes(let bytes): self.init(bytes: bytes, version: KeyVersion(entry.version))
        case .counter(let value): self.init(bytes: Array(String(value).utf8), version: KeyVersion(entry.version))
        }
    }
}

extension KeyVersion {
    /// Creates the version for a commit timestamp.
    public init(_ timestamp: Timestamp) { self.init(UInt128(timestamp.rawValue)) }

    /// The commit timestamp, or nil if the version is out of range for one.
    public var timestamp: Timestamp? { UInt64(exactly: rawValue).map { Timestamp($0) } }
}

extension KeyValuePage {
    init(_ page: EntryPage, at timestamp: Timestamp?) {
        self.init(
            entries: page.entries.map { (OperatorKeys.known($0.key), VersionedValue($0.entry)) },
            next: page.next.map { OperatorKeys.known($0) },
            timestamp: timestamp
        )
    }
}

extension KeyValueError {
    /// Maps a transaction error to its single-key equivalent.
    public init(_ error: TransactionError) {
        switch error {
        case .invalid(let error): self = .invalid(field: error.field, rule: error.rule)
        case .refused(.wrongType, _): self = .wrongType
        case .refused: self = .conditionFailed(nil)
        case .conflict: self = .overloaded
        case .snapshotTooOld: self = .snapshotTooOld
        case .noLeader: self = .noLeader
        case .overloaded, .timeIsLate: self = .overloaded
        case .diskFull: self = .diskFull
        case .stopping: self = .stopping
        case .unknown: self = .outcomeUnknown
        case .unreadable(let text): self = .unreadable(text)
        }
    }
}
