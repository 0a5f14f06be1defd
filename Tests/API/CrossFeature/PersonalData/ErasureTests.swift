import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct ErasureTests {
    // MARK: Nothing remains

    @Test func afterAnErasureOnlyIssuedReceiptsAndPaidPayoutsNameTheUser() async throws {
        try await PersonalDataScene.run { scene in
            let history = try await scene.useEveryFeature()
            let gifts = "/v1/events/\(scene.event)/donations"
            let before = try await scene.client.send(.get, gifts, as: scene.organizer).json["items"].array ?? []
            // Jobs, the user and their index, ledger entries, requests, events, donations, payouts, refunds,
            // notifications, preferences, devices, deliveries, webhooks, reservations and recurring donations.
            let expected: Set<UInt8> = [
                0x04, 0x10, 0x11, 0x21, 0x28, 0x2A, 0x2E, 0x33, 0x3B, 0x40, 0x41, 0x43, 0x44, 0x47, 0x63, 0x78,
            ]
            expectEqual(expected.subtracting(scene.markedTables), [])
            try await expectComparison(Self.markedPages(scene).count, >, 2)

            let answer = try await scene.deleteAccount()
            try requireComparison(answer.status, ==, 204, "\(answer.text)")

            expectEqual(scene.markedTables, [PersonalDataScene.receiptsTable, PersonalDataScene.payoutsTable])
            try await scene.server.verify()
            let marked = try await Self.markedResponses(scene, history) + Self.markedPages(scene)
            let retained = #/payouts|^/organizations/\d+/(receipts|gifts/\d+/receipt)/#
            let unexpected = marked.filter { !$0.prefix { $0 != ":" }.contains(retained) }
            expectEqual(unexpected, [])

            let after = try await scene.client.send(.get, gifts, as: scene.organizer).json["items"].array ?? []
            expectEqual(after.map { $0["createdAt"] }, before.map { $0["createdAt"] })
            expectEqual(after.map { $0["amount"] }, before.map { $0["amount"] })
            let own = try await scene.client.send(.get, "/v1/events/\(history.ownEvent)")
            expectEqual(own.json["status"].string, "closed")
            try await expectEqual(scene.ids(in: "/v1/events/\(scene.event)/waitlist", as: scene.organizer), [])

            let charges = scene.count(in: .payments)
            try await scene.runJobs(after: .seconds(40 * 86_400))
            expectEqual(scene.count(in: .payments), charges)
            try await expectEqual(Self.status(scene), "finished")
            expectEqual(scene.markedTables, [PersonalDataScene.receiptsTable, PersonalDataScene.payoutsTable])
            try await expectEqual(scene.client.send(.get, "/v1/jobs?status=dead").json["items"].array, [])
            try await scene.server.verify()
        }
    }

    private static func status(_ scene: PersonalDataScene) async throws -> String? {
        try await scene.client.send(.get, "/v1/users/\(scene.zelda.id)/erasure").json["status"].string
    }

    /// Reads every route with every known id, as an admin, the organizer and the friend.
    private static func markedResponses(
        _ scene: PersonalDataScene,
        _ history: PersonalDataScene.History
    ) async throws -> [String] {
        var marked: [String] = []
        for (method, path) in scene.server.service.routes where method == .get && path.hasPrefix("/v1/") {
            if ["/feed", "/receipt", "/receipts", "/receipts.csv", "/paper", "/statement", "**"].contains(
                where: path.hasSuffix
            ) {
                continue
            }
            var uris = [""]
            let segments = path.split(separator: "/").map(String.init)
            for (previous, segment) in zip([""] + segments, segments) {
                let values = "{:".contains(segment.prefix(1)) ? history.ids[previous] ?? [] : [segment]
                uris = uris.flatMap { uri in values.map { "\(uri)/\($0)" } }
            }
            for uri in uris where scene.client.contract?.operation(.get, uri) != nil {
                for authorization in [nil, scene.organizer.authorization, history.friend.authorization] {
                    var headers = HTTPFields()
                    headers[.authorization] = authorization
                    let answer = try await scene.client.send(.get, uri, headers)
                    expectComparison(answer.status, !=, 500, "\(uri)")
                    if !PersonalDataScene.marks(in: answer.text).isEmpty {
                        marked.append("\(uri): \(answer.text.prefix(300))")
                    }
                }
            }
        }
        return marked
    }

    /// Follows every link, as an admin, the organizer and the friend.
    private static func markedPages(_ scene: PersonalDataScene) async throws -> [String] {
        var marked: [String] = []
        for (username, password) in [("admin", "secret"), ("amelie", nil), ("berta", nil)] {
            let browser = try await scene.browser(username, password: password)
            var pending = username == "admin" ? ["/console"] : ["/", "/me", "/organize"]
            var seen = Set(pending)
            while let address = pending.popLast() {
                let page = try await browser.open(address)
                expectComparison(page.status, !=, 404, "\(address) for \(username)")
                expectComparison(page.status, <, 500, "\(address) for \(username)")
                if !PersonalDataScene.marks(in: page.html).isEmpty { marked.append(address) }
                for link in page.html.split(separator: "<a ").dropFirst() {
                    guard let start = link.firstRange(of: "href=\"")?.upperBound else { continue }
                    let target = String(link[start...].prefix { !"\"#".contains($0) })
                    guard target.hasPrefix("/"), target != "/docs", !target.hasSuffix(".pdf") else { continue }
                    let path = String(target.prefix { $0 != "?" })
                    if seen.insert(path).inserted { pending.append(Browser.unescaped(target)) }
                }
            }
        }
        return marked
    }

    @Test func theUserCannotReturnAndTheNameIsFreeAgain() async throws {
        try await PersonalDataScene.run { scene in
            let client = scene.client
            try await expectEqual(scene.deleteAccount(password: "another").code, "wrong-password")
            try await expectEqual(scene.deleteAccount().status, 204)

            try await expectEqual(client.send(.get, "/v1/users/me", as: scene.zelda).status, 401)
            try await expectEqual(client.refresh(scene.zelda.refreshToken).status, 401)
            try await expectEqual(client.login(PersonalDataScene.username, PersonalDataScene.password).status, 401)
            try await expectEqual(client.send(.get, "/v1/users/\(scene.zelda.id)").status, 404)
            expectEqual(scene.markedTables, [])

            let successor = try await client.user(PersonalDataScene.username)
            try await expectEqual(client.send(.delete, "/v1/users/\(scene.zelda.id)").status, 204)
            try await scene.runJobs(after: .seconds(700))
            try await expectEqual(client.send(.get, "/v1/users/me", as: successor).status, 200)
            try await expectEqual(client.send(.delete, "/v1/users/5").status, 404)
        }
    }

    // MARK: Refusals

    @Test func aPendingGiftInItsDonorsHomePreventsTheOrganizersErasure() async throws {
        try await PersonalDataScene.run { scene in
            scene.server.backend.splitHomes(into: 1)
            let own = try await scene.create("/v1/events", #"{"name": "A well", "currency": "USD"}"#, as: scene.zelda)
            let gift = scene.gift(500, to: own, card: "tok_late")
            let slow = try await scene.client.postOnce("/v1/donations", gift, as: scene.organizer)
            try requireComparison(slow.status, ==, 202, "\(slow.text)")
            try await expectEqual(scene.deleteAccount().code, "open-payment")
        }
    }

    @Test func moneyOrALastOwnershipPreventsAnErasure() async throws {
        try await PersonalDataScene.run { scene in
            let client = scene.client
            let zelda = scene.zelda
            func expectRefusal(_ code: String, sourceLocation: SourceLocation = #_sourceLocation) async throws {
                let before = scene.server.backend.contents
                try await expectEqual(scene.deleteAccount().code, code, sourceLocation: sourceLocation)
                try await expectEqual(client.send(.delete, "/v1/users/\(zelda.id)").code, code)
                expectEqual(scene.server.backend.contents, before, sourceLocation: sourceLocation)
            }

            try await scene.topUp(500)
            try await expectRefusal("balance-remains")
            let own = try await scene.create("/v1/events", #"{"name": "A well", "currency": "USD"}"#, as: zelda)
            try await scene.create("/v1/donations", scene.gift(500, to: own), as: zelda)
            try await expectRefusal("balance-remains")
            let order = #"{"from": "gifts", "amount": 500, "bankAccount": "A"}"#
            let payout = try await scene.create("/v1/events/\(own)/payouts", order, as: zelda)
            try await expectRefusal("open-payment")
            _ = try await client.send(.post, "/v1/payouts/\(payout)/approve", body: "{}")
            _ = try await client.send(.post, "/v1/payouts/\(payout)/pay", body: #"{"bankReference": "B1"}"#)

            let club = try await scene.create("/v1/organizations", #"{"name": "Club"}"#, as: zelda)
            try await expectRefusal("last-owner")
            let member = "/v1/organizations/\(club)/members/\(scene.organizer.id)"
            _ = try await client.send(.put, member, as: zelda, body: #"{"role": "owner"}"#)
            try await expectRefusal("last-owner")
            let invitation = #"{"kind": "membership", "id": "\#(club)"}"#
            _ = try await client.send(.post, "/v1/users/me/invitations/accept", as: scene.organizer, body: invitation)

            let slow = try await client.postOnce("/v1/donations", scene.gift(500, card: "tok_late"), as: zelda)
            try requireComparison(slow.status, ==, 202, "\(slow.text)")
            try await expectRefusal("open-payment")
            try await scene.runJobs(after: .seconds(120))

            try await expectEqual(scene.deleteAccount().status, 204)
            try await expectEqual(client.send(.delete, "/v1/users/\(scene.organizer.id)").code, "last-owner")
        }
    }

    @Test func aDebtPreventsAnErasureUntilItIsWrittenOff() async throws {
        try await PersonalDataScene.run { scene in
            try await scene.topUp(500)
            _ = try await scene.give(500)
            let payment = try require(
                try await scene.server.platform.payments.history(of: scene.zeldaID, PageRequest()).items.first
            )
            let intent = try require(payment.record.intent)
            let dispute = try require(scene.sandbox.dispute(intent))
            try await scene.server.platform.disputes.heard(ofDispute: dispute)
            try await expectEqual(scene.deleteAccount().code, "debt-remains")

            let order = #"{"currency": "USD", "reason": "Uncollectable"}"#
            let uri = "/v1/users/\(scene.zelda.id)/debt/write-off"
            try await expectEqual(scene.client.send(.post, uri, [.idempotencyKey: "k"], body: order).status, 201)
            let export = try await scene.client.send(.get, "/v1/users/me/export", as: scene.zelda).json
            expectEqual(export["disputes"].array?.count, 1)
            expectEqual(export["debtSettlements"].array?.count, 1)
            try await expectEqual(scene.deleteAccount().status, 204)
            try await scene.server.verify()
        }
    }

    @Test func aBlockedManagerLeavesNoBlockAndNoActiveWebhook() async throws {
        try await PersonalDataScene.run { scene in
            let client = scene.client
            let organization = "/v1/organizations/\(scene.organization)"
            let member = "\(organization)/members/\(scene.zelda.id)"
            _ = try await client.send(.put, member, as: scene.organizer, body: #"{"role": "manager"}"#)
            let hook = try await scene.create(
                "\(organization)/webhooks",
                #"{"url": "https://example.org/"}"#,
                as: scene.zelda
            )
            try await expectComparison(client.send(.post, "/v1/users/\(scene.zelda.id)/block").status, <, 300)

            try await expectEqual(client.send(.delete, "/v1/users/\(scene.zelda.id)").status, 204)
            try await scene.runJobs()
            let webhook = try await client.send(.get, "/v1/webhooks/\(hook)", as: scene.organizer)
            expectEqual(webhook.json["status"].string, "disabled")
            expectEqual(scene.count(in: .userBlocks) + scene.count(in: .blockList), 0)
            try await scene.server.verify()
        }
    }

    @Test func aTicketTransferWhoseJobsStraddleTheErasureLeavesNoName() async throws {
        try await PersonalDataScene.run { scene in
            let type = try await scene.create(
                "/v1/events/\(scene.event)/ticket-types",
                #"{"name": "Free", "price": 0}"#,
                as: scene.organizer
            )
            let places = #"{"eventId": "\#(scene.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            try await scene.create("/v1/reservations", places, as: scene.zelda)
            try await scene.runJobs()
            let ticket = try await scene.ids(in: "/v1/users/me/tickets", as: scene.zelda)[0]
            try await scene.create("/v1/tickets/\(ticket)/transfer", #"{"username": "amelie"}"#, as: scene.zelda)

            // Holds Zelda's own job back, while the receiver's runs.
            let backend = scene.server.backend
            let prefix = DomainKey(.jobs, in: Home(of: scene.zeldaID).firstBucket).bytes
            let held = try require(backend.contents.first { $0.key.starts(with: prefix) && $0.key[12] == 34 })
            backend.damage(held.key, nil)
            try await scene.runJobs()
            try await expectEqual(scene.deleteAccount().status, 204)
            expectEqual(scene.markedTables, [0x40])

            backend.damage(held.key, held.entry.content)
            try await scene.runJobs()
            expectEqual(scene.markedTables, [])
        }
    }

    // MARK: Crashes and races

    @Test func everyCommitLeavesValidBooksAndAJobThatFinishes() async throws {
        try await PersonalDataScene.run { scene in
            _ = try await scene.useEveryFeature()
            _ = try await scene.data.beginErasure(of: scene.zeldaID, by: scene.zeldaID)
            try await scene.server.verify()
            var commits = 1
            while try await !scene.data.continueErasure(of: scene.zeldaID, commits: 1) {
                commits += 1
                try await scene.server.verify()
            }
            expectComparison(commits, >, 10)
            expectEqual(scene.markedTables, [PersonalDataScene.receiptsTable, PersonalDataScene.payoutsTable])
        }
    }

    @Test func theJobAloneErasesALongHistoryDespiteFailures() async throws {
        try await PersonalDataScene.run { scene in
            let count = 450
            try await scene.topUp(count)
            var gift = Gift(
                donor: scene.zeldaID,
                allocations: [.init(event: try require(EventID(scene.event)), amount: 1)],
                currency: try require(Currency("USD"))
            )
            gift.message = "From Zelda"
            for number in 0..<count {
                let key = RequestKey(caller: scene.zeldaID, route: "test", key: "\(number)", fingerprint: [1])
                _ = try await scene.server.platform.donations.give(gift, once: key) { _ in
                    RecordedResponse(status: 201, content: Array("Zelda".utf8))
                }
            }
            // The node stops after the first commit, before any receipt was issued.
            _ = try await scene.data.beginErasure(of: scene.zeldaID, by: scene.zeldaID)

            let reliable = scene.server.backend.failures
            scene.server.backend.failures = .each(perMille: 30)
            for _ in 0..<5 { try? await scene.runJobs(after: .seconds(6)) }
            scene.server.backend.failures = reliable
            scene.server.backend.settle()
            try await scene.runJobs(after: .seconds(60))

            try await expectEqual(Self.status(scene), "erased")
            expectEqual(scene.markedTables, [PersonalDataScene.receiptsTable])
            expectEqual(scene.server.backend.contents.count { $0.key[3] == PersonalDataScene.receiptsTable }, count)
            try await scene.server.verify()
        }
    }

    @Test func requestsThatWereAlreadyAuthenticatedLeaveNothingBehind() async throws {
        try await PersonalDataScene.run { scene in
            let device = #"{"token": "zelda-phone"}"#
            try await scene.create("/v1/users/me/devices", device, as: scene.zelda)
            let rows = scene.server.backend.contents.filter { PersonalDataScene.table(of: $0.key) == 0x43 }
            // As on another node, which has not read the revocation yet.
            _ = try await scene.data.beginErasure(of: scene.zeldaID, by: scene.zeldaID)
            expect(try await scene.data.continueErasure(of: scene.zeldaID))

            let late = #", "message": "Late, Zelda""#
            for (uri, body) in [
                ("/v1/wallet/top-ups", #"{"amount": 500, "currency": "USD", "source": "tok_ok"}"#),
                ("/v1/donations", scene.gift(500, card: "tok_ok", late)),
                ("/v1/recurring-gifts", scene.gift(500, card: "tok_ok", late + #", "interval": "monthly""#)),
            ] {
                let answer = try await scene.client.postOnce(uri, body, as: scene.zelda)
                expectEqual(answer.json["detail"].string, DomainError.callerErased.detail, "\(uri): \(answer.text)")
            }
            expectEqual(scene.count(in: .payments), 0)

            try await expectEqual(scene.client.postOnce("/v1/users/me/devices", device, as: scene.zelda).status, 401)

            // The second pass removes what a request without such a check has written.
            _ = try await scene.server.platform.services.database.transact { txn in
                for row in rows {
                    if case .bytes(let value) = row.entry.content { txn.put(value, at: row.key) }
                }
            }
            expectEqual(scene.markedTables, [0x43])
            try await scene.runJobs(after: Erasure.settlingTime + .seconds(5))
            expectEqual(scene.markedTables, [])
            try await expectEqual(Self.status(scene), "finished")
        }
    }

    // MARK: Pages

    @Test func aUserDownloadsTheirDataAndDeletesTheirAccount() async throws {
        try await PersonalDataScene.run { scene in
            let browser = try await scene.browser(PersonalDataScene.username)
            expect(try await browser.open("/me/data").html.contains("/me/data/export.json"))
            expect(try await browser.open("/me/data/export.json").html.contains(PersonalDataScene.email))

            let form = try await browser.open("/me/data/delete").form()
            let wrong = try await browser.send(form, ["password": "another"])
            expectEqual(wrong.status, 403)
            expectContains(wrong.text, "The password is incorrect")
            try await scene.topUp(500)
            let refused = try await browser.send(form, ["password": PersonalDataScene.password])
            expectEqual(refused.status, 409)
            expectContains(refused.text, "The wallet still holds money in USD")
            _ = try await scene.give(500)

            let done = try await browser.send(form, ["password": PersonalDataScene.password])
            expectContains(done.text, "Your account has been deleted")
            expectEqual(PersonalDataScene.marks(in: done.html), [])
            expectNil(browser.session)
        }
    }

    @Test func anAdminErasesAUserInTheConsole() async throws {
        try await PersonalDataScene.run { scene in
            let page = "/console/personal-data/\(scene.zelda.id)"
            for address in [page, page + "/export.json"] {
                try await expectEqual(scene.browser("amelie").open(address).status, 403)
            }
            let browser = try await scene.browser("admin", password: "secret")
            let search = try await browser.open("/console/personal-data").form()
            expect(try await browser.send(search, ["user": "nobody"]).text.contains("There is no such user"))
            let found = try await browser.send(search, ["user": PersonalDataScene.username])
            expectEqual(found.address, page)
            expectContains(found.text, "Data of \(PersonalDataScene.name)")
            expect(try await browser.open(page + "/export.json").html.contains(PersonalDataScene.email))

            expect(try await browser.send(found.form()).text.contains("Tick the box"))
            expect(try await browser.send(found.form(), ["confirm": "on"]).text.contains("is erased"))
            expect(try await browser.send(search, ["user": scene.zelda.id]).text.contains("is erased"))
        }
    }
}
