import Raft

/// State of a node that any thread can read without a request to its loop: which keys it leads, and cluster time.
///
/// The loop writes it. `lock` guards all fields.
public final class NodeView: @unchecked Sendable {
    private let lock = ReadWriteLock()
    private var routing = RoutingTable()
    /// Never iterated.
    private var led: Set<PartitionID> = []
    private var clock = ClusterClock()
    private var recoveryTime = Timestamp.zero
    private var lastPressure = NodePressure()

    /// Creates the view of a node that has not started.
    public init() {}

    /// Whether the node leads the partition of a key, as far as it knows.
    public func leads(_ key: [UInt8]) -> Bool {
        lock.withShared { routing.partition(of: key).map { led.contains($0) } ?? false }
    }

    /// Returns the key range of the partition that contains `key`, if known.
    public func partitionRange(of key: [UInt8]) -> KeyRange? { lock.withShared { routing.descriptor(of: key)?.range } }

    /// The node's estimate of cluster time; zero before it has received one.
    ///
    /// - Parameter now: The time of the node's monotonic clock.
    public func clusterTime(at now: MonotonicTime) -> Timestamp { lock.withShared { clock.now(now) } }

    /// See ``Database/isTimeLate``.
    package func isTimeLate(at now: MonotonicTime) -> Bool { lock.withShared { clock.dateCheck.isLate(at: now) } }

    /// See ``Database/recoveredAt``.
    package var recoveredAt: Timestamp { lock.withShared { recoveryTime } }

    package var pressure: NodePressure { lock.withShared { lastPressure } }

    func set(_ pressure: NodePressure) { lock.withExclusive { lastPressure = pressure } }

    func setRecoveredAt(_ time: Timestamp) { lock.withExclusive { recoveryTime = time } }

    func set(_ routing: RoutingTable) { lock.withExclusive { self.routing = routing } }

    func set(_ clock: ClusterClock) { lock.withExclusive { self.clock = clock } }

    func setLeads(_ partition: PartitionID, _ leads: Bool) {
        lock.withExclusive { () -> Void in
            if leads { led.insert(partition) } else { led.remove(partition) }
        }
    }
}
