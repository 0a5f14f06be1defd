import Raft

/// A record in a segment's manifest, a separate `.ledger` file that lists the effects of each batch.
///
///     segment    | roster | batch 1   | batch 2   |          written, synced, then acknowledged
///     manifest   | roster | effects 1 | effects 2 |          written once the batch is durable
///
/// A record is written after its batch's sync has returned, so it proves that the batch was durable. The manifest
/// itself is synced when the log is idle and when the segment is closed. Until then, the next batch in the segment
/// carries the same proof. Each record has its own checksum. Reading stops at the first invalid record, since a missing
/// one loses only proof, not data.
struct ManifestRecord: Hashable {
    enum Kind: UInt8 {
        /// The state of every group at the start of the segment.
        case roster = 1
        /// The effects of a batch.
        case commit = 2
        /// The log was closed cleanly after the batch.
        case closed = 3
    }

    var kind: Kind
    var sequence: UInt64
    /// The batch's first sector in the segment.
    var start: Int
    var sectors: Int
    var attestations: [Attestation]

    static func seed(identity: UInt64, segment: UInt64) -> UInt32 { Checksum.ofLocation(identity, segment, .max) }

    /// Returns the framed record: checksum, length, contents.
    func encoded(seed: UInt32, attestationBytes: [UInt8]) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(attestationBytes.count + 40)
        encode(seed: seed, attestationBytes: attestationBytes, into: &bytes)
        return bytes
    }

    /// Appends the framed record.
    func encode(seed: UInt32, attestationBytes: [UInt8], into bytes: inout [UInt8]) {
        let record = bytes.count
        // Placeholder for the checksum and length.
        bytes.appendFixed(UInt64.zero)
        bytes.append(kind.rawValue)
        bytes.appendNumber(sequence)
        bytes.appendNumber(start)
        bytes.appendNumber(sectors)
        bytes.append(contentsOf: attestationBytes)
        let length = UInt32(bytes.count - record - 8)
        bytes.withUnsafeMutableBytes { raw in
            raw.storeBytes(of: length.littleEndian, toByteOffset: record + 4, as: UInt32.self)
            let checksum = Checksum.of(UnsafeRawBufferPointer(rebasing: raw[(record + 4)...]), after: seed)
            raw.storeBytes(of: checksum.littleEndian, toByteOffset: record, as: UInt32.self)
        }
    }

    /// Decodes the next record. Returns nil at the end of the valid data.
    static func next(_ reader: inout ByteReader, seed: UInt32) -> ManifestRecord? {
        do throws(FormatError) {
            let checksum = try reader.fixed(UInt32.self)
            let length = try reader.fixed(UInt32.self)
            let contents = try reader.take(Int(length))
            let lengthChecksum = withUnsafeBytes(of: length.littleEndian) { Checksum.of($0, after: seed) }
            guard Checksum.of(contents, after: lengthChecksum) == checksum else { return nil }
            var inner = ByteReader(contents)
            guard let kind = Kind(rawValue: try inner.byte()) else { return nil }
            let sequence = try inner.number()
            guard sequence < LogFormat.numbers else { return nil }
            let start = try inner.count(upTo: .max >> 16)
            let sectors = try inner.count(upTo: LogFormat.batchBytes)
            let attestations = try Attestation.list(from: &inner)
            try inner.expectEnd()
            return ManifestRecord(
                kind: kind,
                sequence: sequence,
                start: start,
                sectors: sectors,
                attestations: attestations
            )
        } catch {
            return nil
        }
    }
}

/// A segment's manifest as read during recovery.
struct Manifest {
    /// The sequence number of the segment's first batch, if the manifest's header is intact.
    private(set) var firstSequence: UInt64?
    /// The roster record, if it is intact.
    private(set) var roster: ManifestRecord?
    /// The batch after which the log was closed cleanly, if it was.
    private(set) var closedAfter: UInt64?
    /// The last batch that has a record.
    private(set) var lastSequence: UInt64 = 0
    private let bytes: [UInt8]
    private let seed: UInt32
    /// The offset of each batch's record, by sequence number.
    private var offsets: [UInt64: Int] = [:]

    /// A manifest that is entirely lost.
    static let missing = Manifest(bytes: [], identity: 0, segment: 0)

    /// Decodes the valid prefix of `bytes`.
    init(bytes: [UInt8], identity: UInt64, segment: UInt64) {
        self.bytes = bytes
        seed = ManifestRecord.seed(identity: identity, segment: segment)
        // The catalog has already refused a log whose level this program does not support.
        let anyLevel = FeatureLevel(.max)
        if let header = FileHeader.decode(Array(bytes.prefix(FileHeader.bytes)), kind: .manifest, upTo: anyLevel)
            .header,
            header.identity == identity, header.first == segment
        {
            firstSequence = header.third
        }
        guard bytes.count > FileHeader.bytes else { return }
        let found = bytes.withUnsafeBytes {
            Self.records(UnsafeRawBufferPointer(rebasing: $0[FileHeader.bytes...]), seed)
        }
        for (offset, record) in found {
            switch record.kind {
            case .roster: roster = record
            case .closed: closedAfter = record.sequence
            case .commit:
                offsets[record.sequence] = offset + FileHeader.bytes
                lastSequence = max(lastSequence, record.sequence)
            }
        }
    }

    /// Returns a batch's record, if there is one.
    func record(_ sequence: UInt64) -> ManifestRecord? {
        guard let offset = offsets[sequence] else { return nil }
        return bytes.withUnsafeBytes { raw in
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: raw[offset...]))
            return ManifestRecord.next(&reader, seed: seed)
        }
    }

    /// Returns all records with their offsets. To save memory, only the roster keeps its attestations.
    private static func records(_ raw: UnsafeRawBufferPointer, _ seed: UInt32) -> [(Int, ManifestRecord)] {
        var reader = ByteReader(raw)
        var records: [(Int, ManifestRecord)] = []
        while true {
            let offset = reader.offset
            guard var record = ManifestRecord.next(&reader, seed: seed) else { return records }
            if record.kind != .roster { record.attestations = [] }
            records.append((offset, record))
        }
    }
}
