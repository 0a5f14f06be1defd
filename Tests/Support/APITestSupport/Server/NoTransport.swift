import Domain

/// Fails every outbound call with a temporary error.
struct NoTransport: OutboundTransport {
    func send(_ mail: OutgoingMail) async -> CallResult { .refusedForNow(reason: "there is nobody outside") }
    func post(_ request: OutgoingPost) async -> CallResult { .refusedForNow(reason: "there is nobody outside") }
}

/// Takes any 65 bytes for a point. `OutboundTests` covers the cryptography.
extension NoTransport: WebPushTransport {
    func publicKey(of privateKey: [UInt8]) -> [UInt8]? { [4] + privateKey + privateKey }
    func isPublicKey(_ bytes: [UInt8]) -> Bool { bytes.count == 65 }
    func push(_ message: WebPushMessage) async -> CallResult { .refusedForNow(reason: "there is nobody outside") }
}
