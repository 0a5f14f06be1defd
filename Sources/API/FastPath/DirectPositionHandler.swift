import APIPositions
package import APIRequestHandling
package import DomainPositions
import HTTPTypes
import NIOCore

/// Handles position reports on the fast path, entirely on the connection's event loop. See ``DirectHandler``.
///
/// A rejected report changes nothing, so it is left to the router, which rejects it again and writes the problem.
package final class DirectPositionHandler: Sendable {
    private let positions: Positions
    private let authentication: Authentication
    private let limiter: RateLimiter
    private let series: RequestMetrics.Series
    private let path = Array(PositionRoutes.endpoint.path.utf8)
    private let contentType = Array("application/json".utf8)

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
        let head = request.head
        guard request.has(path, at: head.target), request.bodyRange.count <= PositionRoutes.bodyBytesLimit,
            head.contentType.isEmpty || request.has(contentType, at: head.contentType)
                || BodyMembers.isJSON(request.text(head.contentType)),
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
        let bytes = request.bytes
        var errors = ValidationErrors()
        guard let body = bytes.getSlice(at: bytes.readerIndex + request.head.end, length: request.bodyRange.count),
            let json = try? JSONParser.parse(body)
        else { return nil }
        return Body.read(json, &errors, PositionReport.read)
    }
}
