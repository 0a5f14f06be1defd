package import Logging
import Synchronization

/// A log level that can change for all loggers at once. Loggers are values, so setting one's level misses its copies.
package final class SharedLogLevel: Sendable {
    private static let levels = Logger.Level.allCases

    private let index = Atomic(0)

    package init(_ level: Logger.Level) { self.level = level }

    package var level: Logger.Level {
        get { Self.levels[index.load(ordering: .relaxed)] }
        set { index.store(Self.levels.firstIndex(of: newValue) ?? 0, ordering: .relaxed) }
    }
}
