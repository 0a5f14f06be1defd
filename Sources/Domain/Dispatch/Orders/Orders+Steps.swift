package import DomainAccounts
package import DomainCore
import DomainPositions
import KVStore

extension Orders {
    /// Takes a step. Repeating the last one changes nothing. The associate arrives, starts, cancels and reports a
    /// no-show; for a caller's order, a manager may record the arrival and the start too. Either party or a manager
    /// stops the work. A manager waives, reassigns and corrects.
    ///
    /// - Parameter tappedAt: The time of a stop according to the actor's device, which can only lower the bill. A
    ///   requester's is ignored, because they could shorten their own bill with it.
    /// - Throws: ``DomainError`` (`not-found`, `forbidden`, `invalid`, `illegal-transition`, `wrong-code`, `too-far`,
    ///   `too-early`, `associate-unavailable`, `upgrade-not-finished`), ``TooManyOrderCodes``, or a store error.
    package func take(
        _ step: OrderStep,
        on id: OrderID,
        by actor: Actor,
        tappedAt: Instant? = nil,
        once key: RequestKey?,
        answer: (OrderView) -> RecordedResponse
    ) async throws -> IdempotentResult {
        try validate(step)
        let isCodeChecked = try await checkCode(of: step, on: id, by: actor)
        return try await Requests(context.services).run(key, .init(.changedOrder, id)) { txn in
            let access = try await access(to: id, for: step.kind, by: actor, txn)
            let role = access.role ?? .manager
            let isManager = access.isManager
            var order = access.order
            let reportedEnd = step == .stop && role != .requester ? tappedAt : nil
            let lowersBill = try await Self.lowersBill(of: order, endingAt: reportedEnd, as: role, txn)
            if try lowersBill || Self.isNew(step, for: order, as: role, isManager: isManager) {
                if !isCodeChecked { try Self.checkUncountedCode(of: step, for: order, as: role) }
                var editor = try await OrderEditor(order, context, in: txn)
                try await apply(step, by: actor.user, reportedEnd: reportedEnd, to: &editor)
                try await editor.save()
                order = editor.order
                if case .reassign(let next?) = step { try await offer(order.request, to: next, in: txn) }
            }
            if access.role == nil { order.details.erase() }
            return answer(try await txn.orderView(of: order, as: role))
        }
    }

    /// Returns whether a stop that arrives after the work has ended corrects the bill. Once cash may have changed
    /// hands, a lower bill would only spare the associate its commission and tax.
    private static func lowersBill(
        of order: Order,
        endingAt end: Instant?,
        as role: Order.Role,
        _ txn: Transaction
    ) async throws -> Bool {
        guard let end, order.lowerMinutes(until: end) != nil, order.billing.payment?.method != .cash else {
            return false
        }
        if role == .manager { return true }
        return try await txn.engagement(of: order.associate, in: order.organization) != nil
    }

    /// - Returns: No role for an admin who has no part in the order, and may only waive it.
    private func access(
        to id: OrderID,
        for step: OrderStep.Kind,
        by actor: Actor,
        _ txn: Transaction
    ) async throws -> (order: Order, role: Order.Role?, isManager: Bool) {
        guard let order = try await txn.order(id)?.record else { throw DomainError.notFound }
        let party = order.party(actor.user)
        if let party, step.isAllowed(on: order, for: party, isManager: false) { return (order, party, false) }
        if try await context.organizers.mayOrganize(actor.user, for: order.organization, in: txn) {
            return (order, party ?? .manager, true)
        }
        if let party { return (order, party, false) }
        guard step == .waive, actor.isAdmin else { throw DomainError.notFound }
        return (order, nil, true)
    }

    @inline(never) private func validate(_ step: OrderStep) throws(DomainError) {
        guard let reason = step.reason else { return }
        var errors = ValidationErrorCollector()
        errors.check("/reason", reason, characters: OrderLimits.reasonCharacters)
        try errors.finish()
    }

    /// Returns false if the step repeats the last one, and throws if it is not allowed.
    @inline(never) private static func isNew(
        _ step: OrderStep,
        for order: Order,
        as role: Order.Role,
        isManager: Bool
    ) throws(DomainError) -> Bool {
        guard step.kind.isAllowed(on: order, for: role, isManager: isManager) else {
            guard step == .cancel else { throw .forbidden }
            throw DomainError(
                .forbidden,
                "forbidden",
                "Only the associate cancels an order. Cancel its request instead."
            )
        }
        if order.allows(step.kind.event) { return true }
        // A correction that leaves nothing to pay closes the order.
        if case .correct(let correction) = step, order.billing.correctionReason == correction.reason,
            order.bill.total == 0
        {
            return false
        }
        // A no-show after a late arrival, or without a position at the place, cancels the request.
        let wasLate = order.arrivedAt != nil && !order.arrivedInTime
        if step == .noShow, order.lastEvent == .requestCancelled, wasLate || order.unansweredDoor != nil {
            return false
        }
        if step.kind == .reassign, order.lastEvent == .replaced { return false }
        if order.lastEvent == step.kind.event { return false }
        throw order.illegalTransition(for: role, isManager: isManager)
    }

    /// Inlining this function crashes the optimizer of Swift 6.3 ("While splitting coroutine").
    @inline(never)
    private func apply(
        _ step: OrderStep,
        by user: UserID,
        reportedEnd: Instant?,
        to editor: inout OrderEditor
    ) async throws {
        try checkPlaceAndTime(of: step, for: editor.order, at: editor.now)
        switch step {
        case .arrive, .start: try editor.take(step.kind.event, by: user)
        case .stop: try await editor.stop(at: reportedEnd, by: user)
        case .noShow: try await editor.endWaiting(by: user, positions)
        case .cancel: try await editor.end(with: .cancelled, by: user)
        case .reassign: try await editor.reassign(by: user)
        case .correct(let correction): try await editor.correct(correction, by: user)
        case .waive(let reason):
            try await editor.settleWaiver(reason: reason, by: user)
            try editor.take(.waived, by: user)
        }
    }

    @inline(never) private func checkPlaceAndTime(
        of step: OrderStep,
        for order: Order,
        at now: Instant
    ) throws(DomainError) {
        if step == .noShow, let earliest = order.noShowAt, now < earliest { throw .tooEarlyForNoShow(until: earliest) }
        // A no-show needs no position, because managers must learn of each unanswered door. It then earns no fee.
        if step == .arrive(code: nil), !order.isAssociatePresent(positions) { throw .tooFar }
    }

    // MARK: Codes

    /// Checks a code that `checkCode` has not counted. Only a manager may get here: they can read the code anyway.
    @inline(never)
    private static func checkUncountedCode(
        of step: OrderStep,
        for order: Order,
        as role: Order.Role
    ) throws(DomainError) {
        // An associate's step became legal only after the check, so a guess would go uncounted.
        guard role == .manager else { throw order.illegalTransition(for: role) }
        guard step.code == order.code else { throw .wrongOrderCode }
    }

    /// Checks and counts a step's code in a commit of its own, because a refused step commits nothing.
    ///
    /// A right code writes the count too. Concurrent guesses therefore conflict, and none gets past the limit.
    ///
    /// - Returns: False if the step has a code that was not checked: it is not legal now, or not the associate's.
    private func checkCode(of step: OrderStep, on id: OrderID, by actor: Actor) async throws -> Bool {
        guard let code = step.code else { return true }
        let key = OrderKeys.codeTries(of: id)
        let isRight = try await database.transact { txn -> Bool? in
            guard let order = try await txn.order(id)?.record, order.associate == actor.user,
                order.allows(step.kind.event)
            else { return nil }
            var tries = try await txn.record(OrderCodeTries.self, at: key)?.record ?? OrderCodeTries()
            try tries.count(isRight: code == order.code, at: try await txn.now())
            txn.put(tries, at: key)
            return code == order.code
        }.value
        if isRight == false { throw DomainError.wrongOrderCode }
        return isRight == true
    }
}

/// The wrong codes that an associate has entered in a row. Kept apart from the order, so that they wake no feed.
struct OrderCodeTries: Record {
    private var failures: UInt64 = 0
    private var lastTry = Instant(milliseconds: 0)
    var unknownFields = UnknownFields()

    init() {}

    mutating func count(isRight: Bool, at now: Instant) throws(TooManyOrderCodes) {
        let next = lastTry.advanced(by: OrderLimits.codeInterval)
        if failures >= OrderLimits.freeCodeTries, now < next {
            throw TooManyOrderCodes(retryAfterSeconds: Int((next.milliseconds - now.milliseconds + 999) / 1_000))
        }
        failures = isRight ? 0 : failures + 1
        lastTry = now
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        failures = try reader.number(1)
        lastTry = try reader.instant(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, failures)
        writer.instant(2, lastTry)
    }
}
