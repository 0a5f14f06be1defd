import DomainHarness
import HTTPTypes
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct StaffOrderTests {
    private static let year = "?from=2020-01-01&to=2020-12-31"
    private static let byLink = #""payment": "link", "email": "\#(GuestScene.address)""#

    @Test func aGuestWithoutAnAddressIsListedUnderTheirOwnName() async throws {
        try await DinnerScene.run { scene in
            try await scene.add("Sam Speaker", scene.seat)
            let guest = try require(try await scene.items(scene.event + "/guests?q=speaker").first)
            expectEqual(guest["name"].string, "Sam Speaker")
            expectNil(guest["email"].string)
            let organization = try await scene.get(scene.organization)["id"].string ?? ""
            let query = #"{"query": "select holder from tickets", "organizationId": "\#(organization)"}"#
            expect(try await scene.must(.post, "/v1/queries", query).text.contains("Sam Speaker"))
            let order = #"{"ticketTypeId": "\#(scene.seat)", "name": "A friend", "payment": "free"}"#
            try await expectEqual(
                scene.send(.post, scene.event + "/staff-orders", order, as: scene.clerk.accessToken).status,
                404
            )
        }
    }

    @Test func aChequeIsInTheBooksAndCannotBePaidOut() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Acme", scene.table, DinnerScene.cheque)
            try await expectEqual(scene.balance("undeposited"), 100_001)
            try await expectEqual(scene.get(scene.event + "/totals")["raised"]["amount"].int, 0)
            let payout = #"{"from": "sales", "amount": 1, "bankAccount": "A"}"#
            try await expectEqual(scene.send(.post, scene.event + "/payouts", payout).status, 409)
            try await scene.make(
                scene.organization + "/deposits",
                #"{"date": "2020-01-02", "giftIds": ["\#(party.id)"]}"#
            )
            try await expectEqual(scene.balance("undeposited"), 0)
            try await expectEqual(scene.balance("bank", in: Self.year), 100_001)
            let organization = try await scene.get(scene.organization)["id"].string ?? ""
            let query =
                #"{"query": "select sum(paidOffline) from tickets group by currency", "organizationId": "\#(organization)"}"#
            try await expectEqual(
                scene.must(.post, "/v1/queries", query).json["rows"],
                .array([.array([.int(100_001)])])
            )
        }
    }

    @Test func aCancelledEventListsTheMoneyThatStaffMustReturn() async throws {
        try await DinnerScene.run { scene in
            let kept = try await scene.add("Acme", scene.table, DinnerScene.cheque)
            let bounced = try await scene.add("Bea", scene.seat, DinnerScene.cheque)
            let sales = scene.event + "/offline-sales"
            try await scene.must(.post, sales + "/\(bounced.id)/void")
            let browser = try await scene.browser()
            let page = try await browser.send(browser.open("/organize/\(scene.id)/end").form(), ["step": "cancel"])
            expectContains(page.text, "You must return $1,000.01")
            for _ in 0..<2 { try await scene.must(.post, sales + "/\(kept.id)/return", #"{"date": "2020-02-01"}"#) }
            try await expectEqual(scene.send(.post, sales + "/\(kept.id)/void").code, "illegal-transition")
            try await expectEqual(scene.items(sales).map { $0["dueBack"] }, [.bool(false), .bool(false)])
            try await expectEqual(scene.balance("undeposited"), 100_001)
            try await expectEqual(scene.balance("bank", in: Self.year), -100_001)
        }
    }

    @Test func aGuestWhoPaidByChequeLearnsWhoReturnsTheMoney() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera Verity", scene.seat, Self.byLink)
            try await scene.must(.post, party.path + "/offline-payment", #"{"method": "cheque", "date": "2020-01-01"}"#)
            try await scene.base.runJobs()
            try await scene.must(.post, party.path + "/refunds", "{}")
            let mails = try await scene.base.mails()
            expectContains(mails.joined(), "You paid the organizer directly", "\(mails)")
        }
    }

    @Test func theGuestPaysThroughTheMailedLink() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera Verity", scene.table, Self.byLink)
            try await scene.wait(hours: 72)
            let token = try await scene.base.token(of: scene.base.link(to: party.id))
            let paid = try await scene.must(
                .post,
                party.path + "/payment",
                #"{"source": \#(GuestScene.card)}"#,
                as: token
            )
            expectEqual(paid.json["tickets"].array?.count, 10)
            let cheque = #"{"method": "cheque", "date": "2020-01-01"}"#
            try await expectEqual(scene.send(.post, party.path + "/offline-payment", cheque).code, "already-paid")
        }
    }

    @Test func anUnpaidOrderIsPaidByChequeOrExpires() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera Verity", scene.seat, Self.byLink)
            try await scene.add("Vera Verity", scene.table, Self.byLink)
            let paid = try await scene.must(
                .post,
                party.path + "/offline-payment",
                #"{"method": "cheque", "date": "2020-01-01"}"#
            )
            expectEqual(paid.json["paidOffline"]["amount"].int, 12_000)
            try await expectEqual(scene.available(), 13)
            try await scene.wait(hours: 15 * 24)
            try await expectEqual(scene.available(), 23)
        }
    }

    @Test func aTableThatWasSetAsideAndGivenOutIsSetAsideInACopy() async throws {
        try await DinnerScene.run { scene in
            let type = #"{"name": "Gold", "price": 250000, "admits": 10, "quantity": 1, "blocked": 1}"#
            try await scene.add("Priya", scene.make(scene.event + "/ticket-types", type), DinnerScene.cheque)
            let copy = try await scene.make(scene.event + "/copies", "{}")
            try await expectEqual(scene.items("/v1/events/\(copy)/ticket-types").map { $0["blocked"].int }, [0, 0, 1])
        }
    }

    @Test func aChequeClosesACardPageThatWasLeftOpen() async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.add("Vera Verity", scene.seat, Self.byLink)
            let token = try await scene.base.token(of: scene.base.link(to: party.id))
            try await scene.must(.post, party.path + "/payment", #"{"source": \#(CheckoutScene.checkout)}"#, as: token)
            try await scene.must(.post, party.path + "/offline-payment", #"{"method": "cheque", "date": "2020-01-01"}"#)
            expectEqual(scene.base.world.sessions(at: scene.base.now).map { $0.status == .open }, [false])
            try await expectEqual(scene.balance("undeposited"), 12_000)
        }
    }
}
