import APIRequestHandling
import NIOCore
import Synchronization

/// The requests of a stream that its task has not taken yet. The stream's window limits them.
final class Inbox: Sendable {
    private struct State {
        var bytes = ByteBuffer()
        var reservations: [MemoryBudget.Reservation] = []
    }

    private static let batchSize = 256

    private let state = Mutex(State())
    private let arrivals = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    private let didTake: @Sendable (_ bytes: Int) -> Void

    init(didTake: @escaping @Sendable (_ bytes: Int) -> Void) { self.didTake = didTake }

    func append(_ bytes: ByteBuffer, _ reservation: MemoryBudget.Reservation) {
        state.withLock { state in
            state.bytes.discardReadBytes()
            state.bytes.writeImmutableBuffer(bytes)
            state.reservations.append(reservation)
        }
        arrivals.continuation.yield()
    }

    func finish() { arrivals.continuation.finish() }

    /// Passes the requests to `body`, together if they have arrived together, until the client ends its side.
    func forEachBatch(_ body: ([Body]) async throws -> Void) async throws {
        for await _ in arrivals.stream {
            while case let batch = try take(), !batch.isEmpty {
                try Task.checkCancellation()
                didTake(batch.reduce(0) { $0 + GRPC.prefixBytes + $1.sizeBytes })
                try await body(batch)
            }
        }
        try Task.checkCancellation()
        guard state.withLock({ $0.bytes.readableBytes == 0 }) else {
            throw EtcdError.invalid("a stream", "must not end within a message")
        }
    }

    private func take() throws -> [Body] {
        try state.withLock { state in
            var batch: [Body] = []
            while batch.count < Self.batchSize {
                guard let body = try GRPC.readMessage(from: &state.bytes, limit: GRPCLimits.streamedRequestBytes) else {
                    // Only the last frame can hold the beginning of another message.
                    if !batch.isEmpty { state.reservations = state.reservations.suffix(1) }
                    break
                }
                batch.append(body)
            }
            if state.bytes.readableBytes == 0 { state = State() }
            return batch
        }
    }
}
