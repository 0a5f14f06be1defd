import Raft

extension WriteAheadLog {
    /// Starts a new head segment with a roster and space for at least `sectors` more sectors.
    ///
    /// Nothing changes if the disk is full. Recovery relies on the order of these steps:
    ///
    ///     sync old manifest ▶ sync new files ▶ sync directory ▶ update catalog ▶ first commit
    func beginSegment(reserving sectors: Int) throws(LogError) {
        let number = (segments.last?.number ?? 0) + 1
        let old = head
        if let old, !old.isManifestSynced { try onDisk { () throws(DiskError) in try old.manifest.synchronize() } }
        let roster = groups.keys.sorted().compactMap { groups[$0]?.attestation(of: nextSequence - 1) }
        let new = try makeFiles(number, roster, sectors)
        if !segments.isEmpty {
            let oldest = segments[0].number
            try onDisk { () throws(DiskError) in try catalog.update(oldest: oldest, newest: number) }
            try releaseReserve()
        }
        segments.append(Segment(number: number, file: new.file, format: new.format, usedSectors: new.nextSector))
        head = new
        lastAttested = Attestation.nothing
        nextSequence += 1
    }

    /// Truncates the last segment's unused preallocated space.
    private func releaseReserve() throws(LogError) {
        guard let last = segments.last, let file = last.file else { return }
        try onDisk { () throws(DiskError) in
            if try file.size() > last.usedBytes { try file.truncate(to: last.usedBytes) }
        }
    }

    /// Creates a segment's files at the configured size, or smaller if the disk is nearly full.
    private func makeFiles(_ number: UInt64, _ roster: [Attestation], _ sectors: Int) throws(LogError) -> Head {
        var attestations: [UInt8] = []
        Attestation.encode(roster, into: &attestations)
        let batch = BatchHeader.batch(.roster, sequence: nextSequence, attestations: attestations, records: [])
        let needed = 1 + SectorFormat.sectors(for: batch.count) + sectors
        // At the floor of the `DiskBudget`, a sixteenth of the free space fits into its margin.
        let freeBytes = try onDisk { () throws(DiskError) in try directory.freeBytes() }
        let usual = min(options.segmentBytes, freeBytes / 16) / SectorFormat.bytes
        for capacity in usual > needed ? [usual, needed] : [needed] {
            do throws(DiskError) {
                return try makeFilesOnDisk(number, batch, attestations, capacity)
            } catch {
                guard case .noSpace = error else { throw .disk(error) }
            }
            try onDisk { () throws(DiskError) in try removeFiles(number...number) }
        }
        throw .noSpace
    }

    private func makeFilesOnDisk(
        _ number: UInt64,
        _ batch: [UInt8],
        _ attestations: [UInt8],
        _ capacity: Int
    ) throws(DiskError) -> Head {
        let identity = catalog.identity

        let file = try directory.create(LogFileName.segment(number))
        try file.preallocate(capacity * SectorFormat.bytes)
        let manifest = try directory.create(LogFileName.manifest(number))
        var head = Head(number: number, file: file, manifest: manifest, identity: identity, capacitySectors: capacity)
        let bytes = UInt64(capacity * SectorFormat.bytes)
        try file.write(header(.segment, number, bytes).encoded(), at: 0)
        try head.write(batch, sequence: nextSequence, zeroAheadBytes: options.zeroAheadBytes)
        try file.synchronize()

        var contents = header(.manifest, number, 0).encoded()
        let record = ManifestRecord(
            kind: .roster,
            sequence: nextSequence,
            start: 1,
            sectors: head.nextSector - 1,
            attestations: []
        )
        record.encode(seed: head.manifestSeed, attestationBytes: attestations, into: &contents)
        try manifest.write(contents, at: 0)
        head.manifestEnd = contents.count
        try manifest.synchronize()
        try directory.synchronize()
        return head
    }

    private func header(_ kind: FileHeader.Kind, _ number: UInt64, _ bytes: UInt64) -> FileHeader {
        FileHeader(
            kind: kind,
            identity: catalog.identity,
            first: number,
            second: bytes,
            third: nextSequence,
            level: catalog.level
        )
    }

    /// Deletes the oldest segments that have no live records, and returns their count.
    func dropDeadSegments() throws(LogError) -> Int {
        let dead = segments.dropLast().prefix { live.bytes(in: $0.number) == 0 }
        guard let first = dead.first, let last = dead.last, let newest = segments.last else { return 0 }
        try onDisk { () throws(DiskError) in
            try catalog.update(oldest: last.number + 1, newest: newest.number)
            try removeFiles(first.number...last.number)
        }
        for segment in dead { live.forget(segment: segment.number) }
        segments.removeFirst(dead.count)
        return dead.count
    }

    private func removeFiles(_ numbers: ClosedRange<UInt64>) throws(DiskError) {
        for number in numbers {
            for name in [LogFileName.segment(number), LogFileName.manifest(number)] {
                do throws(DiskError) {
                    try directory.remove(name)
                } catch {
                    guard case .notFound = error else { throw error }
                }
            }
        }
        try directory.synchronize()
    }
}
