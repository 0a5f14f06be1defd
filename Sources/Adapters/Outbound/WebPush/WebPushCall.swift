import Crypto
package import DomainCore
package import DomainNotifications
import FoundationEssentials

/// Sends one message to a push service (RFC 8030, section 5).
struct WebPushCall {
    /// Short enough that the rest of the payload fits even if each of the title's bytes is escaped.
    private static let maxTitleBytes = 300

    let message: WebPushMessage
    let tokens: VAPIDTokens
    let options: OutboundOptions

    private struct Payload: Encodable {
        let id: String
        let kind: String
        let title: String
        var text: String
        let url: String
        let about: [String: String]
    }

    /// Blocks the thread.
    func run(_ time: CallDeadline) -> CallResult {
        do {
            var (result, call) = try post(message.content.text, time)
            // Every service must accept the size, but some that forward to a phone's own service accept less.
            if call.status == 413 { (result, call) = try post("", time) }
            let reason = "HTTP \(call.status)" + Self.explanation(in: call.response)
            return switch (call.status, result) {
            case (404, _), (410, _): .refusedForGood(reason: "\(reason): the subscription has ended", isRecipient: true)
            case (400, _), (413, _): .refusedForGood(reason: reason)
            case (401, _), (403, _):
                .refusedForNow(reason: "\(reason): check mail.from, site.url and the nodes' clocks")
            case (300..., .refusedForNow(_, let retryAfter)): .refusedForNow(reason: reason, retryAfter: retryAfter)
            default: result
            }
        } catch {
            return .refusedForGood(reason: "the message cannot be encrypted: \(error)")
        }
    }

    /// Returns the start of an error's body, such as Apple's `{"reason":"BadJwtToken"}`, on one line.
    private static func explanation(in body: [UInt8]) -> String {
        let words = body.prefix(200).split { !(33...126).contains($0) }.map { String(decoding: $0, as: UTF8.self) }
        return words.isEmpty ? "" : " (\(words.joined(separator: " ")))"
    }

    private func post(_ text: String, _ time: CallDeadline) throws -> (CallResult, PostCall) {
        let address = message.address
        let payload = try Self.payload(message.content, text: text)
        let request = OutgoingPost(
            url: address.endpoint,
            headers: [
                .init("Authorization", try tokens.authorization(for: message)),
                .init("Content-Type", "application/octet-stream"),
                .init("Content-Encoding", "aes128gcm"),
                .init("TTL", String(max(0, message.timeToLive.components.seconds))),
                .init("Urgency", message.isUrgent ? "high" : "normal"),
            ],
            body: try WebPushEncryption.encrypt(payload, for: address.publicKey, secret: address.secret),
            author: .user
        )
        let call = PostCall(request, options, time)
        return (call.run(), call)
    }

    /// Returns the JSON for the service worker, with the text shortened until it fits into one record.
    static func payload(_ content: WebPushMessage.Content, text: String) throws -> [UInt8] {
        var payload = Payload(
            id: content.id.description,
            kind: content.kind,
            title: shortened(content.title, to: maxTitleBytes),
            text: text,
            url: content.path,
            about: ["type": content.subject.type, "id": String(content.subject.id)]
        )
        while true {
            let bytes = Array(try JSONEncoder.compact.encode(payload))
            let excess = bytes.count - WebPushEncryption.maxPlaintextBytes
            if excess <= 0 { return bytes }
            if payload.text.isEmpty { throw WebPushEncryption.Malformed() }
            // Escapes make the excess larger than the number of bytes to remove.
            let count = payload.text.utf8.count
            payload.text = shortened(payload.text, to: max(count - excess, count / 2))
        }
    }

    private static func shortened(_ text: String, to limit: Int) -> String {
        if text.utf8.count <= limit { return text }
        var bytes = "…".utf8.count
        let start = text.prefix { character in
            bytes += character.utf8.count
            return bytes <= limit
        }
        return start.isEmpty ? "" : start + "…"
    }
}

extension CurlTransport: WebPushTransport {
    package func publicKey(of privateKey: [UInt8]) -> [UInt8]? {
        (try? P256.Signing.PrivateKey(rawRepresentation: privateKey)).map { Array($0.publicKey.x963Representation) }
    }

    package func isPublicKey(_ bytes: [UInt8]) -> Bool {
        bytes.count == 65 && bytes.first == 4 && (try? P256.KeyAgreement.PublicKey(x963Representation: bytes)) != nil
    }

    package func push(_ message: WebPushMessage) async -> CallResult {
        let call = WebPushCall(message: message, tokens: vapidTokens, options: options)
        return await run(messageThreads, timeout: options.pushTimeout) { call.run($0) }
    }
}
