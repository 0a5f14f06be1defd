/// One version of a key, without its value.
struct RowSize {
    let version: Timestamp
    /// See ``StoredEntry/storedBytes``.
    let valueBytes: Int

    static let counterBytes = 8
}

extension RowSize {
    init(_ entry: StoredEntry) { self.init(version: entry.version, valueBytes: entry.storedBytes) }

    /// Returns nil for a tombstone. A value must be whole.
    init?(_ latest: LatestVersion) {
        version = latest.version.timestamp
        switch latest.version.kind {
        case .tombstone: return nil
        case .counter: valueBytes = Self.counterBytes
        case .bytes: valueBytes = latest.row.count - CurrentVersion.headerBytes
        }
    }
}

/// A key before and after a write. Nil if it is absent.
///
///     in the journal   old version: 8 bytes │ old value bytes: 4 bytes │ new value bytes: 4 bytes      −1 if absent
struct SizeChange {
    var old: RowSize?
    var new: RowSize?

    static let encodedBytes = 16

    func append(to bytes: inout [UInt8]) {
        let fields = (old?.version.rawValue ?? 0, Int32(old?.valueBytes ?? -1), Int32(new?.valueBytes ?? -1))
        withUnsafeBytes(of: fields) { bytes.append(contentsOf: $0) }
    }
}

extension SizeChange {
    init(encoded bytes: UnsafeRawBufferPointer, writtenAt timestamp: Timestamp) {
        let (version, oldBytes, newBytes) = bytes.loadUnaligned(as: (UInt64, Int32, Int32).self)
        old = oldBytes < 0 ? nil : RowSize(version: Timestamp(version), valueBytes: Int(oldBytes))
        // An addition that is applied out of order leaves the counter's version as it is.
        new = newBytes < 0 ? nil : RowSize(version: max(timestamp, Timestamp(version)), valueBytes: Int(newBytes))
    }
}
