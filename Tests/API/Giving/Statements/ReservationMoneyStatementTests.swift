import Domain
import HTTPTypes
import TestAssertions
import Testing

@testable import APITestSupport

/// Takes a reservation of two tickets through every state, and compares pages, mails and PDFs with the ledger.
@Suite struct ReservationMoneyStatementTests {
    private struct Sale {
        let id: String
        /// The ticket that a partial refund ends.
        let ticket: String

        var refunds: String { "/v1/reservations/\(id)/refunds" }
    }

    @Test(arguments: PaymentState.allCases)
    func everyStatementFollowsFromTheLedger(_ state: PaymentState) async throws {
        try await StatementScene.run { scene in
            let sale = try await Self.buy(for: state, scene)
            try await Self.refund(sale, for: state, scene)
            try await scene.reach(state)
            let books = try await scene.books(LedgerAccount.eventSales)
            let paid: Int64 = state.isFree ? 0 : 4_000
            let kept: Int64 = paid / 2 * Int64(Self.validTickets(in: state))
            let toWallet: Int64 = state.endsInWallet ? 4_000 : 0
            expectEqual(books.paid, paid)
            expectEqual(books.kept, kept)
            expectEqual(books.toWallet, toWallet)

            try await Self.expectBuyerPages(of: sale, in: state, books, scene)
            try await scene.expectWallet(books)
            try await Self.expectEventPages(of: sale, in: state, books, scene)
            try await scene.expectBalance(of: "Tickets", books)
            try await Self.expectGuestList(in: state, books, scene)
            try await Self.expectNoGift(in: state, books, scene)
            try await scene.expectReport(from: "tickets", books)
            Self.expectMails(in: state, books, scene)
            try await Self.expectPDFs(of: sale, in: state, books, scene)
            try await scene.expectNotifications(books)
        }
    }

    @Test func returningATicketOffersOnlyWhatHasNotGoneBack() async throws {
        try await StatementScene.run { scene in
            let sale = try await Self.buy(for: .paid, scene)
            try await scene.post(sale.refunds, #"{"amount": 1000}"#, as: scene.site.olga)
            try await scene.settle()
            let before = try await scene.books(LedgerAccount.eventSales)
            let question = try await scene.payerPage("/tickets/\(sale.ticket)/give-back")
            let result = try await scene.payer.send(question.form())
            try await scene.settle()
            let after = try await scene.books(LedgerAccount.eventSales)
            let refunded = after.refunded - before.refunded
            expectEqual(refunded, 1_000)
            Dollars.check(question.text, exactly: [refunded])
            Dollars.check(result.text, exactly: [refunded])
        }
    }

    // MARK: States

    private static func buy(for state: PaymentState, _ scene: StatementScene) async throws -> Sale {
        let site = scene.site
        let price = state.isFree ? 0 : 2_000
        let terms = #"{"name": "Dinner", "price": \#(price), "refundableUntil": "2090-01-01T00:00:00Z"}"#
        let type = try await site.make("/v1/events/\(scene.event)/ticket-types", terms, as: site.olga)
        let order = #"{"eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 2}]}"#
        let id = try await site.make("/v1/reservations", order, as: site.dora)
        let path = "/v1/reservations/\(id)"
        if !state.isFree { try await scene.post(path + "/payment", #"{"source": \#(state.card)}"#, as: site.dora) }
        try await scene.settle()
        let reservation = try await site.client.send(.get, path, as: site.dora).json
        let ticket = try require(reservation["tickets"].array?.first?["id"].string)
        return Sale(id: id, ticket: ticket)
    }

    private static func refund(_ sale: Sale, for state: PaymentState, _ scene: StatementScene) async throws {
        let site = scene.site
        switch state {
        case .partlyRefunded: try await scene.post(sale.refunds, #"{"ticketIds": ["\#(sale.ticket)"]}"#, as: site.dora)
        case .refunded, .refusedByCard, .freeAndReturned: try await scene.post(sale.refunds, as: site.olga)
        case .refundedToWallet: try await scene.post(sale.refunds, #"{"to": "wallet"}"#, as: site.dora)
        default: break
        }
    }

    private static func validTickets(in state: PaymentState) -> Int {
        switch state {
        case .paid, .disputeWon, .free: 2
        case .partlyRefunded: 1
        default: 0
        }
    }

    /// Returns the headline for the buyer and the label for the organizer.
    private static func words(for state: PaymentState) -> (headline: String, label: String) {
        switch state {
        case .paid, .disputeWon: ("You have two tickets", "Paid")
        case .partlyRefunded: ("You have one ticket", "Partly refunded")
        case .refunded, .refundedToWallet: ("These tickets were refunded", "Refunded")
        case .refusedByCard: ("These tickets were cancelled", "Refund still owed")
        case .disputed: ("Your payment is disputed", "Disputed")
        case .disputeLost: ("Your bank reversed the payment", "Charged back")
        case .cancelled: ("The event has been cancelled", "Refunded")
        case .free: ("You have two tickets", "Registered")
        case .freeAndReturned: ("These tickets were cancelled", "Cancelled")
        case .freeAndCancelled: ("The event has been cancelled", "Cancelled")
        }
    }

    // MARK: Pages

    private static func expectBuyerPages(
        of sale: Sale,
        in state: PaymentState,
        _ books: BookedMoney,
        _ scene: StatementScene
    ) async throws {
        let price = books.paid / 2
        let page = try await scene.payerPage("/reservations/\(sale.id)").text
        let headline = words(for: state).headline
        expectContains(page, headline)
        expectNotContains(page, "You gave")
        scene.expectSentences(page, books)
        Dollars.check(page, among: books.all + [price])
        let list = try await scene.payerPage("/me/tickets").text
        expectNotContains(list, "Given back")
        expectNotContains(list, "Released")
        expectNotContains(list, "Refunded")
        let question = try await scene.payerPage("/tickets/\(sale.ticket)/give-back").text
        Dollars.check(question, exactly: validTickets(in: state) == 2 ? [price] : [])
    }

    private static func expectEventPages(
        of sale: Sale,
        in state: PaymentState,
        _ books: BookedMoney,
        _ scene: StatementScene
    ) async throws {
        let root = "/organize/\(scene.event)"
        let all: [Int64] = books.all + [books.paid / 2]
        let label = words(for: state).label
        for address in [root + "/sales", "\(root)/sales/\(sale.id)"] {
            let page = try await scene.organizerPage(address).text
            expectContains(page, label)
            Dollars.check(page, among: all)
            if address.hasSuffix("sales") { scene.expectRow(page, books) }
        }
        let sales = "Tickets \(Dollars.short(books.kept)) "
        let dashboard = try await scene.organizerPage(root).text
        expectContains(dashboard, sales)
        Dollars.check(dashboard, among: all)
        let analytics = try await scene.organizerPage(root + "/analytics").text
        expect(books.kept == 0 || analytics.contains(sales), "\(analytics)")
        Dollars.check(analytics, exactly: [books.kept])

        // The log has the refunds that an organizer asked for.
        let activity = try await scene.organizerPage("/organizations/\(scene.organization)/activity").text
        let isByOrganizer = state == .refunded || state == .refusedByCard
        Dollars.check(activity, exactly: isByOrganizer ? [books.refunded] : [])
    }

    private static func expectGuestList(
        in state: PaymentState,
        _ books: BookedMoney,
        _ scene: StatementScene
    )
        async throws
    {
        let valid = validTickets(in: state)
        let page = try await scene.organizerPage("/organize/\(scene.event)/guests").text
        let expected = page.matches(of: #/Expected/#).count
        expectEqual(expected, valid, "\(page)")
        expectEqual(page.contains("Cancelled"), valid < 2 && state != .disputed, "\(page)")
        expectEqual(page.contains("Payment disputed"), state == .disputed, "\(page)")
        Dollars.check(page, exactly: [])

        let rows = try await scene.table("/organize/\(scene.event)/guests.csv")
        let prices: [String] = rows.compactMap { $0["Price"] }
        let price = Dollars.decimal(books.paid / 2)
        expectEqual(prices, [price, price])
        let validRows = rows.filter { $0["Status"] == "valid" }
        expectEqual(validRows.count, valid, "\(rows)")
    }

    /// Ticket money is neither raised nor a gift.
    private static func expectNoGift(in state: PaymentState, _ books: BookedMoney, _ scene: StatementScene) async throws
    {
        try await scene.expectRaised(
            0,
            ticketMoney: books.kept,
            isCancelled: state == .cancelled || state == .freeAndCancelled
        )
        for file in ["gifts.csv", "donors.csv"] {
            let rows = try await scene.table("/organizations/\(scene.organization)/\(file)")
            expectEmpty(rows)
        }
        let statements = try await scene.payerPage("/me/statements").text
        expectContains(statements, "After your first gift")
    }

    // MARK: Mails and PDFs

    private static func expectMails(in state: PaymentState, _ books: BookedMoney, _ scene: StatementScene) {
        let tickets = scene.mails("tickets")
        let total = "Total: " + Dollars.short(books.paid)
        expectEqual(tickets.count, 1)
        expect(state.isFree || tickets.allSatisfy { $0.contains(total) })
        let refunds = scene.mails("tickets-refunded", "tickets-cancelled", "refund-to-wallet")
        let isTold = books.refunded > 0 || state == .freeAndReturned || state == .freeAndCancelled
        expectComparison(refunds.isEmpty, !=, isTold)
        let amount = Dollars.short(books.refunded)
        expectAll(refunds, "\(refunds)") { $0.contains(amount) != state.isFree }
        expectEqual(refunds.contains { $0.contains("your wallet") }, books.toWallet > 0, "\(refunds)")
        expect(state != .refundedToWallet || !refunds.contains { $0.contains("original payment method") })
    }

    private static func expectPDFs(
        of sale: Sale,
        in state: PaymentState,
        _ books: BookedMoney,
        _ scene: StatementScene
    ) async throws {
        // A free ticket has a word in place of its price.
        let price: [Int64] = books.paid > 0 ? [books.paid / 2] : []
        let paper = try await scene.pdf("/v1/tickets/\(sale.ticket)/paper")
        expectEqual(Dollars.figures(in: paper), price, "\(paper)")
        let isValid = validTickets(in: state) == 2
        expectComparison(paper.contains(/(not|no longer) valid/), !=, isValid, "\(paper)")
        // Both tickets were mailed while they were valid.
        let attached: [[Int64]] = try scene.attachedPDFs("tickets").map { Dollars.figures(in: $0) }
        // The receipt has the line of the sale, and its total.
        let expected: [[Int64]] = [price + price] + (books.paid > 0 ? [[books.paid, books.paid]] : [])
        expectEqual(attached, expected)
    }
}
