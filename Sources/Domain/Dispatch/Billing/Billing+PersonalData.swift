import DomainCore
import DomainLedger
import DomainPayments
import KVStore

extension BillingPart {
    static let personalData: [PersonalDataPart] = [
        .export("invoices") { context in
            let prefix = BillingKeys.invoices(ofBuyer: context.user)
            let page = try await context.snapshot.page(Invoice.ofBuyer, under: prefix, context.page).map(\.record)
            return (page.items.map(row), page.next)
        },
        .export("associateBalances") { context in
            (try await context.snapshot.associateBalances(of: context.user).map { ExportValue($0) }, nil)
        },
        .export("associateEntries") { context in
            let page = try await context.snapshot.entries(of: .associate(context.user), context.page)
            return (page.items.map(row), page.next)
        },
        // The check runs in the transaction, so that a concurrent transfer either blocks the erasure or follows it.
        .begin { user, _ in { try await requireSettledAccount(of: user, $0) } },
    ]

    private static func requireSettledAccount(of user: UserID, _ txn: Transaction) async throws {
        guard try await txn.holds(at: .associate(user)).isEmpty() else { throw DomainError.openPayment }
        guard let open = try await txn.associateBalances(of: user).first(where: { $0.amount != 0 }) else { return }
        throw open.amount < 0
            ? DomainError.debtRemains("The associate's balance in \(open.currency) is negative. Repay it first.")
            : DomainError.balanceRemains("The associate has earnings in \(open.currency). Have them paid out first.")
    }

    private static func row(of invoice: Invoice) -> ExportValue {
        let bill = invoice.bill
        let amounts: ExportValue = [
            "currency": .text(bill.currency.code), "baseFee": .integer(bill.baseFee), "time": .integer(bill.time),
            "surcharge": .integer(bill.surcharge), "discount": .integer(bill.discount), "tax": .integer(bill.tax),
            "tip": .integer(bill.tip), "total": .integer(bill.total),
        ]
        return [
            "id": ExportValue(invoice.id), "number": .text(invoice.number.description), "kind": .text(invoice.kindName),
            "orderId": ExportValue(invoice.order), "issuedAt": .text(invoice.issuedAt.description),
            "seller": .text(invoice.sellerName), "buyer": .text(invoice.buyerName),
            "service": .text(invoice.serviceName),
            "paidBy": .text(invoice.gatewayMethod?.name ?? invoice.paidBy.name), "bill": amounts,
        ]
    }

    private static func row(of posting: Posting) -> ExportValue {
        let entry = posting.entry
        return [
            "transactionId": ExportValue(posting.transfer), "kind": .text(entry.labelName ?? entry.namedKind.name),
            "money": ExportValue(entry.money), "reference": .text(String(entry.reference)),
            "createdAt": .text(posting.at.instant.description),
        ]
    }
}
