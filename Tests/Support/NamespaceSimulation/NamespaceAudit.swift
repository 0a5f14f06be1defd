import KVService
import KVStore

/// Replays the committed transactions of a ``NamespaceHistory`` in a model, and compares everything else with it.
///
/// A temporary key may be present or absent. Either bounds the end of its lease, and all bounds of a lease must agree. So
/// a watch that misses an expiry contradicts the snapshots, and so does a key that outlives its lease.
struct NamespaceAudit {
    private typealias Life = NamespaceHistory.Life

    private struct Version {
        let timestamp: Timestamp
        let entry: StoredEntry?
        let lifetime: KeyLifetime
        /// For a key with a TTL: the earliest timestamp of its deletion.
        var notBefore = Timestamp.zero
        var life = Life()
    }

    private(set) var violations: [String]
    /// Each key's versions, oldest first. Iterated only through ``keys``.
    private var versions: [[UInt8]: [Version]] = [:]
    private var keys: [[UInt8]] = []
    /// The keys that each transaction has written, in commit order.
    private var written: [(timestamp: Timestamp, keys: [[UInt8]])] = []
    private var leases: [LeaseID: Life]

    init(_ history: NamespaceHistory) {
        violations = history.violations
        leases = history.leases
        let commits = history.commits.sorted { $0.timestamp < $1.timestamp }
        for commit in commits { apply(commit) }
        for observation in history.observations { check(observation) }
        for stream in history.streams { check(stream) }
        checkLocks(history.tenures, commits)
        checkLives()
    }

    // MARK: Keys

    private mutating func apply(_ commit: NamespaceHistory.Commit) {
        let timestamp = commit.timestamp
        let request = commit.request
        if timestamp <= commit.sentAfter { violations.append("the commit \(timestamp) is older than its request") }
        let deleted = request.rangeDeletions.flatMap { keys.filter($0.contains) }
            .filter { key in versions[key]?.last?.entry != nil && !request.writes.contains { $0.key == key } }
        let writes = request.writes + deleted.map { .init(key: $0, .delete) }
        for write in writes {
            if versions[write.key] == nil { keys.append(write.key) }
            let sum = if case .counter(let sum)? = versions[write.key]?.last?.entry?.content { sum } else { Int64(0) }
            let content: StoredEntry.Content? =
                switch write.kind {
                case .put(let value), .insert(let value): .bytes(value)
                case .add(let addition): .counter(sum + addition.delta)
                case .delete: nil
                }
            let entry = content.map { StoredEntry($0, version: timestamp) }
            var version = Version(timestamp: timestamp, entry: entry, lifetime: write.lifetime)
            switch write.lifetime {
            case .permanent: break
            case .lease(let id): leases[id]?.noteOpen(at: timestamp)
            case .seconds(let seconds): version.notBefore = commit.sentAfter.advanced(by: .seconds(seconds))
            }
            versions[write.key, default: []].append(version)
        }
        written.append((timestamp, writes.map(\.key)))
    }

    private mutating func check(_ observation: NamespaceHistory.Observation) {
        let found = Dictionary(observation.items.map { ($0.key, $0.entry) }) { first, _ in first }
        if found.count < observation.items.count || !found.keys.allSatisfy(observation.keys.contains) {
            violations.append("\(observation.source) at \(observation.at) repeats a key, or leaves its range")
        }
        for key in keys.filter(observation.keys.contains) + observation.items.map(\.key).filter({ versions[$0] == nil })
        {
            check(key, found[key], at: observation.at, observation.source, observation.receivedAt)
        }
    }

    private mutating func check(
        _ key: [UInt8],
        _ found: StoredEntry?,
        at timestamp: Timestamp,
        _ source: String,
        _ receivedAt: Duration
    ) {
        let index = (versions[key] ?? []).partitionPoint { $0.timestamp > timestamp } - 1
        let version = index < 0 ? nil : versions[key]?[index]
        let lifetime = version?.lifetime ?? .permanent
        guard found == version?.entry || (found == nil && lifetime != .permanent) else {
            return violations.append(
                "\(source) has \(describe(found)) for \(text(key)) at \(timestamp), not \(describe(version?.entry))"
            )
        }
        func note(_ life: inout Life) {
            if found == nil { life.noteEnded(by: timestamp, seenAt: receivedAt) } else { life.noteAlive(at: timestamp) }
        }
        switch lifetime {
        case .permanent: break
        case .lease(let id): note(&leases[id, default: Life()])
        case .seconds: note(&versions[key, default: []][index].life)
        }
    }

    /// Applies the events to a copy of the listing. The copy must be right before and after each commit that either the
    /// watch or the model has.
    private mutating func check(_ stream: NamespaceHistory.Stream) {
        check(stream.start)
        let selection = stream.start.keys
        let source = "a watch from \(stream.start.at)"
        var copy = Dictionary(stream.start.items.map { ($0.key, $0.entry) }) { first, _ in first }
        var delivered = stream.commits[...]
        var expected = written[written.partitionPoint { $0.timestamp > stream.start.at }...]
        while let timestamp = [delivered.first?.events.first?.timestamp, expected.first?.timestamp].compactMap(\.self)
            .min(), timestamp <= stream.through
        {
            let commit = delivered.first?.events.first?.timestamp == timestamp ? delivered.popFirst() : nil
            let own = expected.first?.timestamp == timestamp ? expected.popFirst() : nil
            let receivedAt = commit?.receivedAt ?? .seconds(Int32.max)
            for event in commit?.events ?? [] {
                if !selection.contains(event.key) || (own == nil && copy[event.key] == nil) {
                    violations.append(
                        "\(source) reports a write of \(text(event.key)) at \(timestamp) that it must not"
                    )
                }
                check(event.key, copy[event.key], at: Timestamp(timestamp.rawValue - 1), source, receivedAt)
                copy[event.key] = event.entry
                check(event.key, event.entry, at: timestamp, source, receivedAt)
            }
            for key in own?.keys ?? [] where selection.contains(key) {
                check(key, copy[key], at: timestamp, source, receivedAt)
            }
        }
        for key in keys where selection.contains(key) {
            check(key, copy[key], at: stream.through, source, .seconds(Int32.max))
        }
    }

    private func describe(_ entry: StoredEntry?) -> String {
        guard let entry else { return "nothing" }
        switch entry.content {
        case .bytes(let bytes): return "\(text(bytes)) (version \(entry.version))"
        case .counter(let sum): return "the sum \(sum) (version \(entry.version))"
        }
    }

    // MARK: Locks and leases

    /// A token is the timestamp of its request's arrival. So if each holder is gone before any higher token holds the
    /// lock, the lock is exclusive, and is granted in order of arrival.
    private mutating func checkLocks(_ tenures: [NamespaceHistory.Tenure], _ commits: [NamespaceHistory.Commit]) {
        var tenures = tenures.sorted { $0.token < $1.token }
        for commit in commits {
            for check in commit.request.lockChecks {
                let index = tenures.partitionPoint { $0.token >= check.token }
                tenures[index].heldAt = max(tenures[index].heldAt, commit.timestamp)
            }
        }
        var previous: [[UInt8]: NamespaceHistory.Tenure] = [:]
        for tenure in tenures {
            let name = "the token \(tenure.token) of \(text(tenure.lock))"
            leases[tenure.lease]?.noteAlive(at: tenure.heldAt)
            if tenure.heldAt > tenure.releasedBy { violations.append("\(name) was valid after its release") }
            if !(tenure.lease.rawValue..<tenure.grantedBy.rawValue).contains(tenure.token.rawValue) {
                violations.append("\(name) is not the time of its request")
            }
            if let earlier = previous[tenure.lock], earlier.token < tenure.token, earlier.heldAt > tenure.grantedBy {
                violations.append("\(name) was granted while the token \(earlier.token) was still valid")
            }
            if tenure.heldAt >= previous[tenure.lock]?.heldAt ?? .zero { previous[tenure.lock] = tenure }
        }
    }

    private mutating func checkLives() {
        for (id, life) in leases.sorted(by: { $0.key < $1.key }) {
            let guaranteedUntil = min(life.guaranteedUntil, life.revokedAt ?? life.guaranteedUntil)
            if let ended = life.seenEndedAt, ended < guaranteedUntil {
                violations.append("the lease \(id) ended at least \(guaranteedUntil - ended) early")
            }
            if life.openAt >= life.closedBy {
                violations.append("the lease \(id) was closed by \(life.closedBy), but was used at \(life.openAt)")
            }
            check(life, of: "the lease \(id)")
        }
        for key in keys {
            for version in versions[key] ?? [] where version.notBefore > .zero {
                let name = "the version \(version.timestamp) of \(text(key))"
                if version.life.endedBy < version.notBefore { violations.append("\(name) expired before its TTL") }
                check(version.life, of: name)
            }
        }
    }

    private mutating func check(_ life: Life, of name: String) {
        guard life.aliveAt >= life.endedBy else { return }
        violations.append("\(name) had ended by \(life.endedBy), but was in effect at \(life.aliveAt)")
    }
}

extension Array {
    /// Returns the first index whose element satisfies a condition that holds for all later ones too.
    fileprivate func partitionPoint(where isPast: (Element) -> Bool) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if isPast(self[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
