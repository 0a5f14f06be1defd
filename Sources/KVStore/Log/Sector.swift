/// The framing of each 512-byte sector of a segment.
///
///     | checksum 4 | sequence 4 | position 4 | 500 bytes of a batch |
///
/// A disk writes a sector atomically, so each can be validated on its own. Segments start out zeroed and each sector is
/// written once, so after a power failure a sector is either all zeros or a valid frame. *Anything else is damage*,
/// even in the last write. This distinguishes a torn write from a flipped bit without any other information.
///
/// The checksum is seeded with the log's identity, the segment number and the sector number, so a sector is valid only
/// at its own location. Data from another log, an older segment or a misdirected write is never mistaken for records.
struct SectorFormat {
    static let bytes = 512
    static let frameBytes = 12
    static let payloadBytes = bytes - frameBytes
    /// Set in every position field, so that a valid sector is never all zeros.
    private static let writtenMark: UInt32 = 1 << 31
    private static let lastMark: UInt32 = 1 << 30
    private static let indexMask: UInt32 = lastMark - 1

    private let seed: UInt32

    init(identity: UInt64, segment: UInt64) { seed = Checksum.ofLocation(identity, segment) }

    /// Returns the number of sectors needed for `count` bytes of a batch.
    static func sectors(for count: Int) -> Int { (count + payloadBytes - 1) / payloadBytes }

    /// Returns `payload` as framed sectors, the first of which will be written at sector `start`.
    func frame(_ payload: [UInt8], sequence: UInt64, start: Int) -> [UInt8] {
        let count = Self.sectors(for: payload.count)
        var image = [UInt8](repeating: 0, count: count * Self.bytes)
        payload.withUnsafeBytes { source in
            image.withUnsafeMutableBytes { target in
                for index in 0..<count {
                    let sector = UnsafeMutableRawBufferPointer(
                        rebasing: target[index * Self.bytes..<(index + 1) * Self.bytes]
                    )
                    let from = index * Self.payloadBytes
                    let part = source[from..<min(from + Self.payloadBytes, source.count)]
                    var position = Self.writtenMark | UInt32(index)
                    if index == count - 1 { position |= Self.lastMark }
                    sector.storeBytes(
                        of: UInt32(truncatingIfNeeded: sequence).littleEndian,
                        toByteOffset: 4,
                        as: UInt32.self
                    )
                    sector.storeBytes(of: position.littleEndian, toByteOffset: 8, as: UInt32.self)
                    UnsafeMutableRawBufferPointer(rebasing: sector[Self.frameBytes...])
                        .copyBytes(from: UnsafeRawBufferPointer(rebasing: part))
                    let checksum = checksum(UnsafeRawBufferPointer(sector), number: start + index)
                    sector.storeBytes(of: checksum.littleEndian, as: UInt32.self)
                }
            }
        }
        return image
    }

    /// Validates the 512 bytes read from sector `number`.
    func classify(_ sector: UnsafeRawBufferPointer, number: Int) -> SectorState {
        if sector.isAllZero { return .unwritten }
        let stored = UInt32(littleEndian: sector.loadUnaligned(as: UInt32.self))
        let position = UInt32(littleEndian: sector.loadUnaligned(fromByteOffset: 8, as: UInt32.self))
        guard stored == checksum(sector, number: number), position & Self.writtenMark != 0 else { return .damaged }
        let sequence = UInt32(littleEndian: sector.loadUnaligned(fromByteOffset: 4, as: UInt32.self))
        return .valid(
            SectorPosition(
                sequence: sequence,
                index: Int(position & Self.indexMask),
                isLast: position & Self.lastMark != 0
            )
        )
    }

    private func checksum(_ sector: UnsafeRawBufferPointer, number: Int) -> UInt32 {
        let sectorSeed = Checksum.ofNumber(UInt64(number), after: seed)
        return Checksum.of(UnsafeRawBufferPointer(rebasing: sector[4..<Self.bytes]), after: sectorSeed)
    }
}

/// The result of validating a sector.
enum SectorState: Hashable {
    /// All zeros: never written, or the write did not reach the disk.
    case unwritten
    /// Neither all zeros nor a valid frame.
    case damaged
    case valid(SectorPosition)
}

/// The low 32 bits of the sequence number of a sector's batch, and the sector's index in that batch.
struct SectorPosition: Hashable {
    let sequence: UInt32
    let index: Int
    let isLast: Bool
}
