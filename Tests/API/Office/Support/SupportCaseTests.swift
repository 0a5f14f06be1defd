import Domain
import Foundation
import HTTPTypes
import KVStore
import TestAssertions
import Testing

@testable import API
@testable import APIOffice
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

@Suite struct SupportCaseTests {
    @Test func aCaseGoesThroughItsLifeCycle() async throws {
        try await SupportScene.run { scene in
            let jo = scene.jo
            let gil = scene.gil
            let path = try await scene.raise()
            let new = try await scene.get(path, as: jo).json
            expectEqual(new["number"].int, 1_001)
            expectEqual(new["status"].string, "new")
            expectEqual(new["team"].string, "general")
            try await expectEqual(scene.post(path + "/wait", as: gil).code, "illegal-transition")
            try await expectEqual(scene.post(path + "/claim", as: jo).status, 403)
            try await expectEqual(scene.patch(path, as: jo, #"{"priority": "urgent"}"#).status, 403)
            try await expectEqual(scene.say("Psst", in: path, as: jo, #", "internal": true"#).status, 403)
            try await expectEqual(scene.post(path + "/rating", as: jo, #"{"score": 5}"#).code, "not-closed")

            try await scene.say("Hello", in: path, as: gil)
            try await expectEqual(scene.get(path, as: jo).json["assigneeId"].string, gil.id)
            let pending = try await scene.post(path + "/wait", as: gil)
            expectEqual(pending.json["status"].string, "pending")
            try await expectEqual(scene.post(path + "/wait", as: gil).bytes, pending.bytes)
            try await scene.say("Here", in: path, as: jo)
            try await expectEqual(scene.status(path), "open")
            try await expectEqual(scene.post(path + "/close", as: jo).json["status"].string, "closed")
            try await expectEqual(scene.post(path + "/rating", as: gil, #"{"score": 5}"#).status, 403)
            try await expectEqual(scene.post(path + "/rating", as: jo, #"{"score": 4}"#).status, 201)
            try await expectEqual(scene.post(path + "/rating", as: jo, #"{"score": 1}"#).code, "already-rated")
            try await expectEqual(scene.post(path + "/reopen", as: jo).json["status"].string, "open")

            try await scene.post(path + "/wait", as: gil)
            try await scene.runJobs(after: .hours(14 * 24 - 1))
            try await expectEqual(scene.status(path), "pending")
            try await scene.runJobs(after: .hours(2))
            try await expectEqual(scene.status(path), "closed")
            try await scene.runJobs(after: .hours(30 * 24 + 1))
            try await expectEqual(scene.say("Late", in: path, as: jo).code, "illegal-transition")
            try await expectEqual(scene.post(path + "/reopen", as: jo).code, "illegal-transition")
            let events = [
                "created", "answered", "waiting", "replied", "closed", "rated", "reopened", "waiting", "expired",
                "archived",
            ]
            try await expectEqual(scene.list("event", path + "/history", as: gil), events)
        }
    }

    @Test func ofTwoAgentsOneGetsTheCase() async throws {
        try await SupportScene.run { scene in
            let path = try await scene.raise()
            @Sendable func claim(_ agent: TestUser) async throws -> APIResponse {
                let headers: HTTPFields = [.authorization: agent.authorization, .idempotencyKey: "k"]
                return try await scene.client.send(.post, path + "/claim", headers)
            }
            async let first = claim(scene.gil)
            async let second = claim(scene.hana)
            let answers = try await [first, second]
            expectEqual(answers.map(\.status).sorted(), [200, 409])
            let (winner, loser) = answers[0].status == 200 ? (scene.gil, scene.hana) : (scene.hana, scene.gil)
            expectAll(answers) { $0.json["assigneeId"].string == winner.id }
            let replayed = try await claim(loser)
            let keyless = try await scene.post(path + "/claim", as: loser)
            expectEqual(replayed.headers[.idempotentReplayed], "true")
            for refusal in [replayed, keyless] {
                expectEqual(refusal.code, "already-claimed")
                expectEqual(refusal.json["assigneeId"].string, winner.id)
            }
            try await expectEqual(scene.post(path + "/claim", as: winner).status, 200)
        }
    }

    @Test func aRepeatedRequestHasOneEffect() async throws {
        try await SupportScene.run { scene in
            let headers: HTTPFields = [.authorization: scene.jo.authorization, .idempotencyKey: "k"]
            for _ in 0..<2 {
                let new = try await scene.client.send(
                    .post,
                    SupportScene.cases,
                    headers,
                    body: #"{"subject": "A", "text": "B"}"#
                )
                let path = try require(new.headers[.location])
                try await expectEqual(
                    scene.client.send(.post, path + "/messages", headers, body: #"{"text": "C"}"#).status,
                    201
                )
                try await expectEqual(scene.list("text", path + "/messages", as: scene.jo), ["B", "C"])
            }
            try await expectEqual(scene.get(scene.raise(), as: scene.jo).json["number"].int, 1_002)
        }
    }

    @Test func aUserRaisesALimitedNumberOfCasesADay() async throws {
        try await SupportScene.run { scene in
            let allowance = Allowance.messages(to: "support \(scene.jo.id)", perDay: SupportLimits.casesPerDay)
            _ = try await scene.server.platform.services.database.transact { txn in
                for _ in 1..<SupportLimits.casesPerDay { _ = try await allowance.take(at: txn.now(), txn) }
            }
            _ = try await scene.raise()
            let body = #"{"subject": "A", "text": "B"}"#
            try await expectEqual(scene.post(SupportScene.cases, as: scene.jo, body).code, "too-many-cases")
            try await scene.runJobs(after: .hours(24))
            _ = try await scene.raise()
        }
    }

    @Test func targetsCountWorkingTimeAndEachMissIsReportedOnce() async throws {
        try await SupportScene.run { scene in
            let gil = scene.gil
            let path = try await scene.raise()
            func dues() async throws -> [String?] {
                let found = try await scene.get(path, as: gil).json
                return ["answerDue", "closeDue"].map { found[$0].string.map { String($0.prefix(13)) } }
            }
            try await expectEqual(dues(), ["2025-06-16T17", "2025-06-20T17"])
            try await scene.patch(path, as: gil, #"{"priority": "urgent", "assigneeId": "\#(gil.id)"}"#)
            try await expectEqual(dues(), ["2025-06-16T10", "2025-06-16T17"])
            try await scene.post(path + "/wait", as: gil)
            try await expectEqual(dues(), ["2025-06-16T10", nil])

            // To Tuesday, just after 15:00. Eight working hours from then end on Wednesday.
            try await scene.runJobs(after: .hours(48))
            try await expectEqual(scene.get(path, as: scene.jo).json["escalated"], .bool(true))
            try await scene.say("Well?", in: path, as: scene.jo)
            try await scene.say("Sorry", in: path, as: gil)
            try await expectEqual(dues(), [nil, "2025-06-18T15"])
            try await scene.runJobs(after: .hours(25))
            try await scene.post(path + "/close", as: gil)
            try await expectEqual(dues(), [nil, nil])
            try await scene.post(path + "/reopen", as: gil)
            try await scene.runJobs(after: .hours(100))
            let overdue = ["[#1001] The first answer is overdue", "[#1001] Closing the case is overdue"]
            try await expectEqual(scene.notices(of: gil).filter { $0.contains("overdue") }, overdue)
            expect(try await scene.notices(of: scene.jo).allSatisfy { !$0.contains("overdue") })
        }
    }

    @Test func aMergedCaseContinuesInItsTarget() async throws {
        try await SupportScene.run { scene in
            let a = try await scene.raise("A")
            let b = try await scene.raise("B")
            let c = try await scene.raise("C")
            try await expectEqual(scene.merge(a, into: scene.raise(by: scene.hana)).code, "not-mergeable")
            try await expectEqual(scene.merge(a, into: a).code, "not-mergeable")
            try await expectEqual(scene.merge(a, into: "/5").status, 422)
            let merged = try await scene.merge(a, into: b)
            expectEqual(merged.json["status"].string, "closed")
            expectEqual(merged.json["mergedInto"].string, SupportScene.id(in: b))
            try await expectEqual(scene.merge(a, into: b).bytes, merged.bytes)
            try await expectEqual(scene.merge(b, into: a).code, "not-mergeable")
            try await expectEqual(scene.merge(a, into: c).code, "illegal-transition")
            try await expectEqual(scene.post(a + "/reopen", as: scene.jo).code, "illegal-transition")
            try await scene.merge(b, into: c)
            try await expectEqual(scene.say("Later", in: a, as: scene.jo).json["caseId"].string, SupportScene.id(in: c))
            try await expectEqual(scene.status(a), "closed")
            try await expectEqual(
                scene.list("text", c + "/messages", as: scene.jo),
                [
                    "About A", "About B", "About C", "Later",
                ]
            )
        }
    }

    @Test func noticesGoToTheAssigneeOrElseTheTeam() async throws {
        try await SupportScene.run { scene in
            let gil = scene.gil
            let hana = scene.hana
            func putTeam(_ name: String, _ member: TestUser) async throws -> APIResponse {
                let body = #"{"members": ["\#(member.id)"], "categories": ["Rückzahlung"]}"#
                return try await scene.client.send(.put, "/v1/support/teams/" + name, body: body)
            }
            try await expectEqual(
                putTeam("money", scene.jo).json["errors"].array?.first?["pointer"].string,
                "/members/0"
            )
            try await expectEqual(putTeam("general", hana).status, 422)
            try await expectEqual(putTeam("big%20money", hana).status, 200)
            try await expectEqual(putTeam("other", gil).json["errors"].array?.first?["pointer"].string, "/categories/0")
            try await expectEqual(scene.list("name", "/v1/support/teams", as: gil), ["big money"])

            let path = try await scene.raise("A", #", "category": "RUCKZAHLUNG""#)
            try await expectEqual(scene.get(path, as: gil).json["team"].string, "big money")
            _ = try await scene.raise("B")
            try await scene.runJobs()
            try await scene.post(path + "/claim", as: gil)
            try await scene.say("More", in: path, as: scene.jo)
            try await scene.say("Answer", in: path, as: gil)
            try await expectEqual(
                scene.notices(of: hana).sorted(),
                ["[#1001] New support case", "[#1002] New support case"]
            )
            try await expectEqual(scene.notices(of: gil), ["[#1002] New support case", "[#1001] New message"])
            try await expectEqual(scene.notices(of: scene.jo).count, 2)
            expectEqual(
                scene.mails(to: "joe@example.org").count { $0.contains("Answer") && $0.contains("Reply-To") },
                1
            )

            try await expectEqual(scene.patch(path, as: gil, #"{"team": "none"}"#).status, 422)
            try await expectEqual(scene.patch(path, as: gil, #"{"assigneeId": "\#(scene.jo.id)"}"#).status, 422)
            try await expectEqual(scene.patch(path, as: gil, #"{"category": null}"#).json["team"].string, "general")
            try await expectEqual(scene.client.send(.delete, "/v1/support/teams/Big%20Money").status, 204)
        }
    }

    @Test func moreAgentsThanFitOneCommitAreNotifiedOnce() async throws {
        try await SupportScene.run { scene in
            var agents = [scene.gil]
            for number in 1...20 { agents.append(try await SupportScene.agent("agent\(number)", scene.client)) }
            _ = try await scene.raise()
            for agent in agents { try await expectEqual(scene.notices(of: agent), ["[#1001] New support case"]) }
        }
    }

    @Test func listsShowOrganizersTheirOrganizationsCasesAndAgentsAll() async throws {
        try await SupportScene.run { scene in
            let jo = scene.jo
            let cleo = try await scene.client.user("cleo")
            let cases = SupportScene.cases
            let id = try require(
                try await scene.post("/v1/organizations", as: jo, #"{"name": "Water"}"#).json["id"].string
            )
            let member = "/v1/organizations/\(id)/members/\(cleo.id)"
            let shared = try await scene.raise("Shared café", #", "organizationId": "\#(id)""#)
            let own = try await scene.raise("Private")
            let foreign = #"{"subject": "A", "text": "B", "organizationId": "\#(id)"}"#
            try await expectEqual(scene.post(cases, as: cleo, foreign).status, 422)
            try await expectComparison(
                scene.client.send(.put, member, as: jo, body: #"{"role": "manager"}"#).status,
                <,
                300
            )
            try await expectEqual(scene.list("subject", cases, as: cleo), ["Shared café"])
            try await expectEqual(scene.list("subject", cases, as: jo), ["Private", "Shared café"])
            try await expectEqual(scene.list("subject", cases + "?q=1002", as: cleo), [])
            try await expectEqual(scene.merge(own, into: shared).code, "not-mergeable")

            try await scene.say("The roof leaks", in: shared, as: cleo)
            try await scene.say("We come", in: shared, as: scene.gil)
            try await expectEqual(scene.notices(of: cleo), ["[#1001] New message"])
            for query in ["q=CAFE", "q=leaks+roof", "q=%231001", "status=open", "assigneeId=\(scene.gil.id)"] {
                try await expectEqual(
                    scene.list("subject", "\(cases)?\(query)", as: scene.hana),
                    ["Shared café"],
                    "\(query)"
                )
            }
            let cursor = try require(try await scene.get(cases + "?limit=1", as: jo).json["nextCursor"].string)
            try await expectEqual(scene.list("subject", "\(cases)?cursor=\(cursor)", as: jo), ["Shared café"])
            try await expectEqual(scene.client.send(.delete, member, as: jo).status, 204)
            try await expectEqual(scene.get(shared, as: cleo).status, 404)
        }
    }

    @Test func aRequesterWithoutAnAccountIsAnsweredByMail() async throws {
        try await SupportScene.run { scene in
            let platform = scene.server.platform
            let id = SupportCaseID(900_001)
            let sender = SupportParty.mail("x@example.com")
            let path = "\(SupportScene.cases)/\(id)"
            _ = try await platform.services.database.transact { txn in
                var first = SupportMessageDraft(SupportMessageID(900_002), text: "Buy pills\r\n", author: sender)
                first.mailID = "<first@example.com>"
                return try await platform.supportCases.open(id, subject: "Pills", first, in: txn)
            }
            try await scene.post(path + "/claim", as: scene.gil)
            try await scene.runJobs()
            try await scene.say("No thanks", in: path, as: scene.gil)
            try await scene.runJobs()
            let mails = scene.mails(to: "x@example.com")
            try requireComparison(mails.count, ==, 2)
            let subject = Data("[#1001] We have received your message".utf8).base64EncodedString()
            expectContains(mails[0], "Subject: =?utf-8?B?\(subject)?=")
            expectNotContains(mails[0].replacing("=\r\n", with: "").lowercased(), "pills")
            expectContains(mails[1], "No thanks")
            expectContains(mails[1], "In-Reply-To: <first@example.com>")

            try await scene.post(path + "/close", as: scene.gil)
            _ = try await platform.services.database.transact { txn in
                var away = SupportMessageDraft(SupportMessageID(900_003), text: "I am away", author: sender)
                away.isAutomatic = true
                return try await platform.supportCases.add(away, fromRequesterTo: id, in: txn)
            }
            try await expectEqual(scene.status(path), "closed")
        }
    }
}
