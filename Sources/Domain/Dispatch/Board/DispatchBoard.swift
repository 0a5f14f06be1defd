package import DomainCore

/// An organization's unfinished requests and orders at one time.
package struct DispatchBoard: Sendable {
    package enum Subject: Sendable {
        case request(DispatchRequest)
        case order(OrderView)
    }

    /// Why a manager should act, most urgent first.
    package enum Concern: Comparable, Sendable {
        /// The associate has reported that nobody was at the place, and no manager has seen that yet.
        case unansweredDoor
        /// The associate arrived a while ago, and has neither started nor reported a no-show.
        case notStarted
        /// The order has ended, and a manager must state how long the work took.
        case awaitsMinutes
        /// The associate has arrived at a caller (a client without an account), who cannot see the code that starts
        /// work.
        case awaitsStart
        /// The associate has not arrived by ``Order/arriveBy``.
        case late
        /// The assignment is due, and its associate is on another order.
        case associateBusy
        /// Nobody can be asked, or the first offer has failed.
        case unanswered
        /// The chosen associate will not come.
        case dropped
        /// The search has ended without an associate.
        case unserved
        /// The work has lasted longer than expected.
        case overrun
        case cashDisputed
        /// The payment is overdue.
        case overdue
    }

    package struct Item: Sendable {
        package let subject: Subject
        package let concern: Concern?
        let time: Instant

        /// Whether the work is not due yet.
        package var isBooking: Bool {
            if case .request(let request) = subject { request.status == .scheduled } else { false }
        }
    }

    /// Items with a concern come first, by urgency. Otherwise the earliest comes first.
    package let items: [Item]
    /// False if there were too many requests or orders to read.
    package let isComplete: Bool

    init(_ requests: [DispatchRequest], _ orders: [OrderView], isComplete: Bool, at now: Instant) {
        let waiting = requests.map { Item(subject: .request($0), concern: $0.concern(at: now), time: $0.neededAt) }
        let running = orders.map {
            Item(subject: .order($0), concern: $0.order.concern(at: now), time: $0.order.scheduledAt)
        }
        items = (waiting + running).sorted { first, second in
            if first.concern == second.concern { return first.time < second.time }
            guard let concern = first.concern else { return false }
            return second.concern.map { concern < $0 } ?? true
        }
        self.isComplete = isComplete
    }
}

extension DispatchRequest {
    package func concern(at now: Instant) -> DispatchBoard.Concern? {
        guard isOpen else { return status == .noAssociate ? .unserved : nil }
        if let assignment { return assignment.isAccepted && searchFrom <= now ? .associateBusy : nil }
        if status == .searching, openOffer == nil || offers > 1 { return .unanswered }
        return droppedBy == nil ? nil : .dropped
    }
}

extension Order {
    /// The time by which managers know the order: the booked start, or else ``acceptedAt``.
    package var scheduledAt: Instant { details.startsAt ?? acceptedAt }

    fileprivate func concern(at now: Instant) -> DispatchBoard.Concern? {
        switch status {
        case _ where unansweredDoor == .unseen: .unansweredDoor
        case .accepted: now > arriveBy ? .late : nil
        case .arrived where now >= startBy ?? .latest: .notStarted
        case .arrived: details.isForCaller ? .awaitsStart : nil
        case .started: now >= overrunAt ?? .latest ? .overrun : nil
        case .unpaid where awaitsMinutes: .awaitsMinutes
        case .unpaid where billing.payment?.status == .disputed: .cashDisputed
        case .unpaid, .processing: now >= paymentDueAt ?? .latest ? .overdue : nil
        case .closed, .cancelled: nil
        }
    }
}
