package import DomainCore

/// The cause of an email, which decides the quota that it counts against. No email can be created without one.
///
/// A cause that names no user is an exemption from the sender's quota, and its template must declare it.
package enum MailCause: Hashable, Sendable {
    /// A user caused the email, and its recipient did not ask for it. Beyond the user's quota, the email is delayed,
    /// and given up after a week. The quota is the user's even if they acted for an organization, whose approval only
    /// raises it.
    case account(UserID, for: OrganizationID? = nil)
    /// A user withdraws an earlier email with the same ``MailTracking``. The first ``MailStatus/cancellationsPerMail``
    /// cancellations of an email that has gone out are free.
    case cancellation(by: UserID, for: OrganizationID? = nil)
    /// The request has already counted the email, with `Quotas.reserveMail`.
    case reserved
    /// The recipient caused the email or signed up for it, or it is a warning to them.
    case recipient
    /// An admin or a support agent of the site.
    case staff
    /// Anybody who types the address. It counts against the daily limit of an unconfirmed address, even for a guest. A
    /// password reset does not.
    case visitor
    /// A payment by card, or a refund of one. No quota or daily limit withholds the email.
    case cardPayment
    /// A payment from the recipient's wallet, or a refund of one. Such money can go round for free, so the email counts
    /// against their own quota until their address is confirmed. Beyond that quota, it is dropped.
    case walletPayment

    /// Returns the cause of a receipt. The receipt for a free ticket does not count as a payment.
    package static func payment(of amount: Int64, byCard: Bool) -> MailCause {
        amount == 0 ? .recipient : byCard ? .cardPayment : .walletPayment
    }

    /// The account whose quota the email counts against, or nil if the cause is exempt.
    var payer: MailPayer? {
        switch self {
        case .account(let user, let organization), .cancellation(let user, let organization):
            MailPayer(user: user, organization: organization)
        case .reserved, .recipient, .staff, .visitor, .cardPayment, .walletPayment: nil
        }
    }

    var isCancellation: Bool { if case .cancellation = self { true } else { false } }

    var isPayment: Bool { self == .cardPayment || self == .walletPayment }
}

extension Notice {
    /// Returns the template with the causes that exempt it from the sender's quota. The notifier rejects all others.
    package func exempt(_ causes: MailCause...) -> Notice {
        var notice = self
        notice.exemptions = causes
        return notice
    }

    func allows(_ cause: MailCause) -> Bool { cause.payer != nil || exemptions.contains(cause) }
}

/// A programming error: an email would count against nobody's quota, and its template does not declare that.
struct UndeclaredExemption: Error, CustomStringConvertible {
    let notice: UInt64
    let cause: MailCause

    var description: String { "notification template \(notice) is not exempt from the quota for the cause \(cause)" }
}

/// The account that an email counts against, and the organization for which it acted.
struct MailPayer: Hashable, Sendable {
    let user: UserID
    let organization: OrganizationID?
}

extension RecordReader {
    mutating func payer(_ userField: Int, for organizationField: Int) throws(RecordError) -> MailPayer? {
        guard let user = try id(ifPresent: userField, as: UserID.self) else { return nil }
        return MailPayer(user: user, organization: try id(ifPresent: organizationField))
    }
}
