import DomainCore
import DomainLedger

/// The transfers that book a bill, or that reverse it.
///
///     order              wallet or gateway-clearing → associate     total − tax (not for cash)
///     order-tax          the same, or for cash the associate → tax  tax
///     order-discount     promo → associate                          discount
///     order-commission   associate → commission                     commission
///
/// The associate's account therefore grows by the earnings, less the total if they hold it in cash. If the cash has a
/// guarantor (see ``OrderBilling/cashGuarantor``), the guarantor's account pays tax and commission instead.
struct OrderBooking {
    struct Leg {
        let label: Transfer.Label
        let debit: LedgerAccount
        let credit: LedgerAccount
        let money: Money
    }

    /// Only legs that move money.
    let legs: [Leg]

    /// - Parameter bill: A negative amount moves in the opposite direction.
    init(
        _ bill: OrderBill,
        of order: OrderID,
        buyer: UserID,
        associate: UserID,
        guarantor: UserID?,
        paidBy method: OrderPayment.Method
    ) {
        let home = Home(namedBy: order)
        let account = LedgerAccount.associate(guarantor ?? associate)
        let source: LedgerAccount =
            switch method {
            case .wallet: .wallet(buyer)
            case .card: .platform(.gatewayClearing, home)
            case .cash, .nothing: account
            }
        func leg(_ label: Transfer.Label, _ debit: LedgerAccount, _ credit: LedgerAccount, _ amount: Int64) -> Leg? {
            guard amount != 0, debit != credit else { return nil }
            let money = Money(abs(amount), bill.currency)
            return Leg(
                label: label,
                debit: amount > 0 ? debit : credit,
                credit: amount > 0 ? credit : debit,
                money: money
            )
        }
        legs = [
            leg(.order, source, account, bill.total - bill.tax),
            leg(.orderTax, source, .platform(.tax, home), bill.tax),
            leg(.orderDiscount, .platform(.promo, home), .associate(associate), bill.discount),
            leg(.orderCommission, account, .platform(.commission, home), bill.commission),
        ].compactMap(\.self)
    }

    init(_ bill: OrderBill, of order: Order) {
        let method = order.billing.payment?.method ?? .nothing
        self.init(
            bill,
            of: order.id,
            buyer: order.requester,
            associate: order.associate,
            guarantor: order.billing.cashGuarantor,
            paidBy: method
        )
    }

    init(of invoice: Invoice) {
        let bill = invoice.correction == nil ? invoice.bill : -invoice.bill
        self.init(
            bill,
            of: invoice.order,
            buyer: invoice.buyer,
            associate: invoice.associate,
            guarantor: invoice.cashGuarantor,
            paidBy: invoice.paidBy
        )
    }

    /// Returns the amount by which the legs change an account's balance.
    func change(of account: LedgerAccount) -> Int64 {
        legs.reduce(0) { $0 + ($1.credit == account ? $1.money.amount : $1.debit == account ? -$1.money.amount : 0) }
    }

    /// - Parameter ids: At least one for each leg.
    func transfers(_ ids: some Sequence<UInt64>, _ kind: Transfer.Kind, reference: UInt64) -> [Transfer] {
        zip(legs, ids).map { leg, id in
            Transfer(id: TransferID(id), from: leg.debit, to: leg.credit, leg.money, kind, reference: reference)
                .labelled(leg.label)
        }
    }
}

extension OrderBill {
    static prefix func - (bill: OrderBill) -> OrderBill { OrderBill(bill.currency) - bill }
}
