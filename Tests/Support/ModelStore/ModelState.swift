import KVStore
import Raft

/// The model's data and clock.
struct ModelState {
    struct Version {
        let timestamp: Timestamp
        /// Nil for a tombstone.
        let content: StoredEntry.Content?
    }

    /// The holder of a lock.
    struct Holder {
        let id: TransactionID
        let age: TransactionAge
    }

    var failures: FailureOdds
    var level = FeatureLevel.newest
    var pressure = NodePressure()
    var fitsOnDisk: @Sendable (TransactionDraft) -> Bool = { _ in true }
    var recoveredAt = Timestamp.zero
    var isTimeLate = false
    var directCommits = 0
    var commits = 0
    /// The number of partitions of each commit, while they are being counted.
    var commitSpans: [Int]?
    /// The round trips, while they are being recorded.
    var trips: [ModelBackend.Trip]?
    var reads = 0
    var rowsRead = 0
    var elapsedNanoseconds: UInt64 = 0
    var oldestReadable = Timestamp.zero
    var locks: [[UInt8]: Holder] = [:]
    var lockedKeys: [TransactionID: [[UInt8]]] = [:]
    /// Attempts that have lost a lock to an older one.
    var doomed: Set<TransactionID> = []
    var lateCommits: [(draft: TransactionDraft, attempt: TransactionAttempt)] = []
    /// Which keys this node leads.
    var leads: @Sendable ([UInt8]) -> Bool = { _ in true }
    var routing = RoutingTable(PartitionLayout(partitions: 16).descriptors)
    /// Calls that wait for changes, by number.
    var subscribers: [UInt64: Subscriber] = [:]
    /// Calls that were cancelled before they started to wait.
    var cancelledSubscribers: Set<UInt64> = []
    private var lastSubscriber: UInt64 = 0
    /// Keys written in the current call.
    var written: [[UInt8]] = []
    private var generator: SeededGenerator
    private let startMilliseconds: UInt64
    private var lastTimestamp: Timestamp
    private var attempts: UInt64 = 0
    /// All versions of each key, oldest first.
    private var versions: [[UInt8]: [Version]] = [:]
    /// All keys ever written, sorted.
    private var keys: [[UInt8]] = []

    private static let nanosecondsPerCall: UInt64 = 20_000

    init(seed: UInt64, startMilliseconds: UInt64, failures: FailureOdds) {
        generator = SeededGenerator(seed: seed)
        self.startMilliseconds = startMilliseconds
        self.failures = failures
        lastTimestamp = Timestamp(milliseconds: startMilliseconds)
    }

    // MARK: Time and randomness

    /// Starts a call: advances the clock, applies some delayed commits, and may inject a failure.
    mutating func begin() throws(TransactionError) {
        elapsedNanoseconds += Self.nanosecondsPerCall
        settleLateCommits(all: false)
        if draw(failures.noLeader) { throw .noLeader }
        if draw(failures.overloaded) { throw .overloaded }
    }

    /// Returns true with a probability of `perMille` in a thousand.
    mutating func draw(_ perMille: Int) -> Bool {
        perMille > 0 && generator.next() % 1_000 < UInt64(perMille)
    }

    /// Cluster time.
    var milliseconds: UInt64 { startMilliseconds + elapsedNanoseconds / 1_000_000 }

    mutating func nextSubscriber() -> UInt64 {
        lastSubscriber += 1
        return lastSubscriber
    }

    mutating func mint() -> Timestamp {
        let time = Timestamp(milliseconds: milliseconds)
        lastTimestamp = max(lastTimestamp.next, time)
        return lastTimestamp
    }

    mutating func attempt(age: TransactionAge?) -> TransactionAttempt {
        attempts += 1
        return TransactionAttempt(
            id: TransactionID(UInt128(attempts)),
            age: age ?? TransactionAge(milliseconds: milliseconds, tieBreak: attempts)
        )
    }

    // MARK: Versions

    func checkReadable(_ timestamp: Timestamp) throws(TransactionError) {
        if timestamp < oldestReadable { throw .snapshotTooOld }
        guard timestamp <= lastTimestamp else {
            throw .invalid(FieldError("timestamp", "must not lie ahead of the store"))
        }
    }

    /// Reads a key at a timestamp, by default its latest version.
    func entry(_ key: [UInt8], at timestamp: Timestamp = .max) -> StoredEntry? {
        guard let version = versions[key]?.last(where: { $0.timestamp <= timestamp }) else { return nil }
        return version.content.map { StoredEntry($0, version: version.timestamp) }
    }

    func hasChanged(_ key: [UInt8], since timestamp: Timestamp) -> Bool {
        versions[key]?.last.map { $0.timestamp > timestamp } ?? false
    }

    /// The commits that wrote a key, in order.
    func writes(of key: [UInt8], after timestamp: Timestamp) -> [Timestamp] {
        (versions[key] ?? []).map(\.timestamp).filter { $0 > timestamp }
    }

    func keys(changedSince timestamp: Timestamp) -> [[UInt8]] {
        versions.compactMap { key, history in history[history.count - 1].timestamp > timestamp ? key : nil }
    }

    /// The keys of a range, including deleted ones.
    func keys(in range: KeyRange) -> ArraySlice<[UInt8]> { keys[index(of: range.lower)..<index(of: range.upper)] }

    /// Skips far fewer invisible keys than the real store, so that tests meet short pages.
    func page(of range: KeyRange, at timestamp: Timestamp, limit: ScanLimit) -> EntryPage {
        let maxSteps = 4 * limit.entries + 256
        var entries: [EntryPage.Entry] = []
        var bytes = 0
        for (step, key) in (limit.isReversed ? keys(in: range).reversed()[...] : keys(in: range)).enumerated() {
            guard entries.count < limit.entries, bytes < limit.bytes, step < maxSteps else {
                return EntryPage(entries: entries, next: limit.isReversed ? key + [0] : key)
            }
            guard let entry = entry(key, at: timestamp)?.truncated(to: limit.onlyCounts ? 0 : limit.valueBytes) else {
                continue
            }
            entries.append(EntryPage.Entry(key: key, entry: entry))
            bytes += key.count
            if case .bytes(let value) = entry.content { bytes += value.count }
        }
        return EntryPage(entries: entries, next: nil)
    }

    var contents: [EntryPage.Entry] {
        keys.compactMap { key in entry(key).map { EntryPage.Entry(key: key, entry: $0) } }
    }

    /// Writes new versions at a new timestamp.
    @discardableResult
    mutating func write(_ changes: [(key: [UInt8], content: StoredEntry.Content?)]) -> Timestamp {
        let timestamp = mint()
        for (key, content) in changes {
            if versions[key] == nil { keys.insert(key, at: index(of: key)) }
            versions[key, default: []].append(Version(timestamp: timestamp, content: content))
            written.append(key)
        }
        return timestamp
    }

    /// Adds a new key with a version from the past.
    mutating func restore(_ key: [UInt8], _ entry: StoredEntry) {
        precondition(versions[key] == nil, "a restored key is new")
        keys.insert(key, at: index(of: key))
        versions[key] = [Version(timestamp: entry.version, content: entry.content)]
    }

    /// Replaces all keys and their history, and advances the clock to at least `elapsed` nanoseconds.
    mutating func replaceContents(with entries: [EntryPage.Entry], elapsed: UInt64) {
        versions = [:]
        keys = []
        for row in entries {
            restore(row.key, row.entry)
            lastTimestamp = max(lastTimestamp, row.entry.version)
        }
        elapsedNanoseconds = max(elapsedNanoseconds, elapsed)
    }

    /// Returns the key's index or insertion point.
    private func index(of key: [UInt8]) -> Int {
        var low = 0
        var high = keys.count
        while low < high {
            let middle = (low + high) / 2
            if keys[middle].lexicographicallyPrecedes(key) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
