import DomainAccounts
package import DomainCore
import DomainEvents
import KVStore

/// A payout with the details for an administrator's review.
package struct PayoutReview: Hashable, Sendable {
    package let payout: Payout
    package internal(set) var eventName: String?
    /// The requester's user name. After the requester's erasure, only an open or paid payout keeps the name.
    package internal(set) var requesterName: String?
    /// The warnings. The list is empty unless the payout is open and the caller has asked for warnings.
    package internal(set) var warnings: [PayoutWarning] = []
    /// Whether the ledger is in test mode, so that the payout is not real money.
    package internal(set) var isTestMode: Bool
    /// Whether the payout cannot be approved, and only an administrator other than the requester can record it as sent.
    /// Always false in a review without warnings.
    package internal(set) var isUncovered = false

    /// Creates a review without names. Names must not be stored in a response, because an erasure would miss them
    /// there.
    package init(_ payout: Payout, isTestMode: Bool) {
        self.payout = payout
        self.isTestMode = isTestMode
    }

    /// Whether `approve` and `pay` are refused without ``Payouts/Decision/overrides``. Always false in a review
    /// without warnings.
    package var needsOverride: Bool { warnings.contains { $0.reason != nil } }
}

/// A reason to look closely at a payout. If `approve` would be refused for this reason, `code` is the refusal's code.
package struct PayoutWarning: Hashable, Sendable {
    package let code: String
    package let detail: String
    /// The ``PayoutRisk/Reason`` for which an override is needed. Nil for a refusal that no override lifts, and for a
    /// warning that blocks nothing.
    package private(set) var reason: String?

    init(_ code: String, _ detail: String) {
        self.code = code
        self.detail = detail
    }

    init(_ refusal: DomainError) { self.init(refusal.code, refusal.detail) }

    init(_ risk: PayoutRisk) {
        let refusal = DomainError.overrideNeeded([risk])
        self.init(refusal.code, refusal.detail)
        reason = risk.reason.rawValue
    }
}

extension DomainError {
    fileprivate static let booksUnverified = DomainError(
        .conflict,
        payoutUncovered.code,
        "The cluster has recovered from the loss of a majority, so its balances may be wrong. Payouts are held until "
            + "`galactl verify` passes."
    )

    static let payoutUncovered = DomainError(
        .conflict,
        "payout-uncovered",
        "The event no longer has this money, or buyers can still claim it. Do not send it."
    )

    fileprivate static let feePending = DomainError(
        .conflict,
        payoutUncovered.code,
        "The card fees for a part of this money are not known yet. Try again in a few minutes."
    )
}

extension Payouts {
    package var isTestMode: Bool { get async { await ledger?.isTestMode ?? false } }

    /// Returns the payouts with a status, or all, newest first. A page may be short or empty and still have a next
    /// page. The reviews have warnings, so the caller must require an administrator.
    package func queue(status: Payout.Status?, _ page: PageRequest) async throws -> Page<PayoutReview> {
        let snapshot = try await services.database.snapshot()
        guard let status else { return try await reviews(of: all(page, snapshot), withWarnings: true) }
        let found: Page<Payout> = try await page.select(
            where: { $0.status == status },
            in: { part throws(TransactionError) in try await all(part, snapshot) }
        )
        return try await reviews(of: found, withWarnings: true)
    }

    /// Returns the review of one payout.
    ///
    /// - Parameter withWarnings: True only for administrators, because a warning would alert a fraudster.
    package func review(_ payout: Payout, withWarnings: Bool = true) async throws -> PayoutReview {
        try await reviews(of: [payout], withWarnings: withWarnings)[0]
    }

    package func reviews(of page: Page<Payout>, withWarnings: Bool) async throws -> Page<PayoutReview> {
        Page(items: try await reviews(of: page.items, withWarnings: withWarnings), places: page.places, next: page.next)
    }

    private func reviews(of payouts: [Payout], withWarnings: Bool) async throws -> [PayoutReview] {
        let snapshot = try await services.database.snapshot()
        let isAssessed = withWarnings && payouts.contains(where: \.status.isOpen)
        let assessor = isAssessed ? try await PayoutAssessor(snapshot, organizers: organizers) : nil
        let cached = snapshot.remembering()
        var reviews: [PayoutReview] = []
        for payout in payouts { reviews.append(try await review(payout, assessor, cached)) }
        return reviews
    }

    /// - Parameter assessor: The source of the payout's risks, or nil to leave out all warnings.
    private func review(
        _ payout: Payout,
        _ assessor: PayoutAssessor?,
        _ snapshot: Snapshot
    ) async throws -> PayoutReview {
        let event = payout.associate == nil ? try await snapshot.requiredEvent(payout.event) : nil
        let requester = try await snapshot.user(payout.requester)
        var review = PayoutReview(payout, isTestMode: await isTestMode)
        review.eventName = event?.details.name
        review.requesterName = requester?.username.description ?? payout.erasedRequester
        guard let assessor, payout.status.isOpen else { return review }
        if let event {
            review.warnings = try await clearance(of: payout, event, snapshot).refusals.map { PayoutWarning($0) }
        } else if try await snapshot.payableEarnings(of: payout.requester, payout.money.currency) < 0 {
            review.warnings = [PayoutWarning(DomainError.earningsUncovered)]
        }
        review.isUncovered = !review.warnings.isEmpty
        if payout.status == .approved {
            let advice = " If the money has been sent, record it as paid: any shortfall is a debt."
            review.warnings = review.warnings.map { PayoutWarning($0.code, $0.detail + advice) }
        }
        if try await RecoveryHold.since(in: snapshot, of: services.database) != nil {
            review.warnings.append(PayoutWarning(DomainError.booksUnverified))
        }
        review.warnings += try await assessor.risks(of: payout).map { PayoutWarning($0) }
        if try await ledger?.unreviewedTestMoney().isEmpty == false { review.warnings.append(.testMoney) }
        return review
    }

    /// The result of checking an open payout before it is approved or paid.
    struct Clearance {
        /// Why the money must not be sent. No override lifts a refusal.
        var refusals: [DomainError] = []
        /// The conditions under which the payout is still covered at commit.
        var floors: [CounterFloor] = []
    }

    func clearance(of payout: Payout, _ event: Event, _ snapshot: Snapshot) async throws -> Clearance {
        var clearance = Clearance()
        let balance = try await cover(of: event, payout.purse, snapshot)
        if payout.purse == .sales, let refusal = Self.refusal(ofSalesOf: event, at: snapshot.timestamp.instant) {
            clearance.refusals.append(refusal)
        } else if balance.surplus(of: payout.purse) < 0 {
            clearance.refusals.append(
                balance.withoutFeeReserves.surplus(of: payout.purse) < 0 ? .payoutUncovered : .feePending
            )
        } else {
            clearance.floors = balance.floors
        }
        return clearance
    }

    /// Returns the risks for which a step needs an override.
    ///
    /// - Throws: `payout-uncovered` during a ``RecoveryHold``, which no override lifts.
    func risks(of payout: Payout, before step: Payout.Step, _ snapshot: Snapshot) async throws -> [PayoutRisk] {
        guard payout.status.isOpen, step == .approve || step == .pay else { return [] }
        guard try await RecoveryHold.since(in: snapshot, of: services.database) == nil else {
            throw DomainError.booksUnverified
        }
        return try await PayoutAssessor(snapshot, organizers: organizers).risks(of: payout)
    }
}
