/// The reason why the mail server has not taken an email yet.
///
/// Only its text is stored, and a `CallResult` has nothing else. So the transport begins the text with the stage of the
/// dialogue where that matters.
package struct MailDeferral: Sendable {
    /// Precedes a 4xx reply to `RCPT TO`.
    package static let recipientPrefix = "the mail server defers the recipient: "
    package static let loginPrefix = "the mail server refuses the login: "
    package static let tokenPrefix = "the OAuth server refuses an access token: "
    /// The whole reason of an email that got no connection in time.
    package static let congestion = "too many other calls took too long"

    private let reason: String

    package init(_ reason: String) { self.reason = reason }

    /// The reply's code and enhanced status, such as `550 5.7.1`, or nil if the server did not reply.
    package var replyCode: String? {
        let pattern = #/(?:^|: )([45][0-9]{2})(?:[ -]([45]\.[0-9]{1,3}\.[0-9]{1,3}))?(?: |-|$)/#
        guard let match = reason.firstMatch(of: pattern) else { return nil }
        return match.2.map { "\(match.1) \($0)" } ?? String(match.1)
    }

    package var isAboutLogin: Bool { reason.hasPrefix(Self.loginPrefix) || reason.hasPrefix(Self.tokenPrefix) }

    package var party: FailureParty {
        if reason == Self.congestion { return .throttle }
        guard let code = replyCode else { return isAboutLogin ? .account : .outage }
        let text = RejectionText(reason)
        if text.has(Self.quotaPhrases) || text.isAboutSendersMailbox { return .account }
        // Before throttling, because a mailbox can have a rate limit of its own.
        if code.contains(" 4.2.") || text.has(Self.greylistPhrases) { return .recipient }
        if text.has(Self.throttlePhrases) || text.has(status: "4.4.5") { return .throttle }
        if code.hasPrefix("5") || text.has(MailRejection.refusalPhrases) { return .account }
        if code.hasPrefix("454") { return .throttle }
        let isAboutServer = code.hasPrefix("421") || code.contains(" 4.3.")
        if reason.hasPrefix(Self.recipientPrefix), !isAboutServer { return .recipient }
        return code.contains(" 4.7.") ? .throttle : .outage
    }

    /// Slowing down does not help against a limit for the day.
    private static let quotaPhrases = ["daily", "sending quota"]
    private static let greylistPhrases = ["greylisted", "greylisting"]
    private static let throttlePhrases = [
        "throttling", "throttled", "rate exceeded", "rate limit", "rate limited", "ratelimit", "submission rate",
        "too many messages", "too many emails", "too many connections", "too much mail", "concurrent", "thread limit",
        "slow down", "server busy",
    ]
}
