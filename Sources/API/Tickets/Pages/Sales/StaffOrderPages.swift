import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The pages on which organizers add a guest or a table (a staff order), record offline payments and send reminders.
struct StaffOrderPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organize/{event}/guests/new",
                for: .users,
                performing: [.addStaffOrder],
                show: showNew,
                send: add
            ),
            PageRoute(
                "/organize/{event}/sales/{reservation}/payment",
                for: .users,
                performing: [.payStaffOrderOffline],
                show: showPayment,
                send: recordPayment
            ),
            PageRoute(
                "/organize/{event}/sales/{reservation}/reminder",
                for: .users,
                performing: [.remindOfPayment],
                show: showReminder,
                send: remind
            ),
        ]
    }

    private struct NewView: Sendable {
        let donorSource: String
        let types: [SelectOption]
        let currency: String
        /// Whether staff can send the guest a link to pay.
        let offersLinks: Bool
        let asksPostmark: Bool
        let added: String?
        /// Whether the organizer's daily email quota is used up or has a backlog, so that the guest's email will wait.
        let isMailDelayed: Bool
    }

    @Sendable private func showNew(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        var form = call.form
        form.suggest("1", for: "quantity")
        form.suggest("free", for: "payment")
        form.suggest(event.today(platform).description, for: "date")
        let types = try await platform.tickets.types.all(of: event.id).map(\.record).map { type in
            let text = "\(type.details.name), \(MoneyText.price(type.price))"
            return SelectOption(
                value: "\(type.id)",
                text: text,
                isChosen: "\(type.id)" == call.form.text("ticketTypeId")
            )
        }
        let quota = try await platform.registry[Quotas.self]
            .usage(of: call.user(), in: platform.services.database.snapshot())
        let view = NewView(
            donorSource: "/organizations/\(event.organizationID)/donor-suggestions",
            types: types,
            currency: event.currency.code,
            offersLinks: platform.staffOrders.offersLinks,
            asksPostmark: try await platform.receipts.asksPostmark(of: event.organizationID),
            added: call.request.isRead ? call.query["added"].flatMap { ReservationID($0) }?.description : nil,
            isMailDelayed: quota.delayedMails > 0 || quota.usedMails >= quota.mailsPerDay
        )
        return .page("staff-order", view, title: "Add a guest: " + event.details.name, form: form)
    }

    @Sendable private func add(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let draft = try call.read { Self.draft(&$0, event) }
        if draft.billing != nil, call.form.text("payment") != "free" {
            try await BillingPages.requireNote(at: event, call, platform)
        }
        let key = try call.formKey(for: .addStaffOrder.with(event.id))
        return try await call.confirming("We are adding the guest") {
            let response = try await call.runIdempotent {
                try await platform.staffOrders.add(draft, to: event.id, once: key, answer: StaffOrderRoutes.created)
            }
            let id = try response.made(ReservationID.self)
            return .redirect("/organize/\(event.id)/guests/new?added=\(id)")
        }
    }

    private static func draft(_ form: inout Form, _ event: Event) -> StaffOrders.Draft {
        let name = form.required("name", "Name", .text(1...TicketAttendee.nameLimit))
        let email = form.optional("email", "Email", .email)
        let item = ReservationDraft.Item(
            type: form.required("ticketTypeId", "Ticket type", .id(TicketTypeID.self)),
            quantity: form.number("quantity", "Quantity", 1...ReservationDraft.placesLimit) ?? 1
        )
        let method = form.required("payment", "Payment", .choice(StaffOrderRoutes.Method.self))
        var settlement = StaffOrders.Draft.Settlement.free
        if let offline = method.offline {
            settlement = .offline(entry(&form, offline, event))
        } else if method != .free {
            let payBy = form.time("payBy", "To be paid by", in: event.pageTimeZone ?? "UTC")
            settlement = method == .link ? .link(payBy: payBy) : .invoice(payBy: payBy)
        }
        var draft = StaffOrders.Draft(item, name: name, email: email, settlement)
        draft.billing = method == .invoice ? BillingPages.details(&form) : BillingPages.optionalDetails(&form)
        return draft
    }

    private static func entry(_ form: inout Form, _ method: OfflineSale.Method, _ event: Event) -> OfflineSale.Entry {
        var entry = OfflineSale.Entry(
            amount: form.amount("amount", "Amount", in: event.currency),
            method: method,
            date: form.required("date", "Received on", .date),
            reference: form.optional("reference", "Reference", .text(OfflineSale.Entry.referenceCharacters))
        )
        entry.postmarkedOn = form.optional("postmarkedOn", "Postmark", .date)
        entry.isFinal = form.isTicked("final")
        entry.allowsExcess = form.isTicked("allowExcess")
        return entry
    }

    // MARK: A later payment

    private struct PaymentView: Sendable {
        let who: String
        let total: String
        let currency: String
        let back: String
        let isUnpaid: Bool
        let issuesTickets: Bool
        /// Whether the payment can change the price.
        let offersFinal: Bool
        let hasAddress: Bool
        var asksPostmark = false

        init(_ order: Reservation) {
            who = order.holderName(in: [:])
            total = MoneyText.short(order.outstanding > 0 ? Money(order.outstanding, order.currency) : order.price)
            issuesTickets = order.tickets.isEmpty && !order.isLapsedOrder
            currency = order.currency.code
            back = "/organize/\(order.event)/sales/\(order.id)"
            isUnpaid = order.isUnpaid
            offersFinal = isUnpaid || issuesTickets
            hasAddress = !order.isKeptByStaff
        }
    }

    private func order(_ call: PageCall) async throws -> (Event, Reservation) {
        let event = try await lookup.event(call).record
        let order = try await platform.tickets.reservations.reservation(call.id("reservation"), for: call.user())
            .reservation
        guard order.event == event.id, order.staffOrder != nil || order.isPaidOnline else { throw Problem.notFound() }
        return (event, order)
    }

    @Sendable private func showPayment(_ call: PageCall) async throws -> PageReply {
        let (event, order) = try await order(call)
        var form = call.form
        form.suggest(event.today(platform).description, for: "date")
        if order.isLapsedOrder || order.isPricedSale && order.outstanding == 0 {
            form.suggest("yes", for: "allowExcess")
        }
        var view = PaymentView(order)
        view.asksPostmark = try await platform.receipts.asksPostmark(of: event.organizationID)
        return .page("staff-order-payment", view, title: "Record a payment", form: form)
    }

    @Sendable private func recordPayment(_ call: PageCall) async throws -> PageReply {
        let (event, order) = try await order(call)
        let entry = try call.read { form in
            let method = form.required("method", "Payment method", .choice(OfflineSale.Method.self))
            return Self.entry(&form, method, event)
        }
        let key = try call.formKey(for: .payStaffOrderOffline.with(order.id))
        return try await call.confirming("We are recording the payment") {
            _ = try await call.runIdempotent {
                try await platform.staffOrders.recordPayment(
                    entry,
                    of: order.id,
                    once: key,
                    answer: { ReservationSchemas.reservation.recorded($0, status: 200) }
                )
            }
            return .redirect("/organize/\(event.id)/sales/\(order.id)")
        }
    }

    @Sendable private func showReminder(_ call: PageCall) async throws -> PageReply {
        let view = PaymentView(try await order(call).1)
        guard view.isUnpaid else { return .redirect(view.back) }
        return .page("staff-order-reminder", view, title: "Remind, or allow more time", form: call.form)
    }

    @Sendable private func remind(_ call: PageCall) async throws -> PageReply {
        let (event, order) = try await order(call)
        let payBy = try call.read { $0.time("payBy", "New due date", in: event.pageTimeZone ?? "UTC") }
        let key = try call.formKey(for: .remindOfPayment.with(order.id))
        return try await call.confirming("We are sending the reminder") {
            _ = try await call.runIdempotent {
                try await platform.staffOrders.remind(order.id, payBy: payBy, once: key, answer: SaleRoutes.answer)
            }
            return .redirect(PaymentView(order).back)
        }
    }
}
