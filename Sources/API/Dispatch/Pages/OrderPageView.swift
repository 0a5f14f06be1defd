import APIPageFramework
import APISiteServices
import DomainDispatch
import DomainPositions

/// An order as one reader sees it, with the forms that they may use now. For the template `order`.
struct OrderPageView: Sendable {
    struct Directions: Sendable {
        let destination: String
        let app: String
        let web: String
    }

    /// The associate's form to arrive or to start.
    struct CodeForm: Sendable {
        let isArrival: Bool
        let field: LabelledField
        let noShowAt: Moment?
        let arrivedInTime: Bool
    }

    /// The step that a manager can take for a caller: a client without an account, whose request a manager entered.
    struct CallerStep: Sendable {
        let step: String
        let label: String

        static let arrive = CallerStep(step: "arrive", label: "The helper has arrived")
        static let start = CallerStep(step: "start", label: "Start the work")
    }

    struct PaymentForm: Sendable {
        let tip: LabelledField
        let total: String
        let maxTotal: String
        let wallet: String
        let missing: String?
        let hasCards: Bool
        let otherMethods: String
        let allowsCash: Bool
        /// Until this time, announced cash excludes other ways to pay.
        let cashUntil: Moment?
    }

    struct CashForm: Sendable {
        let tip: LabelledField
        let total: String
        let maxTotal: String
        /// The commission and tax that confirming costs.
        let dues: String
        /// Whether the reader owes the dues, rather than the helper for whom they decide.
        let isOwedByReader: Bool
        /// The label of the button that confirms the payment. Nil if only the helper may confirm it.
        let confirm: String?
        /// The label of the button that denies the payment. Nil unless somebody claims that cash was paid.
        let deny: String?
    }

    /// The invoice and the credit notes, for the partial `order-documents`.
    struct Documents: Sendable {
        var rows: [DispatchRow]
        var hasPendingRefund = false
    }

    struct RatingForm: Sendable {
        let name: String
        let scores: [KeyedOption]
    }

    struct Remark: Sendable {
        let author: String
        let rating: String?
        let comment: String?
    }

    struct FoldedForm: Sendable {
        let fields: [LabelledField]
        let isOpen: Bool
    }

    let id: String
    let name: String
    let status: OrderStatusText
    let whereabouts: OrderWhereabouts?
    let code: String?
    /// The client's number, for the associate and the managers.
    let phone: String?
    let facts: FactList
    let bill: FactList?
    let isEstimate: Bool
    var links: [ResultView.Link]
    var directions: Directions?
    var sharing: LocationSharing?
    var codeForm: CodeForm?
    var isForCaller = false
    var callerStep: CallerStep?
    var canStop = false
    /// Whether the reader's stop counts from its receipt, and not from the tap.
    var stopsOnReceipt = false
    /// The URL at which a requester or a manager cancels the request.
    var cancellation: String?
    /// The page of the order's request, if the request has gone on to search for another helper.
    var search: String?
    var payment: PaymentForm?
    var cash: CashForm?
    var waiver: LabelledField?
    var refund: FoldedForm?
    var correction: FoldedForm?
    /// Who has corrected the bill, and why.
    var correctionNote: String?
    /// Whether the order has ended without a known duration, which a manager must enter.
    var awaitsMinutes = false
    var canReassign = false
    /// Whether the reader is a manager, and no manager has yet acknowledged that nobody answered the door.
    var hasUnseenDoor = false
    var earnings: FactList?
    var documents: Documents?
    var rating: RatingForm?
    var remarks: [Remark] = []
    /// The tag by which a post in a social network becomes feedback.
    var tag: String?
    var awaitsOffers = false
    var withoutScript: ScriptlessReload?

    init(_ view: OrderView, searchesAgain: Bool, _ form: Form, _ positions: Positions, now: Instant) {
        let order = view.order
        id = "\(order.id)"
        name = order.terms.serviceName
        status = OrderStatusText(view, searchesAgain: searchesAgain)
        whereabouts = OrderWhereabouts(view, positions)
        let isBeforeWork = order.status == .accepted || order.status == .arrived
        code = isBeforeWork ? view.code : nil
        phone = view.role == .requester ? nil : order.details.contactPhone
        facts = Self.facts(of: view, now: now)
        isEstimate = order.endedAt == nil
        bill = isEstimate || order.hasBill ? Self.bill(of: order) : nil
        let back =
            switch view.role {
            case .requester: ResultView.Link(MenuEntry.orders.path, tr("Your orders"))
            case .associate: ResultView.Link(AssociatePages.path, tr("Your shift"))
            case .manager: ResultView.Link(DispatchDesk.List.board.path(order.organization), "Back to the board")
            }
        links = [back, .init(order.id.page + "/history", tr("History"))]
        if view.role == .manager, order.status.isFinal, order.details.callerName != nil {
            links.append(
                .init(CallerPages.erasurePath(order.request, order.organization), "Erase the caller’s details")
            )
        }
        canStop = order.status == .started
        stopsOnReceipt = canStop && view.role == .requester
        isForCaller = order.details.isForCaller
        if view.role == .manager, code != nil { callerStep = order.status == .accepted ? .arrive : .start }
        if searchesAgain, view.role != .associate { search = order.request.page }
        if isBeforeWork && view.role == .requester || isEstimate && view.role == .manager {
            cancellation = order.request.page + "/cancel"
        }
        if view.role == .requester, isEstimate { sharing = .optional }
        if view.role == .associate { addAssociateParts(order, form, now: now) }
        if view.role != .requester, bill != nil, order.billing.payment?.status != .waived {
            earnings = Self.earnings(of: view)
        }
        let hasNoFields = order.status == .processing || isEstimate && view.role != .associate
        if hasNoFields { withoutScript = ScriptlessReload(address: order.id.page) }
    }

    private mutating func addAssociateParts(_ order: Order, _ form: Form, now: Instant) {
        if order.releasedAt == nil { sharing = .required(form) }
        guard order.status == .accepted || order.status == .arrived else { return }
        let isArrival = order.status == .accepted
        let hint =
            isArrival
            ? tr("Only needed if we do not see you within \(OrderLimits.arrivalMeters) m of the location")
            : tr("Four digits")
        codeForm = CodeForm(
            isArrival: isArrival,
            field: LabelledField("code", tr("Code"), hint: hint, mode: "numeric", in: form),
            noShowAt: order.noShowAt.map { Moment($0, now: now) },
            arrivedInTime: order.arrivedInTime
        )
        guard isArrival, let place = order.details.place?.description.replacing(" ", with: "") else { return }
        directions = Directions(
            destination: order.details.address ?? place,
            app: "geo:\(place)?q=\(place)",
            web: "https://www.openstreetmap.org/directions?to=\(place)"
        )
    }

    /// Adds the forms to refund, to waive and to confirm cash, as far as the reader may use them. `hasTrustedSeller`
    /// says that the order's organization owns the site.
    mutating func addSettlementForms(_ view: OrderView, hasTrustedSeller: Bool, _ form: Form) {
        let order = view.order
        let money = { MoneyText.exact(Money($0, order.bill.currency)) }
        if view.isManager, order.billing.refundable > 0 {
            let isCash = order.billing.payment?.method == .cash
            let hint =
                "Leave it empty to refund the rest, \(money(order.billing.refundable))."
                + (isCash ? " Cash is returned by hand." : " The helper’s share is taken from their balance.")
                + (hasTrustedSeller && !isCash ? " That can cancel an open payout, or leave a debt." : "")
            let fields = [
                LabelledField("amount", "Amount", hint: hint, mode: "decimal", in: form),
                LabelledField("reason", "Reason (optional)", in: form),
            ]
            refund = FoldedForm(fields: fields, isOpen: form.text("step") == "refund")
        }
        guard order.status == .unpaid else { return }
        if view.isManager { waiver = LabelledField("reason", "Reason", hint: "Both parties see it", in: form) }
        guard !order.awaitsMinutes else { return }
        let claim = order.billing.payment?.status
        let isDisputed = claim == .disputed
        let isOwn = view.role == .associate
        guard isOwn || view.role == .manager && (hasTrustedSeller || isDisputed) else { return }
        let receipt = isDisputed ? tr("I have received the cash after all") : tr("I have received the cash")
        var form = form
        form.suggest(
            order.bill.tip > 0 ? MoneyText.plain(Money(order.bill.tip, order.bill.currency)) : nil,
            for: "cashTip"
        )
        cash = CashForm(
            tip: LabelledField("cashTip", tr("Tip in cash"), hint: tr("Optional"), mode: "decimal", in: form),
            total: money(order.bill.total - order.bill.tip),
            maxTotal: OrderPages.maxTotal(of: order),
            dues: money(order.bill.commission + order.bill.tax),
            isOwedByReader: isOwn,
            confirm: isOwn ? receipt : hasTrustedSeller ? "The cash was paid" : nil,
            deny: isDisputed && !isOwn
                ? "No cash was paid" : claim == .awaitingCash && isOwn ? tr("I did not receive it") : nil
        )
    }

    private static func bill(of order: Order) -> FactList {
        let total =
            if order.endedAt == nil { tr("About") } else if order.status != .closed { tr("To pay") } else {
                order.billing.payment?.status == .waived ? tr("Waived") : tr("Paid")
            }
        var list = FactList(
            order.bill,
            base: order.isFeeDue ? tr("Cancellation fee") : tr("Base fee"),
            minutes: order.minutes ?? order.details.minutes,
            order.terms.rules,
            total: total
        )
        list.add(tr("Refunded"), Money(-order.billing.refunded, order.bill.currency))
        list.add(tr("Charged back"), Money(-order.billing.disputed, order.bill.currency))
        if let net = order.billing.net, net.total != order.bill.total {
            list.add(tr("Net paid"), net.money, isSum: true)
        }
        return list
    }

    /// Continues from the bill's last sum, so the amounts are net of refunds and chargebacks.
    private static func earnings(of view: OrderView) -> FactList {
        let bill = view.order.billing.net ?? view.order.bill
        let money = { Money($0, bill.currency) }
        var list = FactList()
        list.add(tr("Less tax"), money(-bill.tax))
        list.add(tr("Promo code, paid by the platform"), money(bill.discount))
        list.add(tr("Commission"), money(-bill.commission))
        list.add(view.role == .associate ? tr("You earn") : "The helper earns", money(bill.earnings), isSum: true)
        return list
    }

    private static func facts(of view: OrderView, now: Instant) -> FactList {
        let order = view.order
        var facts = FactList()
        let describe = { (party: OrderParty) in
            party.rating.mean.map { tr("\(party.name), rated \(DispatchText.rating($0))") } ?? party.name
        }
        if view.role != .associate { facts.add(tr("Helper"), describe(view.associate)) }
        if view.role != .requester { facts.add(tr("Requested by"), describe(view.requester)) }
        facts.add(order.details, now: now)
        if view.role == .requester { facts.add(tr("Phone"), order.details.contactPhone) }
        facts.add(tr("Price"), DispatchText.price(order.terms.rules))
        if order.status == .accepted { facts.add(tr("Expected by"), at: order.arriveBy, now: now) }
        facts.add(tr("Arrived"), at: order.arrivedAt, now: now)
        facts.add(tr("Started"), at: order.startedAt, now: now)
        if order.status == .started { facts.add(tr("Billed at most until"), at: order.stopAt, now: now) }
        facts.add(tr("Ended"), at: order.stoppedAt ?? order.endedAt, now: now)
        facts.add(tr("Order"), "\(order.id)")
        return facts
    }
}
