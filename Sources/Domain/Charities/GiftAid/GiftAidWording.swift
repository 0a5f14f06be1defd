import DomainCore
package import DomainDonations

/// The sentences of a declaration, which follow HMRC's model. They are not translated, so that the stored text is the
/// text that the donor saw.
package enum GiftAidWording {
    package static let liability = """
        I am a UK taxpayer and understand that if I pay less Income Tax and/or Capital Gains Tax than the amount of \
        Gift Aid claimed on all my donations in that tax year it is my responsibility to pay any difference.
        """

    package static func request(_ scope: GiftAidChoice.Scope, to charity: String) -> String {
        switch scope {
        case .gift: "I want to Gift Aid this donation to \(charity), and its repeats if it is a regular one."
        case .all:
            "I want to Gift Aid this donation and any donations I make in the future or have made in the past 4 years "
                + "to \(charity)."
        }
    }

    static func request(from: CalendarDate, to last: CalendarDate?, to charity: String) -> String {
        "I want to Gift Aid my donations to \(charity) from \(from) \(last.map { "to \($0)" } ?? "onwards")."
    }
}
