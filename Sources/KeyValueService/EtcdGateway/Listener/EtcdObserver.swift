import APIRequestHandling
import HTTPTypes
import Logging

/// Counts and logs requests like those of the HTTP server.
final class EtcdObserver: Sendable {
    private let series: [EtcdEndpoint?: RequestMetrics.Series]
    private let logger: Logger

    init(metrics: RequestMetrics, logger: Logger) {
        let observation = RequestObservation(metrics: metrics, labels: [:])
        var series: [EtcdEndpoint?: RequestMetrics.Series] = [nil: observation.series(.post, "/v3/other")]
        for endpoint in EtcdEndpoint.allCases {
            series[endpoint] = observation.series(endpoint.isGet ? .get : .post, endpoint.rawValue)
        }
        self.series = series
        self.logger = logger
    }

    func record(_ call: EtcdAPI.Call, status: Int, since start: UInt64) {
        guard let series = series[call.endpoint] else { return }
        let outcome = RequestObservation.Outcome(series: series, status: status, since: start)
        outcome.count()
        if outcome.level >= logger.logLevel { outcome.log(client: call.peer.address, requestID: "none", to: logger) }
    }
}
