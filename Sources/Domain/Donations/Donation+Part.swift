package import DomainCore
package import DomainEvents
package import DomainNotifications

extension Donation {
    /// Returns the donation for a reader who may not see the shares of some events.
    ///
    /// - Returns: Nil if no share is left. Also nil while the payment is processing, because its checkout shows the
    ///   total.
    package func without(_ events: Set<EventID>) -> Donation? {
        guard legs.contains(where: { events.contains($0.event) }) else { return self }
        var part = self
        part.isPart = true
        part.legs.removeAll { events.contains($0.event) }
        part.options = options.without(events)
        return part.legs.isEmpty || status == .processing ? nil : part
    }
}

extension GiftOptions {
    /// Returns the options without those that reveal the shares of some events.
    package func without(_ events: Set<EventID>) -> GiftOptions {
        var options = self
        // The fee is a percentage of the total.
        options.coveredFee = 0
        if let event = taxDetails?.giftAid?.event, events.contains(event) { options.taxDetails?.giftAid = nil }
        return options
    }
}

extension [NoticeArgument] {
    /// Returns the arguments of a notification about a gift with the sum and the list of only some shares.
    package func limited(to shares: [Gift.Allocation], of events: [Event], in currency: Currency) -> [NoticeArgument] {
        let sum = Money(shares.reduce(0) { $0 + $1.amount }, currency)
        let others = compactMap { argument -> NoticeArgument? in
            switch argument.value {
            case .money: NoticeArgument(argument.name, .money(sum))
            case .share: nil
            case .text, .instant: argument
            }
        }
        return others + .causes(of: shares, among: events, in: currency)
    }

    /// Returns the list `causes`. No email repeats the name of a hidden event, which may be why the event is hidden.
    package static func causes(
        of shares: [Gift.Allocation],
        among events: [Event],
        in currency: Currency
    ) -> [NoticeArgument] {
        shares.compactMap { share in
            guard let event = events.first(where: { $0.id == share.event }), !event.isHidden else { return nil }
            return NoticeArgument("causes", .share(of: event.details.name, Money(share.amount, currency)))
        }
    }
}
