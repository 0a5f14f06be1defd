package import APIRequestHandling
import APIStore
import DomainAPIKeys
import HTTPTypes
package import KVService
import KVStore
import NIOCore

/// Handles an uncontended lock, and a release by its token, on the fast path. See ``DirectHandler``.
///
/// Each is one commit that rests on the node's guess of the lock's state. If the guess was wrong, nothing has changed,
/// and the router serves the same request. So only the router ever waits for a lock, or refuses one.
package final class DirectLockHandler: Sendable {
    /// Starts a request in the service. Its arguments are the namespace, the lock's name, and the request ID.
    private typealias Start = (NamespaceView, [UInt8], String, _ reply: @escaping Completion) -> Permit?
    private typealias Completion = NamespaceView.GuessReply<DirectOutcome>

    private let namespaces: NamespaceService
    private let authentication: Authentication
    private let limits: UserRateLimit
    private let lockSeries: RequestMetrics.Series
    private let unlockSeries: RequestMetrics.Series
    private let locksSegment = Array("/locks/".utf8)
    private let tokenQuery = "?token="

    package init(
        namespaces: NamespaceService,
        authentication: Authentication,
        limits: UserRateLimit,
        observation: RequestObservation
    ) {
        self.namespaces = namespaces
        self.authentication = authentication
        self.limits = limits
        lockSeries = observation.series(.post, NamespaceRoutes.lockPattern)
        unlockSeries = observation.series(.delete, NamespaceRoutes.lockPattern)
    }

    /// Starts handling a `POST`. See ``DirectHandler/begin(_:of:_:)``.
    func beginLock(_ request: DirectRequest, of client: inout DirectClient, _ reply: DirectReply) -> DirectReceipt? {
        guard request.bodyRange.count <= LockBody.bytesLimit else { return nil }
        return begin(request, path: request.head.target, lockSeries, of: &client, reply) { view, name, trace, reply in
            var errors = ValidationErrors()
            guard let json = request.json, let body = Body.read(json, &errors, LockBody.init) else { return nil }
            return view.beginLock(name, lease: body.lease, value: body.value, trace: trace) { result in
                reply(result.map { $0.map(DirectOutcome.granted) })
            }
        }
    }

    /// Starts handling a `DELETE`. See ``DirectHandler/begin(_:of:_:)``.
    func beginUnlock(_ request: DirectRequest, of client: inout DirectClient, _ reply: DirectReply) -> DirectReceipt? {
        guard request.bodyRange.isEmpty, let (path, token) = pathAndToken(of: request) else { return nil }
        return begin(request, path: path, unlockSeries, of: &client, reply) { view, name, trace, reply in
            view.beginUnlock(name, token: token, trace: trace) { result in
                reply(result.map { $0 == nil ? nil : .noContent })
            }
        }
    }

    /// Returns nil unless the query is exactly one token.
    private func pathAndToken(of request: DirectRequest) -> (path: Range<Int>, token: Timestamp)? {
        let target = request.head.target
        guard let pathBytes = request.withBytes(target, { $0.firstIndex(of: UInt8(ascii: "?")) }) else { return nil }
        let pathEnd = target.lowerBound + pathBytes
        let query = request.text(pathEnd..<target.upperBound)
        guard let token = UInt64(query.dropFirst(tokenQuery.count)), query == tokenQuery + String(token) else {
            return nil
        }
        return (target.lowerBound..<pathEnd, Timestamp(token))
    }

    private func begin(
        _ request: DirectRequest,
        path: Range<Int>,
        _ series: RequestMetrics.Series,
        of client: inout DirectClient,
        _ reply: DirectReply,
        _ start: Start
    ) -> DirectReceipt? {
        guard let (namespace, name) = request.withBytes(path, lock(at:)),
            let caller = client.caller(request, authentication),
            let view = namespaces.cached(namespace, for: caller, needing: .write), client.isAdmitted(to: view)
        else { return nil }
        let startTime = WallClock.monotonicNanoseconds()
        let limiter = limits.limiter(for: caller)
        let allowance = limiter.take(caller.id)
        guard allowance.isGranted else { return nil }
        let requestID = client.requestID()
        let location = request.text(path)
        let permit = start(view, name, requestID) { result in
            switch result {
            case .success(let outcome?): reply.give(outcome)
            case .success(nil):
                limiter.giveBack(caller.id)
                reply.decline(request)
            case .failure(let error): reply.give(.failed(Problem(KeyValueError(error), location: location)))
            }
        }
        guard let permit else {
            limiter.giveBack(caller.id)
            return nil
        }
        return DirectReceipt(
            series: series,
            requestID: requestID,
            allowance: allowance,
            start: startTime,
            reservation: nil,
            permit: permit
        )
    }

    private func lock(at path: UnsafeRawBufferPointer) -> (namespace: String, name: [UInt8])? {
        guard let named = NamespacedPath(path, collection: locksSegment),
            let name = try? KeyInPath.key(encoded: path[named.nameStart...])
        else { return nil }
        return (named.namespace, name)
    }
}
