package import HTTPTypes
package import Hummingbird
package import Logging

/// Counts, times and logs each request. Logs at `info` if it failed with a 5xx or took at least a second (except a
/// watch or a lock), otherwise at `debug`.
package struct RequestObservation: RouterMiddleware {
    package typealias Context = APIContext

    package let metrics: RequestMetrics
    /// Labels for router patterns that are not readable as they are, such as those with wildcards.
    let labels: [String: String]

    package init(metrics: RequestMetrics, labels: [String: String]) {
        self.metrics = metrics
        self.labels = labels
    }

    /// The data recorded for a response.
    package struct Outcome {
        package let series: RequestMetrics.Series
        /// The HTTP status code.
        package let status: Int
        /// The latency.
        let nanoseconds: UInt64

        /// - Parameter start: The start time, from ``WallClock/monotonicNanoseconds()``.
        package init(series: RequestMetrics.Series, status: Int, since start: UInt64) {
            self.series = series
            self.status = status
            nanoseconds = WallClock.monotonicNanoseconds() - start
        }

        package var level: Logger.Level { status >= 500 || (nanoseconds >= 1_000_000_000 && !mayWait) ? .info : .debug }

        /// Whether the route is a watch, a lock or a campaign, which is slow on purpose.
        private var mayWait: Bool {
            ["/watch", "/{lock}", "/lock/lock", "/election/campaign"].contains { series.endpoint.route.hasSuffix($0) }
        }

        package func count() { series.observe(status: status, nanoseconds: nanoseconds) }

        package func log(client: @autoclosure () -> String?, requestID: String, to logger: Logger) {
            logger.log(
                level: level,
                "Request completed.",
                metadata: [
                    "method": .string(series.endpoint.method), "route": .string(series.endpoint.route),
                    "status": .stringConvertible(status),
                    "microseconds": .stringConvertible(Int(nanoseconds / 1_000)),
                    "client": .string(client() ?? "unknown"),
                    "requestId": .string(requestID),
                ]
            )
        }
    }

    package func handle(
        _ request: Request,
        context: APIContext,
        next: NextResponder
    ) async throws -> Response {
        let start = WallClock.monotonicNanoseconds()
        let response = try await next(request, context)
        let outcome = Outcome(
            series: series(request.method, context.endpointPath),
            status: response.status.code,
            since: start
        )
        outcome.count()
        outcome.log(client: context.remoteAddress, requestID: context.requestID, to: context.logger)
        return response
    }

    /// Returns the metrics series for a request.
    ///
    /// - Parameter pattern: The route's pattern, or nil if no route matched.
    package func series(_ method: HTTPRequest.Method, _ pattern: String?) -> RequestMetrics.Series {
        let method = KnownMethods.contains(method) ? method.rawValue : "other"
        return metrics.series(of: .init(route: route(pattern), method: method))
    }

    /// Returns the route label. Actual paths stay out of logs and labels, because keys may be secret and have high
    /// cardinality.
    private func route(_ pattern: String?) -> String {
        switch pattern {
        case nil, "NotFound": "unknown"
        case let pattern?: labels[pattern] ?? pattern
        }
    }
}
