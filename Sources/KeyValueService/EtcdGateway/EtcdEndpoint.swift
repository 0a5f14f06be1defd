import HTTPTypes

/// The calls that the etcd gateway knows. The raw value is the label in metrics, also for gRPC.
enum EtcdEndpoint: String, CaseIterable {
    case range = "/v3/kv/range"
    case put = "/v3/kv/put"
    case deleteRange = "/v3/kv/deleterange"
    case transaction = "/v3/kv/txn"
    case compact = "/v3/kv/compaction"
    case grant = "/v3/lease/grant"
    case keepAlive = "/v3/lease/keepalive"
    case timeToLive = "/v3/lease/timetolive"
    case revoke = "/v3/lease/revoke"
    case leases = "/v3/lease/leases"
    case watch = "/v3/watch"
    case authenticate = "/v3/auth/authenticate"
    case members = "/v3/cluster/member/list"
    case status = "/v3/maintenance/status"
    case alarms = "/v3/maintenance/alarm"
    case snapshot = "/v3/maintenance/snapshot"
    case lock = "/v3/lock/lock"
    case unlock = "/v3/lock/unlock"
    case campaign = "/v3/election/campaign"
    case proclaim = "/v3/election/proclaim"
    case leader = "/v3/election/leader"
    case observe = "/v3/election/observe"
    case resign = "/v3/election/resign"
    case version = "/v3/version"
    case health = "/v3/health"
    case ready = "/v3/readyz"
    case live = "/v3/livez"
    case healthCheck = "/v3/health/check"
    case healthWatch = "/v3/health/watch"

    private static let byGetPath: [String: EtcdEndpoint] = [
        "/version": .version, "/health": .health, "/readyz": .ready, "/livez": .live,
    ]

    private static let byPath: [String: EtcdEndpoint] = {
        var paths: [String: EtcdEndpoint] = [:]
        for prefix in ["/v3", "/v3alpha", "/v3beta"] {
            for endpoint in allCases where !endpoint.isGet && endpoint != .healthCheck && endpoint != .healthWatch {
                let path = endpoint.rawValue.dropFirst("/v3".count)
                paths[prefix + path] = endpoint
                if [.timeToLive, .revoke, .leases].contains(endpoint) { paths[prefix + "/kv" + path] = endpoint }
            }
        }
        return paths
    }()

    private static let byMethod: [String: EtcdEndpoint] = [
        "/etcdserverpb.KV/Range": .range,
        "/etcdserverpb.KV/Put": .put,
        "/etcdserverpb.KV/DeleteRange": .deleteRange,
        "/etcdserverpb.KV/Txn": .transaction,
        "/etcdserverpb.KV/Compact": .compact,
        "/etcdserverpb.Lease/LeaseGrant": .grant,
        "/etcdserverpb.Lease/LeaseKeepAlive": .keepAlive,
        "/etcdserverpb.Lease/LeaseTimeToLive": .timeToLive,
        "/etcdserverpb.Lease/LeaseRevoke": .revoke,
        "/etcdserverpb.Lease/LeaseLeases": .leases,
        "/etcdserverpb.Watch/Watch": .watch,
        "/etcdserverpb.Auth/Authenticate": .authenticate,
        "/etcdserverpb.Cluster/MemberList": .members,
        "/etcdserverpb.Maintenance/Status": .status,
        "/etcdserverpb.Maintenance/Alarm": .alarms,
        "/etcdserverpb.Maintenance/Snapshot": .snapshot,
        "/v3lockpb.Lock/Lock": .lock,
        "/v3lockpb.Lock/Unlock": .unlock,
        "/v3electionpb.Election/Campaign": .campaign,
        "/v3electionpb.Election/Proclaim": .proclaim,
        "/v3electionpb.Election/Leader": .leader,
        "/v3electionpb.Election/Observe": .observe,
        "/v3electionpb.Election/Resign": .resign,
        "/grpc.health.v1.Health/Check": .healthCheck,
        "/grpc.health.v1.Health/Watch": .healthWatch,
    ]

    init?(grpcPath: String) {
        guard let endpoint = Self.byMethod[grpcPath] else { return nil }
        self = endpoint
    }

    init?(_ method: HTTPRequest.Method, path: String) {
        let endpoint: EtcdEndpoint? =
            switch method {
            case .get: Self.byGetPath[String(path.prefix { $0 != "?" })]
            case .post: Self.byPath[path]
            default: nil
            }
        guard let endpoint else { return nil }
        self = endpoint
    }

    var isGet: Bool { Self.byGetPath.values.contains(self) }

    /// Whether a JSON request is served by a ``JSONStream``.
    var isJSONStream: Bool { self == .watch || self == .observe }

    /// Whether a JSON request may never end by itself. It has only one renewal.
    var isLongLivedInJSON: Bool { isJSONStream || self == .lock || self == .campaign }

    /// Whether the response has any number of messages.
    var isStream: Bool { isJSONStream || self == .keepAlive || self == .healthWatch }

    /// Whether a large request waits for its namespace's credit. A campaign would keep that credit until it is elected.
    var carriesValues: Bool { self == .put || self == .transaction || self == .proclaim }
}
