import APIPageFramework
import APISiteServices
import DomainDispatch
import KVStore

/// One change of an associate's balance, for the template `associate-money`.
struct EarningsRow: Sendable {
    let title: String
    let amount: String
    let time: Moment
    private(set) var service: String?
    private(set) var href: String?
    private(set) var isPending = false

    init(_ item: AssociateEntry, now: Instant) {
        self.init(item.posting.entry, at: item.posting.at.instant, now: now)
        service = item.serviceName
        href = item.order?.page
    }

    init(hold: Stored<LedgerEntry>, now: Instant) {
        self.init(hold.record, at: hold.version.instant, now: now)
        isPending = true
    }

    private init(_ entry: LedgerEntry, at instant: Instant, now: Instant) {
        title = Self.title(of: entry)
        amount = (entry.money.amount > 0 ? "+" : "") + MoneyText.exact(entry.money)
        time = Moment(instant, now: now)
    }

    private static func title(of entry: LedgerEntry) -> String {
        switch entry.label {
        case .order: title(ofPart: "Payment without tax", entry.kind)
        case .orderTax: title(ofPart: "Tax collected in cash", entry.kind)
        case .orderDiscount: title(ofPart: "Promo code", entry.kind)
        case .orderCommission: title(ofPart: "Commission", entry.kind)
        case .associateRepayment: "Repaid from your wallet"
        case .repayment: "Debt repaid"
        case .writeOff: "Debt written off"
        case .writeOffReversal: "Write-off reversed, because the money came back"
        default: entry.kind == .payout ? "Payout" : "Correction"
        }
    }

    private static func title(ofPart part: String, _ kind: Transfer.Kind) -> String {
        switch kind {
        case .refund: "Refund: " + part.lowercased()
        case .dispute: "Chargeback: " + part.lowercased()
        case .disputeWon: "Chargeback reversed: " + part.lowercased()
        default: part
        }
    }
}
