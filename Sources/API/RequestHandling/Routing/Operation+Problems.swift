import HTTPTypes
import KVStore

/// Problems that a route's declaration implies.
extension ProblemKind {
    package init(_ problem: Problem) { self.init(problem.code, problem.status.code, problem.title) }

    package static let invalid = ProblemKind(.invalid([]))
    package static let malformed = ProblemKind(.malformed(""))
    static let malformedJSON = ProblemKind(.malformedJSON(""))
    static let bodyTooLarge = ProblemKind(.bodyTooLarge(limitBytes: 0))
    static let requestTimeout = ProblemKind(.requestTimeout)
    package static let mediaType = ProblemKind(.unsupportedMediaType(expected: ""))
    static let keyMissing = ProblemKind(IdempotencyKey.missing)
    package static let unauthenticated = ProblemKind(.unauthenticated)
    package static let forbidden = ProblemKind(.forbidden)
    package static let noSession = ProblemKind(.noSession)
    package static let notFound = ProblemKind(.notFound())
    package static let rateLimited = ProblemKind(.rateLimited(retryAfterSeconds: 1))
    static let versionMissing = ProblemKind(.preconditionRequired)
    package static let versionStale = ProblemKind(.preconditionFailed(nil))
    package static let internalError = ProblemKind(.internalError)
    package static let unreadable = ProblemKind(Problem(KeyValueError.unreadable(""), location: ""))
    package static let snapshotTooOld = ProblemKind(Problem(KeyValueError.snapshotTooOld, location: ""))
    package static let overloaded = ProblemKind(.overloaded(""))
    package static let noLeader = ProblemKind(Problem(KeyValueError.noLeader, location: ""))
    package static let diskFull = ProblemKind(Problem(KeyValueError.diskFull, location: ""))
    package static let stopping = ProblemKind(Problem(KeyValueError.stopping, location: ""))
    package static let dateUnconfirmed = ProblemKind(.dateUnconfirmed)
    package static let outcomeUnknown = ProblemKind(Problem(KeyValueError.outcomeUnknown, location: ""))
}

extension Operation {
    /// The routes that write none of the site's records.
    private static let storePaths = ["/v1/kv", "/v1/namespaces", "/v1/cluster", "/v1/backup", "/v1/restore"]

    /// All problems that the operation can return, sorted by status and code.
    package var allProblems: [ProblemKind] {
        // Any request can have a malformed head.
        var kinds = Set(problems + ofCaller + ofRequest + [.malformed, .internalError])
        if access != .nobody, !path.hasPrefix("/v1/kv"), !path.hasPrefix("/v1/namespaces") {
            // The services decide which of their operations depend on the caller's login.
            kinds.formUnion([.recentLoginNeeded, .secondFactorNeeded])
        }
        if access == .admins, !isRead, AdminWriteException.all[Endpoint(method: method, path: routerPath)] != .exempt {
            kinds.insert(.recentLoginNeeded)
        }
        if usesStore {
            kinds.formUnion([.unreadable, .overloaded, .noLeader, .stopping, .diskFull])
            if !isRead { kinds.insert(.outcomeUnknown) }
            // The records that a service writes decide whether its operation depends on the date.
            if !isRead, !Self.storePaths.contains(where: { path.hasPrefix($0) }) { kinds.insert(.dateUnconfirmed) }
        }
        return kinds.sorted { ($0.status, $0.code) < ($1.status, $1.code) }
    }

    private var ofCaller: [ProblemKind] {
        let byAddress: [ProblemKind] = if case .addresses = rate { [.rateLimited] } else { [] }
        switch access {
        case .nobody: return byAddress
        // An isolated node cannot determine whether a token was revoked.
        case .sessions: return [.unauthenticated, .rateLimited, .overloaded, .diskFull, .forbidden, .noSession]
        case .optional, .users, .admins: return [.unauthenticated, .rateLimited, .overloaded, .diskFull, .forbidden]
        }
    }

    private var ofRequest: [ProblemKind] {
        var kinds: [ProblemKind] = []
        if !pathNames.isEmpty { kinds.append(.notFound) }
        if hasVersion { kinds += [.versionMissing, .versionStale, .invalid] }
        if acceptsTimestamp { kinds += [.snapshotTooOld] }
        // A route that uses the store validates `?at=`, or refuses it.
        if usesStore || isPage || acceptsTimestamp || !query.isEmpty || isFeed { kinds += [.invalid] }
        if body != nil || !isRead && method != .delete {
            kinds += [.bodyTooLarge, .mediaType, .invalid, .overloaded, .requestTimeout]
            let takesJSON = body.map { ([$0] + $0.alternatives).contains { $0.mediaType == "application/json" } }
            if takesJSON ?? true { kinds.append(.malformedJSON) }
        }
        if key != .none { kinds += [.keyMissing, .keyReused, .inFlight] }
        return kinds
    }
}
