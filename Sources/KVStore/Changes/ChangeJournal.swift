import Raft

/// The keys and timestamps of the latest writes that a node's replicas have applied, in the order of application.
///
/// With it, a change feed finds the writes after a cursor in a time that depends on their number, and not on the size of
/// the partition. Followers record too, so this also holds after a change of leader.
///
///     record   timestamp: 8 bytes │ partition: 8 bytes │ key length: 4 bytes │ key │ for a namespace: ``SizeChange``
///
/// A replica also has data that it did not apply in this process. Every timestamp that is requested later is above that
/// data's, so the first one becomes the partition's *floor*.
final class ChangeJournal {
    fileprivate struct Chunk {
        var bytes: [UInt8] = []
        var newest = Timestamp.zero
    }

    /// It is valid only within the closure that receives it.
    struct Record {
        let timestamp: Timestamp
        fileprivate let partition: UInt64
        let key: UnsafeRawBufferPointer
        fileprivate let sizes: UnsafeRawBufferPointer

        var sizeChange: SizeChange { sizes.isEmpty ? SizeChange() : SizeChange(encoded: sizes, writtenAt: timestamp) }
    }

    /// The records of one partition after a timestamp. It can be read on another thread.
    struct Excerpt {
        fileprivate let chunks: [Chunk]
        fileprivate let partition: PartitionID
        let after: Timestamp
    }

    private let limitBytes: Int
    private let chunkBytes: Int
    /// Oldest first.
    private var sealed: [Chunk] = []
    private var sealedBytes = 0
    private var current = Chunk()
    /// The newest timestamp of the evicted records.
    private var evicted = Timestamp.zero
    private var evictedWrites = EvictedWrites()
    /// Never iterated.
    private var floors: [PartitionID: Timestamp] = [:]
    /// The partitions without a floor, with the value of ``resets`` at their last reset.
    private var pending: [(partition: PartitionID, reset: UInt64)] = []
    /// The number of resets so far.
    private(set) var resets: UInt64 = 0
    /// The number of writes to the domain's keys so far.
    private(set) var domainWrites: UInt64 = 0

    fileprivate static let headerBytes = 20

    init(limitBytes: Int) {
        self.limitBytes = limitBytes
        chunkBytes = min(64 << 10, limitBytes / 4)
    }

    func note(
        _ key: ArraySlice<UInt8>,
        _ timestamp: Timestamp,
        _ sizes: SizeChange = SizeChange(),
        in partition: PartitionID
    ) {
        if key.first == KeySpace.domain { domainWrites += 1 }
        let hasSizes = key.first == KeySpace.namespaces
        let recordBytes = Self.headerBytes + key.count + (hasSizes ? SizeChange.encodedBytes : 0)
        if current.bytes.count + recordBytes > chunkBytes { seal() }
        let header = (timestamp.rawValue, partition.rawValue, UInt32(key.count))
        withUnsafeBytes(of: header) { current.bytes.append(contentsOf: $0) }
        current.bytes.append(contentsOf: key)
        current.newest = max(current.newest, timestamp)
        guard hasSizes else { return }
        sizes.append(to: &current.bytes)
        // The record of an addition that is applied out of order matters to cursors up to the counter's version.
        if let old = sizes.old { current.newest = max(current.newest, old.version) }
    }

    private func seal() {
        sealed.append(current)
        sealedBytes += current.bytes.count
        current = Chunk()
        current.bytes.reserveCapacity(chunkBytes)
        while sealedBytes > limitBytes - chunkBytes {
            let oldest = sealed.removeFirst()
            sealedBytes -= oldest.bytes.count
            evicted = max(evicted, oldest.newest)
            oldest.forEachRecord { evictedWrites.note($0.key, $0.timestamp) }
        }
    }

    /// Records that a partition has got data in another way than by applied writes.
    func reset(_ partition: PartitionID) {
        resets += 1
        floors[partition] = nil
        pending.removeAll { $0.partition == partition }
        pending.append((partition, resets))
    }

    /// Sets the missing floors.
    ///
    /// - Parameter resets: The value of ``resets`` before the timestamp was requested.
    func setFloors(_ timestamp: Timestamp, requestedAfter resets: UInt64) {
        guard !pending.isEmpty else { return }
        for (partition, reset) in pending where reset <= resets { floors[partition] = timestamp }
        pending.removeAll { $0.reset <= resets }
    }

    /// Returns nil unless the journal has all of a partition's writes after a timestamp.
    ///
    /// - Parameter range: If given, only the writes to it are needed. It must be in one section of ``EvictedWrites``.
    func excerpt(of partition: PartitionID, in range: KeyRange? = nil, after: Timestamp) -> Excerpt? {
        let evicted = range.flatMap { evictedWrites.newest(inSectionOf: $0.lower) } ?? evicted
        guard let floor = floors[partition], after >= max(floor, evicted) else { return nil }
        var chunks = sealed.indices.filter { sealed[$0].newest > after }.map { sealed[$0] }
        if current.newest > after { chunks.append(current) }
        return Excerpt(chunks: chunks, partition: partition, after: after)
    }
}

extension ChangeJournal.Excerpt {
    /// The size of the records that a search passes.
    var sizeBytes: Int { chunks.reduce(0) { $0 + $1.bytes.count } }

    /// Returns the smallest written key in any of the ranges.
    func firstKey(in ranges: [KeyRange]) -> [UInt8]? {
        guard let some = ranges.first else { return nil }
        var first: [UInt8]?
        forEachWrite(in: ranges.reduce(some) { $0.hull(with: $1) }) { key, _ in
            if let first, KeyOrder.compare(first, key) <= 0 { return }
            if ranges.contains(where: { $0.contains(key) }) { first = key }
        }
        return first
    }

    func forEachWrite(in range: KeyRange, _ body: ([UInt8], Timestamp) -> Void) {
        for chunk in chunks {
            chunk.forEachRecord { record in
                guard record.partition == partition.rawValue, record.timestamp > after else { return }
                if range.contains(record.key) { body(Array(record.key), record.timestamp) }
            }
        }
    }

    /// It also passes some records up to ``after``.
    func forEachRecord(in range: KeyRange, _ body: (ChangeJournal.Record) -> Void) {
        for chunk in chunks {
            chunk.forEachRecord { record in
                if record.partition == partition.rawValue, range.contains(record.key) { body(record) }
            }
        }
    }
}

extension ChangeJournal.Chunk {
    fileprivate func forEachRecord(_ body: (ChangeJournal.Record) -> Void) {
        bytes.withUnsafeBytes { bytes in
            var end = 0
            while end < bytes.count {
                let timestamp = Timestamp(bytes.loadUnaligned(fromByteOffset: end, as: UInt64.self))
                let partition = bytes.loadUnaligned(fromByteOffset: end + 8, as: UInt64.self)
                let keyStart = end + ChangeJournal.headerBytes
                let keyEnd = keyStart + Int(bytes.loadUnaligned(fromByteOffset: end + 16, as: UInt32.self))
                let key = UnsafeRawBufferPointer(rebasing: bytes[keyStart..<keyEnd])
                end = keyEnd + (key.first == KeySpace.namespaces ? SizeChange.encodedBytes : 0)
                let sizes = UnsafeRawBufferPointer(rebasing: bytes[keyEnd..<end])
                body(ChangeJournal.Record(timestamp: timestamp, partition: partition, key: key, sizes: sizes))
            }
        }
    }
}
