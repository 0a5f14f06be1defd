import NIOConcurrencyHelpers

/// Counts requests by route, method and status, and records their latency by route and method.
///
/// Labels use route patterns (`/v1/kv/{key}`) and known methods only, so that clients cannot create new label values.
package final class RequestMetrics: Sendable {
    package struct Endpoint: Hashable, Comparable {
        package let route: String
        package let method: String

        package static func < (a: Self, b: Self) -> Bool { (a.route, a.method) < (b.route, b.method) }
    }

    fileprivate struct Observed {
        /// Searched linearly, because an endpoint has few statuses.
        var requestsByStatus: [(status: Int, count: UInt64)] = []
        /// One count per bucket bound, plus one for overflow.
        var counts = [UInt64](repeating: 0, count: RequestMetrics.boundsSeconds.count + 1)
        var sumSeconds = 0.0

        mutating func record(_ status: Int, _ bucket: Int, _ seconds: Double) {
            if let index = requestsByStatus.firstIndex(where: { $0.status == status }) {
                requestsByStatus[index].count += 1
            } else {
                requestsByStatus.append((status, 1))
            }
            counts[bucket] += 1
            sumSeconds += seconds
        }
    }

    /// The metrics of one endpoint. Hot paths keep a reference to avoid the lookup.
    package final class Series: Sendable {
        let endpoint: Endpoint
        fileprivate let observed = NIOLockedValueBox(Observed())

        fileprivate init(_ endpoint: Endpoint) { self.endpoint = endpoint }

        /// Records a response and its latency.
        func observe(status: Int, nanoseconds: UInt64) {
            let seconds = Double(nanoseconds) / 1e9
            let bounds = RequestMetrics.boundsSeconds
            let bucket = bounds.firstIndex { seconds <= $0 } ?? bounds.count
            observed.withLockedValue { $0.record(status, bucket, seconds) }
        }
    }

    static let boundsSeconds = [
        0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
    ]

    private let endpoints = NIOLockedValueBox<[Endpoint: Series]>([:])

    package init() {}

    /// Returns an endpoint's series, creating it if needed.
    package func series(of endpoint: Endpoint) -> Series {
        endpoints.withLockedValue { endpoints in
            if let known = endpoints[endpoint] { return known }
            let series = Series(endpoint)
            endpoints[endpoint] = series
            return series
        }
    }

    /// Returns the number of completed requests, except those whose route begins with one of the prefixes.
    ///
    /// - Parameter threshold: If set, counts only the latency buckets above it.
    package func total(except prefixes: [String] = [], slowerThan threshold: Duration? = nil) -> UInt64 {
        let faster = threshold.map { limit in Self.boundsSeconds.count { $0 <= limit / .seconds(1) } } ?? 0
        return endpoints.withLockedValue { $0 }.values.reduce(0) { sum, series in
            if prefixes.contains(where: series.endpoint.route.hasPrefix) { return sum }
            return series.observed.withLockedValue { $0.counts.dropFirst(faster).reduce(sum, +) }
        }
    }

    package var families: [MetricFamily] {
        let endpoints = endpoints.withLockedValue { $0 }.sorted { $0.key < $1.key }
            .map { ($0.key, $0.value.observed.withLockedValue { $0 }) }
        var requests: [MetricFamily.Sample] = []
        var durations: [MetricFamily.Sample] = []
        for (endpoint, observed) in endpoints where !observed.requestsByStatus.isEmpty {
            let labels: [MetricFamily.Label] = [.init("route", endpoint.route), .init("method", endpoint.method)]
            for (status, count) in observed.requestsByStatus.sorted(by: { $0.status < $1.status }) {
                requests.append(.init(labels: labels + [.init("status", String(status))], value: Double(count)))
            }
            durations += Self.histogram(observed, labels)
        }
        return [
            MetricFamily(
                "gala_http_requests_total",
                .counter,
                help: "Completed HTTP requests.",
                samples: requests
            ),
            MetricFamily(
                "gala_http_request_duration_seconds",
                .histogram,
                help: "Time from the request head to the response head.",
                samples: durations
            ),
        ]
    }

    private static func histogram(_ observed: Observed, _ labels: [MetricFamily.Label]) -> [MetricFamily.Sample] {
        var samples: [MetricFamily.Sample] = []
        var below: UInt64 = 0
        for (position, count) in observed.counts.enumerated() {
            below += count
            let bound = position < boundsSeconds.count ? PrometheusText.number(boundsSeconds[position]) : "+Inf"
            samples.append(.init(suffix: "_bucket", labels: labels + [.init("le", bound)], value: Double(below)))
        }
        samples.append(.init(suffix: "_sum", labels: labels, value: observed.sumSeconds))
        samples.append(.init(suffix: "_count", labels: labels, value: Double(below)))
        return samples
    }
}
