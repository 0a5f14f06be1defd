import Raft

/// Replays one segment, classifying each batch as intact, durable but lost, or never durable.
///
/// For each expected batch, the first matching rule applies:
///
///     the batch is intact                            apply it
///     a later batch starts in this segment           durable but lost; the later batch attests it
///     a later segment starts at a higher number      durable but lost; that segment's roster attests it
///     the manifest has a record for it               durable but lost; that record attests it
///     one of its sectors is unwritten                never durable: a torn tail, dropped silently
///     otherwise                                      fully written but damaged; nothing attests it
struct SegmentReplay {
    let number: UInt64
    let scanner: SegmentScanner
    let manifest: Manifest
    /// The sequence number of the next segment's first batch, or nil for the newest segment.
    let limit: UInt64?
    /// Whether this is the newest segment, whose end no later segment can confirm.
    let isNewest: Bool
    /// The sector after the last intact batch.
    private(set) var end = 1
    /// The last intact batch.
    private(set) var lastWhole: ScannedBatch?

    init(number: UInt64, scanner: SegmentScanner, manifest: Manifest, limit: UInt64?, isNewest: Bool) {
        self.number = number
        self.scanner = scanner
        self.manifest = manifest
        self.limit = limit
        self.isNewest = isNewest
    }

    /// Replays the segment, whose first batch has number `first`.
    mutating func run(from first: UInt64, into replay: inout Replay) throws(DiskError) {
        var start = 1
        var sequence = first
        while sequence < limit ?? .max {
            let outcome = try scanner.batch(at: start, sequence: sequence)
            if case .whole(let batch) = outcome, (try? replay.apply(batch, in: number)) != nil {
                start = batch.end
                end = batch.end
                lastWhole = batch
                sequence += 1
                continue
            }
            if let later = try scanner.batch(from: start, above: sequence, below: limit) {
                let attested = try scanner.attestations(at: later.start)
                lose(sequence..<later.sequence, at: start, first, lastAttested: attested, into: &replay)
                start = later.start
                sequence = later.sequence
                continue
            }
            if let limit {
                lose(sequence..<limit, at: start, first, lastAttested: nil, into: &replay)
                return
            }
            guard let record = record(from: sequence, first) else {
                return try classifyTail(outcome, at: start, sequence, first, into: &replay)
            }
            lose(sequence..<record.sequence + 1, at: start, first, lastAttested: nil, into: &replay)
            start = max(start, record.start + record.sectors)
            sequence = record.sequence + 1
        }
    }

    /// Returns the manifest's first record at or after `sequence`.
    private func record(from sequence: UInt64, _ first: UInt64) -> ManifestRecord? {
        if sequence == first, let roster = manifest.roster, roster.sequence == first { return roster }
        guard sequence <= manifest.lastSequence else { return nil }
        for candidate in sequence...manifest.lastSequence {
            if let record = manifest.record(candidate) { return record }
        }
        return nil
    }

    /// Records that the batches in `range` were durable and are lost.
    private func lose(
        _ range: Range<UInt64>,
        at start: Int,
        _ first: UInt64,
        lastAttested: [Attestation]?,
        into replay: inout Replay
    ) {
        let offset = start * SectorFormat.bytes
        // A segment cannot hold more batches than sectors, so do not iterate over a larger range.
        guard range.count <= LogFormat.segmentSectors else {
            return replay.lostUnidentified(sequence: range.upperBound - 1, segment: number, offset: offset)
        }
        for sequence in range {
            if sequence == first {
                loseRoster(first, offset, into: &replay)
            } else if sequence + 1 == range.upperBound, let lastAttested {
                replay.apply(lost: lastAttested, sequence: sequence, segment: number, offset: offset)
            } else if let record = manifest.record(sequence) {
                replay.apply(lost: record.attestations, sequence: sequence, segment: number, offset: offset)
            } else {
                loseUnattested(sequence, offset, into: &replay)
            }
        }
    }

    /// Records a lost batch without attestation. Its effects are unknown until a later segment's roster is read.
    private func loseUnattested(_ sequence: UInt64, _ offset: Int, into replay: inout Replay) {
        guard !isNewest else {
            return replay.lostUnidentified(sequence: sequence, segment: number, offset: offset)
        }
        replay.report(.batch, segment: number, offset: offset)
        replay.loseUnattested(sequence: sequence, segment: number, offset: offset)
    }

    /// Recovers a lost roster from the manifest, or from the previous segments if they are intact.
    private func loseRoster(_ sequence: UInt64, _ offset: Int, into replay: inout Replay) {
        replay.report(.roster, segment: number, offset: offset)
        if let roster = manifest.roster {
            replay.take(roster: roster.attestations, sequence: sequence)
        } else if replay.lastSequence + 1 != sequence {
            replay.loseUnattested(sequence: sequence, segment: number, offset: offset)
        }
        replay.sawDurable(sequence)
    }

    /// Classifies the data after the last batch that is proven durable.
    private func classifyTail(
        _ outcome: SegmentScanner.Outcome,
        at start: Int,
        _ sequence: UInt64,
        _ first: UInt64,
        into replay: inout Replay
    ) throws(DiskError) {
        let offset = start * SectorFormat.bytes
        guard sequence > first else {
            loseRoster(sequence, offset, into: &replay)
            return replay.lostUnidentified(sequence: sequence + 1, segment: number, offset: offset)
        }
        if manifest.closedAfter == sequence - 1 {
            if let stray = try scanner.stray(from: start) {
                replay.report(.stray, segment: number, offset: stray * SectorFormat.bytes)
            }
            return
        }
        switch outcome {
        case .full:
            return
        case .torn:
            if let stray = try scanner.stray(from: start) {
                replay.report(.stray, segment: number, offset: stray * SectorFormat.bytes)
            }
        case .cut, .whole, .damaged:
            replay.lostUnidentified(sequence: sequence, segment: number, offset: offset)
        }
    }
}
