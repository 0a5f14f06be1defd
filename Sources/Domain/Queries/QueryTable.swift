/// A table that queries can read. Each has the rows of one organization.
package enum QueryTable: String, Hashable, Sendable, CaseIterable {
    case books
    case allGifts = "all_gifts"
    case gifts
    case tickets
    case sales
    case refunds
    case movements
    case answers
    case orders
    case orderMovements = "order_movements"
    case allSales = "all_sales"
    case allRefunds = "all_refunds"
    case allDonations = "all_donations"
    case recurringGifts = "recurring_gifts"

    /// A sentence for users that says what the table's rows are.
    package var about: String {
        switch self {
        case .books: "A row for each movement of money, by its day in the books. Use it for the figures of a period."
        case .sales: "A row for each ticket or its share of a payment, and for each bounce, refund and chargeback."
        case .allGifts: "A row for each gift: online, offline or imported."
        case .allDonations: "A row for each gift, even if it has bounced, and a negative row for each bounce."
        case .gifts: "A row for each online gift. Cheques, cash and imported gifts are only in all_gifts."
        case .recurringGifts: "A row for each cause's share of a recurring gift that has not ended."
        case .tickets: "A row for each ticket."
        case .refunds: "A row for each refund to a card or wallet."
        case .allSales: "A row for each ticket. If it is paid offline, a row for its share of each payment and bounce."
        case .allRefunds: "A row for each refund, including those that you paid yourselves."
        case .movements: "A row for each posted transfer of an event's account."
        case .answers: "A row for each attendee of a meeting."
        case .orders: "A row for each order of an associate's work."
        case .orderMovements: "A row for each order of an associate's work, and for each refund and chargeback."
        }
    }

    package var columns: [QueryColumn] {
        fields.map { QueryColumn(name: $0.field.rawValue, type: $0.field.type, about: $0.about) }
    }

    /// The columns of orders that agree with the ledger.
    private static let netOrderFields: [(QueryField, String)] = [
        (.settlement, "paid, partly-refunded, refunded or charged-back; null without an invoice"),
        (.net, "What was paid, less refunds and chargebacks; null without an invoice"),
        (.netDiscount, "The discount on net"), (.netTax, "The tax in net"), (.netTip, "The tip in net"),
        (.netCommission, "The platform's share of net"), (.netEarnings, "What the associate keeps of net"),
    ]

    private static let bookFields: [(QueryField, String)] = [
        (.net, "The change of the asset; negative if money left"),
        (.paid, "What a donor or buyer paid; negative for a bounce"),
        (.paidBack, "What was refunded or charged back; negative for a dispute that was won"),
        (.kind, "gift, tickets, refund, chargeback, chargeback-won, bounce, correction, fee, payout, deposit, …"),
        (.account, "gifts or sales; null without an event"),
        (.asset, "online, undeposited, bank, elsewhere, receivable or helpers; null before the books' first day"),
        (.source, "wallet, card (any method of the gateway), cash, cheque, transfer or other"),
        (.date, "The day on which the money moved, even if its month was closed"),
        (.reference, "A cheque's number, or the bank's reference"), (.reason, "The reason given for a refund"),
    ]

    var fields: [(field: QueryField, about: String)] {
        let event: [(QueryField, String)] = [(.eventId, "The event's id"), (.event, "The event's name")]
        let currency = (QueryField.currency, "The currency, such as EUR")
        let returned = (QueryField.returned, "The part that was refunded or charged back")
        let gift: [(QueryField, String)] = [
            currency, (.amount, "The amount given"), returned,
            (.donor, "The donor's name; null if anonymous or deleted"), (.message, "The donor's message"),
        ]
        let donorID = (QueryField.donorId, "The donor's id, which tells namesakes apart; null if anonymous")
        switch self {
        case .books:
            let buyer = (QueryField.buyer, "The name of the buyer of tickets; null if deleted")
            let first: [(QueryField, String)] = [
                (.id, "The id of the gift, order, payout or deposit; a return has the id of what it returns"),
                (.at, "When it was posted, or the start of its day in the books"),
            ]
            return first + event + [currency] + Self.bookFields + gift.suffix(2) + [donorID, buyer]
        case .sales:
            let own: [(QueryField, String)] = [
                (.id, "The ticket's id; for a row from the books, the id of the order or offline payment"),
                (.at, "When it was paid or returned, or the start of the day of an offline entry"),
                (.paidBack, "What was refunded or charged back; negative for a dispute that was won"),
            ]
            let shared = Self.allSales.fields.map { column in own.first { $0.0 == column.field } ?? column }
            return shared + [(.kind, "tickets, bounce, correction, refund, chargeback or chargeback-won")]
        case .gifts:
            return [(.id, "The transaction's id"), (.at, "When it was settled")] + event + gift
                + [(.source, "wallet, or card for any method of the gateway"), donorID]
        case .allGifts:
            let first: [(QueryField, String)] = [
                (.id, "The id of the transaction or the offline gift"),
                (.at, "When it was given; for an offline gift, the start of its day"),
            ]
            return first + event + gift + [
                (.source, "wallet, card (any method of the gateway), cash, cheque, transfer or other"), donorID,
                (.date, "The day on its receipt, such as 2027-03-28"), (.net, "The amount less what was returned"),
                (.coveredFee, "The part of the amount that the donor added for the card fee"),
                (.fee, "The gateway's fee, whoever bears it; null until it is known"),
                (.receipt, "The receipt's number; null if anonymous"),
                (.gatewayId, "The gateway's id of the charge; null if anonymous"),
                (.reference, "A cheque's number, or an id on another platform"),
            ]
        case .allDonations:
            let first: [(QueryField, String)] = [
                (.id, "The id of the transaction or the offline gift"),
                (.at, "When it was given, or the start of the day of an offline gift or bounce"),
            ]
            let shared: [(QueryField, String)] = Self.allGifts.fields.filter {
                [.donor, .message, .source, .donorId].contains($0.field)
            }
            return first + event + [currency, (.amount, "The amount given; negative for a bounce"), returned] + shared
        case .recurringGifts:
            return [(.id, "The id of its latest transaction"), (.at, "When it began")] + event + [
                currency, (.amount, "The share of each gift"), (.interval, "weekly, monthly or yearly"),
                (.yearly, "The income to expect in a year; 0 if it has lapsed or is paused"),
                (.status, "active, retrying, lapsed or paused"), (.reason, "Why it is not active"),
                (.nextAt, "When it is next charged"), (.lastPaidAt, "When it was last paid"),
                (.donor, "The donor's name; null if anonymous or deleted"), donorID,
            ]
        case .tickets:
            return [(.id, "The ticket's id"), (.at, "When it was sold")] + event + [
                currency, (.amount, "The price paid by card or wallet"), returned,
                (.type, "The name of the ticket type"),
                (.status, "valid, used, refunded, cancelled or suspended"),
                (.holder, "The holder's name; null until they accept a ticket that was given to them, and if deleted"),
                (.usedAt, "When it was checked in"),
                (.gate, "Where it was checked in"),
                (.tableNumber, "The table at which the guest is seated"),
                (
                    .paidOffline,
                    "Its share of a cheque, cash or transfer, even if that was returned or voided; not in amount"
                ),
                (.price, "Its price, however it is paid"), (.paid, "What has been paid for it, by any method"),
                (.paidBack, "The part of paid that was refunded, charged back or returned by staff"),
                (.due, "Its share of what an unpaid order still owes"),
            ]
        case .allSales:
            let first: [(QueryField, String)] = [
                (.id, "The ticket's id; the payment's if that has bought no tickets"),
                (.at, "When it was sold, or the start of the day of an offline payment or bounce"),
            ]
            let ticket: [(QueryField, String)] = Self.tickets.fields.filter {
                [.type, .status, .holder].contains($0.field)
            }
            let money: [(QueryField, String)] = [
                currency, (.paid, "What was paid; negative for a bounce"),
                (.paidBack, "The part of paid that was refunded or charged back, at any time"),
                (.price, "Its price; 0 in a ticket's further rows"),
                (.due, "Its share of what an unpaid order still owes; 0 in a ticket's further rows"),
            ]
            return first + event + money + ticket
        case .refunds, .allRefunds:
            let id = self == .refunds ? "The refund's id" : "The id of the refund, or of its offline payment"
            return [(.id, id), (.at, "When it began")] + event + [
                currency, (.amount, "The event's share"), (.status, "processing or succeeded"),
                (.reason, "The reason given"),
            ]
        case .movements:
            return [(.id, "The transaction's id"), (.at, "When it was posted")] + event + [
                currency, (.amount, "The change of the balance; negative if money left"), (.account, "gifts or sales"),
                (.kind, "donation, ticket-sale, refund, dispute, dispute-won, payout, …"),
                (.reference, "The bank's reference of a payout"),
            ]
        case .answers:
            return [(.id, "The attendee's id"), (.at, "When they answered, or else were invited")] + event + [
                (.meetingId, "The meeting's id"), (.meeting, "The meeting's name"),
                (.answer, "invited, accepted, rejected or maybe"),
                (.attendee, "The attendee's name; null for a user who has not accepted, and if deleted"),
            ]
        case .orders:
            let billed: [(QueryField, String)] = [
                currency, (.amount, "The bill's total; null before the end, and if cancelled for free or waived"),
                returned,
                (.discount, "The discount, which the platform pays"), (.tax, "The tax as billed"), (.tip, "The tip"),
                (.commission, "The platform's share"), (.earnings, "The associate's share as billed"),
                (.service, "The service's name"), (.zone, "The zone's name"),
                (.status, "accepted, arrived, started, unpaid, processing, closed or cancelled"),
                (.outcome, "completed, cancelled or no-show"), (.minutes, "The billed minutes"),
                (.requester, "The requester's name; null if deleted"),
                (.associate, "The associate's name; null if deleted"),
                (.closedAt, "When it was paid or waived"),
                (.source, "wallet, card (any method of the gateway), cash, none or waived"),
                (.invoice, "The invoice's number"),
            ]
            return [(.id, "The order's id"), (.at, "When it was accepted")] + event + billed + Self.netOrderFields
        case .orderMovements:
            let own: [(QueryField, String)] = [
                (.at, "When it was paid or returned; for an order without an invoice, when it was accepted"),
                (.kind, "order, refund, chargeback or chargeback-won"),
                (.invoice, "The number of the invoice or credit note"),
                (.returned, "What was refunded or charged back; negative for a dispute that was won"),
                (.net, "What was paid; negative if it was returned, and null without an invoice"),
            ]
            let shared: [QueryField] = [
                .eventId, .event, .service, .requester, .associate, .status, .source, .settlement, .currency, .amount,
                .tax, .earnings, .netTax, .netEarnings,
            ]
            let columns: [(QueryField, String)] = Self.orders.fields.filter { shared.contains($0.field) }
            return [(.id, "The order's id")] + own + columns
        }
    }
}

/// A column of any table.
enum QueryField: String, Hashable, Sendable {
    case id, at, eventId, event
    case currency, amount, returned
    case donor, donorId, buyer, message, source
    case date, net, coveredFee, fee, receipt, gatewayId, reference
    case type, status, holder, usedAt, gate, tableNumber, paidOffline
    case price, paid, paidBack, due
    case reason, account, kind, asset
    case interval, yearly, nextAt, lastPaidAt
    case meetingId, meeting, answer, attendee
    case service, zone, outcome, minutes, requester, associate, closedAt, invoice
    case discount, tax, tip, commission, earnings
    case settlement, netDiscount, netTax, netTip, netCommission, netEarnings
    /// When staff recorded an offline payment, bounce or refund. No query can name it: see ``LateEntries``.
    case recordedAt

    var type: QueryType {
        switch self {
        case .at, .usedAt, .closedAt, .recordedAt: .time
        case .amount, .returned, .discount, .tax, .tip, .commission, .earnings, .net, .coveredFee, .fee, .paidOffline:
            .money
        case .price, .paid, .paidBack, .due, .netDiscount, .netTax, .netTip, .netCommission, .netEarnings: .money
        case .nextAt, .lastPaidAt: .time
        case .yearly: .money
        case .minutes, .tableNumber: .integer
        default: .text
        }
    }
}
