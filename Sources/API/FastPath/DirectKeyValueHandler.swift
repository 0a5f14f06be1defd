package import APIKit
internal import APIStore
internal import HTTPTypes
package import KVStore

/// Handles single-key requests on the fast path, without creating a task. See ``DirectHandler``.
///
/// A class, because it is large and shared by all connections.
package final class DirectKeyValueHandler: Sendable {
    private let store: any KeyValueService
    private let authentication: Authentication
    private let limiter: RateLimiter
    private let budget: MemoryBudget
    private let writeTimeout: Duration
    private let reads: RequestMetrics.Series
    private let writes: RequestMetrics.Series
    /// The path prefix of all keys.
    private let root = Array("\(KeyInPath.root)/".utf8)

    package init(
        store: any KeyValueService,
        authentication: Authentication,
        limiter: RateLimiter,
        budget: MemoryBudget,
        writeTimeout: Duration,
        observation: RequestObservation
    ) {
        self.store = store
        self.authentication = authentication
        self.limiter = limiter
        self.budget = budget
        self.writeTimeout = writeTimeout
        reads = observation.series(.get, KeyValueRoutes.pattern)
        writes = observation.series(.put, KeyValueRoutes.pattern)
    }

    /// Starts handling a request. See ``DirectHandler/begin(_:of:_:)``.
    func begin(
        _ request: DirectRequest,
        of client: inout DirectClient,
        _ reply: DirectReply
    ) -> DirectReceipt? {
        let head = request.head
        let isRead = head.method == .get
        guard !isRead || head.bodyBytes == nil, let encodedKey = encodedKey(request),
            let key = try? KeyInPath.key(encoded: encodedKey),
            let caller = client.caller(request, authentication), caller.session == nil, caller.role == .admin
        else { return nil }
        let start = WallClock.monotonicNanoseconds()
        let reservation = isRead ? nil : budget.reserve(head.bodyBytes ?? 0)
        guard isRead || reservation != nil else { return nil }
        let allowance = limiter.take(caller.id)
        guard allowance.isGranted else { return nil }
        let requestID = client.requestID()
        if isRead {
            store.value(of: key, trace: requestID) { reply.give(.read($0)) }
        } else {
            store.put(request.body, at: key, patience: writeTimeout, trace: requestID) { reply.give(.written($0)) }
        }
        return DirectReceipt(
            series: isRead ? reads : writes,
            requestID: requestID,
            allowance: allowance,
            start: start,
            reservation: reservation,
            encodedKey: encodedKey
        )
    }

    /// Returns the still percent-encoded key, or nil if the path is not that of a key.
    private func encodedKey(_ request: DirectRequest) -> [UInt8]? {
        request.withBytes(request.head.target) { path in
            guard path.count > root.count, path.starts(with: root) else { return nil }
            return Array(UnsafeRawBufferPointer(rebasing: path[root.count...]))
        }
    }
}
