import NIOHTTP1

/// A client that retries at any node, with the same idempotency key, until the outcome is known.
struct PersistentClient: Sendable {
    /// The result after all retries.
    struct RetryResult: Sendable {
        /// Nil if there was no final response before the timeout.
        var reply: NodeClient.Reply?
        var sends = 0

        var status: Int? { reply?.status }
        /// Whether the response is marked as a replay.
        var isReplay: Bool { reply?.headers.first(name: "Idempotent-Replayed") == "true" }
        var summary: String { reply.map { "\($0.status) \($0.text.prefix(200))" } ?? "no response" }
    }

    let cluster: Cluster
    private static let timeout = Duration.seconds(5)
    private static let maxWait = Duration.seconds(120)
    /// Few passwords are checked at a time, and retrying while queued only lengthens the queue.
    static let passwordTimeout = Duration.seconds(60)
    static let passwordMaxWait = Duration.seconds(300)
    /// Exponential backoff in milliseconds, so that retries do not keep a cluster from recovering.
    private static let firstPause = 20
    private static let longestPause = 1_000

    init(_ cluster: Cluster) { self.cluster = cluster }

    /// Retries until the outcome is known or the timeout expires.
    ///
    /// - Parameters:
    ///   - node: The node to try first.
    ///   - user: The caller's token; the administrator's by default.
    ///   - key: The idempotency key.
    func sendRequest(
        _ method: HTTPMethod,
        _ path: String,
        _ body: String? = nil,
        at node: Int? = nil,
        as user: String? = nil,
        key: String? = nil,
        timeout: Duration = timeout,
        maxWait: Duration = maxWait,
        _ dice: inout Dice
    ) async -> RetryResult {
        var headers = [("Content-Type", "application/json")]
        if let key { headers.append(("Idempotency-Key", key)) }
        var retryResult = RetryResult()
        let end = ContinuousClock.now + maxWait
        var node = node ?? dice.pick(cluster.nodes)
        var longest = Self.firstPause
        while ContinuousClock.now < end, !Interruption.isRequested {
            retryResult.sends += 1
            let outcome = await cluster.nodeClient.sendRequest(
                cluster.endpoint(of: node),
                method,
                path,
                headers: body == nil ? [] : headers,
                body: body.map { Array($0.utf8) },
                as: user,
                timeout: timeout
            )
            if case .reply(let reply) = outcome, Self.isLast(reply) {
                retryResult.reply = reply
                return retryResult
            }
            node = dice.pick(cluster.nodes)
            try? await Task.sleep(for: .milliseconds(dice.from(longest / 2...longest)))
            longest = min(longest * 2, Self.longestPause)
        }
        return retryResult
    }

    /// Whether the response is final, so that a retry is pointless.
    private static func isLast(_ reply: NodeClient.Reply) -> Bool {
        switch reply.status {
        case 429, 503, 504: false
        case 409: !reply.text.contains("\"request-in-flight\"")
        default: true
        }
    }
}

/// Runs the closure for each number, with bounded concurrency.
func inParallel(
    _ numbers: Range<Int>,
    atOnce limit: Int,
    _ body: @escaping @Sendable (Int) async throws -> Void
) async throws {
    try await withThrowingTaskGroup(of: Void.self) { group in
        for number in numbers {
            if number - numbers.lowerBound >= limit { try await group.next() }
            group.addTask { try await body(number) }
        }
        try await group.waitForAll()
    }
}
