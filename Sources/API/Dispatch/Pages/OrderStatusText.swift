import APIPageFramework
import APISiteServices
import DomainDispatch
import KVStore

/// Describes the state of an order to one of its readers.
struct OrderStatusText: Sendable {
    let headline: String
    let lead: String

    /// - Parameter searchesAgain: Whether the order's request has gone on without it.
    init(_ view: OrderView, searchesAgain: Bool) {
        (headline, lead) =
            switch view.order.status {
            case .accepted, .arrived, .started: Self.ongoing(view)
            case .unpaid where view.order.awaitsMinutes: (tr("The visit has ended"), Self.awaitingMinutes(view))
            case .unpaid: (Self.outcome(of: view.order), Self.unpaid(view))
            case .processing:
                (
                    tr("The payment is being confirmed"),
                    tr("The bank has not answered yet. This page will update when it does.")
                )
            case .closed: Self.closed(view)
            case .cancelled where searchesAgain:
                (
                    tr("\(view.associate.name) is not coming"),
                    tr("We resumed the search for a helper. This order costs nothing.")
                )
            case .cancelled:
                (
                    view.order.hasUnansweredDoor ? tr("Nobody was at the location") : tr("The order is cancelled"),
                    view.role == .associate ? tr("You are free for the next offer.") : tr("It costs nothing.")
                )
            }
    }

    private static func ongoing(_ view: OrderView) -> (String, String) {
        let helper = view.associate.name
        let requester = view.requester.name
        return switch (view.order.status, view.role) {
        case (.accepted, .associate): (tr("Go to \(requester)"), tr("Confirm your arrival when you get there."))
        case (.accepted, .requester): (tr("\(helper) is expected"), tr("Give the code only when you have met."))
        case (.accepted, .manager): ("\(helper) is expected", "No arrival at \(requester) has been reported yet.")
        case (.arrived, .associate) where view.order.details.isForCaller:
            (tr("Ask \(requester) for the code"), tr("If they have no code, ask your manager to start the work."))
        case (.arrived, .associate):
            (tr("Ask \(requester) for the code"), tr("Entering the code starts the work and the timer."))
        case (.arrived, .requester): (tr("\(helper) has arrived"), tr("Give the code when the work should start."))
        case (.arrived, .manager) where view.order.details.isForCaller:
            ("\(helper) has arrived", "The work has not started yet.")
        case (.arrived, .manager): ("\(helper) has arrived", "The work starts when \(requester) gives the code.")
        case (_, .associate):
            (tr("You are at work"), tr("Stop when it is done. Time is rounded up to the next minute."))
        case (_, .requester): (tr("\(helper) is at work"), tr("Either of you can stop it when it is done."))
        case (_, .manager) where view.order.details.isForCaller:
            ("\(helper) is at work", "You or the helper can stop it when it is done.")
        case (_, .manager): ("\(helper) is at work", "Either of them can stop it when it is done. You can too.")
        }
    }

    private static func outcome(of order: Order) -> String {
        switch order.outcome {
        case .noShow: tr("Nobody was at the location")
        case .cancelled: tr("Cancelled with a fee")
        case .completed, nil: tr("\(DispatchText.duration(minutes: order.minutes ?? 0)) of help")
        }
    }

    private static func awaitingMinutes(_ view: OrderView) -> String {
        view.isManager
            ? "Work may have been done. Please ask how long the work took and bill it, or waive the bill."
            : tr("A manager will check how long the work took. There is nothing to pay until then.")
    }

    private static func unpaid(_ view: OrderView) -> String {
        let helper = view.associate.name
        let requester = view.requester.name
        let total = MoneyText.exact(view.order.bill.money)
        let payment = view.order.billing.payment
        return switch (payment?.status, view.role) {
        case (.awaitingCash, .requester): tr("Give \(total) in cash to \(helper), who then confirms it.")
        case (.awaitingCash, _): tr("\(requester) pays \(total) in cash.")
        case (.disputed, .manager): "\(helper) says that the cash was not received. Please decide."
        case (.disputed, .associate): tr("You said that the cash was not received. A manager will decide.")
        case (.disputed, .requester): tr("\(helper) says that the cash was not received. A manager will decide.")
        case (.declined, .requester) where payment?.method == .cash:
            tr("A manager decided that no cash was paid. Please pay the bill.")
        case (.declined, .requester):
            tr("The payment did not go through, and you were not charged. Please pay the bill.")
        case (_, .requester): tr("Please pay the bill.")
        default: tr("\(requester) has not paid yet.")
        }
    }

    private static func closed(_ view: OrderView) -> (String, String) {
        let payment = view.order.billing.payment
        if payment?.status == .waived {
            return (
                tr("The bill was waived"),
                tr("Nobody pays for this order.") + (payment?.reason.map { " " + tr("The reason: \($0)") } ?? "")
            )
        }
        let total = MoneyText.exact(view.order.bill.money)
        let how =
            switch payment?.method {
            case .wallet: tr("\(total) was paid from the wallet.")
            case .card: tr("\(total) was paid by \(payment?.gatewayMethod?.title ?? tr("card")).")
            case .cash: tr("\(total) was paid in cash.")
            case .nothing, nil: tr("There was nothing to pay.")
            }
        var sentences = [how] + reversals(of: view)
        if view.role == .associate, view.order.releasedAt == view.order.closedAt, sentences.count == 1 {
            sentences.append(tr("You are free for the next offer."))
        }
        let headline = view.order.hasUnansweredDoor ? tr("Nobody was at the location") : tr("The order is closed")
        return (headline, sentences.joined(separator: " "))
    }

    private static func reversals(of view: OrderView) -> [String] {
        let billing = view.order.billing
        let refunded = MoneyText.exact(billing.credited.money)
        var sentences: [String] = []
        if billing.refunded > 0 { sentences.append(tr("A refund of \(refunded) was granted.")) }
        if billing.refunded > 0, billing.payment?.method == .cash { sentences.append(cashReturn(view)) }
        if billing.disputed > 0 {
            sentences.append(tr("The bank charged back \(MoneyText.exact(billing.chargedBack.money))."))
        }
        return sentences
    }

    private static func cashReturn(_ view: OrderView) -> String {
        if view.order.billing.cashGuarantor != nil {
            return tr("The manager who confirmed the cash returns it by hand.")
        }
        return view.role == .associate ? tr("You return it in cash.") : tr("\(view.associate.name) returns it in cash.")
    }

    /// Returns the label of an order in a list, and its tone.
    static func label(of order: Order) -> (String, String) {
        switch (order.status, order.billing.payment?.status) {
        case (.accepted, _): (tr("Expected"), "wait")
        case (.arrived, _): (tr("Arrived"), "wait")
        case (.started, _): (tr("At work"), "wait")
        case (.unpaid, _) where order.awaitsMinutes: (tr("Not billed yet"), "wait")
        case (.unpaid, .disputed): (tr("Cash disputed"), "bad")
        case (.unpaid, _): (tr("Unpaid"), "warn")
        case (.processing, _): (tr("Being paid"), "wait")
        case (.closed, .waived): (tr("Waived"), "")
        case (.closed, _) where order.billing.settlement ?? .paid != .paid: label(of: order.billing.settlement ?? .paid)
        case _ where order.hasUnansweredDoor: (tr("Nobody was there"), "warn")
        case _ where order.outcome == .cancelled, (.cancelled, _): (tr("Cancelled"), "")
        case (.closed, _): order.bill.total == 0 ? (tr("Completed"), "good") : label(of: .paid)
        }
    }

    private static func label(of settlement: OrderSettlement) -> (String, String) {
        switch settlement {
        case .paid: (tr("Paid"), "good")
        case .partlyRefunded: (tr("Partly refunded"), "")
        case .refunded: (tr("Refunded"), "")
        case .chargedBack: (tr("Charged back"), "bad")
        }
    }

    static func text(of event: Order.Event) -> String {
        switch event {
        case .accepted: tr("The offer was accepted")
        case .arrived: tr("The helper arrived")
        case .started: tr("The work started")
        case .stopped: tr("The work stopped")
        case .cancelled: tr("The helper cancelled")
        case .expired: tr("The helper did not come")
        case .requestCancelled: tr("The request was cancelled")
        case .requestCancelledWithFee: tr("The request was cancelled with a fee")
        case .noShow: tr("Nobody was at the location")
        case .paid: tr("The bill was paid")
        case .paymentBegan: tr("An online payment began")
        case .paymentSucceeded: tr("The online payment succeeded")
        case .paymentDeclined: tr("The online payment did not go through")
        case .waived: tr("The bill was waived")
        case .cashOffered: tr("Cash was offered")
        case .cashDisputed: tr("The cash was not received")
        case .refunded: tr("Money was refunded")
        case .disputeChanged: tr("A chargeback began or ended")
        case .released: tr("The helper became free for other orders")
        case .reassigned, .replaced: tr("The order was taken from the helper")
        case .corrected: tr("The bill was corrected")
        case .finished: tr("A manager ended the order and set its bill")
        case .interrupted: tr("The order ended before a start was reported")
        case .billed: tr("A manager set the bill")
        case .doorSeen: tr("A manager saw that nobody was at the location")
        case .archived: tr("The order was archived")
        }
    }
}

extension Order {
    /// Whether the order has a bill that is not merely an estimate.
    var hasBill: Bool { endedAt != nil && status != .cancelled && !awaitsMinutes }

    /// Whether nobody answered the door. An order stored below level 8 records this only in the outcome `noShow`,
    /// and not after a late arrival.
    fileprivate var hasUnansweredDoor: Bool { unansweredDoor != nil || outcome == .noShow }
}

extension DispatchRow {
    /// Returns the rows of orders, and marks those with a refund that is still owed, which an order does not record.
    static func rows(of views: [OrderView], now: Instant, _ platform: Platform) async throws -> [DispatchRow] {
        var rows: [DispatchRow] = []
        for view in views {
            var row = DispatchRow(view, now: now)
            let order = view.order
            if order.billing.refunded > 0, let payment = order.billing.payment?.id {
                let returns = try await PaymentReturns(
                    of: .init(.order, order.id),
                    paidBy: payment,
                    payer: order.requester,
                    refunded: order.billing.refunded,
                    in: platform.services.database.snapshot()
                )
                if returns.owed > 0 {
                    row.state = tr("Refund still owed")
                    row.tone = "wait"
                }
            }
            rows.append(row)
        }
        return rows
    }

    init(_ view: OrderView, now: Instant) {
        let order = view.order
        let detail =
            switch view.role {
            case .requester: tr("With \(view.associate.name)")
            case .associate: tr("For \(view.requester.name)")
            case .manager: "\(view.associate.name) for \(view.requester.name)"
            }
        self.init(
            href: order.id.page,
            name: order.terms.serviceName,
            detail: detail,
            time: Moment(order.acceptedAt, now: now)
        )
        if order.hasBill {
            amount = MoneyText.exact((order.billing.net ?? order.bill).money)
        }
        let label = OrderStatusText.label(of: order)
        state = label.0
        tone = label.1
    }
}
