/// A node's counters since it started.
public struct NodeMetrics: Sendable, Hashable {
    /// Messages handed to connections.
    public let messagesSent: Int
    /// Messages dropped because there was no connection, its queue was full, or it broke before they were sent.
    public let messagesDropped: Int
    /// Messages received from other nodes.
    public let messagesReceived: Int
    /// Bytes of frames sent, before encryption.
    public let bytesSent: Int
    /// Bytes of frames received, after decryption.
    public let bytesReceived: Int
    /// Bytes of snapshot messages received.
    public let snapshotBytesReceived: Int
    /// Socket flushes.
    public let flushes: Int
    /// Outgoing connections that completed the handshake.
    public let connects: Int
    /// Outgoing connections that failed before completing the handshake.
    public let connectFailures: Int
    /// Incoming connections that completed the handshake.
    public let connectionsAccepted: Int
    /// Incoming connections that were refused or closed before completing the handshake.
    public let connectionsRefused: Int
    /// Established connections that ended without a goodbye.
    public let connectionsLost: Int
    /// Rounds run by the loop.
    public let loopRounds: Int
    /// Actions run by the loop.
    public let loopActions: Int
    /// Bytes written to the log's files.
    public let logBytesWritten: Int
    /// The latency of log file syncs.
    public let logSyncs: DurationHistogram
    /// Rows written to the engine, or removed from it.
    public let rowsWritten: Int
    /// Single keys looked up in the engine.
    public let rowsLookedUp: Int
    /// Lookups that found no row.
    public let rowsMissed: Int
    /// Iterators opened over the engine.
    public let iterators: Int
    /// Bytes of tables that the scrubber has read back.
    package let scrubbedBytes: Int
    /// Passes in which the scrubber checked every table.
    package let scrubs: Int
    /// Damaged tables that the scrubber's current or last pass has found.
    package let damagedTables: Int
    /// Elections that the node's replicas have won, including transfers of leadership.
    package let elections: Int
    package let stalls: StallReport
}

/// A histogram of durations.
public struct DurationHistogram: Sendable, Hashable {
    /// The exclusive upper bounds of the buckets, in microseconds: powers of two, up to about half a minute. One extra
    /// bucket holds all longer durations.
    public static let bounds: [UInt64] = (0..<26).map { 1 << $0 }

    /// The number of samples in each bucket.
    public let counts: [Int]
    /// The sum of all samples.
    public let sum: Duration

    /// The number of samples.
    public var total: Int { counts.reduce(0, +) }
}
