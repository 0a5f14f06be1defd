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
@testable import APITickets

@Suite struct TypedAddressTests {
    // MARK: Accounts

    @Test func anAccountKeepsItsGuestRecordsWhenItsAddressChangesAndItsErasureEndsThem() async throws {
        try await GuestScene.run { scene in
            let ids = try await scene.history(scene.visit())
            let account = try await scene.claimAndChangeAddress()
            let later = try await scene.make("/v1/donations", scene.gift(), scene.visit("The next owner"))
            let token = account.accessToken
            let gift = ids["gift"] ?? ""
            for (list, count) in [("donations", 2), ("recurring-gifts", 1), ("reservations", 1), ("tickets", 1)] {
                try await expectEqual(scene.send(.get, "/v1/users/me/\(list)", token).json["items"].array?.count, count)
            }
            try await expectEqual(scene.send(.get, "/v1/recurring-gifts/\(gift)", token).status, 200)
            try await expectEqual(scene.send(.get, "/v1/donations/\(later)", token).status, 404)
            try await expectEqual(scene.send(.get, "/v1/users/me/export", token).json["donations"].array?.count, 2)
            let database = scene.server.platform.services.database
            try await expectEqual(Verification(database).run().breaches, [])

            try await expectEqual(scene.send(.delete, "/v1/users/\(account.id)", scene.client.token).status, 204)
            scene.server.backend.advance(by: .seconds(60))
            try await scene.runJobs()
            let donor = try await scene.donation(ids["donation"] ?? "").donor
            let ended = try await database.snapshot().recurringGift(require(RecurringGiftID(gift)), of: donor)
            expectEqual(ended?.record.status, .ended)
            try await expectEqual(scene.donation(later).guest?.name, "The next owner")
        }
    }

    @Test func aReplacedAddressCountsAsConfirmedUntilAnotherAccountConfirmsIt() async throws {
        try await GuestScene.run { scene in
            let id = try require(UserID(try await scene.claimAndChangeAddress().id))
            let database = scene.server.platform.services.database
            let address = FoldedAddress(GuestScene.address)
            try await expectEqual(database.snapshot().confirmedAddresses(of: id), [address])
            try await scene.patch("/v1/users/me", #"{"email": "\#(address.text)"}"#, scene.organizer.accessToken)
            let other = try require(UserID(scene.organizer.id))
            try await expectEqual(database.snapshot().confirmedAddresses(of: other), [])
            try await scene.server.users.accounts.confirm(address, of: other)
            try await expectEqual(database.snapshot().confirmedAddresses(of: id), [])
        }
    }

    @Test func aBlockedGuestCannotGiveUntilTheyAreUnblocked() async throws {
        try await GuestScene.run { scene in
            let token = try await scene.visit()
            let guest = try await scene.donation(scene.make("/v1/donations", scene.gift(), token)).donor
            try await expectEqual(scene.send(.post, "/v1/users/\(guest)/block", scene.client.token).status, 204)
            try await expectEqual(scene.send(.post, "/v1/donations", token, scene.gift()).status, 401)
            let details = #"{"name": "V", "email": "\#(GuestScene.address)"}"#
            try await expectEqual(scene.send(.post, "/v1/guests", "", details).code, "user-blocked")
            _ = try await scene.send(.post, "/v1/users/\(guest)/unblock", scene.client.token)
            _ = try await scene.make("/v1/donations", scene.gift(), scene.visit())
        }
    }

    @Test func aBlockedGuestUsersRecordsAreClosedToTheirAccountExceptInItsExport() async throws {
        try await GuestScene.run { scene in
            let ids = try await scene.history(scene.visit())
            let token = try await scene.claimAndChangeAddress().accessToken
            let donation = ids["donation"] ?? ""
            let guest = try await scene.donation(donation).donor
            for (step, isOpen) in [("block", false), ("unblock", true)] {
                try await expectEqual(scene.send(.post, "/v1/users/\(guest)/\(step)", scene.client.token).status, 204)
                for path in ["donations/\(donation)", "recurring-gifts/\(ids["gift"] ?? "")"] {
                    try await expectEqual(scene.send(.get, "/v1/" + path, token).status, (isOpen ? 200 : 404))
                }
                for list in ["donations", "recurring-gifts", "reservations", "tickets"] {
                    let items = try await scene.send(.get, "/v1/users/me/\(list)", token).json["items"].array
                    expectEqual(items?.isEmpty, !isOpen, "\(list)")
                }
                try await expectEqual(scene.send(.get, "/v1/users/me/export", token).json["donations"].array?.count, 2)
            }
        }
    }

    // MARK: Money

    @Test func aChargebackTakesOnlyWhatItsOwnPaymentIsOwed() async throws {
        try await GuestScene.run { scene in
            let own = try await scene.give("tok_refund_fails")
            let strangers = try await scene.give("tok_ok")
            for gift in [own, strangers] { try await scene.refund(gift) }
            let first = try await scene.chargeBack(strangers)
            try await expectEqual(scene.amountsOwed(), [5_000])
            let second = try await scene.chargeBack(own)
            try await expectEqual(scene.amountsOwed(), [0])
            let listed = try await RefundLiabilities(scene.server.platform.services).all(PageRequest())
            expectEqual(listed.items.map(\.disputed.amount), [5_000])
            for dispute in [second, first] {
                scene.world.win(dispute: dispute, at: scene.now)
                try await scene.server.platform.disputes.heard(ofDispute: dispute)
                try await expectEqual(scene.amountsOwed(), [5_000])
            }
        }
    }

    @Test func aTransferThatAChargebackHasOvertakenIsRecordedAndNeverOwedAgain() async throws {
        try await GuestScene.run { scene in
            let gift = try await scene.give("tok_refund_fails")
            try await scene.refund(gift)
            let dispute = try await scene.chargeBack(gift)
            for (index, (amount, status)) in [(5_001, 409), (5_000, 201), (1, 409)].enumerated() {
                let path = "/v1/guest-liabilities/\(gift.donor)/repayments"
                let body = #"{"amount": \#(amount), "currency": "USD"}"#
                let answer = try await scene.send(.post, path, scene.client.token, body, key: "repay-\(index)")
                expectEqual(answer.status, status, "\(answer.text)")
            }
            let platform = scene.server.platform
            expect(try await platform.services.database.snapshot().debts(of: gift.donor).isEmpty)
            scene.world.win(dispute: dispute, at: scene.now)
            try await platform.disputes.heard(ofDispute: dispute)
            try await expectEqual(scene.amountsOwed(), [])
            try await expectEqual(Verification(platform.services.database).run().breaches, [])
        }
    }

    @Test func aStrangerWhoWasRepaidCannotChargeBackAnothersMoney() async throws {
        try await GuestScene.run { scene in
            let gifts = [try await scene.give("tok_refund_fails"), try await scene.give("tok_refund_fails")]
            for gift in gifts { try await scene.refund(gift) }
            let repay = "/v1/guest-liabilities/\(gifts[0].donor)/repayments"
            _ = try await scene.make(repay, #"{"amount": 5000, "currency": "USD"}"#, scene.client.token)
            _ = try await scene.chargeBack(gifts[1])
            try await expectEqual(scene.amountsOwed(), [5_000])
        }
    }

    @Test func anOpenCardPagePreventsAGuestsErasureUntilTheyCloseIt() async throws {
        try await GuestScene.run { scene in
            let reservation = try await scene.buySeat(scene.visit(), from: CheckoutScene.checkout)
            let token = try await scene.token(of: scene.signInLink())
            try await expectEqual(scene.send(.delete, "/v1/guests/me", token).code, "open-payment")
            try await expectEqual(scene.send(.delete, reservation, token).status, 204)
            try await expectEqual(scene.send(.delete, "/v1/guests/me", token).status, 204)
        }
    }

    @Test func aRefundOwedToAnErasedGuestNamesThePaymentAtTheGateway() async throws {
        try await GuestScene.run { scene in
            let gift = try await scene.give("tok_refund_fails")
            try await expectEqual(scene.send(.delete, "/v1/users/\(gift.donor)", scene.client.token).status, 204)
            try await scene.refund(gift)
            let owed = try await scene.send(.get, "/v1/guest-liabilities", scene.client.token).json["items"].array
            let intent = try require(scene.world.charges().first).id
            expectEqual(owed?.first?["note"].string?.hasSuffix(intent), true)
        }
    }

    // MARK: Limits per client

    @Test func oneClientHoldsAtMostHalfOfTheFreePlacesUntilItConfirmsThem() async throws {
        try await GuestScene.run { scene in
            let details = #"{"name": "Bench", "price": 0, "quantity": 30, "maxPerUser": 2}"#
            let type = try await scene.make(
                "/v1/events/\(scene.event)/ticket-types",
                details,
                scene.organizer.accessToken
            )
            func hold(_ token: String) async throws -> APIResponse {
                try await scene.send(.post, "/v1/reservations", token, scene.places(type, 2))
            }
            var answers: [APIResponse] = []
            for _ in 0..<15 { answers.append(try await hold(scene.visit())) }
            expectEqual(answers.count { $0.status == 201 }, 7)
            expectEqual(answers.last?.code, "too-many-unconfirmed")

            let first = try require(answers[0].json["id"].string)
            let link = try await scene.token(of: scene.link(to: first))
            try await expectEqual(scene.send(.post, "/v1/reservations/\(first)/payment", link, "{}").status, 200)
            try await expectEqual(hold(scene.visit()).status, 201)
            try await expectEqual(hold(scene.client.user("bert").accessToken).status, 201)

            let pass = try await scene.server.platform.guests.begin(.init(name: "Nemo", email: "nemo@example.org"))
            let draft = ReservationDraft(
                event: try require(EventID(scene.event)),
                items: [.init(type: try require(TicketTypeID(type)), quantity: 2)]
            )
            let response = RecordedResponse(status: 201, content: [])
            let elsewhere = try await CardTesting.$clientNetwork.withValue("another network") {
                let key = RequestKey(caller: pass.user, route: "POST /v1/reservations", key: "k", fingerprint: [])
                return try await scene.server.platform.tickets.reservations.reserve(draft, as: pass.mark, once: key) {
                    _ in response
                }
            }
            expectEqual(elsewhere.conclusion, .answered(response))

            try await expectEqual(hold(scene.visit()).code, "too-many-unconfirmed")
            scene.server.backend.advance(by: .seconds(1_801))
            try await scene.runJobs()
            try await expectEqual(hold(scene.visit()).status, 201)
        }
    }

    @Test func newVisitsDoNotRenewTheQuotaOfWrongPromoCodes() async throws {
        try await GuestScene.run { scene in
            let guess = String(scene.places(scene.seat, 1).dropLast()) + #", "promoCode": "WRONG"}"#
            var statuses: [Int] = []
            for _ in 0..<32 {
                statuses.append(try await scene.send(.post, "/v1/reservations", scene.visit(), guess).status)
            }
            expectEqual(statuses, Array(repeating: 422, count: 30) + [429, 429])
            try await scene.buySeat(scene.visit(), from: GuestScene.card)
        }
    }

    @Test func guestsBehindOneAddressHoldHalfOfThePricedPlacesAndMoreAsTheyPay() async throws {
        try await GuestScene.run { scene in
            let details = #"{"name": "Hall", "price": 500, "quantity": 1000}"#
            let type = try await scene.make(
                "/v1/events/\(scene.event)/ticket-types",
                details,
                scene.organizer.accessToken
            )
            var holds: [(token: String, id: String)] = []
            for number in 0..<500 {
                let token = try await scene.visit("Guest", "guest\(number)@example.org")
                holds.append((token, try await scene.make("/v1/reservations", scene.places(type, 1), token)))
            }
            let late = try await scene.visit()
            let refused = try await scene.send(.post, "/v1/reservations", late, scene.places(type, 1))
            expectEqual(refused.code, "too-many-unconfirmed")
            // No limit per client counts successful payments, so a sample pays.
            for (token, id) in holds.suffix(20) {
                _ = try await scene.make("/v1/donations", scene.gift(), token)
                let source = #"{"source": \#(GuestScene.card)}"#
                try await expectEqual(scene.send(.post, "/v1/reservations/\(id)/payment", token, source).status, 200)
            }
            _ = try await scene.make("/v1/reservations", scene.places(type, 10), late)
        }
    }
}

extension GuestScene {
    fileprivate func claimAndChangeAddress() async throws -> TestUser {
        let account = try await client.user("vera")
        try await server.users.accounts.confirm(FoldedAddress(Self.address), of: require(UserID(account.id)))
        try await patch("/v1/users/me", #"{"email": "new@example.org"}"#, account.accessToken)
        return account
    }

    /// Gives 5,000 in a new visit.
    fileprivate func give(_ card: String) async throws -> Donation {
        try await donation(make("/v1/donations", gift(5_000, #"{"type": "card", "token": "\#(card)"}"#), visit()))
    }

    fileprivate func chargeBack(_ gift: Donation) async throws -> String {
        let payment = try await server.platform.payments.payment(require(gift.payment), for: gift.donor)
        let dispute = try require(world.dispute(payment.intent ?? "", amount: 5_000, at: now))
        try await server.platform.disputes.heard(ofDispute: dispute)
        return dispute
    }

    fileprivate func amountsOwed() async throws -> [Int64] {
        try await runJobs()
        return try await RefundLiabilities(server.platform.services).all(PageRequest()).items.map(\.money.amount)
    }
}
