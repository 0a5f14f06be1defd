import Domain
import TestAssertions
import Testing

@testable import APITestSupport

/// Takes a gift through every state, and compares pages, mails and PDFs with the ledger.
@Suite struct GiftMoneyStatementTests {
    @Test(arguments: PaymentState.allCases.filter { !$0.isFree })
    func everyStatementFollowsFromTheLedger(_ state: PaymentState) async throws {
        try await StatementScene.run { scene in
            let gift = try await Self.give(reaching: state, scene)
            let books = try await scene.books(LedgerAccount.cause)
            let isKept = state == .paid || state == .disputeWon || state == .cancelled
            let kept: Int64 = isKept ? 4_000 : state == .partlyRefunded ? 2_500 : 0
            let toWallet: Int64 = state.endsInWallet ? 4_000 : 0
            expectEqual(books.paid, 4_000)
            expectEqual(books.kept, kept)
            expectEqual(books.toWallet, toWallet)

            try await Self.expectDonorPages(of: gift, books, scene)
            try await scene.expectWallet(books)
            try await scene.expectRaised(books.kept, isCancelled: state == .cancelled)
            try await Self.expectEventPages(books, scene)
            try await scene.expectBalance(of: "Gifts", books)
            try await Self.expectOrganizationPages(books, scene)
            try await Self.expectExports(books, scene)
            try await scene.expectReport(from: "gifts", books)
            try Self.expectMails(in: state, books, scene)
            try await Self.expectReceipt(of: gift, books, scene)
            try await Self.expectYearlyStatements(books, scene)
            try await scene.expectNotifications(books)
        }
    }

    @Test func aGiftCannotBeFree() async throws {
        try await StatementScene.run { scene in
            let body = Self.body(0, from: PaymentState.free.card, scene)
            let response = try await scene.site.post("/v1/donations", body, as: scene.site.dora)
            expectEqual(response.status, 422, "\(response.text)")
        }
    }

    private static func body(_ amount: Int, from source: String, _ scene: StatementScene) -> String {
        let allocations = #""allocations": [{"eventId": "\#(scene.event)", "amount": \#(amount)}]"#
        return #"{\#(allocations), "currency": "USD", "source": \#(source)}"#
    }

    /// Returns the id of the donation.
    private static func give(reaching state: PaymentState, _ scene: StatementScene) async throws -> String {
        let site = scene.site
        let source = state == .refundedToWallet ? #"{"type": "wallet"}"# : state.card
        let gift = try await site.make("/v1/donations", body(4_000, from: source, scene), as: site.dora)
        try await scene.settle()
        if state == .partlyRefunded {
            let part = #"{"allocations": [{"eventId": "\#(scene.event)", "amount": 1500}]}"#
            try await scene.post("/v1/donations/\(gift)/refunds", part, as: site.olga)
        } else if state == .refunded || state.endsInWallet {
            try await scene.post("/v1/donations/\(gift)/refunds", as: site.olga)
        }
        try await scene.reach(state)
        return gift
    }

    // MARK: Pages

    private static func expectDonorPages(of gift: String, _ books: BookedMoney, _ scene: StatementScene) async throws {
        let status = try await scene.payerPage("/me/gifts/\(gift)").text
        scene.expectSentences(status, books)
        Dollars.check(status, among: books.all)
        expectEqual(status.contains("has arrived"), books.kept == books.paid, "\(status)")
        for path in ["/me/gifts", "/me/gifts/\(gift)/receipt"] {
            let page = try await scene.payerPage(path).text
            Dollars.check(page, among: books.all)
            // A receipt counts a refund from its start.
            let owed = path == "/me/gifts" ? books.owed : 0
            expectEqual(page.contains("Refunded"), books.refunded > owed, "\(page)")
            expectEqual(page.contains("Refund still owed"), owed > 0, "\(page)")
            expectEqual(page.contains("Reversed by your bank"), books.chargedBack > 0, "\(page)")
        }
    }

    private static func expectEventPages(_ books: BookedMoney, _ scene: StatementScene) async throws {
        let cause = try await scene.organizerPage("/causes/\(scene.event)").html
        expectEqual(cause.contains(#"<b class="num">\#(Dollars.short(books.kept))</b></li>"#), books.kept > 0)
        expectEqual(cause.contains(#"<b class="num">$40</b></li>"#), books.kept == books.paid)
        let root = "/organize/\(scene.event)"
        for address in [root, root + "/gifts"] {
            let page = try await scene.organizerPage(address).text
            scene.expectRow(page, books)
        }
        let analytics = try await scene.organizerPage(root + "/analytics").text
        Dollars.check(analytics, exactly: [books.kept])
    }

    private static func expectOrganizationPages(_ books: BookedMoney, _ scene: StatementScene) async throws {
        let root = "/organizations/\(scene.organization)"
        let kept = Dollars.short(books.kept)
        let donor = "\(root)/donors/\(scene.site.dora.id)"
        for address in [root + "/gifts", donor] {
            let page = try await scene.organizerPage(address)
            // The gateway keeps one per cent, also after a refund.
            let fee = "card fee \(Dollars.exact(books.paid / 100))"
            let isByCard = !books.wallet.contains { $0.kind == .donation }
            expectEqual(page.text.contains(fee), isByCard, "\(page.text)")
            scene.expectRow(page.text.replacing(fee, with: "", maxReplacements: 1), books, format: Dollars.short)
            expectContains(page.html, #"<b class="num">\#(kept)</b>"#, "\(page.text)")
            expectEqual(page.text.contains("\(Dollars.short(books.paid)) given"), books.returned > 0, "\(page.text)")
        }
        let summary = try await scene.organizerPage(donor).text
        let given = summary.firstMatch(of: #/Given, in 1 gift \$?(\d+) /#).map { String($0.1) }
        let dollars = String(books.kept / 100)
        expectEqual(given, dollars, "\(summary)")
        let donors = try await scene.organizerPage(root + "/donors").text
        expectContains(donors, "Name of dora")
        Dollars.check(donors, exactly: [books.kept])
        let activity = try await scene.organizerPage(root + "/activity").text
        expectEqual(activity.contains("refunded a gift"), books.refunded > 0, "\(activity)")
        Dollars.check(activity, exactly: [books.refunded])
    }

    /// Checks the CSV files, and the refund page of the gift that they name.
    private static func expectExports(_ books: BookedMoney, _ scene: StatementScene) async throws {
        let root = "/organizations/\(scene.organization)"
        let gifts = try await scene.table(root + "/gifts.csv")
        try requireComparison(gifts.count, ==, 1, "\(gifts)")
        let columns: [(String, Int64)] = [
            ("Amount", books.paid), ("Refunded", books.refunded), ("Charged back", books.chargedBack),
            ("Net", books.kept),
        ]
        for (column, amount) in columns { expectEqual(gifts[0][column], Dollars.decimal(amount), "\(column)") }
        var status = "received"
        if books.refunded > 0 { status = books.kept > 0 ? "partly refunded" : "refunded" }
        if books.chargedBack > 0 { status = "charged back" }
        expectEqual(gifts[0]["Status"], status)

        let donors = try await scene.table(root + "/donors.csv")
        try requireComparison(donors.count, ==, 1, "\(donors)")
        let given = donors[0]["Given"] == "0" ? "0.00" : donors[0]["Given"]
        expectEqual(given, Dollars.decimal(books.kept))

        let id = try require(gifts[0]["Gift ID"])
        let refundPage = try await scene.organizerPage("/organize/\(scene.event)/gifts/\(id.dropFirst())").text
        scene.expectRow(refundPage, books)
    }

    // MARK: Mails and PDFs

    private static func expectMails(in state: PaymentState, _ books: BookedMoney, _ scene: StatementScene) throws {
        let receipts = scene.mails("donation-receipt")
        let total = "Total: " + Dollars.short(books.paid)
        expectEqual(receipts.count, 1)
        expectAll(receipts) { $0.contains(total) }
        // The receipt was mailed before anything went back.
        let attached: [[Int64]] = try scene.attachedPDFs("donation-receipt").map { Dollars.figures(in: $0) }
        let expected: [[Int64]] = [[books.paid, books.paid]]
        expectEqual(attached, expected)

        let refunds = scene.mails("refund", "refund-to-wallet")
        expectEqual(refunds.isEmpty, books.refunded == 0)
        for mail in refunds { Dollars.check(mail, exactly: [books.refunded]) }
        expectEqual(refunds.contains { $0.contains("your wallet") }, books.toWallet > 0, "\(refunds)")
        expect(state != .refundedToWallet || !refunds.contains { $0.contains("original payment method") })
    }

    private static func expectReceipt(of gift: String, _ books: BookedMoney, _ scene: StatementScene) async throws {
        let receipt = try await scene.pdf("/v1/donations/\(gift)/receipt")
        expectEqual(receipt.contains("Returned to you"), books.returned > 0, "\(receipt)")
        expectEqual(receipt.contains("returned to you in full"), books.kept == 0, "\(receipt)")
        // The cause's share and the total, then the returned and the remaining amount.
        var figures: [Int64] = [books.paid, books.paid]
        if books.returned > 0 { figures += [books.returned, books.kept] }
        expectEqual(Dollars.figures(in: receipt), figures, "\(receipt)")
    }

    private static func expectYearlyStatements(_ books: BookedMoney, _ scene: StatementScene) async throws {
        let list = try await scene.payerPage("/me/statements").text
        expectContains(list, "(PDF) \(Dollars.exact(books.kept))")
        Dollars.check(list, exactly: [books.kept])

        // The model store's clock starts in June 2025.
        let mailings = "/v1/organizations/\(scene.organization)/statement-mailings"
        try await scene.post(mailings, #"{"year": 2025}"#, as: scene.site.olga)
        try await scene.settle()
        let mails = scene.mails("yearly-statement")
        var documents = try scene.attachedPDFs("yearly-statement")
        let count = books.kept > 0 ? 1 : 0
        expectEqual(mails.count, count)
        expectEqual(documents.count, count)
        for mail in mails { Dollars.check(mail, exactly: [books.kept]) }

        documents.append(try await scene.pdf("/v1/users/me/statements/\(scene.organization)"))
        documents.append(try await scene.pdf("/v1/users/me/donations/statement"))
        // The gift, the returned amount if any, and the total.
        let figures: [Int64] =
            books.returned > 0 ? [books.paid, books.returned, books.kept] : [books.paid, books.kept]
        for document in documents { expectEqual(Dollars.figures(in: document), figures, "\(document)") }
    }
}
