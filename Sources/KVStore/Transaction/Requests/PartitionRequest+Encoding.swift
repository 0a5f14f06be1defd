import Raft

/// The encoding of a partition request: a version, a tag and its fields. Any change other than a new kind of request
/// needs a new version.
extension PartitionRequest {
    private static let version: UInt8 = 1

    private enum Tag {
        static let timestamps: UInt8 = 1
        static let read: UInt8 = 2
        static let scan: UInt8 = 3
        static let commitOnce: UInt8 = 4
        static let prepare: UInt8 = 5
        static let commit: UInt8 = 6
        static let resolve: UInt8 = 7
        static let decide: UInt8 = 8
        static let settle: UInt8 = 9
        static let changes: UInt8 = 10
        static let watch: UInt8 = 11
        static let primaryCommit: UInt8 = 12
        static let history: UInt8 = 13
        static let reverseScan: UInt8 = 14
        static let partialRead: UInt8 = 30
        static let partialScan: UInt8 = 31
        static let count: UInt8 = 32
        static let bounds: UInt8 = 40
        static let sizes: UInt8 = 45
        static let revisionRead: UInt8 = 50
    }

    /// Returns the encoded request.
    ///
    /// - Throws: An error for the first field that exceeds a limit of the decoder.
    func encoded() throws(FieldError) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(expectedBytes)
        bytes.append(Self.version)
        switch self {
        case .timestamps(let count, let clock, let hasTime, let term):
            bytes.append(Tag.timestamps)
            bytes.appendNumber(count)
            bytes.appendFixed(clock)
            bytes.append(hasTime ? 1 : 0)
            bytes.appendNumber(term.rawValue)
        case .read(let keys, let timestamp, let attempt, let valueBytes):
            bytes.append(valueBytes == nil ? Tag.read : Tag.partialRead)
            if let valueBytes { bytes.appendNumber(min(valueBytes, ScanLimit.mostBytes)) }
            try bytes.appendKeys("keys", keys)
            bytes.append(timestamp == nil ? 0 : 1)
            if let timestamp { bytes.appendTimestamp(timestamp) }
            bytes.append(attempt == nil ? 0 : 1)
            if let attempt { bytes.appendFixed(attempt.rawValue) }
        case .revisionRead(let read):
            bytes.append(Tag.revisionRead)
            try read.encode(into: &bytes)
        case .scan(let range, let timestamp, let limit):
            Self.appendKind(of: limit, to: &bytes)
            try bytes.appendBound("range", range.lower)
            try bytes.appendBound("range", range.upper)
            bytes.appendTimestamp(timestamp)
            bytes.appendNumber(limit.entries)
            bytes.appendNumber(limit.bytes)
        case .commitOnce(let request):
            bytes.append(request.participants.isEmpty ? Tag.commitOnce : Tag.primaryCommit)
            request.encode(into: &bytes)
            if !request.participants.isEmpty { try bytes.appendParticipants(request.participants) }
        case .prepare(let prepare):
            bytes.append(Tag.prepare)
            try prepare.encode(into: &bytes)
        case .commit(let commit):
            bytes.append(Tag.commit)
            try commit.encode(into: &bytes)
        case .resolve(let id, let anchor, let fate):
            bytes.append(Tag.resolve)
            bytes.appendFixed(id.rawValue)
            try bytes.appendKey("anchor", anchor)
            bytes.appendFate(fate)
        case .decide(let id, let primary, let mustEnd):
            bytes.append(Tag.decide)
            bytes.appendFixed(id.rawValue)
            try bytes.appendKey("primary", primary)
            bytes.append(mustEnd ? 1 : 0)
        case .settle(let id, let primary):
            bytes.append(Tag.settle)
            bytes.appendFixed(id.rawValue)
            try bytes.appendKey("primary", primary)
        case .changes(let request) where request.sizeBoundaries != nil:
            bytes.append(Tag.sizes)
            try request.encode(into: &bytes)
            bytes.appendBoundaries(request.sizeBoundaries ?? [])
        case .changes(let request) where request.findsBounds:
            bytes.append(Tag.bounds)
            try request.encode(into: &bytes)
            bytes.append(request.includesEveryWrite ? 1 : 0)
        case .changes(let request):
            bytes.append(request.includesEveryWrite ? Tag.history : Tag.changes)
            try request.encode(into: &bytes)
        case .watch(let range, let cursor):
            bytes.append(Tag.watch)
            try bytes.appendBound("range", range.lower)
            try bytes.appendBound("range", range.upper)
            bytes.appendTimestamp(cursor)
        }
        return bytes
    }

    /// An estimate of the encoded size, for reserving capacity. It does not underestimate large requests.
    private var expectedBytes: Int {
        switch self {
        case .commitOnce(let request): 100 + request.draft.expectedBytes
        case .prepare(let prepare): 140 + prepare.primary.count + prepare.draft.expectedBytes
        default: 60
        }
    }

    /// Decodes a request.
    ///
    /// - Throws: An error for the first invalid field.
    init(encoded bytes: [UInt8]) throws(FieldError) {
        var reader = FieldReader(bytes)
        try reader.version("request version", upTo: Self.version)
        switch try reader.byte("request") {
        case Tag.timestamps:
            let count = try reader.count("count", upTo: TimestampOracle.maxTimestamps)
            let clock = try reader.fixed("clock", as: UInt64.self)
            let hasTime = try reader.flag("has time")
            let term = Term(try reader.number("term"))
            self = .timestamps(count: count, clock: clock, hasTime: hasTime, term: term)
        case Tag.read: self = try Self.read(from: &reader, valueBytes: nil)
        case Tag.partialRead:
            let valueBytes = try reader.count("value bytes", upTo: ScanLimit.mostBytes)
            self = try Self.read(from: &reader, valueBytes: valueBytes)
        case Tag.revisionRead: self = .revisionRead(try RevisionRead(from: &reader))
        case Tag.scan: self = try Self.scan(from: &reader, like: ScanLimit())
        case Tag.reverseScan:
            self = try Self.scan(from: &reader, like: ScanLimit(entries: .max, valueBytes: nil, isReversed: true))
        case Tag.partialScan:
            let valueBytes = try reader.count("value bytes", upTo: ScanLimit.mostBytes)
            let kind = ScanLimit(entries: .max, valueBytes: valueBytes, isReversed: try reader.flag("reversed"))
            self = try Self.scan(from: &reader, like: kind)
        case Tag.count: self = try Self.scan(from: &reader, like: .counting)
        case Tag.commitOnce: self = .commitOnce(try OneRoundRequest(from: &reader))
        case Tag.primaryCommit:
            var request = try OneRoundRequest(from: &reader)
            request.participants = try reader.preparedParticipants()
            self = .commitOnce(request)
        case Tag.prepare: self = .prepare(try TransactionPrepare(from: &reader))
        case Tag.commit: self = .commit(try TransactionCommit(from: &reader))
        case Tag.resolve:
            let id = try reader.transactionID("id")
            let anchor = try reader.key("anchor")
            self = .resolve(id, anchor: anchor, try reader.fate())
        case Tag.decide:
            let id = try reader.transactionID("id")
            let primary = try reader.key("primary")
            self = .decide(id, primary: primary, mustEnd: try reader.flag("must end"))
        case Tag.settle:
            let id = try reader.transactionID("id")
            self = .settle(id, primary: try reader.key("primary"))
        case Tag.changes: self = .changes(try ChangesRequest(from: &reader))
        case Tag.history:
            var request = try ChangesRequest(from: &reader)
            request.includesEveryWrite = true
            self = .changes(request)
        case Tag.bounds:
            var request = try ChangesRequest(from: &reader)
            request.findsBounds = true
            request.includesEveryWrite = try reader.flag("keys")
            self = .changes(request)
        case Tag.sizes:
            var request = try ChangesRequest(from: &reader)
            request.sizeBoundaries = try reader.boundaries()
            self = .changes(request)
        case Tag.watch: self = .watch(try reader.range("range"), after: try reader.timestamp("after"))
        case let tag:
            throw FieldError("request", "\(tag) is unknown in this version")
        }
        try reader.expectEnd("request")
    }

    private static func appendKind(of limit: ScanLimit, to bytes: inout [UInt8]) {
        if limit.onlyCounts { return bytes.append(Tag.count) }
        guard let valueBytes = limit.valueBytes else {
            return bytes.append(limit.isReversed ? Tag.reverseScan : Tag.scan)
        }
        bytes.append(Tag.partialScan)
        bytes.appendNumber(valueBytes)
        bytes.append(limit.isReversed ? 1 : 0)
    }

    private static func read(from reader: inout FieldReader, valueBytes: Int?) throws(FieldError) -> PartitionRequest {
        let keys = try reader.keys("keys")
        let timestamp = try reader.flag("timestamp") ? try reader.timestamp("timestamp") : nil
        let attempt = try reader.flag("attempt") ? try reader.transactionID("attempt") : nil
        return .read(keys: keys, at: timestamp, attempt: attempt, valueBytes: valueBytes)
    }

    private static func scan(
        from reader: inout FieldReader,
        like kind: ScanLimit
    ) throws(FieldError) -> PartitionRequest {
        let range = try reader.range("range")
        let timestamp = try reader.timestamp("timestamp")
        let limit = kind.reduced(
            entries: try reader.count("entries", upTo: ScanLimit.mostEntries),
            bytes: try reader.count("bytes", upTo: ScanLimit.mostBytes)
        )
        try limit.check()
        return .scan(range, at: timestamp, limit: limit)
    }
}

extension OneRoundRequest {
    fileprivate func encode(into bytes: inout [UInt8]) {
        bytes.appendFixed(id.rawValue)
        bytes.appendAge(age)
        bytes.appendNumber(mintedAt.rawValue)
        bytes.appendNumber(epoch)
        bytes.appendFixed(deadline.rawValue)
        draft.write(into: &bytes)
    }

    fileprivate init(from reader: inout FieldReader) throws(FieldError) {
        let id = try reader.transactionID("id")
        let age = try reader.age()
        let mintedAt = try reader.index("minted at")
        let epoch = try reader.number("epoch")
        let deadline = try reader.timestamp("deadline")
        let draft = try OneRoundDraft(from: &reader)
        self.init(id: id, age: age, mintedAt: mintedAt, epoch: epoch, deadline: deadline, draft: draft)
    }
}

extension [UInt8] {
    mutating func appendKeys(_ field: String, _ keys: [[UInt8]]) throws(FieldError) {
        appendNumber(keys.count)
        for key in keys { try appendKey(field, key) }
    }
}

extension FieldReader {
    mutating func keys(_ field: String) throws(FieldError) -> [[UInt8]] {
        let count = try count(field, upTo: TransactionLimits.operations)
        var keys: [[UInt8]] = []
        keys.reserveCapacity(min(count, remaining / 2))
        for _ in 0..<count { keys.append(try key(field)) }
        return keys
    }
}
