package import KVStore

/// A period whose writes may be missing, although they have had effects outside the cluster, such as emails and
/// charges.
package struct DataGap: Record, Hashable {
    /// If ``isExact``, the time of the restored backup or of a disk image's last backup checkpoint. Otherwise the
    /// earliest write that is known to be lost, or ``until``.
    package private(set) var since: Instant
    /// When the cluster went on with the remaining data.
    package let until: Instant
    /// Whether the start of the gap is known, as it is after a restore.
    package let isExact: Bool
    /// The number of its card payments that were rebuilt from the gateway.
    package private(set) var rebuiltPayments: UInt64 = 0
    package var unknownFields = UnknownFields()

    /// - Parameter since: Nil if it is unknown how much was lost.
    package init(since: Instant?, until: Instant) {
        self.since = since ?? until
        self.until = until
        isExact = since != nil
    }

    /// A sentence for administrators.
    package var text: String {
        isExact
            ? "The data were restored from a backup, so changes between \(since) and \(until) may be missing."
            : "The cluster has lost data, so changes before \(until) may be missing."
    }

    fileprivate mutating func countPayment(begun: Instant) {
        rebuiltPayments += 1
        if !isExact { since = min(since, begun) }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        since = try reader.instant(1)
        until = try reader.instant(2)
        isExact = try reader.flag(3)
        rebuiltPayments = try reader.number(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.instant(1, since)
        writer.instant(2, until)
        writer.flag(3, isExact)
        writer.number(4, rebuiltPayments)
    }
}

/// The gaps in the history of this data. A backup keeps them.
///
/// A restore and a recovery from a lost majority each record one. A node that was started from an old disk image does
/// not know that it lacks data, so a gap is also recorded when the continuous backup has later data, or when a charge
/// at the gateway has no stored payment.
///
/// Recording a gap rewrites nothing. Payouts, number series and recurring gifts compare the gap with their own state
/// when they are next used, which is when a person can be asked.
package struct DataGaps: Record, Hashable {
    fileprivate static let key = DomainKey(.settings, in: Bucket(0)).appending("gaps")
    private static let maxCount = 32

    /// The latest gaps, oldest first.
    package private(set) var recent: [DataGap] = []
    /// The number of gaps, including those that ``recent`` has dropped.
    package private(set) var count: UInt64 = 0
    package var unknownFields = UnknownFields()

    fileprivate init() {}

    fileprivate mutating func append(_ gap: DataGap) {
        recent = Array(recent.suffix(Self.maxCount - 1)) + [gap]
        count += 1
    }

    fileprivate mutating func countPayment(begun: Instant, at now: Instant) {
        if !recent.contains(where: { begun <= $0.until }) { append(DataGap(since: nil, until: now)) }
        recent[recent.firstIndex { begun <= $0.until } ?? recent.count - 1].countPayment(begun: begun)
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        recent = try reader.records(1)
        count = try reader.number(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.records(1, recent)
        writer.number(2, count)
    }
}

extension RecordView {
    package func dataGaps() async throws(TransactionError) -> DataGaps {
        try await record(DataGaps.self, at: DataGaps.key)?.record ?? DataGaps()
    }
}

extension Transaction {
    /// Records a gap that ends now.
    ///
    /// - Parameter since: Nil if it is unknown how much was lost.
    package func recordGap(since: Instant?) async throws(TransactionError) {
        var gaps = try await dataGaps()
        gaps.append(DataGap(since: since, until: try await now()))
        put(gaps, at: DataGaps.key)
    }

    /// Counts a rebuilt payment in its gap, and records the gap if it was not known.
    package func recordLostPayment(begun: Instant) async throws(TransactionError) {
        var gaps = try await dataGaps()
        let now = try await now()
        let knownCount = gaps.count
        gaps.countPayment(begun: min(begun, now), at: now)
        put(gaps, at: DataGaps.key)
        guard gaps.count > knownCount else { return }
        try await raise(Incident(.dataLost, "The gateway has a payment of \(begun) that the cluster lacked.", at: now))
    }
}

extension Incident.Kind {
    fileprivate static let dataLost = Self(
        "lost-data",
        .warning,
        title: "The site has lost data, perhaps by starting from an old disk image",
        remedy: "Ask the operator to follow \"Start a copy of a cluster\" in the manual at once."
    )
}
