import Raft

/// The result of ``StoreLoop/execute(on:patience:trace:reply:operations:)``.
public enum ExecutionResult: Hashable, Sendable {
    /// The command was decided, on this node or another.
    case decided(CommandOutcome)
    /// The timeout expired and the outcome is unknown.
    case unknown
    /// The command had no effect and never will.
    case refused(RequestRefusal)
}

/// A command that is proposed locally or forwarded to the leader, and retried until its outcome is known or it times
/// out.
struct Execution {
    let partition: PartitionID
    let command: [UInt8]
    /// The trace id of the client request.
    let trace: String?
    let lastTick: Int
    let reply: (ExecutionResult) -> Void
    /// Whether a copy may be in the log or in flight.
    var mayHappen = false
    /// The attempt number, used to recognize stale alarms.
    var attempt: UInt64 = 0
    /// The target of the current attempt; nil if none is in flight.
    var sentTo: NodeID?
    /// The reason the last attempt was refused.
    var refusal = RequestRefusal.notLeader(nil)
    /// The leader hint from the last refusal.
    var hint: NodeID?

    /// The result to report on timeout.
    var timeoutResult: ExecutionResult { mayHappen ? .unknown : .refused(refusal) }
}

/// Pending executions and their retry and timeout alarms.
struct Executions {
    struct Alarm: Comparable {
        let tick: Int
        let number: UInt64
        /// The attempt to retry; nil for the overall timeout.
        let attempt: UInt64?

        static func < (a: Alarm, b: Alarm) -> Bool { (a.tick, a.number) < (b.tick, b.number) }
    }

    /// Keyed by execution number. Iterate in key order only, for determinism.
    private var all: [UInt64: Execution] = [:]
    private var alarms = AlarmQueue<Alarm>()
    private var lastNumber: UInt64 = 0

    var count: Int { all.count }

    subscript(number: UInt64) -> Execution? {
        get { all[number] }
        set { all[number] = newValue }
    }

    mutating func add(_ execution: Execution) -> UInt64 {
        lastNumber += 1
        all[lastNumber] = execution
        alarms.insert(Alarm(tick: execution.lastTick, number: lastNumber, attempt: nil))
        return lastNumber
    }

    mutating func setAlarm(_ tick: Int, for number: UInt64) {
        guard let execution = all[number] else { return }
        alarms.insert(Alarm(tick: tick, number: number, attempt: execution.attempt))
    }

    /// Removes and returns the next due alarm, skipping stale ones.
    mutating func takeDue(at tick: Int) -> Alarm? {
        while let alarm = alarms.min, alarm.tick <= tick {
            alarms.removeMin()
            guard let execution = all[alarm.number] else { continue }
            if alarm.attempt == nil || alarm.attempt == execution.attempt { return alarm }
        }
        return nil
    }

    /// Returns the executions whose current attempt went to `node`, oldest first.
    func sent(to node: NodeID) -> [UInt64] { all.keys.sorted().filter { all[$0]?.sentTo == node } }

    /// Returns the partition's executions that are not in flight to `leader`, oldest first.
    func misdirected(of partition: PartitionID, leader: NodeID) -> [UInt64] {
        if all.isEmpty { return [] }
        return all.keys.sorted().filter { number in
            guard let execution = all[number] else { return false }
            return execution.partition == partition && execution.sentTo != leader
        }
    }

    mutating func removeAll() -> [Execution] {
        defer { self = Executions() }
        return all.keys.sorted().compactMap { all[$0] }
    }
}
