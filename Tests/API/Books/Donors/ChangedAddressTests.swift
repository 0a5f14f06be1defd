import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCore

/// Vera gives monthly as a guest, and then her address changes.
@Suite struct ChangedAddressTests {
    static let old = GuestScene.address
    static let new = "vera@example.com"
    private static let monthly = #", "interval": "monthly""#

    /// Returns the id of a new monthly gift.
    private static func giveMonthly(
        _ scene: GuestScene,
        to event: String? = nil,
        as name: String = "Vera Verity",
        _ more: String = ""
    ) async throws -> String {
        let body = scene.gift(more: monthly + more).replacing(scene.event, with: event ?? scene.event)
        return try await scene.make("/v1/recurring-gifts", body, scene.visit(name))
    }

    static func donor(_ scene: GuestScene, named name: String = "Vera Verity") async throws -> String {
        try await scene.runJobs()
        let donors = "/v1/organizations/\(scene.organizer.id)/donors"
        let items = try await scene.send(.get, donors, scene.organizer.accessToken).json["items"].array ?? []
        return donors + "/" + (try require(items.first { $0["donor"]["name"].string == name }?["donor"]["id"].string))
    }

    static func correct(_ scene: GuestScene, to address: String) async throws {
        try await scene.patch(donor(scene), #"{"email": "\#(address)"}"#, scene.organizer.accessToken)
    }

    /// Lets a month pass, and returns the receipts that the old and the new address get in it.
    static func renew(_ scene: GuestScene) async throws -> (old: [String], new: [String]) {
        func receipts(_ address: String) async throws -> [String] {
            try await scene.mails(to: address).filter { $0.contains("Gala-Notice: donation-receipt") }
        }
        let before = try await (old: receipts(old).count, new: receipts(new).count)
        try await scene.runJobs(after: .days(32))
        return try await (Array(receipts(old).dropFirst(before.old)), Array(receipts(new).dropFirst(before.new)))
    }

    static func signUp(_ name: String, _ scene: GuestScene) async throws -> TestUser {
        let user = try await scene.client.signedUp(name, email: old)
        try await confirm(old, of: user, scene)
        return user
    }

    private static func confirm(_ address: String, of user: TestUser, _ scene: GuestScene) async throws {
        try await scene.runJobs(after: .seconds(1))
        try await scene.server.users.accounts.confirm(FoldedAddress(address), of: require(UserID(user.id)))
    }

    private static func move(_ user: TestUser, to address: String, _ scene: GuestScene) async throws {
        try await scene.patch("/v1/users/me", #"{"email": "\#(address)"}"#, user.accessToken)
        try await confirm(address, of: user, scene)
    }

    private static func gifts(_ token: String, _ scene: GuestScene) async throws -> Set<String> {
        let items = try await scene.send(.get, "/v1/users/me/recurring-gifts", token).json["items"].array
        return Set(try require(items).compactMap { $0["id"].string })
    }

    // MARK: The donor changes it

    @Test func emailsFollowTheAccountAndTheOldLinksEnd() async throws {
        try await GuestScene.run { scene in
            let gift = try await Self.giveMonthly(scene)
            let link = try require(try await scene.links("/guest/open").first)
            let passes = [try await scene.token(of: link), try await scene.token(of: scene.signInLink())]
            let unusedLink = try await scene.signInLink()
            let vera = try await Self.signUp("vera", scene)
            try await Self.move(vera, to: Self.new, scene)

            for ended in [link, unusedLink] { try await expectEqual(scene.open(ended).status, 410) }
            for pass in passes {
                try await expectEqual(scene.send(.delete, "/v1/recurring-gifts/" + gift, pass).status, 401)
            }
            try await expectEqual(scene.send(.get, "/v1/recurring-gifts/" + gift, vera.accessToken).status, 200)
            let receipts = try await Self.renew(scene)
            expectEqual([receipts.old.count, receipts.new.count], [0, 1])
            for receipt in receipts.new {
                receipt.expect(has: "/me/gifts/")
                receipt.expect(lacks: "token=")
            }
        }
    }

    @Test func anAccountIsWarnedBeforeItTakesAnAddressAndTheOtherIsTold() async throws {
        try await GuestScene.run { scene in
            let vera = try await Self.signUp("vera", scene)
            let victor = try await scene.client.signedUp("victor", email: Self.old)
            let mail = try require(try await scene.mails().last { $0.contains("victor") })
            let link = try require(mail.firstMatch(of: #/\/confirm-email\?token=[\w-]+/#))
            let browser = try await scene.browser(victor)
            let page = try await browser.open(String(link.0))
            page.text.expect(has: "Another account has confirmed this address")
            try await browser.send(page.form("/confirm-email"), [:]).text.expect(has: "Your address is confirmed")
            try await expectEqual(scene.mails().count { $0.contains("Gala-Notice: address-taken") }, 1)
            try await scene.send(.get, "/v1/notifications", vera.accessToken).text.expect(has: "address-taken")
        }
    }

    // MARK: Staff correct it

    @Test func aCorrectionMovesOnlyThatCharitysNamedGiftsOfThatDonor() async throws {
        try await GuestScene.run { scene in
            let other = try await scene.client.user("otto")
            let cause = try await scene.make("/v1/events", #"{"name": "A roof", "currency": "USD"}"#, other.accessToken)
            let gift = try await Self.giveMonthly(scene)
            let link = try require(try await scene.links("/guest/open").first)
            let pass = try await scene.token(of: link)
            let untouched = [
                try await Self.giveMonthly(scene, to: cause),
                try await Self.giveMonthly(scene, #", "anonymous": true"#),
                try await Self.giveMonthly(scene, as: "Victor Verity"),
            ]
            try await Self.correct(scene, to: Self.new)

            var statuses: [Int] = []
            for link in try await scene.links("/guest/open") { statuses.append(try await scene.open(link).status) }
            expectEqual(statuses, [410, 201, 201, 201])
            let signedIn = try await scene.token(of: scene.signInLink())
            for token in [pass, signedIn] {
                try await expectEqual(scene.send(.delete, "/v1/recurring-gifts/" + gift, token).status, 404)
            }
            try await expectEqual(Self.gifts(signedIn, scene), Set(untouched))
            try await expectEqual(scene.send(.get, "/v1/users/me/donations", signedIn).json["items"].array?.count, 3)
            let statements = try await scene.send(.get, "/v1/users/me/statements", signedIn).json["items"].array
            expectEqual(statements?.compactMap { $0["count"].int }.reduce(0, +), 3)

            let receipts = try await Self.renew(scene)
            expectEqual([receipts.old.count, receipts.new.count], [3, 1])
            for receipt in receipts.new { receipt.expect(lacks: "token=", "/guest") }
            try await expectEqual(scene.mails(to: Self.new).count, 1)
        }
    }

    @Test func aCorrectionOfAMergedContactAppliesAndCanBeUndone() async throws {
        try await GuestScene.run { scene in
            let cheque = """
                {"eventId": "\(scene.event)", "amount": 500, "date": "2020-05-01", "method": "cheque", \
                "donor": {"name": "Vera Verity", "email": "\(Self.old)"}}
                """
            _ = try await scene.make(
                "/v1/organizations/\(scene.organizer.id)/offline-gifts",
                cheque,
                scene.organizer.accessToken
            )
            _ = try await Self.giveMonthly(scene)
            let link = try require(try await scene.links("/guest/open").first)
            for (address, status) in [(Self.new, 410), (Self.old, 201)] {
                try await Self.correct(scene, to: address)
                try await expectEqual(scene.open(link).status, status)
            }
        }
    }

    @Test(arguments: [false, true])
    func theWaitingEmailAboutAStoppedGiftFollowsACorrectionAndOutlastsAnErasure(isErased: Bool) async throws {
        try await GuestScene.run { scene in
            let staff = scene.organizer.accessToken
            _ = try await Self.giveMonthly(scene)
            let donor = try await Self.donor(scene)
            try await Self.correct(scene, to: isErased ? Self.new : "typo@example.org")
            let gifts = "/v1/organizations/\(scene.organizer.id)/recurring-gifts"
            let gift = try require(
                try await scene.send(.get, gifts, staff).json["items"].array?.first?["transactionId"].string
            )
            let sent = scene.outside.accepted.withLockedValue { $0.count }
            try await expectEqual(scene.send(.delete, gifts + "/" + gift, staff).status, 204)
            if isErased {
                try await expectEqual(scene.send(.delete, donor, staff).status, 204)
            } else {
                try await scene.patch(donor, #"{"email": "\#(Self.new)"}"#, staff)
            }
            try await scene.runJobs()
            expectEqual(scene.outside.accepted.withLockedValue { $0.dropFirst(sent).map(\.recipient) }, [Self.new])
        }
    }

    /// Who holds the replaced address after the correction.
    enum Holder: CaseIterable { case guest, account, accountThatHasMoved }

    @Test(arguments: Holder.allCases)
    func theReplacedAddressExportsAndErasesOnlyTheOtherGifts(holder: Holder) async throws {
        try await GuestScene.run { scene in
            let other = try await scene.client.user("otto")
            let cause = try await scene.make("/v1/events", #"{"name": "A roof", "currency": "USD"}"#, other.accessToken)
            let corrected = try await Self.giveMonthly(scene, #", "message": "For the well""#)
            let untouched = [
                try await Self.giveMonthly(scene, to: cause, as: "Vera Roofer", #", "message": "For the roof""#),
                try await Self.giveMonthly(scene, as: "Vera Unseen", #", "anonymous": true"#),
            ]
            let donor = try await Self.donor(scene)
            try await Self.correct(scene, to: Self.new)

            var token = try await scene.token(of: scene.signInLink())
            var own = "/v1/guests/me"
            var password: String?
            if holder != .guest {
                let account = try await Self.signUp("mallory", scene)
                if holder == .accountThatHasMoved { try await Self.move(account, to: "mallory@example.org", scene) }
                token = account.accessToken
                own = "/v1/users/me"
                password = #"{"password": "password of mallory"}"#
            }
            try await expectEqual(Self.gifts(token, scene), Set(untouched))
            try await expectEqual(scene.send(.get, "/v1/users/me/donations", token).json["items"].array?.count, 2)
            try await expectEqual(scene.send(.delete, "/v1/recurring-gifts/" + corrected, token).status, 404)
            let export = try await scene.send(.get, own + "/export", token).text
            export.expect(has: untouched[0], untouched[1], "For the roof", "Vera Roofer", "Vera Unseen")
            export.expect(lacks: corrected, "For the well", "Vera Verity", Self.new)

            try await requireComparison(scene.send(.delete, own, token, password).status, <, 300)
            try await scene.runJobs(after: .minutes(11))
            try await expectEqual(scene.send(.get, "/v1/users/me/recurring-gifts", token).status, 401)
            try await expectEqual(scene.tables(containing: "For the roof"), [])
            try await scene.send(.get, "/v1/organizations/\(other.id)/donors", other.accessToken).text
                .expect(lacks: "Roofer", Self.old)
            try await scene.send(.get, donor + "/export", scene.organizer.accessToken).text
                .expect(has: "Vera Verity", Self.new, "For the well")
            let before = scene.world.charges(at: scene.now).count
            let receipts = try await Self.renew(scene)
            expectEqual(
                [receipts.old.count, receipts.new.count, scene.world.charges(at: scene.now).count - before],
                [0, 1, 1]
            )
        }
    }

    @Test func anAccountThatConfirmsBothAddressesGainsTheCorrectedGifts() async throws {
        try await GuestScene.run { scene in
            let gift = try await Self.giveMonthly(scene)
            try await Self.correct(scene, to: Self.new)
            let vera = try await Self.signUp("vera", scene)
            try await scene.patch("/v1/users/me", #"{"email": "\#(Self.new)"}"#, vera.accessToken)
            try await expectEqual(Self.gifts(vera.accessToken, scene), [])
            try await Self.confirm(Self.new, of: vera, scene)
            try await expectEqual(Self.gifts(vera.accessToken, scene), [gift])
        }
    }

    @Test func emailsAboutEarlierOrdersFollowACorrection() async throws {
        try await GuestScene.run { scene in
            _ = try await Self.giveMonthly(scene)
            let order = try await scene.buySeat(scene.visit(), from: GuestScene.card)
            let link = try await scene.link(to: String(order.dropFirst("/v1/reservations/".count)))
            try await Self.correct(scene, to: Self.new)
            try await expectEqual(scene.open(link).status, 201)
            try await scene.runJobs(after: .seconds(1))
            var sent = try await scene.mails().count
            try await scene.buySeat(scene.visit(), from: GuestScene.card)
            try await expectEqual(scene.mails().dropFirst(sent).map { $0.contains("token=") }, [true])

            sent = try await scene.mails().count
            let refund = try await scene.send(.post, order + "/refunds", scene.organizer.accessToken, "{}")
            try requireComparison(refund.status, <, 300, "\(refund.text)")
            try await expectEqual(scene.mails().count, sent)
            let redirected = try await scene.mails(to: Self.new)
            expect(!redirected.isEmpty)
            for mail in redirected { mail.expect(lacks: "token=") }
        }
    }

    @Test func aCorrectionTakesNothingFromAnAccountAndEndsWhenTheDonorProvesAnAddress() async throws {
        try await GuestScene.run { scene in
            let gift = try await Self.giveMonthly(scene)
            let vera = try await Self.signUp("vera", scene)
            try await Self.correct(scene, to: "typo@example.org")
            try await expectEqual(scene.send(.get, "/v1/recurring-gifts/" + gift, vera.accessToken).status, 200)
            try await expectEqual(scene.send(.get, "/v1/users/me", vera.accessToken).json["email"].string, Self.old)
            try await Self.move(vera, to: Self.new, scene)
            let donor = try await scene.send(.get, Self.donor(scene), scene.organizer.accessToken)
            donor.text.expect(has: Self.new)
            try await expectEqual(Self.renew(scene).new.count, 1)
            try await expectEqual(scene.mails(to: "typo@example.org").count, 0)
        }
    }

    @Test func aGiftUnderThePlaceholderNameDoesNotReopenErasedGifts() async throws {
        try await GuestScene.run { scene in
            _ = try await Self.giveMonthly(scene)
            let link = try require(try await scene.links("/guest/open").first)
            try await Self.correct(scene, to: Self.new)
            try await expectEqual(scene.send(.delete, Self.donor(scene), scene.organizer.accessToken).status, 204)
            try await scene.runJobs(after: .seconds(1))
            let own = try await Self.giveMonthly(scene, as: "Guest")
            try await scene.runJobs()
            try await expectEqual(scene.open(link).status, 410)
            try await expectEqual(Self.gifts(scene.token(of: scene.signInLink()), scene), [own])
        }
    }

    @Test func aGiftFromTheReplacedAddressChangesNeitherTheHomeAddressNorGiftAid() async throws {
        try await GiftAidScene.run { charity, world in
            let scene = try await DonorDataScene(.guest, charity)
            let uri = world.uri + "/donors/\(scene.donor)"
            _ = try await world.client.send(.patch, uri, as: world.owner, body: #"{"email": "\#(Self.new)"}"#)
            try await world.runJobs(after: .seconds(1))

            let mark = GuestMark(visit: 7, name: DonorDataScene.name, isConfirmed: true)
            let signedIn = GuestPass(try require(UserID(scene.user)), .visit, mark, from: charity.services.now)
            let token = world.server.tokens.guests.token(for: signedIn)
            let headers: HTTPFields = [.authorization: "Bearer " + token, .idempotencyKey: "gift"]
            let declaration = charity.declaring("all", "Mallory").replacing("2 Hill", with: "3 Moor")
            let gift = GiftAidScene.cardGift(100, to: charity.event, declaration)
            try await expectEqual(world.client.send(.post, "/v1/donations", headers, body: gift).status, 201)
            try await world.runJobs(after: .seconds(1))

            try await world.get(uri + "/profile").text.expect(has: "2 Hill", lacks: "3 Moor")
            let newest = try require(
                try await world.get(world.uri + "/gift-aid/declarations").json["items"].array?.first
            )
            expectEqual(newest["details"]["firstName"].string, "Mallory")
            expectEqual(newest["from"].string, nil)
        }
    }

    @Test func anAccountWithTheReplacedAddressGainsNoMergedContact() async throws {
        try await GuestScene.run { scene in
            let staff = scene.organizer.accessToken
            _ = try await Self.giveMonthly(scene)
            let donor = try await Self.donor(scene)
            let cheque = """
                {"eventId": "\(scene.event)", "amount": 500, "date": "2020-05-01", "method": "cheque", \
                "donor": {"name": "V. Verity", "email": "\(Self.old)", "address": "9 Toboso Lane"}}
                """
            _ = try await scene.make("/v1/organizations/\(scene.organizer.id)/offline-gifts", cheque, staff)
            let contact = try require(try await Self.donor(scene, named: "V. Verity").split(separator: "/").last)
            try await expectEqual(
                scene.send(.post, donor + "/merge", staff, #"{"donorId": "\#(contact)"}"#).status,
                200
            )
            try await Self.correct(scene, to: Self.new)

            let token = try await Self.signUp("mallory", scene).accessToken
            try await scene.patch("/v1/users/me", #"{"name": "V. Verity"}"#, token)
            _ = try await scene.make("/v1/donations", scene.gift(), token)
            try await scene.runJobs()
            try await expectEqual(scene.send(.get, donor + "/profile", staff).json["records"].array?.count, 3)
            try await scene.send(.get, "/v1/users/me/export", token).text.expect(has: "donorRecords", lacks: "Toboso")
            _ = try await scene.send(.delete, "/v1/users/me", token, #"{"password": "password of mallory"}"#)
            try await scene.runJobs(after: .minutes(11))
            try await scene.send(.get, donor + "/export", staff).text.expect(has: "Toboso")
        }
    }

    @Test func anAccountThatRestoresTheReplacedAddressGainsNoCorrectedGift() async throws {
        try await GuestScene.run { scene in
            let mallory = try await Self.signUp("mallory", scene)
            try await Self.move(mallory, to: "mallory@example.org", scene)
            _ = try await Self.giveMonthly(scene)
            try await Self.correct(scene, to: Self.new)
            let mail = try require(try await scene.mails().last { $0.contains("Gala-Notice: email-changed") })
            let link = try require(mail.firstMatch(of: #/\/restore-email\?token=[\w-]+/#))
            let browser = try await scene.browser(mallory)
            try await browser.send(browser.open(String(link.0)).form("/restore-email")).text.expect(has: "is restored")
            try await scene.runJobs(after: .seconds(2))
            try await scene.browser(mallory).open("/me/gifts").text.expect(has: "Your gifts", lacks: "A well")
        }
    }

    @Test func theExportHasNoStatementOfThatCharityAndNoErrorWithTheNewAddress() async throws {
        try await GuestScene.run { scene in
            let staff = scene.organizer.accessToken
            _ = try await scene.make("/v1/donations", scene.gift(), scene.visit())
            let order = try await scene.buySeat(scene.visit(), from: GuestScene.card)

            // Only an approved organization can email statements.
            let id = try await scene.make("/v1/organizations", #"{"name": "River Homes"}"#, staff)
            let charity = "/v1/organizations/" + id
            try await requireComparison(scene.client.send(.post, charity + "/approve").status, <, 300)
            let roofs = #"{"name": "Roofs", "currency": "USD", "organizationId": "\#(id)"}"#
            let cause = try await scene.make("/v1/events", roofs, staff)
            _ = try await scene.make(
                "/v1/donations",
                scene.gift(4_321).replacing(scene.event, with: cause),
                scene.visit()
            )
            try await scene.runJobs()
            let year = #"{"year": \#(scene.server.backend.estimatedNow.instant.description.prefix(4))}"#
            try await requireComparison(scene.send(.post, charity + "/statement-mailings", staff, year).status, ==, 202)
            for _ in 0..<2 { try await scene.runJobs(after: .seconds(2)) }
            let token = try await scene.token(of: scene.signInLink())
            try await scene.send(.get, "/v1/guests/me/export", token).text.expect(has: "yearly-statement")

            let donor = try await Self.donor(scene)
            for record in [donor, donor.replacing(scene.organizer.id, with: id)] {
                try await scene.patch(record, #"{"email": "\#(Self.new)"}"#, staff)
            }
            scene.outside.mailResult.withLockedValue { $0 = .refusedForGood(reason: "550 <\(Self.new)> is full") }
            _ = try await scene.make(order + "/refunds", "{}", staff)
            try await scene.runJobs()
            try await scene.send(.get, "/v1/guests/me/export", token).text
                .expect(has: "tickets-refunded", lacks: "yearly-statement", "43.21", Self.new)
        }
    }

    // MARK: After a partial erasure

    /// Corrects the address, lets its holder erase their data, and returns the id of the guest user, who stays.
    @discardableResult private static func erasePartially(_ scene: GuestScene, token: String) async throws -> String {
        let guest = try await scene.send(.get, "/v1/guests/me/export", token).json["userId"].string
        try await correct(scene, to: new)
        try await requireComparison(scene.send(.delete, "/v1/guests/me", token).status, <, 300)
        return try require(guest)
    }

    @Test func aWaitingReceiptReachesTheNewAddressAndAnOwedRefundNamesItsPayment() async throws {
        try await GuestScene.run { scene in
            let card = #"{"type": "card", "token": "tok_refund_fails"}"#
            let first = try await scene.make("/v1/donations", scene.gift(4_000, card), scene.visit())
            let token = try await scene.token(of: scene.signInLink())
            scene.outside.mailResult.withLockedValue { $0 = .refusedForNow(reason: "451 Try again later") }
            _ = try await scene.make("/v1/donations", scene.gift(), scene.visit())
            try await Self.erasePartially(scene, token: token)
            scene.outside.mailResult.withLockedValue { $0 = .done }
            try await scene.runJobs(after: .minutes(11))
            try await expectEqual(scene.mails(to: Self.new).count { $0.contains("Gala-Notice: donation-receipt") }, 1)

            try await scene.refund(scene.donation(first))
            let owed = try await scene.client.send(.get, "/v1/guest-liabilities").json["items"].array?.first
            try require(owed?["note"].string).expect(has: "pi_")
        }
    }

    @Test func anAdminsErasureReplacesAPartialOne() async throws {
        try await GuestScene.run { scene in
            _ = try await Self.giveMonthly(scene, #", "message": "For the well""#)
            let guest = try await Self.erasePartially(scene, token: scene.token(of: scene.signInLink()))
            try await requireComparison(scene.client.send(.delete, "/v1/users/" + guest).status, <, 300)
            try await scene.runJobs(after: .minutes(11))
            for text in ["For the well", Self.old, Self.new] {
                try await expectEqual(scene.tables(containing: text), [])
            }
            let snapshot = try await scene.server.platform.services.database.snapshot()
            try await expectEqual(snapshot.get(Erasure.partialKey(of: require(UserID(guest))).bytes), nil)
        }
    }

    @Test func aBlockOutlastsAPartialErasure() async throws {
        try await GuestScene.run { scene in
            _ = try await Self.giveMonthly(scene)
            let guest = try require(try await Self.donor(scene).split(separator: "/").last)
            try await Self.correct(scene, to: Self.new)
            let token = try await Self.signUp("mallory", scene).accessToken
            try await requireComparison(scene.client.send(.post, "/v1/users/\(guest)/block").status, <, 300)
            let erased = try await scene.send(.delete, "/v1/users/me", token, #"{"password": "password of mallory"}"#)
            try requireComparison(erased.status, <, 300)
            try await expectEqual(Self.renew(scene).new, [])
        }
    }

    // MARK: Bounces

    @Test func aSignInLinkReachesABouncedGuestAndClearsTheMark() async throws {
        try await GuestScene.run { scene in
            _ = try await Self.giveMonthly(scene)
            let mail = try require(try await scene.mails().first)
            let report = [
                "Content-Type: multipart/report; boundary=report", "", "--report",
                "Content-Type: message/delivery-status", "", "Action: failed", "Status: 5.1.1", "", "--report",
                "Content-Type: message/rfc822", "", mail, "--report--",
            ]
            let platform = scene.server.platform
            let bounces = platform.notifications.bounces
            expect(try await bounces.take(mail: Array(report.joined(separator: "\r\n").utf8)))
            let link = try await scene.signInLink()
            expect(try await bounces.isBlocked(Self.old, in: platform.services.database.snapshot()))
            _ = try await scene.token(of: link)
            expect(try await !bounces.isBlocked(Self.old, in: platform.services.database.snapshot()))
        }
    }
}
