import APIGiving
import APIPageFramework
import APIRequestHandling
import APISiteServices
import KVStore

/// An organization's list of recurring gifts, and the page on which its staff stop, pause or lower one.
struct RecurringGiftListPages: SimplePageGroup {
    private static let path = "/organizations/{organization}/recurring-gifts"
    private static let pageSize = 50
    private static let filters = ["q", "event", "status", "amount", "paid"]

    let platform: Platform
    private var directory: DonorDirectory { platform.donorDirectory }

    var routes: [PageRoute] {
        [
            PageRoute(Self.path, for: .users, show: showAll),
            PageRoute(
                Self.path + "/{transaction}",
                for: .users,
                performing: [
                    .patch("/v1/organizations/{id}/recurring-gifts/{transaction}"),
                    .delete("/v1/organizations/{id}/recurring-gifts/{transaction}"),
                ],
                show: showOne,
                send: change
            ),
        ]
    }

    // MARK: List

    private struct ListView {
        let causes: [SelectOption]
        let statuses: [SelectOption]
        let series: [ReceivedRecurringRow]
        let expected: String?
        let isFiltered: Bool
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        var form = call.prefilledForm(Self.filters)
        var filter = RecurringGiftFilter()
        filter.search = form.text("q") ?? ""
        filter.event = form.text("event") == nil ? nil : visit.cause(&form)?.id
        filter.status = form.optional("status", "State", .choice(RecurringGiftState.Status.self))
        filter.amounts = DonorListPages.amounts(&form, visit)
        filter.paidOn = form.optional("paid", "Paid on", .date)
        let (page, totals) = try await directory.recurringGiftsWithTotals(
            of: visit.organization,
            filter,
            call.page(limit: Self.pageSize),
            for: visit.user
        )
        let query = form.query(Self.filters)
        let view = ListView(
            causes: visit.overview.events.map {
                SelectOption(value: $0.id.description, text: $0.details.name, isChosen: $0.id == filter.event)
            },
            statuses: RecurringGiftState.Status.allCases.map {
                SelectOption(value: $0.name, text: CountText.capital($0.name), isChosen: $0 == filter.status)
            },
            series: page.items.map { ReceivedRecurringRow($0, visit) },
            expected: totals.expectedText,
            isFiltered: !query.isEmpty,
            more: call.next(page).map { query.isEmpty ? $0 : $0 + "&" + query }
        )
        return .page("received-recurring-gifts", view, title: "Recurring gifts", form: form)
    }

    // MARK: One gift

    private struct GiftView {
        struct Share {
            let label: String
            let field: FormField
            /// Why the share is not charged, if the gift has several.
            let reason: String?
        }

        let gift: ReceivedRecurringRow
        let began: String
        let transaction: String
        let shares: [Share]
        let mayPause: Bool
        let mayResume: Bool
        let wasChanged: Bool
    }

    private static func field(_ share: ReceivedRecurringGift.Share) -> String { "to-\(share.event)" }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let visit = try await DonorsVisit(call, platform)
        let found = try await directory.recurringGift(call.id("transaction"), of: visit.organization, for: visit.user)
        guard let listed = found else {
            let list = ResultView.Link(visit.root + "/recurring-gifts", "All recurring gifts")
            return ResultView(.off, "This recurring gift has ended", "The donor is not charged for it again.", [list])
                .page()
        }
        let gift = listed.gift
        let shares = gift.shares.map { share in
            let name = Self.field(share)
            let error = call.form.faults.first { $0.name == name }?.detail
            return GiftView.Share(
                label: "\(share.cause), in \(share.money.currency.code)",
                field: FormField(name: name, value: call.form.text(name) ?? MoneyText.plain(share.money), error: error),
                reason: share.state == gift.state ? nil : share.state.text
            )
        }
        let view = GiftView(
            gift: ReceivedRecurringRow(listed, visit),
            began: DonorsText.day(listed.zone.date(at: gift.record.made)),
            transaction: listed.transaction.description,
            shares: shares,
            mayPause: gift.mayPause,
            mayResume: gift.mayResume,
            wasChanged: call.request.isRead && call.query["changed"] != nil
        )
        return .page("received-recurring-gift", view, title: "Recurring gift")
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let organization: OrganizationID = try call.id("organization")
        let transaction: TransferID = try call.id("transaction")
        let user = try call.user()
        let page = "/organizations/\(organization)/recurring-gifts/\(transaction)"
        guard let listed = try await directory.recurringGift(transaction, of: organization, for: user) else {
            return .redirect(page)
        }
        var change = RecurringGifts.Change()
        switch call.form.text("step") {
        case "stop":
            return try await call.confirming("We are stopping the recurring gift") {
                try await call.repeating {
                    try await directory.stopRecurringGift(transaction, of: organization, by: user)
                }
                return .redirect(page)
            }
        case "pause": change.isActive = false
        case "resume": change.isActive = true
        case "lower": change.allocations = try call.read { Self.lowered(listed.gift, &$0) }
        default: throw FormRejection(form: call.form.withNotice("Please choose an action"))
        }
        return try await call.confirming("We are saving the change") { [change] in
            do {
                try await call.repeating {
                    try await directory.changeRecurringGift(transaction, change, of: organization, by: user)
                }
            } catch let error as DomainError where error.faults.first?.code == "unsupported-amount" {
                throw FormRejection(form: call.form.withNotice("A card cannot pay so small an amount"))
            }
            return .redirect(page + "?changed")
        }
    }

    private static func lowered(_ gift: ReceivedRecurringGift, _ form: inout Form) -> [Gift.Allocation] {
        gift.shares.map { share in
            let name = field(share)
            if form.text(name) == nil { form.refuse(name, "Amount", "Please enter an amount.") }
            let amount = form.amount(name, "Amount", in: share.money.currency) ?? share.money.amount
            if amount > share.money.amount {
                form.refuse(name, "Amount", "Only the donor can raise it above \(MoneyText.short(share.money)).")
            }
            return Gift.Allocation(event: share.event, amount: amount)
        }
    }
}
