import Domain
import DomainHarness
import Foundation
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import PaymentSandbox
import Testing

@testable import API
@testable import APIKit
@testable import APIRoutes

/// Takes a gift and a reservation through every state, and compares pages, mails and PDFs with the ledger.
@Suite struct MoneyStatementTests {
    enum State: CaseIterable {
        case paid, partlyRefunded, refunded, refundedToWallet, refusedByCard, disputed, disputeWon, disputeLost
        case cancelled, free, freeAndCancelled

        var isFree: Bool { self == .free || self == .freeAndCancelled }
    }

    /// The posted movements of one of the event's accounts and of the payer's wallet.
    private struct Books {
        var paid: Int64 = 0
        var refunded: Int64 = 0
        var chargedBack: Int64 = 0
        var toWallet: Int64 = 0

        var kept: Int64 { paid - refunded - chargedBack }
        var toCard: Int64 { refunded - toWallet }

        /// The sentences that a payer's page must have, and those that it must not.
        var sentences: [(text: String, amount: Int64)] {
            [
                ("went back to your card.", toCard), ("went back to your wallet.", toWallet),
                ("Your bank has taken back", chargedBack),
            ]
        }
    }

    private struct World {
        let site: Site
        let sandbox: SandboxWorld
        let outside: Site.Outside
        let payer: Browser
        let organizer: Browser

        static func run(_ script: @Sendable (World) async throws -> Void) async throws {
            let (sandbox, outside) = (SandboxWorld(), Site.Outside())
            try await Site.test(outside: outside, sandbox: sandbox) { site in
                let (payer, organizer) = (try await site.browser(site.dora), try await site.browser(site.olga))
                try await script(
                    World(site: site, sandbox: sandbox, outside: outside, payer: payer, organizer: organizer)
                )
            }
        }

        func post(_ path: String, _ body: String = "{}", as user: TestUser) async throws {
            let response = try await site.post(path, body, as: user)
            try #require(response.status < 300, "\(response.text)")
        }

        /// Applies the states that gifts and reservations reach in the same way, and runs the jobs.
        func reach(_ state: State) async throws {
            try await site.runJobs()
            if [.disputed, .disputeWon, .disputeLost].contains(state) {
                let charge = try #require(sandbox.charges().first { $0.amount == 4_000 })
                let dispute = try #require(sandbox.dispute(charge.id))
                try await site.server.platform.disputes.heard(ofDispute: dispute)
                if state == .disputeWon { sandbox.win(dispute: dispute) }
                if state == .disputeLost { sandbox.lose(dispute: dispute) }
                try await site.server.platform.disputes.heard(ofDispute: dispute)
            }
            if state == .cancelled || state == .freeAndCancelled {
                try await post("/v1/events/\(site.event)/cancel", as: site.olga)
            }
            for _ in 0..<4 {
                site.server.advance(seconds: 30)
                let now = Int64(site.server.backend.estimatedNow.milliseconds)
                for event in sandbox.with({ $0.dueEvents(at: now) }) {
                    guard case .refund(let refund) = event.object else { continue }
                    try await site.server.platform.refunds.heard(ofRefund: refund.id)
                }
                try await site.runJobs()
            }
        }

        func books(_ account: (EventID) -> LedgerAccount) async throws -> Books {
            let snapshot = try await site.server.platform.services.database.snapshot()
            let event = try #require(EventID(site.event))
            let homes = try await snapshot.homes(of: event).all
            var books = Books()
            for entry in try await entries(of: account(event), in: homes, snapshot) {
                switch entry.kind {
                case .refund: books.refunded -= entry.money.amount
                case .dispute, .disputeWon: books.chargedBack -= entry.money.amount
                default: books.paid += entry.money.amount
                }
            }
            let wallet = try await entries(of: .wallet(#require(UserID(site.dora.id))), in: [], snapshot)
            books.toWallet = wallet.filter { $0.kind == .refund }.reduce(0) { $0 + $1.money.amount }
            return books
        }

        private func entries(
            of account: LedgerAccount,
            in homes: [Home],
            _ snapshot: Snapshot
        ) async throws -> [LedgerEntry] {
            var lists = [LedgerKeys.entries(of: account)]
            if case .cause = account { lists = homes.map { LedgerKeys.entries(of: account, in: $0) } }
            return try await snapshot.entries(under: lists, PageRequest()).items.map { try Posting($0).entry }
        }

        /// Returns the decoded mails of some kinds to the payer, oldest first.
        func mails(_ kinds: String...) -> [String] {
            outside.accepted.withLockedValue { $0 }.filter { $0.recipient == "dora@example.org" }
                .map { String(decoding: $0.message, as: UTF8.self).replacing("=\r\n", with: "") }
                .filter { mail in kinds.contains { mail.contains("Gala-Notice: \($0)\r\n") } }
        }

        func pdf(_ path: String) async throws -> String {
            let response = try await site.client.send(.get, path, as: site.dora)
            try #require(response.status == 200, "\(response.text)")
            let file = FileManager.default.temporaryDirectory.appending(path: "statement-\(UUID()).pdf")
            try Data(response.bytes).write(to: file)
            defer { try? FileManager.default.removeItem(at: file) }
            let (process, output) = (Process(), Pipe())
            process.executableURL = URL(filePath: "/usr/bin/pdftotext")
            process.arguments = ["-layout", file.path, "-"]
            process.standardOutput = output
            try process.run()
            let text = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
            process.waitUntilExit()
            return text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        }

        /// Checks the sentences of a payer's page.
        func expectStatement(_ page: String, _ books: Books) {
            for (sentence, amount) in books.sentences {
                #expect(page.contains(sentence) == (amount > 0), "\(sentence) in \(page)")
                let isComplete =
                    page.contains("\(exact(amount)) \(sentence)") || page.contains("\(sentence) \(exact(amount))")
                #expect(amount == 0 || isComplete, "\(sentence) in \(page)")
            }
            #expect(!page.contains("on its way"), "\(page)")
        }

        /// Checks a row of an organizer's list.
        func expectRow(_ page: String, _ books: Books) {
            for (word, amount) in [("refunded", books.refunded), ("charged back", books.chargedBack)] {
                #expect(page.contains("\(exact(amount)) \(word)") == (amount > 0), "\(word) in \(page)")
            }
            expectAmounts(page, among: [books.paid, books.kept, books.refunded, books.chargedBack])
            #expect(books.paid == 0 || amounts(in: page).contains(books.kept), "\(page)")
        }
    }

    @Test(arguments: State.allCases.filter { !$0.isFree })
    func aGift(_ state: State) async throws {
        try await World.run { world in
            let site = world.site
            let token = state == .refusedByCard ? "tok_refund_fails" : "tok_ok"
            let source =
                state == .refundedToWallet ? #"{"type": "wallet"}"# : #"{"type": "card", "token": "\#(token)"}"#
            let allocations = #""allocations": [{"eventId": "\#(site.event)", "amount": 4000}]"#
            let body = #"{\#(allocations), "currency": "USD", "source": \#(source)}"#
            let gift = try await site.make("/v1/donations", body, as: site.dora)
            try await site.runJobs()
            if state == .partlyRefunded {
                let part = #"{"allocations": [{"eventId": "\#(site.event)", "amount": 1500}]}"#
                try await world.post("/v1/donations/\(gift)/refunds", part, as: site.olga)
            } else if [.refunded, .refundedToWallet, .refusedByCard].contains(state) {
                try await world.post("/v1/donations/\(gift)/refunds", as: site.olga)
            }
            try await world.reach(state)
            let books = try await world.books(LedgerAccount.cause)
            let kept: Int64 =
                [.paid, .disputeWon, .cancelled].contains(state) ? 4_000 : state == .partlyRefunded ? 2_500 : 0
            #expect(books.paid == 4_000 && books.kept == kept)
            #expect(books.toWallet == ([.refundedToWallet, .refusedByCard].contains(state) ? 4_000 : 0))
            let all = [books.paid, books.kept, books.refunded, books.chargedBack]

            let status = try await world.payer.open("/me/gifts/\(gift)").text
            world.expectStatement(status, books)
            expectAmounts(status, among: all)
            #expect(status.contains("has arrived") == (books.kept == books.paid), "\(status)")
            for path in ["/me/gifts", "/me/gifts/\(gift)/receipt"] {
                let page = try await world.payer.open(path).text
                expectAmounts(page, among: all)
                #expect(page.contains("Refunded") == (books.refunded > 0), "\(page)")
                #expect(page.contains("Taken back by your bank") == (books.chargedBack > 0), "\(page)")
            }

            let cause = try await world.organizer.open("/causes/\(site.event)")
            #expect(cause.text.contains("\(short(books.kept)) raised"), "\(cause.text)")
            #expect(cause.html.contains(#"<b class="num">\#(short(books.kept))</b></li>"#) == (books.kept > 0))
            #expect(cause.html.contains(#"<b class="num">$40</b></li>"#) == (books.kept == books.paid))
            let dashboard = try await world.organizer.open("/organize/\(site.event)").text
            #expect(dashboard.contains("Raised \(short(books.kept)) "), "\(dashboard)")
            world.expectRow(dashboard, books)
            world.expectRow(try await world.organizer.open("/organize/\(site.event)/gifts").text, books)
            expectAmounts(try await world.organizer.open("/organize/\(site.event)/money").text, among: all)

            let receipts = world.mails("donation-receipt")
            #expect(receipts.count == 1 && receipts.allSatisfy { $0.contains("Total: 40.00 USD") })
            let refunds = world.mails("refund", "refund-to-wallet")
            #expect(refunds.isEmpty == (books.refunded == 0))
            #expect(refunds.allSatisfy { $0.contains("\(decimal(books.refunded)) USD") })
            #expect(refunds.contains { $0.contains("your wallet") } == (books.toWallet > 0), "\(refunds)")
            #expect(state != .refundedToWallet || !refunds.contains { $0.contains("With a card") })

            let receipt = try await world.pdf("/v1/donations/\(gift)/receipt")
            #expect(receipt.contains("Returned to you") == (books.kept < books.paid), "\(receipt)")
            #expect(receipt.contains("returned to you in full") == (books.kept == 0), "\(receipt)")
            for document in [receipt, try await world.pdf("/v1/users/me/donations/statement")] {
                #expect(decimals(in: document).isSubset(of: all), "\(document)")
                #expect(decimals(in: document).contains(books.kept), "\(document)")
            }
        }
    }

    @Test(arguments: State.allCases)
    func aReservation(_ state: State) async throws {
        try await World.run { world in
            let site = world.site
            let terms =
                #"{"name": "Dinner", "price": \#(state.isFree ? 0 : 2_000), "refundableUntil": "2090-01-01T00:00:00Z"}"#
            let type = try await site.make("/v1/events/\(site.event)/ticket-types", terms, as: site.olga)
            let order = #"{"eventId": "\#(site.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 2}]}"#
            let id = try await site.make("/v1/reservations", order, as: site.dora)
            let path = "/v1/reservations/\(id)"
            if !state.isFree {
                let token = state == .refusedByCard ? "tok_refund_fails" : "tok_ok"
                try await world.post(
                    path + "/payment",
                    #"{"source": {"type": "card", "token": "\#(token)"}}"#,
                    as: site.dora
                )
            }
            try await site.runJobs()
            let ticket = try #require(
                try await site.client.send(.get, path, as: site.dora).json["tickets"].array?.first?["id"].string
            )
            switch state {
            case .partlyRefunded:
                try await world.post(path + "/refunds", #"{"ticketIds": ["\#(ticket)"]}"#, as: site.dora)
            case .refunded, .refusedByCard, .free: try await world.post(path + "/refunds", as: site.olga)
            case .refundedToWallet: try await world.post(path + "/refunds", #"{"to": "wallet"}"#, as: site.dora)
            default: break
            }
            try await world.reach(state)
            let books = try await world.books(LedgerAccount.eventSales)
            let kept: Int64 = [.paid, .disputeWon].contains(state) ? 4_000 : state == .partlyRefunded ? 2_000 : 0
            #expect(books.paid == (state.isFree ? 0 : 4_000) && books.kept == kept)
            #expect(books.toWallet == ([.refundedToWallet, .refusedByCard].contains(state) ? 4_000 : 0))
            let price = books.paid / 2
            let all = [books.paid, books.kept, books.refunded, books.chargedBack, price]

            let page = try await world.payer.open("/reservations/\(id)").text
            let (headline, label) =
                switch state {
                case .paid, .disputeWon: ("You have two places", "Paid")
                case .partlyRefunded: ("You have one place", "Partly refunded")
                case .refunded, .refundedToWallet, .refusedByCard: ("These tickets were refunded", "Refunded")
                case .disputed: ("Your payment is disputed", "Disputed")
                case .disputeLost: ("Your bank took the payment back", "Charged back")
                case .cancelled: ("The event does not take place", "Refunded")
                case .free: ("These tickets were cancelled", "Cancelled")
                case .freeAndCancelled: ("The event does not take place", "Cancelled")
                }
            #expect(page.contains(headline) && !page.contains("You gave"), "\(page)")
            world.expectStatement(page, books)
            expectAmounts(page, among: all)
            #expect(try await !world.payer.open("/me/tickets").text.contains("Given back"))

            for address in ["/organize/\(site.event)/sales", "/organize/\(site.event)/sales/\(id)"] {
                let text = try await world.organizer.open(address).text
                #expect(text.contains(label), "\(text)")
                expectAmounts(text, among: all)
                if address.hasSuffix("sales") { world.expectRow(text, books) }
            }
            let dashboard = try await world.organizer.open("/organize/\(site.event)").text
            #expect(dashboard.contains("Tickets \(short(books.kept)) "), "\(dashboard)")
            expectAmounts(dashboard, among: all)
            expectAmounts(try await world.organizer.open("/organize/\(site.event)/money").text, among: all + [0])

            #expect(world.mails("tickets").count == 1)
            #expect(state.isFree || world.mails("tickets").allSatisfy { $0.contains("Total: 40.00 USD") })
            let refunds = world.mails("tickets-refunded", "tickets-cancelled", "refund-to-wallet")
            #expect(refunds.isEmpty == (books.refunded == 0 && !state.isFree))
            #expect(refunds.allSatisfy { $0.contains("\(decimal(books.refunded)) USD") != state.isFree }, "\(refunds)")
            #expect(refunds.contains { $0.contains("your wallet") } == (books.toWallet > 0), "\(refunds)")
            #expect(state != .refundedToWallet || !refunds.contains { $0.contains("where it came from") })

            let paper = try await world.pdf("/v1/tickets/\(ticket)/paper")
            #expect(decimals(in: paper).isSubset(of: [price]), "\(paper)")
            #expect(paper.lowercased().contains("not valid") != [.paid, .disputeWon].contains(state), "\(paper)")
        }
    }
}

private func decimal(_ cents: Int64) -> String { "\(cents / 100)." + (cents % 100 < 10 ? "0" : "") + "\(cents % 100)" }

private func exact(_ cents: Int64) -> String { "$" + decimal(cents) }

private func short(_ cents: Int64) -> String { cents % 100 == 0 ? "$\(cents / 100)" : exact(cents) }

/// Returns the dollar amounts of a page, in cents, without the marks of a chart's axis.
private func amounts(in page: String) -> Set<Int64> {
    let text = page.replacing(#/ days (\$\d+ )+\$0 /#, with: " days ")
    return Set(text.matches(of: #/\$(\d+)(?:\.(\d\d))?/#).compactMap { Int64(String($0.1) + ($0.2 ?? "00")) })
}

/// Returns the numbers with two decimals of a document, in cents.
private func decimals(in document: String) -> Set<Int64> {
    Set(document.matches(of: #/(\d+)\.(\d\d)\b/#).compactMap { Int64(String($0.1) + $0.2) })
}

private func expectAmounts(_ page: String, among booked: [Int64], sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(amounts(in: page).isSubset(of: booked + [0]), "\(page)", sourceLocation: sourceLocation)
}
