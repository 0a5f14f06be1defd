import Domain
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCharities

@Suite struct DonorStatementTests {
    private static func give(
        _ amount: Int,
        asGuest name: String,
        _ more: String = "",
        _ scene: CharityScene
    ) async throws {
        let visit = #"{"name": "\#(name)", "email": "shared@example.org"}"#
        let token = try require(
            try await scene.client.send(.post, "/v1/guests", body: visit).json["accessToken"].string
        )
        let headers: HTTPFields = [.authorization: "Bearer " + token, .idempotencyKey: "gift"]
        let given = try await scene.client.send(.post, "/v1/donations", headers, body: scene.cardGift(amount, more))
        try requireComparison(given.status, ==, 201, "\(given.text)")
    }

    @Test func guestsWhoShareAMailboxGetAStatementEach() async throws {
        try await CharityScene.runWithRegister { scene in
            try await Self.give(30_000, asGuest: "Ann Lee", "", scene)
            try await Self.give(10_000, asGuest: "Bob Lee", "", scene)
            try await expectEqual(scene.mailStatements(), 2)
            let texts = try await scene.attachedTexts("yearly-statement", to: "shared")
            try require(texts.first { $0.contains("Ann Lee") }).expect(has: "300.00", lacks: "100.00", "400.00")
            try require(texts.first { $0.contains("Bob Lee") }).expect(has: "100.00", lacks: "300.00", "400.00")
        }
    }

    @Test(arguments: ["", "?receipts=true"]) func aManagerWhoIsRemovedMeanwhileIssuesNoStatement(
        query: String
    ) async throws {
        for moment in 1...4 {
            try await CharityScene.runWithRegister { scene in
                let carl = try await scene.client.user("carl")
                try await scene.put("/members/\(carl.id)", #"{"role": "manager"}"#)
                let grace = try await scene.recordCheque(50_000).donor
                let snapshots = NIOLockedValueBox(0)
                let issuedBeforeRemoval = NIOLockedValueBox<Int?>(nil)
                let remove: @Sendable () async -> Void = {
                    let count = snapshots.withLockedValue { count in
                        count += 1
                        return count
                    }
                    guard count == moment else { return }
                    // Detached, so that it shares no task-local state with the interrupted request.
                    let issued = try? await Task.detached {
                        _ = try await scene.client.send(.delete, scene.uri + "/members/\(carl.id)", as: scene.owner)
                        return try await scene.register("statement").count
                    }.value
                    issuedBeforeRemoval.withLockedValue { $0 = issued }
                }
                let response = try await ModelBackend.$beforeTimestamp.withValue(remove) {
                    try await scene.get(scene.uri + "/contacts/\(grace)/statement" + query, as: carl)
                }
                let expected = issuedBeforeRemoval.withLockedValue { $0 } ?? 1
                try await expectEqual(scene.register("statement").count, expected, "\(moment)")
                expectEqual(response.status, expected == 1 ? 200 : 403, "\(moment)")
            }
        }
    }

    @Test func aMergedDonorGetsOneStatementAndNoAccessToTheOthersGifts() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            try await scene.give(9_000, as: berta)
            let grace = try await scene.recordCheque(50_000).donor
            try await scene.runJobs()
            for donor in [berta.id, grace] {
                _ = try await scene.get(scene.uri + "/contacts/\(donor)/statement").pdfText
            }
            let own = "/v1/users/me/statements/\(scene.organization)"
            try await scene.get(own, as: berta).pdfText.expect(has: "R-000003")

            try await expectComparison(
                scene.post(scene.uri + "/donors/\(berta.id)/merge", #"{"donorId": "\#(grace)"}"#).status,
                <,
                300
            )
            try await expectEqual(scene.mailStatements(), 1)
            let texts = try await scene.attachedTexts("yearly-statement", to: "berta")
            expectEqual(texts.count, 1)
            texts.joined().expect(has: "590.00", "R-000005", "Replaces R-000003, R-000004", "does not certify")
            try await scene.get(own, as: berta).pdfText.expect(has: "90.00", lacks: "500.00", "2 Hill", "R-0")

            try await expectComparison(
                scene.post(scene.uri + "/donors/\(berta.id)/separate", #"{"donorId": "\#(grace)"}"#).status,
                <,
                300
            )
            try await expectEqual(
                scene.register("statement").suffix(2),
                [
                    RegisterRow(number: "R-000005", status: "replaced", total: 59_000),
                    RegisterRow(number: "R-000006", status: "valid", total: 9_000),
                ]
            )
        }
    }

    @Test func signingUpUnderAContactsNameRevealsNoPostalAddress() async throws {
        try await CharityScene.runWithRegister { scene in
            let contact = #"{"name": "Name of berta", "email": "berta@example.org", "address": "2 Hill"}"#
            try await scene.create(scene.uri + "/contacts", contact)
            let berta = try await scene.client.user("berta")
            let donation = try await scene.give(500, as: berta)
            try await scene.advance(to: "2026-01-10T12:00:00Z")
            for uri in ["/v1/users/me/statements/\(scene.organization)?year=2025", "/v1/donations/\(donation)/receipt"]
            {
                try await scene.get(uri, as: berta).pdfText.expect(has: "5.00", lacks: "2 Hill")
            }
        }
    }

    @Test func aStatementStaysAsIssuedUntilOneOfItsGiftsChanges() async throws {
        try await CharityScene.runWithRegister { scene in
            let berta = try await scene.client.user("berta")
            let donation = try await scene.give(1_000, as: berta)
            try await scene.advance(to: "2026-01-10T12:00:00Z")
            let uri = "/v1/users/me/statements/\(scene.organization)?year=2025"
            let original = try await scene.get(uri, as: berta).bytes
            try await scene.edit("/v1/events/\(scene.event)", #"{"name": "Yachts"}"#)
            try await expectEqual(scene.get(scene.uri + "/contacts/\(berta.id)/statement?year=2025").bytes, original)
            try await scene.refund(300, ofDonation: donation)
            try await expectEqual(
                scene.register("statement"),
                [RegisterRow(number: "R-000002", status: "cancelled", total: 1_000)]
            )
            try await scene.get(uri, as: berta).pdfText.expect(has: "Replaces R-000002", "7.00")
        }
    }

    @Test(arguments: [false, true]) func theCountsDoNotRevealAnAnonymousDonor(isGuessRight: Bool) async throws {
        try await CharityScene.runWithRegister { scene in
            if isGuessRight {
                try await Self.give(7_700, asGuest: "Ann Lee", #", "anonymous": true"#, scene)
            } else {
                try await scene.give(7_700, as: scene.client.user("carl"), anonymous: true)
            }
            try await Self.give(500, asGuest: "Ann Lee", "", scene)
            try await scene.runJobs()
            try await expectEqual(scene.mailStatements(), 1)
            try await expectEqual(scene.get("/v1/users/me/quotas").json["usedMails"].int, 1)
            try await expectEqual(
                scene.register(),
                [
                    RegisterRow(number: "R-000001", status: "valid", total: 500),
                    RegisterRow(number: "R-000002", status: "valid", total: 500),
                ]
            )
            let texts = try await scene.attachedTexts("yearly-statement", to: isGuessRight ? "shared" : "carl")
            try require(texts.first { $0.contains("77.00") }).expect(lacks: "5.00", "R-0")
        }
    }

    @Test func aMailingFromBelowLevelFourOmitsAnonymousDonorsFromItsCountToo() async throws {
        try await CharityScene.run { scene in
            try await expectComparison(scene.client.send(.post, scene.uri + "/approve").status, <, 300)
            try await scene.give(100, as: scene.client.user("berta"))
            try await scene.give(200, as: scene.client.user("carl"), anonymous: true)
            try await scene.recordCheque(300)
            let path = scene.uri + "/statement-mailings"
            try await requireComparison(scene.post(path, #"{"year": 2025}"#).status, ==, 202)
            let key = try StatementMailing.key(require(OrganizationID(scene.organization)), year: 2025)
            _ = try await scene.server.platform.services.database.transact { txn in
                var mailing = try require(try await txn.record(StatementMailing.self, at: key)).record
                mailing.isByDonorRecord = false
                mailing.author = nil
                txn.put(mailing, at: key)
            }
            try await scene.runJobs(after: .seconds(2), steps: 2)
            try await expectEqual(scene.get(path).json["items"][0]["sent"].int, 2)
            for (name, total) in [("berta", "1.00"), ("carl", "2.00"), ("grace", "3.00")] {
                try await scene.attachedTexts("yearly-statement", to: name).joined().expect(has: total)
            }
        }
    }

    @Test func unsubscribingFromNewsStopsNoReceiptOrStatement() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.recordCheque(100, from: CharityScene.grace.dropLast() + #", "allowContact": true}"#)
            try await scene.create(scene.uri + "/messages", #"{"audience": "donors", "subject": "A", "text": "B"}"#)
            try await scene.runJobs(after: .seconds(2))
            let header = try await scene.mails("message-to-donors", to: "grace").first?.value("List-Unsubscribe")
            let path = try require(header?.firstMatch(of: #/://[^/]+([^>]+)/#)?.1)
            let form: HTTPFields = [.contentType: "application/x-www-form-urlencoded"]
            try await expectComparison(
                scene.client.send(.post, String(path), form, body: "List-Unsubscribe=One-Click").status,
                <,
                300
            )

            try await scene.recordCheque(200, mailed: true)
            try await expectEqual(scene.mailStatements(), 1)
            for notice in ["offline-gift-receipt", "yearly-statement"] {
                try await expectEqual(scene.mails(notice, to: "grace").map { $0.value("List-Unsubscribe") }, [nil])
            }
        }
    }
}
