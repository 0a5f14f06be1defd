import Glibc
import Synchronization

/// Divides background work on rows into short steps with a pause after each, unless the work is urgent.
///
/// A low priority is not enough to protect requests. It counts only within a group of processes, and a thread that has a
/// processor keeps it for milliseconds. A request changes threads many times, and may wait that long at each change.
final class Pacer: Sendable {
    /// The work of one step, in bytes: a few hundred usual rows.
    static let stepBytes = 96 << 10
    /// What a row costs besides its bytes.
    static let rowBytes = 128
    private static let pauseMicroseconds: UInt32 = 2_000

    private let pause: @Sendable () -> Void
    private let bytesInStep = Atomic(0)
    private let urgency = Atomic(false)

    init(pause: @escaping @Sendable () -> Void = { usleep(Pacer.pauseMicroseconds) }) { self.pause = pause }

    /// While true, there are no pauses. Any thread may set it.
    var isUrgent: Bool {
        get { urgency.load(ordering: .relaxed) }
        set { urgency.store(newValue, ordering: .relaxed) }
    }

    /// Counts finished work, and pauses the calling thread if this completes a step.
    func count(rows: Int, bytes: Int) {
        guard bytesInStep.add(rows * Self.rowBytes + bytes, ordering: .relaxed).newValue >= Self.stepBytes else {
            return
        }
        bytesInStep.store(0, ordering: .relaxed)
        if !isUrgent { pause() }
    }
}
