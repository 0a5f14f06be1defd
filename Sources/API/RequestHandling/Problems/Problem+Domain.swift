package import DomainCore
import HTTPTypes
import Hummingbird
package import KVStore

extension Problem {
    /// Maps a domain error to a problem.
    package init(_ error: DomainError) {
        let status: HTTPResponse.Status =
            switch error.kind {
            case .invalid: .unprocessableContent
            case .unauthenticated: .unauthorized
            case .forbidden: .forbidden
            case .absent: .notFound
            case .conflict: .conflict
            case .stale: .preconditionFailed
            case .gone: .gone
            case .declined: .init(code: 402, reasonPhrase: "Payment Required")
            }
        self.init(
            status: status,
            code: error.code,
            title: Self.title(error),
            faults: error.faults.map { ValidationError(place: .pointer($0.pointer), code: $0.code, detail: $0.detail) }
        )
        if error.detail != title { detail = error.detail }
        if error.kind == .conflict, error.code == DomainError.illegalTransitionCode {
            members = [("possible", .array(error.possible.map(JSON.string)))]
        }
    }

    /// Maps a store error to a problem for a domain route, without exposing keys.
    ///
    /// A 4xx or 503 means that the request had no effect and never will. Only 504 leaves the outcome unknown.
    ///
    /// - Parameter location: The URL at which to check the request's outcome.
    package init(_ error: TransactionError, location: String) {
        self =
            switch error {
            case .unknown: Problem(KeyValueError.outcomeUnknown, location: location)
            case .noLeader: Problem(KeyValueError.noLeader, location: location)
            case .diskFull: Problem(KeyValueError.diskFull, location: location)
            case .stopping: Problem(KeyValueError.stopping, location: location)
            case .timeIsLate: .dateUnconfirmed
            case .overloaded: .overloaded("The store's queues are full.")
            case .conflict: .overloaded("Too many concurrent updates to the same data.")
            case .unreadable(let reason): Problem(KeyValueError.unreadable(reason), location: location)
            case .snapshotTooOld: Problem(KeyValueError.snapshotTooOld, location: location)
            case .invalid, .refused: .internalError
            }
    }
}

extension Problem {
    package static let dateUnconfirmed = Problem(
        status: .serviceUnavailable,
        code: "date-unconfirmed",
        title: "Payments wait until the server's date is confirmed.",
        detail: TransactionError.lateTimeAdvice,
        headers: [.retryAfter: "60"]
    )

    /// Returns the title for an error's code. Specifics belong in the detail.
    private static func title(_ error: DomainError) -> String {
        ProblemKind.byCode[error.code]?.title ?? title(error.kind)
    }

    private static func title(_ kind: DomainError.Kind) -> String {
        switch kind {
        case .invalid: invalid([]).title
        case .unauthenticated: unauthenticated.title
        case .forbidden: forbidden.title
        case .absent: notFound().title
        case .conflict: "The request conflicts with the current state."
        case .stale: preconditionFailed(nil).title
        case .gone: "The resource is no longer available."
        case .declined: "The payment was declined."
        }
    }
}

extension DomainError {
    fileprivate static let illegalTransitionCode = "illegal-transition"
}
