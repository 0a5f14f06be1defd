import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

/// A guest has bought three seats of $12 by card, and then plans change.
@Suite struct SaleRefundTests {
    @Test func endingATicketAndReturningMoneyAreSeparateChoices() async throws {
        try await GuestScene.run { scene in
            let sale = try await CardSale(scene)
            scene.world.refundInDashboard(sale.intent, amount: 1_200, at: scene.now)
            try await sale.deliverCallbacks()
            try await expectContains(sale.organizerMails(), "are still valid")
            try await expectContains(sale.organizerMails(), "/reservations/\(sale.id)")
            try await expectContains(sale.page().text, "$12.00 was taken from this sale without cancelling a ticket")

            try await sale.send(ending: 0)
            expectEqual(sale.refundedToCard, 1_200)
            try await sale.send(ending: 1, amount: "0")
            expectEqual(sale.refundedToCard, 1_200)
            try await expectEqual(sale.statuses(), ["refunded", "refunded", "valid"])

            let last = #""ticketIds": ["\#(sale.tickets[2])"]"#
            try await expectEqual(sale.refund(#"{"amount": 0}"#).status, 422)
            try await expectEqual(sale.refund(#"{\#(last), "amount": 2401}"#).code, "refund-too-large")
            try await expectEqual(sale.refund(#"{\#(last), "amount": 500}"#, as: sale.token).status, 403)
            try await expectEqual(sale.refund(#"{\#(last), "amount": 500}"#).json["amount"].int, 500)
            try await expectContains(sale.page().text, "Partly refunded")
            try await sale.send(ending: nil, amount: "19")
            expectEqual(sale.refundedToCard, 3_600)
        }
    }

    @Test func aLostDisputeOfAPartKeepsTheTicketsAndTheRestCanBeRefunded() async throws {
        try await GuestScene.run { scene in
            let sale = try await CardSale(scene)
            let dispute = try require(scene.world.dispute(sale.intent, amount: 1_200, at: scene.now))
            try await sale.deliverCallbacks()
            try await expectEqual(sale.statuses(), ["valid", "valid", "valid"])
            try await expectEqual(sale.refund(#"{"ticketIds": ["\#(sale.tickets[0])"]}"#).code, "disputed")
            try await expectContains(sale.page().text, "cancelled without a refund")

            scene.world.lose(dispute: dispute, at: scene.now)
            try await sale.deliverCallbacks()
            try await expectEqual(sale.statuses(), ["valid", "valid", "valid"])
            try await expectContains(sale.organizerMails(), "are still valid")
            try await sale.send(ending: 0)
            try await expectEqual(sale.owedToGuests(), [])
            try await expectEqual(sale.refund(#"{"amount": 2401}"#).code, "refund-too-large")
            try await sale.send(ending: 1)
            try await expectEqual(sale.owedToGuests(), [1_200])
            try await expectEqual(sale.statuses(), ["refunded", "refunded", "valid"])
            let mails = try await scene.mails().joined()
            expectContains(mails, "We still owe you $12")
            expectNotContains(mails, "wallet")
        }
    }

    @Test(arguments: [true, false])
    func moneyThatWasKeptDoesNotOffsetALaterReturn(isDispute: Bool) async throws {
        try await GuestScene.run { scene in
            let sale = try await CardSale(scene)
            try await sale.send(ending: 0, amount: "0")
            if isDispute {
                let dispute = try require(scene.world.dispute(sale.intent, amount: 1_200, at: scene.now))
                scene.world.lose(dispute: dispute, at: scene.now)
            } else {
                scene.world.refundInDashboard(sale.intent, amount: 1_200, at: scene.now)
            }
            try await sale.deliverCallbacks()
            try await expectContains(sale.organizerMails(), "are still valid")
            try await expectContains(sale.page().text, "$12.00 was taken from this sale without cancelling a ticket")
            try await expectContains(sale.page().text, "the price of the chosen tickets, less $12.00.")
            try await expectEqual(sale.defaultRefund(ending: 1), 0)
            try await expectEqual(sale.defaultRefund(ending: 2), 1_200)
        }
    }

    /// A lost dispute has repaid the ticket. After a won one, the organizer has kept its price.
    @Test(arguments: [true, false])
    func aTicketThatEndsDuringADisputeIsSettled(isLost: Bool) async throws {
        try await GuestScene.run { scene in
            let sale = try await CardSale(scene)
            let dispute = try require(scene.world.dispute(sale.intent, amount: 1_200, at: scene.now))
            try await sale.deliverCallbacks()
            try await sale.send(ending: 0, amount: "0")
            if isLost {
                scene.world.lose(dispute: dispute, at: scene.now)
            } else {
                scene.world.win(dispute: dispute, at: scene.now)
                try await sale.deliverCallbacks()
                scene.world.refundInDashboard(sale.intent, amount: 1_200, at: scene.now)
            }
            try await sale.deliverCallbacks()
            try await expectEqual(sale.organizerMails().contains("are still valid"), !isLost)
            try await expectEqual(sale.defaultRefund(ending: 1), isLost ? 1_200 : 0)
        }
    }

    @Test func aSecondDisputeIsNotTakenForOneThatWasWon() async throws {
        try await GuestScene.run { scene in
            let sale = try await CardSale(scene)
            let first = try require(scene.world.dispute(sale.intent, amount: 1_200, at: scene.now))
            try await sale.deliverCallbacks()
            try await sale.send(ending: 0, amount: "0")
            scene.world.win(dispute: first, at: scene.now)
            try await sale.deliverCallbacks()
            let second = try require(scene.world.dispute(sale.intent, amount: 1_200, at: scene.now))
            scene.world.lose(dispute: second, at: scene.now)
            try await sale.deliverCallbacks()
            try await expectContains(sale.organizerMails(), "are still valid")
            try await expectEqual(sale.defaultRefund(ending: 1), 0)
        }
    }

    @Test func managersAreNotAskedToDecideIfNoTicketIsLeft() async throws {
        try await GuestScene.run { scene in
            let sale = try await CardSale(scene)
            try await expectEqual(sale.refund(#"{"ticketIds": \#(sale.tickets), "amount": 0}"#).json["amount"].int, 0)
            scene.world.refundInDashboard(sale.intent, amount: 1_200, at: scene.now)
            try await sale.deliverCallbacks()
            try await expectNotContains(sale.organizerMails(), "are still valid")
        }
    }

    @Test func aFreeTicketCanBeGivenBackUnlessItWasPaidOffline() async throws {
        try await GuestScene.run { scene in
            let dora = try await scene.client.user("dora")
            _ = try await scene.make("/v1/reservations", scene.places(scene.free, 1), dora.accessToken)
            let browser = try await scene.browser(dora)
            let link = try require(
                try await browser.open("/me/tickets").html.firstMatch(of: #/"([^"]*/give-back)"/#)?.1
            )
            try await expectContains(browser.send(browser.open(String(link)).form()).text, "has been returned")

            let order = """
                {"ticketTypeId": "\(scene.seat)", "name": "Vera", "email": "\(GuestScene.address)", \
                "payment": "cheque", "date": "2020-01-02"}
                """
            let id = try await scene.make("/v1/events/\(scene.event)/staff-orders", order, scene.organizer.accessToken)
            let page = try await Browser(scene.client.client).open("/guest/open?token=\(scene.link(to: id))")
            expectContains(page.text, "You have one ticket")
            expectNotContains(page.html, "give-back")
        }
    }

    @Test(arguments: ["tok_refund_late", "tok_refund_fails"])
    func aRefundThatHasNotReachedThePayerReadsAsOwed(card: String) async throws {
        try await GuestScene.run { scene in
            let admin = try await scene.admin()
            let sale = try await CardSale(scene, card: card, gift: 1_000)
            let gifts = try await scene.send(.get, "/v1/events/\(scene.event)/donations", scene.organizer.accessToken)
            let gift = try require(gifts.json["items"][0]["id"].string)
            _ = try await scene.send(.post, "/v1/transactions/\(gift)/refunds", scene.organizer.accessToken, "{}")
            try await sale.send(ending: 0)
            let hasFailed = card == "tok_refund_fails"
            if hasFailed { try await sale.deliverCallbacks() }
            let root = "/organize/\(scene.event)"
            let pages = ["", "/sales", "/sales/\(sale.id)", "/gifts", "/gifts/\(gift)", "/money"].map { root + $0 }
            for address in pages {
                let text = try await sale.browser.open(address).text
                expectContains(text.lowercased(), "still owed", "\(address)")
                expectNotContains(text, "Refunded to", "\(address)")
            }

            if hasFailed {
                let mails = try await scene.mails(to: "\(admin.username)@example.org").joined()
                expectContains(mails, "A refund is still owed to its payer")
                let owed = try await RefundLiabilities(scene.server.platform.services).all(PageRequest()).items
                let path = "/v1/guest-liabilities/\(try require(owed.first).payer)/repayments"
                _ = try await scene.make(path, #"{"amount": 2200, "currency": "USD"}"#, scene.client.token)
            } else {
                try await sale.deliverCallbacks()
            }
            for address in pages {
                try await expectNotContains(sale.browser.open(address).text.lowercased(), "still owed", "\(address)")
            }
        }
    }

    @Test(arguments: [true, false])
    func anOwedRefundStaysListedDuringADispute(wasSent: Bool) async throws {
        try await GuestScene.run { scene in
            let admin = try await scene.browser(scene.admin())
            let sale = try await CardSale(scene, card: "tok_refund_fails")
            try await sale.send(ending: 0)
            try await sale.deliverCallbacks()
            let dispute = try require(scene.world.dispute(sale.intent, amount: 3_600, at: scene.now))
            try await sale.deliverCallbacks()
            let list = try await admin.open("/console/guest-refunds")
            expectContains(list.text, "$12.00 in dispute")
            expectNotContains(list.text, "I have paid")
            if wasSent { try await expectContains(admin.send(list.form()).text, "No refund is owed") }
            scene.world.win(dispute: dispute, at: scene.now)
            try await sale.deliverCallbacks()
            try await expectEqual(sale.owedToGuests(), wasSent ? [] : [1_200])
        }
    }

    @Test(arguments: [true, false])
    func managersDecideIfAReturnEqualsTheGiftAndSomeTickets(isDispute: Bool) async throws {
        try await GuestScene.run { scene in
            let sale = try await CardSale(scene, gift: 2_400)
            if isDispute {
                let dispute = try require(scene.world.dispute(sale.intent, amount: 2_400, at: scene.now))
                scene.world.lose(dispute: dispute, at: scene.now)
            } else {
                scene.world.refundInDashboard(sale.intent, amount: 2_400, at: scene.now)
            }
            try await sale.deliverCallbacks()
            try await expectEqual(sale.statuses(), ["valid", "valid", "valid"])
            try await expectContains(sale.organizerMails(), "are still valid")
            try await expectContains(sale.page().text, "$14.40 was taken from this sale without cancelling a ticket")
        }
    }

    @Test func aSaleThatWasFullyChargedBackIsNotRefundable() async throws {
        try await GuestScene.run { scene in
            let sale = try await CardSale(scene)
            let dispute = try require(scene.world.dispute(sale.intent, at: scene.now))
            scene.world.lose(dispute: dispute, at: scene.now)
            try await sale.deliverCallbacks()
            try await expectEqual(sale.refund(#"{"amount": 1}"#).code, "not-refundable")
        }
    }

    @Test func theEditorSaysThatDatesMoveWithTheEvent() async throws {
        try await GuestScene.run { scene in
            let browser = try await scene.browser(scene.organizer)
            let path = "/organize/\(scene.event)/edit"
            try await expectContains(browser.open(path).text, "If you move the event")
        }
    }

    @Test func aCancellationSaysThatTheGiftStays() async throws {
        try await GuestScene.run { scene in
            let sale = try await CardSale(scene, gift: 1_000)
            let question = try await sale.browser.open("/organize/\(scene.event)/end")
            expectContains(question.text, "Gifts are not refunded, not even those that buyers added")
            _ = try await sale.browser.send(question.form(), ["step": "cancel"])
            try await expectContains(scene.mails().joined(), "Your gift of $10 stays with the organizer")
            let page = try await Browser(scene.client.client).open("/guest/open?token=\(scene.link(to: sale.id))").text
            expectContains(page, "You paid $36.00 for the tickets.")
            expectContains(page, "Your gift of $10.00 stays with the organizer.")
            try await expectContains(sale.browser.open("/events/\(scene.event)").text, "Gifts stay with the organizer")
        }
    }
}

/// The guest's purchase, and the organizer's browser.
private struct CardSale {
    let scene: GuestScene
    let browser: Browser
    let token: String
    let id: String
    let tickets: [String]
    let intent: String

    init(_ scene: GuestScene, card: String = "tok_ok", gift: Int? = nil) async throws {
        self.scene = scene
        browser = try await scene.browser(scene.organizer)
        let visit = try await scene.visit()
        id = try await scene.make("/v1/reservations", scene.places(scene.seat, 3), visit)
        let path = "/v1/reservations/\(id)"
        if let gift {
            _ = try await scene.send(.put, path + "/gift", visit, #"{"amount": \#(gift), "samePayment": true}"#)
        }
        let paid = try await scene.send(
            .post,
            path + "/payment",
            visit,
            #"{"source": {"type": "card", "token": "\#(card)"}}"#
        )
        tickets = try require(paid.json["tickets"].array, "\(paid.text)").compactMap { $0["id"].string }
        intent = try require(scene.world.charges(at: scene.now).last).id
        token = try await scene.token(of: scene.link(to: id))
    }

    var refundedToCard: Int64? { scene.world.charges(at: scene.now).last?.refunded }

    func page() async throws -> Browser.Window { try await browser.open("/organize/\(scene.event)/sales/\(id)") }

    /// Sends the sale's form.
    func send(ending index: Int?, amount: String = "") async throws {
        var typed = ["amount": amount]
        if let index { typed["ticket" + tickets[index]] = "yes" }
        let result = try await browser.send(page().form(), typed)
        expectEqual(result.status, 200, "\(result.text)")
    }

    /// - Parameter caller: Nil for the organizer.
    func refund(_ body: String, as caller: String? = nil) async throws -> APIResponse {
        try await scene.send(.post, "/v1/reservations/\(id)/refunds", caller ?? scene.organizer.accessToken, body)
    }

    func defaultRefund(ending index: Int) async throws -> Int? {
        try await refund(#"{"ticketIds": ["\#(tickets[index])"]}"#).json["amount"].int
    }

    func statuses() async throws -> [String] {
        let found = try await scene.send(.get, "/v1/reservations/\(id)", token)
        return try require(found.json["tickets"].array, "\(found.text)").compactMap { $0["status"].string }
    }

    func organizerMails() async throws -> String { try await scene.mails(to: "olga@example.org").joined() }

    func owedToGuests() async throws -> [Int64] {
        try await RefundLiabilities(scene.server.platform.services).all(PageRequest()).items.map(\.money.amount)
    }

    /// Lets the gateway decide its refunds, and runs the jobs that follow.
    func deliverCallbacks() async throws {
        scene.server.backend.advance(by: .seconds(3))
        let platform = scene.server.platform
        for event in scene.world.with({ $0.dueEvents(at: scene.now) }) {
            if case .refund(let refund) = event.object { try await platform.refunds.heard(ofRefund: refund.id) }
            if case .dispute(let dispute) = event.object { try await platform.disputes.heard(ofDispute: dispute.id) }
        }
        try await scene.runJobs()
    }
}
