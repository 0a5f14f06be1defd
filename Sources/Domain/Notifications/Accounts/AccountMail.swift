import DomainAccounts
package import DomainCore
import KVStore

/// Adds links and codes to a notification when it is sent. They are not stored with it, so the inbox cannot show them.
extension DeliveryService {
    /// Renders a notification for a delivery. Returns nil for a phone code whose record has been deleted. It does not
    /// check whether the code has expired.
    func text(
        of notification: Notification,
        _ notice: Notice,
        in language: Language,
        _ snapshot: Snapshot
    ) async throws -> NoticeText? {
        var notification = notification
        if notice.isPhoneCode {
            guard let code = try await snapshot.record(PhoneCode.self, at: PhoneCode.key(of: notification.user))
            else { return nil }
            notification.facts.append(NoticeArgument("code", .text(code.record.digits)))
        }
        return try await templates.text(of: notification, notice, in: language, snapshot)
    }

    /// Returns the secret arguments of an email about an account.
    func links(of notification: Notification, _ notice: Notice, in language: Language) -> [String: String] {
        guard let link = link(notification, notice) else { return [:] }
        var links = ["link": settings.siteURL + link]
        if notice.rawValue == Notices.welcome.rawValue {
            let text = NoticeText(Notices.confirmEmail, notification.facts, in: language, links: links)
            links["confirmation"] = "\n\n" + text.mailText
        }
        return links
    }

    private func link(_ notification: Notification, _ notice: Notice) -> String? {
        guard settings.hasMail else { return nil }
        let tokens = LinkTokens(settings.linkKeys, secrets)
        if notice.rawValue == Notices.passwordReset.rawValue {
            return "/password-reset#token=" + tokens.reset(notification.subject.id)
        }
        guard let address = notification.recipient.map(FoldedAddress.init) else { return nil }
        switch notice.rawValue {
        case Notices.welcome.rawValue, Notices.confirmEmail.rawValue:
            let expiry = notification.createdAt.advanced(by: AccountLinks.confirmationLifetime).milliseconds
            return "/confirm-email?token=" + tokens.token(for: .confirmation, notification.user, expiry, to: address)
        case Notices.emailChanged.rawValue:
            let change = notification.subject.id
            return "/restore-email?token=" + tokens.token(for: .undo, notification.user, change, to: address)
        default: return nil
        }
    }
}

extension NotificationsCapability {
    /// Links the warnings about members to the team's page.
    package static func mailContent(for mail: MailContext) -> MailContent? {
        var content = MailContent()
        let warnings = [Notices.managerAdded, Notices.ownerAdded, Notices.ownerRemoved]
        guard warnings.contains(where: { $0.rawValue == mail.notice.rawValue }) else { return content }
        let label = mail.language.choose(
            en: "Review the team:",
            de: "Team prüfen:",
            es: "Revisar el equipo:",
            fr: "Vérifier l'équipe :"
        )
        content.paragraphs = ["\(label)\n\(mail.settings.siteURL)/organizations/\(mail.subject.id)/team"]
        return content
    }
}

extension TemplateCatalog {
    /// Returns whether a `Message-ID`, without angle brackets, is that of an email to a user about their account.
    package func isAccountMail(_ messageID: String, in view: some RecordView) async throws -> Bool {
        guard let number = UInt64(messageID.prefix { $0 != "@" }),
            let delivery = try await view.delivery(DeliveryID(number))
        else { return false }
        return all.contains { $0.name == delivery.kind && $0.topic == .account }
    }
}
