package import APIRequestHandling
package import APISharedServices
import APIStore
import KVService
import KVStore

/// Translates etcd's v3 calls to the key-value service, for gRPC and for JSON. It stores nothing of its own.
///
/// A revision is a timestamp, a lease is the service's lease, and a token is an API key, so every node can serve every
/// request.
///
/// Clients need revisions only to be ordered integers. Consecutive revisions would send every write through one
/// counter, and so through one partition, whereas a namespace with timestamps as revisions can still split.
///
/// **Bursts wait.** etcd rarely refuses a call, so its clients pass `overloaded` to the application instead of
/// retrying. A fleet that restarts also sends all its lists, or contends for one lock, at once. A call therefore waits
/// in its namespace's bounded queues until it is cancelled. To exclude deadlocks, every call waits in this order:
/// credit for the body, the key's turn, credit for the response, admission, memory for reads, a page's turn. During an
/// outage, a call fails if no other call has succeeded during its long wait, because the timeouts would otherwise add
/// up.
///
/// On each node, each namespace has its own queues of calls, which admit this much at a time:
///
/// - 1,024 calls or 16 MiB, apart from watches and renewals.
/// - 48 MiB of puts and transactions above 64 KiB. The others wait in their clients, so small calls do not queue for
///   the memory of large ones.
/// - 32 MiB of keys and values in responses above 16 KiB. A longer list in key order through gRPC counts as about
///   2 MiB.
/// - 12 ranges of several keys, which take turns after each MiB.
/// - One of the transactions that read and write the same key or range. It is retried for up to a minute while the
///   transactions of other nodes win. Contenders for a lock do not conflict.
///
/// A waiting request keeps about its first 64 KiB in the namespace's memory. Over HTTP/1.1, a body that has waited for
/// 30 seconds gets 408. A client that stops reading large responses can delay its namespace's other large responses for
/// 30 seconds.
package final class EtcdAPI: Sendable {
    /// The head of a request, as far as it matters.
    struct Call: Sendable {
        /// Nil for any that is not implemented.
        let endpoint: EtcdEndpoint?
        let token: String?
        let isFromBrowser: Bool
        let peer: Peer
        /// Whether the client wants a stream to end for good while there is no leader.
        var requiresLeader = false
    }

    struct Reply: Sendable {
        let answer: Answer
        /// Keep it until the answer has been sent.
        var memory: [Share] = []
        /// Further keys of the answer. Only in Protocol Buffers.
        var remainder: RangeRemainder?
    }

    let options: EtcdOptions
    let service: NamespaceService
    let authentication: Authentication
    let certificateLogins: CertificateLogins
    let health: EtcdHealth
    /// For requests whose namespace is not known yet.
    let budget = MemoryBudget(limitBytes: 64 << 20)
    let turns = KeyTurns()
    let counts = ListCounts()
    private let gate: RestoreGate
    private let clusterID: UInt64

    /// - Parameter readiness: Returns the node's readiness checks.
    package init(
        _ options: EtcdOptions,
        platform: any CorePlatform,
        authentication: Authentication,
        certificateLogins: CertificateLogins,
        readiness: @escaping @Sendable () async -> [ReadinessCheck]
    ) {
        self.certificateLogins = certificateLogins
        health = EtcdHealth(readiness: readiness)
        self.options = options
        self.authentication = authentication
        service = platform.namespaces
        gate = platform.restoreGate
        // FNV-1a.
        let hash = options.cluster.utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        clusterID = hash >> 1
    }

    /// Serves a call with one request and one response.
    func reply(to call: Call, _ body: Body) async throws -> Reply {
        try checkOrigin(of: call)
        switch call.endpoint {
        case .range, .put, .deleteRange, .transaction:
            guard let step = try Step(call, body) else { preconditionFailure("a call on keys must have a step") }
            return try await reply(to: step, call, body)
        case .compact: return Reply(answer: try await compact(call, body))
        case .grant: return Reply(answer: try await grant(call, body))
        case .keepAlive: return Reply(answer: try await keepAlive(call, [body])[0])
        case .timeToLive: return try await timeToLive(call, body)
        case .revoke: return Reply(answer: try await revoke(call, body))
        case .leases: return try await leases(call, body)
        case .authenticate: return Reply(answer: try await authenticate(call, body))
        case .members: return Reply(answer: try members(body))
        case .status: return Reply(answer: try await status(call, body))
        case .alarms: return Reply(answer: try await alarms(call, body))
        case .version: return Reply(answer: Self.versions)
        case .snapshot: throw EtcdError.noSnapshots
        case .lock: return Reply(answer: try await lock(call, body))
        case .unlock: return Reply(answer: try await unlock(call, body))
        case .campaign: return Reply(answer: try await campaign(call, body))
        case .proclaim: return Reply(answer: try await proclaim(call, body))
        case .leader: return try await leader(call, body)
        case .resign: return Reply(answer: try await resign(call, body))
        case .healthCheck: return Reply(answer: try await health.check(body))
        case .health, .ready, .live: preconditionFailure("a health check by HTTP has no message")
        case .watch, .observe, .healthWatch: preconditionFailure("a stream has no single reply")
        case nil: throw EtcdError.unimplemented("this method and path")
        }
    }

    /// Begins a response. Each partition has its own Raft term, so a constant takes the place of etcd's.
    func header(_ revision: Timestamp) -> Answer {
        let header = Answer().with(1, "cluster_id", integer: clusterID).with(2, "member_id", integer: options.node)
            .with(3, "revision", integer: revision.rawValue).with(4, "raft_term", integer: 1)
        return Answer().with(1, "header", message: header)
    }

    /// Begins a response that must neither fail nor wait for its revision, which needs all of the namespace's partitions.
    /// It has none if they do not respond in time.
    func promptHeader(of view: NamespaceView) async -> Answer {
        let (revisions, found) = AsyncStream.makeStream(of: Timestamp.self)
        let timeout = Task {
            try? await Task.sleep(for: .milliseconds(500))
            found.finish()
        }
        Task {
            if let present = try? await view.present() { found.yield(present.revision) }
            timeout.cancel()
        }
        return header(await revisions.first { _ in true } ?? .zero)
    }

    func checkOrigin(of call: Call) throws {
        guard options.namespace != nil, call.isFromBrowser else { return }
        throw EtcdError(.permissionDenied, "gala: a gateway without a login refuses requests with an Origin")
    }

    func checkNotRestoring() throws {
        guard gate.isOpen else {
            throw EtcdError(.unavailable, "gala: the node is starting, or waits for a restore or a migration")
        }
    }
}
