import KVStore

/// The record of a run: a hash of all events in order and, optionally, descriptions of the last ones.
final class Trace {
    /// Equal for two runs of one seed, unless nondeterminism has leaked in.
    private(set) var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    /// Nil if no timeline was requested.
    private var lines: [String]?
    private let timelineLength: Int
    private let scheduler: Scheduler
    private(set) var counts = [Int](repeating: 0, count: Kind.allCases.count)

    enum Kind: Int, CaseIterable {
        case sent, delivered, lost, doubled, synced, flushed
        case started, killed, powerLost, paused, resumed, failed, ended
        case cut, healed, reset
        case requested, asked, told, answered, timedOut
        case slowDisk, fullDisk, failingSync, crashPoint
        case transfer, membership, destroyed, inspected
        case coordinatorKilled, oracleKilled, calendarJump, collected
        case program, finalize, raised
        case order, casualty, refused
        case leader, phase
    }

    init(_ scheduler: Scheduler, timelineLength: Int?) {
        self.scheduler = scheduler
        self.timelineLength = timelineLength ?? 0
        lines = timelineLength == nil ? nil : []
    }

    func note(_ kind: Kind, _ numbers: UInt64..., text: @autoclosure () -> String = "") {
        counts[kind.rawValue] += 1
        mix(UInt64(kind.rawValue))
        mix(scheduler.now.nanoseconds)
        for number in numbers { mix(number) }
        guard lines != nil else { return }
        lines?.append("\(scheduler.now) \(kind) \(text())")
        // Trim in batches, because each removal is linear in the number of lines.
        if let count = lines?.count, count > 2 * timelineLength { lines?.removeFirst(count - timelineLength) }
    }

    func count(_ kind: Kind) -> Int { counts[kind.rawValue] }

    /// The last lines, oldest first.
    var timeline: [String] { Array((lines ?? []).suffix(timelineLength)) }

    private func mix(_ number: UInt64) {
        hash = (hash ^ number) &* 0x9FB2_1C65_1E98_DF25
        hash ^= hash >> 32
    }
}
