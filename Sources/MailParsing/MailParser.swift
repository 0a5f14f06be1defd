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
    package func parse(_ bytes: [UInt8]) async throws -> (mail: ParsedMail, original: [UInt8])? {
        defer { waiting.subtract(1, ordering: .relaxed) }
        guard waiting.add(1, ordering: .relaxed).newValue <= Self.waitingLimit else { return nil }
        return try await thread.runIfActive {
            let original = AccessLinks.masked(bytes)
            var mail = ParsedMail(original)
            mail.maskDecodedLinks()
            mail.hasMaskedFile = mail.files.contains { AccessLinks.hasMaskedLink($0.content) }
            return (mail, original)
        }
    }
}

extension ParsedMail {
    /// Masks the links that only parsing reveals, such as those with HTML entities.
    fileprivate mutating func maskDecodedLinks() {
        subject = AccessLinks.masked(text: subject)
        otherTexts = otherTexts.map(AccessLinks.masked(text:))
        let masked = AccessLinks.masked(text: text)
        if masked != text {
            text = masked
            reply = MailReply(masked, subject: subject)
        }
    }
}
