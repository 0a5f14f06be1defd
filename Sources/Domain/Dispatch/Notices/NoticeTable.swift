import DomainCore
import DomainNotifications
import KVStore

/// Maps each event of dispatch to its recipients and their notices.
///
/// Each ending and each movement of money reaches every party who did not cause it. A caller, for whom staff made the
/// request, has no account, so the managers are told when a caller's order ends. Payments sends the notices that all
/// sales share: the payer's about a refund or a declined card, and those about payouts and settled debts.
///
/// The switches are exhaustive, so a new event does not compile without its rows. A notice that is outdated within
/// minutes is not emailed, so that an unconfirmed address has its daily limit left for bills. Bills are not exempt from
/// that limit, because anybody can offer a service and order it under a stranger's address.
enum NoticeTable {
    private typealias Row = NoticeRow

    static func rows(for context: EventContext) -> [NoticeRow] { allRows(for: context).filter(\.applies) }

    private static func allRows(for context: EventContext) -> [Row] {
        let request = context.request
        let order = context.order
        let isUnpaid = order?.status.isFinal == false
        // `isBarred` means that moderation has stopped the requester, the service or the organization.
        let needsManagers = request?.status != .cancelled && !context.isBarred
        let isForCaller = (order?.details ?? request?.details)?.isForCaller == true
        return switch context.event.kind {
        case .booked:
            [
                Row(.requester, MatchingNotices.booked, .includesActor, if: needsManagers && !isForCaller),
                Row(.managers, ManagerNotices.booked, if: needsManagers),
            ]
        case .offered: [Row(.associate, MatchingNotices.offer, .omitsMail, if: context.openOffer != nil)]
        case .searchResumed: [Row(.requester, MatchingNotices.searching)]
        case .searchResumedAfterWork: [Row(.requester, MatchingNotices.searching, variant: "worked")]
        case .reopened: [Row(.requester, MatchingNotices.searching, variant: "reopened")]
        case .unserved:
            [Row(.requester, MatchingNotices.unserved), Row(.managers, ManagerNotices.unserved, if: needsManagers)]
        case .requestCancelled:
            [
                // An order's own change notifies its parties. The request of an erased requester has no place.
                Row(.requester, OrderNotices.withdrawn, if: request?.order == nil && request?.details.place != nil),
                Row(
                    .managers,
                    ManagerNotices.cancelled,
                    if: request?.details.startsAt != nil && (isForCaller || !context.isBarred)
                ),
            ]

        case .assignmentOffered: [Row(.associate, AssignmentNotices.offered, if: context.awaitsAnswer)]
        case .assignmentAccepted:
            [Row(.requester, AssignmentNotices.confirmed), Row(.managers, AssignmentNotices.taken)]
        case .assignmentDeclined: [Row(.managers, AssignmentNotices.declined)]
        case .assignmentExpired:
            [
                Row(.associate, OrderNotices.cancelled, variant: "assignment"),
                Row(.managers, AssignmentNotices.declined),
            ]
        case .assignmentWithdrawn:
            [
                Row(.associate, OrderNotices.cancelled, variant: "assignment"),
                Row(.requester, MatchingNotices.searching),
                Row(.managers, AssignmentNotices.declined),
            ]
        case .assignmentRevoked: [Row(.associate, OrderNotices.cancelled, variant: "assignment")]
        case .assignmentDue: [Row(.associate, AssignmentNotices.due)]
        case .assignmentDelayed:
            [Row(.managers, ManagerNotices.late, variant: "busy", if: request?.assignment?.isAccepted == true)]

        case .orderChanged: rowsOfChange(context) + managersRowsOfEnding(context)
        case .notStarted: [Row(.managers, ManagerNotices.late, variant: "start", if: order?.status == .arrived)]
        case .late: [Row(.managers, ManagerNotices.late, if: order?.status == .accepted)]
        case .overrun: [Row(.managers, ManagerNotices.overrun, if: order?.wasLeftRunning == true)]
        case .cashContested:
            [Row(.managers, ManagerNotices.cashDisputed, if: order?.billing.payment?.status == .disputed)]
        case .overdue:
            [
                Row(.requester, MoneyNotices.reminder, if: isUnpaid),
                Row(.managers, MoneyNotices.reminder, variant: "caller", if: isUnpaid && isForCaller),
            ]
        case .complaint: [Row(.managers, ManagerNotices.complaint)]

        case .engaged: [Row(.associate, EngagementNotices.engaged, if: context.isEngaged && !context.isBarred)]
        case .dismissed: [Row(.associate, EngagementNotices.removed, if: !context.isEngaged)]
        case .left: [Row(.managers, EngagementNotices.left)]
        case .wentOffline: [Row(.associate, EngagementNotices.offline)]
        }
    }

    private static func rowsOfChange(_ context: EventContext) -> [Row] {
        guard let order = context.order, let change = context.event.change else { return [] }
        let isFree = order.bill.total == 0
        let bills = [
            Row(.requester, OrderNotices.bill, .includesActor, if: !isFree),
            Row(.associate, OrderNotices.bill, .includesActor, .omitsMail, if: !isFree),
        ]
        let closing = !isFree ? nil : order.outcome == .noShow ? "missed" : "free"
        let cash =
            order.billing.payment?.method != .cash ? nil : order.billing.cashGuarantor == nil ? "cash" : "guaranteed"
        let isCashImputed = cash == "cash" && change.actor != order.associate
        let isUndone = (context.event.reversal?.amount ?? 0) < 0
        return switch change.event {
        case .accepted: [Row(.requester, OrderNotices.accepted)]
        case .arrived: [Row(.requester, OrderNotices.arrived, .omitsMail)]
        case .started: [Row(.requester, OrderNotices.started, .omitsMail)]
        case .stopped, .finished, .noShow, .corrected, .billed: bills
        // The requester gets the request's event, `searchResumed` or `unserved`.
        case .cancelled, .expired, .reassigned: [Row(.associate, OrderNotices.cancelled)]
        case .replaced: [Row(.associate, OrderNotices.cancelled, variant: "interrupted")]
        case .requestCancelled:
            [
                Row(.associate, OrderNotices.cancelled),
                Row(.requester, OrderNotices.withdrawn),
            ]
        case .interrupted:
            [
                Row(.associate, OrderNotices.cancelled, variant: "interrupted"),
                Row(.requester, OrderNotices.withdrawn, variant: "interrupted"),
            ]
        case .requestCancelledWithFee: [Row(.associate, OrderNotices.cancelled)] + bills
        case .cashOffered: [Row(.associate, OrderNotices.cash)]
        case .cashDisputed:
            [
                Row(.requester, OrderNotices.cashDisputed),
                Row(.associate, OrderNotices.cashDisputed, variant: "associate"),
            ]
        case .paid, .paymentSucceeded, .waived:
            [
                Row(.requester, OrderNotices.closed, .includesActor, variant: closing),
                Row(.associate, OrderNotices.closed, .includesActor, variant: isCashImputed ? "cash" : closing),
            ]
        case .refunded:
            [
                Row(.associate, MoneyNotices.refunded, variant: cash),
                Row(.guarantor, MoneyNotices.refunded, variant: "cash"),
                Row(.managers, MoneyNotices.sellerRefunded),
            ]
        case .disputeChanged:
            [
                // The requester has asked their bank for the chargeback, but not for its end.
                Row(.requester, MoneyNotices.chargeback, variant: "payer", if: isUndone),
                Row(.associate, MoneyNotices.chargeback, variant: isUndone ? "undone" : nil),
                Row(.managers, MoneyNotices.sellerChargeback, variant: isUndone ? "undone" : nil),
            ]
        case .paymentBegan, .paymentDeclined, .released, .archived, .doorSeen: []
        }
    }

    /// Returns the managers' notices about an order that awaits its minutes, an unanswered door, or a caller's order
    /// that has ended. No notice is needed when a manager finishes a caller's order or cancels its request.
    private static func managersRowsOfEnding(_ context: EventContext) -> [Row] {
        guard let order = context.order, let event = context.event.change?.event else { return [] }
        if order.awaitsMinutes, event != .released {
            return [Row(.managers, ManagerNotices.late, variant: "minutes")]
        }
        if event == .noShow || event == .requestCancelled {
            return [Row(.managers, ManagerNotices.unansweredDoor, if: order.unansweredDoor != nil)]
        }
        let isCallersEnding = order.details.isForCaller && (event == .stopped || event.searchesAgain)
        let variant = event == .stopped ? nil : "dropped"
        return [Row(.managers, ManagerNotices.callerOrderEnded, variant: variant, if: isCallersEnding)]
    }
}

extension Order {
    /// Whether nobody has stopped the work, and its bill can still be lowered.
    fileprivate var wasLeftRunning: Bool { status == .started || status == .unpaid && endedAt == stopAt }
}
