import Logging
import NIOCore

/// Logs refused connections with a rate limit, so that unknown clients cannot fill the disk. Lines beyond the
/// per-minute limit are only counted, and the count is logged later. Confined to one event loop.
struct RefusalLog {
    private let logger: Logger
    private let linesPerMinute: Int
    private var minuteEnd = NIODeadline.uptimeNanoseconds(0)
    private var lines = 0
    private var suppressed = 0

    init(_ logger: Logger, linesPerMinute: Int) {
        self.logger = logger
        self.linesPerMinute = linesPerMinute
    }

    mutating func note(_ message: @autoclosure () -> Logger.Message, metadata: @autoclosure () -> Logger.Metadata) {
        let now = NIODeadline.now()
        if now >= minuteEnd {
            if suppressed > 0 { logger.warning("\(suppressed) more connections were refused") }
            minuteEnd = now + .minutes(1)
            lines = 0
            suppressed = 0
        }
        guard lines < linesPerMinute else {
            suppressed += 1
            return
        }
        lines += 1
        logger.warning(message(), metadata: metadata())
    }
}
