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

@Suite struct GuestRouteTests {
    @Test func oneAddressIsOneGuestUserAndEachGiftKeepsItsNameAndLanguage() async throws {
        try await GuestScene.run { scene in
            let first = try await scene.visit("Vera", " VERA@Example.org ", more: #", "language": "de""#)
            let second = try await scene.visit("V. O'Neil")
            let gifts = [
                try await scene.donation(scene.make("/v1/donations", scene.gift(), first)),
                try await scene.donation(scene.make("/v1/donations", scene.gift(), second)),
            ]
            expectEqual(gifts[0].donor, gifts[1].donor)
            try await expectEqual(scene.mails().count { $0.contains("Alle Ihre Spenden und Tickets") }, 1)
            let receipts = try await scene.server.platform.services.database.snapshot().receipts(of: gifts)
            expectEqual(receipts.map(\.donor), ["Vera", "V. O'Neil"])
            let query = #"{"query": "select donor from gifts"}"#
            let report = try await scene.send(.post, "/v1/queries", scene.organizer.accessToken, query)
            expectContains(report.text, "Vera")
            expectContains(report.text, "V. O'Neil")
        }
    }

    @Test func aGuestHasNoWallet() async throws {
        try await GuestScene.run { scene in
            let token = try await scene.visit()
            let wallet = #"{"type": "wallet"}"#
            let held = try await scene.make("/v1/reservations", scene.places(scene.seat, 1), token)
            for (path, body) in [
                ("/v1/donations", scene.gift(100, wallet)),
                ("/v1/recurring-gifts", scene.gift(100, wallet, more: #", "interval": "monthly""#)),
                ("/v1/reservations/\(held)/payment", #"{"source": \#(wallet)}"#),
            ] {
                let answer = try await scene.send(.post, path, token, body)
                expectEqual(answer.json["errors"].array?.first?["pointer"].string, "/source/type", "\(answer.text)")
            }
        }
    }

    @Test func theLinkOfARecurringGiftChangesAndEndsIt() async throws {
        try await GuestScene.run { scene in
            let visit = try await scene.visit()
            let id = try await scene.make("/v1/recurring-gifts", scene.gift(more: #", "interval": "monthly""#), visit)
            let token = try await scene.token(of: try require(try await scene.links("/guest/open").first))
            let path = "/v1/recurring-gifts/\(id)"
            var headers: HTTPFields = [.authorization: "Bearer \(token)"]
            headers[.ifMatch] = try await scene.send(.get, path, token).headers[.eTag]
            try await expectEqual(scene.client.send(.patch, path, headers, body: #"{"amount": 2500}"#).status, 200)
            try await expectEqual(scene.send(.delete, path, token).status, 204)
        }
    }

    @Test func theVisitThatMadeARecurringGiftChangesIt() async throws {
        try await GuestScene.run { scene in
            let visit = try await scene.visit()
            let id = try await scene.make("/v1/recurring-gifts", scene.gift(more: #", "interval": "monthly""#), visit)
            let path = "/v1/recurring-gifts/\(id)"
            var headers: HTTPFields = [.authorization: "Bearer \(visit)"]
            headers[.ifMatch] = try await scene.send(.get, path, visit).headers[.eTag]
            try await expectEqual(scene.client.send(.patch, path, headers, body: #"{"amount": 2500}"#).status, 200)
        }
    }

    @Test func aSignInLinkWorksOnceForAnHour() async throws {
        try await GuestScene.run { scene in
            for _ in 0..<2 { _ = try await scene.make("/v1/donations", scene.gift(), scene.visit()) }
            let link = try await scene.signInLink()
            let token = try require(try await scene.open(link, key: "mine").json["accessToken"].string)
            try await expectEqual(scene.send(.get, "/v1/users/me/donations", token).json["items"].array?.count, 2)
            try await expectEqual(scene.open(link, key: "mine").status, 201)
            try await expectEqual(scene.open(link).code, "link-expired")
            let late = try await scene.signInLink()
            scene.server.backend.advance(by: .seconds(3_601))
            try await expectEqual(scene.open(late).code, "link-expired")
        }
    }

    @Test func freeTicketsAreIssuedOnceTheAddressIsConfirmed() async throws {
        try await GuestScene.run { scene in
            func hold() async throws -> (payment: String, visit: String, link: String) {
                let visit = try await scene.visit()
                let id = try await scene.make("/v1/reservations", scene.places(scene.free, 2), visit)
                try await expectEqual(scene.send(.get, "/v1/reservations/\(id)", visit).json["status"].string, "held")
                return ("/v1/reservations/\(id)/payment", visit, try await scene.token(of: scene.link(to: id)))
            }
            let first = try await hold()
            try await expectEqual(scene.send(.post, first.payment, first.visit, "{}").code, "address-not-confirmed")
            try await expectEqual(scene.send(.post, first.payment, first.link, "{}").json["tickets"].array?.count, 2)
            // The limit of three holds for the address, because its owner confirms.
            let second = try await hold()
            try await expectEqual(scene.send(.post, second.payment, second.link, "{}").code, "limit-reached")
        }
    }

    @Test func anAccountSeesTheGuestUsersRecordsOnceItHasConfirmedTheAddress() async throws {
        try await GuestScene.run { scene in
            let ids = try await scene.history(scene.visit())
            let account = try await scene.client.user("vera")
            let token = account.accessToken
            _ = try await scene.make("/v1/donations", scene.gift(700), token)
            func counts() async throws -> [Int?] {
                var counts: [Int?] = []
                for list in ["donations", "recurring-gifts", "reservations", "tickets"] {
                    counts.append(try await scene.send(.get, "/v1/users/me/\(list)", token).json["items"].array?.count)
                }
                return counts
            }
            let donation = "/v1/donations/\(ids["donation"] ?? "")"
            try await expectEqual(counts(), [1, 0, 0, 0])
            try await expectEqual(scene.send(.get, donation, token).status, 404)

            let user = try require(UserID(account.id))
            try await scene.server.users.accounts.confirm(FoldedAddress(GuestScene.address), of: user)
            try await expectEqual(counts(), [3, 1, 1, 1])
            try await expectEqual(scene.send(.get, donation, token).status, 200)
            let tickets = try await scene.send(.get, "/v1/users/me/tickets", token)
            expect(tickets.json["items"].array?.first?["code"].string != nil)
            try await expectEqual(scene.send(.get, "/v1/users/me/export", token).json["donations"].array?.count, 3)
            try await expectEqual(scene.send(.delete, "/v1/recurring-gifts/\(ids["gift"] ?? "")", token).status, 204)
        }
    }

    @Test func aRefundThatTheCardCannotTakeWaitsForAnAdminAndLeavesNoDebt() async throws {
        try await GuestScene.run { scene in
            let platform = scene.server.platform
            let admin = scene.client.token
            let body = scene.gift(4_000, #"{"type": "card", "token": "tok_refund_fails"}"#)
            let gift = try await scene.donation(scene.make("/v1/donations", body, scene.visit()))
            _ = try await scene.make(
                "/v1/transactions/\(gift.legs[0].transfer)/refunds",
                "{}",
                scene.organizer.accessToken
            )
            scene.server.backend.advance(by: .seconds(300))
            for event in scene.world.with({ $0.dueEvents(at: scene.now) }) {
                if case .refund(let refund) = event.object { try await platform.refunds.heard(ofRefund: refund.id) }
            }
            let owed = try await scene.send(.get, "/v1/guest-liabilities", admin).json["items"].array ?? []
            expectEqual(owed.map { $0["amount"].int }, [4_000])
            expectEqual(owed.first?["email"].string, GuestScene.address)
            expect(try await scene.mails().contains { $0.contains("We still owe you") })

            let repay = "/v1/guest-liabilities/\(gift.donor)/repayments"
            let tooMuch = try await scene.send(.post, repay, admin, #"{"amount": 4001, "currency": "USD"}"#)
            expectEqual(tooMuch.code, "nothing-owed")
            for _ in 0..<2 {
                let paid = try await scene.send(.post, repay, admin, #"{"amount": 4000, "currency": "USD"}"#, key: "r")
                expectEqual(paid.status, 201, "\(paid.text)")
            }
            try await expectEqual(scene.send(.get, "/v1/guest-liabilities", admin).json["items"].array, [])
            try await expectEqual(Verification(platform.services.database).run().breaches, [])

            // The bank takes the same money back.
            let payment = try await platform.payments.payment(try require(gift.payment), for: gift.donor)
            let dispute = try require(scene.world.dispute(payment.intent ?? "", at: scene.now))
            try await platform.disputes.heard(ofDispute: dispute)
            try await scene.runJobs()
            expect(try await platform.services.database.snapshot().debts(of: gift.donor).isEmpty)
            let settled = try await scene.send(.get, "/v1/debts/settlements", admin).json["items"].array ?? []
            expectEqual(settled.map { $0["amount"].int }, [4_000])
        }
    }

    @Test func aGuestExportsAndErasesTheirData() async throws {
        try await GuestScene.run { scene in
            let visit = try await scene.visit()
            let ids = try await scene.history(visit)
            let link = try await scene.link(to: ids["donation"] ?? "")
            let token = try await scene.token(of: scene.signInLink())
            let export = try await scene.send(.get, "/v1/guests/me/export", token).json
            expectEqual(export["guestDonations"].array?.first?["name"].string, "Vera Verity")
            expectContains([202, 204], try await scene.send(.delete, "/v1/guests/me", token).status)
            scene.server.backend.advance(by: .seconds(60))
            try await scene.runJobs()

            let gift = try await scene.donation(ids["donation"] ?? "")
            expectNil(gift.guest)
            expectNil(gift.message)
            try await expectEqual(scene.send(.get, "/v1/donations/\(gift.id)", visit).status, 401)
            try await expectEqual(scene.open(link).status, 410)
            let again = try await scene.donation(scene.make("/v1/donations", scene.gift(), scene.visit()))
            expectComparison(again.donor, !=, gift.donor)
        }
    }

    @Test func anAddressThatWasOnlyTypedIsForgottenAfterAWeek() async throws {
        try await GuestScene.run { scene in
            _ = try await scene.visit("Nemo", "nemo@example.org")
            _ = try await scene.make("/v1/donations", scene.gift(), scene.visit())
            scene.server.backend.advance(by: .seconds(8 * 86_400))
            try await scene.runJobs()
            let snapshot = try await scene.server.platform.services.database.snapshot()
            for (address, isKept) in [("nemo@example.org", false), (GuestScene.address, true)] {
                let entry = try await snapshot.record(GuestEntry.self, at: GuestEntry.key(of: FoldedAddress(address)))
                expectEqual(entry != nil, isKept, "\(address)")
            }
        }
    }
}
