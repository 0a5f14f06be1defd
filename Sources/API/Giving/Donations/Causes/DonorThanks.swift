import APIPageFramework
import APISiteServices

/// The row above a cause's latest gifts that thanks recent donors who chose to show their name. It has each name once,
/// in alphabetical order, and no amounts.
struct DonorThanks: Sendable {
    static let giftsRead = 12

    let names: String

    /// Returns the row's HTML, or nothing if there is nobody to name.
    static func row(of gifts: [ReceivedGift]) -> String {
        let names = Set(gifts.compactMap(\.publicName)).sorted()
        if names.isEmpty { return "" }
        // Unicode isolates keep a name that is written from right to left from reordering the other names.
        let text = names.map { "\u{2068}" + $0 + "\u{2069}" }.joined(separator: ", ")
        return PageTemplates.render("donor-thanks", Self(names: text))
    }
}
