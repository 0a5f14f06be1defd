import Raft

/// Splits an atomic group of records that exceeds a batch.
///
///     hard state, install, entries 1…9    ▶    hard state with commit ≤ 4, install, entries 1…4
///                                              hard state with commit ≤ 8, entries 5…8
///                                              hard state, entries 9
extension LogOptions {
    /// Returns the records split into units that each fit in one batch.
    func units(of records: [LogRecord]) -> [[LogRecord]] {
        if storedBytes(of: records) <= batchBytes { return [records] }
        var units: [[LogRecord]] = [[]]
        var ends: [LogIndex] = []
        var hardState: LogRecord?
        var freeBytes = recordBytes
        for record in records {
            guard case .entries(let group, let entries) = record else {
                if case .hardState = record { hardState = record } else { units[units.count - 1].append(record) }
                continue
            }
            forEachPart(of: entries) { part, bytes in
                guard let last = part.last else { return }
                if bytes > freeBytes, ends.count == units.count {
                    units.append([])
                    freeBytes = recordBytes
                }
                if ends.count < units.count { ends.append(last.index) } else { ends[ends.count - 1] = last.index }
                units[units.count - 1].append(.entries(group, Array(part)))
                freeBytes -= bytes + 64
            }
        }
        guard case .hardState(let group, let state) = hardState else { return units }
        for offset in units.indices {
            var own = state
            if offset + 1 < units.count { own.commit = min(own.commit, ends[offset]) }
            units[offset].insert(.hardState(group, own), at: 0)
        }
        return units
    }

    /// Returns an upper bound on the encoded size of the records.
    func storedBytes(of records: [LogRecord]) -> Int {
        var sum = 0
        for record in records {
            switch record {
            case .entries(_, let entries): forEachPart(of: entries) { _, bytes in sum += 64 + bytes }
            case .install(_, let metadata): sum += 256 + EntryPayload.configuration(metadata.configuration).storedBytes
            default: sum += 64
            }
        }
        return sum
    }

    /// The maximum size of an entries record.
    var recordBytes: Int { min(batchBytes, LogFormat.recordBytes) - 256 }

    /// Calls `body` with each slice of entries that forms one record, and the sum of their `storedBytes`. Reading one
    /// entry reads its whole record, so records are kept small unless a single entry is large.
    func forEachPart(of entries: [Entry], _ body: (ArraySlice<Entry>, Int) -> Void) {
        let limit = min(recordBytes, LogFormat.usualRecordBytes)
        var start = 0
        var size = 0
        for (offset, entry) in entries.enumerated() {
            let bytes = entry.payload.storedBytes
            if offset > start, size + bytes > limit || offset - start == LogFormat.recordEntries {
                body(entries[start..<offset], size)
                start = offset
                size = 0
            }
            size += bytes
        }
        body(entries[start...], size)
    }
}

extension EntryPayload {
    /// An upper bound on the entry's encoded size, including its share of the record header.
    var storedBytes: Int {
        switch self {
        case .noop: 16
        case .command(let bytes): bytes.count + 32
        // Varints take up to ten bytes where `sizeBytes` counts eight, and each part has a length prefix.
        case .configuration(let configuration): configuration.sizeBytes * 2 + 96
        }
    }
}
