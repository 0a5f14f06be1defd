/// A Prometheus metric family: a named metric with one sample per label set.
public struct MetricFamily: Hashable, Sendable {
    /// The metric type.
    public enum Kind: String, Hashable, Sendable {
        /// Only increases, except on restart.
        case counter
        /// Goes up and down.
        case gauge
        /// Counts observations in buckets. The samples are `_bucket`, `_sum` and `_count`.
        case histogram
    }

    public struct Sample: Hashable, Sendable {
        /// The suffix of the family's name, such as `_bucket`. Empty for counters and gauges.
        public let suffix: String
        /// The labels that identify the sample within its family, in output order.
        public let labels: [Label]
        public let value: Double

        public init(suffix: String = "", labels: [Label] = [], value: Double) {
            self.suffix = suffix
            self.labels = labels
            self.value = value
        }
    }

    public struct Label: Hashable, Sendable {
        /// Letters, digits and underscores.
        public let name: String
        /// Any text.
        public let value: String

        public init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    /// Letters, digits, underscores and colons. The unit comes last, followed by `_total` for counters.
    public let name: String
    /// A one-line description.
    public let help: String
    public let kind: Kind
    /// The samples, each with a distinct label set.
    public let samples: [Sample]

    public init(_ name: String, _ kind: Kind, help: String, samples: [Sample]) {
        self.name = name
        self.kind = kind
        self.help = help
        self.samples = samples
    }

    /// Creates a family with a single unlabeled sample.
    public init(_ name: String, _ kind: Kind, help: String, value: Double) {
        self.init(name, kind, help: help, samples: [Sample(value: value)])
    }
}
