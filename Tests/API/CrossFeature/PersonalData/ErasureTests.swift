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
        try await PersonalDataWorld.run { world in
            let history = try await world.useEveryFeature()
            let gifts = "/v1/events/\(world.event)/donations"
            let before = try await world.client.send(.get, gifts, as: world.organizer).json["items"].array ?? []
            // Jobs, the user and their index, ledger entries, requests, events, donations, payouts, refunds,
            // notifications, preferences, devices, deliveries, webhooks, reservations and recurring donations.
            let expected: Set<UInt8> = [
                0x04, 0x10, 0x11, 0x21, 0x28, 0x2A, 0x2E, 0x33, 0x3B, 0x40, 0x41, 0x43, 0x44, 0x47, 0x63, 0x78,
            ]
            expectEqual(expected.subtracting(world.markedTables), [])
            try await expectComparison(Self.markedPages(world).count, >, 2)

            let answer = try await world.deleteAccount()
            try requireComparison(answer.status, ==, 204, "\(answer.text)")

            expectEqual(world.markedTables, [PersonalDataWorld.receiptsTable, PersonalDataWorld.payoutsTable])
            try await world.server.verify()
            let marked = try await Self.markedResponses(world, history) + Self.markedPages(world)
            let retained = #/payouts|^/organizations/\d+/(receipts|gifts/\d+/receipt)/#
            let unexpected = marked.filter { !$0.prefix { $0 != ":" }.contains(retained) }
            expectEqual(unexpected, [])

            let after = try await world.client.send(.get, gifts, as: world.organizer).json["items"].array ?? []
            expectEqual(after.map { $0["createdAt"] }, before.map { $0["createdAt"] })
            expectEqual(after.map { $0["amount"] }, before.map { $0["amount"] })
            let own = try await world.client.send(.get, "/v1/events/\(history.ownEvent)")
            expectEqual(own.json["status"].string, "closed")
            try await expectEqual(world.ids(in: "/v1/events/\(world.event)/waitlist", as: world.organizer), [])

            let charges = world.count(in: .payments)
            try await world.runJobs(after: .seconds(40 * 86_400))
            expectEqual(world.count(in: .payments), charges)
            try await expectEqual(Self.status(world), "finished")
            expectEqual(world.markedTables, [PersonalDataWorld.receiptsTable, PersonalDataWorld.payoutsTable])
            try await expectEqual(world.client.send(.get, "/v1/jobs?status=dead").json["items"].array, [])
            try await world.server.verify()
        }
    }

    private static func status(_ world: PersonalDataWorld) async throws -> String? {
        try await world.client.send(.get, "/v1/users/\(world.zelda.id)/erasure").json["status"].string
    }

    /// Reads every route with every known id, as an admin, the organizer and the friend.
    private static func markedResponses(
        _ world: PersonalDataWorld,
        _ history: PersonalDataWorld.History
    ) async throws -> [String] {
        var marked: [String] = []
        for (method, path) in world.server.service.routes where method == .get && path.hasPrefix("/v1/") {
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
            for uri in uris where world.client.contract?.operation(.get, uri) != nil {
                for authorization in [nil, world.organizer.authorization, history.friend.authorization] {
                    var headers = HTTPFields()
                    headers[.authorization] = authorization
                    let answer = try await world.client.send(.get, uri, headers)
                    expectComparison(answer.status, !=, 500, "\(uri)")
                    if !PersonalDataWorld.marks(in: answer.text).isEmpty {
                        marked.append("\(uri): \(answer.text.prefix(300))")
                    }
                }
            }
        }
        return marked
    }

    /// Follows every link, as an admin, the organizer and the friend.
    private static func markedPages(_ world: PersonalDataWorld) async throws -> [String] {
        var marked: [String] = []
        for (username, password) in [("admin", "secret"), ("amelie", nil), ("berta", nil)] {
            let browser = try await world.browser(username, password: password)
            var pending = username == "admin" ? ["/console"] : ["/", "/me", "/organize"]
            var seen = Set(pending)
            while let address = pending.popLast() {
                let page = try await browser.open(address)
                expectComparison(page.status, !=, 404, "\(address) for \(username)")
                expectComparison(page.status, <, 500, "\(address) for \(username)")
                if !PersonalDataWorld.marks(in: page.html).isEmpty { marked.append(address) }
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
        try await PersonalDataWorld.run { world in
            let client = world.client
            try await expectEqual(world.deleteAccount(password: "another").code, "wrong-password")
            try await expectEqual(world.deleteAccount().status, 204)

            try await expectEqual(client.send(.get, "/v1/users/me", as: world.zelda).status, 401)
            try await expectEqual(client.refresh(world.zelda.refreshToken).status, 401)
            try await expectEqual(client.login(PersonalDataWorld.username, PersonalDataWorld.password).status, 401)
            try await expectEqual(client.send(.get, "/v1/users/\(world.zelda.id)").status, 404)
            expectEqual(world.markedTables, [])

            let successor = try await client.user(PersonalDataWorld.username)
            try await expectEqual(client.send(.delete, "/v1/users/\(world.zelda.id)").status, 204)
            try await world.runJobs(after: .seconds(700))
            try await expectEqual(client.send(.get, "/v1/users/me", as: successor).status, 200)
            try await expectEqual(client.send(.delete, "/v1/users/5").status, 404)
        }
    }

    // MARK: Refusals

    @Test func aPendingGiftInItsDonorsHomePreventsTheOrganizersErasure() async throws {
        try await PersonalDataWorld.run { world in
            world.server.backend.splitHomes(into: 1)
            let own = try await world.create("/v1/events", #"{"name": "A well", "currency": "USD"}"#, as: world.zelda)
            let gift = world.gift(500, to: own, card: "tok_late")
            let slow = try await world.client.postOnce("/v1/donations", gift, as: world.organizer)
            try requireComparison(slow.status, ==, 202, "\(slow.text)")
            try await expectEqual(world.deleteAccount().code, "open-payment")
        }
    }

    @Test func moneyOrALastOwnershipPreventsAnErasure() async throws {
        try await PersonalDataWorld.run { world in
            let client = world.client
            let zelda = world.zelda
            func expectRefusal(_ code: String, sourceLocation: SourceLocation = #_sourceLocation) async throws {
                let before = world.server.backend.contents
                try await expectEqual(world.deleteAccount().code, code, sourceLocation: sourceLocation)
                try await expectEqual(client.send(.delete, "/v1/users/\(zelda.id)").code, code)
                expectEqual(world.server.backend.contents, before, sourceLocation: sourceLocation)
            }

            try await world.topUp(500)
            try await expectRefusal("balance-remains")
            let own = try await world.create("/v1/events", #"{"name": "A well", "currency": "USD"}"#, as: zelda)
            try await world.create("/v1/donations", world.gift(500, to: own), as: zelda)
            try await expectRefusal("balance-remains")
            let order = #"{"from": "gifts", "amount": 500, "bankAccount": "A"}"#
            let payout = try await world.create("/v1/events/\(own)/payouts", order, as: zelda)
            try await expectRefusal("open-payment")
            _ = try await client.send(.post, "/v1/payouts/\(payout)/approve", body: "{}")
            _ = try await client.send(.post, "/v1/payouts/\(payout)/pay", body: #"{"bankReference": "B1"}"#)

            let club = try await world.create("/v1/organizations", #"{"name": "Club"}"#, as: zelda)
            try await expectRefusal("last-owner")
            let member = "/v1/organizations/\(club)/members/\(world.organizer.id)"
            _ = try await client.send(.put, member, as: zelda, body: #"{"role": "owner"}"#)

            let slow = try await client.postOnce("/v1/donations", world.gift(500, card: "tok_late"), as: zelda)
            try requireComparison(slow.status, ==, 202, "\(slow.text)")
            try await expectRefusal("open-payment")
            try await world.runJobs(after: .seconds(120))

            world.server.backend.level = 2
            try await expectRefusal("upgrade-not-finished")
            world.server.backend.level = .realMoney
            try await expectEqual(world.deleteAccount().status, 204)
            try await expectEqual(client.send(.delete, "/v1/users/\(world.organizer.id)").code, "last-owner")
        }
    }

    @Test func aDebtPreventsAnErasureUntilItIsWrittenOff() async throws {
        try await PersonalDataWorld.run { world in
            try await world.topUp(500)
            _ = try await world.give(500)
            let payment = try require(
                try await world.server.platform.payments.history(of: world.zeldaID, PageRequest()).items.first
            )
            let intent = try require(payment.record.intent)
            let dispute = try require(world.sandbox.dispute(intent))
            try await world.server.platform.disputes.heard(ofDispute: dispute)
            try await expectEqual(world.deleteAccount().code, "debt-remains")

            let order = #"{"currency": "USD", "reason": "Uncollectable"}"#
            let uri = "/v1/users/\(world.zelda.id)/debt/write-off"
            try await expectEqual(world.client.send(.post, uri, [.idempotencyKey: "k"], body: order).status, 201)
            let export = try await world.client.send(.get, "/v1/users/me/export", as: world.zelda).json
            expectEqual(export["disputes"].array?.count, 1)
            expectEqual(export["debtSettlements"].array?.count, 1)
            try await expectEqual(world.deleteAccount().status, 204)
            try await world.server.verify()
        }
    }

    @Test func aBlockedManagerLeavesNoBlockAndNoActiveWebhook() async throws {
        try await PersonalDataWorld.run { world in
            let client = world.client
            let organization = "/v1/organizations/\(world.organization)"
            let member = "\(organization)/members/\(world.zelda.id)"
            _ = try await client.send(.put, member, as: world.organizer, body: #"{"role": "manager"}"#)
            let hook = try await world.create(
                "\(organization)/webhooks",
                #"{"url": "https://example.org/"}"#,
                as: world.zelda
            )
            try await expectComparison(client.send(.post, "/v1/users/\(world.zelda.id)/block").status, <, 300)

            try await expectEqual(client.send(.delete, "/v1/users/\(world.zelda.id)").status, 204)
            try await world.runJobs()
            let webhook = try await client.send(.get, "/v1/webhooks/\(hook)", as: world.organizer)
            expectEqual(webhook.json["status"].string, "disabled")
            expectEqual(world.count(in: .userBlocks) + world.count(in: .blockList), 0)
            try await world.server.verify()
        }
    }

    @Test func aTicketTransferWhoseJobsStraddleTheErasureLeavesNoName() async throws {
        try await PersonalDataWorld.run { world in
            let type = try await world.create(
                "/v1/events/\(world.event)/ticket-types",
                #"{"name": "Free", "price": 0}"#,
                as: world.organizer
            )
            let places = #"{"eventId": "\#(world.event)", "items": [{"ticketTypeId": "\#(type)", "quantity": 1}]}"#
            try await world.create("/v1/reservations", places, as: world.zelda)
            try await world.runJobs()
            let ticket = try await world.ids(in: "/v1/users/me/tickets", as: world.zelda)[0]
            try await world.create("/v1/tickets/\(ticket)/transfer", #"{"username": "amelie"}"#, as: world.zelda)

            // Holds Zelda's own job back, while the receiver's runs.
            let backend = world.server.backend
            let prefix = DomainKey(.jobs, in: Home(of: world.zeldaID).firstBucket).bytes
            let held = try require(backend.contents.first { $0.key.starts(with: prefix) && $0.key[12] == 34 })
            backend.damage(held.key, nil)
            try await world.runJobs()
            try await expectEqual(world.deleteAccount().status, 204)
            expectEqual(world.markedTables, [0x40])

            backend.damage(held.key, held.entry.content)
            try await world.runJobs()
            expectEqual(world.markedTables, [])
        }
    }

    // MARK: Crashes and races

    @Test func everyCommitLeavesValidBooksAndAJobThatFinishes() async throws {
        try await PersonalDataWorld.run { world in
            _ = try await world.useEveryFeature()
            _ = try await world.data.beginErasure(of: world.zeldaID, by: world.zeldaID)
            try await world.server.verify()
            var commits = 1
            while try await !world.data.continueErasure(of: world.zeldaID, commits: 1) {
                commits += 1
                try await world.server.verify()
            }
            expectComparison(commits, >, 10)
            expectEqual(world.markedTables, [PersonalDataWorld.receiptsTable, PersonalDataWorld.payoutsTable])
        }
    }

    @Test func theJobAloneErasesALongHistoryDespiteFailures() async throws {
        try await PersonalDataWorld.run { world in
            let count = 450
            try await world.topUp(count)
            var gift = Gift(
                donor: world.zeldaID,
                allocations: [.init(event: try require(EventID(world.event)), amount: 1)],
                currency: try require(Currency("USD"))
            )
            gift.message = "From Zelda"
            for number in 0..<count {
                let key = RequestKey(caller: world.zeldaID, route: "test", key: "\(number)", fingerprint: [1])
                _ = try await world.server.platform.donations.give(gift, once: key) { _ in
                    RecordedResponse(status: 201, content: Array("Zelda".utf8))
                }
            }
            // The node stops after the first commit, before any receipt was issued.
            _ = try await world.data.beginErasure(of: world.zeldaID, by: world.zeldaID)

            let reliable = world.server.backend.failures
            world.server.backend.failures = .each(perMille: 30)
            for _ in 0..<5 { try? await world.runJobs(after: .seconds(6)) }
            world.server.backend.failures = reliable
            world.server.backend.settle()
            try await world.runJobs(after: .seconds(60))

            try await expectEqual(Self.status(world), "erased")
            expectEqual(world.markedTables, [PersonalDataWorld.receiptsTable])
            expectEqual(world.server.backend.contents.count { $0.key[3] == PersonalDataWorld.receiptsTable }, count)
            try await world.server.verify()
        }
    }

    @Test func requestsThatWereAlreadyAuthenticatedLeaveNothingBehind() async throws {
        try await PersonalDataWorld.run { world in
            // As on another node, which has not read the revocation yet.
            _ = try await world.data.beginErasure(of: world.zeldaID, by: world.zeldaID)
            expect(try await world.data.continueErasure(of: world.zeldaID))

            let late = #", "message": "Late, Zelda""#
            for (uri, body) in [
                ("/v1/wallet/top-ups", #"{"amount": 500, "currency": "USD", "source": "tok_ok"}"#),
                ("/v1/donations", world.gift(500, card: "tok_ok", late)),
                ("/v1/recurring-gifts", world.gift(500, card: "tok_ok", late + #", "interval": "monthly""#)),
            ] {
                let answer = try await world.client.postOnce(uri, body, as: world.zelda)
                expectEqual(answer.json["detail"].string, DomainError.callerErased.detail, "\(uri): \(answer.text)")
            }
            expectEqual(world.count(in: .payments), 0)

            try await world.create("/v1/users/me/devices", #"{"token": "zelda-phone"}"#, as: world.zelda)
            expectEqual(world.markedTables, [0x43])
            try await world.runJobs(after: Erasure.settlingTime + .seconds(5))
            expectEqual(world.markedTables, [])
            try await expectEqual(Self.status(world), "finished")
        }
    }

    // MARK: Pages

    @Test func aUserDownloadsTheirDataAndDeletesTheirAccount() async throws {
        try await PersonalDataWorld.run { world in
            let browser = try await world.browser(PersonalDataWorld.username)
            expect(try await browser.open("/me/data").html.contains("/me/data/export.json"))
            expect(try await browser.open("/me/data/export.json").html.contains(PersonalDataWorld.email))

            let form = try await browser.open("/me/data/delete").form()
            let wrong = try await browser.send(form, ["password": "another"])
            expectEqual(wrong.status, 403)
            expectContains(wrong.text, "The password is incorrect")
            try await world.topUp(500)
            let refused = try await browser.send(form, ["password": PersonalDataWorld.password])
            expectEqual(refused.status, 409)
            expectContains(refused.text, "The wallet still holds money in USD")
            _ = try await world.give(500)

            let done = try await browser.send(form, ["password": PersonalDataWorld.password])
            expectContains(done.text, "Your account has been deleted")
            expectEqual(PersonalDataWorld.marks(in: done.html), [])
            expectNil(browser.session)
        }
    }

    @Test func anAdminErasesAUserInTheConsole() async throws {
        try await PersonalDataWorld.run { world in
            let page = "/console/personal-data/\(world.zelda.id)"
            for address in [page, page + "/export.json"] {
                try await expectEqual(world.browser("amelie").open(address).status, 403)
            }
            let browser = try await world.browser("admin", password: "secret")
            let search = try await browser.open("/console/personal-data").form()
            expect(try await browser.send(search, ["user": "nobody"]).text.contains("There is no such user"))
            let found = try await browser.send(search, ["user": PersonalDataWorld.username])
            expectEqual(found.address, page)
            expectContains(found.text, "Data of \(PersonalDataWorld.name)")
            expect(try await browser.open(page + "/export.json").html.contains(PersonalDataWorld.email))

            expect(try await browser.send(found.form()).text.contains("Tick the box"))
            expect(try await browser.send(found.form(), ["confirm": "on"]).text.contains("is erased"))
            expect(try await browser.send(search, ["user": world.zelda.id]).text.contains("is erased"))
        }
    }
}
