import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport
@testable import DomainCore
@testable import DomainDonors

@Suite struct DonorRecordTests {
    @Test func namesakesInDifferentTownsAreTwoDonorsAndASuggestion() async throws {
        try await DonorScene.run { scene in
            let leeds = try await scene.cheque(500, "John Smith", address: "1 High St, Leeds")
            try await expectEqual(scene.cheque(1, "john smith"), leeds)
            // A pair has its older donor first, by the millisecond.
            scene.server.advance(seconds: 1)
            let york = try await scene.cheque(20, "John Smith", address: "9 Low Rd, York")
            try await expectEqual(scene.cheque(2, "John Smith", address: "1 high st Leeds"), leeds)
            try await expectEqual(
                scene.sums(),
                [DonorSum(name: "John Smith", given: 20), DonorSum(name: "John Smith", given: 503)]
            )
            try await expectEqual(scene.items("/duplicate-donors").map { $0["other"]["id"].string }, [york])
            try await scene.regroup("separate", leeds, york)
            try await expectEqual(scene.items("/duplicate-donors"), [])

            // Either of them could have given this one.
            expect(try await ![leeds, york].contains(scene.cheque(4, "John Smith")))
            let hull = #"{"name": "John Smith", "address": "Hull"}"#
            try await expectEqual(scene.post(scene.root + "/contacts", hull).status, 201)
            try await expectEqual(scene.post(scene.root + "/contacts", hull).code, "contact-exists")
            let pairs = try await scene.items("/duplicate-donors")
            expectEqual(pairs.count, 5)
            try await expectEqual(scene.oneByOne("/duplicate-donors?"), pairs)
        }
    }

    @Test func otherSpellingsOfANameAreSuggested() async throws {
        try await DonorScene.run { scene in
            let user = try await scene.named("amelie", "Ben Birch")
            try await scene.give(1_000, by: user)
            try await scene.runJobs()
            try await scene.cheque(1, "Cy Birch")
            var pairs = [[user.id, try await scene.cheque(1, "B. Birch")]]
            for (one, other) in [("Ada Alder", "Mrs Ada Alder"), ("Jörg Müller", "JOERG MUELLER")] {
                pairs.append([try await scene.cheque(1, one), try await scene.cheque(1, other)])
            }
            let found = try await scene.items("/duplicate-donors")
            expectEqual(
                Set(found.map { Set([$0["donor"]["id"].string, $0["other"]["id"].string]) }),
                Set(pairs.map { Set($0) })
            )
            try await expectEqual(scene.oneByOne("/duplicate-donors?"), found)
            for pair in pairs + pairs.map({ $0.reversed() }) {
                let own = try await scene.get(scene.root + "/donors/\(pair[0])/profile").json["duplicates"].array
                expectEqual(own?.map { $0["other"]["id"].string }, [pair[1]])
            }
            try await scene.regroup("separate", pairs[0][0], pairs[0][1])
            try await scene.regroup("merge", pairs[1][0], pairs[1][1])
            try await expectEqual(scene.items("/duplicate-donors").count, 1)
        }
    }

    @Test func aMergeKeepsEveryIdAndCanBeUndone() async throws {
        try await DonorScene.run { scene in
            let user = try await scene.named("amelie", "Amy Roth")
            try await scene.give(1_000, by: user)
            let first = try await scene.cheque(200, "A. Roth")
            let second = try await scene.cheque(30, "Mrs Rot")
            try await scene.regroup("merge", first, second)
            for _ in 0..<2 { try await scene.regroup("merge", user.id, first) }
            try await expectEqual(scene.cheque(4, "Mrs Rot"), second)
            try await scene.runJobs()
            for query in ["", "?q=rot", "?q=mrs"] {
                try await expectEqual(scene.sums(query), [DonorSum(name: "Amy Roth", given: 1_234)])
            }
            try await expectEqual(scene.get(scene.root + "/donors/\(second)").json["donor"]["id"].string, user.id)
            try await expectEqual(scene.get(scene.root + "/contacts/\(second)").json["name"].string, "Mrs Rot")
            try await expectEqual(
                scene.oneByOne("/gifts?donorId=\(first)&").map { $0["amount"].int },
                [1_000, 4, 30, 200]
            )
            let own = try await scene.client.send(.get, "/v1/users/me/export", as: user).text
            expectContains(own, "donorRecords")
            expectNotContains(own, "Mrs Rot")

            for _ in 0..<2 { try await scene.regroup("separate", user.id, first) }
            try await expectEqual(
                scene.sums(),
                [DonorSum(name: "Amy Roth", given: 1_000), DonorSum(name: "A. Roth", given: 234)]
            )
            try await expectEqual(scene.oneByOne("/donors?q=roth&"), scene.items("/donors"))
            _ = try await scene.client.send(.delete, scene.root + "/contacts/\(first)", as: scene.tess)
            try await expectEqual(
                scene.sums(),
                [DonorSum(name: "Amy Roth", given: 1_000), DonorSum(name: "Mrs Rot", given: 34)]
            )
        }
    }

    @Test func correctingATypoJoinsTheDonorWithThatNameAndAddress() async throws {
        try await DonorScene.run { scene in
            try await scene.cheque(100, "Margaret", email: "m@example.org")
            let typo = try await scene.cheque(20, "Margret", email: "m@example.org")
            try await expectEqual(scene.items("/duplicate-donors").map { $0["same"].array?.map(\.string) }, [["email"]])
            let body = #"{"name": "Margaret", "allowContact": true}"#
            let profile = try await scene.client.send(
                .patch,
                scene.root + "/donors/\(typo)",
                as: scene.tess,
                body: body
            ).json
            expectEqual(profile["records"].array?.count, 2)
            expect(profile["consentAt"].string != nil)
            try await expectEqual(scene.sums(), [DonorSum(name: "Margaret", given: 120)])
        }
    }

    @Test func giftsMoveBetweenDonorsUnlessTheyAreAnonymous() async throws {
        try await DonorScene.run { scene in
            let user = try await scene.named("amelie", "Amy")
            let hidden = try await scene.client.user("berta")
            let online = try await scene.give(1_000, by: user)
            let anonymous = try await scene.give(9, by: hidden, #", "anonymous": true"#)
            let firm = try await scene.cheque(200, "Acme")
            let cash = try require(try await scene.record(30, #", "showName": true"#).json["id"].string)
            func move(_ gift: String, to donor: String) async throws -> Int {
                try await scene.post(scene.root + "/gifts/\(gift)/move", #"{"donorId": "\#(donor)"}"#).status
            }
            try await expectEqual(move(online, to: firm), 204)
            try await expectEqual(scene.sums(), [DonorSum(name: "Acme", given: 1_200)])
            try await expectEqual(move(cash, to: user.id), 204)
            try await expectEqual(scene.get(scene.root + "/offline-gifts/\(cash)").json["showName"], .bool(false))
            try await scene.post("/v1/transactions/\(online)/refunds", #"{"amount": 400}"#, key: "r")
            try await expectEqual(scene.sums(), [DonorSum(name: "Acme", given: 800), DonorSum(name: "Amy", given: 30)])
            try await expectEqual(move(online, to: user.id), 204)
            try await expectEqual(
                scene.sums(),
                [DonorSum(name: "Amy", given: 630), DonorSum(name: "Acme", given: 200)]
            )

            try await scene.runJobs()
            try await expectEqual(move(anonymous, to: firm), 404)
            for unknown in [hidden.id, "99999"] { try await expectEqual(move(cash, to: unknown), 422) }
            try await expectEqual(scene.recordCount(), 2)
        }
    }

    @Test func anUnconfirmedAccountCannotRedirectAContactsMail() async throws {
        try await DonorScene.run { scene in
            let user = try await scene.named("amelie", "Amy Roth")
            try await scene.give(1, by: user)
            try await scene.runJobs()
            try await scene.cheque(500, "Amy Roth", email: "amelie@example.org")
            try await scene.edit(user, #"{"name": "Eve", "email": "eve@example.org"}"#)
            try await scene.runJobs()
            try await expectEqual(scene.items("/donors").map { $0["donor"]["email"].string }, ["amelie@example.org"])
            try await scene.cheque(70, "Eve", email: "eve@example.org")
            try await expectEqual(
                scene.sums(),
                [DonorSum(name: "Amy Roth", given: 501), DonorSum(name: "Eve", given: 70)]
            )
        }
    }

    @Test func aRecordFollowsItsAccountUntilItIsErased() async throws {
        try await DonorScene.run { scene in
            let user = try await scene.named("amelie", "Amy Roth")
            try await scene.give(1_000, by: user)
            try await scene.runJobs()
            try await scene.edit(user, #"{"name": "Amy Goldberg"}"#)
            try await scene.runJobs()
            try await expectEqual(scene.sums("?q=berg"), [DonorSum(name: "Amy Goldberg", given: 1_000)])
            try await expectEqual(scene.sums("?q=roth"), [])

            try await scene.regroup("merge", user.id, scene.cheque(20, "Acme"))
            try await expectEqual(scene.client.send(.delete, "/v1/users/\(user.id)").status, 204)
            try await scene.runJobs()
            try await expectEqual(scene.sums(), [DonorSum(name: "", given: 1_000), DonorSum(name: "Acme", given: 20)])
            try await expectEqual(scene.sums("?q=goldberg"), [])
            try await expectEqual(scene.recordCount(), 1)
        }
    }

    @Test func theMigrationJoinsTheContactsAndUsersOfLevelThree() async throws {
        try await DonorScene.run { scene in
            try scene.server.load("contacts-of-level-3")
            let rows = try scene.rows(of: .contacts)
            let contacts = try rows.map { try $0.record(DonorContact.self) }
            try requireComparison(contacts.map(\.details.name), ==, ["Bo", "Amy Roth"])
            try await scene.server.migrate("contacts-of-level-3")
            try await expectEqual(scene.cheque(1, "Bo"), contacts[0].id.description)
            try await expectEqual(
                scene.sums(),
                [DonorSum(name: "Amy Roth", given: 590), DonorSum(name: "Bo", given: 8)]
            )
            let path = scene.root + "/contacts/\(contacts[1].id)"
            let contact = try await scene.get(path)
            expectEqual(contact.json["email"].string, "amelie@example.org")
            expectEqual(contact.headers[.eTag], "\"\(rows[1].version.rawValue)\"")
            _ = try await scene.client.send(.delete, path, as: scene.tess)
            try await expectEqual(scene.get(path).status, 404)
            try await expectEqual(scene.sums("?q=roth"), [DonorSum(name: "Amy Roth", given: 90)])
            try expectEqual(scene.rows(of: .contacts).count, 0)
        }
    }

    /// - Parameter isInterrupted: Whether an earlier release's erasure has come as far as the contacts.
    @Test(arguments: [false, true]) func anErasureDeletesContactsOfLevelThree(isInterrupted: Bool) async throws {
        try await DonorScene.run { scene in
            let services = scene.server.platform.services
            let owner = try await scene.addOwnContactOfLevelThree()
            if !isInterrupted { try await Backfills(services.database, capabilities: Capabilities.all).complete() }
            try await requireComparison(scene.client.send(.delete, "/v1/users/\(owner)").status, ==, 204)
            if isInterrupted {
                _ = try await services.database.transact { txn in
                    let key = Erasure.key(of: owner)
                    var erasure = try require(try await txn.record(Erasure.self, at: key)).record
                    erasure.step = "donor-contacts"
                    txn.put(erasure, at: key)
                }
                try await Backfills(services.database, capabilities: Capabilities.all).complete()
            }
            try await scene.runJobs()
            for table in [DomainCore.Table.contacts, .contactIndexes, .donorRecords] {
                try expectEqual(scene.rows(of: table).count { try $0.number(at: 0) == owner.rawValue }, 0)
            }
        }
    }

    @Test func concurrentGiftsCreateOneDonor() async throws {
        try await DonorScene.run { scene in
            try await withThrowingDiscardingTaskGroup { group in
                for _ in 0..<6 { group.addTask { try await scene.cheque(10, "Bo") } }
            }
            try await expectEqual(scene.sums(), [DonorSum(name: "Bo", given: 60)])
        }
    }

    @Test func verificationFindsAWrongSumAndABrokenMerge() async throws {
        try await DonorScene.run { scene in
            let first = try await scene.cheque(100, "Al")
            let second = try await scene.cheque(20, "Bo")
            try await scene.regroup("merge", first, second)
            let database = Database(scene.server.backend)
            let id = try require(DonorID(first))
            let organization = try require(OrganizationID(scene.organization))
            let record = try await database.snapshot().contact(id, of: organization).record
            var miscounted = record
            var alone = record
            miscounted.giftCount = 2
            alone.members = []
            for (stored, rules) in [(miscounted, ["donor-record"]), (alone, ["donor-record"]), (record, [])] {
                scene.server.backend.damage(DonorRecord.table.key(record).bytes, .bytes(stored.encoded))
                try await expectEqual(Verification(database).run().breaches.map(\.rule), rules)
            }
        }
    }

    @Test func staffMergeUndoCorrectAndMoveOnThePages() async throws {
        try await DonorScene.run { scene in
            let leeds = try await scene.cheque(500, "John Smith", address: "Leeds")
            let york = try await scene.cheque(20, "John Smith", address: "York")
            let root = "/organizations/\(scene.organization)"
            let browser = try await Browser(scene.client.client, as: scene.tess)
            func send(_ path: String, showing text: String, _ fields: [String: String]) async throws -> String {
                let page = try await browser.open(root + path)
                expectContains(page.html, text, "\(page.text)")
                return try await browser.send(page.form(), fields).text
            }
            let merge = "/donors/\(leeds)/merge"
            expect(try await browser.open(root + "/duplicate-donors").html.contains(merge))
            expect(try await browser.open(root + "/donors/\(leeds)").text.contains("may be listed twice"))
            expect(try await send(merge, showing: "Same name", ["donorId": york]).contains("are merged"))
            try await expectEqual(scene.sums(), [DonorSum(name: "John Smith", given: 520)])
            expect(try await send(merge, showing: "Undo", ["separate": york]).contains("separate donors"))
            _ = try await send("/contacts/\(york)", showing: "York", ["name": "Jon Smith", "address": "York"])
            let gift = try require(try await scene.items("/gifts").last?["id"].string)
            let moved = try await send("/gifts/\(gift)/move?q=york", showing: "Move it here", ["donorId": york])
            expectContains(moved, "is moved")
            let fields = ["event": scene.event, "amount": "0.03", "method": "cash"]
            _ = try await send("/offline-gifts/new?contact=\(leeds)", showing: "Leeds", fields)
            try await expectEqual(
                scene.sums(),
                [DonorSum(name: "Jon Smith", given: 520), DonorSum(name: "John Smith", given: 3)]
            )
        }
    }
}

/// A row of the list of donors.
struct DonorSum: Equatable {
    let name: String
    let given: Int
}

extension ReadJSON {
    var donorSum: DonorSum {
        DonorSum(name: self["donor"]["name"].string ?? "", given: self["given"].array?.first?["amount"].int ?? 0)
    }
}

extension DonorScene {
    /// Returns the id of the contact.
    @discardableResult
    fileprivate func cheque(
        _ amount: Int,
        _ name: String,
        email: String? = nil,
        address: String? = nil
    ) async throws -> String {
        let members = [("name", name), ("email", email), ("address", address)].compactMap { member, value in
            value.map { #""\#(member)": "\#($0)""# }
        }
        let response = try await record(amount, #", "donor": {\#(members.joined(separator: ", "))}"#)
        return try require(response.json["contactId"].string, "\(response.text)")
    }

    fileprivate func named(_ username: String, _ name: String) async throws -> TestUser {
        let user = try await client.user(username)
        try await edit(user, #"{"name": "\#(name)"}"#)
        return user
    }

    fileprivate func edit(_ user: TestUser, _ body: String) async throws {
        let version = try await client.send(.get, "/v1/users/me", as: user).headers[.eTag]
        try await requireComparison(
            client.send(.patch, "/v1/users/me", as: user, ifMatch: version, body: body).status,
            ==,
            200
        )
    }

    fileprivate func regroup(_ verb: String, _ donor: String, _ other: String) async throws {
        let response = try await post(root + "/donors/\(donor)/\(verb)", #"{"donorId": "\#(other)"}"#)
        try requireComparison(response.status, ==, 200, "\(response.text)")
    }

    fileprivate func sums(_ query: String = "") async throws -> [DonorSum] {
        try await items("/donors" + query).map(\.donorSum)
    }

    fileprivate func recordCount() async throws -> Int? {
        try await Verification(Database(server.backend)).run().counts.additional["donorRecords"]
    }

    fileprivate func oneByOne(_ path: String) async throws -> [ReadJSON] {
        var found: [ReadJSON] = []
        var cursor: String? = ""
        while let after = cursor, found.count < 100 {
            let page = try await get(root + path + "limit=1" + after).json
            found += try require(page["items"].array)
            cursor = page["nextCursor"].string.map { "&cursor=\($0)" }
        }
        return found
    }
}

extension DonorScene {
    fileprivate func rows(of table: DomainCore.Table) throws -> [ScannedEntry] {
        try server.backend.contents.filter { (try? KeyReader($0.key))?.table == table }.map { try ScannedEntry($0) }
    }

    /// Loads rows of level 3, and returns a new user whose personal organization has a copy of one of their contacts.
    fileprivate func addOwnContactOfLevelThree() async throws -> UserID {
        let platform = server.platform
        try server.load("contacts-of-level-3")
        let contact = try rows(of: .contacts)[0].record(DonorContact.self)
        let identity = contact.details.identity(platform.registry[(any SecretMaker).self])
        let owner = try require(UserID(try await client.user("olga").id))
        _ = try await platform.services.database.transact { txn in
            txn.put(contact, at: DonorKeys.contact(contact.id, of: .personal(owner)))
            txn.put(DonorReference(contact.id), at: DonorKeys.identity(identity, of: .personal(owner)))
        }
        return owner
    }
}
