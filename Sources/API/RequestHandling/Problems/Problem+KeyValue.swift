import HTTPTypes
import Hummingbird
package import KVStore

extension Problem {
    /// Maps a key-value error to a problem.
    ///
    /// A 4xx or 503 means that the request had no effect and never will. Only 504 leaves the outcome unknown.
    ///
    /// - Parameter location: The URL at which to check the request's outcome.
    package init(_ error: KeyValueError, location: String) {
        self =
            switch error {
            case .invalid(let field, let rule): .invalid(parameter: field, rule)
            case .conditionFailed(let current): .preconditionFailed(current)
            case .wrongType:
                Problem(
                    status: .conflict,
                    code: "wrong-type",
                    title: "The operation does not match the value's type.",
                    detail: "The key holds a counter, which cannot be overwritten with bytes.",
                    members: [("outcome", .string("refused"))]
                )
            case .snapshotTooOld:
                Problem(
                    status: .gone,
                    code: "snapshot-too-old",
                    title: "The requested timestamp is older than the retained history."
                )
            case .noLeader:
                Problem(
                    status: .serviceUnavailable,
                    code: "no-leader",
                    title: "The partition has no leader; try again shortly.",
                    headers: [.retryAfter: "1"]
                )
            case .overloaded: .overloaded("The store's queues are full.")
            case .diskFull:
                Problem(
                    status: .serviceUnavailable,
                    code: "disk-full",
                    title: "The disks are full.",
                    detail: "If the request deletes or overwrites large values, send it in smaller batches.",
                    headers: [.retryAfter: "30"]
                )
            case .stopping:
                Problem(
                    status: .serviceUnavailable,
                    code: "stopping",
                    title: "This node is shutting down; try another node.",
                    headers: [.retryAfter: "0", .connection: "close"]
                )
            case .unreadable(let reason):
                Problem(
                    status: .internalServerError,
                    code: "unreadable",
                    title: "This server version cannot read the stored value.",
                    detail: reason
                )
            case .outcomeUnknown:
                Problem(
                    status: .gatewayTimeout,
                    code: "outcome-unknown",
                    title: "The outcome of the request is unknown.",
                    detail: "It may have taken effect, or may do so later. Check before retrying.",
                    members: [("outcome", .string("unknown"))],
                    headers: [.location: location]
                )
            }
    }

    /// A precondition failed. `current` is the resource's version, or nil if it is absent or unknown.
    package static func preconditionFailed(_ current: KeyVersion?) -> Problem {
        Problem(
            status: .preconditionFailed,
            code: "precondition-failed",
            title: "A precondition of the request failed.",
            headers: current.map { [.eTag: EntityTag($0).text] } ?? [:]
        )
    }
}
