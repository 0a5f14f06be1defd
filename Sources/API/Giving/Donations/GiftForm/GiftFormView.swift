import APIPageFramework
import APISiteServices

/// The donation form on a cause's page, for the template `gift-form`.
struct GiftFormView: Sendable {
    struct Preset: Sendable {
        let value: String
        let text: String
        let isChosen: Bool
    }

    struct Other: Sendable {
        let id: String
        let name: String
        let field: FormField
    }

    let presets: [Preset]
    let intervals: [Preset]
    let sign: String
    let others: [Other]
    /// Nil if the wallet is empty and a card pays.
    let wallet: String?
    let hasCards: Bool
    let otherMethods: String
    /// The hint about the card fee; nil if none can be covered.
    let fee: String?
    /// The URL that returns the button's text for the form's fields.
    let totalAddress: String
    /// The button's text with the initial total. Only the page's script shows it, because only the script can keep it
    /// current.
    let label: String
    let tax: TaxFields?
    /// Whether an organizer of these causes owns the site. That organizer can see anonymous donors' names in its
    /// account at the payment gateway.
    let isOwnGateway: Bool

    /// Creates the view, and preselects the amount and the source in `form`.
    init(
        _ event: Event,
        others: [Event],
        wallet: Money?,
        isSignedIn: Bool,
        country: CountryProfile?,
        giftAidCharity: String?,
        site: SiteIdentity,
        form: inout Form,
        _ platform: Platform
    ) {
        let currency = event.currency
        let amounts = event.offeredAmounts.map(\.amount)
        let values = amounts.map { MoneyText.plain(Money($0, currency)) }
        let usual = amounts.count > 1 ? 1 : 0
        if let typed = form.text("amount"), typed != "own", !values.contains(typed) {
            form.suggest(typed, for: "own")
            form.put("own", for: "amount")
        }
        form.suggest(form.text("own") == nil ? values[usual] : "own", for: "amount")
        hasCards = platform.acceptsCards
        otherMethods = platform.otherMethodsText(for: currency)
        isOwnGateway = site.isCharity || ([event] + others).contains { $0.organizationID == site.owner?.id }
        if !isSignedIn || !["card", "wallet"].contains(form.text("source")) {
            form.put(hasCards && (wallet?.amount ?? 0) == 0 ? "card" : "wallet", for: "source")
        }
        let filled = form
        presets = zip(amounts, values).map { amount, value in
            Preset(
                value: value,
                text: MoneyText.short(Money(amount, currency)),
                isChosen: filled.text("amount") == value
            )
        }
        let repetitions = GiftRepetition.offered(for: event.details, at: platform.services.now)
        intervals = Self.intervals(repetitions, chosen: form.text("interval"))
        sign = MoneyText.sign(currency)
        self.others = others.map { other in
            let name = "to-\(other.id)"
            let error = filled.faults.first { $0.name == name }?.detail
            let field = FormField(name: name, value: filled.text(name) ?? "", error: error)
            return Other(id: "\(other.id)", name: other.details.name, field: field)
        }
        let offersWallet = wallet?.amount ?? 0 > 0 || filled.text("source") == "wallet"
        self.wallet = offersWallet ? MoneyText.exact(wallet ?? .zero(currency)) : nil
        let cardFee = platform.cardFee
        // A link may fill in fields that the form lacks. They are not submitted, so no total may include them.
        var shown = form
        for name in form.names(like: "to-*") where !others.contains(where: { name == "to-\($0.id)" }) {
            shown.put("", for: name)
        }
        if !repetitions.contains(where: { $0.name == filled.text("interval") }) { shown.put("", for: "interval") }
        if !hasCards { shown.put("wallet", for: "source") }
        fee = hasCards && cardFee.isOffered ? Self.feeHint(of: shown, for: event, fee: cardFee) : nil
        tax = TaxFields(country: country, giftAidCharity: giftAidCharity, filled)
        totalAddress = "/causes/\(event.id)/total"
        label = GiftForm.label(of: shown, for: event, fee: cardFee)
    }

    /// Says what covering the fee adds to the form's amount or, if that is invalid, to the first suggested one.
    static func feeHint(of filled: Form, for event: Event, fee: CardFee) -> String {
        let typed = GiftForm.withValidAmounts(filled, for: event, fee: fee)?.allocations.reduce(0) { $0 + $1.amount }
        let money = Money(typed ?? event.offeredAmounts[0].amount, event.currency)
        let addition = MoneyText.short(Money(fee.addition(to: money), money.currency))
        return tr("Adds \(addition) to a gift of \(MoneyText.short(money)), if you pay by card")
    }

    private static func intervals(_ repetitions: [GiftRepetition], chosen name: String?) -> [Preset] {
        guard !repetitions.isEmpty else { return [] }
        let repeated = repetitions.map {
            Preset(value: $0.name, text: CountText.capital($0.words), isChosen: $0.name == name)
        }
        return [Preset(value: GiftForm.once, text: tr("Once"), isChosen: !repeated.contains(where: \.isChosen))]
            + repeated
    }
}
