import DomainAPIKeys
import NIOConcurrencyHelpers

/// Records the use of API keys in the background, so that no request waits for that write or fails with it.
package final class APIKeyUsage: Sendable {
    private static let interval = Duration.seconds(60)
    private static let maxPending = 10_000

    private let keys: APIKeys
    private let pending = NIOLockedValueBox<Set<APIKeyID>>([])

    init(_ keys: APIKeys) { self.keys = keys }

    func note(_ id: APIKeyID) {
        pending.withLockedValue { if $0.count < Self.maxPending { $0.insert(id) } }
    }

    /// Runs until it is cancelled.
    package func run() async throws {
        while true {
            try await Task.sleep(for: Self.interval)
            // After an error, the remaining keys stay pending.
            try? await flush()
        }
    }

    func flush() async throws {
        for id in pending.withLockedValue({ $0 }) {
            try await keys.recordUse(of: id)
            pending.withLockedValue { _ = $0.remove(id) }
        }
    }
}
