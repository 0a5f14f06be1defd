import HTTPTypes
import Hummingbird
import NIOCore

/// Finds the length of a body by producing it, and keeps it in memory if it fits.
///
/// A body that does not fit is only counted, and is produced again while it is sent. So there is no limit on its size,
/// and no file that needs disk space or holds personal data.
final class BodySpool: ResponseBodyWriter {
    /// A larger body is kept only while most of the budget stays free for other requests.
    private static let ordinaryBytes = 1 << 20
    /// The number of bytes between two checks whether the client has left. It exceeds a page of keys and an attachment,
    /// which a client must also get if it has only closed its sending side.
    private static let bytesPerClientCheck = 16 << 20

    private struct Part {
        var bytes = ByteBufferAllocator().buffer(capacity: ResponseBody.partBytes)
        let reservation: MemoryBudget.Reservation
    }

    private let budget: MemoryBudget
    private let hasClientLeft: @Sendable () async -> Bool
    private var length = 0
    private var checkedLength = 0
    private var parts: [Part] = []
    /// Whether ``parts`` holds the whole body so far. It becomes false once the body does not fit into memory.
    private var isKept = true

    private init(budget: MemoryBudget, hasClientLeft: @escaping @Sendable () async -> Bool) {
        self.budget = budget
        self.hasClientLeft = hasClientLeft
    }

    /// Returns a body with the same content and a known length.
    @concurrent static func measure(
        _ body: ResponseBody,
        within budget: MemoryBudget,
        hasClientLeft: @escaping @Sendable () async -> Bool
    ) async throws -> ResponseBody {
        let spool = BodySpool(budget: budget, hasClientLeft: hasClientLeft)
        try await body.write(spool)
        let length = spool.length
        let parts = spool.parts
        guard spool.isKept else {
            return ResponseBody(contentLength: length) { writer in
                try await body.write(ExactLengthWriter(writer, length: length))
            }
        }
        return ResponseBody(contentLength: length) { writer in
            for part in parts { try await writer.write(part.bytes) }
            try await writer.finish(nil)
            withExtendedLifetime(parts) {}
        }
    }

    @concurrent func write(_ buffer: ByteBuffer) async throws {
        length += buffer.readableBytes
        if isKept, !keep(buffer) {
            parts = []
            isKept = false
        }
        guard length - checkedLength >= Self.bytesPerClientCheck else { return }
        checkedLength = length
        if await hasClientLeft() { throw CancellationError() }
    }

    func finish(_ trailingHeaders: HTTPFields?) {}

    /// Copies the bytes, because a producer's buffer can have any unused capacity. Returns false if they do not fit.
    private func keep(_ buffer: ByteBuffer) -> Bool {
        var rest = buffer
        while rest.readableBytes > 0 {
            let freeBytes = parts.last?.bytes.writableBytes ?? 0
            if freeBytes > 0, let slice = rest.readSlice(length: min(freeBytes, rest.readableBytes)) {
                parts[parts.count - 1].bytes.writeImmutableBuffer(slice)
            } else if let reservation = reservePart() {
                parts.append(Part(reservation: reservation))
            } else {
                return false
            }
        }
        return true
    }

    private func reservePart() -> MemoryBudget.Reservation? {
        let fits = length <= Self.ordinaryBytes || budget.staysThreeQuartersFree(with: ResponseBody.partBytes)
        return fits ? budget.reserve(ResponseBody.partBytes) : nil
    }
}
