import Domain
import Foundation
import HTTPTypes
import HummingbirdTesting
import KVStore
import MailParsing
import PDF
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct LetterheadTests {
    private static let red =
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC"
    private static let blue =
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGNgYPgPAAEDAQAIicLsAAAAAElFTkSuQmCC"

    @Test func noMailOrDocumentShowsAnIDOrUTC() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.setLogo(Self.red)
            let berta = try await scene.client.user("berta")
            let carl = try await scene.client.user("carl")
            let documents = try await scene.useCapabilities(berta, carl)
            func check(_ text: String) {
                text.replacing(#/http://\S+/#, with: "")
                    .expect(lacks: berta.id, carl.id, scene.owner.id, scene.event, scene.organization, "UTC", "eventId")
            }
            for (uri, user) in documents {
                let file = try await scene.get(uri, as: user)
                let text = try file.pdfText
                check(text)
                text.expect(has: "River Homes Trust", "Charity 112233", lacks: "Gala", "(at ")
                expectContains(String(decoding: file.bytes, as: UTF8.self), "/Subtype /Image", "\(uri)")
            }
            for mail in scene.sentMails { check(mail.firstText) }
            for user in [berta, carl, scene.owner] {
                for item in try require(try await scene.get("/v1/notifications", as: user).json["items"].array) {
                    check("\(item["title"].string ?? "") \(item["text"].string ?? "")")
                }
            }
            for kind in [
                "donation-receipt", "refund", "offline-gift-receipt", "yearly-statement", "tickets",
                "ticket-transferred", "meeting-invited", "report-ready",
            ] {
                let mail = try require(scene.sentMails.first { $0.value("Gala-Notice") == kind }, "\(kind)")
                expectEqual(mail.value("From"), "River Homes via Gala <gala@localhost>", "\(kind)")
                // A reply to an invitation is a message for the meeting's organizers.
                let replyTo = kind == "meeting-invited" ? "<gala+" : "<help@river.example>"
                expectEqual(mail.value("Reply-To")?.hasPrefix(replyTo), true, "\(kind)")
                mail.leaves.map(\.text).joined()
                    .expect(has: "Hello", "Charity 112233", "/o/\(scene.organization)/logo")
            }
        }
    }

    @Test func aGiftsMailIsAThankYouLetterAndItsRefundNamesTheCause() async throws {
        try await CharityScene.runWithRegister { scene in
            try await scene.edit("/v1/events/\(scene.event)", #"{"thankYou": "You keep a family dry."}"#)
            let berta = try await scene.client.user("berta")
            try await scene.refund(200, ofDonation: scene.give(500, as: berta))
            let once = try require(try await scene.mails("donation-receipt", to: "berta").first).firstText
            once.expect(has: "Hello Name of berta,", "You keep a family dry.", "(America/New_York)", lacks: "repeats")
            try require(try await scene.mails("refund", to: "berta").first).firstText.expect(has: "Roofs")

            try await scene.create("/v1/recurring-gifts", scene.cardGift(600, #", "interval": "monthly""#), as: berta)
            let monthly = try require(try await scene.mails("donation-receipt", to: "berta").last).firstText
            monthly.expect(has: "This gift repeats every month.", "/me/recurring")
        }
    }

    @Test func aCharitysSiteSendsEverythingInItsName() async throws {
        try await CharityScene.runWithRegister { scene in
            let setting = "/v1/config/site.organization"
            let version = try require(try await scene.client.send(.get, setting).headers[.eTag])
            let body = #"{"value": "\#(scene.organization)"}"#
            try await requireComparison(
                scene.client.send(.put, setting, [.ifMatch: version], body: body).status,
                ==,
                200
            )
            let berta = try await scene.client.user("berta")
            try await scene.create("/v1/donations", scene.cardGift(500), as: berta)
            for kind in ["welcome", "donation-receipt"] {
                let mail = try require(try await scene.mails(kind, to: "berta").first)
                expectEqual(mail.value("From"), "River Homes <gala@localhost>")
                mail.firstText.expect(has: "Charity 112233", lacks: "Gala")
            }
            try await scene.get("/v1/users/me/donations/statement", as: berta).pdfText
                .expect(has: "America/New_York", lacks: "UTC", "Gala")
        }
    }

    @Test func ownersLearnTheNameOfAMemberWhoHasAccepted() async throws {
        try await CharityScene.run { scene in
            let berta = try await scene.client.user("berta")
            let carl = try await scene.client.user("carl")
            try await scene.put("/members/\(berta.id)", #"{"role": "manager"}"#)
            let mail = try require(try await scene.mails("manager-added", to: "amelie").first).firstText
            mail.expect(has: "Name of amelie made an invited person a manager", "/team", lacks: "berta")
            let event = #"{"name": "Wells", "currency": "USD", "organizationId": "\#(scene.organization)"}"#
            try await scene.create("/v1/events", event, as: berta)
            try await scene.notifications("manager-added", of: scene.owner).joined()
                .expect(has: "Name of amelie made Name of berta a manager")

            try await scene.put("/members/\(carl.id)", #"{"role": "owner"}"#)
            try await expectEqual(scene.client.send(.delete, scene.uri + "/members/\(carl.id)", as: carl).status, 204)
            try await scene.notifications("owner-removed", of: scene.owner).joined()
                .expect(has: "an invited person", lacks: "carl", carl.id)
        }
    }

    @Test func anIssuedReceiptKeepsItsLetterheadOnPaperAndOnItsPage() async throws {
        try await CharityScene.runWithRegister { scene in
            let version = try await scene.setLogo(Self.red)
            let platform = scene.server.platform
            let berta = try await scene.client.user("berta")
            let png = try require(try await platform.services.database.snapshot().logo(version))
            let gift = try await scene.create(
                "/v1/donations",
                scene.cardGift(500, #", "inHonorOf": "Gran""#),
                as: berta
            )
            let original = try await scene.get("/v1/donations/\(gift)/receipt", as: berta)

            try await scene.setLogo(Self.blue)
            try await scene.put("/profile", ##"{"legalName": "Marina", "color": "#123456"}"##)
            try await expectEqual(scene.get("/v1/donations/\(gift)/receipt", as: berta).bytes, original.bytes)
            // What a node without the cached logo reads.
            try await expectEqual(platform.services.database.snapshot().logo(version), png)
            let page = try await scene.browser(berta).open("/me/gifts/\(gift)/receipt")
            expectContains(page.html, "v=\(version.number)")
            for text in [page.text, try original.pdfText] {
                text.expect(has: "River Homes Trust", "1 Quay", "Charity 112233", "R-000001", "In honour of Gran")
            }
        }
    }

    @Test func documentsShareOneDecodedLogo() async throws {
        try await CharityScene.run { scene in
            let platform = scene.server.platform
            var logos: [DocumentLogo] = []
            for picture in [Self.red, Self.red, Self.blue] {
                let id = try await scene.setLogo(picture).organization
                let letterhead = Letterhead(try await platform.services.database.snapshot().identity(of: id))
                logos.append(try require(try await platform.letterheads.printable(letterhead).logo))
            }
            expect(logos[0] === logos[1] && logos[1] !== logos[2])
        }
    }

    @Test func aLogoIsPublicOnlyWithoutCookies() async throws {
        try await CharityScene.run { scene in
            let version = try await scene.setLogo(Self.red)
            let path = "/o/\(scene.organization)/logo"
            let versioned = version.path
            let cases: [(uri: String, headers: HTTPFields, caching: String)] = [
                (versioned, [:], "public, max-age=31536000, immutable"),
                (versioned, [.cookie: "a=b"], "private, max-age=31536000, immutable"),
                // The response sets a cookie with the language.
                (versioned + "&lang=de", [:], "private, max-age=31536000, immutable"),
                (path, [.cookie: "a=b"], "private, no-cache"),
            ]
            for (uri, headers, caching) in cases {
                let logo = try await scene.client.client.executeRequest(
                    uri: uri,
                    method: .get,
                    headers: headers,
                    body: nil
                )
                expectEqual(logo.headers[.cacheControl], caching, "\(uri)")
            }
        }
    }
}

extension CharityScene {
    @discardableResult fileprivate func setLogo(_ base64: String) async throws -> LogoVersion {
        let id = try require(OrganizationID(organization))
        let actor = Actor(user: try require(UserID(owner.id)), roles: .donor)
        let profiles = server.platform.profiles
        try await profiles.setLogo(Data(base64Encoded: base64).map { Array($0) }, of: id, actor)
        return try require(Letterhead(try await profiles.details(of: id).identity).logo)
    }

    /// Returns the address of each kind of document, with a user who may read it. Invoices have their own test.
    fileprivate func useCapabilities(_ berta: TestUser, _ carl: TestUser) async throws -> [(String, TestUser)] {
        let owned = #""organizationId": "\#(organization)""#
        let gift = try await give(500, as: berta)
        try await refund(100, ofDonation: gift)
        let cheque = try await recordCheque(700, mailed: true).gift
        try await put("/members/\(carl.id)", #"{"role": "manager"}"#)
        try await create(uri + "/webhooks", #"{"url": "https://example.org/hook"}"#)

        try await edit("/v1/events/\(event)", #"{"startsAt": "2090-01-02T18:00:00Z"}"#)
        let type = try await create("/v1/events/\(event)/ticket-types", #"{"name": "Guest", "price": 0}"#)
        let order = #"{"eventId": "\#(event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 2}]}"#
        let tickets = try require(try await post("/v1/reservations", order, as: berta).json["tickets"].array)
        let paths = tickets.map { "/v1/tickets/\($0["id"].string ?? "")" }
        try await create(paths[0] + "/transfer", #"{"username": "amelie"}"#, as: berta)

        let board = #"{\#(owned), "name": "Board", "start": "2090-01-02T10:00", "timeZone": "America/New_York"}"#
        let meeting = try await create("/v1/meetings", board)
        let invited = try await post("/v1/meetings/\(meeting)/attendees", #"{"attendees": [{"username": "berta"}]}"#)
        try requireComparison(invited.status, <, 300, "\(invited.text)")
        try await browser(berta).open("/meetings/\(meeting)").text.expect(has: "Organizer River Homes")

        var documents = [
            ("/v1/donations/\(gift)/receipt", berta), (uri + "/offline-gifts/\(cheque)/receipt", owner),
            ("/v1/users/me/statements/\(organization)?year=2025", berta), (paths[1] + "/paper", berta),
        ]
        for report in DefaultReport.allCases {
            let id = try await create("/v1/reports", #"{\#(owned), "report": "\#(report.rawValue)", "format": "pdf"}"#)
            try await runJobs()
            documents.append(("/v1/reports/\(id)/file", owner))
        }
        try await mailStatements()
        return documents
    }
}
