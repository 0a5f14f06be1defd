import APIPageFramework
import APISiteServices

/// Lists the payouts of the payment gateway and of the platform, and shows an organization's lines in an automatic
/// gateway payout.
struct BookPayoutPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(BooksVisit.path + "/payouts", for: .users, show: showAll),
            PageRoute(BooksVisit.path + "/payouts/{payout}", for: .users, show: showOne),
        ]
    }

    // MARK: Lists

    private struct Row: Sendable {
        let link: String?
        let day: String
        let details: String
        let amount: String?
    }

    private struct List: Sendable {
        let name: String
        let lead: String
        let rows: [Row]
        let more: String?
    }

    private struct ListsView: Sendable {
        let lists: [List]
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let requested = try await ofPlatform(call, visit)
        let view = try await ListsView(
            lists: [ofGateway(call, visit)] + (visit.ownsGateway && requested.rows.isEmpty ? [] : [requested])
        )
        return .page("books-payouts", view, title: "Payouts")
    }

    private func ofGateway(_ call: PageCall, _ visit: BooksVisit) async throws -> List {
        let page = try await visit.books.gatewayPayouts(call.page(ofList: "gateway", limit: 40))
        let rows = page.items.map { payout in
            let scope = !payout.isAutomatic ? "manual" : payout.whole == nil ? "your part" : nil
            return Row(
                link: "\(visit.root)/payouts/\(URLText.encoded(payout.id))",
                day: Self.day(of: payout, visit),
                details: [payout.id, scope, payout.isReturned ? "returned by the bank" : nil].compactMap(\.self).joined(
                    separator: " · "
                ),
                amount: payout.isAutomatic
                    ? MoneyText.exact(Money(payout.whole?.amount ?? payout.share.net, payout.currency)) : nil
            )
        }
        let lead = "Card payments that Stripe has sent to \(visit.ownsGateway ? "your" : "this site’s") bank account."
        return List(name: "From Stripe", lead: lead, rows: rows, more: call.next(page, ofList: "gateway"))
    }

    private func ofPlatform(_ call: PageCall, _ visit: BooksVisit) async throws -> List {
        let page = try await visit.books.payouts(call.page(ofList: "site", limit: 40))
        let events = try await platform.events.events(page.items.map(\.event))
        let rows = page.items.map { payout in
            Row(
                link: payout.status == .paid ? "\(visit.root)?payout=\(payout.id)" : nil,
                day: "Requested " + visit.zone.date(at: payout.made).bookDay,
                details: [events[payout.event]?.record.details.name, payout.status.name, payout.bankReference]
                    .compactMap(\.self).joined(separator: " · "),
                amount: MoneyText.exact(payout.money)
            )
        }
        let lead = "Payouts that you have requested to your own bank account."
        return List(name: "From this site", lead: lead, rows: rows, more: call.next(page, ofList: "site"))
    }

    private static func day(of payout: VisibleGatewayPayout, _ visit: BooksVisit) -> String {
        (payout.arrival ?? visit.zone.date(at: payout.created)).bookDay
    }

    // MARK: An automatic payout

    private struct Line: Sendable {
        let what: String
        let details: String
        let amounts: [String]
    }

    private struct PayoutView: Sendable {
        let id: String
        let day: String
        let isReturned: Bool
        /// Whether the page shows only the organization's share, because the whole payout would reveal other people's
        /// money.
        let isPartial: Bool
        let figures: [BookFigure]
        let lines: [Line]
        let more: String?
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let visit = try await BooksVisit(call, platform)
        let payout = try await visit.books.gatewayPayout(call.part("payout"))
        guard payout.isAutomatic else { return .redirect("\(visit.root)?payout=\(URLText.encoded(payout.id))") }
        let page = try await visit.books.lines(inGatewayPayout: payout.id, call.page(limit: 200))
        let events = try await platform.events.events(page.items.map(\.event))
        let donors = try await visit.books.snapshot().donorNames(
            of: page.items.map(\.subject),
            in: visit.books.organization
        )
        let lines = page.items.map { line in
            let details = [
                visit.zone.date(at: line.created).bookDay, donors[line.subject],
                events[line.event]?.record.details.name,
                line.intent ?? "anonymous, \(line.subject)",
            ]
            return Line(
                what: CountText.capital(BookLine.Kind(line).name),
                details: details.compactMap(\.self).joined(separator: " · "),
                amounts: [line.gross, -line.fee, line.net].map { MoneyText.exact(Money($0, payout.currency)) }
            )
        }
        let view = PayoutView(
            id: payout.id,
            day: Self.day(of: payout, visit),
            isReturned: payout.isReturned,
            isPartial: payout.whole == nil,
            figures: Self.figures(of: payout),
            lines: lines,
            more: call.next(page)
        )
        return .page("books-payout", view, title: "Stripe payout of " + view.day)
    }

    private static func figures(of payout: VisibleGatewayPayout) -> [BookFigure] {
        let share = payout.share
        let currency = payout.currency
        let own = [
            BookFigure("Payments, less refunds and chargebacks", share.gross, currency),
            BookFigure("Card fees", -share.fee, currency), BookFigure("Your lines", share.net, currency, isSum: true),
        ]
        guard let whole = payout.whole else { return own }
        let rest = [
            ("Orders, less their refunds, chargebacks and fees", whole.orders),
            ("Stripe’s account fees", -whole.accountFees),
            ("Wallet top-ups and other money of this site", whole.unassigned - whole.orders),
            ("Not listed by Stripe", whole.unexplained),
        ]
        return own + rest.filter { $1 != 0 }.map { BookFigure($0, $1, currency) }
            + [BookFigure("Sent to the bank", whole.amount, currency, isSum: true)]
    }
}
