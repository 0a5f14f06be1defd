import APIPageFramework
import APISiteServices

extension Event {
    /// The organizer's suggested amounts, or else the default ones.
    var offeredAmounts: [Money] {
        guard details.suggestedAmounts.isEmpty else { return details.suggestedAmounts.map { Money($0, currency) } }
        let unit = MoneyText.unit(currency)
        return [15, 40, 175].map { Money($0 * (unit == 1 ? 100 : unit), currency) }
    }
}
