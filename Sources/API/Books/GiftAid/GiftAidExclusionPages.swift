import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The gifts that staff keep out of Gift Aid claims. If such a gift was claimed already, the next claim repays it.
struct GiftAidExclusionPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                GiftAidVisit.path + "/exclusions",
                for: .users,
                keeping: ["gift"],
                performing: [
                    .put("/v1/organizations/{id}/gift-aid/exclusions/{gift}"),
                    .delete("/v1/organizations/{id}/gift-aid/exclusions/{gift}"),
                ],
                show: show,
                send: change
            )
        ]
    }

    private struct Row: Sendable {
        let id: String
        let who: String
        let day: String
        let amount: String

        init(_ gift: ReceivedGift) {
            id = "\(gift.id)"
            who = gift.donor?.name ?? "No name"
            day = gift.date.bookDay
            amount = MoneyText.exact(gift.money)
        }
    }

    private struct View: Sendable {
        /// The gift that a link proposes to exclude.
        let proposed: Row?
        let gifts: [Row]
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let page = try await visit.giftAid.excludedGifts(call.page(limit: GiftAidVisit.pageSize))
        var proposed: Row?
        if let id = call.prefilledForm(["gift"]).text("gift").flatMap({ UInt64($0) }) {
            proposed = try await visit.giftAid.gift(id).map(Row.init)
        }
        let view = View(proposed: proposed, gifts: page.items.map(Row.init), more: call.next(page))
        return .page("gift-aid-exclusions", view, title: "Gifts without Gift Aid")
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let isExcluded = call.form.text("include") == nil
        let gift = try call.read { $0.required(isExcluded ? "gift" : "include", "Gift", .id(TransferID.self)) }
        do {
            try await call.repeating { try await visit.giftAid.setExcluded(isExcluded, gift: gift.rawValue) }
        } catch let error as DomainError where error.code == DomainError.notFound.code {
            throw DomainError.invalid("/gift", "unknown-gift", "must be a gift to the organization")
        }
        return .redirect(visit.root + "/exclusions")
    }
}
