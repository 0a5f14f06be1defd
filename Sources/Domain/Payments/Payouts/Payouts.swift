package import DomainAccounts
public import DomainCore
import DomainEvents
import DomainLedger
import KVStore

/// Pays out the money of events and the earnings of associates. ``Payout`` shows the states.
///
/// An organizer or an associate requests a payout. An administrator approves it, sends the money from the platform's
/// bank account, and records the bank's result. Gala itself calls neither the bank nor the gateway. Each step is one
/// commit, which also holds, posts or voids the payout's transfers.
///
/// `approve` checks the payout in two ways:
///
/// - The payout must be *covered*: with its money deducted, the event has no debt and keeps its reserves, such as the
///   sales that buyers can claim. Sales can be paid out only after the event has ended or was closed. No override lifts
///   these refusals.
/// - Each ``PayoutRisk``, such as money that may come from a stolen card, needs the administrator's *override*.
///   ``PayoutAssessor`` finds the risks, and the payout records which were accepted.
///
/// From the approval on, the money may have left the bank at any time. An administrator other than the requester can
/// therefore `pay` a payout that is no longer covered, and the shortfall stays as a debt. A new risk needs an override.
///
/// An event's cover is computed in a snapshot, and the commit requires it again through ``CounterFloor`` conditions, so
/// new gifts do not conflict with it. ``PayoutRecheck`` deals with the open payouts that lose their cover.
public struct Payouts: Sendable {
    private static let maxAttempts = 5

    let services: Services
    let organizers: any Organizers
    let reserveProviders: [any SalesReserveProvider.Type]
    /// The ledger's identity, or nil if the service is used on its own, without payments.
    var ledger: LedgerIdentity?
    var policy = SecurityPolicy()

    package init(_ services: Services, organizers: any Organizers, capabilities: [any Capability.Type]) {
        self.services = services
        self.organizers = organizers
        reserveProviders = capabilities.compactMap { $0 as? any SalesReserveProvider.Type }
    }

    package var handlers: [JobHandler] { [PayoutRecheck.handler(self)] }

    // MARK: Requesting

    /// Requests a payout and holds its money. The requester must be a manager or an owner of the event's organization.
    ///
    /// - Returns: The outcome. Refusals: `insufficient-funds`, `event-not-over`, `event-cancelled`.
    /// - Throws: ``DomainError`` `not-found`, `forbidden`, `invalid`; or ``TransactionError``.
    public func request(
        _ order: PayoutOrder,
        once key: RequestKey,
        answer: (Payout) -> RecordedResponse
    ) async throws -> IdempotentResult {
        var faults = ValidationErrorCollector()
        if !(1...Money.greatestAmount).contains(order.amount) {
            faults.add("/amount", "out-of-range", "must be from 1 to \(Money.greatestAmount) minor units")
        }
        faults.check("/bankAccount", order.bankAccount, characters: 1...100)
        try faults.finish()
        let event = try await event(order.event, for: order.requester, isPrivileged: false)
        var withdrawal = try await plan(order)
        let id = PayoutID(try await services.ids.mint(at: [Home(of: event.id)])[0])
        let once = IdempotentRequest(database: services.database, key: key)
        let runResult = try await once.run(.init(.payout, id)) { txn in
            let payout = try await hold(order, id, withdrawal, in: txn)
            return .concluded(.answered(answer(payout)))
        } explaining: { reason, _ in
            guard reason == .boundReached else { return nil }
            // A concurrent transaction withdrew money from the account.
            withdrawal = try await plan(order)
            return nil
        }
        guard case .concluded(let conclusion) = runResult.progress else {
            throw TransactionError.unreadable("a payout is recorded as begun")
        }
        return IdempotentResult(conclusion, isReplay: runResult.isReplay, at: runResult.at)
    }

    /// Plans the withdrawal of a payout's money.
    ///
    /// - Returns: The plan, or the reason for refusing. The reason is not thrown, because a replayed request must get
    ///   its recorded outcome instead.
    private func plan(_ order: PayoutOrder) async throws -> Result<Withdrawal, DomainError> {
        let snapshot = try await services.database.snapshot()
        let event = try await snapshot.requiredEvent(order.event)
        let balance = try await cover(of: event, order.purse, snapshot)
        let share = RefundOrder.Share(event.id, order.purse, amount: order.amount)
        let withdrawal = try await Withdrawal(
            [share],
            event.currency,
            services,
            reserved: balance.reserved,
            feeRule: .keepsReserves
        )
        return withdrawal.map { .success($0) } ?? .failure(balance.refusal(ofPayoutFrom: order.purse))
    }

    private func hold(
        _ order: PayoutOrder,
        _ id: PayoutID,
        _ plan: Result<Withdrawal, DomainError>,
        in txn: Transaction
    ) async throws -> Payout {
        guard let event = try await txn.event(order.event) else { throw DomainError.notFound }
        let now = try await txn.now()
        if order.purse == .sales, let refusal = Self.refusal(ofSalesOf: event, at: now) { throw refusal }
        let withdrawal = try plan.get()
        try await txn.recordAction(of: order.requester, for: event.organizationID)
        let payout = Payout(order, id: id, event.currency, transfers: withdrawal.ids(of: 0), made: now)
        let transfers = try withdrawal.transfers(of: 0, .payout, reference: id.rawValue, in: txn) { id in
            .platform(.bank, Home(namedBy: id))
        }
        for transfer in transfers { try Ledger.hold(transfer, since: now, in: txn) }
        try txn.add(order.amount, to: EventFunds.spent(.paidOut, from: order.purse, of: order.event).bytes)
        try await txn.insert(payout)
        try await txn.publishStatus(of: payout)
        try await recordRequest(of: payout, event, in: txn)
        try await notifyOwners(of: payout, event, in: txn)
        return payout
    }

    // MARK: Deciding

    /// A user's action on a payout.
    public struct Decision: Hashable, Sendable {
        public var step: Payout.Step
        /// The acting user.
        public var user: UserID
        /// Whether the user is an administrator.
        public var isPrivileged: Bool
        /// The reason for a rejection or failure.
        public var reason: String?
        /// The bank's reference for the payment.
        public var bankReference: String?
        /// Whether the administrator approves or pays despite the risks of the payout.
        package var overrides = false

        public init(
            _ step: Payout.Step,
            by user: UserID,
            isPrivileged: Bool,
            reason: String? = nil,
            bankReference: String? = nil
        ) {
            self.step = step
            self.user = user
            self.isPrivileged = isPrivileged
            self.reason = reason
            self.bankReference = bankReference
        }

        func record(in payout: inout Payout) {
            if step == .approve || step == .reject { payout.decider = user }
            payout.reason = reason ?? payout.reason
            payout.bankReference = bankReference ?? payout.bankReference
        }

        /// Throws the refusal of an uncovered payout, unless an administrator other than the requester records that the
        /// money has been sent.
        func proceed(with payout: Payout, despite refusal: DomainError, _ txn: Transaction) async throws {
            guard step == .pay else { throw refusal }
            guard user != payout.requester else {
                let detail = " You requested this payout, so only another administrator can record it as sent."
                throw DomainError(refusal.kind, refusal.code, refusal.detail + detail)
            }
            try await txn.requireIndependent(approver: user, of: payout.requester)
        }
    }

    /// Applies a decision to a payout. Repeating the last decision changes nothing. Any of the event's organizers, the
    /// paid associate or an administrator may cancel, but only until the payout is approved. Every other step needs an
    /// administrator.
    ///
    /// - Throws: ``DomainError``: `not-found`; `forbidden`, also for approving, rejecting or overriding the risks of
    ///   one's own request; `illegal-transition`; `second-factor-needed`; for `approve` and `pay` also
    ///   `override-needed`; for `approve` and the requester's `pay` also `payout-uncovered`, `event-not-over`,
    ///   `event-cancelled`; or ``TransactionError``.
    public func decide(_ id: PayoutID, _ decision: Decision) async throws -> Payout {
        let known = try await payout(id, for: decision.user, isPrivileged: decision.isPrivileged)
        switch decision.step {
        case .approve, .reject:
            guard decision.isPrivileged, known.requester != decision.user else { throw DomainError.forbidden }
        case .pay, .fail:
            guard decision.isPrivileged else { throw DomainError.forbidden }
            // An override approves a risk that the approver has not seen.
            if decision.overrides, known.requester == decision.user { throw DomainError.ownOverride }
        case .cancel:
            if let write = AdminWrite.current, try await !manages(decision.user, known) { write.noteUseOfRole() }
        }
        if let associate = known.associate { return try await apply(decision, to: known, of: associate) }
        for _ in 0..<Self.maxAttempts {
            // The store refuses the commit if the event or its balance has changed since the check.
            do { return try await apply(decision, to: known) } catch TransactionError.refused {}
        }
        throw TransactionError.overloaded
    }

    /// Begins the transaction of a decision, and returns the payout as it is stored.
    ///
    /// While the site requires a second factor of admins, an approval and an override need a session that has passed one.
    func admit(_ decision: Decision, toPayoutAt key: DomainKey, in txn: Transaction) async throws -> Payout {
        if decision.step == .approve || decision.overrides, policy.requiresAdminSecondFactor {
            try await ActingLogin.current?.requirePassedSecondFactor(txn)
        }
        guard let payout = try await txn.record(Payout.self, at: key)?.record else { throw DomainError.notFound }
        return payout
    }

    /// Applies a decision to an event's payout. `known` is the payout as it was read earlier, and may be stale.
    private func apply(_ decision: Decision, to known: Payout) async throws -> Payout {
        let snapshot = try await services.database.snapshot()
        let eventKey = EventKeys.event(known.event)
        guard let event = try await snapshot.record(Event.self, at: eventKey) else { throw DomainError.notFound }
        let releasesMoney = decision.step == .approve || decision.step == .pay
        let key = PayoutKeys.payout(known.id, of: known.event)
        let current = try await snapshot.record(Payout.self, at: key)?.record ?? known
        let clearance = releasesMoney ? try await clearance(of: current, event.record, snapshot) : Clearance()
        let risks = try await risks(of: current, before: decision.step, snapshot)
        let entries = try await services.mintEntries(known.transfers.count)
        return try await services.database.transact { txn in
            let old = try await admit(decision, toPayoutAt: key, in: txn)
            var payout = old
            guard try payout.take(decision.step) else { return payout }
            if let refusal = clearance.refusals.first {
                try await decision.proceed(with: payout, despite: refusal, txn)
            }
            try payout.accept(risks, by: decision)
            txn.check(eventKey.bytes, .hasVersion(event.version))
            for floor in clearance.floors { try floor.require(in: txn) }
            decision.record(in: &payout)
            try await record(decision, on: payout, event.record, in: txn)
            try await write(payout, replacing: old, of: event.record, entries: entries, in: txn)
            return payout
        }.value
    }

    /// Stores an event's payout whose status has just changed, and notifies the organization's owners.
    ///
    /// - Parameter entries: One entry id per transfer if the payout was paid.
    func write(
        _ payout: Payout,
        replacing old: Payout,
        of event: Event,
        entries: [EntryID],
        in txn: Transaction
    ) async throws {
        try await Self.store(payout, replacing: old, entries: entries, in: txn)
        try await notifyOwners(of: payout, event, in: txn)
    }

    /// Stores a changed payout and reports it to webhooks. If the payout has ended, this posts or voids its transfers.
    static func store(
        _ payout: Payout,
        replacing old: Payout,
        entries: [EntryID],
        in txn: Transaction
    ) async throws(TransactionError) {
        for (index, transfer) in payout.transfers.enumerated() where !payout.status.isOpen {
            let resolution: Ledger.Resolution = payout.status == .paid ? .posted(entries[index]) : .voided
            if let resolved = try await Ledger.resolve(transfer, to: resolution, in: txn), old.status.isOpen {
                try await txn.noteMovement(ofAssociate: resolved)
            }
        }
        if payout.status.isUndone, payout.associate == nil {
            try txn.add(
                -payout.money.amount,
                to: EventFunds.spent(.paidOut, from: payout.purse, of: payout.event).bytes
            )
        }
        if old.status == .approved { try await txn.resolve(.payoutUncovered, subject: payout.id.description) }
        try await txn.save(payout, replacing: old)
        try await txn.publishStatus(of: payout)
    }

    // MARK: Queries

    /// Returns a payout. `isPrivileged` means that the user is an administrator, who may read any payout.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user neither organizes the event nor is the paid associate;
    ///   or ``TransactionError``.
    public func payout(_ id: PayoutID, for user: UserID, isPrivileged: Bool) async throws -> Payout {
        let snapshot = try await services.database.snapshot()
        guard let indexEntry = try await snapshot.record(PayoutIndexEntry.self, at: PayoutKeys.event(of: id))?.record,
            let payout = try await snapshot.record(Payout.self, at: indexEntry.payoutKey)?.record
        else { throw DomainError.notFound }
        if let associate = payout.associate {
            guard isPrivileged || user == associate else { throw DomainError.notFound }
            return payout
        }
        do {
            _ = try await event(payout.event, for: user, isPrivileged: isPrivileged)
        } catch let error as DomainError where error == .forbidden {
            throw DomainError.notFound
        }
        return payout
    }

    /// Returns an event's payouts, newest first.
    ///
    /// - Throws: ``DomainError``: `not-found`, or `forbidden` if the user is not an organizer; or ``TransactionError``.
    public func payouts(
        of event: EventID,
        for user: UserID,
        isPrivileged: Bool,
        _ page: PageRequest
    ) async throws -> Page<Payout> {
        _ = try await self.event(event, for: user, isPrivileged: isPrivileged)
        let found: Page<Stored<Payout>> = try await services.database.snapshot().records(
            under: PayoutKeys.payouts(of: event),
            page
        )
        return found.map(\.record)
    }

    /// Returns the payouts of all events and associates, newest first. The caller checks permissions.
    public func all(_ page: PageRequest) async throws -> Page<Payout> {
        try await all(page, services.database.snapshot())
    }

    func all(_ page: PageRequest, _ snapshot: Snapshot) async throws(TransactionError) -> Page<Payout> {
        try await snapshot.page(Payout.byAge, under: PayoutKeys.list, page).map(\.record)
    }

    /// Returns whether a user may cancel a payout without the admin role.
    private func manages(_ user: UserID, _ payout: Payout) async throws -> Bool {
        if let associate = payout.associate { return user == associate }
        let snapshot = try await services.database.snapshot()
        guard let event = try await snapshot.event(payout.event) else { return false }
        return try await organizers.mayOrganize(user, event, in: snapshot)
    }

    private func event(_ id: EventID, for user: UserID, isPrivileged: Bool) async throws -> Event {
        let snapshot = try await services.database.snapshot()
        guard let event = try await snapshot.event(id) else { throw DomainError.notFound }
        if isPrivileged { return event }
        guard try await organizers.mayOrganize(user, event, in: snapshot) else { throw DomainError.forbidden }
        return event
    }
}
