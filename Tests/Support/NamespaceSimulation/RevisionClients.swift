import KVService
import KVStore
import Simulation
import Synchronization  // impure: locks only

/// Clients of a namespace with key metadata, which use it as the etcd gateway does. They check that:
///
/// - no revision goes back, on any node
/// - a revision always has the same keys, until it is compacted; then it is refused
/// - each of several concurrent puts has a revision of its own, also beside a put that a quota refuses
/// - a report of progress is neither early nor late; see ``RevisionStream``
final class RevisionClients: Sendable {
    private struct State {
        var namespace: UInt64?
        /// The greatest revision, and the greatest floor, that a node has reported.
        var latest = Timestamp.zero
        var floor = Timestamp.zero
        var revisions: [Timestamp] = []
        var puts = 0
        /// Never iterated.
        var contents: [Timestamp: [KeyRecord]] = [:]
    }

    static let keys = ["a/0", "a/1", "b/0", "b/1"].map { Array($0.utf8) }
    private static let name = "records"
    /// A namespace that its first put takes over its quota.
    private static let smallName = "small"

    let connection: SimulatedConnection
    private let state = Mutex(State())

    init(_ connection: SimulatedConnection) { self.connection = connection }

    /// Keys of the store that divide the namespace.
    var cuts: [[UInt8]] {
        guard let id = state.withLock({ $0.namespace }) else { return [] }
        return ([[]] + Self.keys.dropFirst().map { [1] + $0 } + [[3]]).map { Self.root(of: id) + $0 }
    }

    var latest: Timestamp { state.withLock { $0.latest } }

    func run() async throws {
        if cuts.isEmpty { try await connection.persist { try await create() } }
        try await withThrowingTaskGroup(of: Void.self) { group in
            let pause = connection.pick([50, 200, 1_500])
            group.addTask { try await self.repeating(upTo: pause) { view, _ in try await self.write(view) } }
            group.addTask { try await self.putRepeatedly() }
            for _ in 0..<2 {
                group.addTask { try await self.repeating(upTo: 600) { view, _ in try await self.read(view) } }
                group.addTask { try await self.repeating(upTo: 300) { view, _ in try await self.readSingleKeys(view) } }
                group.addTask { try await self.repeating(upTo: 400) { try await RevisionStream(self, $0, $1).run() } }
            }
            group.addTask { try await self.repeating(upTo: 2_500) { view, _ in try await self.compact(view) } }
            for try await _ in group {}
        }
    }

    func create() async throws {
        try await connection.call { node in
            do {
                _ = try await node.service.create(Self.name, hasKeyMetadata: true)
            } catch let error as ServiceError where error.code == .namespaceExists {}
            do {
                let quota = ServiceLimits.quotaBytes.lowerBound
                _ = try await node.service.create(Self.smallName, quotaBytes: quota, hasKeyMetadata: true)
            } catch let error as ServiceError where error.code == .namespaceExists {}
            let id = try await node.service.namespace(Self.name).id
            self.state.withLock { $0.namespace = id.rawValue }
        }
    }

    private func repeating(
        upTo pauseMilliseconds: Int,
        _ body: @escaping @Sendable (NamespaceView, SimulatedNode) async throws -> Void
    ) async throws {
        while connection.isFaultPhase {
            try? await connection.call { node in
                do {
                    try await body(node.service.open(Self.name), node.host)
                } catch is FutureRevisionError {
                    self.connection.cluster.fail("a revision that was reported is now in the future")
                }
            }
            try await connection.pause(upTo: pauseMilliseconds)
        }
    }

    // MARK: Requests

    private func write(_ view: NamespaceView) async throws {
        let before = latest
        let keys = Self.keys.filter { _ in connection.percent(40) }
        let deletes = connection.percent(40)
        let (hasWrites, timestamp) = try await view.transact(bytes: 0) { transaction in
            for key in keys {
                if !deletes {
                    _ = try await transaction.put(Array("\(before)".utf8), at: key, lease: nil)
                } else if let record = try await transaction.get(key) {
                    try transaction.delete(record)
                }
            }
            return transaction.hasWrites
        }
        note(hasWrites ? timestamp : try await view.revision(at: timestamp), after: before)
    }

    private func putRepeatedly() async throws {
        while connection.isFaultPhase {
            try? await connection.call { node in
                try await self.putTogether(node.service.open(Self.name), beside: node.service.open(Self.smallName))
            }
            try await connection.pause(upTo: 800)
        }
    }

    /// Concurrent puts share log entries.
    private func putTogether(_ view: NamespaceView, beside small: NamespaceView) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await self.putOverQuota(small) }
            for _ in 0..<6 {
                let key = connection.pick(Self.keys)
                group.addTask { try await self.put(at: key, view) }
            }
            try await group.waitForAll()
        }
    }

    private func put(at key: [UInt8], _ view: NamespaceView) async throws {
        let before = latest
        let value = newValue()
        guard let revision = try await view.putWithoutReading(value, at: key) else {
            if !view.lacksSpace { connection.cluster.fail("a put is refused although its namespace has space") }
            return
        }
        note(revision, after: before)
        let present = try await view.present()
        let earlier = try await records(of: view, at: Timestamp(revision.rawValue - 1), present)
        let changed = try await records(of: view, at: revision, present).filter { !earlier.contains($0) }
        let writes = (earlier.first { $0.key == key }?.writes ?? 0) + 1
        guard changed.count == 1, changed[0].value == value, changed[0].modified == revision,
            changed[0].writes == writes
        else { return connection.cluster.fail("the revision \(revision) is not that of its put alone") }
    }

    private func putOverQuota(_ small: NamespaceView) async throws {
        let value = newValue() + [UInt8](repeating: 0, count: Int(small.namespace.quotaBytes))
        guard try await small.putWithoutReading(value, at: Self.keys[0]) == nil else { return }
        connection.cluster.count("puts over the quota")
        if try await small.record(of: Self.keys[0]).record?.value == value {
            connection.cluster.fail("a put that was refused has taken effect")
        }
    }

    private func newValue() -> [UInt8] {
        state.withLock { state in
            state.puts += 1
            return Array("put \(state.puts)".utf8)
        }
    }

    private func read(_ view: NamespaceView) async throws {
        let present = try await present(of: view)
        _ = try await records(of: view, at: present.revision, present)
        _ = try await records(of: view, at: pastRevision(upTo: present), present)
    }

    /// Concurrent reads share one request. It needs no timestamp while the namespace is in one partition.
    private func readSingleKeys(_ view: NamespaceView) async throws {
        let before = latest
        try await withThrowingTaskGroup(of: Void.self) { group in
            for key in Self.keys where connection.percent(50) {
                group.addTask { [self] in
                    let (record, revision) = try await view.record(of: key)
                    note(revision, after: before)
                    let all = try await records(of: view, at: revision, view.present())
                    if record != all.first(where: { $0.key == key }) {
                        connection.cluster.fail("a read of one key differs from its revision \(revision)")
                    }
                }
            }
            try await group.waitForAll()
        }
    }

    private func compact(_ view: NamespaceView) async throws {
        let revision = pastRevision(upTo: try await present(of: view))
        let (before, floor) = state.withLock { ($0.latest, $0.floor) }
        note(try await view.compact(to: revision), after: before)
        if revision <= floor { connection.cluster.fail("the compaction to \(revision) succeeded after \(floor)") }
        state.withLock { $0.floor = max($0.floor, revision) }
        connection.cluster.count("compactions")
        if (try? await view.snapshot(atRevision: Timestamp(revision.rawValue - 1), view.present())) != nil {
            connection.cluster.fail("a revision below the floor \(revision) is readable")
        }
    }

    // MARK: Checks

    func present(of view: NamespaceView) async throws -> Present {
        let before = latest
        let present = try await view.present()
        note(present.revision, after: before)
        return present
    }

    /// - Parameter before: ``latest`` when the request began.
    func note(_ revision: Timestamp, after before: Timestamp) {
        if revision < before { connection.cluster.fail("the revision went back from \(before) to \(revision)") }
        state.withLock { state in
            if revision > state.latest { state.revisions.append(revision) }
            state.latest = max(state.latest, revision)
        }
    }

    func pastRevision(upTo present: Present) -> Timestamp {
        let recent = state.withLock { state in state.revisions.suffix(6).filter { $0 >= state.floor } }
        return min(present.revision, connection.pick(recent))
    }

    /// Reads all keys at a revision, and compares them with earlier reads.
    func records(of view: NamespaceView, at revision: Timestamp, _ present: Present) async throws -> [KeyRecord] {
        let base = Self.root(of: view.namespace.id.rawValue) + [1]
        let entries = try await view.snapshot(atRevision: revision, present).get(Self.keys.map { base + $0 })
        let records = try zip(Self.keys, entries).compactMap { key, entry in
            try entry.map { try KeyRecord(key: key, $0) }
        }
        let earlier = state.withLock { $0.contents.updateValue(records, forKey: revision) }
        if earlier ?? records != records || records.contains(where: { $0.modified > revision }) {
            connection.cluster.fail("the keys of the revision \(revision) have changed")
        }
        return records
    }

    static func root(of namespace: UInt64) -> [UInt8] {
        [KeySpace.namespaces] + withUnsafeBytes(of: namespace.bigEndian) { Array($0) }
    }
}
