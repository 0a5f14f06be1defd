import Raft

/// The header of a record of consecutive entries of one group:
///
///     | group | previous term | first index | count | term, later runs | payload bytes | flags | length | body |
///                                                                                         LZ4 if smaller ┘
///     body: for each entry  | length × 4 + kind | bytes |
///
/// Everything that recovery needs is outside the compressed body, except for configurations, which are rare. The
/// previous entry's term identifies the log that the record extends (log matching), so a broken chain is detected even
/// if the records that broke it are lost.
struct EntriesHeader: Hashable {
    let group: PartitionID
    let previousTerm: Term
    let first: LogIndex
    let count: Int
    let firstTerm: Term
    /// The term runs after the first.
    let laterRuns: [TermRun]
    /// The total payload size, as counted toward limits.
    let payloadBytes: Int

    var last: LogPosition {
        let index = LogIndex(first.rawValue + UInt64(count) - 1)
        return LogPosition(term: laterRuns.last?.term ?? firstTerm, index: index)
    }
}

/// A record of one group's entries, whose body is decoded on demand.
struct EntriesRecord {
    let header: EntriesHeader
    private let hasConfigurations: Bool
    private let isCompressed: Bool
    private let uncompressedBytes: Int
    private let body: UnsafeRawBufferPointer

    private static let compressedFlag: UInt8 = 1
    private static let configurationFlag: UInt8 = 2

    /// Appends a record of `entries`, which must be consecutive, and returns its header.
    static func encode(
        _ entries: ArraySlice<Entry>,
        of group: PartitionID,
        after previousTerm: Term,
        compressionBytes: Int,
        into bytes: inout [UInt8]
    ) -> EntriesHeader {
        guard let first = entries.first else { preconditionFailure("an entries record must not be empty") }
        var payloadBytes = 0
        var uncompressedBytes = 0
        var flags: UInt8 = 0
        for entry in entries {
            payloadBytes += entry.payload.sizeBytes
            uncompressedBytes += entry.payload.encodedBytes
            if case .configuration = entry.payload { flags |= configurationFlag }
        }
        let header = EntriesHeader(
            group: group,
            previousTerm: previousTerm,
            first: first.index,
            count: entries.count,
            firstTerm: first.term,
            laterRuns: laterRuns(of: entries),
            payloadBytes: payloadBytes
        )
        header.encode(into: &bytes)
        if uncompressedBytes >= compressionBytes, let compressed = compressed(entries, uncompressedBytes) {
            bytes.append(flags | compressedFlag)
            bytes.appendNumber(uncompressedBytes)
            bytes.appendNumber(compressed.count)
            bytes.append(contentsOf: compressed)
            return header
        }
        bytes.append(flags)
        bytes.appendNumber(uncompressedBytes)
        bytes.appendNumber(uncompressedBytes)
        let end = bytes.count + uncompressedBytes
        for entry in entries { entry.payload.encode(into: &bytes) }
        precondition(bytes.count == end, "a record must have its declared length")
        return header
    }

    private static func laterRuns(of entries: ArraySlice<Entry>) -> [TermRun] {
        // Terms never decrease.
        guard var term = entries.first?.term, term != entries.last?.term else { return [] }
        var runs: [TermRun] = []
        for entry in entries where entry.term != term {
            term = entry.term
            runs.append(TermRun(first: entry.index, term: term))
        }
        return runs
    }

    /// Returns the compressed body, or nil if compression saves too little. `count` is the uncompressed size.
    private static func compressed(_ entries: ArraySlice<Entry>, _ count: Int) -> [UInt8]? {
        guard entries.contains(where: \.payload.mayCompress) else { return nil }
        var body: [UInt8] = []
        body.reserveCapacity(count)
        for entry in entries { entry.payload.encode(into: &body) }
        precondition(body.count == count, "a record must have its declared length")
        return Compression.compress(body)
    }

    /// Decodes everything but the body, which is not copied. The reader's memory must outlive this value.
    init(from reader: inout ByteReader) throws(FormatError) {
        header = try EntriesHeader(from: &reader)
        let flags = try reader.byte()
        guard flags < 4 else { throw FormatError(reason: "unknown entries flags") }
        isCompressed = flags & Self.compressedFlag != 0
        hasConfigurations = flags & Self.configurationFlag != 0
        uncompressedBytes = try reader.count(upTo: LogFormat.recordBytes)
        let storedBytes = try reader.count(upTo: reader.remaining)
        guard header.count <= uncompressedBytes else { throw FormatError(reason: "more entries than bytes") }
        guard isCompressed || storedBytes == uncompressedBytes else { throw FormatError(reason: "lengths disagree") }
        body = try reader.take(storedBytes)
    }

    func entries() throws(FormatError) -> [Entry] {
        guard isCompressed else { return try decodeEntries(in: body) }
        let whole = try Compression.decompress(body, to: uncompressedBytes)
        var failure: FormatError?
        let entries = whole.withUnsafeBytes { bytes -> [Entry] in
            do throws(FormatError) {
                return try decodeEntries(in: bytes)
            } catch {
                failure = error
                return []
            }
        }
        if let failure { throw failure }
        return entries
    }

    /// Returns the configuration entries. Decodes the body only if it contains any.
    func configurations() throws(FormatError) -> [PlacedConfiguration] {
        guard hasConfigurations else { return [] }
        return try entries().compactMap { entry in
            guard case .configuration(let configuration) = entry.payload else { return nil }
            return PlacedConfiguration(index: entry.index, configuration: configuration)
        }
    }

    private func decodeEntries(in bytes: UnsafeRawBufferPointer) throws(FormatError) -> [Entry] {
        var reader = ByteReader(bytes)
        var entries: [Entry] = []
        entries.reserveCapacity(header.count)
        var term = header.firstTerm
        var later = header.laterRuns[...]
        for offset in 0..<header.count {
            let index = header.first + offset
            if let run = later.first, run.first == index {
                term = run.term
                later.removeFirst()
            }
            entries.append(Entry(index: index, term: term, payload: try EntryPayload(from: &reader)))
        }
        try reader.expectEnd()
        return entries
    }
}

extension EntriesHeader {
    fileprivate func encode(into bytes: inout [UInt8]) {
        bytes.appendNumber(group.rawValue)
        bytes.appendNumber(previousTerm.rawValue)
        bytes.appendNumber(first.rawValue)
        bytes.appendNumber(count)
        bytes.appendNumber(firstTerm.rawValue)
        bytes.appendNumber(laterRuns.count)
        for run in laterRuns {
            bytes.appendNumber(run.first.rawValue)
            bytes.appendNumber(run.term.rawValue)
        }
        bytes.appendNumber(payloadBytes)
    }

    fileprivate init(from reader: inout ByteReader) throws(FormatError) {
        group = PartitionID(try reader.number())
        previousTerm = try reader.term()
        first = try reader.index()
        count = try reader.count(upTo: LogFormat.recordEntries)
        firstTerm = try reader.term()
        guard first > .zero, count > 0 else { throw FormatError(reason: "a record of no entries") }
        guard first.rawValue + UInt64(count) <= LogIndex.max.rawValue else {
            throw FormatError(reason: "index out of range")
        }
        guard firstTerm >= previousTerm else { throw FormatError(reason: "terms decrease") }
        var runs: [TermRun] = []
        var before = TermRun(first: first, term: firstTerm)
        for _ in 0..<(try reader.count(upTo: min(count - 1, reader.remaining))) {
            let run = TermRun(first: try reader.index(), term: try reader.term())
            guard run.first > before.first, run.term > before.term, run.first < first + count else {
                throw FormatError(reason: "term runs out of order")
            }
            runs.append(run)
            before = run
        }
        laterRuns = runs
        payloadBytes = try reader.count(upTo: LogFormat.chargedBytes)
    }
}

extension EntryPayload {
    /// False for a large command whose middle does not compress, which the loop then need not copy and compress whole.
    fileprivate var mayCompress: Bool {
        let sampleBytes = 32 << 10
        guard case .command(let command) = self, command.count >= 8 * sampleBytes else { return true }
        let sample = command.dropFirst(command.count / 2).prefix(sampleBytes)
        return Compression.compress(Array(sample)) != nil
    }

    /// The number of bytes that `encode` appends.
    fileprivate var encodedBytes: Int {
        switch self {
        case .noop: return 1
        case .command(let command): return (command.count << 2).numberBytes + command.count
        case .configuration:
            // Configurations are rare, so encoding twice is acceptable.
            var bytes: [UInt8] = []
            encode(into: &bytes)
            return bytes.count
        }
    }

    fileprivate func encode(into bytes: inout [UInt8]) {
        switch self {
        case .noop:
            bytes.appendNumber(0)
        case .command(let command):
            bytes.appendNumber(command.count << 2 | 1)
            bytes.append(contentsOf: command)
        case .configuration(let configuration):
            var encoded: [UInt8] = []
            configuration.encode(into: &encoded)
            bytes.appendNumber(encoded.count << 2 | 2)
            bytes.append(contentsOf: encoded)
        }
    }

    fileprivate init(from reader: inout ByteReader) throws(FormatError) {
        let tag = try reader.number()
        guard tag >> 2 <= UInt64(reader.remaining) else { throw FormatError(reason: "ends too early") }
        let bytes = try reader.take(Int(tag >> 2))
        switch tag & 3 {
        case 0 where bytes.isEmpty:
            self = .noop
        case 1:
            self = .command(Array(bytes))
        case 2:
            var inner = ByteReader(bytes)
            let configuration = try Configuration(from: &inner)
            try inner.expectEnd()
            self = .configuration(configuration)
        default:
            throw FormatError(reason: "unknown entry kind")
        }
    }
}
