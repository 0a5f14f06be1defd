import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// Changes the amount or the card of a recurring gift.
struct RecurringChangePages: SimplePageGroup {
    let platform: Platform
    private var gifts: RecurringGifts { platform.recurringGifts }

    var routes: [PageRoute] {
        [
            PageRoute(
                "/me/recurring/{gift}/change",
                for: .users,
                guests: .object(.recurringGift),
                performing: [.patch("/v1/recurring-gifts/{gift}"), .changeCard],
                show: show,
                send: change
            ),
            PageRoute("/me/recurring/{gift}/card", for: .users, guests: .object(.recurringGift), show: showCard),
        ]
    }

    private struct View {
        struct Share {
            let label: String
            let field: FormField
        }

        let names: String
        let amount: String
        let often: String
        let version: String
        let shares: [Share]
        let isFromCard: Bool
        let hasCheckout: Bool
        /// Whether the card also pays shares that the donor cannot change.
        let isCardShared: Bool
        /// Whether a card payment has failed. The gift's own page then takes the card, together with that payment.
        let isDue: Bool
        let own: String
        let coversFee: Bool
        let back: String
    }

    private static func field(_ allocation: Gift.Allocation) -> String { "to-\(allocation.event)" }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let stored = try await call.ownGifts(platform).gift(call.id("gift"))
        let gift = stored.record
        let currency = stored.record.gift.currency
        let back = RecurringPages.address(of: gift.id, for: gift.gift.donor)
        guard gift.status == .active || gift.status == .paused else { return .redirect(back) }
        let events = try await platform.events.events(gift.gift.allocations.map(\.event))
        let shares = gift.gift.allocations.map { allocation in
            let name = Self.field(allocation)
            let cause = events[allocation.event]?.record.details.name ?? "Event \(allocation.event)"
            let error = call.form.faults.first { $0.name == name }?.detail
            let value =
                call.form.text(name) ?? (error == nil ? MoneyText.plain(Money(allocation.amount, currency)) : "")
            return View.Share(
                label: gift.gift.allocations.count == 1
                    ? tr("Amount in \(currency.code)") : tr("\(cause), in \(currency.code)"),
                field: FormField(name: name, value: value, error: error)
            )
        }
        let last = try await gifts.lastDonations(of: [gift])[0].record
        let view = View(
            names: gift.names(events),
            amount: MoneyText.short(gift.gift.total),
            often: gift.interval.words,
            version: "\(stored.version.rawValue)",
            shares: shares,
            isFromCard: gift.isFromCard,
            hasCheckout: platform.payments.hasGateway && !gift.isPart,
            isCardShared: gift.isPart,
            isDue: gifts.repairableDate(of: gift, after: last) != nil,
            own: "/me/recurring/\(gift.id)",
            coversFee: gift.gift.options.coveredFee > 0,
            back: back
        )
        return .page("change-gift", view, title: tr("Change a recurring gift"))
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let gift = try await call.ownGifts(platform).gift(call.id("gift")).record
        do {
            return try await call.form.text("step") == "card"
                ? changeCard(of: gift, call) : changeAmounts(of: gift, call)
        } catch TransactionError.unknown, TransactionError.noLeader {
            let lead =
                tr("Check again in a moment to make sure the change was saved.")
            return ConfirmingView(tr("We are changing your recurring gift"), lead, call).reply
        }
    }

    // MARK: Amounts

    private func changeAmounts(of gift: RecurringGift, _ call: PageCall) async throws -> PageReply {
        let allocations = try call.read { form in Self.read(&form, gift, platform) }
        var change = RecurringGifts.Change()
        change.allocations = allocations
        let own = try call.ownGifts(platform)
        let version = Timestamp(call.form.text("version").flatMap { UInt64($0) } ?? 0)
        do {
            try await call.repeating { _ = try await own.change(gift.id, change, seen: version) }
        } catch let error as DomainError where error == .stale {
            // A stale version is not an error if the amounts are already saved, as after a double click or a lost
            // response.
            guard try await own.gift(gift.id).record.gift.allocations == allocations else {
                let form = call.form.withNotice(tr("This gift has changed since you opened the page. Please review it"))
                throw FormRejection(form: form, status: 412)
            }
        }
        return .redirect(RecurringPages.address(of: gift.id, for: own.user) + "?changed")
    }

    private static func read(_ form: inout Form, _ gift: RecurringGift, _ platform: Platform) -> [Gift.Allocation] {
        let currency = gift.gift.currency
        let allocations = gift.gift.allocations.map { old in
            if form.text(field(old)) == nil {
                form.refuse(field(old), tr("Amount"), tr("Please enter how much you want to give."))
            }
            return Gift.Allocation(event: old.event, amount: form.amount(field(old), tr("Amount"), in: currency) ?? 1)
        }
        let total = Money(allocations.reduce(0) { $0 + $1.amount }, currency)
        if form.faults.isEmpty, gift.isFromCard, let fault = platform.cardFault(in: total) {
            form.refuse(field(allocations[0]), tr("Amount"), fault)
        }
        return allocations
    }

    // MARK: Cards

    private func changeCard(of gift: RecurringGift, _ call: PageCall) async throws -> PageReply {
        if let fault = platform.cardFault(in: gift.gift.total) {
            throw FormRejection(form: call.form.withNotice(fault))
        }
        let path = "/me/recurring/\(gift.id)/card"
        let own = try call.ownGifts(platform)
        let key = try call.key(for: .changeCard.with(gift.id), nil)
        do {
            _ = try await call.runIdempotent {
                try await own.changeCard(
                    gift.id,
                    returnURL: call.site(or: platform.site) + path,
                    once: key,
                    answer: RecurringGiftSchemas.cardChangeBegun
                )
            }
        } catch let error as DomainError where error.matches(.sharedPayment) {
            // That page explains why the card cannot be changed.
            return .redirect("/me/recurring/\(gift.id)/change")
        } catch {
            throw FormRejection(card: error, call.form, outcome: tr("Nothing was changed")) ?? error
        }
        return .redirect(path + "?" + CheckoutView.forward)
    }

    @Sendable private func showCard(_ call: PageCall) async throws -> PageReply {
        let gift = try await call.ownGifts(platform).gift(call.id("gift")).record
        let again = "/me/recurring/\(gift.id)/change"
        guard let change = gift.cardChange else { return .redirect(again) }
        let back = RecurringPages.address(of: gift.id, for: gift.gift.donor)
        let list = ResultView.Link(back, tr("Your recurring gifts"), isQuiet: change.status != .succeeded)
        switch change.status {
        case .succeeded:
            let next =
                gift.status == .paused
                ? tr("The gift is paused until you resume it.") : tr("It will be used for your next gift.")
            return ResultView(.lit, tr("Your new card is saved"), tr("You have not been charged.") + " " + next, [list])
                .page()
        case .expired:
            let links = [.init(again, tr("Try again")), list]
            return ResultView(
                .off,
                tr("The card was not changed"),
                gift.isFromCard ? tr("The gift still uses your old card.") : tr("The gift still uses your wallet."),
                links
            ).page()
        case .processing:
            let isForwarded = call.query[CheckoutView.forward] != nil
            return ResultView(
                .waiting,
                isForwarded ? tr("Taking you to the payment page") : tr("We have not received a new card"),
                gift.isFromCard
                    ? tr("Until you have entered one on our payment provider’s page, the gift uses your old card.")
                    : tr("Until you have entered one on our payment provider’s page, the gift uses your wallet."),
                [list]
            ).leading(to: change.url ?? again, tr("Continue to the payment page")).page()
                .forwarding(to: isForwarded ? change.url : nil)
        }
    }
}
