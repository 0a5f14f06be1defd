import NIOCore
import NIOEmbedded
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Connection timeouts, on a virtual clock.
@Suite struct ConnectionGuardTests {
    private let connection = ConnectionGuard(
        count: ConnectionCount(limit: 1),
        transferTimeout: .seconds(30),
        shutdownTimeout: .seconds(5),
        idleTimeout: .seconds(60)
    )
    private let channel = EmbeddedChannel()

    init() throws {
        try channel.pipeline.syncOperations.addHandler(connection)
        try channel.connect(to: SocketAddress(unixDomainSocketPath: "/client")).wait()
    }

    private func pass(seconds: Int64) { channel.embeddedEventLoop.advanceTime(by: .seconds(seconds)) }

    @Test func idleConnectionsTimeOut() {
        pass(seconds: 59)
        expect(channel.isActive)
        pass(seconds: 1)
        expect(!channel.isActive)
    }

    /// A fast-path request keeps its connection open while it runs, and restarts the idle timeout.
    @Test func fastPathResponsesKeepTheirConnectionAlive() {
        pass(seconds: 50)
        connection.beginDirectResponse()
        expect(!connection.isFree)
        pass(seconds: 200)
        expect(channel.isActive)
        connection.endDirectResponse()
        expect(connection.isFree)
        pass(seconds: 59)
        expect(channel.isActive)
        pass(seconds: 1)
        expect(!channel.isActive)
    }
}
