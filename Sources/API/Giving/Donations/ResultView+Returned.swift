import APIPageFramework
import APISiteServices

extension ResultView {
    /// Describes a gift that was refunded or charged back, in full or in part. Returns nil for any other gift.
    init?(returned donation: Donation, _ platform: Platform) async throws {
        guard donation.status == .succeeded, donation.refunded > 0 || donation.payment != nil else { return nil }
        let money = try await MoneyStatement(donation, platform)
        guard !money.sentences.isEmpty else { return nil }
        let ids = donation.legs.map(\.event)
        let events = try await platform.events.events(ids)
        let names = ids.compactMap { events[$0]?.record.details.name }.joined(separator: ", ")
        let headline =
            switch donation.refunded {
            case 0: tr("Your bank reversed the payment")
            case _ where money.returns.owed > 0: tr("Your refund has not reached you yet")
            case donation.total.amount: tr("Your gift was refunded")
            default: tr("Part of your gift was refunded")
            }
        var links = [Link("/me/gifts/\(donation.id)/receipt", tr("Show the receipt"))]
        if let cause = ids.first { links.append(Link("/causes/\(cause)", tr("Back to the cause"), isQuiet: true)) }
        self.init(.off, headline, money.following(names + "."), links)
    }
}
