import DomainNotifications

/// Whoever reads an agent's reply address, and forges the agent as the sender, can answer in their name. Its token is
/// therefore masked before an email is stored.
extension MailTokens {
    /// Two ids and their MAC in base 32.
    private static let agentTokenLength = 42
    /// Bounds the MACs that each text of an email costs. Later candidates in that text are not checked.
    private static let candidatesLimit = 1_000

    /// Overwrites the token of each agent's reply address with as many `x`.
    func maskingAgentTokens(in bytes: [UInt8]) -> [UInt8] {
        var masked = bytes
        var start = 0
        var candidates = 0
        while candidates < Self.candidatesLimit, let end = bytes[start...].firstIndex(of: UInt8(ascii: "@")) {
            start = end + 1
            let range = end - Self.agentTokenLength..<end
            guard range.lowerBound > 0, bytes[range.lowerBound - 1] == UInt8(ascii: "+") else { continue }
            candidates += 1
            let token = String(decoding: bytes[range], as: UTF8.self)
            if verify(SupportToken.answer, token) != nil || verify(SupportToken.note, token) != nil {
                for index in range { masked[index] = UInt8(ascii: "x") }
            }
        }
        return masked
    }

    func maskingAgentTokens(in text: String) -> String {
        String(decoding: maskingAgentTokens(in: Array(text.utf8)), as: UTF8.self)
    }
}

extension InboundMessage {
    /// Masks the tokens in all texts and the original. ``recipients`` keep theirs: they are matched and never stored.
    mutating func maskAgentTokens(_ tokens: MailTokens) {
        text = tokens.maskingAgentTokens(in: text)
        replyText = replyText.map(tokens.maskingAgentTokens)
        otherTexts = otherTexts.map(tokens.maskingAgentTokens)
        original = original.map(tokens.maskingAgentTokens)
    }
}
