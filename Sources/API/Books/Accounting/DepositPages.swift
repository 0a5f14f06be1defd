import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The pages that group cheques and cash into bank deposits, and correct or cancel a deposit. They are for the
/// organization's managers and owners. The site's admin role gives no access.
struct DepositPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    /// One page looks for cheques and cash among about this many offline gifts, and then offers to continue, because
    /// the gifts that are in no deposit have no index.
    private static let examinedGifts = 1_500

    var routes: [PageRoute] {
        [
            PageRoute(
                BooksVisit.path + "/deposits",
                for: .users,
                performing: [.recordDeposit],
                show: showAll,
                send: record
            ),
            PageRoute(
                BooksVisit.path + "/deposits/{deposit}",
                for: .users,
                performing: [.post("/v1/organizations/{id}/deposits/{deposit}/cancel")],
                show: showOne,
                send: cancel
            ),
            PageRoute(
                BooksVisit.path + "/deposits/{deposit}/correct",
                for: .users,
                performing: [.post("/v1/organizations/{id}/deposits/{deposit}/correct")],
                show: showCorrection,
                send: correct
            ),
        ]
    }

    private struct GiftRow: Sendable {
        let id: String
        let who: String
        let details: String
        let amount: String
        var exists = true
        var isTicked = false
        /// The day on which the payment bounced.
        var returned: String?

        init(_ id: UInt64, _ money: Money, _ gift: ReceivedGift?) {
            self.id = "\(id)"
            exists = gift != nil
            who = gift == nil ? "A gift that was removed" : gift?.donor?.name ?? "Anonymous"
            details = [gift?.date.bookDay, gift?.cause, gift?.method, gift?.reference].compactMap(\.self).joined(
                separator: " · "
            )
            amount = MoneyText.exact(money)
        }

        init(inHand gift: ReceivedGift) {
            self.init(gift.id, Money(gift.offline?.payment.inHand ?? 0, gift.money.currency), gift)
            returned = gift.offline?.payment.bouncedOn?.bookDay
        }

        init(_ sale: OfflineSale, from name: String?) {
            id = sale.id.description
            who = name ?? "A former guest"
            details = [sale.date.bookDay, "tickets", sale.method.name, sale.reference].compactMap(\.self).joined(
                separator: " · "
            )
            amount = MoneyText.exact(Money(sale.isVoid ? sale.money.amount : sale.payment.inHand, sale.money.currency))
            returned = sale.payment.bouncedOn?.bookDay
        }
    }

    private struct DepositRow: Sendable {
        let id: String
        let day: String
        let reference: String?
        let amount: String
        let isCancelled: Bool

        init(_ deposit: Deposit) {
            id = deposit.id.description
            day = deposit.date.bookDay
            reference = deposit.reference
            amount = MoneyText.exact(deposit.total)
            isCancelled = deposit.isCancelled
        }
    }

    // MARK: All deposits

    private struct ListView: Sendable {
        let gifts: [GiftRow]
        /// Whether the list also offers cheques and cash from before the first day of the books.
        let hasHistory: Bool
        let moreGifts: String?
        let deposits: [DepositRow]
        let moreDeposits: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let gifts = try await visit.books.undepositedGifts(
            call.page(ofList: "gifts", limit: Deposit.giftCounts.upperBound),
            examining: Self.examinedGifts
        )
        let deposits = try await visit.books.deposits(call.page(ofList: "deposits", limit: 30))
        var form = call.form
        form.suggest(visit.today.description, for: "date")
        let sales = try await visit.books.undepositedSales()
        let hasHistory = call.query["history"] != nil || form.isTicked("history")
        var rows = sales.map { GiftRow($0.sale, from: $0.name) }
        for gift in gifts.items + (hasHistory ? try await visit.books.depositableHistory() : []) {
            rows.append(GiftRow(inHand: gift))
        }
        for index in rows.indices { rows[index].isTicked = form.isTicked("gift-\(rows[index].id)") }
        let view = ListView(
            gifts: rows,
            hasHistory: hasHistory,
            moreGifts: call.next(gifts, ofList: "gifts"),
            deposits: deposits.items.map { DepositRow($0) },
            moreDeposits: call.next(deposits, ofList: "deposits")
        )
        return .page("books-deposits", view, title: "Deposits", form: form)
    }

    @Sendable private func record(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let draft = try call.read(Self.draft)
        let key = try call.formKey(for: .recordDeposit.with(visit.books.organization))
        let response = try await call.runIdempotent {
            try await visit.books.record(
                draft,
                offlineGifts: platform.offlineGifts,
                once: key,
                answer: DepositRoutes.created
            )
        }
        return .redirect("\(visit.root)/deposits/\(try response.made(DepositID.self))")
    }

    @Sendable private static func draft(_ form: inout Form) -> Deposit.Draft {
        let gifts = form.names(like: "gift-*").compactMap { OfflineGiftID(String($0.dropFirst("gift-".count))) }
        if gifts.isEmpty { form.refuse("giftIds", "Gifts", "Tick at least one.") }
        return Deposit.Draft(
            date: form.required("date", "Paid in on", .date),
            reference: form.optional("reference", "Reference", .text(Deposit.referenceCharacters)),
            gifts: gifts
        )
    }

    // MARK: One deposit

    private struct DepositView: Sendable {
        let deposit: DepositRow
        let gifts: [GiftRow]
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let deposit = try await visit.books.deposit(call.id("deposit"))
        let rows = try await rows(of: deposit, visit)
        let view = DepositView(deposit: DepositRow(deposit), gifts: rows)
        return .page("books-deposit", view, title: "Deposit of " + deposit.date.bookDay)
    }

    private func rows(of deposit: Deposit, _ visit: BooksVisit) async throws -> [GiftRow] {
        let gifts = try await visit.books.gifts(in: deposit)
        let sales = try await visit.books.sales(in: deposit)
        return deposit.items.filter { $0.amount > 0 }.map { item in
            let id = item.gift.rawValue
            var row = GiftRow(id, Money(item.amount, deposit.total.currency), gifts.first { $0.id == id })
            if let found = sales.first(where: { $0.sale.id.rawValue == id }) {
                row = GiftRow(found.sale, from: found.name)
            }
            row.returned = item.returnedOn?.bookDay
            return row
        }
    }

    @Sendable private func cancel(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        try await call.repeating { _ = try await visit.books.cancel(call.id("deposit")) }
        return .redirect(visit.root + "/deposits")
    }

    // MARK: Correcting

    private struct CorrectionView: Sendable {
        let link: String
        let gifts: [GiftRow]
    }

    private static func suggest(_ deposit: Deposit, in form: inout Form) {
        form.suggest(deposit.date.description, for: "date")
        form.describe("date", label: "Paid in on")
        form.suggest(deposit.reference, for: "reference")
        for item in deposit.items where item.amount > 0 { form.suggest("yes", for: "gift-\(item.gift)") }
    }

    @Sendable private func showCorrection(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let deposit = try await visit.books.deposit(call.id("deposit"))
        let link = "\(visit.root)/deposits/\(deposit.id)"
        if deposit.isCancelled { return .redirect(link) }
        let form = call.form.editing { Self.suggest(deposit, in: &$0) }
        var rows = try await rows(of: deposit, visit)
        let bounced = try await visit.books.bouncedCheques(inHandOn: deposit.date)
        rows += bounced.gifts.map { GiftRow(inHand: $0) } + bounced.sales.map { GiftRow($0.sale, from: $0.name) }
        rows += try await visit.books.undepositedSales().map { GiftRow($0.sale, from: $0.name) }
        rows += try await visit.books.undepositedGifts().map { GiftRow(inHand: $0) }
        for index in rows.indices { rows[index].isTicked = form.isTicked("gift-\(rows[index].id)") }
        return .page(
            "books-deposit-correct",
            CorrectionView(link: link, gifts: rows),
            title: "Correct the deposit",
            form: form
        )
    }

    @Sendable private func correct(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let id: DepositID = try call.id("deposit")
        let stored: PageCall.StoredFields = { Self.suggest(try await visit.books.deposit(id), in: &$0) }
        try await call.repeating {
            try await call.savingChanges(to: stored) { merged in
                _ = try await visit.books.correct(id, to: merged.read(Self.draft), offlineGifts: platform.offlineGifts)
            }
        }
        return .redirect("\(visit.root)/deposits/\(id)")
    }
}
