import Domain
import TestAssertions
import Testing

@testable import APITestSupport

/// The checks that are the same for gifts and reservations.
extension StatementScene {
    /// Checks the sentences of a payer's page.
    func expectSentences(_ page: String, _ books: BookedMoney) {
        let sentences: [(String, Int64)] = [
            ("went back to your payment method.", books.toCard), ("went back to your wallet.", books.toWallet),
            ("Your bank has reversed", books.chargedBack),
        ]
        for (sentence, amount) in sentences {
            expectEqual(page.contains(sentence), amount > 0, "\(sentence) in \(page)")
            let text = Dollars.exact(amount)
            let isComplete = page.contains("\(text) \(sentence)") || page.contains("\(sentence) \(text)")
            expect(amount == 0 || isComplete, "\(sentence) in \(page)")
        }
        expectEqual(page.contains("we will pay it to you by bank transfer"), books.owed > 0, "\(page)")
        expectNotContains(page, "on its way")
    }

    /// Checks a row of an organizer's list.
    func expectRow(_ page: String, _ books: BookedMoney, format: (Int64) -> String = Dollars.exact) {
        let parts = [
            ("refunded", books.refunded - books.owed), ("still owed", books.owed), ("charged back", books.chargedBack),
        ]
        for (word, amount) in parts {
            let phrase = "\(format(amount)) \(word)"
            expectEqual(page.contains(phrase), amount > 0, "\(word) in \(page)")
        }
        Dollars.check(page, among: books.all)
        expect(books.paid == 0 || Dollars.amounts(in: page).contains(books.kept), "\(page)")
    }

    func expectWallet(_ books: BookedMoney) async throws {
        let page = try await payerPage("/me/wallet").text
        let balance: Int64 = books.walletChanges.reduce(0, +)
        expectContains(page, "Balance \(Dollars.exact(balance)) ")
        let listed: [String] = page.matches(of: #/[+−]\$\d+\.\d\d/#).map { String($0.output) }.sorted()
        let booked: [String] = books.walletChanges.map { ($0 > 0 ? "+" : "") + Dollars.exact($0) }.sorted()
        expectEqual(listed, booked, "\(page)")
        let hasGift = books.wallet.contains { $0.kind == .donation }
        expectEqual(page.contains("Gift: Roofs"), hasGift, "\(page)")
        expectEqual(page.contains("Refund"), books.toWallet > 0, "\(page)")
        for text in ["You owe", "held for", "on its way", "to your payment method"] {
            expectNotContains(page, text)
        }
    }

    /// Checks the event's page of balances.
    ///
    /// - Parameter fund: The heading of the account.
    func expectBalance(of fund: String, _ books: BookedMoney) async throws {
        let page = try await organizerPage("/organize/\(event)/money").text
        var lines = [fund, "Received online", Dollars.exact(books.paid), "Refunded", Dollars.exact(-books.refunded)]
        if books.chargedBack > 0 { lines += ["Disputed with a bank", Dollars.exact(-books.chargedBack)] }
        lines += ["Paid out or on its way $0.00", "Available now", Dollars.exact(books.kept)]
        let expected = lines.joined(separator: " ")
        expectEqual(page.contains(expected), books.paid > 0, "\(expected) in \(page)")
        expectEqual(page.contains("There are no refunds."), books.refunded == 0, "\(page)")
        expectEqual(page.contains("Refunded to the payment method"), books.toCard > 0, "\(page)")
        expectEqual(page.contains("Refunded to the wallet"), books.toWallet > books.owed, "\(page)")
        expectEqual(page.contains("Still owed"), books.owed > 0, "\(page)")
        Dollars.check(page, exactly: books.all)
    }

    /// Checks the pages that show what the event has raised by gifts. The start page has the same card as the search,
    /// but caches it by real time.
    func expectRaised(_ raised: Int64, ticketMoney: Int64 = 0, isCancelled: Bool) async throws {
        let amount = Dollars.short(raised)
        for address in ["/causes/\(event)", "/embed/causes/\(event)"] {
            let page = try await organizerPage(address).text
            expectContains(page, "\(amount) raised")
        }
        let screen = try await organizerPage("/causes/\(event)/screen")
        expectContains(screen.text, "\(amount) raised")
        expectEqual(screen.html.contains(#"<b class="num">\#(amount)</b></li>"#), raised > 0, "\(screen.text)")
        Dollars.check(screen.text, exactly: [raised])
        for address in ["/?all=1", "/o/\(organization)"] {
            let page = try await organizerPage(address).text
            expectComparison(page.contains("Roofs \(amount) so far"), !=, isCancelled, "\(page)")
            Dollars.check(page, among: [raised])
        }
        for address in ["/organize", "/dashboards/\(organization)"] {
            let page = try await organizerPage(address).text
            expectContains(page, "Roofs")
            expectEqual(page.contains("\(Dollars.short(ticketMoney)) from tickets"), ticketMoney > 0, "\(page)")
            Dollars.check(page, exactly: [raised, ticketMoney])
        }
        for address in ["/organize/\(event)", "/organize/\(event)/analytics"] {
            let page = try await organizerPage(address).text
            expectContains(page, "Raised \(amount) ")
        }
    }

    /// Checks a table from which reports are made.
    func expectReport(from table: String, _ books: BookedMoney) async throws {
        let body = #"{"organizationId": "\#(organization)", "query": "select amount, returned from \#(table)"}"#
        let response = try await site.post("/v1/queries", body, as: site.olga)
        let rows = try require(response.json["rows"].array, "\(response.text)")
        var paid: Int64 = 0
        var returned: Int64 = 0
        for row in rows {
            paid += Int64(row.array?.first?.int ?? 0)
            returned += Int64(row.array?.last?.int ?? 0)
        }
        expectEqual(paid, books.paid, "\(response.text)")
        expectEqual(returned, books.returned, "\(response.text)")
    }

    /// Checks both inboxes, and that no mail of any kind has an amount that the ledger lacks.
    func expectNotifications(_ books: BookedMoney) async throws {
        let ofPayer: [Int64] = books.all + books.walletChanges
        for mail in mails(to: site.dora) { Dollars.check(mail, among: ofPayer) }
        for mail in mails(to: site.olga) { Dollars.check(mail, among: books.all) }
        let inbox = try await payerPage("/me/inbox").text
        Dollars.check(inbox, among: ofPayer)
        let news = try await organizerPage("/me/inbox").text
        Dollars.check(news, among: books.all)
        expect(books.paid == 0 || news.contains("\(Dollars.decimal(books.paid)) USD:"), "\(news)")
    }
}
