/// The cause of a permanent (5xx) rejection of an email, from an SMTP reply or a bounce report.
///
/// The reply code says little: 550 stands for an unknown mailbox as well as for a refused relay. The enhanced status
/// (RFC 3463) is not enough either: Exim sends none, and Gmail uses 5.2.1 for a rate limit too. So the text counts as
/// well. An unrecognized rejection is ``refused``, which loses neither the email nor the address.
package enum MailRejection: Hashable, Sendable {
    /// The recipient's mailbox does not exist or is disabled. Only this marks an address as bounced.
    case unknownMailbox
    /// The recipient cannot get this email, but may get others: a full mailbox, or a domain without a mail server.
    case undeliverable
    /// The email exceeds a size limit.
    case tooLarge
    /// The server refuses the client, the sender or the content. An operator can repair that.
    case refused

    /// - Parameter text: A reply, or a report's `Status` and `Diagnostic-Code`.
    package init(_ text: String) {
        let text = RejectionText(text)
        // This comes first, because a failed check of the sender quotes the "user unknown" that it got for them.
        if text.has(status: "5.1.7", "5.1.8") || text.isAboutSendersMailbox || text.has(Self.refusalPhrases) {
            self = .refused
        } else if text.has(status: "5.2.3", "5.3.4") || text.has(Self.sizePhrases) {
            self = .tooLarge
        } else if text.has(status: "5.2.2") || text.has(Self.busyMailboxPhrases) {
            self = .undeliverable
        } else if text.has(status: "5.1.1", "5.1.10") || text.has(Self.unknownMailboxPhrases) {
            self = .unknownMailbox
        } else if text.has(status: "5.2.1") {
            self = text.has(["disabled", "inactive"]) ? .unknownMailbox : .undeliverable
        } else if text.has(status: "5.5.0"), text.has(["requested action not taken mailbox unavailable"]) {
            // Outlook.com. Without that status, other servers use the same words for suspected spam.
            self = .unknownMailbox
        } else if text.statuses.contains(where: { $0.hasPrefix("5.7.") }) {
            self = .refused
        } else if text.has(status: "5.1.2", "5.1.3", "5.1.6") || text.has(Self.badAddressPhrases) {
            self = .undeliverable
        } else {
            self = .refused
        }
    }

    static let refusalPhrases = [
        "sender address", "sender verify", "sender verification", "sender rejected", "sender unknown", "invalid sender",
        "unknown sender", "verification failed for", "from address", "submission", "sending quota", "relaying",
        "relay access", "relay denied", "relay not", "to relay", "helo", "ehlo", "client host", "spam", "spamhaus",
        "blacklisted", "blocklisted",
    ]
    private static let sizePhrases = ["too large", "too big", "size exceeds", "size limit"]
    private static let busyMailboxPhrases = ["mailbox full", "mailbox is full", "over quota", "out of storage"]
    private static let unknownMailboxPhrases = [
        "user unknown", "unknown user", "no such user", "user not found", "user does not exist",
        "recipient unknown", "unknown recipient", "no such recipient", "recipient not found",
        "recipient does not exist", "mailbox unknown", "unknown mailbox", "no such mailbox", "no mailbox here",
        "mailbox not found", "mailbox does not exist", "mailbox disabled", "mailbox is disabled",
        "account does not exist", "tried to reach does not exist", "unknown local part",
    ]
    /// These phrases do not distinguish an unknown mailbox from a fault in the recipient's DNS or directory.
    private static let badAddressPhrases = [
        "unrouteable address", "mailbox unavailable", "recipient address rejected access denied",
    ]
}

/// The statuses and words of a rejection, without addresses and links: a user chooses the words in their address.
struct RejectionText {
    let statuses: [String]
    /// Lowercase words between single spaces. The codes that start each line of a long reply are left out.
    private let words: String

    /// Bounds the work for a report, whose fields can have any length.
    private static let maxCharacters = 2_000

    init(_ text: String) {
        let pieces = text.prefix(Self.maxCharacters).lowercased().split { $0.isWhitespace || $0 == "<" || $0 == ">" }
        let prose = pieces.filter { !$0.contains("@") && !$0.contains("://") }.joined(separator: " ")
        let numbers = prose.split { !$0.isNumber && $0 != "." }
        statuses = numbers.filter { $0.split(separator: ".").count == 3 }.map { String($0) }
        let letters = prose.split { !$0.isLetter }
        words = " \(letters.joined(separator: " ")) "
    }

    /// Microsoft 365 has suspended the sender's mailbox after repeated errors, such as that it is full.
    var isAboutSendersMailbox: Bool { has(status: "5.2.251", "5.2.252", "5.2.253", "5.2.254", "5.2.255") }

    func has(status wanted: String...) -> Bool { wanted.contains { statuses.contains($0) } }

    func has(_ phrases: [String]) -> Bool { phrases.contains { words.contains(" \($0) ") } }
}
