internal import HTTPTypes

/// The calls that are implemented. The raw value is the label in metrics, also for gRPC.
enum GatewayEndpoint: String, CaseIterable {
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

    private static let byMethod: [String: GatewayEndpoint] = [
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
    ]

    init?(grpcPath: String) {
        guard let endpoint = Self.byMethod[grpcPath] else { return nil }
        self = endpoint
    }

    init?(_ method: HTTPRequest.Method, path: String) {
        if method == .get, path == "/version" {
            self = .version
        } else {
            guard method == .post, let endpoint = Self.byPath[path] else { return nil }
            self = endpoint
        }
    }

    /// Whether both sides send any number of messages.
    var isStream: Bool { self == .watch || self == .keepAlive }
}
