import DomainCore

/// A provider's error can quote the recipient. Next to the time of a receipt, that would identify an anonymous donor.
extension Delivery {
    /// The attempts as admins see them. Those from bounce reports and from earlier releases are stored unredacted.
    package var redactedTries: [Try] {
        guard channel == .email || channel == .sms else { return tries }
        return tries.map { Try(at: $0.at, error: $0.error?.withoutRecipient) }
    }
}

extension CallResult {
    /// The result for a job's record, which admins can list.
    func redacted(from provider: DeliveryProvider?) -> CallResult {
        guard provider == .mail || provider == .texts else { return self }
        return switch self {
        case .done: .done
        case .refusedForNow(let reason, let retryAfter):
            .refusedForNow(reason: reason.withoutRecipient, retryAfter: retryAfter)
        case .unanswered(let reason): .unanswered(reason: reason.withoutRecipient)
        case .refusedForGood(let reason, let isRecipient):
            .refusedForGood(reason: reason.withoutRecipient, isRecipient: isRecipient)
        }
    }
}

extension String {
    /// Hides every address, quoted mailbox name and phone number, because a server may have rewritten the recipient.
    var withoutRecipient: String {
        split(separator: " ", omittingEmptySubsequences: false).map { word -> Substring in
            let isMailbox = word.contains("@") || word.hasPrefix("<") || word.hasPrefix("\"")
            let isPhoneNumber = word.drop { $0 != "+" }.dropFirst().first?.isNumber == true
            return isMailbox || isPhoneNumber ? "[hidden]" : word
        }.joined(separator: " ")
    }
}
