import APIPageFramework
import APISiteServices

/// A request for a page of the books of the organization in the path. Creating it admits managers, owners
/// and admins, but each method of ``books`` refuses an admin who is not a manager or an owner.
package struct BooksVisit: Sendable {
    package static let path = "/organizations/{organization}/books"

    private let organization: OrganizationVisit
    let books: Books
    let zone: NamedTimeZone
    let today: CalendarDate
    /// Whether the organization is the site's own charity, which Stripe pays directly.
    let ownsGateway: Bool

    init(_ call: PageCall, _ platform: Platform) async throws {
        organization = try await OrganizationVisit(call, as: .manager, platform)
        books = Books(of: organization.id, for: try call.user(), platform.services)
        zone = NamedTimeZone(storedOrUTC: organization.identity?.profile.timeZone)
        today = zone.date(at: platform.services.now)
        ownsGateway = await platform.siteIdentity().charity == organization.id
    }

    var root: String { organization.home + "/books" }

    func address(ofMonth day: CalendarDate) -> String { "\(root)?from=\(day.start(of: .month))" }
}

/// A row of the partial `book-figures`.
struct BookFigure: Sendable {
    let label: String
    let amount: String
    let isSum: Bool

    init(_ label: String, _ amount: Int64, _ currency: Currency, isSum: Bool = false) {
        self.label = label
        self.amount = MoneyText.exact(Money(amount, currency))
        self.isSum = isSum
    }
}

extension CalendarDate {
    var bookMonth: String { "\(monthName) \(year)" }
    var bookDay: String { "\(day) \(bookMonth)" }
}

extension BookAccount {
    var label: String {
        switch self {
        case .online: "Held by this site"
        case .undeposited: "Cheques and cash in hand"
        case .bank: "Your bank"
        case .elsewhere: "Received elsewhere"
        case .fees: "Card fees"
        case .adjustments: "Write-offs and adjustments"
        case .giftAid: "Gift Aid"
        case .receivable: "Gift Aid that HMRC owes"
        case .opening: "Before the first day"
        case .otherIncome: "Other income at Stripe"
        case .conversions: "Currency conversions"
        case .unassigned: "Wallets, reserves and unassigned money"
        case .helpers: "Owed to helpers"
        case .tax: "Tax owed on orders"
        case .commission: "Commission on orders"
        case .discounts: "Discounts on orders"
        case .gifts, .tickets, .refunds, .chargebacks: CountText.capital(name)
        }
    }
}

extension BookLine.Kind {
    var label: String {
        switch self {
        case .giftAid: "Gift Aid"
        case .giftAidPayment: "Gift Aid payment"
        case .history, .otherIncome, .unassigned: account.label
        case .orderRefund: "Order refund"
        case .orderChargeback: "Order chargeback"
        case .helperPayout: "Helper payout"
        case .walletRepayment: "Wallet repayment"
        default: CountText.capital(name)
        }
    }

    /// The label of the sum of such lines.
    var sumLabel: String {
        switch account {
        case .bank, .helpers: label + "s"
        case .tax: "Tax on orders"
        default: account.label
        }
    }
}
