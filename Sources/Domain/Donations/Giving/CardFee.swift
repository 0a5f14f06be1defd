package import DomainConfiguration
package import DomainCore
import DomainPayments

/// The estimated fee of a card payment, which donors can add to their gift.
package struct CardFee: Sendable {
    /// Hundredths of a percent of the amount charged.
    let basisPoints: Int64
    /// Minor units for each payment.
    let fixed: Int64
    /// Supplies the smallest step in which cards can pay a currency.
    var payments: Payments?

    package init(basisPoints: Int64, fixed: Int64) {
        self.basisPoints = basisPoints
        self.fixed = fixed
    }

    package init(_ settings: ClusterSettings) {
        self.init(basisPoints: Int64(settings[.cardFeeBasisPoints]), fixed: Int64(settings[.cardFeeFixed]))
    }

    /// Whether there is a fee to cover.
    package var isOffered: Bool { basisPoints > 0 || fixed > 0 }

    /// Returns the least addition after which the fee leaves `money`. The fee is also charged on the addition.
    package func addition(to money: Money) -> Int64 {
        let amount = Int128(money.amount)
        let kept = Int128(10_000 - basisPoints)
        let step = Int128(payments?.step(of: money.currency) ?? 1)
        let total = ((amount + Int128(fixed)) * 10_000 + kept - 1) / kept
        return Int64(clamping: (total + step - 1) / step * step - amount)
    }

    /// Returns the fee that is part of a charged amount.
    package func part(of total: Int64) -> Int64 {
        min(total - 1, Int64(clamping: (Int128(total) * Int128(basisPoints) + 9_999) / 10_000) + fixed)
    }

    /// Adds the fee to the causes' shares in proportion. An invalid gift stays as it is, for its validation to refuse.
    package func covered(by gift: Gift) -> Gift {
        guard (try? gift.validate()) != nil, gift.total.amount <= Money.greatestAmount else { return gift }
        var gift = gift
        gift.options.coveredFee = addition(to: gift.total)
        let parts = LargestRemainder.divide(gift.options.coveredFee, by: gift.allocations.map(\.amount))
        for (index, part) in parts.enumerated() { gift.allocations[index].amount += part }
        return gift
    }
}

extension Setting where Value == Int {
    package static let cardFeeBasisPoints = Setting(
        "donations.cardFeeBasisPoints",
        default: 290,
        in: 0...2_000,
        summary: "The share of a card payment that donors are offered to cover, in hundredths of a percent."
    )

    package static let cardFeeFixed = Setting(
        "donations.cardFeeFixed",
        default: 30,
        in: 0...10_000,
        summary: "The fixed part of the card fee that donors are offered to cover, in minor units."
    )
}

extension Setting where Value == String {
    package static let feesBorneBy = Setting(
        "payments.feesBorneBy",
        default: "recipient",
        choices: ["platform", "recipient"],
        summary:
            "Who bears the gateway's fees for gifts and tickets. With recipient, they are deducted from the events' "
            + "balances, as they always are if site.organization is set. A change applies to payments that begin "
            + "afterwards."
    )
}

extension DonationsCapability: SettingsProvider {
    package static let settings: [any AnySetting] = [
        Setting<Int>.cardFeeBasisPoints, Setting<Int>.cardFeeFixed, Setting<String>.feesBorneBy,
    ]
}
