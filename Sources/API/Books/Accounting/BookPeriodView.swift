import APIPageFramework
import APISiteServices

/// The balances and lines of one period or payout of the books, for the template `books`.
struct BookPeriodView: Sendable {
    struct Section: Sendable {
        let name: String
        let figures: [BookFigure]
    }

    struct Line: Sendable {
        let what: String
        let details: String
        let amount: String

        /// A cause's net income in one currency, with its parts.
        fileprivate init(cause name: String, _ parts: [(account: BookAccount, money: Money)]) {
            what = name
            details = parts.map { "\($0.account.label) \(MoneyText.exact($0.money))" }.joined(separator: " · ")
            amount = MoneyText.exact(Money(parts.reduce(0) { $0 + $1.money.amount }, parts[0].money.currency))
        }

        init(_ line: BookLine, _ period: BookPeriod, _ donors: [UInt64: String]) {
            let isReversal =
                switch line.kind {
                case .gift, .tax, .commission: line.money.amount < 0
                case .giftAid: line.asset == .receivable && line.money.amount < 0
                case .refund, .chargeback, .fee, .deposit, .payout, .giftAidPayment, .orderChargeback, .discount:
                    line.money.amount > 0
                default: false
                }
            what = line.kind.label + (line.isTicketRefund ? " of tickets" : "") + (isReversal ? ", reversed" : "")
            let when = line.bookedOn.bookDay + (line.date == line.bookedOn ? "" : ", for " + line.date.bookDay)
            details = [
                when, line.subject.flatMap { donors[$0] }, period.cause(of: line), line.method, line.reference,
                line.gatewayID,
            ]
            .compactMap(\.self).joined(separator: " · ")
            // A payment between a helper and the bank is shown with the sign that it has on the bank statement.
            let sign: Int64 = line.asset == .helpers && line.kind.account == .bank ? -1 : 1
            amount = MoneyText.exact(Money(sign * line.money.amount, line.money.currency))
        }
    }

    struct Link: Sendable {
        let address: String
        let text: String
    }

    let heading: String
    let isClosed: Bool
    let zone: String
    let accounts: [Section]
    /// The hidden fields of the export's form.
    let selectors: [FormField]
    /// A sentence about which movements the selected payout covers. Nil if the period was selected by its days.
    private(set) var explanation: String?
    private(set) var causes: [Line] = []
    private(set) var neighbours: [Link] = []
    private(set) var closing: Link?
    var lines: [Line] = []
    var hasMoreLines = false

    init(_ summary: BookSummary, payout: String?, _ visit: BooksVisit) {
        let first = summary.period.days.lowerBound
        let last = summary.period.days.upperBound
        isClosed = summary.period.isClosed
        zone = visit.zone.label
        let fields = payout.map { [("payout", $0)] } ?? [("from", first.description), ("to", last.description)]
        selectors = fields.map { FormField(name: $0, value: $1, error: nil) }
        guard payout == nil else {
            heading = "Payout of " + last.bookDay
            accounts = summary.carried.map { Self.section($0, visit) }
            explanation = Self.explanation(of: summary.period.payout)
            return
        }
        accounts = Self.results(summary) + summary.accounts.filter(\.account.hasSection).map { Self.section($0, visit) }
        causes = Self.causes(summary)
        let isMonth = first.day == 1 && last == first.lastOfMonth
        heading = isMonth ? first.bookMonth : "\(first.bookDay) to \(last.bookDay)"
        neighbours = [first.adding(-1, .month), last.adding(1, .month)]
            .filter { $0.year >= 1970 && $0 <= visit.today.adding(1, .month).lastOfMonth }
            .map { Link(address: visit.address(ofMonth: $0), text: $0.bookMonth) }
        if isMonth, !isClosed, last < visit.today {
            closing = Link(
                address: "\(visit.root)/close?month=\(first.description.prefix(7))",
                text: "Close " + heading
            )
        }
    }

    private static func explanation(of payout: Payout?) -> String {
        guard let payout else {
            return
                "The movements of your online money since Stripe’s previous payout. Stripe does not say what a manual payout consists of."
        }
        let reference = payout.bankReference.map { ", with the bank reference \($0)" } ?? ""
        return "\(MoneyText.exact(payout.money)) went to \(payout.bankAccount)\(reference). These are the movements of "
            + "the event’s \(payout.purse == .gifts ? "gifts" : "ticket money") since the previous payout."
    }

    private static func results(_ summary: BookSummary) -> [Section] {
        let all = summary.accounts.filter(\.account.isIncomeOrExpense)
        return Set(all.map(\.currency)).sorted().map { currency in
            let accounts = all.filter { $0.currency == currency }
            let sum = BookFigure("Net income", accounts.reduce(0) { $0 - $1.closing }, currency, isSum: true)
            return Section(name: "Income", figures: accounts.flatMap(figures(of:)) + [sum])
        }
    }

    /// Returns each cause's net income, sorted by currency and then by name. Income without a cause comes last.
    private static func causes(_ summary: BookSummary) -> [Line] {
        let all = summary.accounts.filter(\.account.isIncomeOrExpense)
        return Set(all.map(\.currency)).sorted().flatMap { currency -> [Line] in
            let accounts = all.filter { $0.currency == currency }
            func line(_ event: EventID?) -> Line? {
                let parts = accounts.compactMap { account in
                    account.byCause[event].map { (account: account.account, money: Money(-$0, currency)) }
                }
                return parts.isEmpty ? nil : Line(cause: event.flatMap(summary.period.name(of:)) ?? "No cause", parts)
            }
            let named = summary.events.sorted().compactMap(line).sorted { $0.what.lowercased() < $1.what.lowercased() }
            return named + [line(nil)].compactMap(\.self)
        }
    }

    private static func figures(of account: BookSummary.Account) -> [BookFigure] {
        guard account.account == .refunds else {
            return [BookFigure(account.account.label, -account.closing, account.currency)]
        }
        let tickets = account.ticketRefunds
        return [("Refunds of gifts", account.closing - tickets), ("Refunds of tickets", tickets)].filter { $1 != 0 }
            .map { BookFigure($0, -$1, account.currency) }
    }

    private static func section(_ account: BookSummary.Account, _ visit: BooksVisit) -> Section {
        let currency = account.currency
        let isCarried = account.account.isCarried
        let sign: Int64 = account.account.isOwed ? -1 : 1
        var figures = isCarried ? [BookFigure("Opening balance", sign * account.opening, currency)] : []
        for kind in BookLine.Kind.allCases {
            guard let amount = account.movements[kind] else { continue }
            let reversed = account.reversals[kind]
            if amount != reversed {
                figures.append(BookFigure(kind.sumLabel, sign * (amount - (reversed ?? 0)), currency))
            }
            if let reversed {
                figures.append(BookFigure(kind.sumLabel + ", bounced or corrected", sign * reversed, currency))
            }
        }
        figures.append(
            BookFigure(isCarried ? "Closing balance" : "Total", sign * account.closing, currency, isSum: true)
        )
        let isAtGateway = account.account == .online && visit.ownsGateway
        return Section(name: isAtGateway ? "Held by Stripe" : account.account.label, figures: figures)
    }
}

extension BookAccount {
    /// Whether the account is a liability, whose credit balance the page shows as a positive amount.
    fileprivate var isOwed: Bool { self == .helpers || self == .tax }
    fileprivate var hasSection: Bool { isCarried || isOwed || self == .bank || self == .elsewhere }
    fileprivate var isIncomeOrExpense: Bool { !hasSection && ![.opening, .conversions, .unassigned].contains(self) }
}
