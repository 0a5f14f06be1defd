import NIOPosix
import Synchronization

/// Parses mail on a thread of its own, so that a large or contrived mail delays only other mail.
package final class MailParser: Sendable {
    package static let shared = MailParser()

    private static let waitingLimit = 256

    private let thread = NIOThreadPool(numberOfThreads: 1)
    private let waiting = Atomic(0)

    private init() { thread.start() }

    /// Masks a mail's ``AccessLinks``, and parses the result. Returns nil if too many mails are waiting.
    ///
    /// Only the result's recipients keep their secret tags, by which the mail is matched. They must not be stored.
    package func parse(
        _ bytes: [UInt8],
        masking isSecretTag: @escaping AccessLinks.TagTest
    ) async throws -> (mail: ParsedMail, original: [UInt8])? {
        defer { waiting.subtract(1, ordering: .relaxed) }
        guard waiting.add(1, ordering: .relaxed).newValue <= Self.waitingLimit else { return nil }
        return try await thread.runIfActive {
            let original = AccessLinks.masked(bytes, isSecretTag: isSecretTag)
            var mail = ParsedMail(original)
            if original != bytes { mail.readRecipients(of: bytes) }
            mail.maskDecodedLinks(isSecretTag)
            mail.hasMaskedFile = mail.files.contains { AccessLinks.hasMaskedLink($0.content) }
            return (mail, original)
        }
    }
}

extension ParsedMail {
    /// Masks the links that only parsing reveals, such as those with HTML entities.
    fileprivate mutating func maskDecodedLinks(_ isSecretTag: AccessLinks.TagTest) {
        subject = AccessLinks.masked(text: subject, isSecretTag: isSecretTag)
        otherTexts = otherTexts.map { AccessLinks.masked(text: $0, isSecretTag: isSecretTag) }
        let masked = AccessLinks.masked(text: text, isSecretTag: isSecretTag)
        if masked != text {
            text = masked
            reply = MailReply(masked, subject: subject)
        }
    }
}
