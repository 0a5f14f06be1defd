import Domain

@testable import APISiteServices
@testable import APIStore

extension TestServer {
    /// Returns a new server whose time is after that of any backup.
    static func restoring() async throws -> TestServer {
        let server = try await TestServer()
        server.advance(seconds: 100)
        server.platform.restoreGate.close(expectsRestore: true)
        try await server.platform.restoreGate.refresh()
        return server
    }
}
