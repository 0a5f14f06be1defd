import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The forms with which earlier releases changed an offline gift. A POST changes the payment without a preview,
/// and a GET redirects to the form's successor in ``OfflinePaymentPages``.
struct LegacyGiftForms: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            route("cause", successor: "/correct", send: move), route("refund", successor: "/refund", send: refund),
            route("remove-refund", successor: "/correct", send: removeRefund), route("void", successor: "", send: void),
        ]
    }

    private func route(
        _ name: String,
        successor: String,
        send: @escaping @Sendable (PageCall) async throws -> PageReply
    ) -> PageRoute {
        @Sendable func show(_ call: PageCall) async throws -> PageReply {
            let found = try await payment(call)
            if call.request.isRead { return .redirect(found.link + successor) }
            return .page("offline-payment-refused", PaymentView(found), title: "Change the payment", form: call.form)
        }
        let path = "/organizations/{organization}/offline-gifts/{gift}/" + name
        return PageRoute(path, for: .users, show: show, send: send)
    }

    private func target(_ call: PageCall) throws -> OfflinePayments.Target {
        try OfflinePayments.Target(call.id("gift", as: OfflineGiftID.self), of: call.id("organization"), among: .gifts)
    }

    private func payment(_ call: PageCall) async throws -> RecordedPayment {
        try await platform.offlinePayments.payment(target(call), for: call.user())
    }

    @Sendable private func move(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let found = try await payment(call)
        guard let event = try call.read({ visit.cause(&$0) }) else { throw Problem.notFound() }
        return try await apply(.correct(.init(event: event.id)), to: found, at: .moveOfflineGift, call)
    }

    @Sendable private func refund(_ call: PageCall) async throws -> PageReply {
        let found = try await payment(call)
        let change = try call.read { PaymentForm.refund.change(&$0, of: found) }
        return try await apply(change, to: found, at: .refundOfflineGift, call)
    }

    @Sendable private func removeRefund(_ call: PageCall) async throws -> PageReply {
        try await apply(.removeLastRefund, to: payment(call), at: .removeOfflineRefund, call)
    }

    @Sendable private func void(_ call: PageCall) async throws -> PageReply {
        try await apply(.void, to: payment(call), at: nil, call)
    }

    /// - Parameter endpoint: The scope of the form's key, or nil if the change is idempotent without one.
    private func apply(
        _ change: PaymentChange,
        to found: RecordedPayment,
        at endpoint: Endpoint?,
        _ call: PageCall
    ) async throws -> PageReply {
        let key = try endpoint.map { try call.formKey(for: $0.with(found.organization).with(OfflineGiftID(found.id))) }
        return try await call.confirming("We are saving the change") {
            _ = try await call.runIdempotent {
                try await platform.offlinePayments.apply(change, to: target(call), by: call.user(), once: key) {
                    guard let gift = $0.gift else { throw DomainError.notFound }
                    return OfflineGiftSchemas.gift.recorded(gift, status: 200)
                }
            }
            return .redirect("/organizations/\(found.organization)/offline-gifts/\(found.id)")
        }
    }
}
