package import DomainAccounts
package import DomainCore

/// Declares what happens when a user is blocked or removed from an organization, or an event or organization is hidden.
/// The review of an open payout then reports this as a ``PayoutRisk``. The jobs still run, because they finish or
/// report a movement of money that has already begun.
extension PaymentsCapability: RightsProvider {
    package static let grants = [
        Grant("open-payouts", endsWith: [.block, .removal, .hiding])
    ]

    package static let unconditionalJobs: [JobKind] = [
        DeclineJob.kind, PaymentJob.kind, PaymentDeclined.kind, RefundBegun.kind, DisputeRecheck.kind,
        DisputeWatch.kind, GuestWriteOff.kind, AssociatePayoutChanged.kind, TopUpReversed.kind, PayoutRecheck.kind,
        RefundRedirected.kind, RefundResend.kind, RefundJob.kind, FeeDeduction.kind, AssociateDebtSettled.kind,
    ]
}
