package import DomainCore
package import DomainNotifications
import FoundationEssentials

/// Sorts the responses of Twilio's Messages API into permanent and temporary failures.
enum TwilioResponse {
    private struct Failure: Decodable {
        let code: Int?
        let message: String?
    }

    /// The recipient has replied STOP.
    private static let optedOut = 21_610
    /// Errors with status 400 that concern the sender, and so all messages until an operator repairs it or the queue
    /// drains: an invalid, missing or foreign sender, a full queue, and a missing or empty messaging service.
    ///
    /// Twilio adds and splits codes, so any other 400 is permanent. If it were retried, a user with a bad number could
    /// raise an incident about the account.
    private static let ofSender: Set = [21_212, 21_603, 21_606, 21_611, 21_659, 21_660, 21_661, 21_701, 21_704]

    /// - Parameter usual: The result by the rules for any HTTP request.
    static func result(status: Int, body: [UInt8], usual: CallResult) -> CallResult {
        guard status >= 300 else { return usual }
        let failure = try? JSONDecoder().decode(Failure.self, from: Data(body))
        var reason = "HTTP \(status)"
        if let code = failure?.code {
            reason += ", Twilio error \(code): \(String((failure?.message ?? "").unicodeScalars.prefix(200)))"
        }
        if status == 400, let code = failure?.code, !ofSender.contains(code) {
            return .refusedForGood(reason: reason, isRecipient: code == optedOut)
        }
        // The message may have been queued before the error, or behind a gateway that gave up.
        if [500, 502, 504].contains(status) { return .unanswered(reason: reason) }
        guard case .refusedForNow(_, let retryAfter) = usual else { return .refusedForNow(reason: reason) }
        return .refusedForNow(reason: reason, retryAfter: retryAfter)
    }
}

extension CurlTransport: TwilioTransport {
    package func text(_ message: OutgoingText) async -> CallResult {
        guard let request = options.twilio?.request(for: message) else {
            return .refusedForNow(reason: "there is no Twilio account in the configuration")
        }
        return await run(messageThreads) { [options] time in
            let call = PostCall(request, options, time)
            let usual = call.run()
            return TwilioResponse.result(status: call.status, body: call.response, usual: usual)
        }
    }
}
