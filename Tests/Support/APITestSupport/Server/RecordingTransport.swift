import Domain
import NIOConcurrencyHelpers

/// Records outbound calls, and returns scripted results.
final class RecordingTransport: OutboundTransport {
    let mailResult = NIOLockedValueBox(CallResult.done)
    /// An address whose emails are refused for now.
    let deferredRecipient = NIOLockedValueBox<String?>(nil)
    let accepted = NIOLockedValueBox<[OutgoingMail]>([])
    let posts = NIOLockedValueBox<[OutgoingPost]>([])

    func send(_ mail: OutgoingMail) async -> CallResult {
        if mail.recipient == deferredRecipient.withLockedValue({ $0 }) { return .refusedForNow(reason: "451 Later") }
        let result = mailResult.withLockedValue { $0 }
        if result == .done { accepted.withLockedValue { $0.append(mail) } }
        return result
    }

    func post(_ request: OutgoingPost) async -> CallResult {
        posts.withLockedValue { $0.append(request) }
        return .done
    }
}
