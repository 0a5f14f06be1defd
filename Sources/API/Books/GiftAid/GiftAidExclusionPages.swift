internal import APIFrame
internal import APIKit
internal import APIPlatform

/// The gifts that staff keep out of Gift Aid claims.
struct GiftAidExclusionPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [PageRoute(GiftAidVisit.path + "/exclusions", for: .users, keeping: ["gift"], show: show, send: change)]
    }

    private struct Row: Sendable {
        let id: String
        let who: String
        let day: String
        let amount: String
    }

    private struct View: Sendable {
        let gifts: [Row]
        let more: String?
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let page = try await visit.giftAid.excludedGifts(call.page(limit: GiftAidVisit.pageSize))
        let rows = page.items.map {
            Row(
                id: "\($0.id)",
                who: $0.donor?.name ?? "No name",
                day: $0.date.bookDay,
                amount: MoneyText.exact($0.money)
            )
        }
        let view = View(gifts: rows, more: call.next(page))
        return .page("gift-aid-exclusions", view, title: "Gifts without Gift Aid")
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let visit = try await GiftAidVisit(call, platform)
        let isExcluded = call.form.text("include") == nil
        let gift = try call.read { $0.required(isExcluded ? "gift" : "include", "Gift ID", .id(TransferID.self)) }
        do {
            try await call.repeating { try await visit.giftAid.setExcluded(isExcluded, gift: gift.rawValue) }
        } catch let error as DomainError where error.code == DomainError.notFound.code {
            throw DomainError.invalid("/gift", "unknown-gift", "must be a gift to the organization")
        }
        return .redirect(visit.root + "/exclusions")
    }
}
