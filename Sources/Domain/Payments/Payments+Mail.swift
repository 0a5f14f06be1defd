package import DomainCore
import DomainEvents
package import DomainNotifications
package import KVStore

extension PaymentsCapability: NoticeOriginProvider {
    /// Finds the organization that a notification about a payment or a refund comes from: that of the events which fund
    /// the refund, or else that of the purchase.
    package static func origin(
        of subject: NoticeSubject,
        for user: UserID,
        _ snapshot: Snapshot
    ) async throws -> NoticeOrigin? {
        let purpose: Payment.Purpose?
        switch subject.type {
        case "payment": purpose = try await snapshot.payment(PaymentID(subject.id), of: user)?.record.purpose
        case "refund":
            let refund = try await snapshot.refund(RefundID(subject.id), of: user)?.record
            let events = refund?.shares.compactMap(\.event) ?? []
            guard events.isEmpty else { return try await snapshot.noticeOrigin(of: events) }
            purpose = refund?.purpose
        default: return nil
        }
        return purpose.map { .sameAs(NoticeSubject($0.kind.name, $0.id)) }
    }
}

extension PaymentsCapability: MailDecorator {
    /// Adds the names of the causes or of the event to an email about a refund.
    package static func decorate(_ content: inout MailContent, for mail: MailContext) async throws {
        guard mail.subject.type == "refund", let user = mail.user,
            let refund = try await mail.snapshot.refund(RefundID(mail.subject.id), of: user)?.record
        else { return }
        let ids = Set(refund.shares.compactMap(\.event)).filter { mail.part?.events.contains($0) ?? true }.sorted()
        if ids.isEmpty { return }
        let names = try await mail.snapshot.events(ids).compactMap { $0?.details.name }.map(DirectionalText.isolated)
        let label = mail.language.choose(
            en: "Your payment was for:",
            de: "Ihre Zahlung war für:",
            es: "Su pago era para:",
            fr: "Votre paiement concernait :"
        )
        content.paragraphs.insert("\(label) \(names.joined(separator: ", "))", at: 0)
    }
}
