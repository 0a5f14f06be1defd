import APIGiving
import APIPageFramework
import APISiteServices

/// What the statements and the books do not have in common, for the partials `bank-missing`, `bank-remainders` and
/// `bank-remainder`.
struct BankRemaindersView: Sendable {
    struct Item: Sendable {
        /// Relative to the organization's pages.
        let link: String
        let title: String
        let day: String
        let amount: String
        /// The line in the linked import, if it should be decided again.
        var reopenedLine: String?
    }

    struct List: Sendable {
        private static let maxShown = 100

        let count: String
        let items: [Item]
        let isCut: Bool

        fileprivate init?<Element>(_ all: [Element], _ item: (Element) -> Item) {
            if all.isEmpty { return nil }
            count = "\(all.count)"
            items = all.prefix(Self.maxShown).map(item)
            isCut = all.count > Self.maxShown
        }
    }

    /// A gap between statements, or a statement with unreadable rows.
    struct Warning: Sendable {
        let text: String
        var link: String?
    }

    let missing: [Warning]
    /// False if the only warnings are about accounts that may have had no payment.
    let advisesUpload: Bool
    /// Each list is nil if it is empty. ``BankRemainders`` defines them; `unexplained` has its `movements`.
    let undecided: List?
    let unexplained: List?
    let outdated: List?
    let possibleRefunds: List?

    init(_ remainders: BankRemainders) {
        missing = remainders.gaps.map(Self.warning) + remainders.unreadable.map(Self.warning)
        advisesUpload = remainders.gaps.contains { $0.quietSince == nil } || !remainders.unreadable.isEmpty
        undecided = List(remainders.lines) { Self.item($0, link: "/bank") }
        unexplained = List(remainders.movements) { entry in
            Item(
                link: Self.link(to: entry.item.id),
                title: CountText.capital(entry.title),
                day: DonorsText.day(entry.date),
                amount: MoneyText.exact(entry.money)
            )
        }
        outdated = List(remainders.outdated, Self.decidedItem)
        possibleRefunds = List(remainders.possibleRefunds, Self.decidedItem)
    }

    private static func warning(_ gap: StatementGap) -> Warning {
        let account = gap.accountCount > 1 ? " for one of your \(gap.accountCount) accounts" : ""
        let quiet = gap.quietSince.map {
            "One of your \(gap.accountCount) accounts in \(gap.currency.code) has no line since \(DonorsText.day($0))."
        }
        let when = quiet == nil ? "on these days" : "since then on no decided line"
        let sentences = [
            quiet ?? "No statement in \(gap.currency.code) covers \(gap.days.periodText)\(account).",
            gap.balancesDiffer ? "The balances before and after differ, so lines are missing." : nil,
            gap.movementCount == 0
                ? nil : "Your books have \(DonorsText.count(gap.movementCount, "payment")) \(when).",
        ]
        return Warning(text: sentences.compactMap(\.self).joined(separator: " "))
    }

    private static func warning(_ statement: GiftImport) -> Warning {
        let rows = DonorsText.count(statement.preview.errorCount, "row")
        let text = "We could not read \(rows) of the statement of \(statement.period ?? "no day")."
        return Warning(text: text, link: statement.statementPath)
    }

    private static func item(_ decision: LineDecision, link: String) -> Item {
        Item(
            link: link,
            title: decision.text?.description ?? "Row \(decision.appearances.last?.line ?? 0) of its statement",
            day: DonorsText.day(decision.date),
            amount: MoneyText.exact(decision.money)
        )
    }

    private static func decidedItem(_ decision: LineDecision) -> Item {
        let appearance = decision.appearances.last
        var item = Self.item(decision, link: appearance.map { "/imports/\($0.upload)/decisions" } ?? "/bank")
        item.reopenedLine = appearance.map { "\($0.line)" }
        return item
    }

    private static func link(to money: MoneyReference) -> String {
        switch money.kind {
        case .offlineGift, .sale: "/offline-payments/\(money.id)"
        case .deposit: "/books/deposits/\(money.id)"
        case .claim: "/gift-aid/claims/\(money.id)"
        case .payout: "/books/payouts"
        default: "/books"
        }
    }
}
