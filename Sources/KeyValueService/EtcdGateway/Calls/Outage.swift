import KVService

/// Longer than an election. After it, the client is better served by another node.
private let maxOutage = Duration.seconds(5)

/// Repeats a read during an election or a shortage of memory, which clients do not expect in the middle of a response.
///
/// - Parameter excepted: A rejection that is thrown at once.
func retryingDuringOutage<Value>(
    except excepted: ServiceError.Code? = nil,
    _ read: () async throws -> Value
) async throws -> Value {
    var failedAt: ContinuousClock.Instant?
    while true {
        do { return try await read() } catch {
            if let rejection = error as? ServiceError, rejection.code == excepted { throw error }
            let since = failedAt ?? .now
            guard [.noLeader, .timedOut, .tooManyRequests].contains(EtcdError(error)),
                ContinuousClock.now - since < maxOutage
            else { throw error }
            failedAt = since
        }
        try await Task.sleep(for: .milliseconds(100))
    }
}
