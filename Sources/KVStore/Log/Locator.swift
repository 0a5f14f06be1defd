import Raft

/// The location of consecutive entries of a group: a record in a batch, or the part of it that is still live.
struct Locator: Hashable {
    private(set) var first: LogIndex
    private(set) var last: LogIndex
    /// The term of the entry before `first`.
    private(set) var previousTerm: Term
    private var firstTerm: Term
    private var laterRuns: [TermRun]
    let address: RecordAddress
    /// The payload size of the whole record, as counted toward limits.
    let payloadBytes: Int

    init(_ header: EntriesHeader, at address: RecordAddress) {
        first = header.first
        last = header.last.index
        previousTerm = header.previousTerm
        firstTerm = header.firstTerm
        laterRuns = header.laterRuns
        payloadBytes = header.payloadBytes
        self.address = address
    }

    var lastTerm: Term { laterRuns.last?.term ?? firstTerm }

    var runs: [TermRun] { [TermRun(first: first, term: firstTerm)] + laterRuns }

    /// Returns the term of an entry, which this locator must cover.
    func term(at index: LogIndex) -> Term { laterRuns.last { $0.first <= index }?.term ?? firstTerm }

    /// Returns the part up to and including `index`, which this locator must cover.
    func prefix(through index: LogIndex) -> Locator {
        var part = self
        part.last = index
        part.laterRuns.removeAll { $0.first > index }
        return part
    }

    /// Returns the part from `index` on, which must be covered and greater than `first`.
    func suffix(from index: LogIndex) -> Locator {
        var part = self
        part.previousTerm = term(at: index.previous)
        part.firstTerm = term(at: index)
        part.first = index
        part.laterRuns.removeAll { $0.first <= index }
        return part
    }
}

/// The location of a record. Offsets count sector payload bytes only, excluding framing.
struct RecordAddress: Hashable {
    let segment: UInt64
    let offset: Int
    let length: Int

    /// Whether the record was written after the given position.
    func isAfter(_ position: RecordPosition) -> Bool {
        (segment, offset) > (position.segment, position.offset)
    }
}

/// A position in the log, measured like a `RecordAddress`.
struct RecordPosition: Hashable {
    let segment: UInt64
    let offset: Int
}

/// The number of live bytes in each segment.
struct Liveness {
    private(set) var total = 0
    private var bytes: [UInt64: Int] = [:]

    func bytes(in segment: UInt64) -> Int { bytes[segment] ?? 0 }

    mutating func add(_ locator: Locator) {
        bytes[locator.address.segment, default: 0] += locator.address.length
        total += locator.address.length
    }

    mutating func remove(_ locator: Locator) {
        bytes[locator.address.segment, default: 0] -= locator.address.length
        total -= locator.address.length
    }

    mutating func forget(segment: UInt64) {
        precondition(bytes(in: segment) == 0, "a segment with live records was deleted")
        bytes[segment] = nil
    }
}
