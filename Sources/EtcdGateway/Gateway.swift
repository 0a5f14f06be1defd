package import APICore
package import APIKit
internal import APIStore
internal import DomainAPIKeys
internal import HTTPTypes
internal import KVService
internal import KVStore
internal import NIOCore

/// Translates a subset of etcd's v3 JSON gateway to the key-value service. It stores nothing of its own.
///
/// A revision is a timestamp, a lease is the service's lease, and a token is an API key, so every node can serve every
/// request.
package final class Gateway: Sendable {
    /// The head of a request, as far as it matters.
    struct Call: Sendable {
        /// Nil for any that is not implemented.
        let endpoint: GatewayEndpoint?
        let token: String?
        let isFromBrowser: Bool
        let address: String
    }

    enum Response {
        case message(JSON)
        case failure(EtcdError)
        case watch(WatchStream)
    }

    /// The release of etcd whose behaviour is followed. Clients choose their paths by it.
    private static let version = "3.4.0"
    /// At any depth of a transaction, because checking it for duplicate keys takes quadratic time.
    private static let maxSteps = 1_000

    let options: GatewayOptions
    let service: NamespaceService
    let authentication: Authentication
    /// Applications have a memory budget of their own, so that their slow clients cannot use up the site's.
    let budget = MemoryBudget(limitBytes: 128 << 20)
    private let gate: RestoreGate
    private let identity: [(name: String, value: JSON)]
    private let turns = KeyTurns()

    package init(_ options: GatewayOptions, platform: any CorePlatform, authentication: Authentication) {
        (self.options, self.authentication) = (options, authentication)
        (service, gate) = (platform.namespaces, platform.restoreGate)
        // FNV-1a.
        let cluster = options.cluster.utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        identity = [("cluster_id", .string(String(cluster >> 1))), ("member_id", .string(String(options.node)))]
    }

    func respond(to call: Call, _ body: ByteBuffer, _ holding: Holding) async -> Response {
        do {
            if options.namespace != nil, call.isFromBrowser {
                throw EtcdError(.permissionDenied, "gala: a gateway without a login refuses requests with an Origin")
            }
            guard let endpoint = call.endpoint else { throw EtcdError.unimplemented("this method and path") }
            if endpoint == .watch { return .watch(try await watch(call, body)) }
            return .message(try await answer(endpoint, call, body, holding))
        } catch {
            return .failure(EtcdError(error))
        }
    }

    private func answer(
        _ endpoint: GatewayEndpoint,
        _ call: Call,
        _ body: ByteBuffer,
        _ holding: Holding
    ) async throws -> JSON {
        func step(_ read: (inout Message) throws -> Step) async throws -> JSON {
            try await run(Message.read(body, read), call, bytes: body.readableBytes, holding).json
        }
        switch endpoint {
        case .range: return try await step { .range(try RangeRequest(&$0)) }
        case .put: return try await step { .put(try PutRequest(&$0)) }
        case .deleteRange: return try await step { .delete(try DeleteRequest(&$0)) }
        case .transaction: return try await step { .conditional(try Conditional(&$0)) }
        case .grant: return try await grant(call, body).json
        case .keepAlive: return try await keepAlive(call, body).streamed
        case .timeToLive: return try await timeToLive(call, body).json
        case .revoke: return try await revoke(call, body).json
        case .leases: return try await leases(call, body).json
        case .authenticate: return try await authenticate(call, body).json
        case .members:
            try Message.read(body) { _ in }
            return header(.zero).with("members", list: members).json
        case .status:
            try Message.read(body) { _ in }
            _ = try await open(call, for: [])
            return header(try await present()).with("version", .string(Self.version)).json
        case .version: return .object([("etcdserver", .string(Self.version)), ("etcdcluster", .string(Self.version))])
        case .watch: preconditionFailure("a watch is a stream")
        }
    }

    private func run(_ step: Step, _ call: Call, bytes: Int, _ holding: Holding) async throws -> Answer {
        guard step.size <= Self.maxSteps else { throw EtcdError.tooManyOperations }
        try step.validate()
        let view = try await open(call, for: (step.reads ? [.read] : []) + (step.writes ? [.write] : [])).view
        guard let key = step.firstWrittenKey else { return try await run(step, in: view, bytes: bytes, holding) }
        return try await turns.take(key, of: view.namespace.id) { try await run(step, in: view, bytes: bytes, holding) }
    }

    private func run(_ step: Step, in view: NamespaceView, bytes: Int, _ holding: Holding) async throws -> Answer {
        if case .put(let put) = step, put.lease == nil, !put.keepsValue, !put.keepsLease, !put.returnsPrevious {
            return header(try await view.put(put.value, at: put.key))
        }
        let (result, revision) = try await view.transact(bytes: bytes + 256 * step.size) { transaction in
            try await Evaluation(transaction: transaction, holding: holding).run(step)
        }
        return result.answer(header: header(revision), revision: revision)
    }

    /// Gala's nodes do not speak etcd's protocol with each other, so they have no `peerURLs`.
    private var members: [JSON] {
        options.urls.sorted { $0.key < $1.key }.map { node, url in
            Answer().with("ID", integer: node).with("name", .string("\(options.cluster)-\(node)"))
                .with("peerURLs", .array([])).with("clientURLs", list: [.string(url)]).json
        }
    }

    /// Begins a response. Each partition has its own Raft term, so a constant takes the place of etcd's.
    func header(_ revision: Timestamp) -> Answer {
        var members = identity
        if revision > .zero { members.append(("revision", .string(revision.description))) }
        members.append(("raft_term", .string("1")))
        return Answer().with("header", .object(members))
    }

    func present() async throws -> Timestamp { try await service.database.snapshot().timestamp }

    func checkNotRestoring() throws {
        guard gate.isOpen else { throw EtcdError(.unavailable, "gala: the node is starting, or waits for a restore") }
    }
}

/// The calls that are implemented. The raw value is the label in metrics.
enum GatewayEndpoint: String, CaseIterable {
    case range = "/v3/kv/range"
    case put = "/v3/kv/put"
    case deleteRange = "/v3/kv/deleterange"
    case transaction = "/v3/kv/txn"
    case grant = "/v3/lease/grant"
    case keepAlive = "/v3/lease/keepalive"
    case timeToLive = "/v3/lease/timetolive"
    case revoke = "/v3/lease/revoke"
    case leases = "/v3/lease/leases"
    case watch = "/v3/watch"
    case authenticate = "/v3/auth/authenticate"
    case members = "/v3/cluster/member/list"
    case status = "/v3/maintenance/status"
    case version = "/v3/version"

    private static let byPath: [String: GatewayEndpoint] = {
        var paths: [String: GatewayEndpoint] = [:]
        for prefix in ["/v3", "/v3alpha", "/v3beta"] {
            for endpoint in allCases where endpoint != .version {
                let path = endpoint.rawValue.dropFirst("/v3".count)
                paths[prefix + path] = endpoint
                if [.timeToLive, .revoke, .leases].contains(endpoint) { paths[prefix + "/kv" + path] = endpoint }
            }
        }
        return paths
    }()

    init?(_ method: HTTPRequest.Method, path: String) {
        if method == .get, path == "/version" {
            self = .version
        } else {
            guard method == .post, let endpoint = Self.byPath[path] else { return nil }
            self = endpoint
        }
    }

    /// A stream reports errors in another form.
    var isStream: Bool { self == .watch || self == .keepAlive }
}
