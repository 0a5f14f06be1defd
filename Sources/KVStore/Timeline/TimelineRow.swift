import Raft

/// The engine keys of a ``Timeline``.
extension PartitionKeys {
    func timeline(of namespace: [UInt8]) -> KeyRange {
        KeyRange(prefix + [Space.timeline] + namespace, timelineKey(of: namespace, after: .max))
    }

    /// Returns a key between a namespace's rows up to a timestamp and its later ones.
    func timelineKey(of namespace: [UInt8], after timestamp: Timestamp) -> [UInt8] {
        var key = prefix + [Space.timeline] + namespace
        key.appendOrdered(timestamp.rawValue)
        key.append(0xFF)
        return key
    }

    /// Returns the rows of the namespaces that may have keys in a range.
    func timelines(overlapping range: KeyRange) -> KeyRange {
        let first = Array(range.lower.prefix(Timeline.namespaceBytes))
        let last = Array(range.upper.prefix(Timeline.namespaceBytes))
        return KeyRange(timeline(of: first).lower, timeline(of: last).upper)
    }

    func write(ofTimelineRow engineKey: [UInt8]) throws(FieldError) -> ChangeList.Write {
        try ChangeList.Write(timelineRow: engineKey.dropFirst(prefix.count))
    }

    /// Whether a row is a timeline's, and names a key outside a range.
    func isTimelineRow(_ engineKey: [UInt8], outside range: KeyRange) -> Bool {
        guard engineKey[prefix.count] == Space.timeline, let write = try? write(ofTimelineRow: engineKey) else {
            return false
        }
        return !range.contains(write.key)
    }
}

extension ChangesRequest.Position {
    /// Decodes an engine key that is given without the partition's prefix.
    init(timelineRow row: ArraySlice<UInt8>) throws(FieldError) {
        var reader = FieldReader(row.dropFirst())
        var key = Array(try reader.take(Timeline.namespaceBytes, "timeline key"))
        let timestamp = Timestamp(try reader.ordered("timeline timestamp", as: UInt64.self))
        key += try reader.take(reader.remaining, "timeline key")
        guard Timeline.indexes(key[...]), key.count <= TransactionLimits.keyBytes else {
            throw FieldError("timeline key", "must be a key or a lock of a namespace")
        }
        self.init(timestamp: timestamp, key: key)
    }
}

extension WriteBatch {
    mutating func put(timelineRowOf key: ArraySlice<UInt8>, at timestamp: Timestamp, in partition: PartitionID) {
        put(
            keyBytes: PartitionKeys.prefixBytes + key.count + 8,
            valueBytes: 0,
            key: { cursor in
                cursor.append(PartitionKeys.Space.timeline, of: partition)
                cursor.append(key.prefix(Timeline.namespaceBytes))
                cursor.append(ordered: timestamp.rawValue)
                cursor.append(key.dropFirst(Timeline.namespaceBytes))
            },
            value: { _ in }
        )
    }
}
