import APIRequestHandling
import APISiteServices

extension DonationSchemas {
    /// Returns the same JSON as ``donation`` for a donation just paid from a wallet. Returns nil for other donations,
    /// or if the message needs escaping.
    ///
    /// This is the most common response, and generic serialization would cost more than all other encoding for the
    /// donation.
    static func plainText(_ made: Donation) -> [UInt8]? {
        // `made.made` is nil if the commit's time is the donation's time. A wallet donation has no `payment`.
        guard made.status == .succeeded, made.made == nil, made.payment == nil, made.recurringGift == nil,
            made.nextAction == nil, made.options.isEmpty, made.message?.isPlainInJSON ?? true,
            made.legs.allSatisfy({ $0.amount > 0 && $0.refunded == 0 })
        else { return nil }
        let currency = made.currency.code
        return ByteWriter.array { text in
            text.append("{\"id\":\"")
            text.append(decimal: made.id.rawValue)
            text.append("\",\"status\":\"succeeded\",\"amount\":")
            text.append(decimal: UInt64(made.total.amount))
            text.append(",\"currency\":\"")
            text.append(text: currency)
            text.append(made.isAnonymous ? "\",\"anonymous\":true" : "\",\"anonymous\":false")
            if let message = made.message {
                text.append(",\"message\":\"")
                text.append(text: message)
                text.append("\"")
            }
            text.append(",\"transactions\":[")
            for index in made.legs.indices {
                let leg = made.legs[index]
                text.append(index == 0 ? "{\"id\":\"" : ",{\"id\":\"")
                text.append(decimal: leg.transfer.rawValue)
                text.append("\",\"eventId\":\"")
                text.append(decimal: leg.event.rawValue)
                text.append("\",\"amount\":")
                text.append(decimal: UInt64(leg.amount))
                text.append(",\"currency\":\"")
                text.append(text: currency)
                text.append("\",\"status\":\"succeeded\"}")
            }
            text.append("]}")
        }
    }
}
