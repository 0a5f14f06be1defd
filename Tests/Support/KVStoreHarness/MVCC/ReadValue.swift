import KVStore

/// What a test has read from a key, in a form that is easy to write down.
struct ReadValue: Equatable {
    /// The value as text, or a counter's sum in decimal.
    let value: String
    let version: UInt64
}

extension ReadValue {
    init(_ entry: StoredEntry) {
        self.init(value: String(decoding: VersionedValue(entry).bytes, as: UTF8.self), version: entry.version.rawValue)
    }
}

/// A key with its ``ReadValue``, from a scan or from a list of changes.
struct ReadEntry: Equatable {
    let key: String
    /// Nil if the key was deleted at `version`.
    let value: String?
    let version: UInt64
}

extension ReadEntry {
    init(key: [UInt8], _ entry: StoredEntry) {
        let read = ReadValue(entry)
        self.init(key: String(decoding: key, as: UTF8.self), value: read.value, version: read.version)
    }

    init(_ change: Changes.Change) {
        if let entry = change.entry {
            self.init(key: change.key, entry)
        } else {
            self.init(key: String(decoding: change.key, as: UTF8.self), value: nil, version: change.timestamp.rawValue)
        }
    }
}
