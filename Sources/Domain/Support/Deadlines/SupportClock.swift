package import DomainCore

/// Measures working time against one response target.
///
/// The due time is stored, because nodes may disagree about the settings for a moment. It is computed again only when
/// the clock restarts or the case's priority changes.
package struct SupportClock: Record, Hashable {
    /// The working time used before `runningSince`.
    private var usedMilliseconds: UInt64 = 0
    private var runningSince: Instant?
    /// Nil while the clock is stopped.
    package private(set) var due: Instant?
    /// Stays true, even if a lower priority later moves the due time into the future.
    package private(set) var isMissed = false
    package var unknownFields = UnknownFields()

    init() {}

    /// When a miss has to be recorded.
    var alarm: Instant? { isMissed ? nil : due }

    /// Starts or stops the clock, unless it is in that state.
    mutating func set(running: Bool, targetMinutes: Int, _ hours: SupportHours, at now: Instant) {
        if running, runningSince == nil {
            runningSince = now
            retarget(minutes: targetMinutes, hours)
        } else if !running, let since = runningSince {
            usedMilliseconds += hours.workingTime(from: since, to: max(since, now))
            runningSince = nil
            due = nil
        }
    }

    mutating func retarget(minutes: Int, _ hours: SupportHours) {
        guard let runningSince else { return }
        let target = UInt64(minutes) * 60_000
        due = hours.instant(after: target - min(target, usedMilliseconds), from: runningSince)
    }

    /// Returns true the first time that the target is found missed.
    mutating func detectMiss(at now: Instant) -> Bool {
        guard let alarm, alarm <= now else { return false }
        isMissed = true
        return true
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        usedMilliseconds = try reader.number(1)
        runningSince = try reader.instant(ifPresent: 2)
        due = try reader.instant(ifPresent: 3)
        isMissed = try reader.flag(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, usedMilliseconds)
        writer.instant(2, runningSince)
        writer.instant(3, due)
        writer.flag(4, isMissed)
    }
}
