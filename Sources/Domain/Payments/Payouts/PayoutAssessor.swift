import DomainAccounts
import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// Finds the risks of open payouts in one snapshot.
///
/// Events and accounts cost nothing to create, so a fraudster can leave a debt in one event and withdraw from another.
/// A payout can therefore be the platform's loss although its own event covers it.
///
/// Risks are computed at each review. Flags that payments write would add a read to every donation, and flags that a
/// job writes would leave a time in which a payout has no warning. A risk needs an override and does not refuse the
/// payout, because an honest charity can receive flagged money, and only a person can tell it from an accomplice.
///
/// A review reads the history of every wallet that holds or held flagged money. If the ``RefundTrace`` reaches its
/// limit of pages, every payout needs an override. A risk that arises between a step's snapshot and its commit does not
/// stop that step.
struct PayoutAssessor: Sendable {
    private let snapshot: Snapshot
    private let organizers: any Organizers
    private let shortfalls: [EventShortfall]
    private let trace: RefundTrace

    init(
        _ snapshot: Snapshot,
        organizers: any Organizers,
        maxTracedPages: Int = RefundTrace.maxPages
    ) async throws(TransactionError) {
        self.snapshot = snapshot
        self.organizers = organizers
        shortfalls = try await snapshot.eventShortfalls()
        trace = try await RefundTrace(
            from: shortfalls.filter(\.exceedsFees).map(\.event),
            in: snapshot,
            maxPages: maxTracedPages
        )
    }

    /// Returns the risks that no override has accepted yet.
    func risks(of payout: Payout) async throws(TransactionError) -> [PayoutRisk] {
        var risks = try await flags(on: payout)
        if let risk = try await snapshot.riskOfGap(for: payout) { risks.append(risk) }
        if let block = try await snapshot.block(of: payout.requester) {
            risks.append(PayoutRisk(.requesterBlocked, extent: block.version.rawValue, "The requester is blocked."))
        }
        if let associate = payout.associate {
            // The wallet's debt is already deducted from the payable earnings.
            risks += try await eventDebts(of: .personal(associate), owners: [associate], except: nil)
        } else {
            let event = try await snapshot.requiredEvent(payout.event)
            let owners = try await owners(of: event)
            risks += try await standing(of: event, for: payout)
            if let risk = try await otherBankAccount(of: payout, event) { risks.append(risk) }
            risks += try await eventDebts(of: event.organizationID, owners: owners, except: event.id)
            risks += try await walletDebts(of: owners)
        }
        return risks.filter { !payout.hasAccepted($0) }
    }

    /// Returns a risk if the payout does not go to the organization's saved bank account. Any manager can name an
    /// account in a request, but only an owner or an admin can save one. A personal event has no such risk.
    private func otherBankAccount(of payout: Payout, _ event: Event) async throws(TransactionError) -> PayoutRisk? {
        guard let id = event.namedOrganization else { return nil }
        guard let saved = try await snapshot.record(SavedBankAccount.self, at: SavedBankAccount.key(id))?.record else {
            let detail = "The organization has no saved bank account. Ask an owner to save this one in its profile."
            return PayoutRisk(.otherBankAccount, extent: 1, detail)
        }
        guard !saved.matches(payout.bankAccount) else { return nil }
        let detail = "The bank account is not the one that the organization's owners have saved."
        return PayoutRisk(.otherBankAccount, extent: saved.savedAt.milliseconds, detail)
    }

    /// Returns the risks of flagged money. Their texts name no wallet and no amount, because the payment may be an
    /// anonymous donation.
    private func flags(on payout: Payout) async throws(TransactionError) -> [PayoutRisk] {
        var risks: [PayoutRisk] = []
        let origins = trace.origins(of: payout.associate.map { .associate($0) } ?? .event(payout.event))
        var reversals = try await snapshot.flagTimes(of: payout)
        for case (.reversal(let time), let newest) in origins { reversals.append(max(time, newest)) }
        if let newest = reversals.max() {
            let detail =
                "A wallet has paid this recipient with card money that was later charged back or refunded, so the money "
                + "may come from a stolen card."
            risks.append(PayoutRisk(.reversedPayment, extent: newest.rawValue, detail))
        }
        for case (.refund(let origin), let newest) in origins {
            let name = try await snapshot.requiredEvent(origin).details.name
            let detail =
                "A wallet has paid this recipient with money from a refund that “\(name)” could not cover, so the "
                + "same money may be paid out twice."
            risks.append(PayoutRisk(.uncoveredRefund, subject: "\(origin)", extent: newest.rawValue, detail))
        }
        if !trace.isComplete {
            let detail = "There are too many uncovered refunds to check whether their money has reached this recipient."
            risks.append(PayoutRisk(.traceIncomplete, detail))
        }
        return risks
    }

    /// Returns the risks that follow from the requester's role, from hiding by an administrator, and from an early end.
    private func standing(of event: Event, for payout: Payout) async throws(TransactionError) -> [PayoutRisk] {
        var risks: [PayoutRisk] = []
        // A blocked user has no role either, but the block is reported as a separate risk.
        if try await !organizers.upholdsGrants(of: payout.requester, event, in: snapshot),
            try await !snapshot.isBlocked(payout.requester)
        {
            risks.append(PayoutRisk(.requesterRemoved, "The requester no longer manages this event."))
        }
        if event.isHiddenItself { risks.append(PayoutRisk(.eventHidden, "An administrator has hidden this event.")) }
        if try await snapshot.isHidden(event.organizationID) {
            risks.append(PayoutRisk(.organizationHidden, "An administrator has hidden this event's organization."))
        }
        let now = snapshot.timestamp.instant
        if payout.purse == .sales, Payouts.refusal(ofSalesOf: event, at: now) == nil, let date = event.announcedDate,
            date > now
        {
            let detail =
                "The event was closed or moved before its date, \(date). If it is cancelled after this payout, the "
                + "platform advances the buyers' refunds."
            risks.append(PayoutRisk(.closedEarly, extent: date.milliseconds, detail))
        }
        return risks
    }

    // MARK: Debts

    private func owners(of event: Event) async throws(TransactionError) -> [UserID] {
        guard let organization = event.namedOrganization else { return [event.owner] }
        return try await snapshot.members(of: organization)
            .filter(\.isConsentingOwner).map(\.user)
    }

    /// Returns a risk for each indebted event of the same organization, or of an organization with a common owner.
    ///
    /// - Parameter own: The payout's event, which is left out. Its debt causes a refusal, which no override lifts.
    private func eventDebts(
        of organization: OrganizationID,
        owners: [UserID],
        except own: EventID?
    ) async throws(TransactionError) -> [PayoutRisk] {
        let debtors = shortfalls.filter { $0.debt.amount > 0 && $0.event != own }
        guard !debtors.isEmpty else { return [] }
        var related = Set([organization] + owners.map(OrganizationID.personal))
        for owner in owners {
            related.formUnion(try await snapshot.responsibilities(of: owner, atLeast: .owner))
        }
        let relatedDebtors = debtors.filter { related.contains($0.organization) }
        let events = try await snapshot.requiredEvents(relatedDebtors.map(\.event))
        return zip(relatedDebtors, events).map { debtor, event in
            let relation = debtor.organization == organization ? "the same organizer" : "an owner in common"
            let detail = "“\(event.details.name)”, which has \(relation), has a debt in \(debtor.debt.currency)."
            return PayoutRisk(.eventDebt, subject: "\(debtor.event)", extent: debtor.debt.amount.magnitude, detail)
        }
    }

    private func walletDebts(of owners: [UserID]) async throws(TransactionError) -> [PayoutRisk] {
        var risks: [PayoutRisk] = []
        for owner in owners {
            let debts = try await snapshot.debts(of: owner)
            guard !debts.isEmpty else { continue }
            let name = try await snapshot.disclose(.acting(owner)).label
            risks += debts.map { debt in
                let detail = "\(name), an owner, has a debt in \(debt.currency)."
                return PayoutRisk(
                    .ownerDebt,
                    subject: "\(owner) \(debt.currency)",
                    extent: debt.amount.magnitude,
                    detail
                )
            }
        }
        return risks
    }
}
