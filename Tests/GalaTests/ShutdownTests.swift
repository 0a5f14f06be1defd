import TestAssertions
import Testing

@testable import GalaServer

@Suite(.timeLimit(.minutes(1))) struct ShutdownTests {
    /// A failing service cancels all others. The node must still flush its state and send its goodbye.
    @Test func cancellationShutsDownGracefully() async throws {
        let (ends, end) = AsyncStream.makeStream(of: Bool.self)
        let service = CleanupService {
            end.yield(Task.isCancelled)
            end.finish()
        }
        let running = Task { try await service.run() }
        running.cancel()
        try await running.value
        var wereCancelled: [Bool] = []
        for await wasCancelled in ends { wereCancelled.append(wasCancelled) }
        expectEqual(wereCancelled, [false])
    }
}
