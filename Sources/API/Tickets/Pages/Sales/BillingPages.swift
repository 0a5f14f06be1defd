import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// The page on which a buyer or an organizer asks for a sale's invoice, or corrects it.
struct BillingPages: SimplePageGroup {
    let platform: Platform

    var routes: [PageRoute] {
        let path = "/reservations/{reservation}/invoice"
        return [
            PageRoute(
                path,
                for: .users,
                guests: .object(.reservation),
                performing: [.put("/v1/reservations/{reservation}/billing")],
                show: show,
                send: save
            )
        ]
    }

    private struct View: Sendable {
        let id: String
        let invoice: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let sale = try await platform.staffOrders.sale(call.id("reservation"), for: call.user()).reservation
        guard sale.isPricedSale, sale.status == .paid else { return .redirect("/reservations/\(sale.id)") }
        let event = try await platform.events.event(sale.event).record
        try await PageScope.host([event], platform)
        let invoice = try await platform.services.database.snapshot()
            .latestInvoice(of: sale.id, from: event.organizationID)
        let form = call.form.editing { $0 = Self.suggesting(sale.billing, in: $0) }
        return .page("billing", View(id: "\(sale.id)", invoice: invoice?.name), title: tr("Invoice"), form: form)
    }

    @Sendable private func save(_ call: PageCall) async throws -> PageReply {
        let id: ReservationID = try call.id("reservation")
        let sale = try await platform.staffOrders.sale(id, for: call.user()).reservation
        if try sale.isKeptByStaff || sale.holder != call.user() {
            try await Self.requireNote(at: platform.events.event(sale.event).record, call, platform)
        }
        let stored: PageCall.StoredFields = { form in
            let sale = try await platform.staffOrders.sale(id, for: call.user()).reservation
            form = Self.suggesting(sale.billing, in: form)
        }
        try await call.savingChanges(to: stored) { call in
            let details = try call.read(Self.details)
            try await call.repeating { try await platform.staffOrders.setBilling(details, of: id, by: call.user()) }
        }
        return .redirect("/reservations/\(id)/invoice")
    }

    /// Rejects a staff member's form if the organization lacks the note that explains why an invoice has no VAT. A
    /// buyer cannot add the note, so a buyer's invoice is issued without it and replaced later.
    static func requireNote(at event: Event, _ call: PageCall, _ platform: Platform) async throws {
        guard try await platform.receipts.lacksInvoiceNote(event.organizationID) else { return }
        var form = call.form
        let text = tr(
            "An invoice must say why it has no VAT. An owner must first enter the “Invoice note” in the receipt settings."
        )
        form.refuse("address", tr("Invoice"), text)
        throw FormRejection(form: form)
    }

    /// Returns nil if all fields are empty.
    static func optionalDetails(_ form: inout Form) -> BillingDetails? {
        BillingDetails.fields.formNames.allSatisfy { form.text($0) == nil } ? nil : details(&form)
    }

    static func details(_ form: inout Form) -> BillingDetails {
        BillingDetails.fields.read(&form, over: BillingDetails())
    }

    static func suggesting(_ details: BillingDetails?, in form: Form) -> Form {
        BillingDetails.fields.suggesting(details ?? BillingDetails(), in: form)
    }
}

/// What the buyer of an unpaid order owes, and how they can pay it.
struct UnpaidView: Sendable {
    let due: String
    let payBy: String
    let acceptsCard: Bool
    let bankDetails: [String]
    let reference: String?

    init?(_ order: Reservation, _ event: Event, _ platform: Platform) async throws {
        guard order.isUnpaid, !event.isHiddenByAdmin, let time = order.staffOrder?.payBy else { return nil }
        let snapshot = try await platform.services.database.snapshot()
        due = MoneyText.short(order.due)
        payBy = TimeText.span(time, nil, in: event.details.timeZone, now: platform.services.now)
        acceptsCard =
            order.acceptsCard && !order.hasPendingPayment && platform.acceptsCards
            && platform.cardFault(in: order.due) == nil
        let details = try await snapshot.receiptSettings(of: event.organizationID)?.values[.bankDetails]
        bankDetails = (details ?? "").split(separator: "\n").map(String.init)
        reference = try await snapshot.latestInvoice(of: order.id, from: event.organizationID)?.name
    }
}
