import CRocksChecks
import Synchronization

/// Keeps compactions from taking a disk's reserved space; see ``DiskBudget``.
///
/// By itself, RocksDB checks the free space only after a compaction has filled the disk. With a limit, it refuses a
/// compaction whose input is larger, which bounds the output. It offers a refused automatic one again every second.
final class CompactionGate: Sendable {
    /// Called on one of the engine's threads, with the space that compactions may use.
    typealias Observer = @Sendable (_ availableBytes: Int) -> Void

    private struct State {
        /// Nil until the database is open.
        var refusals: Int?
        /// Limits only the rate of log messages. The simulator does not run this engine, so it may read the real clock.
        var nextReport = ContinuousClock.now
    }

    private static let reportInterval = Duration.seconds(600)

    private let directory: String
    private let reservedBytes: Int
    private let onRefusal: Observer
    private let state = Mutex(State())

    init(_ settings: RocksOptions, onRefusal: @escaping Observer) {
        directory = settings.directory
        reservedBytes = settings.reservedDiskBytes
        self.onRefusal = onRefusal
    }

    /// Sets the limit from the disk's free space, and reports new refusals.
    ///
    /// - Parameter refusals: The database's count; nil if it is not open yet.
    func update(_ options: borrowing RocksHandle, refusals: Int?) {
        // A disk that cannot be measured must not stop compactions.
        let freeBytes = (try? PosixDirectory(path: directory).freeBytes()) ?? .max
        let availableBytes = max(0, freeBytes - reservedBytes)
        let mustReport = state.withLock { state in
            gala_options_limit_compactions(options.pointer, UInt64(availableBytes))
            defer { state.refusals = refusals }
            guard let refusals, let known = state.refusals, refusals > known, state.nextReport <= .now else {
                return false
            }
            state.nextReport = .now + Self.reportInterval
            return true
        }
        if mustReport { onRefusal(availableBytes) }
    }
}
