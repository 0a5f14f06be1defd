// The compiler attributes the structs of libc to whichever of these modules it loads first.
import CoreFoundation
import Glibc

/// One end of the socket between galactl and its watchdog. Both run the same executable, so a message is a value's bytes.
final class WatchdogChannel: Sendable {
    /// The watchdog's end.
    static let inheritedDescriptor: Int32 = 3

    let descriptor: Int32

    init(_ descriptor: Int32) { self.descriptor = descriptor }

    deinit { close(descriptor) }

    static func makePair() throws -> (WatchdogChannel, WatchdogChannel) {
        var ends: [Int32] = [0, 0]
        guard socketpair(AF_UNIX, Int32(SOCK_SEQPACKET.rawValue), 0, &ends) == 0 else {
            throw Failure.system("cannot create a socket")
        }
        return (WatchdogChannel(ends[0]), WatchdogChannel(ends[1]))
    }

    /// Never blocks. It fails only if the peer has stopped reading, and each side handles that by itself.
    func send(_ message: some BitwiseCopyable) {
        withUnsafeBytes(of: message) { bytes in
            _ = Glibc.send(descriptor, bytes.baseAddress, bytes.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL))
        }
    }

    /// Waits for a message. Returns nil if the peer has ended.
    func receive<Message: BitwiseCopyable>(_ type: Message.Type) -> Message? {
        var bytes = [UInt8](repeating: 0, count: MemoryLayout<Message>.size)
        while true {
            let count = recv(descriptor, &bytes, bytes.count, 0)
            // A peer that ends with unread messages causes one reset, which comes before its own last messages.
            if count < 0, errno == EINTR || errno == ECONNRESET { continue }
            return count == bytes.count ? bytes.withUnsafeBytes { $0.loadUnaligned(as: type) } : nil
        }
    }
}

extension Watchdog {
    enum Order: BitwiseCopyable {
        case deadline(Deadline)
        case forward(CaughtSignal)
    }

    /// The watchdog's only message.
    struct Report: BitwiseCopyable {
        /// The command's exit code, as a shell would report it.
        var status: Int32
        var missedDeadline: Bool
        var hasSurvivors: Bool
    }

    /// In milliseconds since the machine's start, so that a delayed message extends nothing.
    struct Deadline: BitwiseCopyable {
        let terminateAt: Int
        let killAt: Int

        /// Includes the time for which the machine was suspended.
        static var now: Int {
            var time = timespec()
            clock_gettime(CLOCK_BOOTTIME, &time)
            return time.tv_sec * 1_000 + time.tv_nsec / 1_000_000
        }

        init(_ instant: ContinuousClock.Instant, grace: Duration) {
            // In this order, a pause between the two clocks makes the deadline earlier.
            let now = Self.now
            terminateAt = now + Int((instant - .now) / .milliseconds(1))
            killAt = terminateAt + Int(grace / .milliseconds(1))
        }
    }
}
