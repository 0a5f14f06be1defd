import Raft

extension WriteAheadLog {
    /// Applies one batch and makes it durable.
    func commit(_ batch: PendingBatch) throws(LogError) {
        var payload = encode(batch)
        if head?.hasCapacity(for: SectorFormat.sectors(for: payload.count)) != true {
            // The new segment's roster attests the previous batch, so the payload must be encoded again.
            try beginSegment(reserving: SectorFormat.sectors(for: payload.count))
            payload = encode(batch)
        }
        guard var head else { preconditionFailure("there must be a head segment") }
        // Apply before waiting for the disk, while the data is still in the CPU cache. This is safe because the groups
        // are not read until the batch is durable, and a failed write stops the log.
        apply(batch, start: head.nextSector, recordsAt: payload.count - batch.bytes.count, in: head.number)
        let record = ManifestRecord(
            kind: .commit,
            sequence: nextSequence,
            start: head.nextSector,
            sectors: SectorFormat.sectors(for: payload.count),
            attestations: []
        )
        let proof = record.encoded(seed: head.manifestSeed, attestationBytes: lastAttested)
        try onDisk { () throws(DiskError) in
            try head.write(payload, sequence: nextSequence, zeroAheadBytes: options.zeroAheadBytes)
            try head.file.synchronize()
        }
        try head.appendToManifest(proof)
        nextSequence += 1
        segments[segments.count - 1].usedSectors = head.nextSector
        self.head = head
    }

    private func encode(_ batch: PendingBatch) -> [UInt8] {
        BatchHeader.batch(.commit, sequence: nextSequence, attestations: lastAttested, records: batch.bytes)
    }

    private func apply(_ batch: PendingBatch, start: Int, recordsAt offset: Int, in segment: UInt64) {
        let base = start * SectorFormat.payloadBytes + offset
        for record in batch.records {
            let address = RecordAddress(segment: segment, offset: base + record.offset, length: record.length)
            record.group.apply(record.content, at: address, &live)
        }
        var attested: [UInt8] = []
        attested.reserveCapacity(lastAttested.count)
        attested.appendNumber(batch.changes.count)
        for change in batch.changes {
            change.group.recordWrite(nextSequence, from: change.from)
            change.group.attestation(of: nextSequence)?.encode(into: &attested)
        }
        lastAttested = attested
    }

    /// Records a clean shutdown in the manifest.
    func recordCleanShutdown() throws(LogError) {
        guard var head else { return }
        let record = ManifestRecord(kind: .closed, sequence: nextSequence - 1, start: 0, sectors: 0, attestations: [])
        try head.appendToManifest(record.encoded(seed: head.manifestSeed, attestationBytes: Attestation.nothing))
        self.head = head
    }
}

/// The segment that is being written.
struct Head {
    let number: UInt64
    let file: any DiskFile
    let manifest: any DiskFile
    let format: SectorFormat
    let capacitySectors: Int
    let manifestSeed: UInt32
    var nextSector = 1
    var isManifestSynced = true
    var manifestEnd = FileHeader.bytes
    /// Sectors before this one have been written or zero-filled.
    private var filledSectors = 1
    /// The end of the last large batch. The zeros ahead grow with the distance from it, because between large batches
    /// they would double the bytes written and save no time.
    private var largeBatchEnd: Int?

    private static var largeBatchBytes: Int { 256 << 10 }

    init(number: UInt64, file: any DiskFile, manifest: any DiskFile, identity: UInt64, capacitySectors: Int) {
        self.number = number
        self.file = file
        self.manifest = manifest
        self.capacitySectors = capacitySectors
        format = SectorFormat(identity: identity, segment: number)
        manifestSeed = ManifestRecord.seed(identity: identity, segment: number)
    }

    func hasCapacity(for sectors: Int) -> Bool { nextSector + sectors <= capacitySectors }

    /// Writes a batch, zero-filling ahead of it when needed.
    mutating func write(_ payload: [UInt8], sequence: UInt64, zeroAheadBytes: Int) throws(DiskError) {
        let image = format.frame(payload, sequence: sequence, start: nextSector)
        let end = nextSector + image.count / SectorFormat.bytes
        if image.count >= Self.largeBatchBytes { largeBatchEnd = end }
        if end > filledSectors {
            let zeroSectors = min(zeroAheadBytes / SectorFormat.bytes, largeBatchEnd.map { end - $0 } ?? .max)
            let ahead = min(capacitySectors, end + zeroSectors)
            let zeros = [UInt8](repeating: 0, count: (ahead - end) * SectorFormat.bytes)
            if !zeros.isEmpty { try file.write(zeros, at: end * SectorFormat.bytes) }
            filledSectors = ahead
        }
        try file.write(image, at: nextSector * SectorFormat.bytes)
        nextSector = end
    }

    /// Appends a record to the manifest without syncing.
    mutating func appendToManifest(_ record: [UInt8]) throws(LogError) {
        do throws(DiskError) {
            try manifest.write(record, at: manifestEnd)
        } catch {
            // Skip the record if the disk is full. The next batch carries the same proof, and its space is
            // preallocated.
            if case .noSpace = error {
                // Part of the record may have been written.
                isManifestSynced = false
                return
            }
            throw .disk(error)
        }
        manifestEnd += record.count
        isManifestSynced = false
    }
}
