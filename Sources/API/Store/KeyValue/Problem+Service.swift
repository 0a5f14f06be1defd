package import APIRequestHandling
import HTTPTypes
package import KVService
package import KVStore

extension ServiceError: ProblemConvertible {
    package var problem: Problem {
        switch code {
        case .invalid: return .invalid(parameter: field ?? "", detail)
        case .overloaded: return .overloaded(detail)
        case .tooMuchRead:
            var problem = Problem.invalid(
                pointer: "/reads",
                "must have at most \(ServiceLimits.readBytes) bytes of keys and values together"
            )
            problem.members = [("outcome", .string("refused"))]
            return problem
        default:
            let kind = ProblemKind(code)
            var problem = Problem(status: .init(code: kind.status), code: kind.code, title: kind.title)
            if !detail.isEmpty { problem.detail = detail }
            if code == .namespaceWaiting { problem.headers[.retryAfter] = "10" }
            if code == .idReused {
                problem.faults = [
                    .init(place: .pointer("/id"), code: "id-reused", detail: "was sent with another body")
                ]
            }
            if let key { problem.members = [("outcome", .string("refused"))] + JSON.lossyKey(key) }
            return problem
        }
    }
}

extension ProblemKind {
    init(_ code: ServiceError.Code) {
        func kind(_ status: Int, _ title: String) -> ProblemKind { ProblemKind(code.rawValue, status, title) }
        self =
            switch code {
            case .invalid, .tooMuchRead: .invalid
            case .overloaded: .overloaded
            case .outsidePrefix: kind(403, "The key or lock is outside the prefix.")
            case .namespaceNotFound: kind(404, "There is no such namespace.")
            case .namespaceExists: kind(409, "A namespace has this name.")
            case .namespaceWaiting: kind(503, "The namespace grants no leases or locks yet.")
            case .quotaExceeded: kind(409, "The namespace's quota is used up.")
            case .limitExceeded: kind(409, "A limit would be exceeded.")
            case .cursorExpired: kind(410, "The history after this position is not available.")
            case .leaseNotFound: kind(404, "There is no such lease.")
            case .lockHeld: kind(409, "Another lease holds the lock.")
            case .staleToken: kind(409, "The token does not hold the lock.")
            case .idReused: kind(422, "Another transaction has this id.")
            case .conflict: kind(409, "The transaction kept conflicting until its deadline.")
            case .checkFailed: kind(409, "A check failed.")
            case .boundReached: kind(409, "A counter would exceed its bounds.")
            case .wrongType: kind(409, "The operation does not match the value's type.")
            }
    }

    static func of(_ codes: ServiceError.Code...) -> [ProblemKind] { codes.map(ProblemKind.init) }
}

extension Problem {
    /// Maps an error of the store for the key-value routes.
    ///
    /// - Parameter location: The URL at which to check the outcome, if any.
    package init(_ error: TransactionError, location: String?) {
        self.init(KeyValueError(error), location: location ?? "/v1/kv")
    }
}
