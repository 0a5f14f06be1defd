import APIRequestHandling
import HTTPTypes
import KVService
import KVStore

/// A failure with its gRPC code. Clients match etcd's texts, so they are kept wherever etcd has the same failure.
struct EtcdError: Error, Hashable {
    enum Code: Int {
        case cancelled = 1
        /// Only for the rejections of the Election service, to which etcd gives no code of their own.
        case unknown
        case invalidArgument
        case deadlineExceeded, notFound
        case permissionDenied = 7
        case resourceExhausted
        case failedPrecondition
        case outOfRange = 11
        case unimplemented, `internal`, unavailable
        case unauthenticated = 16

        var status: HTTPResponse.Status {
            switch self {
            case .invalidArgument, .outOfRange: .badRequest
            case .cancelled: .requestTimeout
            case .deadlineExceeded: .gatewayTimeout
            case .notFound: .notFound
            case .permissionDenied: .forbidden
            case .resourceExhausted: .tooManyRequests
            case .failedPrecondition: .preconditionFailed
            case .unimplemented: .notImplemented
            case .unknown, .internal: .internalServerError
            case .unavailable: .serviceUnavailable
            case .unauthenticated: .unauthorized
            }
        }

        /// The status in metrics and logs, where an election's rejection must not look like a failure of the node.
        var countedStatus: HTTPResponse.Status { self == .unknown ? .conflict : status }
    }

    let code: Code
    let message: String

    init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }

    static let emptyKey = EtcdError(.invalidArgument, "etcdserver: key is not provided")
    static let keyNotFound = EtcdError(.invalidArgument, "etcdserver: key not found")
    static let valueProvided = EtcdError(.invalidArgument, "etcdserver: value is provided")
    static let leaseProvided = EtcdError(.invalidArgument, "etcdserver: lease is provided")
    static let tooManyOperations = EtcdError(.invalidArgument, "etcdserver: too many operations in txn request")
    static let duplicateKey = EtcdError(.invalidArgument, "etcdserver: duplicate key given in txn request")
    static let tooLarge = EtcdError(.invalidArgument, "etcdserver: request is too large")
    static let compacted = EtcdError(.outOfRange, "etcdserver: mvcc: required revision has been compacted")
    static let futureRevision = EtcdError(.outOfRange, "etcdserver: mvcc: required revision is a future revision")
    static let noSpace = EtcdError(.resourceExhausted, "etcdserver: mvcc: database space exceeded")
    static let tooManyRequests = EtcdError(.resourceExhausted, "etcdserver: too many requests")
    static let leaseNotFound = EtcdError(.notFound, "etcdserver: requested lease not found")
    static let sessionExpired = EtcdError(.notFound, "mutex: session is expired")
    static let notElected = EtcdError(.unknown, "election: not leader")
    static let nobodyElected = EtcdError(.unknown, "election: no leader")
    static let noLeaderKey = EtcdError(.unknown, #""leader" field must be provided"#)
    static let leaseTooLong = EtcdError(.outOfRange, "etcdserver: too large lease TTL")
    static let noUser = EtcdError(.invalidArgument, "etcdserver: user name is empty")
    static let wrongPassword = EtcdError(
        .invalidArgument,
        "etcdserver: authentication failed, invalid user ID or password"
    )
    static let noLogin = EtcdError(.failedPrecondition, "etcdserver: authentication is not enabled")
    static let invalidToken = EtcdError(.unauthenticated, "etcdserver: invalid auth token")
    static let permissionDenied = EtcdError(.permissionDenied, "etcdserver: permission denied")
    static let noLeader = EtcdError(.unavailable, "etcdserver: no leader")
    static let timedOut = EtcdError(.unavailable, "etcdserver: request timed out")
    static let stopped = EtcdError(.unavailable, "etcdserver: server stopped")
    static let noSnapshots = EtcdError(
        .unimplemented,
        """
        gala: etcd's snapshots are not implemented. Back up the cluster with galactl backup, or one namespace with \
        galactl kv export
        """
    )

    static func invalid(_ field: String, _ rule: String) -> EtcdError {
        EtcdError(.invalidArgument, "gala: \(field) \(rule)")
    }

    static func unimplemented(_ what: String) -> EtcdError {
        EtcdError(.unimplemented, "gala: \(what) is not implemented")
    }

    /// The same rejection as etcd's Election service reports it.
    var inElection: EtcdError { EtcdError(.unknown, message) }

    /// Go's client gives its watches up after "no leader" and after ResourceExhausted, and resumes them after any other
    /// Unavailable.
    func endingStream(requiresLeader: Bool) -> EtcdError {
        if self == .noLeader, !requiresLeader { return .timedOut }
        return code == .resourceExhausted
            ? EtcdError(.unavailable, "gala: the namespace or the node is overloaded") : self
    }

    /// The body of a failed call.
    var json: JSON {
        .object([("error", .string(message)), ("message", .string(message)), ("code", .int(code.rawValue))])
    }

    /// The last message of a failed stream.
    var streamed: JSON {
        let details = JSON.object([
            ("grpc_code", .int(code.rawValue)), ("http_code", .int(code.status.code)), ("message", .string(message)),
            ("http_status", .string(code.status.reasonPhrase)),
        ])
        return .object([("error", details)])
    }
}

extension EtcdError {
    init(_ error: any Error) {
        switch error {
        case let error as EtcdError: self = error
        case let error as ServiceError: self.init(rejection: error)
        case let error as TransactionError: self.init(store: error)
        case let error as KeyValueError: self.init(put: error)
        case is CompactedError: self = .compacted
        case is FutureRevisionError: self = .futureRevision
        case is CancellationError: self = .stopped
        default: self.init(.internal, "gala: \(error)")
        }
    }

    private init(rejection: ServiceError) {
        switch rejection.code {
        case .invalid: self = .invalid(rejection.field ?? "the request", rejection.detail)
        case .limitExceeded: self.init(.invalidArgument, "gala: \(rejection.detail)")
        case .outsidePrefix: self = .permissionDenied
        case .namespaceNotFound: self.init(.failedPrecondition, "gala: the namespace does not exist")
        case .namespaceWaiting: self.init(.unavailable, "gala: no lease is granted yet. \(rejection.detail)")
        case .quotaExceeded: self = .noSpace
        case .overloaded: self = .tooManyRequests
        case .cursorExpired: self = .compacted
        case .leaseNotFound: self = .leaseNotFound
        default: self.init(.internal, "gala: \(rejection.code.rawValue) \(rejection.detail)")
        }
    }

    private init(put error: KeyValueError) {
        switch error {
        case .invalid(let field, let rule): self = .invalid(field, rule)
        case .noLeader: self = .noLeader
        case .outcomeUnknown: self = .timedOut
        case .overloaded: self = .tooManyRequests
        case .diskFull: self = .noSpace
        case .stopping: self = .stopped
        case .conditionFailed, .wrongType, .snapshotTooOld, .unreadable: self.init(.internal, "gala: \(error)")
        }
    }

    private init(store error: TransactionError) {
        switch error {
        case .invalid(let error): self = .invalid(error.field, error.rule)
        case .snapshotTooOld: self = .compacted
        case .noLeader: self = .noLeader
        case .conflict, .unknown: self = .timedOut
        case .overloaded: self = .tooManyRequests
        case .diskFull: self = .noSpace
        case .stopping: self = .stopped
        case .refused, .unreadable, .timeIsLate: self.init(.internal, "gala: \(error)")
        }
    }
}
