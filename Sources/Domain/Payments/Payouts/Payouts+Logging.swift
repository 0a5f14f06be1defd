import DomainAccounts
import DomainCore
import DomainEvents
import KVStore

/// Logs the steps of a payout in their transactions. `recordSensitive` can refuse a step, for example if the caller's
/// login is not recent enough. `event` is nil if an associate is paid.
extension Payouts {
    func recordRequest(of payout: Payout, _ event: Event?, in txn: Transaction) async throws {
        try await services.recordSensitive(
            .payoutRequested,
            by: payout.requester,
            for: event?.organizationID,
            event: event?.id,
            subject: payout.id.rawValue,
            amount: payout.money,
            in: txn
        )
    }

    func record(_ decision: Decision, on payout: Payout, _ event: Event?, in txn: Transaction) async throws {
        if decision.step == .approve || decision.overrides {
            // Refuses an administrator who was promoted recently, or who has recently promoted the requester.
            try await txn.requireIndependent(approver: decision.user, of: payout.requester)
        }
        let action: SensitiveAction
        switch decision.step {
        case .approve: action = .payoutApproved
        case .reject: action = .payoutRejected
        case .pay: action = .payoutPaid
        case .fail: action = .payoutFailed
        case .cancel:
            // Cancelling stops a wrong payout, so it needs no recent login.
            guard let event else { return }
            return try await services.recordActivity(
                ActivityAction("payout-cancelled", "took back a payout"),
                by: decision.user,
                for: event.organizationID,
                event: event.id,
                subject: payout.id.rawValue,
                amount: payout.money,
                in: txn
            )
        }
        try await services.recordSensitive(action, by: decision.user, subject: payout.id.rawValue, in: txn)
    }
}
