import KVService
import KVStore
import Synchronization  // impure: locks only

/// Writers, watchers, and holders of leases and locks in one namespace. ``NamespaceAudit`` judges what they were told.
///
///     a/0 … b/4     written by everybody, with and without leases and TTLs
///     c/0 … c/2     counters
///     e/0 …         one for each holder, with its lease
///     f/0 … f/2     written under the locks of the same names
///     m/100 …       written and deleted by the hundred
package final class NamespaceClients: Sendable {
    let connection: any NamespaceConnection
    let history = Mutex(NamespaceHistory())
    /// The timestamp up to which watchers must follow; nil while keys can still change.
    let end = Mutex<Timestamp?>(nil)
    private let numbers = Atomic(0)

    static let shared = ["a", "b"].flatMap { group in (0..<5).map { Array("\(group)/\($0)".utf8) } }
    static let counters = (0..<3).map { Array("c/\($0)".utf8) }
    static let locks = (0..<2).map { Array("f/\($0)".utf8) }
    /// A lock that is usually free.
    static let quietLock = Array("f/2".utf8)
    private static let writers = 2
    private static let holders = 4
    private static let watchers = 5
    /// An operation that began on a slow disk may last for a minute after the last fault.
    static let maxExpiryWait = Duration.seconds(100)

    /// Returns keys of the store that lie among the rows of a namespace.
    ///
    /// - Parameter recent: A timestamp, which separates earlier leases from later ones.
    package static func cuts(in namespace: UInt64, recent: UInt64) -> [[UInt8]] {
        func bytes(_ number: UInt64) -> [UInt8] { withUnsafeBytes(of: number.bigEndian) { Array($0) } }
        let keys = ["a/2", "b/0", "b/3", "c/1", "e/2", "f/1", "m/150"].map { [1] + $0.utf8 }
        let queues = [[2], [2] + locks[0] + [0] + bytes(4), [2] + locks[1]]
        let leases = [[3], [3] + bytes(recent), [4], [5] + bytes(recent), [6], [8]]
        return (keys + queues + leases).map { [KeySpace.namespaces] + bytes(namespace) + $0 }
    }

    package init(_ connection: any NamespaceConnection) { self.connection = connection }

    /// How often each kind of event has happened, by name.
    package var figures: [(name: String, count: Int)] {
        history.withLock { $0.figures }.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    var latest: Timestamp { history.withLock { $0.latest } }

    /// Works until the faults have ended, all temporary keys are gone, and every watcher has seen that.
    ///
    /// - Returns: The violations.
    package func run() async throws -> [String] {
        do {
            try await withThrowingTaskGroup(of: Void.self) { group in
                for index in 0..<Self.watchers { group.addTask { try await self.watch(as: index) } }
                group.addTask { try await self.changeKeys() }
                for try await _ in group {}
            }
        } catch let error as ServiceError {
            return history.withLock { $0.violations } + ["a client was rejected without cause: \(error)"]
        }
        return NamespaceAudit(history.withLock { $0 }).violations
    }

    private func changeKeys() async throws {
        defer { end.withLock { $0 = latest } }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<Self.writers { group.addTask { try await self.write() } }
            for index in 0..<Self.holders { group.addTask { try await self.hold(as: index) } }
            for pause in [50, 3_000] { group.addTask { try await self.retakeLock(pausingUpTo: pause) } }
            group.addTask { try await self.compareListings() }
            for try await _ in group {}
        }
        let deadline = connection.elapsed + Self.maxExpiryWait
        while let left = try await observe(KeySelection()).items.first(where: Self.isTemporary) {
            guard connection.elapsed < deadline else { return fail("the key \(text(left.key)) never expires") }
            try await connection.sleep(.milliseconds(500))
        }
    }

    func fail(_ violation: String) { history.withLock { $0.violations.append(violation) } }

    func count(_ name: String, by number: Int = 1) { history.withLock { $0.figures[name, default: 0] += number } }

    // MARK: Writing

    /// Returns the write of a value that no other has.
    func put(_ key: [UInt8], _ lifetime: KeyLifetime = .permanent) -> TransactionRequest.Write {
        let number = numbers.add(1, ordering: .relaxed).newValue
        return .init(key: key, .put(Array("\(lifetime == .permanent ? "p" : "t")\(number)".utf8)), lifetime: lifetime)
    }

    private static func isTemporary(_ item: EntryPage.Entry) -> Bool {
        if case .bytes(let value) = item.entry.content { value.first == UInt8(ascii: "t") } else { false }
    }

    private func write() async throws {
        let pause = connection.pick([150, 400, 800])
        var largeLeft = connection.pick([0, 0, 3])
        while connection.isFaultPhase {
            var request = drawRequest()
            if largeLeft > 0, connection.percent(20) {
                largeLeft -= 1
                request.rangeDeletions = [KeySelection(prefix: Array("m/".utf8))]
                request.writes += (100..<100 + connection.pick([0, 100, 300])).map { put(Array("m/\($0)".utf8)) }
                count("large transactions")
            }
            do {
                try await commit(request)
            } catch let error as ServiceError where [.checkFailed, .boundReached, .conflict].contains(error.code) {
                count("transactions rejected")
            }
            try await connection.pause(upTo: pause)
        }
    }

    private func drawRequest() -> TransactionRequest {
        func group() -> KeySelection { KeySelection(prefix: Array(connection.pick(["a/", "b/", "c/"]).utf8)) }
        var request = TransactionRequest(timeout: .seconds(2))
        for key in Self.shared where connection.percent(15) {
            let lifetime: KeyLifetime = connection.percent(15) ? .seconds(1) : .permanent
            request.writes.append(connection.percent(20) ? .init(key: key, .delete) : put(key, lifetime))
        }
        for key in Self.counters where connection.percent(30) || request.writes.isEmpty {
            let addition = TransactionDraft.Addition(Int64(connection.pick([-2, 1, 3, 7])), floor: 0)
            request.writes.append(.init(key: key, connection.percent(5) ? .delete : .add(addition)))
        }
        request.reads = (Self.shared + Self.counters).filter { _ in connection.percent(8) }
        switch connection.draw(12) {
        case 0: request.rangeDeletions = [KeySelection(prefix: Array(connection.pick(["a/", "b/"]).utf8))]
        case 1: request.rangeReads = [(group(), 100)]
        case 2: request.rangeChecks = [(group(), .isEmpty)]
        default: break
        }
        return request
    }

    /// Sends a transaction until its outcome is known, and sometimes once more.
    func commit(_ draft: TransactionRequest) async throws {
        var request = draft
        let id = "t\(numbers.add(1, ordering: .relaxed).newValue)"
        request.identity = .init(id: id, digest: [UInt8](repeating: 0, count: 32))
        let sentAfter = latest
        let outcome = try await connection.persist { try await connection.execute(request) }
        history.withLock { history in
            history.commits.append(.init(timestamp: outcome.timestamp, request: request, sentAfter: sentAfter))
            history.latest = max(history.latest, outcome.timestamp)
        }
        count("transactions")
        noteReads(of: request, outcome)
        guard request.hasReads, connection.percent(30) else { return }
        try await connection.pause(upTo: 300)
        let repeated = try? await connection.persist { try await connection.execute(request) }
        guard let repeated, repeated.timestamp == outcome.timestamp else {
            return fail("the repeated transaction \(id) has another outcome")
        }
        count("transactions repeated")
        noteReads(of: request, repeated)
    }

    /// Reads and checks see the state just before their commit.
    private func noteReads(of request: TransactionRequest, _ outcome: CommitResponse) {
        var seen = request.rangeChecks.map { ($0.keys, [EntryPage.Entry]()) }
        seen += zip(request.rangeReads.map(\.keys), outcome.ranges)
        seen += zip(request.reads, outcome.reads ?? []).map { key, entry in
            (KeySelection(key: key), entry.map { [EntryPage.Entry(key: key, entry: $0)] } ?? [])
        }
        if connection.keepsHistory,
            seen.count < request.rangeChecks.count + request.rangeReads.count + request.reads.count
        {
            fail("the transaction at \(outcome.timestamp) has lost its reads")
        }
        let at = Timestamp(outcome.timestamp.rawValue - 1)
        let now = connection.elapsed
        history.withLock { history in
            history.observations += seen.map {
                .init(source: "a transaction", keys: $0, at: at, items: $1, receivedAt: now)
            }
        }
    }
}
