package import KVStore
import Synchronization  // impure: locks only

/// The pools of a node. The site uses none of them.
final class NodePools: Sendable {
    let waiters: SharedPool
    let connections: SharedPool
    /// Bodies, responses and events. A client decides how long they are held, so requests beyond it are refused.
    let memory: SharedPool
    /// The largest possible results of the reads in progress. They end by themselves, so further ones wait.
    let reads = SharedPool(maxShare: ServiceLimits.bytesBeingRead)
    /// Credit for large bodies and responses, for which a request can wait before it reserves ``memory``. A quarter of
    /// that remains for events and small requests. They are two pools because a request keeps its body while it waits.
    let bodyCredit: SharedPool
    let responseCredit: SharedPool
    /// Never iterated.
    fileprivate let connectionShares = Mutex<[ObjectIdentifier: Share]>([:])

    init(_ options: NamespaceService.Options) {
        waiters = SharedPool(maxShare: options.maxWaiters)
        connections = SharedPool(maxShare: options.maxConnections)
        memory = SharedPool(maxShare: options.maxHeldBytes)
        bodyCredit = SharedPool(maxShare: options.maxHeldBytes / 4, guaranteesOneRequest: true)
        responseCredit = SharedPool(maxShare: options.maxHeldBytes / 2, guaranteesOneRequest: true)
    }
}

/// A watch cannot get past a commit for lack of memory. Its client must list the keys again.
package struct OversizedCommitError: Error, Hashable {
    package let timestamp: Timestamp
}

/// One namespace's access to the pools of a node; see ``SharedPool``.
///
/// Large bodies and responses wait for *credit*, and not for the memory itself, because waiting bodies could otherwise
/// take the memory that their responses need. A namespace that holds no credit gets it at once, so that other
/// namespaces' small requests cannot starve a large one.
package final class NamespaceShares: Sendable {
    let commits = CommitTable()
    private let id: NamespaceID
    private let pools: NodePools
    private let inFlight = SharedPool(maxShare: ServiceLimits.bytesInFlight)
    private let scans = SharedPool(maxShare: ServiceLimits.concurrentScans)
    private let refusals = Atomic(0)

    init(_ id: NamespaceID, _ pools: NodePools) {
        self.id = id
        self.pools = pools
    }

    func report(to load: inout NamespaceLoad) {
        load.bytesInFlight = inFlight.held(by: id)
        let queues = [pools.bodyCredit, pools.responseCredit, inFlight, pools.reads, scans]
        load.queuedRequests = queues.reduce(0) { $0 + $1.queued(by: id) }
        load.waiters = pools.waiters.held(by: id)
        load.connections = pools.connections.held(by: id)
        load.heldBytes = pools.memory.held(by: id)
        load.shedRequests += refusals.load(ordering: .relaxed)
    }

    // MARK: Memory

    /// Reserves memory for a body, a response, or events that wait for a client.
    package func reserve(bytes: Int) throws(ServiceError) -> Share {
        if let share = pools.memory.take(bytes, for: id) { return share }
        throw refusal(
            "memory for bodies, responses and events",
            limit: "\(pools.memory.maxShare >> 20) MiB",
            "Read responses promptly, or send fewer large requests at once."
        )
    }

    /// Reserves memory for a watch's copy of a commit, whose size its client cannot choose.
    ///
    /// - Throws: ``OversizedCommitError`` instead of `overloaded` if it needs more than half of the largest share. The
    ///   watch holds other memory too, so a retry might never succeed.
    package func reserve(bytes: Int, forCommitAt timestamp: Timestamp) throws -> Share {
        do {
            return try reserve(bytes: bytes)
        } catch {
            guard bytes > pools.memory.maxShare / 2 else { throw error }
            throw OversizedCommitError(timestamp: timestamp)
        }
    }

    /// Waits until there is memory for a read of the store. Never nest it, or hold it while waiting for a client.
    ///
    /// - Parameter values: The most values that the read returns; `.max` for a page.
    package func reserveRead(values: Int) async -> Share {
        await pools.reads.wait(for: Self.maxBytes(of: values), as: id)
    }

    /// Like ``reserveRead(values:)`` for one value of at most this size, but returns nil instead of waiting.
    func reserveReadNow(bytes: Int) -> Share? { pools.reads.take(bytes, for: id) }

    /// A page ends with the value that crosses ``WireLimits/readBytes``.
    private static func maxBytes(of values: Int) -> Int {
        min(values, WireLimits.readBytes / ServiceLimits.largeValueBytes + 1) * ServiceLimits.largeValueBytes
    }

    // MARK: Queues
    //
    // A request passes them in this order, and never waits in one of which it holds a share, so none can deadlock.

    /// Waits until a large body may be received.
    package func waitForBodyCredit(bytes: Int) async throws -> Share {
        try await wait(for: bytes, in: pools.bodyCredit)
    }

    /// A response that has this much credit needs no more.
    package var maxResponseCredit: Int { pools.responseCredit.maxShare }

    /// Returns nil instead of waiting.
    package func takeResponseCredit(bytes: Int) -> Share? { pools.responseCredit.take(bytes, for: id) }

    /// Waits until a large response may be built.
    package func waitForResponseCredit(bytes: Int) async throws -> Share {
        try await wait(for: bytes, in: pools.responseCredit)
    }

    func takeInFlight(bytes: Int) -> Share? { inFlight.take(bytes, for: id) }

    func waitForInFlight(bytes: Int) async throws -> Share { try await wait(for: bytes, in: inFlight) }

    /// Like ``reserveRead(values:)``, but ends when the task is cancelled.
    func waitForRead(values: Int) async throws -> Share {
        try await wait(for: Self.maxBytes(of: values), in: pools.reads)
    }

    func waitForScan() async throws -> Share { try await wait(for: 1, in: scans) }

    private func wait(for amount: Int, in pool: SharedPool) async throws -> Share {
        let limit = ServiceLimits.queuedRequests
        if let share = try await pool.wait(for: min(amount, pool.maxShare), as: id, maxQueued: limit) { return share }
        refusals.add(1, ordering: .relaxed)
        throw ServiceError(.overloaded, "At most \(limit) requests of a namespace wait on a node.")
    }

    // MARK: Waiters and connections

    func reserveWaiter() throws(ServiceError) -> Share {
        if let share = pools.waiters.take(1, for: id) { return share }
        throw refusal(
            "watches and waits for locks",
            limit: "\(pools.waiters.maxShare)",
            "End some, use another node, or raise http.connections."
        )
    }

    /// Counts a connection for this namespace, until it closes or another namespace uses it, as behind a proxy.
    ///
    /// - Returns: Whether it was not counted before. If so, call ``release(connection:)`` when it closes.
    package func admit(connection: ObjectIdentifier) throws(ServiceError) -> Bool {
        if pools.connectionShares.withLock({ $0[connection]?.owner }) == id { return false }
        guard let share = pools.connections.take(1, for: id) else {
            throw refusal(
                "connections",
                limit: "\(pools.connections.maxShare)",
                "Reuse or close some, or raise http.connections."
            )
        }
        return pools.connectionShares.withLock { $0.updateValue(share, forKey: connection) } == nil
    }

    package func release(connection: ObjectIdentifier) {
        _ = pools.connectionShares.withLock { $0.removeValue(forKey: connection) }
    }

    private func refusal(_ resource: String, limit: String, _ advice: String) -> ServiceError {
        refusals.add(1, ordering: .relaxed)
        return ServiceError(
            .overloaded,
            """
            The namespace has used its share of this node's \(resource): at most \(limit), and less while other \
            namespaces use theirs. \(advice)
            """
        )
    }
}
