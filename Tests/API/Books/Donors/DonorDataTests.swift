import Domain
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct DonorDataTests {
    enum Caller { case staffPage, staffRoute, donor, admin }

    private static let cases: [(DonorDataScene.Kind, Caller)] = [
        (.account, .staffPage), (.account, .donor), (.account, .admin),
        (.guest, .staffRoute), (.guest, .donor), (.guest, .admin),
        (.imported, .staffPage), (.imported, .staffRoute),
        (.spouse, .staffPage), (.spouse, .donor), (.spouse, .admin),
    ]

    /// The tables of the documents that every page names under what is kept.
    private static let documents: Set = ["receipt-register", "gift-aid-declarations"]

    @Test(arguments: cases)
    func theExportHasTheDonorsPageAndTheErasureKeepsOnlyWhatItSays(
        kind: DonorDataScene.Kind,
        caller: Caller
    )
        async throws
    {
        try await GiftAidScene.run { charity, world in
            let scene = try await DonorDataScene(kind, charity)
            let isStaff = caller == .staffPage || caller == .staffRoute
            if isStaff { try await scene.cheque(600, #""note": "Collected by HILDA QUIXOTE's choir""#) }
            let staff = try await world.browser(world.owner)
            var texts = [DonorDataScene.name, scene.email, "9 Toboso Lane", "Toboso fete", "Thank Hilda", "QUIXOTE 17"]
            if kind != .imported { texts += ["From the Quixotes", "Alonso Quixote", "Hilda again"] }
            let shown = try await staff.open(scene.page)
            for text in texts where text != "9 Toboso Lane" { expectContains(shown.text, text) }

            let (browser, export, erasure) = try await Self.pages(of: caller, scene)
            let uri = world.uri + "/donors/\(scene.donor)"
            let file =
                caller == .staffRoute ? try await world.get(uri + "/export").text : try await browser.open(export).html
            for text in texts + [":44400", "Gift Aid", #""number":"R-"#] { expectContains(file, text) }
            file.expect(lacks: "Sancho", "choir")
            // An address belongs to all who use it, and the pages say so. Only staff can tell its donors apart.
            expectEqual(file.contains("Walter"), kind == .spouse && !isStaff)

            let confirmation = try await browser.open(erasure)
            confirmation.text.expect(has: DonorDataScene.name, "Gift Aid declarations", "postal address")
            expectEqual(confirmation.text.contains("£11"), kind != .imported)
            expectEqual(confirmation.text.contains("Walter Panza"), kind == .spouse)
            expectEqual(confirmation.text.contains("£26"), kind == .spouse && !isStaff)
            expectEqual(confirmation.text.contains("Their account on this site"), kind == .account && isStaff)
            if caller == .staffRoute {
                for _ in 0..<2 { try await expectEqual(world.client.send(.delete, uri, as: world.owner).status, 204) }
            } else {
                let typed = ["sure": "on", "confirm": "on", "password": "password of berta"]
                let done = try await browser.send(confirmation.form(), typed)
                expectEqual(done.status, 200, "\(done.text)")
            }
            try await world.runJobs(after: .seconds(10))

            try await expectEqual(scene.markedViews(), [])
            var kept = Self.documents
            if kind != .imported { kept.insert("issued-receipts") }
            // The account keeps its profile, and the greeting in its own inbox.
            if kind == .account, isStaff { kept.formUnion(["users", "notifications"]) }
            try await scene.expireResponses()
            try expectEqual(scene.tables(containing: DonorDataScene.marks), kept)
            if kind == .imported || !isStaff { try expectEqual(scene.tables(containing: [scene.email]), []) }
            try await world.advance(to: "2026-07-12T12:00:00Z")
            try await world.runJobs(after: .seconds(10), steps: 2)
            let renewals = kind == .spouse && isStaff ? [2_600] : []
            let later = try await world.get(world.uri + "/gifts?from=2026-07-01").json["items"].array
            expectEqual(later?.map { $0["amount"].int }, renewals)
            expectEqual(later?.map { $0["donor"]["name"].string }, renewals.map { _ in "Walter Panza" })
        }
    }

    private static func pages(
        of caller: Caller,
        _ scene: DonorDataScene
    ) async throws -> (browser: Browser, export: String, erasure: String) {
        switch caller {
        case .staffPage, .staffRoute:
            let browser = try await scene.world.browser(scene.world.owner)
            try await browser.open(scene.page).html.expect(has: scene.page + "/export.json", scene.page + "/erase")
            return (browser, scene.page + "/export.json", scene.page + "/erase")
        case .donor where scene.kind == .account:
            return (try await scene.ownBrowser(), "/me/data/export.json", "/me/data/delete")
        case .donor: return (try await scene.ownBrowser(), "/guest/data/export.json", "/guest/data")
        case .admin:
            let browser = try await scene.world.browser("admin", "secret")
            let found = try await browser.send(browser.open("/console/personal-data").form(), ["user": scene.email])
            found.text.expect(has: "Data of \(DonorDataScene.name)")
            return (browser, found.address + "/export.json", found.address)
        }
    }

    @Test(arguments: [DonorDataScene.Kind.account, .guest])
    func staffReachNoAnonymousGiftAndNoOtherOrganization(kind: DonorDataScene.Kind) async throws {
        try await GiftAidScene.run { charity, world in
            let scene = try await DonorDataScene(kind, charity)
            let other = try await world.create("/v1/organizations", #"{"name": "Wells"}"#)
            let well = try await world.create(
                "/v1/events",
                #"{"name": "A well", "currency": "GBP", "organizationId": "\#(other)"}"#
            )
            let split = GiftAidScene.cardGift(300, to: charity.event, #", "message": "Both, from Hilda""#)
                .replacing("}]", with: #"}, {"eventId": "\#(well)", "amount": 913}]"#)
            try await scene.give(300, body: split)
            let browser = try await world.browser(world.owner)
            let before = try await browser.open(scene.page + "/erase").text
            try await scene.give(777, #", "interval": "monthly", "anonymous": true"#)
            try await expectEqual(browser.open(scene.page + "/erase").text, before)
            try await browser.open(scene.page + "/export.json").html.expect(
                has: "Both, from",
                lacks: ":777",
                ":913",
                well
            )

            _ = try await browser.send(browser.open(scene.page + "/erase").form(), ["sure": "on"])
            try await world.get(world.uri + "/gifts").text.expect(lacks: "Hilda")
            try await world.get("/v1/organizations/\(other)/gifts").text.expect(has: DonorDataScene.name, "Both, from")
            try await browser.open("/organizations/\(world.organization)/gifts").text.expect(has: "Erased donor")
            try await world.advance(to: "2026-07-12T12:00:00Z")
            try await world.runJobs(after: .seconds(10), steps: 2)
            try await expectEqual(scene.amounts(since: "2026-07-01"), [777])
        }
    }

    @Test(arguments: [DonorDataScene.Kind.account, .spouse])
    func anErasureChangesNoClaimOrClosedMonthAndANewGiftListsTheDonorAgain(kind: DonorDataScene.Kind) async throws {
        try await GiftAidScene.run { charity, world in
            let scene = try await DonorDataScene(kind, charity)
            try await charity.claim()
            try await charity.post("/closed-months", #"{"month": "2026-05"}"#)
            let books = world.uri + "/books.csv?from=2026-05-01&to=2026-05-31"
            let closed = try await world.get(books).text
            let receipts = try await world.get(world.uri + "/receipts.csv").text
            _ = try await world.client.send(.delete, world.uri + "/donors/\(scene.donor)", as: world.owner)
            try await world.runJobs(after: .seconds(10))
            expectContains(closed, "QUIXOTE 17")
            try await expectEqual(world.get(books).text, closed)
            try await expectEqual(world.get(world.uri + "/receipts.csv").text, receipts)
            try await expectEqual(charity.pending(), [])

            try await scene.give(900)
            try await expectEqual(scene.donors("quixote").map { $0["donor"]["id"].string }, [scene.user])
            try await world.get(world.uri + "/donors/\(scene.user)/export").text
                .expect(has: ":900", ":1200", lacks: "Toboso fete", "From the Quixotes", "Walter")
        }
    }

    @Test func anErasureGivesNothingBackToAnAddressThatStaffHadCorrected() async throws {
        try await GiftAidScene.run { charity, world in
            let scene = try await DonorDataScene(.guest, charity)
            let formerMailbox = try await scene.ownBrowser()
            let uri = world.uri + "/donors/\(scene.donor)"
            _ = try await world.client.send(.patch, uri, as: world.owner, body: #"{"email": "new@example.org"}"#)
            try await world.browser(world.owner).open(scene.page + "/erase").text.expect(has: "told by email")
            try await world.runJobs()
            let sent = world.sentMails.count
            try await expectEqual(world.client.send(.delete, uri, as: world.owner).status, 204)
            try await world.runJobs(after: .seconds(10))
            expectEqual(world.sentMails(after: sent).map(\.recipient), ["new@example.org"])
            for mail in world.sentMails(after: sent) {
                expectEqual(mail.content.value("Gala-Notice"), "recurring-gift-ended")
                mail.content.leaves.map(\.text).joined().expect(lacks: "/guest", "/me/")
            }
            func expectNothingOfTheEarlierGifts() async throws {
                try await formerMailbox.open("/guest/data/export.json").text
                    .expect(has: "donorRecords", lacks: ":1200", ":44400", "new@example.org", "Toboso")
                try await formerMailbox.open("/me/gifts").text.expect(lacks: "£12")
            }
            try await expectNothingOfTheEarlierGifts()
            try await formerMailbox.open("/guest/data").text.expect(has: "has corrected this email address")
            try await scene.give(100)
            try await world.runJobs(after: .seconds(10))
            expectContains(world.sentMails(after: sent).map(\.recipient), scene.email)
            try await expectNothingOfTheEarlierGifts()

            // A gift that was made after the erasure has the address that came with it.
            try await scene.give(700, #", "interval": "monthly""#)
            try await world.runJobs(after: .seconds(10))
            let later = world.sentMails.count
            let listedAgain = world.uri + "/donors/\(scene.user)"
            try await expectEqual(world.client.send(.delete, listedAgain, as: world.owner).status, 204)
            try await world.runJobs(after: .seconds(10))
            expectEqual(world.sentMails(after: later).map(\.recipient), [scene.email])
            try await scene.expireResponses()
            try expectEqual(scene.tables(containing: ["new@example.org"]), [])
        }
    }

    @Test func anUnconfirmedAccountNeitherExportsNorErasesTheContactThatItWasMergedWith() async throws {
        try await GiftAidScene.run { charity, world in
            let scene = try await DonorDataScene(.imported, charity)
            let user = try await world.client.user("mallory")
            let profile = #"{"name": "\#(DonorDataScene.name)", "email": "\#(scene.email)"}"#
            _ = try await world.client.patchCurrent("/v1/users/me", profile, as: user)
            try await charity.give(100, as: user)
            try await expectEqual(world.get(world.uri + "/donors/\(user.id)/profile").json["records"].array?.count, 2)
            try await world.get("/v1/users/me/export", as: user).text.expect(has: ":100", lacks: "Toboso", ":44400")
            try await charity.erase(user)
            try await world.get(world.uri + "/donors/\(scene.donor)/export").text.expect(has: "Thank Hilda")
        }
    }

    @Test func anErasureChangesNothingDuringAnUpgradeOrAnUnfinishedPayment() async throws {
        try await GiftAidScene.run { charity, world in
            let scene = try await DonorDataScene(.guest, charity)
            let uri = world.uri + "/donors/\(scene.donor)"
            world.server.backend.level = .oldest
            try await expectEqual(world.client.send(.delete, uri, as: world.owner).code, "upgrade-not-finished")
            world.server.backend.level = .newest
            let waiting = GiftAidScene.cardGift(400, to: charity.event).replacing("tok_ok", with: "tok_late")
            try await scene.give(400, body: waiting)
            try await expectEqual(world.client.send(.delete, uri, as: world.owner).code, "open-payment")
            try await world.get(uri + "/export").text.expect(has: "Thank Hilda", "From the Quixotes", "active")
        }
    }

    @Test func importingTheSameFileAgainDoesNotRestoreAnErasedDonor() async throws {
        try await GiftAidScene.run { charity, world in
            let scene = try await DonorDataScene(.imported, charity)
            _ = try await world.client.send(.delete, world.uri + "/donors/\(scene.donor)", as: world.owner)
            try await scene.importHilda()
            try await expectEqual(scene.markedViews(), [])
        }
    }

    @Test func aDonorWhoWasMergedAfterThePageWasShownIsNotErased() async throws {
        try await GiftAidScene.run { charity, world in
            let scene = try await DonorDataScene(.imported, charity)
            let browser = try await world.browser(world.owner)
            let form = try await browser.open(scene.page + "/erase").form()
            let sancho = try require(try await scene.donors("sancho").first?["donor"]["id"].string)
            try await charity.regroup("merge", scene.donor, sancho)
            try await browser.send(form, ["sure": "on"]).text.expect(has: "has just been merged", "Sancho Panza")
            try await expectEqual(scene.donors("quixote").count, 1)
        }
    }
}
