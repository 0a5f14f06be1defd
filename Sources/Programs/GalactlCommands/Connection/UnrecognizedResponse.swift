import GalaClient

/// A redirect or an error that is not from Gala, but from something like a proxy.
///
/// Its status says nothing about the data or about the request's effect, so it is handled like a broken connection.
struct UnrecognizedResponse: Error, CustomStringConvertible {
    /// Their failures are plain text.
    private static let probePaths = ["/livez", "/readyz"]

    let description: String

    /// Returns nil if the caller can rely on the response's status.
    init?(_ response: ClusterConnection.Response, path: String) {
        guard response.status >= 300, !Self.probePaths.contains(where: { path.hasPrefix($0) }) else { return nil }
        // A proxy that responds with 413 has not forwarded the whole body, and would reject a retry too.
        guard response.status != 413 else { return nil }
        guard ClientError(problem: response.body, status: response.status).code == .invalidResponse else { return nil }
        description = "status \(response.status), which is not a response of Gala's"
    }
}
