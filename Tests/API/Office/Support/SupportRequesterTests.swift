import Domain
import HTTPTypes
import KVStore
import MailParsing
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Whom a case belongs to, and what follows for access, export and erasure.
@Suite struct SupportRequesterTests {
    private let ada = SupportScene.ada
    private let joe = "joe@example.org"
    private let reply = "In-Reply-To: <first@example.com>"

    /// Returns the tables in which a text is stored.
    private func tables(with text: String, _ scene: SupportScene) -> [ArraySlice<UInt8>] {
        let bytes = Array(text.utf8)
        let rows = scene.server.backend.contents.filter { row in
            if case .bytes(let value) = row.entry.content, value.contains(bytes) { return true }
            return row.key.contains(bytes)
        }
        return rows.map { $0.key.dropFirst(3).prefix(3) }
    }

    @Test func aCaseFromAConfirmedAddressIsTheUsersAndCanBeMerged() async throws {
        try await SupportScene.run { scene in
            try await scene.confirmAddress(of: scene.jo)
            let site = try await scene.raise("Site")
            let mailed = try await scene.mail("By mail", from: joe)
            try await expectEqual(scene.list("subject", SupportScene.cases, as: scene.jo), ["Help", "Site"])
            try await expectEqual(scene.merge(mailed, into: site).status, 200)
            try await expectEqual(scene.mail("More", from: joe, reply), site)

            let other = try await scene.mail("From work")
            try await expectEqual(scene.merge(other, into: site).code, "not-mergeable")
            let forced = { #"{"into": "\#(SupportScene.id(in: $0))", "changeRequester": true}"# }
            try await expectEqual(scene.post(site + "/merge", as: scene.gil, forced(other)).code, "not-mergeable")
            try await scene.post(other + "/merge", as: scene.gil, forced(site))
            try await expectEqual(
                scene.list("text", site + "/messages", as: scene.jo),
                [
                    "About Site", "By mail", "More", "From work",
                ]
            )
        }
    }

    @Test func aCopiedPersonsReplyJoinsTheCase() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.mail(
                "Hello",
                "Message-ID: <first@example.com>\nTo: \(scene.ownAddress)\nCc: Ben@example.com"
            )
            try await expectEqual(scene.mail("Me too", from: "ben@example.com", "To: \(ada)\n\(reply)"), path)
            try await expectComparison(scene.mail("Me too", from: "eve@example.com", "To: \(ada)\n\(reply)"), !=, path)
            let page = try await scene.browser(scene.gil).open(SupportScene.page(path)).text
            expectContains(page, "Also to ben@example.com.")
            expectContains(page, "From ben@example.com.")
        }
    }

    @Test func anAgentChangesTheRequester() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.mail("Hello", from: joe)
            let gil = try await scene.browser(scene.gil)
            try await expectEqual(scene.get(path, as: scene.jo).status, 404)
            let form = try await gil.open(SupportScene.page(path)).form(SupportScene.page(path) + "?requester")
            // A bare word may be a caller's first name, even if an account has it as its username.
            for typed in ["@nobody", "Joe"] { try await expectEqual(gil.send(form, ["requester": typed]).status, 422) }
            _ = try await gil.send(form, ["requester": "@joe"])
            try await scene.say("Kept", in: path, as: scene.gil)
            try await expectEqual(scene.list("text", path + "/messages", as: scene.jo), ["Hello", "Kept"])
            let body = #"{"requester": "\#(ada)"}"#
            try await expectEqual(scene.client.send(.put, path + "/requester", as: scene.jo, body: body).status, 403)
            try await expectEqual(
                scene.client.send(.put, scene.raise("Own") + "/requester", body: body).code,
                "requester-fixed"
            )

            _ = try await gil.send(form, ["requester": ada, "name": "Lovelace"])
            try await expectEqual(scene.get(path, as: scene.jo).status, 404)
            expect(try await !scene.get("/v1/users/me/export", as: scene.jo).text.contains("Kept"))
            try await expectComparison(scene.client.send(.delete, "/v1/users/\(scene.jo.id)").status, <, 300)
            try await scene.runJobs()
            try await expectEqual(
                scene.list("subject", SupportScene.cases + "?q=lovelace+kept", as: scene.gil),
                [
                    "Help"
                ]
            )
        }
    }

    @Test func anAgentErasesACaseWithItsOriginals() async throws {
        try await SupportScene.run { scene in
            let from = "zebra <zebra@example.com>"
            let path = try await scene.mail(
                "zebra",
                from: from,
                "Message-ID: <zebra@example.com>\nCc: zebra2@example.com"
            )
            try await scene.merge(scene.mail("zebra again", from: from, "Subject: zebra"), into: path)
            for number in 0..<21 { try await scene.note("zebra \(number)", in: path, as: scene.gil) }
            try await scene.runJobs()
            expect(!tables(with: "zebra", scene).isEmpty)
            try await expectEqual(scene.client.send(.delete, scene.raise(), as: scene.jo).status, 403)
            try await expectEqual(scene.client.send(.delete, path, as: scene.gil).status, 204)
            for _ in 0..<2 { try await scene.runJobs(after: .hours(1)) }
            expectEqual(tables(with: "zebra", scene), [])
            try await expectEqual(scene.status(path), "closed")
        }
    }

    @Test func mailFromTheConfirmedAddressIsExportedAndErased() async throws {
        try await SupportScene.run { scene in
            try await scene.confirmAddress(of: scene.jo)
            let own = try await scene.mail("zebra", from: "zebra <\(joe)>", "Subject: zebra")
            for number in 0..<21 { try await scene.note("zebra \(number)", in: own, as: scene.gil) }
            try await scene.say("zebra answer", in: own, as: scene.gil)
            let adas = try await scene.mail("Hers", "Message-ID: <first@example.com>\nCc: \(joe)")
            try await scene.mail("zebra too", from: joe, "To: \(ada)\n\(reply)")
            try await scene.receive("From: \(joe)\nPrecedence: bulk\nReferences: <1@example.net>\n\nzebra held")
            try await scene.runJobs()
            let export = try await scene.get("/v1/users/me/export", as: scene.jo).json
            expectEqual(export["supportCases"].array?.map { $0["subject"].string }, ["zebra"])
            expectEqual(
                export["supportMails"].array?.map { $0["text"].string },
                ["zebra too", "zebra", "zebra answer"]
            )
            expectEqual(export["supportHeldMails"].array?.count, 1)

            try await expectComparison(scene.client.send(.delete, "/v1/users/\(scene.jo.id)").status, <, 300)
            for _ in 0..<2 { try await scene.runJobs(after: .hours(1)) }
            expectEqual(tables(with: "zebra", scene), [])
            try await expectEqual(scene.list("text", adas + "/messages", as: scene.gil), ["Hers", "(deleted)"])
            // Ada's own mail still says whom she copied: in its envelope and in its original.
            expectEqual(tables(with: joe, scene).count, 2)
        }
    }

    @Test func mailFromAReplacedAddressIsExportedAndErased() async throws {
        try await SupportScene.run { scene in
            try await scene.confirmAddress(of: scene.jo)
            try await scene.mail("zebra", from: joe, "Subject: zebra")
            try await scene.receive("From: \(joe)\nPrecedence: bulk\nReferences: <1@example.net>\n\nzebra held")
            try await expectEqual(
                scene.patch("/v1/users/me", as: scene.jo, #"{"email": "jo@example.net"}"#).status,
                200
            )
            try await scene.runJobs()
            let export = try await scene.get("/v1/users/me/export", as: scene.jo).json
            expectEqual(export["supportCases"].array?.count, 1)
            expectEqual(export["supportHeldMails"].array?.count, 1)

            try await expectComparison(scene.client.send(.delete, "/v1/users/\(scene.jo.id)").status, <, 300)
            for _ in 0..<2 { try await scene.runJobs(after: .hours(1)) }
            expectEqual(tables(with: "zebra", scene), [])
        }
    }

    @Test func anErasedManagerTakesOnlyTheirOwnWordsFromASharedCase() async throws {
        try await SupportScene.run { scene in
            let jo = scene.jo
            let cleo = try await scene.client.user("cleo")
            let id = try await scene.post("/v1/organizations", as: jo, #"{"name": "Water"}"#).json["id"].string ?? ""
            let member = "/v1/organizations/\(id)/members/\(cleo.id)"
            _ = try await scene.client.send(.put, member, as: jo, body: #"{"role": "manager"}"#)
            let path = try await scene.raise("zebra", by: cleo, #", "organizationId": "\#(id)""#)
            try await expectEqual(scene.client.send(.delete, member, as: jo).status, 204)
            try await scene.say("Ours", in: path, as: jo)
            try await scene.say("Soon", in: path, as: scene.gil)
            try await scene.runJobs()

            try await expectComparison(scene.client.send(.delete, "/v1/users/\(cleo.id)").status, <, 300)
            for _ in 0..<2 { try await scene.runJobs(after: .hours(1)) }
            try await expectEqual(scene.list("text", path + "/messages", as: scene.gil), ["(deleted)", "Ours", "Soon"])
            try await expectEqual(scene.status(path), "open")
            expect(try await !scene.get(path, as: scene.gil).text.contains("zebra"))
        }
    }

    /// Grant `support-organization-cases` ends with: removal.
    @Test func aRemovedManagerLearnsNothingNew() async throws {
        try await SupportScene.run { scene in
            let jo = scene.jo
            let cleo = try await scene.client.user("cleo")
            let id = try await scene.post("/v1/organizations", as: jo, #"{"name": "Water"}"#).json["id"].string ?? ""
            let member = "/v1/organizations/\(id)/members/\(cleo.id)"
            _ = try await scene.client.send(.put, member, as: jo, body: #"{"role": "manager"}"#)
            let path = try await scene.raise("Door", by: cleo, #", "organizationId": "\#(id)""#)
            try await expectEqual(scene.client.send(.delete, member, as: jo).status, 204)
            try await scene.say("zebra", in: path, as: jo)
            try await scene.post(path + "/close", as: jo)
            try await expectEqual(
                scene.post(path + "/rating", as: jo, #"{"score": 5, "comment": "zebra"}"#).status,
                201
            )

            try await expectEqual(scene.get(path + "/messages", as: cleo).status, 404)
            for query in ["", "?q=zebra", "?q=1001"] {
                try await expectEqual(scene.list("id", SupportScene.cases + query, as: cleo), [])
            }
            try await expectEqual(scene.notices(of: cleo), [])
            expectNotContains(scene.mails(to: "cleo@example.org").joined(), "zebra")
            let export = try await scene.get("/v1/users/me/export", as: cleo).text
            expectContains(export, "About Door")
            expectNotContains(export, "zebra")
        }
    }

    @Test func anAgentLogsACall() async throws {
        try await SupportScene.run { scene in
            let gil = try await scene.browser(scene.gil)
            let form = try await gil.open("/support/call").form()
            let typed = ["requester": "+49 30 901820", "name": "Ada", "subject": "Receipt", "text": "It is missing"]
            let page = try await gil.send(form, typed)
            expectContains(page.text, "by telephone, logged by Name of gil")
            expectContains(page.text, "+49 30 901820")
            try await expectEqual(gil.send(form, typed).address, page.address)
            try await scene.post(
                "/v1/support/calls",
                as: scene.gil,
                #"{"requester": "joe", "subject": "Door", "text": "Shut"}"#
            )
            try await expectEqual(scene.list("subject", SupportScene.cases, as: scene.jo), ["Door"])
            try await expectEqual(scene.notices(of: scene.jo), ["[#1002] New support case"])
        }
    }

    @Test func aVisitorAsksWithinTheQuotas() async throws {
        try await SupportScene.run { scene in
            let visitor = Browser(scene.client.client)
            let form = try await visitor.open("/support").form()
            let typed = ["email": ada, "subject": "zebra", "text": "I cannot sign in"]
            for _ in 0..<2 { expect(try await visitor.send(form, typed).text.contains("It is case 1001")) }
            expect(try await !scene.lastMail(to: ada).text.contains("zebra"))

            func ask(_ address: String, _ number: Int) async throws -> Int {
                let body = #"{"email": "\#(address)", "subject": "Help", "text": "Question \#(number)"}"#
                return try await scene.client.send(.post, "/v1/support/questions", [.authorization: ""], body: body)
                    .status
            }
            try await expectEqual(ask("no address", 1), 422)
            for number in 2...6 {
                try await expectEqual(ask("ada+\(number)@example.com", number), number < 6 ? 202 : 429)
            }
            scene.settings.set(.supportVisitorCases, to: 5)
            let refused = try await visitor.send(form, typed.merging(["email": "ben@example.com"]) { $1 })
            expectEqual(refused.status, 429)
            expectContains(refused.text, "I cannot sign in")
        }
    }

    @Test func theAPIAcceptsTabsAsTheFormDoes() async throws {
        try await SupportScene.run { scene in
            let response = try await scene.say(#"\tMay\t$50"#, in: scene.raise(), as: scene.jo)
            expectEqual(response.json["text"].string, "May    $50")
        }
    }
}
