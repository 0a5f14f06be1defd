extension SandboxBook {
    /// In the settlement currency. It is refunded if the dispute is won.
    private static let disputeFee: Int64 = 1_500

    /// Returns the disputes of a payment intent, newest first.
    public mutating func disputes(of intent: String, at timestamp: Int64) -> [SandboxDispute] {
        advance(to: timestamp)
        return (disputesOfIntents[intent] ?? []).reversed().compactMap { disputes[$0] }
    }

    /// A bank may dispute the whole charge although a part of it was refunded.
    mutating func openDispute(of id: String, _ amount: Int64?) -> SandboxResponse {
        guard let charged = intents[id] else { return .missing }
        guard charged.status == .succeeded else { return Self.unexpected(charged) }
        guard (disputesOfIntents[id] ?? []).allSatisfy({ disputes[$0]?.status == .won }) else {
            return .refused("charge_disputed", "The charge is disputed.")
        }
        if let amount, !(1...charged.amount).contains(amount) {
            return .refused("amount_too_large", "The amount must be between 1 and the charge (\(charged.amount)).")
        }
        for refund in refundsOfIntents[id] ?? [] where refunds[refund]?.status == .pending {
            finishRefund(refund, failure: "charge_for_pending_refund_disputed")
        }
        let intent = intents[id] ?? charged
        let amount = amount ?? intent.amount - intent.refunded
        guard amount > 0 else { return .refused("charge_already_refunded", "The charge has already been refunded.") }
        var dispute = SandboxDispute(id: newID("dp"), intent: intent, amount: amount, created: now)
        disputesOfIntents[id, default: []].append(dispute.id)
        intents[id]?.isDisputed = true
        move(-amount, fee: Self.disputeFee, &dispute)
        emit("charge.dispute.created", .dispute(dispute))
        emit("charge.dispute.funds_withdrawn", .dispute(dispute))
        return .dispute(dispute)
    }

    mutating func closeDispute(_ id: String, isWon: Bool, returned: Int64) -> SandboxResponse {
        guard var dispute = disputes[id] else { return .missing }
        let isLateWin = isWon && dispute.status == .lost && dispute.returned == 0
        guard dispute.status == .needsResponse || isLateWin else {
            return .refused("", "The dispute is already closed.")
        }
        guard (0...dispute.amount).contains(returned) else {
            return .refused("amount_too_large", "At most the disputed amount (\(dispute.amount)) can be returned.")
        }
        dispute.status = isWon ? .won : .lost
        dispute.returned = isWon ? dispute.amount : returned
        if dispute.returned > 0 {
            move(dispute.returned, fee: isWon ? -Self.disputeFee : 0, &dispute)
            emit("charge.dispute.funds_reinstated", .dispute(dispute))
        }
        disputes[id] = dispute
        emit("charge.dispute.closed", .dispute(dispute))
        return .dispute(dispute)
    }

    private mutating func move(_ amount: Int64, fee: Int64, _ dispute: inout SandboxDispute) {
        let movement = record(newID("txn"), .dispute(dispute.id), amount, dispute.intent.currency) { _ in fee }
        dispute.movements.append(movement)
        disputes[dispute.id] = dispute
    }
}
