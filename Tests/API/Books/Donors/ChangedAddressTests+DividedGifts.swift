import Domain
import DomainHarness
import Foundation
import HTTPTypes
import KVStore
import NIOConcurrencyHelpers
import PaymentSandbox
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainRecurringGifts

/// Vera gives $43.21 for a well and $17.05 for another charity's roof, and only the well's charity corrects her address.
extension ChangedAddressTests {
    /// The texts that reveal each share, in emails, pages and JSON.
    private static let well = ["A well", "43.21", ":4321,", ":4321}", "60.26", ":6026,", ":6026}"]
    private static let roof = ["A roof", "17.05", "60.26"]

    private struct DividedGift {
        let scene: GuestScene
        let roofer: TestUser
        let roof: String
        let id: String
        /// The token from the link that the old address got before the correction.
        let link: String

        var path: String { "/v1/recurring-gifts/" + id }

        /// - Parameter route: The route that makes the gift.
        init(_ scene: GuestScene, by route: String = "/v1/recurring-gifts") async throws {
            self.scene = scene
            roofer = try await scene.client.user("otto")
            roof = try await scene.make("/v1/events", #"{"name": "A roof", "currency": "USD"}"#, roofer.accessToken)
            let body = scene.gift(4_321, more: route == "/v1/donations" ? "" : #", "interval": "monthly""#)
                .replacing("}]", with: #"}, {"eventId": "\#(roof)", "amount": 1705}]"#)
            id = try await scene.make(route, body, scene.visit())
            link = try require(try await scene.links("/guest/open").first)
            try await ChangedAddressTests.correct(scene, to: ChangedAddressTests.new)
        }

        func stored() async throws -> RecurringGift {
            let snapshot = try await scene.server.platform.services.database.snapshot()
            let shares = try await snapshot.recurringGifts(to: [require(EventID(scene.event)), require(EventID(roof))])
            return try require(shares.first).record
        }

        /// Returns the emails that each address gets because of an action, and checks that they keep the shares apart.
        func mails(after action: () async throws -> Void) async throws -> (old: [String], new: [String]) {
            let before = try await (old: scene.mails().count, new: scene.mails(to: ChangedAddressTests.new).count)
            try await action()
            let old = try await Array(scene.mails().dropFirst(before.old))
            let new = try await Array(scene.mails(to: ChangedAddressTests.new).dropFirst(before.new))
            for text in ChangedAddressTests.well { for mail in old { mail.expect(lacks: text) } }
            for text in ChangedAddressTests.roof + ["token="] { for mail in new { mail.expect(lacks: text) } }
            return (old, new)
        }

        func expectMails(old: Int, new: Int, after action: () async throws -> Void) async throws {
            let sent = try await mails(after: action)
            expectEqual([sent.old.count, sent.new.count], [old, new])
        }

        func renew() async throws { try await scene.runJobs(after: .days(31)) }
    }

    /// Returns the text of an email's PDF file.
    private static func attachment(of mail: String) throws -> String {
        let encoded = try mail[require(mail.firstRange(of: "JVBERi0")).lowerBound...].prefix { $0 != "-" }
        // `GuestScene.mails(to:)` takes a final "=" for a soft line break.
        let digits = encoded.filter { !$0.isNewline && $0 != "=" }
        let file = Data(base64Encoded: digits + String(repeating: "=", count: (4 - digits.count % 4) % 4))
        return try StatementScene.text(ofPDF: require(file))
    }

    @Test(arguments: ["/v1/donations", "/v1/recurring-gifts"])
    func theOldAddressReadsOnlyTheOtherShare(route: String) async throws {
        try await GuestScene.run { scene in
            let gift = try await DividedGift(scene, by: route)
            let id = try require(try await scene.open(gift.link).json["id"].string)
            let donation = try await scene.donation(id)
            try await gift.expectMails(old: 0, new: 1) {
                let refunds = "/v1/transactions/\(donation.legs[0].transfer)/refunds"
                _ = try await scene.make(refunds, #"{"amount": 1234}"#, scene.organizer.accessToken)
            }
            let pass = try await scene.token(of: gift.link)
            let signedIn = try await scene.token(of: scene.signInLink())
            let account = try await Self.signUp("mallory", scene)
            var reads = [("/v1/donations/" + id, pass), ("/v1/transactions/\(donation.legs[1].transfer)", pass)]
            reads += [("/v1/users/me/donations", signedIn), ("/v1/users/me/donations", account.accessToken)]
            reads += [("/v1/users/me/statements", signedIn), ("/v1/users/me/export", account.accessToken)]
            var pages = ["/me/gifts", "/me/gifts/" + id, "/me/gifts/\(id)/receipt"]
            if donation.recurringGift != nil {
                reads += [(gift.path, pass), ("/v1/users/me/recurring-gifts", signedIn)]
                pages += ["", "/\(gift.id)", "/\(gift.id)/change", "/\(gift.id)/end"].map { "/me/recurring" + $0 }
            }
            var texts: [(path: String, text: String)] = []
            for (path, token) in reads { texts.append((path, try await scene.send(.get, path, token).text)) }
            for path in ["/v1/donations/\(id)/receipt", "/v1/users/me/donations/statement"] {
                let file = try await scene.send(.get, path, signedIn)
                texts.append((path, try StatementScene.text(ofPDF: Data(file.bytes))))
            }
            let browser = try await scene.browser(account)
            for path in pages { texts.append((path, try await browser.open(path).text)) }
            for (path, text) in texts {
                expect(text.contains("17.05") || text.contains(":1705"), "\(path): \(text)")
                expectEqual((Self.well + ["12.34"]).filter { text.contains($0) }, [], "\(path)")
            }
            for path in ["transactions/\(donation.legs[0].transfer)", "payments/\(try require(donation.payment))"] {
                try await expectEqual(scene.send(.get, "/v1/" + path, pass).status, 404)
            }
        }
    }

    @Test func eachAddressGetsItsOwnReceiptOnceEvenIfTheOtherIsRetried() async throws {
        try await GuestScene.run { scene in
            let gift = try await DividedGift(scene)
            let receipts = try await gift.mails {
                scene.outside.deferredRecipient.withLockedValue { $0 = Self.old }
                try await gift.renew()
                try await scene.runJobs(after: .minutes(11))
                try await expectEqual(scene.mails(to: Self.new).count, 1)
                scene.outside.deferredRecipient.withLockedValue { $0 = nil }
                try await scene.runJobs(after: .minutes(120))
            }
            expectEqual([receipts.old.count, receipts.new.count], [1, 1])
            try require(receipts.old.first).expect(has: "A roof", "17.05", "token=")
            try require(receipts.new.first).expect(has: "A well", "43.21")
            try Self.attachment(of: receipts.old[0]).expect(has: "17.05", lacks: "43.21")
            try Self.attachment(of: receipts.new[0]).expect(has: "43.21", lacks: "17.05")
        }
    }

    /// The gateway refuses the refund because of a dispute, and Gala sends it to the wallet once that is lost.
    @Test(arguments: [0, 1]) func aRefundThatIsSentAgainIsReportedOnlyToTheAddressOfItsShare(leg: Int) async throws {
        try await GuestScene.run { scene in
            let gift = try await DividedGift(scene, by: "/v1/donations")
            let donation = try await scene.donation(require(try await scene.open(gift.link).json["id"].string))
            let charge = try require(scene.world.charges(at: scene.now).last)
            let dispute = try require(scene.world.dispute(charge.id, amount: 100, at: scene.now))
            let refunds = "/v1/transactions/\(donation.legs[leg].transfer)/refunds"
            _ = try await scene.make(refunds, #"{"amount": 1234}"#, [scene.organizer, gift.roofer][leg].accessToken)
            try await gift.expectMails(old: leg, new: 1 - leg) {
                scene.world.lose(dispute: dispute, at: scene.now)
                try await scene.server.platform.disputes.heard(ofDispute: dispute)
            }
            let snapshot = try await scene.server.platform.services.database.snapshot()
            let last = try require(try await snapshot.refunds(to: donation.donor).collect().first).record
            expect(last.isResend)
        }
    }

    @Test func theOldAddressChangesOnlyTheOtherShare() async throws {
        try await GuestScene.run { scene in
            let gift = try await DividedGift(scene)
            func pass() async throws -> String { try await scene.token(of: gift.link) }
            func change(_ body: String) async throws { try await scene.patch(gift.path, body, pass()) }
            let checkout = #"{"source": {"type": "checkout", "returnUrl": "https://example.org/back"}}"#
            for step in ["/card", "/payment"] {
                try await expectEqual(scene.send(.post, gift.path + step, pass(), checkout).code, "shared-payment")
            }
            let browser = Browser(scene.client.client)
            _ = try await browser.open("/guest/open?token=" + gift.link)
            let changePage = "/me/recurring/\(gift.id)/change"
            let form = try await browser.open(changePage).form()
            try await expectEqual(browser.send(form, ["step": "card"]).address, changePage)
            try await expectEqual(gift.stored().cardChange?.session, nil)

            let raise =
                #"[{"eventId": "\#(scene.event)", "amount": 9000}, {"eventId": "\#(gift.roof)", "amount": 1705}]"#
            let refusals = [#"{"allocations": \#(raise)}"#: 422, #"{"nextAt": "2099-01-01T00:00:00Z"}"#: 409]
            for (body, status) in refusals {
                var headers: HTTPFields = [.authorization: "Bearer \(try await pass())"]
                headers[.ifMatch] = try await scene.send(.get, gift.path, pass()).headers[.eTag]
                try await expectEqual(scene.client.send(.patch, gift.path, headers, body: body).status, status)
            }

            try await gift.expectMails(old: 1, new: 0) { try await change(#"{"amount": 2000}"#) }
            try await expectEqual(gift.stored().gift.allocations.map(\.amount), [4_321, 2_000])
            try await change(#"{"status": "paused"}"#)
            try await expectEqual(scene.send(.get, gift.path, pass()).json["pausedBecause"].string, "donor")
            try await gift.expectMails(old: 0, new: 1, after: gift.renew)
            try await change(#"{"status": "active"}"#)
            try await gift.expectMails(old: 1, new: 1, after: gift.renew)
            try await gift.expectMails(old: 1, new: 0) {
                try await expectEqual(scene.send(.delete, gift.path, pass()).status, 204)
            }
            try await expectEqual(scene.send(.get, gift.path, pass()).status, 404)
            try await gift.expectMails(old: 0, new: 1, after: gift.renew)
        }
    }

    @Test func resumingTheOtherShareLeavesALapsedShareLapsed() async throws {
        try await GuestScene.run { scene in
            let gift = try await DividedGift(scene)
            let whole = try await gift.stored()
            try await gift.expectMails(old: 1, new: 1) {
                _ = try await scene.server.platform.services.database.transact { txn in
                    var lapsed = whole
                    try lapsed.pause(.notPaid, at: await txn.now(), in: txn)
                    try await txn.update(lapsed, replacing: whole)
                }
            }
            try await gift.expectMails(old: 0, new: 0) {
                try await scene.patch(gift.path, #"{"status": "active"}"#, scene.token(of: gift.link))
            }
            try await gift.expectMails(old: 1, new: 0, after: gift.renew)
            let list = "/v1/organizations/\(scene.organizer.id)/recurring-gifts"
            let listed = try await scene.send(.get, list, scene.organizer.accessToken).json["items"].array
            expectEqual(listed?.map { $0["status"].string }, ["lapsed"])

            // Once the lapsed share has ended, the donor's own pause is the only one.
            try await scene.patch(gift.path, #"{"status": "paused"}"#, scene.token(of: gift.link))
            let path = try list + "/" + require(listed?.first?["transactionId"].string)
            try await expectEqual(scene.send(.delete, path, scene.organizer.accessToken).status, 204)
            try await expectEqual(gift.stored().pauseReason, .donor)
        }
    }

    /// What stops one share of the gift.
    enum Stop: CaseIterable { case wellIsErased, wellCloses, roofIsErased, roofCloses, oldAddressErasesItself }

    @Test(arguments: Stop.allCases)
    func onlyTheAddressOfAShareLearnsThatItStops(stop: Stop) async throws {
        try await GuestScene.run { scene in
            let gift = try await DividedGift(scene)
            let donor = try await Self.donor(scene)
            let stopsWell = stop == .wellIsErased || stop == .wellCloses
            let staff = stopsWell ? scene.organizer : gift.roofer
            let signedIn = try await scene.token(of: scene.signInLink())
            let toOld = stop == .roofIsErased || stop == .roofCloses ? 1 : 0
            try await gift.expectMails(old: toOld, new: stopsWell ? 1 : 0) {
                let response =
                    switch stop {
                    case .wellIsErased, .roofIsErased:
                        try await scene.send(
                            .delete,
                            donor.replacing(scene.organizer.id, with: staff.id),
                            staff.accessToken
                        )
                    case .wellCloses, .roofCloses:
                        try await scene.send(
                            .post,
                            "/v1/events/\(stopsWell ? scene.event : gift.roof)/close",
                            staff.accessToken
                        )
                    case .oldAddressErasesItself: try await scene.send(.delete, "/v1/guests/me", signedIn)
                    }
                try requireComparison(response.status, <, 300, "\(response.text)")
                try await scene.runJobs(after: .minutes(11))
            }
            try await gift.expectMails(old: stopsWell ? 1 : 0, new: stopsWell ? 0 : 1, after: gift.renew)
            let last = try await scene.donation("\(gift.stored().lastDonation)")
            expectEqual(last.total.amount, stopsWell ? 1_705 : 4_321)
            guard stop != .oldAddressErasesItself else { return }
            for path in ["/v1/users/me/donations", "/v1/guests/me/export"] {
                let text = try await scene.send(.get, path, scene.token(of: scene.signInLink())).text
                expectEqual(Self.well.filter { text.contains($0) }, [], "\(path)")
            }
        }
    }
}
