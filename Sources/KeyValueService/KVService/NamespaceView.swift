package import KVStore

/// A namespace as one caller may use it. Open one for each request, because it holds the limits of that moment.
package final class NamespaceView: Sendable {
    package let namespace: Namespace
    package let scope: KeyScope
    let runtime: NamespaceRuntime
    /// See ``queueing()``.
    let isQueueing: Bool

    init(_ namespace: Namespace, _ runtime: NamespaceRuntime) {
        self.namespace = namespace
        self.runtime = runtime
        scope = KeyScope(base: runtime.layout.key(.data), prefix: [], hasEnvelopes: namespace.hasKeyMetadata)
        isQueueing = false
    }

    private init(_ view: NamespaceView, scope: KeyScope, isQueueing: Bool) {
        namespace = view.namespace
        runtime = view.runtime
        self.scope = scope
        self.isQueueing = isQueueing
    }

    /// Returns a view whose requests wait for admission until their task is cancelled, for clients that do not retry
    /// after `overloaded`.
    package func queueing() -> NamespaceView { NamespaceView(self, scope: scope, isQueueing: true) }

    /// Returns the view of a caller whose keys, locks, leases and transaction ids are limited to a prefix.
    package func limited(to prefix: [UInt8]) -> NamespaceView {
        precondition(prefix.starts(with: scope.prefix), "a view cannot be widened")
        if prefix == scope.prefix { return self }
        let limited = KeyScope(base: scope.base, prefix: prefix, hasEnvelopes: scope.hasEnvelopes)
        return NamespaceView(self, scope: limited, isQueueing: isQueueing)
    }

    package var keys: KeyStore { KeyStore(self) }

    package var maxValueBytes: Int {
        namespace.hasKeyMetadata ? ServiceLimits.largeValueBytes : KeyValueLimits.valueBytes
    }

    /// This node's share of the namespace's load.
    package var load: NamespaceLoad { runtime.load }

    package var shares: NamespaceShares { runtime.shares }

    var database: Database { runtime.shared.database }
    var layout: NamespaceKeys { runtime.layout }

    /// Refuses new data over the quota, and while most disks of one of its partitions are filling up.
    func checkSpace() throws {
        guard !namespace.isOverQuota else {
            throw ServiceError(
                .quotaExceeded,
                """
                The namespace uses \(namespace.usage.bytes) of its \(namespace.quotaBytes) bytes, including history. \
                Delete keys and wait for their history to expire, or raise quotaBytes.
                """
            )
        }
        if isDiskTight { throw TransactionError.diskFull }
    }

    /// Whether ``checkSpace()`` refuses new data.
    package var lacksSpace: Bool { namespace.isOverQuota || isDiskTight }

    private var isDiskTight: Bool { runtime.shared.direct?.pressure.isDiskTight(in: layout.all) == true }

    /// Refuses a time before a restore or recovery, whose data this cluster does not have.
    func checkHistory(at timestamp: Timestamp) throws(TransactionError) {
        if timestamp < namespace.epoch, namespace.id.createdAt < namespace.epoch { throw .snapshotTooOld }
    }

    func checkNotWaiting() throws(ServiceError) {
        guard namespace.isWaiting else { return }
        throw ServiceError(
            .namespaceWaiting,
            """
            Holders from before a restore or recovery may rely on their leases for up to \(namespace.maxLeaseSeconds) \
            seconds. An operator can end the wait with: galactl namespace resume \(namespace.name)
            """
        )
    }

    // MARK: Without a task

    /// Starts a linearizable read. Returns nil, without calling `reply`, unless the request can be admitted at once
    /// and values are stored as they are.
    package func beginRead(
        of key: [UInt8],
        trace: String,
        reply: @escaping @Sendable (Result<VersionedValue?, KeyValueError>) -> Void
    ) -> Permit? {
        guard !scope.hasEnvelopes, let direct = runtime.shared.direct, let stored = try? scope.stored(key),
            let permit = admitReadNow()
        else { return nil }
        direct.latest(of: stored, revisionFloor: nil, trace: trace) { reply($0.asVersionedValue) }
        return permit
    }

    /// Admits a read of one value. Returns nil if it would have to wait.
    func admitReadNow() -> Permit? {
        shares.reserveReadNow(bytes: maxValueBytes).flatMap { runtime.admitNow(bytes: 0, holding: $0) }
    }
}
