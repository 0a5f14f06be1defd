package import APIRequestHandling
package import APISiteServices
package import KVService
package import KVStore
import NIOCore

/// The state of a fast-path request that awaits its outcome. It has nothing to do with a donor's receipt.
struct DirectReceipt {
    /// The metrics series that records the response.
    let series: RequestMetrics.Series
    let requestID: String
    let allowance: RateLimiter.Allowance
    /// The start time, from ``WallClock/monotonicNanoseconds()``.
    let start: UInt64
    /// Memory reserved for the request body until the response is written.
    let reservation: MemoryBudget.Reservation?
    /// The path of a key. Empty for other requests.
    var path: [UInt8] = []
    /// Counts the request towards its namespace's limits.
    var permit: Permit?
    /// The namespace whose memory a large response takes.
    var view: NamespaceView?
}

/// The result of a fast-path request.
package enum DirectOutcome: Sendable {
    /// The result of reading a key.
    case read(Result<VersionedValue?, KeyValueError>)
    /// The result of writing a key.
    case written(Result<KeyVersion, KeyValueError>)
    /// The result of a donation.
    case given(Result<IdempotentResult, any Error>, Donations.Begun)
    /// A lock that the caller now holds.
    case granted(LockRequest)
    /// Success without a body.
    case noContent
    case failed(Problem)
}

/// Delivers a request's outcome to its connection from any thread.
struct DirectReply: Sendable {
    private let connection: NIOLoopBound<DirectRequests>

    init(_ connection: DirectRequests, on eventLoop: any EventLoop) {
        self.connection = NIOLoopBound(connection, eventLoop: eventLoop)
    }

    /// Hands a request that has had no effect to the router path, instead of ``give(_:)``.
    func decline(_ request: DirectRequest) {
        connection.eventLoop.execute { connection.value.route(request) }
    }

    /// Must be called exactly once, unless the request is declined.
    func give(_ outcome: DirectOutcome) {
        let eventLoop = connection.eventLoop
        // Outcomes usually arrive in batches on the connection's event loop. One that arrives synchronously must be
        // deferred until the request has been consumed.
        if eventLoop.inEventLoop, !connection.value.isProcessing {
            connection.value.answer(outcome)
        } else {
            eventLoop.execute { connection.value.answer(outcome) }
        }
    }
}
