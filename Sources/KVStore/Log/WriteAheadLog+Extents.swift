import Raft

/// Parts of one segment. It has its own handle of the file, so another thread can read them while the log is written.
struct LogExtents {
    fileprivate let file: any DiskFile
    fileprivate let segment: UInt64
    fileprivate var ranges: [Range<Int>] = []

    /// Reading this much of other groups' records is quicker than another request to the disk.
    private static let maxGapBytes = 64 << 10
    private static let maxReadBytes = 1 << 20

    fileprivate mutating func add(_ range: Range<Int>) {
        if let last = ranges.last, last.count < Self.maxReadBytes,
            (last.lowerBound...last.upperBound + Self.maxGapBytes).contains(range.lowerBound)
        {
            ranges[ranges.count - 1] = last.lowerBound..<max(last.upperBound, range.upperBound)
        } else {
            ranges.append(range)
        }
    }

    /// Brings the parts into the page cache.
    func read() throws(DiskError) {
        for range in ranges { _ = try file.read(range.count, at: range.lowerBound) }
    }
}

extension WriteAheadLog {
    /// Returns the byte ranges of a ``read(_:from:maxBytes:)``, except in the newest segment, which is likely cached.
    func oldExtents(of group: PartitionID, from: LogIndex, maxBytes: Int) -> [LogExtents] {
        guard let state = groups[group]?.state, from > state.summary.base.index else { return [] }
        var extents: [LogExtents] = []
        var next = from
        var bytes = 0
        while bytes < maxBytes, let locator = state.locator(at: next) {
            // The first record may also have earlier entries.
            if locator.first >= from { bytes += locator.payloadBytes }
            next = locator.last.next
            let address = locator.address
            if address.segment == segments.last?.number { continue }
            if extents.last?.segment != address.segment {
                guard let file = try? directory.open(LogFileName.segment(address.segment)) else { break }
                extents.append(LogExtents(file: file, segment: address.segment))
            }
            let first = address.offset / SectorFormat.payloadBytes
            let last = (address.offset + address.length - 1) / SectorFormat.payloadBytes
            extents[extents.count - 1].add(first * SectorFormat.bytes..<(last + 1) * SectorFormat.bytes)
        }
        return extents
    }
}
