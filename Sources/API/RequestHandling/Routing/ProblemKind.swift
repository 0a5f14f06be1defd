import DomainCore
import HTTPTypes

/// A documented kind of problem: its code, status and title. Each is declared once and listed by the routes that return
/// it.
///
/// A capability lists its own kinds in ``ProblemProvider/problems``, which supplies the title for a `DomainError`.
package struct ProblemKind: Hashable, Sendable {
    /// A stable identifier, such as `event-closed`.
    package let code: String
    package let status: Int
    /// A one-line summary, the same in every response with this code.
    package let title: String

    package init(_ code: String, _ status: Int, _ title: String) {
        self.code = code
        self.status = status
        self.title = title
    }
}

/// Problems that several capabilities share.
extension ProblemKind {
    package static let badSignature = ProblemKind(.badSignature)
    package static let balanceLimit = ProblemKind("balance-limit", 409, "An account's balance limit would be exceeded.")
    package static let capacityBelowSold = ProblemKind(
        "capacity-below-sold",
        409,
        "More places than that are sold, held or blocked."
    )
    package static let eventClosed = ProblemKind("event-closed", 409, "The event is closed.")
    package static let illegalTransition = ProblemKind(
        "illegal-transition",
        409,
        "This transition is not allowed from the current state."
    )
    package static let insufficientFunds = ProblemKind("insufficient-funds", 409, "There is not enough money.")
    package static let notPaid = ProblemKind("not-paid", 409, "Nothing was paid, or the payment has not succeeded.")
    package static let organizationHidden = ProblemKind("organization-hidden", 403, "The organization is hidden.")
    package static let organizationNotApproved = ProblemKind(
        "organization-not-approved",
        403,
        "No admin has approved the organization."
    )
    package static let ownRole = ProblemKind("own-role", 409, "Callers cannot revoke their own rights.")
    package static let paymentDeclined = ProblemKind("payment-declined", 402, "The payment was declined.")
    package static let refundTooLarge = ProblemKind("refund-too-large", 409, "The refund exceeds the remaining amount.")
    package static let tooManyUnsettled = ProblemKind(
        "too-many-unsettled",
        409,
        "Too many top-ups are pending at the payment gateway."
    )
    package static let unknownUser = ProblemKind("unknown-user", 404, "There is no such user.")
    package static let storageQuotaExceeded = ProblemKind(
        "storage-quota-exceeded",
        409,
        "The file does not fit into the account's quota."
    )
    package static let wrongPassword = ProblemKind("wrong-password", 403, "The current password is wrong.")
    package static let usernameTaken = ProblemKind("username-taken", 409, "The user name is taken.")

    package static let keyReused = ProblemKind(
        "idempotency-key-reused",
        422,
        "The idempotency key belongs to another request."
    )
    package static let inFlight = ProblemKind("request-in-flight", 409, "The request is still being processed.")

    static let shared = [
        badSignature, balanceLimit, capacityBelowSold, eventClosed, illegalTransition, insufficientFunds, notPaid,
        ownRole, paymentDeclined, refundTooLarge, storageQuotaExceeded, tooManyUnsettled, unknownUser,
        usernameTaken, wrongPassword, keyReused, inFlight, organizationNotApproved, organizationHidden,
        recentLoginNeeded, secondFactorNeeded, waitingPeriod,
    ]
}

extension DomainError {
    package func matches(_ kind: ProblemKind) -> Bool { code == kind.code }
}

extension Problem {
    package func matches(_ kind: ProblemKind) -> Bool { code == kind.code }
}
