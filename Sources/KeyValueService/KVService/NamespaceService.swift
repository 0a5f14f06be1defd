package import KVStore
import Synchronization  // impure: locks only

/// The key-value service of one node: namespaces with watches, leases and locks, on top of the store's transactions.
///
///     let view = try await service.open("shop")
///     let version = try await view.keys.put(value, at: key)
///
/// Requests consult a cached ``Catalog``, so a put is one commit and nothing else. ``run()`` keeps the cache fresh, ends
/// leases and measures usage. Every node runs it, and correctness does not depend on which of them does the work.
package final class NamespaceService: Sendable {
    package struct Options: Sendable {
        /// The cluster's name. A change begins a new epoch.
        package var cluster = ""
        /// The store's retention of history.
        package var retention = Duration.seconds(3_600)
        /// How long a transaction's id can be retried.
        package var outcomeRetention = Duration.seconds(48 * 3_600)
        /// Open watches and waits for locks of one namespace. All together have a third more; see ``SharedPool``.
        package var maxWaiters = 5_000
        /// Likewise for connections.
        package var maxConnections = 6_000
        /// Likewise for the memory of bodies, responses and events.
        package var maxHeldBytes = ServiceLimits.heldBytes
        /// Returns the number of requests that this node has served for the site: all, or those above a latency.
        package var siteRequests: @Sendable (_ slowerThan: Duration?) -> UInt64 = { _ in 0 }
        /// Returns whether a node has just reported that the site's requests queue.
        package var isSiteLateElsewhere: @Sendable () async -> Bool = { false }
        /// Reports a failure of background work, which is retried.
        package var report: @Sendable (any Error) -> Void = { _ in }

        package init() {}
    }

    private struct Cache {
        var catalog = Catalog()
        var trustedUntil = MonotonicTime.zero
        var byName: [String: NamespaceView] = [:]
        var byID: [NamespaceID: NamespaceView] = [:]
    }

    /// The longest time for which a node serves a namespace from an outdated record.
    package static let maxStaleness = Duration.milliseconds(1_500)

    package let database: Database
    let options: Options
    let sleep: @Sendable (Duration) async throws -> Void
    let shared: SharedRuntime
    private let cache = Mutex(Cache())

    /// - Parameter sleep: Sleeps on the clock of the database's backend.
    package init(_ database: Database, options: Options, sleep: @escaping @Sendable (Duration) async throws -> Void) {
        self.database = database
        self.options = options
        self.sleep = sleep
        shared = SharedRuntime(database, NodePools(options), retention: options.retention, sleep: sleep)
    }

    /// Returns a namespace, for a caller that may use all of its keys; see ``NamespaceView/limited(to:)``.
    package func open(_ name: String) async throws -> NamespaceView {
        if let view = cached(name) { return view }
        try await refresh()
        guard let view = cache.withLock({ $0.byName[name] }) else { throw ServiceError(.namespaceNotFound) }
        return view
    }

    /// Returns the namespace of an API key.
    package func open(id: NamespaceID) async throws -> NamespaceView {
        func name(in catalog: Catalog) -> String? { catalog.namespaces.first { $0.id == id }?.name }
        var known = cache.withLock { name(in: $0.catalog) }
        if known == nil { known = name(in: try await refresh()) }
        guard let known, case let view = try await open(known), view.namespace.id == id else {
            throw ServiceError(.namespaceNotFound)
        }
        return view
    }

    /// Like ``open(_:)``, but returns nil instead of waiting.
    package func cached(_ name: String) -> NamespaceView? { trustedView { $0.byName[name] } }

    /// Like ``open(id:)``, but returns nil instead of waiting.
    package func cached(id: NamespaceID) -> NamespaceView? { trustedView { $0.byID[id] } }

    private func trustedView(_ find: (borrowing Cache) -> NamespaceView?) -> NamespaceView? {
        let now = database.now
        let recoveredAt = shared.recoveredAt
        return cache.withLock { now < $0.trustedUntil && $0.catalog.epoch >= recoveredAt ? find($0) : nil }
    }

    /// Returns all namespaces, by name.
    package func namespaces() async throws -> [Namespace] { try await refresh().namespaces }

    /// The catalog as last read, however long ago.
    var lastCatalog: Catalog { cache.withLock { $0.catalog } }

    /// Returns a namespace as last read, however long ago.
    package func lastView(of id: NamespaceID) -> NamespaceView? { cache.withLock { $0.byID[id] } }

    /// The namespaces as last read, by name.
    package var lastViews: [NamespaceView] {
        cache.withLock { cache in cache.catalog.namespaces.compactMap { cache.byName[$0.name] } }
    }

    /// Reads the catalog, and begins a new epoch if that is due.
    @discardableResult
    func refresh() async throws -> Catalog {
        while true {
            let began = database.now
            let snapshot = try await database.snapshot()
            shared.throttle.noteProbe(database.now - began)
            let catalog = try await Catalog(in: snapshot)
            guard catalog.needsNewEpoch(cluster: options.cluster, recoveredAt: shared.recoveredAt) else {
                store(catalog, trustedUntil: began + Self.maxStaleness)
                return catalog
            }
            try await beginEpoch(after: catalog.epoch)
        }
    }

    private func store(_ catalog: Catalog, trustedUntil: MonotonicTime) {
        cache.withLock { cache in
            guard catalog.timestamp > cache.catalog.timestamp else { return }
            var next = Cache(catalog: catalog, trustedUntil: trustedUntil)
            for namespace in catalog.namespaces {
                var runtime = cache.byID[namespace.id]?.runtime
                if catalog.epoch != cache.catalog.epoch { runtime = nil }
                let view = NamespaceView(namespace, runtime ?? NamespaceRuntime(namespace.id, shared))
                next.byID[namespace.id] = view
                next.byName[namespace.name] = view
            }
            for old in cache.catalog.namespaces where next.byID[old.id]?.runtime !== cache.byID[old.id]?.runtime {
                cache.byID[old.id]?.runtime.retire(isDeleted: next.byID[old.id] == nil)
            }
            cache = next
            shared.trustCatalog(until: trustedUntil)
        }
    }

    /// Begins an epoch, unless another node has done so.
    ///
    /// - Parameter previous: Zero for the first one.
    func beginEpoch(after previous: Timestamp) async throws {
        do {
            _ = try await database.transact { transaction in
                transaction.check(Catalog.epochKey, previous == .zero ? .isAbsent : .hasVersion(previous))
                transaction.put(Row([], Array(options.cluster.utf8)).encoded, at: Catalog.epochKey)
                transaction.allowDiskReserve()
            }
        } catch TransactionError.refused {}
    }
}
