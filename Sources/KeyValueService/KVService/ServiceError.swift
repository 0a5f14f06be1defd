/// A rejection by the key-value service. The request changed nothing. Errors of the store are thrown as they are.
package struct ServiceError: Error, Hashable, Sendable {
    /// The raw values are the API's error codes, and are stored in the records of transactions.
    package enum Code: String, CaseIterable, Sendable {
        case invalid
        case outsidePrefix = "outside-prefix"
        case namespaceNotFound = "namespace-not-found"
        case namespaceExists = "namespace-exists"
        case namespaceWaiting = "namespace-waiting"
        case quotaExceeded = "quota-exceeded"
        case limitExceeded = "limit-exceeded"
        case overloaded
        case cursorExpired = "cursor-expired"
        case leaseNotFound = "lease-not-found"
        case lockHeld = "lock-held"
        case staleToken = "stale-token"
        case idReused = "id-reused"
        case conflict
        case checkFailed = "check-failed"
        case boundReached = "bound-reached"
        case wrongType = "wrong-type"
        case tooMuchRead = "too-much-read"
    }

    package let code: Code
    /// A sentence, or for `invalid` the rule that ``field`` violates.
    package let detail: String
    package var field: String?
    /// The caller's key that caused the rejection.
    package var key: [UInt8]?

    package init(_ code: Code, _ detail: String = "", key: [UInt8]? = nil) {
        self.code = code
        self.detail = detail
        self.key = key
    }

    static func invalid(_ field: String, _ rule: String) -> ServiceError {
        var error = ServiceError(.invalid, rule)
        error.field = field
        return error
    }

    static let leaseNotFound = ServiceError(.leaseNotFound, "It has ended, or is from before a restore or recovery.")
}
