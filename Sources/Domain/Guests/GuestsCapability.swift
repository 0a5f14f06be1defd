import DomainAccounts
package import DomainCore
package import DomainNotifications
import DomainPayments
import DomainTickets
package import KVStore

/// Giving and buying with a name and an email address, without an account.
///
/// A *guest user* stands for one email address. It has a `User` record, so donations, tickets and emails treat it like
/// any other user, but it has no login and no wallet. ``GuestVisits`` issues a signed `GuestPass` in place of a
/// session. What the pass opens depends on what its holder has proved:
///
///     the holder has               the pass opens
///     typed the address            only what this visit creates
///     opened a link in an email    one gift, reservation or ticket, and what belongs to it (GuestOrigin)
///     used a sign-in link          all records of the address
///
/// Typing an address proves nothing, so a visit must not reveal whether the address has been used before. An account
/// that confirms the address gets access to the guest user's records. If that account changes its address, the guest
/// user's emails follow it, and all passes and links end. If a charity corrects the address, they end for its shares.
///
/// A pass is not stored, and lasts for a day. The links are added to an email when it is sent. A sign-in link works
/// once, within an hour. A link to one record does not expire, and issues a new pass each time. An ``UnusedGuestCheck``
/// job deletes a guest user who still has no records a week after the address was last typed.
package enum GuestsCapability: NotificationProvider {
    package static func register(in registry: inout ServiceRegistry) {
        let visits = GuestVisits(
            services: registry.services,
            settings: registry[NotificationSettings.self],
            secrets: registry[(any SecretMaker).self],
            bounces: registry[Notifications.self].bounces
        )
        registry.add(
            visits,
            jobHandlers: [UnusedGuestCheck.handler(visits.secrets), RefundLiabilities.writeOffHandler]
        )
    }

    package static func verificationRules() -> [any VerificationRule] { [GuestRule(), RefundLiabilities.rule] }

    package static let requestSubjects = [RefundLiabilities.requestSubject]

    package static let templates = [Notices.guestSignIn, Notices.confirmTickets, Notices.refundOwed]

    package static func notificationHandlers(_ notifier: Notifier) -> [JobHandler] {
        [GuestSignInRequested.handler(notifier), FreePlacesHeld.handler(notifier)]
    }

    package static func mailContent(for mail: MailContext) async throws -> MailContent? {
        var content = MailContent()
        if mail.notice.rawValue == Notices.guestSignIn.rawValue, let user = mail.user {
            content.arguments["link"] = mail.tokens.sign(GuestVisits.signInPurpose, [user.rawValue, mail.subject.id])
                .map { "\(mail.settings.siteURL)/guest/sign-in?token=\($0)" }
        } else if mail.notice.rawValue == Notices.confirmTickets.rawValue {
            content.arguments["link"] = try await mail.guestLink()
        }
        return content
    }
}

extension GuestsCapability: MailDecorator {
    package static func decorate(_ content: inout MailContent, for mail: MailContext) async throws {
        guard mail.user?.isGuest == true, !mail.isRedirected,
            ![Notices.guestSignIn.rawValue, Notices.confirmTickets.rawValue].contains(mail.notice.rawValue)
        else { return }
        let words = Notices.guestLinkIntroductions(to: GuestObject(mail.subject)?.kind, in: mail.language)
        let link = try await mail.guestLink()
        if let link, let label = TicketMail.paymentLabel(in: mail) {
            content.paragraphs.insert("\(label)\n\(link)", at: 0)
        } else if let link {
            // The first link is the email's button, which must not be the event's public page.
            let index = content.paragraphs.firstIndex { $0.contains("\n\(mail.settings.siteURL)/events/") }
            content.paragraphs.insert("\(words.one)\n\(link)", at: index ?? content.paragraphs.endIndex)
        }
        let overview = try await mail.isToClaimedGuest() ? "/me" : "/guest"
        content.paragraphs.append("\(words.all)\n\(mail.settings.siteURL)\(overview)")
    }
}

extension GuestsCapability: GuestLanguageProvider {
    package static func language(
        of subject: NoticeSubject,
        guest: UserID,
        _ snapshot: Snapshot
    ) async throws -> Language? {
        guard let object = GuestObject(subject) else { return nil }
        return try await snapshot.origin(of: object, guest: guest)?.mark?.language.flatMap(Language.init(rawValue:))
    }
}
