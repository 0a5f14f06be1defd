import Domain
import ModelStore

@testable import APISiteServices
@testable import APIStore

extension TestServer {
    /// Returns a new server whose time is after that of any backup.
    static func restoring() async throws -> TestServer {
        let server = try await TestServer()
        // Only an empty store takes a backup, and a new server has the states of its migrations.
        server.backend.replaceContents(with: [], elapsedNanoseconds: 0)
        server.advance(seconds: 100)
        server.platform.restoreGate.close(expectsRestore: true)
        try await server.platform.restoreGate.refresh()
        return server
    }
}
