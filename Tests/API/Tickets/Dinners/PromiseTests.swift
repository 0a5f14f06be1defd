import Domain
import DomainHarness
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainCommitments

extension DinnerScene {
    fileprivate func change(_ guests: [(ticket: String, members: String)]) async throws -> APIResponse {
        let list = guests.map { #"{"ticketId": "\#($0.ticket)", \#($0.members)}"# }.joined(separator: ", ")
        return try await send(.post, event + "/guests/changes", #"{"guests": [\#(list)]}"#)
    }

    @discardableResult fileprivate func promise(_ amount: Int, by paddle: Int = 101) async throws -> ReadJSON {
        try await must(.post, event + "/commitments", #"{"paddle": \#(paddle), "amount": \#(amount)}"#).json
    }

    @discardableResult fileprivate func cheque(
        _ amount: Int,
        from promiser: String,
        keepsRest: Bool = true
    ) async throws -> String {
        let body =
            #"{"promiserId": "\#(promiser)", "amount": \#(amount), "keepRestDue": \#(keepsRest), "method": "cheque", "date": "2020-01-01"}"#
        return try await make(event + "/commitment-payments", body)
    }

    fileprivate func promisers() async throws -> [ReadJSON] {
        try await get(event + "/promisers")["promisers"].array ?? []
    }

    /// Returns what is paid, due and written off of each commitment.
    fileprivate func balances() async throws -> [[Int]] {
        try await promisers().flatMap { $0["commitments"].array ?? [] }.map { line in
            ["paid", "due", "writtenOff"].map { line["balance"][$0].int ?? -1 }
        }
    }

    fileprivate func screen() async throws -> [Int] {
        let screen = try await get(event + "/paddle-raise")
        return [screen["received"].int ?? -1, screen["promised"].int ?? -1]
    }

    fileprivate func paddles() async throws -> [Int?] { try await items(event + "/guests").map { $0["paddle"].int } }

    fileprivate func requests(to address: String = GuestScene.address) async throws -> [String] {
        try await base.mails(to: address).filter { $0.contains("Gala-Notice: commitments-") }
    }

    fileprivate func sendLinks() async throws {
        try await must(.post, event + "/commitment-links")
        try await wait(hours: 0)
    }

    /// Sells Vera a seat with paddle 101.
    fileprivate func seatVera() async throws -> (party: Party, token: String) {
        let token = try await base.visit()
        let party = try await buy(seat, as: token)
        try await must(.post, event + "/paddles", #"{"perGuest": true}"#)
        return (party, token)
    }
}

@Suite struct UnpaidPromiseTests {
    @Test func theRestOfAPromiseStaysDueAndPayableUntilTheEventIsCancelled() async throws {
        try await DinnerScene.run { scene in
            let (_, token) = try await scene.seatVera()
            let promiser = try require(try await scene.promise(500_000)["promiserId"].string)
            let cheque = #"{"promiserId": "\#(promiser)", "amount": 100000, "method": "cheque", "date": "2020-01-01"}"#
            try await scene.make(scene.event + "/commitment-payments", cheque)
            try await expectEqual(scene.balances(), [[100_000, 400_000, 0]])

            try await scene.add("Acme", scene.seat, #""payment": "invoice""#)
            let page = try await scene.browser().open("/organize/\(scene.id)/end").text
            for text in ["Unpaid promises", "$4,000", "Unpaid orders", "$120"] { expectContains(page, text) }
            try await scene.must(.post, scene.event + "/close", "{}")
            try await scene.sendLinks()
            try await expectEqual(scene.requests().count, 1)
            func pay(_ part: Int, of due: Int) async throws -> APIResponse {
                let body = #"{"amount": \#(due), "part": \#(part), "source": \#(GuestScene.card)}"#
                return try await scene.send(.post, "/v1/promisers/\(promiser)/commitments/payment", body, as: token)
            }
            try await expectEqual(pay(150_000, of: 400_000).status, 201)
            try await expectEqual(scene.balances(), [[250_000, 250_000, 0]])
            let gift = scene.base.gift().replacing(scene.base.event, with: scene.id)
            try await expectEqual(scene.send(.post, "/v1/donations", gift, as: token).code, "event-closed")

            try await scene.must(.post, scene.event + "/cancel", "{}")
            try await expectEqual(pay(250_000, of: 250_000).code, "event-closed")
        }
    }
}

@Suite struct GuestPaddleTests {
    @Test func eachGuestAtATableIsAskedForTheirOwnPromise() async throws {
        try await DinnerScene.run { scene in
            let token = try await scene.base.visit()
            let table = try await scene.buy(scene.table, as: token)
            _ = try await scene.change([
                (table.tickets[1], #""lastName": "Ames", "email": "ann@example.org""#),
                (table.tickets[2], #""lastName": "Bell""#),
            ])
            try await scene.must(.post, scene.event + "/paddles", #"{"perGuest": true}"#)
            for paddle in 101...103 { try await scene.promise(100_000, by: paddle) }
            try await expectEqual(scene.screen(), [0, 300_000])
            try await expectEqual(scene.promisers().map { $0["name"].string }, ["Vera Verity", "Ames", "Bell"])
            try await expectEqual(scene.get(table.path + "/commitments", as: token)["due"]["amount"].int, 100_000)
            try await expectEqual(
                scene.send(.get, "/v1/promisers/\(table.tickets[2])/commitments", as: token).status,
                404
            )

            let bell = try require(try await scene.promisers().last?["id"].string)
            try await scene.must(.put, scene.event + "/promisers/\(bell)/address", #"{"email": "bell@example.org"}"#)
            try await scene.sendLinks()
            for address in [GuestScene.address, "ann@example.org", "bell@example.org"] {
                let mails = try await scene.requests(to: address)
                expectEqual(mails.count, 1, "\(mails)")
                expectAll(mails, "\(mails)") { $0.contains("Pay $1,000") }
            }
            try await scene.must(.delete, "/v1/guests/me", as: scene.base.token(of: scene.base.signInLink()))
            try await scene.wait(hours: 2)
            try await expectEqual(scene.promisers().map { $0["name"].string }, [nil, "Ames", "Bell"])
        }
    }

    @Test func aCoupleWhoBookedApartSharesAPaddleAndAMistakenNumberIsFreed() async throws {
        try await DinnerScene.run { scene in
            let abe = try await scene.add("Abe", scene.seat).tickets[0]
            let bea = try await scene.add("Bea", scene.seat).tickets[0]
            _ = try await scene.change([(abe, #""paddle": 7"#), (bea, #""paddle": 150"#)])
            _ = try await scene.change([(bea, #""paddle": 7"#)])
            try await scene.promise(5_000, by: 7)
            try await expectEqual(scene.paddles(), [7, 7])
            try await expectEqual(scene.promisers().map { $0["name"].string }, ["Abe"])
            _ = try await scene.change([(abe, #""paddle": 150"#), (bea, #""paddle": 8"#)])
            try await expectEqual(scene.paddles(), [150, 8])
            try await expectEqual(scene.change([(bea, #""paddle": 7"#)]).code, "paddle-taken")
        }
    }

    @Test(arguments: [false, true], [false, true])
    func aTransferTakesAnUnusedPaddleAlongAndLeavesAUsedOne(isUsed: Bool, isPerGuest: Bool) async throws {
        try await DinnerScene.run { scene in
            let party = try await scene.buy(scene.seat, as: scene.base.visit())
            try await scene.must(.post, scene.event + "/paddles", #"{"perGuest": \#(isPerGuest)}"#)
            if isUsed { try await scene.promise(10_000) }
            let token = try await scene.base.token(of: scene.base.signInLink())
            let carl = #"{"email": "carl@example.org", "name": "Carl"}"#
            try await scene.must(.post, "/v1/tickets/\(party.tickets[0])/transfer", carl, as: token)
            try await scene.promise(50_000)
            try await scene.sendLinks()
            try await expectEqual(scene.paddles(), [isUsed ? nil : 101])
            try await expectEqual(scene.promisers().map { $0["name"].string }, [isUsed ? "Vera Verity" : "Carl"])
            try await expectEqual(scene.requests().count, isUsed ? 1 : 0)
            try await expectEqual(scene.requests(to: "carl@example.org").count, isUsed ? 0 : 1)
        }
    }
}

@Suite struct PromiseBalanceTests {
    @Test func giftsAreAppliedByAmountToTheOldestPromise() async throws {
        try await DinnerScene.run { scene in
            let (party, token) = try await scene.seatVera()
            let first = try require(try await scene.promise(500_000)["id"].string)
            try await scene.promise(10_000)
            let bounced = try await scene.cheque(100_000, from: party.id)
            try await expectEqual(scene.balances(), [[100_000, 400_000, 0], [0, 10_000, 0]])
            try await expectEqual(scene.screen(), [100_000, 410_000])
            expect(
                try await scene.must(.get, scene.event + "/commitments/export").text.contains(",1000.00,4000.00,0.00")
            )
            try await expectEqual(
                scene.send(.post, scene.event + "/commitments/\(first)/undo").code,
                "illegal-transition"
            )

            let part = #"{"amount": 410000, "part": 50000, "source": \#(GuestScene.card)}"#
            let card = try await scene.make(party.path + "/commitments/payment", part, as: token)
            try await scene.must(.post, scene.organization + "/offline-gifts/\(bounced)/void", "{}")
            try await expectEqual(scene.balances(), [[50_000, 450_000, 0], [0, 10_000, 0]])
            try await scene.must(.post, "/v1/donations/\(card)/refunds", "{}")
            try await expectEqual(scene.balances(), [[0, 450_000, 50_000], [0, 10_000, 0]])
            try await scene.cheque(600_000, from: party.id)
            try await expectEqual(scene.balances(), [[500_000, 0, 0], [10_000, 0, 0]])
            try await expectEqual(scene.screen(), [600_000, 0])
        }
    }

    @Test func aSettlementWritesOffTheRestAndLateMoneyReducesIt() async throws {
        try await DinnerScene.run { scene in
            let (party, _) = try await scene.seatVera()
            try await scene.promise(500_000)
            try await scene.cheque(100_000, from: party.id, keepsRest: false)
            try await expectEqual(scene.balances(), [[100_000, 0, 400_000]])
            // Feature level 4 stored no amounts.
            try await rewrite(party, at: scene) { $0.instalments = [] }
            try await expectEqual(scene.balances(), [[100_000, 0, 400_000]])
            try await scene.cheque(150_000, from: party.id)
            try await expectEqual(scene.balances(), [[250_000, 0, 250_000]])
            try await expectEqual(scene.items(scene.event + "/commitments").map { $0["status"].string }, ["paid"])
        }
    }

    @Test func verificationNamesABalanceThatDoesNotAddUp() async throws {
        try await DinnerScene.run { scene in
            let (party, _) = try await scene.seatVera()
            try await scene.promise(500_000)
            try await scene.cheque(100_000, from: party.id)
            try await rewrite(party, at: scene) { $0.commitments[0].uncovered -= 1 }
            let breaches = try await Verification(scene.base.server.platform.services.database).run().breaches
            expect(
                breaches.contains { $0.detail.hasSuffix("is not the sum of what is applied, due and written off") },
                "\(breaches)"
            )
            try await rewrite(party, at: scene) { $0.rebalance() }
        }
    }

    @Test func anOrdinaryGiftCanBeAttachedOnceUnlessItIsAnonymous() async throws {
        try await DinnerScene.run { scene in
            let (party, _) = try await scene.seatVera()
            try await scene.promise(60_000)
            for isAnonymous in [true, false] {
                let gift =
                    #"{"allocations": [{"eventId": "\#(scene.id)", "amount": 60000}], "currency": "USD", "anonymous": \#(isAnonymous), "source": \#(GuestScene.card)}"#
                try await scene.make("/v1/donations", gift, as: scene.base.visit())
            }
            let path = scene.event + "/promisers/\(party.id)"
            let likely =
                try await scene.get(path + "/likely-gifts")["gifts"].array?.compactMap { $0["id"].string } ?? []
            expectEqual(likely.count, 1)
            for gift in try await scene.items(scene.event + "/donations").compactMap({ $0["id"].string }) {
                let response = try await scene.send(.post, path + "/attached-gifts", #"{"giftId": "\#(gift)"}"#)
                expectEqual(response.status, likely.contains(gift) ? 200 : 422)
            }
            try await expectEqual(scene.screen(), [120_000, 0])
            try await expectEqual(scene.get(path + "/likely-gifts")["gifts"].array, [])
            let attached = try require(try await scene.promisers().first?["gifts"].array?.first?["id"].string)
            try await scene.must(.delete, path + "/attached-gifts/\(attached)")
            try await expectEqual(scene.screen(), [120_000, 60_000])
        }
    }

    @Test func theCausesPageOffersAPromiseOnlyToItsGuest() async throws {
        try await DinnerScene.run { scene in
            _ = try await scene.seatVera()
            try await scene.promise(60_000)
            try await scene.sendLinks()
            let browser = Browser(scene.base.client.client)
            expect(try await !browser.open("/causes/\(scene.id)").text.contains("$600"))
            let link = try require(try await scene.base.links("/guest/open", inMailsWith: "commitments-due").last)
            _ = try await browser.open("/guest/open?token=\(link)")
            expect(try await browser.open("/causes/\(scene.id)").text.contains("Pay your promise of $600"))
        }
    }

    @Test func aChangedBalanceAllowsANewLink() async throws {
        try await DinnerScene.run { scene in
            let (party, _) = try await scene.seatVera()
            var counts: [Int] = []
            for step in ["promise", "", "cheque", "promise more"] {
                if step.hasPrefix("promise") { try await scene.promise(step == "promise" ? 10_000 : 20_000) }
                if step == "cheque" { try await scene.cheque(4_000, from: party.id) }
                try await scene.sendLinks()
                counts.append(try await scene.requests().count)
            }
            expectEqual(counts, [1, 1, 2, 3])
        }
    }

    @Test func clerksSeeRecentEntriesWithoutTheirPayments() async throws {
        try await DinnerScene.run { scene in
            let (party, _) = try await scene.seatVera()
            try await scene.promise(10_000)
            try await scene.cheque(10_000, from: party.id)
            let path = scene.event + "/commitments"
            let clerk = scene.clerk.accessToken
            let again = try await scene.must(.post, path, #"{"paddle": 101, "amount": 10000}"#, as: clerk).json
            for entry in [again, try require(try await scene.get(path, as: clerk)["items"].array?.first)] {
                expectEqual(entry["status"].string, "open")
                expectEqual(entry["gifts"].array, [])
                expectNil(entry["balance"]["paid"].int)
            }
            try await scene.wait(hours: 24)
            try await expectEqual(scene.get(path, as: clerk)["items"].array, [])
        }
    }

    @Test func aClerkConfirmsAnOutlierBeforeTheScreenShowsIt() async throws {
        try await DinnerScene.run { scene in
            _ = try await scene.seatVera()
            let clerk = try await scene.browser(scene.clerk)
            func enter(_ level: String, _ more: [String: String] = [:]) async throws -> String {
                let form = try await clerk.open("/events/\(scene.id)/paddles").form("/events/\(scene.id)/paddles?send")
                return try await clerk.send(
                    form,
                    more.merging(["amount": level, "paddle": "101"]) { first, _ in first }
                ).text
            }
            expect(try await enter("250104").contains("$250,104 is an unusual level"))
            expect(try await enter("250", ["paddle": "1O1"]).contains("in digits"))
            try await scene.must(.put, scene.event + "/raise-levels", #"{"levels": [25000]}"#)
            expect(try await enter("300").contains("unusual level"))
            try await expectEqual(scene.screen(), [0, 0])
            _ = try await enter("300", ["confirmed": "300"])
            _ = try await enter("250")
            try await expectEqual(scene.screen(), [0, 55_000])
        }
    }

    @Test func aChequeJoinsTheGuestsOwnRecordAndGoesWithTheirErasure() async throws {
        try await DinnerScene.run { scene in
            let (party, token) = try await scene.seatVera()
            try await scene.must(.put, party.path + "/commitments/consent", #"{"showName": true}"#, as: token)
            try await scene.promise(10_000)
            try await scene.cheque(4_000, from: party.id)
            try await scene.make(
                party.path + "/commitments/payment",
                #"{"amount": 6000, "source": \#(GuestScene.card)}"#,
                as: token
            )
            try await scene.wait(hours: 0)
            try await expectEqual(
                scene.items(scene.organization + "/donors").map { $0["donor"]["kind"].string },
                ["guest"]
            )
            try await scene.must(.delete, "/v1/guests/me", as: scene.base.token(of: scene.base.signInLink()))
            try await scene.wait(hours: 2)
            try await expectEqual(scene.base.tables(containing: "Vera Verity"), [PersonalDataScene.receiptsTable])
            let tables = try await scene.base.tables(containing: GuestScene.address)
            expectEmpty(tables)
            try await expectEqual(scene.balances(), [[10_000, 0, 0]])
        }
    }

    @Test func anotherPayersReceiptReachesAnAccountAndKeepsNoCopyOfItsAddress() async throws {
        try await DinnerScene.run { scene in
            let zelda = try await scene.base.client.user("zelda")
            let party = try await scene.buy(scene.seat, as: zelda.accessToken)
            try await scene.must(.post, scene.event + "/paddles", #"{"perGuest": true}"#)
            try await scene.promise(10_000)
            let cheque =
                #"{"promiserId": "\#(party.id)", "name": "Acme Ltd", "sendReceipt": true, "method": "cheque", "date": "2020-01-01"}"#
            try await scene.make(scene.event + "/commitment-payments", cheque)
            let mails = try await scene.base.mails(to: "zelda@example.org")
            expectEqual(mails.count { $0.contains("Gala-Notice: offline-gift-receipt") }, 1, "\(mails)")
            try await expectComparison(scene.base.client.send(.delete, "/v1/users/\(zelda.id)").status, <, 300)
            try await scene.wait(hours: 2)
            let tables = try await scene.base.tables(containing: "zelda@example.org")
            expectEmpty(tables)
            expect(try await scene.must(.get, scene.organization + "/donors").text.contains("Acme Ltd"))
        }
    }

    private func rewrite(
        _ party: DinnerScene.Party,
        at scene: DinnerScene,
        _ change: (inout PartyCommitments) -> Void
    ) async throws {
        let id = try require(PromiserID(party.id))
        let event = try require(EventID(scene.id))
        _ = try await scene.base.server.platform.services.database.transact { txn in
            let old = try require(try await txn.commitments(of: id, at: event))
            var own = old
            change(&own)
            try await txn.store(own, replacing: old)
        }
    }
}
