import APIPageFramework
import APISiteServices

/// The parts of the settings page about confirmed addresses and the second factor.
struct SecurityView: Sendable {
    struct Address: Sendable {
        let text: String
        let isConfirmed: Bool
    }

    /// Nil if this site cannot confirm email addresses. ``phone`` is nil if it cannot confirm phone numbers, or the
    /// user has none.
    let email: Address?
    let phone: Address?
    /// Whether the phone number has replied STOP to a text message.
    let hasStoppedTexts: Bool
    /// Whether a recovery of the account has ended the phone number.
    let hasPhoneEnded: Bool
    let showsAddresses: Bool
    let wasSent: Bool
    /// The time until which password resets go to a former address.
    let resetsUntil: String?
    let hasSecondFactor: Bool
    /// Whether the user's admin role depends on a second factor. It stays true once they have one.
    let needsSecondFactor: Bool

    init(
        _ user: User,
        _ preferences: Inbox.Preferences,
        _ call: PageCall,
        _ accounts: Accounts,
        _ platform: Platform
    ) async throws {
        async let factor = accounts.secondFactor(of: user.id, in: nil)
        async let former = accounts.resetEntry(of: user.id)
        let chosen = preferences.chosen
        let hasMail = platform.notifications.hasMail
        let hasSMS = platform.notifications.phones.isAvailable
        email = hasMail ? Address(text: user.profile.email, isConfirmed: user.isEmailConfirmed) : nil
        phone = hasSMS ? chosen.phone.map { Address(text: $0, isConfirmed: preferences.isPhoneConfirmed) } : nil
        hasStoppedTexts = phone != nil && chosen.hasStoppedTexts
        hasPhoneEnded = phone != nil && preferences.hasPhoneEnded
        showsAddresses = email != nil || phone != nil
        wasSent = call.query["sent"] != nil
        let today = TimeText.parts(platform.services.now)
        resetsUntil = try await former.map { TimeText.parts($0.expiresAt).day(now: today) }
        hasSecondFactor = try await factor.isActive
        needsSecondFactor = try await factor.isRequired
    }
}
