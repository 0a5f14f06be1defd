import Dispatch
import HTTPTypes
import HummingbirdTesting
import Synchronization
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite(.timeLimit(.minutes(1))) struct AbandonedLoginTests {
    private static func signUp(_ name: String) -> String {
        let body = String(decoding: TestServer.Client.signUpBody(name), as: UTF8.self)
        return "POST /v1/users HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nConnection: close\r\n"
            + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)"
    }

    @Test(arguments: [true, false]) func aQueuedPasswordIsHashedOnlyIfItsClientWaits(waits: Bool) async throws {
        let checks = PasswordChecks(concurrent: 1, cost: TestServer.cost)
        try await TestServer(checks: checks).test(.live) { client async throws in
            let gate = DispatchSemaphore(value: 0)
            let (starts, start) = AsyncStream.makeStream(of: Void.self)
            async let occupied: Void = checks.work {
                start.finish()
                return gate.wait()
            }
            defer { gate.signal() }
            for await _ in starts {}
            let received = try await RawConnection.with(port: try require(client.port)) { connection in
                try await connection.send(Self.signUp("amelie"))
                if !waits { connection.finish() }
                while checks.waiting.load(ordering: .relaxed) < 2 { try await Task.sleep(for: .milliseconds(1)) }
                // The client's event loop sends the close, and then the server's reads it.
                for _ in 0..<2 { try await RawConnection.awaitEventLoops() }
                gate.signal()
                return try await connection.receive()
            }
            try await occupied
            expectPrefix(received, waits ? "HTTP/1.1 201 " : "HTTP/1.1 503 ")
        }
        try await checks.shutDown()
    }
}
