import DomainCore
import DomainDispatch
import DomainDonors
import DomainLedger
import KVStore

/// A refund or a chargeback of an order of an associate's work, or the reversal of a chargeback.
///
/// The books have these only for the site's own charity, and not by seller. They are therefore read from what the books
/// are made of: a refund from its credit note, and a chargeback from its transfers.
struct OrderReturn {
    let kind: BookEntry.Kind
    let at: Instant
    let creditNote: InvoiceNumber?
    /// The change of the order's net amounts, in minor units. They are negative unless a dispute was won.
    let total: Int64
    let tax: Int64
    let earnings: Int64

    fileprivate init(creditNote note: Invoice) {
        kind = .refund
        at = note.issuedAt
        creditNote = note.number
        total = -note.bill.total
        tax = -note.bill.tax
        earnings = -note.bill.earnings
    }

    /// - Parameter entries: The entries of one commit, in the associate's account and in the account of tax.
    fileprivate init(chargeback entries: [LedgerEntry], at time: Instant) {
        func sum(_ labels: Transfer.Label...) -> Int64 {
            entries.reduce(0) { $0 + ($1.label.map(labels.contains) == true ? $1.money.amount : 0) }
        }
        kind = entries.contains { $0.kind == .disputeWon } ? .chargebackWon : .chargeback
        at = time
        creditNote = nil
        total = sum(.order, .orderTax)
        tax = sum(.orderTax)
        earnings = sum(.order, .orderDiscount, .orderCommission)
    }
}

extension Snapshot {
    /// Returns the returns of each order, oldest first.
    func returns(of orders: [Order]) async throws -> [[OrderReturn]] {
        let times = try await chargebackTimes(of: orders)
        var all: [[OrderReturn]] = []
        for order in orders {
            var returns = try await creditNotes(of: order).map(OrderReturn.init(creditNote:))
            if let own = times[order.id] { returns += try await chargebacks(of: order, at: own) }
            all.append(returns.sorted { $0.at < $1.at })
        }
        return all
    }

    /// No record lists the transfers of an order's chargebacks, so they are searched for around the given times.
    private func chargebacks(of order: Order, at times: [Instant]) async throws -> [OrderReturn] {
        let accounts: [LedgerAccount] = [.associate(order.associate), .platform(.tax, Home(namedBy: order.id))]
        let lists = accounts.map { LedgerKeys.entries(of: $0) }
        var found: Set<Posting> = []
        for time in times {
            var window = IDWindow(TimeRange(from: time, to: time))
            try await window.narrow(to: lists, in: self) { try $0.map { try Posting($0).at.instant } }
            let ranges = lists.map { $0.newestFirst(after: window.after, through: window.through) }
            try await forEachPage(in: ranges) { entries in
                for posting in try entries.map({ try Posting($0) })
                where [.dispute, .disputeWon].contains(posting.entry.kind)
                    && posting.entry.reference == order.billing.payment?.id?.rawValue
                {
                    found.insert(posting)
                }
            }
        }
        return Dictionary(grouping: found, by: \.at).sorted { $0.key < $1.key }.map { commit, postings in
            OrderReturn(chargeback: postings.map(\.entry), at: commit.instant)
        }
    }
}
