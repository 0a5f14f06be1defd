package import DomainAccounts
package import DomainCore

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
