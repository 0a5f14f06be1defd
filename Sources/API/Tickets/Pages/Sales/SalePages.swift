import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Reservations of an event, and refunds of tickets by its organizers.
struct SalePages: OrganizerPageGroup {
    private static let pageSize = 40

    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute("/organize/{event}/sales", for: .users, show: showAll),
            PageRoute(
                "/organize/{event}/sales/{reservation}",
                for: .users,
                keeping: ["ticket*"],
                performing: [.refundReservation],
                show: showOne,
                send: refund
            ),
        ]
    }

    private struct Row: Sendable {
        let id: String
        let who: String
        let what: String
        let total: String
        let state: String
        let tone: String
    }

    private struct All: Sendable {
        let sales: [Row]
        let more: String?
        /// What all unpaid orders owe; nil if there are none.
        let due: String?
        let isUnpaidOnly: Bool
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let selection: StaffOrders.Selection = call.query["unpaid"] == nil ? .all : .unpaid
        let page = try await platform.staffOrders
            .sales(selection, of: event.id, for: call.user(), call.page(limit: Self.pageSize))
        let names = try await lookup.names(page.items.map(\.reservation.namedHolder))
        let clock = EventTimeFormatter(event, platform.services.now)
        let snapshot = try await platform.services.database.snapshot()
        let rows = try await snapshot.addingOwedRefunds(to: page.items).map { sale in
            let reservation = sale.reservation
            let kept = KeptAmount(sale)
            let (state, tone) = sale.label(at: platform.services.now)
            return Row(
                id: reservation.id.description,
                who: reservation.holderName(in: names),
                what:
                    "\(CountText.capital(CountText.of(reservation.places, "ticket"))), \(clock.text(reservation.made))"
                    + (kept.note.map { "; " + $0 } ?? ""),
                total: sale.price.amount == 0 ? "free" : MoneyText.exact(kept.money),
                state: state,
                tone: tone
            )
        }
        let due = try await snapshot.amountDue(to: event)
        let view = All(
            sales: rows,
            more: call.next(page).map { selection == .unpaid ? $0 + "&unpaid=yes" : $0 },
            due: due.amount > 0 ? MoneyText.exact(due) : nil,
            isUnpaidOnly: selection == .unpaid
        )
        return .page("event-sales", view, title: "Sales: " + event.details.name)
    }

    // MARK: Details and refunds

    private struct TicketRow: Sendable {
        let id: String
        let type: String
        let guests: String?
        let price: String
        let state: String?
        let canBeChosen: Bool
        let isChosen: Bool
    }

    private struct PaymentRow: Sendable {
        let state: String
        let text: String
        let link: String
    }

    private struct One: Sendable {
        let event: String
        let who: String
        let state: String
        let tone: String
        let when: String
        let total: String
        let refunds: [RefundRow]
        let chargedBack: String?
        let tickets: [TicketRow]
        let canRefund: Bool
        let hasLiveTickets: Bool
        /// The amount that was refunded without cancelling a ticket.
        let advance: String?
        let isDisputed: Bool
        /// Whether a chargeback keeps further refunds from going to the card.
        let refundsToWallet: Bool
        /// Whether the refund form starts expanded, because it was rejected or a link has preselected a ticket.
        let opensRefund: Bool
        /// The largest amount that can be refunded; nil if there is none.
        let refundable: String?
        let sign: String
        let id: String
        let isPaidOffline: Bool
        let payments: [PaymentRow]
        /// The card payments of an order that is paid in parts.
        let cardParts: [String]
        let dueBack: String?
        /// Whether offline money can be recorded although nothing is due.
        let mayBePaidLate: Bool
        let due: String?
        let payBy: String?
        let hasReceipt: Bool
        let invoice: String?
        let offersInvoice: Bool
        /// Whether this is a staff order whose payment link has expired. Staff can then add the guest again.
        let isExpiredOrder: Bool
        /// Whether this is a staff order that is held until the guest pays.
        let awaitsPayment: Bool
        let isHeld: Bool
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let shown = try await sale(call, of: event.id)
        let reservation = shown.reservation
        let catalog = try await EventCatalog([event.id], platform)
        let found = try await platform.staffOrders.sale(reservation.id, for: call.user())
        let snapshot = try await platform.services.database.snapshot().remembering()
        let sale = try await snapshot.addingOwedRefunds(to: [found])[0]
        let entries = try await platform.tickets.guests.entries(reservation.tickets, of: event.id, for: call.user())
        let guests = Dictionary(entries.map { ($0.ticket.id, $0.name) }) { first, _ in first }
        let prices = reservation.pricesOfTickets
        let tickets = shown.refundUnits.map { unit in
            let ticket = unit.first(where: \.isLive) ?? unit[0]
            let price = Money(unit.reduce(0) { $0 + (prices[$1.id] ?? 0) }, event.currency)
            let names = unit.compactMap { guests[$0.id] ?? nil }
            return TicketRow(
                id: unit[0].id.description,
                type: catalog.name(ticket.type) + (unit.count > 1 ? " (\(unit.count) tickets)" : ""),
                guests: names.isEmpty ? nil : names.joined(separator: ", "),
                price: price.amount == 0 ? "free" : MoneyText.exact(price),
                state: ticket.status.label,
                canBeChosen: ticket.status == .valid || ticket.status == .used,
                isChosen: call.form.isTicked("ticket\(unit[0].id)")
            )
        }
        let balance = try await snapshot.saleBalance(of: reservation)
        let refunds = try await snapshot.refunds(of: [reservation]).map { Refunds.Seen($0) }
        let isDisputed = balance.chargeback.isOpen
        let hasLiveTickets = tickets.contains(where: \.canBeChosen)
        let isRefundable = reservation.isPricedSale && balance.left > 0 && !isDisputed
        let isHeld = shown.status == .held || shown.status == .processing
        let text = { (amount: Int64) in amount > 0 ? MoneyText.exact(Money(amount, event.currency)) : nil }
        let clock = EventTimeFormatter(event, platform.services.now)
        let (state, tone) = sale.label(at: platform.services.now)
        let surplus = try await snapshot.surplusPayments(of: reservation, event.organizationID)
        let dueBack = Money(
            surplus.reduce(sale.dueBack(at: event).amount) { $0 + $1.payment.net.amount },
            event.currency
        )
        let zone = try await snapshot.bookZone(of: event.organizationID)
        let view = One(
            event: event.id.description,
            who: reservation.holderName(in: try await lookup.names([reservation.namedHolder])),
            state: state,
            tone: tone,
            when: clock.text(reservation.made),
            total: MoneyText.exact(reservation.isPricedOffline ? reservation.netPrice : sale.price),
            refunds: try await RefundRow.rows(refunds, clock, in: snapshot),
            chargedBack: text(sale.returns.chargedBack),
            tickets: tickets,
            canRefund: hasLiveTickets || isRefundable,
            hasLiveTickets: hasLiveTickets,
            advance: hasLiveTickets && !isDisputed ? text(balance.advance) : nil,
            isDisputed: isDisputed,
            refundsToWallet: isRefundable && balance.hasRestOfChargeback,
            opensRefund: !call.request.isRead || call.form.isPrefilled,
            refundable: isRefundable ? text(balance.left) : nil,
            sign: MoneyText.sign(event.currency),
            id: reservation.id.description,
            isPaidOffline: reservation.paidOffline != nil,
            payments: (sale.offlinePayments + surplus).map { payment in
                let text = "\(MoneyText.exact(payment.money)), \(payment.method.name), \(DonorsText.day(payment.date))"
                let state = sale.hasReturnedExcess(of: payment.id) ? OfflineSale.excessReturned : payment.state
                return PaymentRow(state: state, text: text, link: payment.pageLink)
            },
            cardParts: reservation.cardParts.map { part in
                let day = DonorsText.day(zone.date(at: part.charged ?? reservation.made))
                return "\(MoneyText.exact(Money(part.amount, event.currency))), \(part.method), \(day)"
            },
            dueBack: dueBack.amount > 0 ? MoneyText.exact(dueBack) : nil,
            mayBePaidLate: reservation.isLapsedOrder || !reservation.isUnpaid && reservation.isPricedSale,
            due: reservation.isUnpaid ? MoneyText.exact(sale.due) : nil,
            payBy: reservation.staffOrder?.payBy.map { DonorsText.day(event.day(at: $0)) },
            hasReceipt: sale.hasReceipt,
            invoice: try await snapshot.latestInvoice(of: reservation.id, from: event.organizationID)?.name,
            offersInvoice: shown.status == .paid && sale.price.amount > 0,
            isExpiredOrder: reservation.staffOrder != nil && shown.status == .expired,
            awaitsPayment: reservation.staffOrder != nil && isHeld,
            isHeld: isHeld
        )
        return .page("event-sale", view, title: "A reservation")
    }

    private func sale(_ call: PageCall, of event: EventID) async throws -> VisibleReservation {
        let shown = try await platform.tickets.reservations.reservation(call.id("reservation"), for: call.user())
        guard shown.reservation.event == event else { throw Problem.notFound() }
        return shown
    }

    /// Ends the ticked tickets, and refunds the typed amount. Without an amount, it refunds the tickets' price, less
    /// any money that has gone back without ending a ticket.
    @Sendable private func refund(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let shown = try await sale(call, of: event.id)
        let chosen = shown.refundUnits.filter { call.form.isTicked("ticket\($0[0].id)") }
            // A repeated submission must name the same tickets, although they have ended by then.
            .flatMap { unit in unit.contains(where: \.isLive) ? unit.filter(\.isLive) : unit }.map(\.id)
        let (amount, reason) = try call.read { form in
            (
                form.amount("amount", "Amount to refund", in: event.currency, allowingZero: true),
                form.optional("reason", "Reason", .text(1...500, lines: true))
            )
        }
        guard !chosen.isEmpty || (amount ?? 0) > 0 else {
            throw FormRejection(form: call.form.withNotice("Please choose tickets, type an amount, or both"))
        }
        let draft = RefundDraft(tickets: chosen.isEmpty ? nil : chosen, amount: amount, reason: reason)
        let body = JSONInput.array(
            chosen.map { .string($0.description) }
                + [amount.map { .integer($0) } ?? .null, reason.map { .string($0) } ?? .null]
        )
        let id = shown.reservation.id
        let key = try call.key(for: .refundReservation.with(id), choosing: body)
        do {
            _ = try await call.runIdempotent { try await platform.refund(id, draft, once: key) }
        } catch let error as DomainError where error.matches(.insufficientFunds) {
            let words = "The event no longer has this money: it was paid out or refunded"
            throw FormRejection(form: call.form.renewed().withNotice(words), status: 409)
        } catch let error as DomainError where error.matches(.refundTooLarge) {
            var form = call.form.renewed()
            form.refuse("amount", "Amount to refund", error.detail)
            throw FormRejection(form: form, status: 409)
        } catch TransactionError.unknown {
            return ConfirmingView(refundOf: call).reply
        }
        return .redirect("/organize/\(event.id)/sales/\(id)")
    }
}

extension VisibleReservation {
    /// The tickets that are refunded together: a single one, or a table.
    fileprivate var refundUnits: [[Ticket]] {
        (tickets ?? []).map(\.ticket).reduce(into: []) { units, ticket in
            if let last = units.last?.last, ticket.group != nil, ticket.group == last.group {
                units[units.count - 1].append(ticket)
            } else {
                units.append([ticket])
            }
        }
    }
}

extension Event {
    func day(at time: Instant) -> CalendarDate { NamedTimeZone(storedOrUTC: pageTimeZone).date(at: time) }
}

extension Sale {
    /// Returns the organizers' label and its CSS class.
    fileprivate func label(at now: Instant) -> (state: String, tone: String) {
        let status = reservation.status(at: now)
        guard status == .paid || status == .refunded else { return status.words }
        if returns.owed > 0 { return ("Refund still owed", "bad") }
        if reservation.refunds.contains(where: \.isByBank) { return ("Charged back", "bad") }
        if returns.chargedBack > 0 { return (keepsMoney ? "Partly charged back" : "Disputed", "bad") }
        if reservation.isUnpaid { return reservation.isOverdue(at: now) ? ("Overdue", "bad") : ("Unpaid", "wait") }
        if reservation.isPricedOffline, reservation.cardParts.isEmpty, status == .paid {
            return paid.amount > 0 ? ("Paid offline", "good") : ("Void", "")
        }
        if reservation.total.amount == 0 { return status == .paid ? ("Registered", "good") : ("Cancelled", "") }
        if returns.refunded == 0 { return status == .paid ? status.words : ("Cancelled without a refund", "") }
        if status == .paid, keepsWholePrice { return status.words }
        return status == .paid || keepsMoney ? ("Partly refunded", "good") : status.words
    }
}

extension Ticket.Status {
    /// The label of a ticket that admits nobody. It says nothing about money, which may have been kept or be owed.
    fileprivate var label: String? {
        switch self {
        case .valid: nil
        case .used: "Used"
        case .refunded, .cancelled: "Cancelled"
        case .suspended: "Suspended"
        }
    }
}

extension Reservation.Status {
    /// The status label for organizers, and its CSS class.
    fileprivate var words: (state: String, tone: String) {
        switch self {
        case .held: ("Awaiting payment", "wait")
        case .processing: ("Payment is being confirmed", "wait")
        case .paid: ("Paid", "good")
        case .expired: ("Not paid in time", "")
        case .released: ("Released before payment", "")
        case .cancelled: ("Cancelled", "")
        case .refunded: ("Refunded", "")
        }
    }
}
