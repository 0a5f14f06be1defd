import APIGiving
import APIPageFramework
import APIPositions
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// An order's one page, for its requester, its associate and the organization's managers. It shows the current state,
/// and loads itself again when that changes.
struct OrderPages: DispatchPageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        [
            PageRoute(
                "/orders/{order}",
                for: .users,
                performing: [.payOrder, .confirmCash, .refundOrder, .orderFeedback]
                    + OrderStep.Kind.allCases.map(Endpoint.orderStep),
                show: show,
                send: send
            ),
            PageRoute("/orders/{order}/feed", for: .users, show: follow),
            PageRoute("/orders/{order}/history", for: .users, show: showHistory),
            PageRoute(
                "/orders/{order}/card",
                for: .users,
                keeping: ["card", "attempt", "tip"],
                performing: [.payOrder],
                show: showCard,
                send: payFromCard
            ),
        ]
        .map { $0.sharedWithManagers(of: organization) }
    }

    @Sendable private func organization(_ call: PageCall) async throws -> OrganizationID? {
        try await database.snapshot().order(call.id("order"))?.record.organization
    }

    func find(_ call: PageCall) async throws -> OrderView {
        try await platform.orders.order(call.id("order"), for: call.actor())
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        var found = try await find(call)
        if found.role == .requester, found.order.status == .processing {
            let payment = try await CheckoutView.reading(call) {
                try await platform.orderPayments.cardPayment(of: found.order)
            }
            if let page = self.page(of: payment, found.order, call) { return page }
            // Asking the gateway may have settled the payment.
            found = try await find(call)
        }
        let order = found.order
        var searchesAgain = false
        if order.outcome == .cancelled, found.role != .associate {
            searchesAgain =
                try await platform.dispatchRequests.request(order.request, for: call.user()).request.order != order.id
        }
        var form = call.form
        var view = OrderPageView(found, searchesAgain: searchesAgain, form, platform.positions, now: now)
        if found.role == .requester, order.status == .unpaid, order.hasBill {
            view.payment = try await paymentForm(found, &form)
        }
        let hasTrustedSeller = try await database.snapshot().hasTrustedSeller(order)
        view.addSettlementForms(found, hasTrustedSeller: hasTrustedSeller, form)
        if found.isManager { addManagerForms(order, hasTrustedSeller: hasTrustedSeller, call.form, to: &view) }
        view.correctionNote = try await correctionNote(of: order)
        view.documents = try await documents(of: order, for: call.actor())
        if order.status == .closed { try await addFeedback(found, call, to: &view) }
        if Self.awaitsOffers(found) {
            view.awaitsOffers = true
            let isOnline = try await database.snapshot().associate(order.associate)?.record.isOnline == true
            if isOnline { view.sharing = .required(form) }
        }
        let feed = RecordWatch.url(of: order.id.page, in: Self.state(of: found))
        return .page("order", view, title: view.status.headline, form: form, feed: feed)
    }

    private func correctionNote(of order: Order) async throws -> String? {
        let reason = order.billing.correctionReason.map { tr("The reason: \($0)") }
        guard let manager = order.billing.correctedBy else {
            return reason.map { tr("A manager corrected this bill.") + " " + $0 }
        }
        let name = try await database.snapshot().disclose(.acting(manager)).label
        return [tr("\(name) corrected this bill."), reason].compactMap(\.self).joined(separator: " ")
    }

    func documents(of order: Order, for actor: Actor) async throws -> OrderPageView.Documents? {
        guard let id = order.billing.invoice else { return nil }
        let invoice = try await platform.invoices.invoice(id, for: actor).invoice
        var documents = OrderPageView.Documents(rows: [DispatchRow(invoice, now: now)])
        guard order.billing.refunded > 0 else { return documents }
        let refunds = ListCursor { try await platform.orderRefunds.list(of: order.id, for: actor, $0) }
        for try await item in refunds {
            var row = DispatchRow(item.creditNote, now: now)
            row.detail = item.refund.reason ?? row.detail
            if try await database.snapshot().isOwed(item.refund) {
                row.state = tr("Still owed")
                row.tone = "wait"
                documents.hasPendingRefund = true
            }
            documents.rows.append(row)
        }
        return documents
    }

    private func addFeedback(_ found: OrderView, _ call: PageCall, to view: inout OrderPageView) async throws {
        let order = found.order
        let actor = try call.actor()
        let items = try await ListCursor { try await platform.orderFeedbacks.list(of: order.id, for: actor, $0) }
            .collect()
        view.remarks = items.map { item in
            let party = item.feedback.role == .requester ? found.requester : found.associate
            let poster = item.post.map { tr("\($0.content.author ?? tr("Someone")) on \($0.content.network)") }
            return OrderPageView.Remark(
                author: poster ?? (item.feedback.role == found.role ? tr("You") : party.name),
                rating: item.feedback.rating.map { tr("\($0) of 5") },
                comment: item.comment
            )
        }
        guard found.role != .manager else { return }
        if found.role == .requester { view.tag = "#gala \(order.id)" }
        guard let end = order.feedbackUntil, now <= end, !items.contains(where: { $0.feedback.role == found.role })
        else { return }
        view.rating = OrderPageView.RatingForm(
            name: (found.role == .requester ? found.associate : found.requester).name,
            scores: OrderLimits.ratings.map { KeyedOption("\($0)", "\($0)", chosen: call.form.text("rating")) }
        )
    }

    // MARK: History

    private struct History: Sendable {
        struct Entry: Sendable {
            let what: String
            let who: String
            let at: Moment
        }

        let back: String
        let name: String
        let entries: [Entry]
        let more: String?
    }

    @Sendable private func showHistory(_ call: PageCall) async throws -> PageReply {
        let found = try await find(call)
        let order = found.order
        let page = try await platform.orders.history(of: order.id, for: call.actor(), call.page(limit: 100))
        let names = try await database.snapshot().disclose(page.items.compactMap(\.actor).map(NamedUser.acting))
        let entries = page.items.map { entry in
            // The order's view decides whether the caller may know the requester's name.
            let name =
                entry.actor == order.requester ? found.requester.name : names.first { $0.id == entry.actor }?.label
            return History.Entry(
                what: OrderStatusText.text(of: entry.event),
                who: name ?? tr("Automatic"),
                at: Moment(entry.at, now: now)
            )
        }
        let view = History(back: order.id.page, name: order.terms.serviceName, entries: entries, more: call.next(page))
        return .page("order-history", view, title: tr("Order history"))
    }
}
