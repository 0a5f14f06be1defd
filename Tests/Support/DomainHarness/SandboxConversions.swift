import Domain
import PaymentSandbox

// The sandbox's objects as the domain sees them.

extension Money {
    init?(_ amount: Int64, code: String) {
        guard let currency = Currency(code) else { return nil }
        self.init(amount, currency)
    }
}

extension SettledAmount {
    init?(_ transaction: SandboxTransaction) {
        guard let currency = Currency(transaction.currency) else { return nil }
        self.init(transaction: transaction.id, currency: currency, amount: transaction.amount, fee: transaction.fee)
    }
}

extension PaymentIntent {
    init(_ intent: SandboxIntent, _ mode: GatewayMode) {
        let status: Status =
            switch intent.status {
            case .requiresPaymentMethod: .requiresPaymentMethod
            case .requiresConfirmation: .requiresConfirmation
            case .requiresAction: .requiresAction
            case .processing: .processing
            case .succeeded: .succeeded
            case .canceled: .canceled
            }
        self.init(
            id: intent.id,
            payment: intent.metadata["payment"].flatMap { PaymentID($0) },
            money: Money(intent.amount, code: intent.currency),
            status: status,
            actionURL: status == .requiresAction ? "https://bank.example/\(intent.id)" : nil,
            reason: intent.failure,
            fee: intent.transaction?.currency == intent.currency ? intent.transaction?.fee : nil,
            keptCard: intent.customer.map { KeptCard(method: intent.method, customer: $0) }
        )
        ledger = intent.metadata["ledger"]
        decline = intent.declineCode.map { CardDecline(code: "card_declined", declineCode: $0) }
        settled = intent.transaction.flatMap { SettledAmount($0) }
        memo = ChargeMemo(metadata: intent.metadata)
        method = GatewayMethod(intent.methodType)
        created = Instant(milliseconds: UInt64(intent.created))
        charged = intent.transaction.map { Instant(milliseconds: UInt64($0.created)) }
        self.mode = mode
    }
}

extension CheckoutSession {
    init(_ session: SandboxSession, _ mode: GatewayMode, in book: inout SandboxBook) {
        let parameters = session.parameters
        let status: Status =
            switch session.status {
            case .open: .open
            case .complete: .complete
            case .expired: .expired
            }
        self.init(id: session.id, status: status, expiresAt: Instant(milliseconds: UInt64(parameters.expiresAt)))
        url = status == .open ? "https://checkout.example/\(session.id)" : nil
        payment = parameters.metadata["payment"].flatMap { PaymentID($0) }
        reference = parameters.metadata["reference"]
        ledger = parameters.metadata["ledger"]
        money = parameters.amount.flatMap { Money($0, code: parameters.currency) }
        intent = session.intent.flatMap { book.intent($0, at: 0) }.map { PaymentIntent($0, mode) }
        if status == .complete, let customer = session.customer {
            keptCard = session.savedMethod.map { KeptCard(method: $0, customer: customer) } ?? intent?.keptCard
        }
        self.mode = mode
    }
}

extension GatewayRefund {
    /// The sandbox cannot cancel a refund, so `isCanceled` stays false.
    init(_ refund: SandboxRefund) {
        let status: Status =
            switch refund.status {
            case .pending: .pending
            case .succeeded: .succeeded
            case .failed: .failed(reason: refund.failure ?? "unknown")
            }
        self.init(refund: refund.metadata["refund"].flatMap { RefundID($0) }, status: status)
        id = refund.id
        intent = refund.intent
        money = Money(refund.amount, code: refund.currency)
        ledger = refund.metadata["ledger"]
        failureCode = refund.failure
        awaitsFunds = refund.awaitsFunds
    }
}

extension GatewayDispute {
    init(_ dispute: SandboxDispute) {
        let money = Money(dispute.amount, code: dispute.intent.currency)
        let transactions = dispute.movements.compactMap { movement in
            SettledAmount(movement).map { (settled: $0, rate: movement.rate.map { Double($0) / 1_000_000 }) }
        }
        self.init(
            id: dispute.id,
            payment: dispute.intent.metadata["payment"].flatMap { PaymentID($0) },
            movements: money.map { Movement.movements(of: transactions, disputed: $0, isWon: dispute.status == .won) }
                ?? [],
            isLost: dispute.status == .lost
        )
        isWon = dispute.status == .won
        intent = dispute.intent.id
        ledger = dispute.intent.metadata["ledger"]
        self.money = money
        if dispute.status == .needsResponse { respondBy = Instant(milliseconds: UInt64(dispute.dueBy)) }
    }
}

extension BalanceTransaction {
    init(_ transaction: SandboxTransaction, in book: inout SandboxBook) {
        let created = Instant(milliseconds: UInt64(transaction.created))
        self.init(
            id: transaction.id,
            created: created,
            source: .other(type: "adjustment"),
            settled: SettledAmount(transaction)
        )
        var amount: Int64?
        switch transaction.source {
        case .charge(let id):
            source = .charge
            intent = id
            charge = "ch_\(id)"
            amount = book.intent(id, at: 0)?.amount
        case .refund(let id):
            guard let refund = book.refund(id, at: 0) else { break }
            source = .refund(GatewayRefund(refund))
            intent = refund.intent
            amount = -refund.amount
        case .refundFailure(let id):
            guard let refund = book.refund(id, at: 0) else { break }
            source = .refundFailure(GatewayRefund(refund))
            intent = refund.intent
            amount = refund.amount
        case .dispute(let id):
            guard let dispute = book.dispute(id, at: 0).map({ GatewayDispute($0) }) else { break }
            source = .dispute(dispute)
            intent = dispute.intent
            amount = dispute.movements.first { $0.id == transaction.id }?.amount
        case .payout(let id): source = .payout(id: id)
        case .payoutFailure(let id):
            source = .payout(id: id)
            payoutFailure = book.payout(id, at: 0)?.failure?.message
        case .reserve: source = .other(type: "reserved_funds")
        case .advance: source = .other(type: transaction.amount < 0 ? "advance_funding" : "advance")
        case .fee: source = .fee
        case .topUp: source = .other(type: "topup")
        case .contribution: source = .other(type: "contribution")
        case .minimumBalance:
            source = .other(type: "payout_minimum_balance_" + (transaction.amount < 0 ? "hold" : "release"))
        case .adjustment: break
        }
        guard let charged = intent.flatMap({ book.intent($0, at: 0) }) else { return }
        money = amount.flatMap { Money($0, code: charged.currency) }
        payment = charged.metadata["payment"].flatMap { PaymentID($0) }
        ledger = charged.metadata["ledger"]
    }
}
