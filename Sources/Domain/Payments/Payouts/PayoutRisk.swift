import DomainCore
import KVStore

/// A reason why approving or paying a payout needs an administrator's override.
struct PayoutRisk: Hashable, Sendable {
    /// The raw values are stored, and used in the API.
    enum Reason: String, Sendable, CaseIterable {
        /// A wallet has paid the recipient with card money that was later charged back or refunded.
        case reversedPayment = "reversed-payment"
        /// A wallet has paid the recipient with a refund that its event could not cover.
        case uncoveredRefund = "uncovered-refund"
        /// ``RefundTrace`` has reached its limit, so the two risks above cannot be ruled out.
        case traceIncomplete = "trace-incomplete"
        /// Another event of the same organization, or of an organization with a common owner, has a debt.
        case eventDebt = "event-debt"
        /// The wallet of one of the organization's owners has a debt.
        case ownerDebt = "owner-debt"
        /// Sales are paid out before the date that buyers were given.
        case closedEarly = "closed-early"
        case eventHidden = "event-hidden"
        case organizationHidden = "organization-hidden"
        case requesterBlocked = "requester-blocked"
        /// The requester no longer manages the event.
        case requesterRemoved = "requester-removed"
        /// The cluster has lost data, which may include an earlier payout of the same money.
        case dataGap = "data-gap"
        /// The payout does not go to the bank account that the organization has saved, or it has saved none.
        case otherBankAccount = "other-bank-account"
    }

    let reason: Reason
    /// Distinguishes risks with the same reason, such as the debts of two events.
    let subject: String
    /// The size of the risk: an amount, a timestamp, or a constant if it has no size. A risk that grows after an
    /// override needs another override.
    let extent: UInt64
    let detail: String

    init(_ reason: Reason, subject: String = "", extent: UInt64 = 0, _ detail: String) {
        self.reason = reason
        self.subject = subject
        self.extent = extent
        self.detail = detail
    }
}

/// A ``PayoutRisk`` that an override has accepted.
struct AcceptedRisk: Record, Hashable {
    fileprivate let reason: String
    private let subject: String
    private let extent: UInt64
    var unknownFields = UnknownFields()

    init(_ risk: PayoutRisk) {
        reason = risk.reason.rawValue
        subject = risk.subject
        extent = risk.extent
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reason = try reader.text(1)
        subject = try reader.text(2)
        extent = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.text(1, reason)
        writer.text(2, subject)
        writer.number(3, extent)
    }

    func covers(_ risk: PayoutRisk) -> Bool {
        reason == risk.reason.rawValue && subject == risk.subject && extent >= risk.extent
    }
}

extension Payout {
    /// The maximum number of accepted risks, which limits the record's size. Further risks need an override at each
    /// step.
    private static let maxAcceptedRisks = 100

    var hasAcceptedFlaggedMoney: Bool {
        overriddenThrough != nil || acceptedRisks.contains { $0.reason == PayoutRisk.Reason.uncoveredRefund.rawValue }
    }

    func hasAccepted(_ risk: PayoutRisk) -> Bool {
        if risk.reason == .reversedPayment { return risk.extent <= overriddenThrough ?? 0 }
        return acceptedRisks.contains { $0.covers(risk) }
    }

    /// Records a decision's override.
    ///
    /// - Throws: `override-needed` if there are risks and the decision has no override.
    mutating func accept(_ risks: [PayoutRisk], by decision: Payouts.Decision) throws(DomainError) {
        guard !risks.isEmpty else { return }
        guard decision.overrides else { throw .overrideNeeded(risks) }
        overrider = decision.user
        for risk in risks {
            if risk.reason == .reversedPayment {
                overriddenThrough = risk.extent
            } else if acceptedRisks.count < Self.maxAcceptedRisks {
                acceptedRisks.append(AcceptedRisk(risk))
            }
        }
    }
}

extension DomainError {
    static let ownOverride = DomainError(
        .forbidden,
        "forbidden",
        "You requested this payout, so only another administrator can override its warnings."
    )

    static func overrideNeeded(_ risks: [PayoutRisk]) -> DomainError {
        let sentences = risks.map(\.detail) + ["To pay it out anyway, repeat the step with an override."]
        return DomainError(.conflict, "override-needed", sentences.joined(separator: " "))
    }
}
