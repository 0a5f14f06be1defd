import DomainHarness

/// The value that a call returned, or its error.
struct CallOutcome<Value: Sendable>: Sendable {
    let found: Value?
    /// Set if the error is one that must never occur.
    let unexpected: String?
    let reason: String

    init(_ body: () async throws -> Value) async {
        do {
            found = try await body()
            unexpected = nil
            reason = ""
        } catch {
            found = nil
            unexpected = RequestSender.unexpected(error)
            reason = "\(error)"
        }
    }
}
