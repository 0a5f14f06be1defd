package import APIRequestHandling
import APIStore
import DomainAPIKeys
import HTTPTypes
package import KVService
package import KVStore

/// Handles `GET` and `PUT` of a single key on the fast path, without creating a task. See ``DirectHandler``.
///
/// It serves `/v1/kv` to operator accounts with the admin role, and a namespace to its own API keys. The requests of
/// all other callers are declined, not refused: they take the router path.
///
/// A class, because it is large and shared by all connections.
package final class DirectKeyValueHandler: Sendable {
    private let store: any KeyValueService
    private let namespaces: NamespaceService?
    private let authentication: Authentication
    private let limits: UserRateLimit
    private let budget: MemoryBudget
    private let writeTimeout: Duration
    private let operatorSeries: (reads: RequestMetrics.Series, writes: RequestMetrics.Series)
    private let namespaceSeries: (reads: RequestMetrics.Series, writes: RequestMetrics.Series)
    private let operatorRoot = Array("\(KeyInPath.root)/".utf8)
    private let keysSegment = Array("/kv/".utf8)

    package init(
        store: any KeyValueService,
        namespaces: NamespaceService?,
        authentication: Authentication,
        limits: UserRateLimit,
        budget: MemoryBudget,
        writeTimeout: Duration,
        observation: RequestObservation
    ) {
        self.store = store
        self.namespaces = namespaces
        self.authentication = authentication
        self.limits = limits
        self.budget = budget
        self.writeTimeout = writeTimeout
        let operators = KeyValueRoutes.pattern
        let keys = NamespaceRoutes.keyPattern
        operatorSeries = (observation.series(.get, operators), observation.series(.put, operators))
        namespaceSeries = (observation.series(.get, keys), observation.series(.put, keys))
    }

    /// Starts handling a request. See ``DirectHandler/begin(_:of:_:)``.
    func begin(
        _ request: DirectRequest,
        of client: inout DirectClient,
        _ reply: DirectReply
    ) -> DirectReceipt? {
        let isRead = request.head.method == .get
        guard !isRead || request.head.bodyBytes == nil, let target = target(request),
            let key = try? KeyInPath.key(encoded: target.path[target.keyStart...]),
            let caller = client.caller(request, authentication)
        else { return nil }
        let view = target.namespace.flatMap { namespaces?.cached($0, for: caller, needing: isRead ? .read : .write) }
        guard
            target.namespace == nil ? caller.session == nil && caller.key == nil && caller.role == .admin : view != nil
        else { return nil }
        if let view, !client.isAdmitted(to: view) { return nil }
        let start = WallClock.monotonicNanoseconds()
        // A namespace's permit counts its body.
        let usesBudget = !isRead && view == nil
        let reservation = usesBudget ? budget.reserve(request.head.bodyBytes ?? 0) : nil
        guard !usesBudget || reservation != nil else { return nil }
        let limiter = limits.limiter(for: caller)
        let allowance = limiter.take(caller.id)
        guard allowance.isGranted else { return nil }
        let requestID = client.requestID()
        var permit: Permit?
        if let view {
            permit =
                isRead
                ? view.beginRead(of: key, trace: requestID) { reply.give(.read($0)) }
                : view.beginPut(request.body, at: key, timeout: writeTimeout, trace: requestID) {
                    reply.give(.written($0))
                }
            guard permit != nil else {
                limiter.giveBack(caller.id)
                return nil
            }
        } else if isRead {
            store.value(of: key, trace: requestID) { reply.give(.read($0)) }
        } else {
            store.put(request.body, at: key, patience: writeTimeout, trace: requestID) { reply.give(.written($0)) }
        }
        let series = view == nil ? operatorSeries : namespaceSeries
        return DirectReceipt(
            series: isRead ? series.reads : series.writes,
            requestID: requestID,
            allowance: allowance,
            start: start,
            reservation: reservation,
            path: target.path,
            permit: permit,
            view: view
        )
    }

    /// Returns nil if the path is not that of a key. `namespace` is nil for `/v1/kv`. The key begins at `keyStart` in
    /// `path`, and is still percent-encoded.
    private func target(_ request: DirectRequest) -> (path: [UInt8], namespace: String?, keyStart: Int)? {
        request.withBytes(request.head.target) { path in
            if path.count > operatorRoot.count, path.starts(with: operatorRoot) {
                return (Array(path), nil, operatorRoot.count)
            }
            guard let named = NamespacedPath(path, collection: keysSegment) else { return nil }
            return (Array(path), named.namespace, named.nameStart)
        }
    }
}
