import Raft

/// Consecutive rows of a fenced partition, on their way into the log of its left neighbour.
///
/// A partition does not change while it is fenced, so any replica with the same fence can supply any page.
struct MergePage: Hashable, Sendable {
    struct Row: Hashable, Sendable {
        /// The engine key without the partition's prefix.
        let key: [UInt8]
        let value: [UInt8]
    }

    /// The key from which the rows were read; empty for the first page.
    let from: [UInt8]
    var rows: [Row] = []
    /// The key of the first row that did not fit; nil on the last page.
    var next: [UInt8]?
    /// The fenced partition's limits of garbage collection.
    let safePoint: Timestamp
    let records: Timestamp
    /// The fenced partition's. It is encoded as a later field.
    var timeline = Timeline.off

    func encode(into bytes: inout [UInt8]) {
        bytes.appendString(from[...])
        bytes.appendNumber(rows.count)
        for row in rows {
            bytes.appendString(row.key[...])
            bytes.appendString(row.value[...])
        }
        bytes.appendOptionalString(next?[...])
        bytes.appendTimestamp(safePoint)
        bytes.appendTimestamp(records)
    }
}

extension MergePage {
    init(from reader: inout FieldReader) throws(FieldError) {
        from = Array(try reader.string("from", upTo: SnapshotContent.keyBytes))
        for _ in 0..<(try reader.count("rows", upTo: reader.remaining)) {
            let key = try reader.string("key", upTo: SnapshotContent.keyBytes)
            let value = try reader.string("value", upTo: SnapshotContent.valueBytes)
            // A fenced partition has no intents.
            switch key.first ?? 0 {
            case PartitionKeys.Space.current...PartitionKeys.Space.records: break
            case PartitionKeys.Space.timeline: _ = try ChangeList.Write(timelineRow: key)
            default: throw FieldError("key", "must be of a version or a record")
            }
            rows.append(Row(key: Array(key), value: Array(value)))
        }
        next = try reader.optionalString("next", upTo: SnapshotContent.keyBytes).map { Array($0) }
        safePoint = try reader.timestamp("safe point")
        records = try reader.timestamp("records")
    }
}

extension StateMachine {
    /// Returns the rows that fit in `maxBytes`, and at least one; nil if this replica has not applied the fence.
    func mergePage(from: [UInt8], maxBytes: Int) throws(StateMachineError) -> MergePage? {
        guard facts.isFenced else { return nil }
        var page = MergePage(from: from, safePoint: facts.safePoint, records: facts.records, timeline: facts.timeline)
        try callEngine { () throws(EngineError) in
            let rows = KeyRange(keys.currentPrefix, keys.all(PartitionKeys.Space.timeline).upper)
            let iterator = try engine.iterator(over: rows, caching: .bypass)
            var hasRow = try from.isEmpty ? iterator.seekToFirst() : iterator.seek(atOrAfter: keys.prefix + from)
            var bytes = 0
            while hasRow {
                if iterator.key == keys.facts {
                    hasRow = try iterator.next()
                    continue
                }
                let row = MergePage.Row(key: Array(iterator.key.dropFirst(keys.prefix.count)), value: iterator.value)
                bytes += row.key.count + row.value.count
                if bytes > maxBytes, !page.rows.isEmpty {
                    page.next = row.key
                    return
                }
                page.rows.append(row)
                hasRow = try iterator.next()
            }
        }
        return page
    }
}
