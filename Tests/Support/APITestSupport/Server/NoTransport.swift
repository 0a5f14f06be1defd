import Domain

/// Fails every outbound call with a temporary error.
struct NoTransport: OutboundTransport {
    func send(_ mail: OutgoingMail) async -> CallResult { .refusedForNow(reason: "there is nobody outside") }
    func post(_ request: OutgoingPost) async -> CallResult { .refusedForNow(reason: "there is nobody outside") }
}
