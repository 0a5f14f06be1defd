import APIPositions
package import APIRequestHandling
package import DomainPositions
import HTTPTypes

/// Handles position reports on the fast path, entirely on the connection's event loop. See ``DirectHandler``.
///
/// A rejected report changes nothing, so it is left to the router, which rejects it again and writes the problem.
package final class DirectPositionHandler: Sendable {
    private let positions: Positions
    private let authentication: Authentication
    private let limiter: RateLimiter
    private let series: RequestMetrics.Series
    private let path = Array(PositionRoutes.endpoint.path.utf8)

    package init(
        positions: Positions,
        authentication: Authentication,
        limiter: RateLimiter,
        observation: RequestObservation
    ) {
        self.positions = positions
        self.authentication = authentication
        self.limiter = limiter
        series = observation.series(.put, PositionRoutes.endpoint.path)
    }

    /// Starts handling a `PUT`. See ``DirectHandler/begin(_:of:_:)``.
    func begin(_ request: DirectRequest, of client: inout DirectClient, _ reply: DirectReply) -> DirectReceipt? {
        guard request.has(path, at: request.head.target), request.bodyRange.count <= PositionRoutes.bodyBytesLimit,
            let caller = client.caller(request, authentication), let user = caller.user
        else { return nil }
        let start = WallClock.monotonicNanoseconds()
        let allowance = limiter.take(caller.id)
        guard allowance.isGranted else { return nil }
        guard let report = Self.read(request), (try? PositionRoutes.report(report, of: user, to: positions)) != nil
        else {
            limiter.giveBack(caller.id)
            return nil
        }
        reply.give(.noContent)
        return DirectReceipt(
            series: series,
            requestID: client.requestID(),
            allowance: allowance,
            start: start,
            reservation: nil
        )
    }

    private static func read(_ request: DirectRequest) -> PositionReport? {
        var errors = ValidationErrors()
        return request.json.flatMap { Body.read($0, &errors, PositionReport.read) }
    }
}
