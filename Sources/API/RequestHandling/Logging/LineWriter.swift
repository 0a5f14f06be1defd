import Glibc
import NIOCore
import Synchronization

/// Writes log lines to a file, pipe or socket without blocking, because the caller may be the node's main loop. If the
/// reader stalls, lines are dropped, and the next successful write reports how many.
///
/// A descriptor that `poll` reports as writable accepts 4 KiB without blocking (pipe(7)), so writes have at most that
/// size.
final class LineWriter: Sendable {
    static let standardError = LineWriter(STDERR_FILENO)

    private struct State {
        var dropped = 0
        /// Whether the last line was truncated.
        var isTruncated = false
    }

    private let descriptor: Int32
    private let state = Mutex(State())

    private static let pieceBytes = 4096

    init(_ descriptor: Int32) { self.descriptor = descriptor }

    /// Writes a newline-terminated line. It is written in full if the reader keeps up.
    func write(_ line: ByteBuffer) {
        state.withLock { state in
            if state.dropped > 0, put(Self.droppedLinesWarning(of: state), &state) { state.dropped = 0 }
            let isTaken = state.dropped == 0 && put(line, &state)
            if !isTaken { state.dropped += 1 }
        }
    }

    private static func droppedLinesWarning(of state: State) -> ByteBuffer {
        var line = ByteBuffer(string: state.isTruncated ? "\n" : "")
        let members: [(name: String, value: JSON)] = [
            ("time", .string(WallClock.text(WallClock.now()))),
            ("level", .string("warning")),
            ("message", .string("log lines were dropped because the reader is too slow")),
            ("lines", .int(state.dropped)),
        ]
        line.writeImmutableBuffer(JSON.object(members).text)
        line.writeStaticString("\n")
        return line
    }

    /// Returns false if the line was not written in full. Does not count it as dropped.
    private func put(_ line: ByteBuffer, _ state: inout State) -> Bool {
        line.withUnsafeReadableBytes { bytes in
            var rest = bytes[...]
            while !rest.isEmpty {
                var file = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                let ready = poll(&file, 1, 0)
                if ready < 0, errno == EINTR { continue }
                let piece = UnsafeRawBufferPointer(rebasing: rest.prefix(Self.pieceBytes))
                let written = ready > 0 ? Glibc.write(descriptor, piece.baseAddress, piece.count) : -1
                if written < 0 {
                    if ready > 0, errno == EINTR { continue }
                    // A log write failure must not stop the server.
                    if rest.count < bytes.count { state.isTruncated = true }
                    return false
                }
                rest = rest.dropFirst(written)
            }
            state.isTruncated = false
            return true
        }
    }
}
