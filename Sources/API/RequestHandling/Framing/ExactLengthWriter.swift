import HTTPTypes
import Hummingbird
import NIOCore

/// Fails a body that does not have its announced length.
///
/// The bytes that reach the length are held back until the body ends. Otherwise the beginning of a longer body would
/// look complete.
struct ExactLengthWriter: ResponseBodyWriter {
    struct LengthMismatch: Error {}

    private var writer: any ResponseBodyWriter
    private var remainingBytes: Int
    private var last = ByteBuffer()

    init(_ writer: any ResponseBodyWriter, length: Int) {
        self.writer = writer
        remainingBytes = length
    }

    @concurrent mutating func write(_ buffer: ByteBuffer) async throws {
        guard buffer.readableBytes > 0 else { return }
        remainingBytes -= buffer.readableBytes
        guard remainingBytes >= 0 else { throw LengthMismatch() }
        if remainingBytes == 0 { last = buffer } else { try await writer.write(buffer) }
    }

    @concurrent func finish(_ trailingHeaders: HTTPFields?) async throws {
        guard remainingBytes == 0 else { throw LengthMismatch() }
        var writer = writer
        try await writer.write(last)
        try await writer.finish(trailingHeaders)
    }
}
