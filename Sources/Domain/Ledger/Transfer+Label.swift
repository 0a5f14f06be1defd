extension Transfer {
    /// A more specific reason than ``Kind``.
    package enum Label: UInt64, Hashable, Sendable, CaseIterable {
        /// dispute-loss → a debtor: the platform bears a debt.
        case writeOff = 1
        /// A debtor → dispute-loss: a won dispute cancels a write-off.
        case writeOffReversal = 2
        /// bank → a debtor: a debt was repaid outside the platform.
        case repayment = 3
        /// Into or out of suspense: a refund that the gateway refused because the payer already had the money.
        case withheld = 4
        /// Out of or back into a wallet: money that a payer received twice.
        case reclaimed = 5
        /// bank → gateway-clearing, or the reverse: the gateway has paid out to the platform's bank.
        case settlement = 8
        /// A change of the gateway's balance that belongs to no payment.
        case gatewayAdjustment = 9
        /// wallet or gateway-clearing → associate: an order's total without its tax.
        case order = 16
        /// wallet, gateway-clearing or, for cash, associate → tax.
        case orderTax = 17
        /// promo → associate.
        case orderDiscount = 18
        /// associate → commission.
        case orderCommission = 19
        /// wallet → associate: an associate repays a debt.
        case associateRepayment = 20

        /// The parts in which an order is booked. A refund or a chargeback reverses each under the same label.
        package static let orderParts: [Label] = [.order, .orderTax, .orderDiscount, .orderCommission]

        /// The name used in the API.
        package var name: String {
            switch self {
            case .writeOff: "write-off"
            case .writeOffReversal: "write-off-reversal"
            case .repayment: "repayment"
            case .withheld: "withheld"
            case .reclaimed: "reclaimed"
            case .settlement: "settlement"
            case .gatewayAdjustment: "gateway-adjustment"
            case .order: "order"
            case .orderTax: "order-tax"
            case .orderDiscount: "order-discount"
            case .orderCommission: "order-commission"
            case .associateRepayment: "associate-repayment"
            }
        }
    }

    package func labelled(_ label: Label?) -> Transfer {
        var transfer = self
        transfer.label = label
        return transfer
    }
}
