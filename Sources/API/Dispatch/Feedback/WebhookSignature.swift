import APIRequestHandling
import APISiteServices
import DomainCore
import HTTPTypes

/// The signature of a received request, according to the Standard Webhooks specification.
struct WebhookSignature {
    /// The maximum difference between the signed time and the local time, which limits replay attacks.
    private static let toleranceSeconds: Int64 = 300
    private static let maxSignatures = 16

    static let headers = [
        ParameterDescription(name: "webhook-id", schema: .string(), about: "The id of the message."),
        ParameterDescription(name: "webhook-timestamp", schema: .string(), about: "Unix time. Valid for five minutes."),
        ParameterDescription(
            name: "webhook-signature",
            schema: .string(),
            about: "`v1,` and the HMAC-SHA256 of `ID.TIMESTAMP.BODY` in base64. Several are separated by spaces."
        ),
    ]

    let id: String
    let timestamp: String
    let signatures: String

    /// Returns whether the body was recently signed with one of the keys.
    ///
    /// - Parameter seconds: The local Unix time. Cluster time is not used because it follows clock corrections slowly.
    func holds(over body: [UInt8], keys: [[UInt8]], at seconds: Int64) -> Bool {
        guard !id.isEmpty, let signed = Int64(timestamp), signed > 0, abs(seconds - signed) <= Self.toleranceSeconds
        else { return false }
        let digests = signatures.split(separator: " ").prefix(Self.maxSignatures).compactMap { part in
            part.hasPrefix("v1,") ? Base64.decodePadded(part.dropFirst(3)) : nil
        }
        let content = Array("\(id).\(timestamp).".utf8) + body
        return keys.contains { key in
            let expected = SystemSecrets().digest(content, key: key)
            return digests.contains { $0.equalsInConstantTime(expected) }
        }
    }
}

extension WebhookSignature {
    init(_ fields: HTTPFields) {
        func value(_ name: String) -> String { HTTPField.Name(name).flatMap { fields[$0] } ?? "" }
        self.init(
            id: value("webhook-id"),
            timestamp: value("webhook-timestamp"),
            signatures: value("webhook-signature")
        )
    }
}
