/// The limits of the key-value service. Those of keys and values are the store's.
package enum ServiceLimits {
    package static let namespaces = 256
    package static let namespaceNameBytes = 1...63
    package static let quotaBytes: ClosedRange<Int64> = 1_024...(1 << 50)
    package static let defaultQuotaBytes: Int64 = 1 << 30
    /// In a namespace with key metadata. It is the size of etcd's largest request.
    package static let largeValueBytes = 3 << 19
    /// Of an API key.
    package static let prefixBytes = 256

    /// The allowed values of a namespace's maximum TTL for leases.
    package static let leaseSeconds: ClosedRange<Int64> = 1...(366 * 86_400)
    package static let defaultMaxLeaseSeconds: Int64 = 3_600
    /// Kubernetes keeps its events for an hour, on leases that it reuses for a minute.
    package static let defaultMaxLeaseSecondsWithMetadata: Int64 = 3_660
    /// Of a key without a lease.
    package static let keySeconds: ClosedRange<Int64> = 1...(366 * 86_400)
    /// Per namespace.
    package static let leases = 50_000
    /// Keys and locks per lease.
    package static let attachments = 10_000
    /// Those that one transaction deletes, with four operations each.
    package static let atomicAttachments = 240

    package static let lockNameBytes = 1...400
    package static let lockValueBytes = 1_024
    /// Per lock, including the holder.
    package static let lockWaiters = 1_000

    /// The longest wait of a request for a watch or a lock.
    package static let waitSeconds: Int64 = 60
    /// The memory for bodies, responses and events, per namespace and node.
    package static let heldBytes = 192 << 20
    /// The largest possible results of the reads in progress, per namespace and node.
    static let bytesBeingRead = 288 << 20
    /// Per namespace and node. A request counts as at least ``requestBytes``.
    package static let bytesInFlight = 16 << 20
    package static let requestBytes = 16 << 10
    /// The pages that queueing requests scan at a time, per namespace and node. More would only wait at the partition,
    /// where they time out.
    static let concurrentScans = 12
    /// The requests that wait in one queue, per namespace and node.
    package static let queuedRequests = 10_000

    /// How long a transaction's id can be repeated. The minimum is well above the longest time for a commit.
    package static let idSeconds: ClosedRange<Int64> = 300...(48 * 3_600)
    /// How long an id that Gala has minted is kept. An id that is kept no longer is still accepted when those kept for
    /// days have used up their allowance.
    package static let shortIDSeconds: Int64 = 600
    static let minOutcomeQuotaBytes: Int64 = 1 << 20

    /// The keys of a range that a transaction reads, checks or deletes.
    package static let rangeKeys = 1_000
    /// The keys and values that a transaction returns.
    package static let readBytes = 4 << 20
    /// The keys of one request of an import or a revert.
    package static let transferKeys = 250
}
