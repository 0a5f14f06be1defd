import DomainCore
import KVStore

/// Applies the outcome of a payment with a ``GiftPart`` to both purposes in one commit. The gift is made only if the
/// sale succeeds.
struct TwoPartPurpose: OwingPurpose, CreditingPurpose {
    let sale: any PaymentPurpose
    let gift: any PaymentPurpose

    var kind: Payment.Purpose.Kind { sale.kind }

    func succeeded(_ payment: Payment) async throws -> @Sendable (Transaction) async throws -> MoneyUse {
        let sell = try await sale.succeeded(payment)
        let give = try await gift.succeeded(payment)
        let void = try await gift.declined(payment)
        return { txn in
            if try await sell(txn) == .kept { return try await give(txn) }
            try await void(txn)
            return .tooLate
        }
    }

    func declined(_ payment: Payment) async throws -> JobChanges {
        try await both { try await $0.declined(payment) }
    }

    func disputed(_ payment: Payment, _ news: DisputeUpdate) async throws -> JobChanges {
        try await both { try await $0.disputed(payment, news) }
    }

    func chargebackReduced(_ payment: Payment) async throws -> JobChanges {
        try await both { purpose in
            guard let purpose = purpose as? any OwingPurpose else { return { _ in } }
            return try await purpose.chargebackReduced(payment)
        }
    }

    func recipients(of payment: Payment) async throws -> [RefundOrder.Share] {
        let sold = try await sale.recipients(of: payment)
        guard !sold.isEmpty else { return [] }
        return try await sold + gift.recipients(of: payment)
    }

    func credits(of payment: Payment, in view: some RecordView) async throws -> [PaymentCredit] {
        try await sale.eventCredits(of: payment, in: view) + gift.eventCredits(of: payment, in: view)
    }

    private func both(_ prepare: (any PaymentPurpose) async throws -> JobChanges) async throws -> JobChanges {
        let first = try await prepare(sale)
        let second = try await prepare(gift)
        return { txn in
            try await first(txn)
            try await second(txn)
        }
    }
}
