internal import DomainHarness

/// What a look has found, or why it could not be had.
struct CallOutcome<Value: Sendable>: Sendable {
    let found: Value?
    /// What must not come of it.
    let unexpected: String?
    /// Why it could not be had, whatever that was.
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
