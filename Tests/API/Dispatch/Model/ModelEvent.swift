/// Something that happens in a run. The seeds together must cover every case.
enum ModelEvent: CaseIterable {
    // Requests
    case booked, offered, unserved, assigned, assignmentConfirmed, assignmentDeclined, assignmentDue, caller
    case refusedForDebt, bookingReceived, bookingDelayed
    // Work
    case accepted, arrived, started, givenBack, reassigned, cancelled, bookingCancelled, cancelledWithFee, noShow
    case callerOrderEnded
    // Late and missing taps
    case late, notStarted, overrun, finished, raised, interrupted, lengthUnknown
    // Bills
    case billed, corrected, discount, freeVisit, waiver, reminded, callerOverdue, closed
    case walletPayment, cardPayment, lateCardPayment, cardDeclined
    case cashOffered, cashDenied, cashRejected, denialWithdrawn, cashRefusedToManager, cashDecidedByCharity
    // Reversals
    case refunded, cardRefund, walletRefund, cashRefund, dashboardRefund, refundFailed, refundRefused, refundIntoDebt
    case chargedBack, disputeWon, disputeLost, reversalAfterLeaving
    // Balances
    case payoutRequested, payoutPaid, payoutRejected, payoutVoided, payoutPaidIntoDebt
    case debtRepaidFromWallet, debtRepaidToBank, debtWrittenOff, writeOffReversed
    // People
    case engaged, dismissed, left, leftDuringWork, managerRemoved, erased
    // Books
    case monthClosed, siteGivenToCharity

    enum Role { case requester, associate, managers }

    /// The kind of notification that each role gets.
    var notices: [Role: String] {
        switch self {
        case .booked: [.managers: "dispatch-booked"]
        case .bookingReceived: [.requester: "order-booked"]
        case .bookingDelayed, .late, .notStarted, .lengthUnknown: [.managers: "dispatch-late"]
        case .overrun: [.managers: "dispatch-overrun"]
        case .noShow: [.managers: "dispatch-no-show"]
        case .callerOrderEnded: [.managers: "dispatch-caller-order"]
        case .offered: [.associate: "order-offer"]
        case .unserved: [.requester: "order-unserved", .managers: "dispatch-unserved"]
        case .assigned: [.associate: "order-assignment"]
        case .assignmentConfirmed: [.requester: "order-confirmed", .managers: "dispatch-confirmed"]
        case .assignmentDeclined: [.managers: "dispatch-declined"]
        case .assignmentDue: [.associate: "order-due"]
        case .accepted: [.requester: "order-accepted"]
        case .arrived: [.requester: "order-arrived"]
        case .started: [.requester: "order-started"]
        case .givenBack: [.requester: "order-searching"]
        case .reassigned: [.requester: "order-searching", .associate: "order-cancelled"]
        case .cancelled, .interrupted: [.requester: "order-withdrawn", .associate: "order-cancelled"]
        case .bookingCancelled: [.managers: "dispatch-cancelled"]
        case .cancelledWithFee: [.associate: "order-cancelled"]
        case .billed: [.requester: "order-bill", .associate: "order-bill"]
        case .reminded: [.requester: "order-reminder"]
        case .callerOverdue: [.managers: "order-reminder"]
        case .closed: [.requester: "order-closed", .associate: "order-closed"]
        case .cardDeclined: [.requester: "payment-declined"]
        case .cashOffered: [.associate: "order-cash"]
        case .cashDenied: [.requester: "order-cash-disputed", .managers: "dispatch-cash-disputed"]
        case .cashRejected: [.requester: "order-cash-disputed", .associate: "order-cash-disputed"]
        case .refunded: [.requester: "refund", .associate: "order-refunded", .managers: "dispatch-refunded"]
        case .refundFailed: [.requester: "refund-to-wallet"]
        case .chargedBack: [.associate: "order-chargeback", .managers: "dispatch-chargeback"]
        case .disputeWon:
            [.requester: "order-chargeback", .associate: "order-chargeback", .managers: "dispatch-chargeback"]
        case .payoutRequested: [.associate: "earnings-requested"]
        case .payoutPaid: [.associate: "earnings-paid"]
        case .payoutRejected, .payoutVoided: [.associate: "earnings-stopped"]
        case .debtRepaidToBank, .debtWrittenOff: [.associate: "earnings-debt-settled"]
        case .engaged: [.associate: "associate-engaged"]
        case .dismissed: [.associate: "associate-removed"]
        case .left: [.managers: "dispatch-associate-left"]
        default: [:]
        }
    }
}
