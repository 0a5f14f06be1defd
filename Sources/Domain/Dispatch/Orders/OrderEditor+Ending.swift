import DomainCore
import DomainPositions

/// The endings whose bill depends on evidence from the associate's device.
extension OrderEditor {
    /// Ends the wait for the requester. The fee is due only if the associate came in time and is measured at the place.
    /// Otherwise the order is cancelled with its request.
    mutating func endWaiting(by actor: UserID, _ positions: Positions) async throws {
        order.unansweredDoor = .unseen
        if order.arrivedInTime, order.isAssociatePresent(positions) { return try await end(with: .noShow, by: actor) }
        try await end(with: .requestCancelled, by: actor)
        try await cancelRequest(by: actor)
    }

    /// Stops the work, or corrects the unpaid bill of work that was stopped while this step was on its way.
    ///
    /// - Parameter reported: The end according to a device. It can only lower the minutes, and moves no deadline.
    mutating func stop(at reported: Instant?, by actor: UserID) async throws {
        try take(order.status == .started ? .stopped : .corrected, by: actor)
        if let reported, let start = order.startedAt, let minutes = order.lowerMinutes(until: reported) {
            let gross = order.terms.prices.bill(minutes: minutes).gross
            order.minutes = minutes
            order.billing.correctedPrice = order.billing.correctedPrice.map { min($0, gross) }
            order.stoppedAt = max(start, reported)
        }
        try await settleEnd()
    }
}

extension Order {
    /// Returns the minutes to bill for work until a time, or nil unless they lower an unpaid bill. A device
    /// does not overrule a manager's correction.
    func lowerMinutes(until end: Instant) -> Int? {
        guard status == .unpaid, billing.correctedBy == nil, let startedAt, let minutes else { return nil }
        let worked = terms.prices.billedMinutes(from: startedAt, to: end)
        return worked < minutes ? worked : nil
    }
}
