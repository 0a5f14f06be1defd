import Raft

/// Finds the batches of one segment.
struct SegmentScanner {
    /// The segment's file.
    let reader: SectorReader
    /// The number of sectors allocated for the segment, or the file's sector count if its header is lost.
    let capacity: Int

    /// The result of reading at the position of an expected batch.
    enum Outcome {
        /// The batch is intact.
        case whole(ScannedBatch)
        /// The segment is full.
        case full
        /// The file is shorter than the segment.
        case cut
        /// Nothing was written, or at least one sector of the write is missing. The batch was never acknowledged,
        /// unless a later batch or the manifest proves otherwise.
        case torn
        /// All sectors were written, and some are corrupt.
        case damaged
    }

    /// A later batch whose first sector is intact.
    struct Found {
        let start: Int
        let sequence: UInt64
    }

    /// Reads the batch with number `sequence`, which is expected at sector `start`.
    func batch(at start: Int, sequence: UInt64) throws(DiskError) -> Outcome {
        if start >= capacity { return .full }
        if start >= reader.sectors { return .cut }
        var bytes: [UInt8] = []
        switch try reader.read(start, appendingTo: &bytes) {
        case .unwritten: return .torn
        case .damaged: return .damaged
        case .valid(let position):
            guard position.index == 0, position.sequence == UInt32(truncatingIfNeeded: sequence) else {
                return .damaged
            }
        }
        guard let header = Self.header(bytes), header.sequence == sequence else { return .damaged }
        bytes.reserveCapacity(min(header.sectors, reader.sectors) * SectorFormat.payloadBytes)
        var isUnwritten = false
        var isDamaged = false
        for index in 1..<max(1, header.sectors) {
            guard start + index < reader.sectors else { return .damaged }
            switch try reader.read(start + index, appendingTo: &bytes) {
            case .unwritten: isUnwritten = true
            case .damaged: isDamaged = true
            case .valid(let position): if !header.holds(position, at: index) { isDamaged = true }
            }
        }
        if isUnwritten { return .torn }
        if isDamaged { return .damaged }
        return .whole(ScannedBatch(header: header, start: start, bytes: bytes))
    }

    /// Finds the first batch at or after sector `start` with a number above `sequence` and below `limit`. Its first
    /// sector proves that all earlier batches were durable, because it was written after their syncs.
    func batch(from start: Int, above sequence: UInt64, below limit: UInt64?) throws(DiskError) -> Found? {
        for sector in start..<max(start, min(capacity, reader.sectors)) {
            guard case .valid(let position) = try reader.state(sector), position.index == 0 else { continue }
            let ahead = position.sequence &- UInt32(truncatingIfNeeded: sequence)
            let found = sequence + UInt64(ahead)
            guard ahead > 0, ahead < 1 << 31, found < limit ?? .max else { continue }
            return Found(start: sector, sequence: found)
        }
        return nil
    }

    /// Returns the attestations of the batch at `start`, which describe the previous batch, if that part is intact.
    func attestations(at start: Int) throws(DiskError) -> [Attestation]? {
        var bytes: [UInt8] = []
        var sector = start
        while sector < reader.sectors {
            guard case .valid(let position) = try reader.read(sector, appendingTo: &bytes),
                position.index == sector - start
            else { return nil }
            guard let header = Self.header(bytes) else { return nil }
            if bytes.count >= BatchHeader.bytes + header.attestationBytes {
                return try? ScannedBatch(header: header, start: start, bytes: bytes).attestations()
            }
            sector += 1
        }
        return nil
    }

    /// Returns the first sector at or after `start` that is neither zero nor written by this log.
    func stray(from start: Int) throws(DiskError) -> Int? {
        for sector in start..<max(start, min(capacity, reader.sectors)) {
            if case .damaged = try reader.state(sector) { return sector }
        }
        return nil
    }

    private static func header(_ bytes: [UInt8]) -> BatchHeader? {
        bytes.withUnsafeBytes { raw in
            var reader = ByteReader(raw)
            return try? BatchHeader(from: &reader)
        }
    }
}

extension BatchHeader {
    fileprivate func holds(_ position: SectorPosition, at index: Int) -> Bool {
        position.sequence == UInt32(truncatingIfNeeded: sequence) && position.index == index
            && position.isLast == (index == sectors - 1)
    }
}

/// A batch read from a segment.
struct ScannedBatch {
    let header: BatchHeader
    /// Its first sector.
    let start: Int
    let bytes: [UInt8]

    /// The sector after its last.
    var end: Int { start + header.sectors }

    /// Returns the attestations: the previous batch's effects for a commit, or every group's state for a roster.
    func attestations() throws(FormatError) -> [Attestation] {
        try reading(BatchHeader.bytes, header.attestationBytes) { reader throws(FormatError) in
            let list = try Attestation.list(from: &reader)
            try reader.expectEnd()
            return list
        }
    }

    /// Returns the records and their addresses.
    func records(in segment: UInt64) throws(FormatError) -> [(StoredRecord, RecordAddress)] {
        let offset = BatchHeader.bytes + header.attestationBytes
        let base = start * SectorFormat.payloadBytes + offset
        return try reading(offset, header.recordBytes) { reader throws(FormatError) in
            var records: [(StoredRecord, RecordAddress)] = []
            while reader.remaining > 0 {
                let before = reader.offset
                let record = try StoredRecord(from: &reader)
                let length = reader.offset - before
                records.append((record, RecordAddress(segment: segment, offset: base + before, length: length)))
            }
            return records
        }
    }

    private func reading<Value>(
        _ offset: Int,
        _ count: Int,
        _ body: (inout ByteReader) throws(FormatError) -> Value
    ) throws(FormatError) -> Value {
        try withBytes(bytes) { raw throws(FormatError) in
            guard offset + count <= raw.count else { throw FormatError(reason: "ends too early") }
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: raw[offset..<offset + count]))
            return try body(&reader)
        }
    }
}

/// Like `withUnsafeBytes`, but preserves the typed error.
func withBytes<Value>(
    _ bytes: [UInt8],
    _ body: (UnsafeRawBufferPointer) throws(FormatError) -> Value
) throws(FormatError) -> Value {
    let result: Result<Value, FormatError> = bytes.withUnsafeBytes { raw in
        do throws(FormatError) {
            return .success(try body(raw))
        } catch {
            return .failure(error)
        }
    }
    return try result.get()
}
