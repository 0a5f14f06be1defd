package import DomainCore

/// Who caused a mail, which decides the quota that it counts against. No mail can be created without one.
///
/// A cause that names no user is an exemption from the sender's quota, and its template must declare it.
package enum MailCause: Hashable, Sendable {
    /// A user, and the recipient did not ask for it. Beyond the user's quota, it is delayed.
    case account(UserID, for: OrganizationID? = nil)
    /// A user withdraws an earlier mail with the same ``MailTracking``. It counts only if that one has not gone out.
    case cancellation(by: UserID, for: OrganizationID? = nil)
    /// A user whose request has already counted it, with `Quotas.reserveMail`.
    case reserved
    /// The recipient did it, or signed up for it.
    case recipient
    /// An admin or a support agent of the site.
    case staff
    /// Anybody who types the address. It counts against the address's limit even for a guest.
    case visitor
    /// A payment by card, or a refund of one. Never withheld.
    case cardPayment
    /// A payment from the recipient's wallet, or a refund of one. Such money can go round for free, so the mail counts
    /// against their own quota until their address is confirmed.
    case walletPayment

    /// The cause of a receipt. That of a free ticket is an ordinary mail.
    package static func payment(of amount: Int64, byCard: Bool) -> MailCause {
        amount == 0 ? .recipient : byCard ? .cardPayment : .walletPayment
    }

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

/// A programming error: a mail would count against nobody's quota, and its template does not declare that.
struct UndeclaredExemption: Error, CustomStringConvertible {
    let notice: UInt64
    let cause: MailCause

    var description: String { "notification template \(notice) is not exempt from the quota for the cause \(cause)" }
}

/// The account that a mail counts against, and the organization for which it acted.
struct MailPayer: Hashable, Sendable {
    let user: UserID
    let organization: OrganizationID?
}
