/// The reason a service rejected a request. The transaction that threw it has no effect, but a declined card payment
/// stays on record. A method that commits several times keeps its earlier commits, as `GuestList.change` does.
///
/// Services also pass on ``TransactionError`` from the store, whose `unknown` case means that the outcome is not known.
public struct DomainError: Error, Hashable, Sendable {
    /// The class of error, which determines how a caller should react regardless of the code.
    public enum Kind: Hashable, Sendable {
        /// The request is invalid. Retrying will not help.
        case invalid
        /// The caller is not authenticated.
        case unauthenticated
        /// The caller lacks permission.
        case forbidden
        /// The entity does not exist, or is hidden from the caller.
        case absent
        /// The request conflicts with the current state.
        case conflict
        /// The caller's version of the entity is out of date.
        case stale
        /// The entity existed but has expired or ended.
        case gone
        /// A payment was declined.
        case declined
    }

    public let kind: Kind
    /// A stable, machine-readable code, such as `username-taken`.
    public let code: String
    /// A human-readable sentence.
    public let detail: String
    /// The invalid parts of the request, if known.
    public let faults: [Fault]
    /// The allowed alternatives, if there is a fixed set, such as the legal next states.
    public let possible: [String]

    /// A validation error in one part of a request.
    public struct Fault: Hashable, Sendable {
        /// The location in the request body, as a JSON pointer (RFC 6901).
        public let pointer: String
        /// A stable, machine-readable code, such as `too-long`.
        public let code: String
        /// A human-readable explanation.
        public let detail: String

        public init(_ pointer: String, _ code: String, _ detail: String) {
            self.pointer = pointer
            self.code = code
            self.detail = detail
        }
    }

    public init(_ kind: Kind, _ code: String, _ detail: String, faults: [Fault] = [], possible: [String] = []) {
        self.kind = kind
        self.code = code
        self.detail = detail
        self.faults = faults
        self.possible = possible
    }
}

extension DomainError {
    /// Returns an `invalid` error with the given validation errors.
    public static func invalid(_ faults: [Fault]) -> DomainError {
        DomainError(.invalid, "invalid", "The request contains invalid values.", faults: faults)
    }

    /// Returns an `invalid` error with one validation error.
    public static func invalid(_ pointer: String, _ code: String, _ detail: String) -> DomainError {
        invalid([Fault(pointer, code, detail)])
    }

    /// The entity does not exist, or is hidden from the caller.
    public static let notFound = DomainError(.absent, "not-found", "There is nothing here.")

    /// The caller lacks permission.
    public static let forbidden = DomainError(.forbidden, "forbidden", "The caller may not do this.")

    /// The entity's version differs from the expected one.
    public static let stale = DomainError(
        .stale,
        "precondition-failed",
        "The resource has changed. Fetch it again, then retry."
    )

    /// Returns the error for a state transition that is not allowed.
    public static func illegalTransition(from state: String, possible: [String]) -> DomainError {
        DomainError(
            .conflict,
            "illegal-transition",
            "This action is not allowed while the status is \(state).",
            possible: possible
        )
    }
}
