import NIOPosix
import Synchronization

/// Parses mail on a thread of its own, so that a large or contrived mail delays only other mail.
package final class MailParser: Sendable {
    /// The error if too many mails are waiting.
    package struct Overloaded: Error {}

    package static let shared = MailParser()

    private static let waitingLimit = 256

    private let thread = NIOThreadPool(numberOfThreads: 1)
    private let waiting = Atomic(0)

    private init() { thread.start() }

    /// Masks a mail's ``AccessLinks``, and parses the result.
    ///
    /// Only the result's recipients keep their secret tags, by which the mail is matched. They must not be stored.
    package func parse(
        _ bytes: [UInt8],
        masking isSecretTag: @escaping AccessLinks.TagTest
    ) async throws -> (mail: ParsedMail, original: [UInt8]) {
        try await run {
            let original = AccessLinks.masked(bytes, isSecretTag: isSecretTag)
            var mail = ParsedMail(original)
            if original != bytes { mail.readRecipients(of: bytes) }
            mail.maskDecodedLinks(isSecretTag)
            mail.hasMaskedFile = mail.files.contains { AccessLinks.hasMaskedLink($0.content) }
            return (mail, original)
        }
    }

    /// Returns the failure report or complaint that a mail is or contains.
    package func findReport(in bytes: [UInt8]) async throws -> DeliveryReport? {
        try await run { DeliveryReport(bytes) }
    }

    private func run<Value: Sendable>(_ work: @escaping @Sendable () -> Value) async throws -> Value {
        defer { waiting.subtract(1, ordering: .relaxed) }
        guard waiting.add(1, ordering: .relaxed).newValue <= Self.waitingLimit else { throw Overloaded() }
        return try await thread.runIfActive(work)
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
