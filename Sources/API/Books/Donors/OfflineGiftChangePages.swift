internal import APIFrame
internal import APIGiving
internal import APIKit
internal import APIPlatform

/// Moves an offline gift to another cause, and records its refunds.
struct OfflineGiftChangePages: OrganizerPageGroup {
    private static let path = "/organizations/{organization}/offline-gifts/{gift}"

    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(Self.path + "/cause", for: .users, show: showCause, send: move),
            PageRoute(Self.path + "/refund", for: .users, show: showRefund, send: refund),
            PageRoute(Self.path + "/remove-refund", for: .users, show: showRemoval, send: removeRefund),
        ]
    }

    private struct ChangeView: Sendable {
        let link: String
        let gift: String
        let causes: [DonorsOption]
        let rest: String?
        let lastRefund: String?
    }

    private func gift(_ call: PageCall) async throws -> OfflineGift {
        try await platform.offlineGifts.gift(call.id("gift"), of: call.id("organization"), for: call.user()).gift
    }

    private func show(_ template: String, title: String, _ call: PageCall) async throws -> PageReply {
        let (visit, gift) = (try await DonorsVisit(call, platform), try await gift(call))
        if gift.isVoid { return .redirect(gift.link) }
        var form = call.form
        form.suggest(visit.overview.today.description, for: "date")
        let view = ChangeView(
            link: gift.link,
            gift: "\(MoneyText.short(gift.money)), received on \(DonorsText.day(gift.date))",
            causes: visit.causeOptions(chosen: form.text("event") ?? gift.event.description)
                .filter { visit.event(named: $0.value)?.currency == gift.money.currency },
            rest: gift.net.amount > 0 ? MoneyText.short(gift.net) : nil,
            lastRefund: gift.refundTexts.last
        )
        return .page(template, view, title: title, form: form)
    }

    @Sendable private func showCause(_ call: PageCall) async throws -> PageReply {
        try await show("offline-gift-cause", title: "Change the cause", call)
    }

    @Sendable private func showRefund(_ call: PageCall) async throws -> PageReply {
        try await show("offline-gift-refund", title: "Record a refund", call)
    }

    @Sendable private func showRemoval(_ call: PageCall) async throws -> PageReply {
        try await show("remove-offline-refund", title: "Remove the last refund?", call)
    }

    @Sendable private func move(_ call: PageCall) async throws -> PageReply {
        let (visit, gift) = (try await DonorsVisit(call, platform), try await gift(call))
        guard let event = try call.read({ visit.cause(&$0) }) else { throw Problem.notFound() }
        return try await apply(.move(to: event.id), to: gift, at: .moveOfflineGift, call)
    }

    @Sendable private func refund(_ call: PageCall) async throws -> PageReply {
        let gift = try await gift(call)
        let change = try call.read { form -> OfflineGifts.Change in
            if form.text("amount") == nil { form.refuse("amount", "Amount", "Please enter the amount.") }
            let amount = form.amount("amount", "Amount", in: gift.money.currency) ?? 1
            return .refund(amount, on: form.required("date", "Refunded on", .date))
        }
        return try await apply(change, to: gift, at: .refundOfflineGift, call)
    }

    @Sendable private func removeRefund(_ call: PageCall) async throws -> PageReply {
        try await apply(.removeRefund, to: gift(call), at: .removeOfflineRefund, call)
    }

    private func apply(
        _ change: OfflineGifts.Change,
        to gift: OfflineGift,
        at endpoint: Endpoint,
        _ call: PageCall
    ) async throws -> PageReply {
        let (key, user) = (try call.formKey(for: endpoint.with(gift.organization).with(gift.id)), try call.user())
        return try await call.confirming("We are saving the change") {
            _ = try await call.runIdempotent {
                try await platform.offlineGifts.apply(change, to: gift.id, of: gift.organization, by: user, once: key) {
                    OfflineGiftSchemas.gift.recorded($0, status: 200)
                }
            }
            return .redirect(gift.link)
        }
    }
}

extension OfflineGift {
    fileprivate var link: String { "/organizations/\(organization)/offline-gifts/\(id)" }

    var refundTexts: [String] {
        refunds.map { "\(MoneyText.short(Money($0.amount, money.currency))) on \(DonorsText.day($0.date))" }
    }
}
