import FoundationEssentials
import NIOHTTP1

extension ClusterConnection {
    /// Sends a JSON body to a route that is idempotent, by itself or through `key`.
    func post(_ path: String, _ body: some Encodable, key: String? = nil) async throws -> Response {
        try await request(
            .POST,
            path,
            headers: [("Content-Type", "application/json")] + (key.map { [("Idempotency-Key", $0)] } ?? []),
            body: Array(try JSONEncoder().encode(body)),
            isSafeToRetry: true
        )
    }
}
