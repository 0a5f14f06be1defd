import APIPageFramework
import APISiteServices

/// The sum of one kind of decision, in one currency and direction. `bank.js` keeps it up to date by the same rule. The
/// sums appear below the bank's table, and cover only the form's choices for the rows on this page.
struct BankSum: Sendable {
    enum Kind: String, CaseIterable {
        /// `movement` is a new deposit, bounce or refund. `later` is the amount that has no decision yet.
        case recorded, payment, movement, gift, overpayment, ignored, later

        /// In the order in which they take their share of a line.
        static let ofOptions: [Kind] = [.recorded, .movement, .payment]

        func amount(in option: LineOption) -> Int64 {
            option.entries.reduce(0) { sum, entry in
                let kind: Kind = entry.action == .match ? .recorded : entry.action == .pay ? .payment : .movement
                return kind == self ? sum + abs(entry.money.amount) : sum
            }
        }

        fileprivate func label(isIncoming: Bool) -> String {
            let direction = isIncoming ? "" : ", paid out"
            return switch self {
            case .recorded: "In the books already" + direction
            case .payment: "Payments of money that was due"
            case .movement: isIncoming ? "New deposits" : "New bounces and refunds"
            case .gift: "New gifts"
            case .overpayment: "More than was due"
            case .ignored: "Not for these books" + direction
            case .later: "Decide later" + direction
            }
        }
    }

    let key: String
    let label: String
    let amount: String
    /// One minor unit, from which the script takes the sign, the symbol and the number of decimals.
    let pattern: String
    let isZero: Bool

    static func group(of money: Money) -> String { (money.amount > 0 ? "in-" : "out-") + money.currency.code }

    /// Returns every sum that the rows could have, with the form's present decisions.
    static func all(of rows: [StatementRow], _ form: Form) -> [BankSum] {
        Dictionary(grouping: rows) { group(of: $0.money) }.sorted { $0.key < $1.key }.flatMap { group, rows in
            let totals = Dictionary(rows.flatMap { shares(of: $0, form) }, uniquingKeysWith: +)
            let sign = rows[0].money.amount.signum()
            let currency = rows[0].money.currency
            return Kind.allCases.map { kind in
                let total = totals[kind] ?? 0
                return BankSum(
                    key: "\(group) \(kind.rawValue)",
                    label: kind.label(isIncoming: sign > 0),
                    amount: MoneyText.exact(Money(sign * total, currency)),
                    pattern: MoneyText.exact(Money(sign, currency)),
                    isZero: total == 0
                )
            }
        }
    }

    private static func shares(of row: StatementRow, _ form: Form) -> [(Kind, Int64)] {
        let fields = BankRowFields(row.id)
        let chosen = fields.options(in: form)
        let options = row.options.filter { chosen.contains($0.id) }
        var left = abs(row.money.amount)
        var shares: [(Kind, Int64)] = []
        for kind in Kind.ofOptions {
            let share = min(left, options.reduce(0) { $0 + kind.amount(in: $1) })
            shares.append((kind, share))
            left -= share
        }
        return shares + [(fields.restChoice(in: form).flatMap { Kind(rawValue: $0.rawValue) } ?? .later, left)]
    }
}
