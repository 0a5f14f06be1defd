import DomainAccounts
package import DomainCore
import DomainLedger
package import DomainPayments
import KVStore

extension DispatchCapability: PaymentPurposeProvider {
    package static func paymentPurpose(in registry: ServiceRegistry) -> any PaymentPurpose {
        OrderPurpose(context: DispatchContext(registry))
    }
}

/// Applies the gateway's decisions to an order.
///
/// A payment holds no transfers, because nothing needs reserving. Only the gateway ends the status `processing`, so money
/// never arrives too late.
struct OrderPurpose: SellerPurpose {
    let context: DispatchContext

    var kind: Payment.Purpose.Kind { .order }

    func succeeded(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> MoneyUse {
        { txn in
            var editor = try await editor(awaiting: payment, in: txn)
            editor.order.billing.payment?.gatewayMethod = payment.gatewayMethod
            try await editor.close(paidBy: .card, .paymentSucceeded, by: nil)
            try await editor.save()
            return .kept
        }
    }

    func declined(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> Void {
        { txn in
            var editor = try await editor(awaiting: payment, in: txn)
            try editor.take(.paymentDeclined, by: nil)
            editor.order.billing.bill.tip = 0
            editor.order.billing.payment?.status = .declined
            try await editor.save()
        }
    }

    func reverse(for refund: Refund, in txn: Transaction) async throws -> [Transfer] {
        try await reverse(for: refund, by: nil, in: txn)
    }

    func reverse(for refund: Refund, by actor: UserID?, in txn: Transaction) async throws -> [Transfer] {
        var editor = try await OrderEditor(try await txn.order(paidBy: refund.purpose), context, in: txn)
        let transfers = try await editor.credit(refund, by: actor)
        try await editor.save()
        return transfers
    }

    func changeChargeback(of payment: Payment, by amount: Int64, in txn: Transaction) async throws {
        var editor = try await OrderEditor(try await txn.order(paidBy: payment.purpose), context, in: txn)
        try await editor.changeChargeback(of: payment, by: amount)
        try await editor.save()
    }

    func isManaged(_ purpose: Payment.Purpose, by user: UserID, in snapshot: Snapshot) async throws -> Bool {
        let order = try await snapshot.order(paidBy: purpose)
        return try await context.organizers.mayOrganize(user, for: order.organization, in: snapshot)
    }

    private func editor(awaiting payment: Payment, in txn: Transaction) async throws -> OrderEditor {
        let order = try await txn.order(paidBy: payment.purpose)
        guard order.status == .processing, order.billing.payment?.id == payment.id, order.bill.money == payment.money
        else { throw TransactionError.unreadable("order \(order.id) does not wait for payment \(payment.id)") }
        return try await OrderEditor(order, context, in: txn)
    }
}

extension RecordView {
    func order(paidBy purpose: Payment.Purpose) async throws(TransactionError) -> Order {
        guard let found = try await order(OrderID(purpose.id)) else {
            throw .unreadable("order \(purpose.id) of a payment or refund is missing")
        }
        return found.record
    }
}
