import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport
@testable import DomainCore

/// The administrators' routes for cluster-wide settings.
@Suite struct ConfigRouteTests {
    @Test func effectsAreHeldAndReleased() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let path = "/v1/config/effects"
            let first = try await client.send(.get, path)
            expectEqual(first.json["value"].string, "run")
            expectNil(first.json["changedAt"].string)
            let tag = try require(first.headers[.eTag])
            let body = #"{"value": "hold", "comment": "A copy"}"#
            try await expectEqual(client.send(.put, path, body: body).status, 428)
            let held = try await client.send(.put, path, [.ifMatch: tag], body: body)
            expectEqual(held.status, 200)
            expectEqual(held.json["value"].string, "hold")
            expectEqual(held.json["comment"].string, "A copy")
            try await expectEqual(client.send(.put, path, [.ifMatch: tag], body: body).status, 412)
            let wrong = try await client.send(.put, path, [.ifMatch: tag], body: #"{"value": "stop"}"#)
            expectEqual(wrong.status, 422)
            expectEqual(wrong.json["errors"].array?.first?["pointer"].string, "/value")
            let all = try await client.send(.get, "/v1/config").json["items"].array
            expectEqual(all?.first?["value"].string, "hold")
            try await expectEqual(client.send(.get, "/v1/config/nothing").status, 404)
        }
    }

    @Test func changesAreVersionedListedAndRolledBack() async throws {
        try await TestServer().test { client async throws in
            let first = try await client.configure("tickets.holdSeconds", "120")
            expectEqual(first.json["value"].int, 120)
            expectEqual(first.json["default"].int, 600)
            expectEqual(first.json["version"].int, 1)
            expectEqual(first.json["changedBy"].string, "1")
            try await client.configure("effects", #""hold""#)
            try await client.configure("tickets.holdSeconds", "60")
            let body = #"{"version": 1, "comment": "Too short"}"#
            let back = try await client.send(.post, "/v1/config/rollback", [.idempotencyKey: "k"], body: body)
            expectEqual(back.json["version"].int, 4, "\(back.text)")
            expectEqual(back.json["changes"].array?.count, 1, "\(back.text)")
            let again = try await client.send(.post, "/v1/config/rollback", [.idempotencyKey: "k"], body: body)
            expectEqual(again.text, back.text)
            try await expectEqual(client.send(.get, "/v1/config/effects").json["value"].string, "hold")
            let all = try await client.send(.get, "/v1/config/history").json["items"].array
            expectEqual(all?.map { $0["version"].int }, [4, 3, 2, 1])
            let one = try await client.send(.get, "/v1/config/history?name=tickets.holdSeconds").json["items"].array
            expectEqual(one?.map { $0["value"].int }, [120, 60, 120])
            let path = "/v1/config/tickets.holdSeconds"
            try await expectEqual(client.send(.delete, path, [.ifMatch: "\"3\""]).status, 412)
            try await expectEqual(client.send(.delete, path, [.ifMatch: "\"4\""]).status, 204)
            try await expectEqual(client.send(.get, path).json["source"].string, "default")
            let nodes = try await client.send(.get, "/v1/cluster").json["nodes"].array
            expectEqual(nodes?.map { $0["configVersion"].int }, [5, 0])
        }
    }

    @Test func aRefusalNamesTheRuleAndChangesNothing() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let before = server.backend.contents
            for value in ["0", "86401", "1.5", "null", #""60""#, "[60]", "99999999999999999999"] {
                let error = try await client.configure("tickets.holdSeconds", value, expecting: 422).json["errors"]
                expectEqual(error.array?.first?["detail"].string, "must be a whole number from 1 to 86400")
            }
            for method in [HTTPRequest.Method.get, .put, .delete] {
                try await expectEqual(client.send(method, "/v1/config/http.listen").code, "not-dynamic")
            }
            try await expectEqual(client.send(.post, "/v1/config/rollback", body: #"{"version": 1}"#).status, 422)
            try await expectEqual(client.send(.get, "/v1/config/history?name=colour").status, 422)
            expectEqual(server.backend.contents, before)
        }
    }

    @Test func theListHasEverySettingOnceAndEachDefaultKeepsItsRule() async throws {
        let server = try await TestServer()
        let declared = server.platform.configuration.settings.all
        for setting in declared { expect(setting.normalized(setting.encodedDefault) != nil, "\(setting.name)") }
        let names = try await server.test { client async throws in
            var names: [String] = []
            var cursor: String? = ""
            while let position = cursor {
                let page = try await client.send(.get, "/v1/config?limit=7" + position).json
                names += page["items"].array?.compactMap { $0["name"].string } ?? []
                cursor = page["nextCursor"].string.map { "&cursor=" + $0 }
            }
            return names
        }
        expectEqual(names.sorted(), declared.map(\.name))
    }

    @Test func rateLimitsChangeButNeverKeepAnAdminFromChangingThemBack() async throws {
        try await TestServer().test { client async throws in
            let user = try await client.user("amelie")
            try await client.configure("http.signUpsPerMinute", "1")
            try await expectEqual(client.signUp("berta").status, 429)
            try await client.configure("http.userRequestsPerSecond", "1")
            let first = try await client.send(.get, "/v1/wallet", as: user)
            expectEqual(first.status, 200)
            expectEqual(first.headers[.rateLimitPolicy], #""user";q=1;w=1"#)
            try await expectEqual(client.send(.get, "/v1/wallet", as: user).status, 429)
            try await expectEqual(client.send(.get, "/v1/config", as: user).status, 429)
            try await expectEqual(client.send(.get, "/v1/cluster").status, 429)
            let back = try await client.send(.post, "/v1/config/rollback", body: #"{"version": 0}"#)
            expectEqual(back.status, 200)
            try await expectEqual(
                client.send(.get, "/v1/wallet", as: user).headers[.rateLimitPolicy],
                #""user";q=200;w=1"#
            )
        }
    }

    @Test func servicesFollowTheirSettings() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let values = [
                "security.tokenSeconds": "120",
                "security.declinesPerUser": "3",
                "security.declinesPerAddress": "4", "events.listing": #""approved""#, "gateway.answerSeconds": "9",
                "notifications.unconfirmedPerDay": "0", "notifications.firstRetrySeconds": "2",
                "tickets.holdSeconds": "30", "tickets.paymentSeconds": "31", "tickets.offerSeconds": "32",
            ]
            for (name, value) in values { try await client.configure(name, value) }
            try await expectEqual(client.login("admin", "secret").json["expiresIn"].int, 120)
        }
        let platform = server.platform
        let registry = server.platform.registry
        expect(platform.policy.listsApprovedOnly)
        expectEqual(platform.policy.declinesPerAddress, 4)
        expectEqual(platform.payments.cardTesting.perUser, 3)
        expectEqual(platform.payments.answerTime, .seconds(9))
        let mail = registry[NotificationSettings.self]
        let tickets = registry[TicketSettings.self]
        expectEqual(mail.unconfirmedPerDay, 0)
        expectEqual(mail.firstRetrySeconds, 2)
        expectEqual([tickets.holdSeconds, tickets.paymentSeconds, tickets.offerSeconds], [30, 31, 32])
    }

    @Test func aRestartedNodeReadsTheConfigurationBeforeItServes() async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.awaitsConfiguration = true
        let server = try await TestServer(options)
        let services = server.platform.services
        let settings = ClusterSettings(of: Capabilities.all)
        let elsewhere = ConfigurationStore(services, settings: settings, effects: Effects(services, cluster: ""))
        _ = try await elsewhere.set("http.userRequestsPerSecond", to: 7, ifTag: .zero, by: ConfigurationAuthor(nil))
        try await server.test { client async throws in
            server.backend.failures = FailureOdds(noLeader: 1_000)
            try await expectEqual(client.send(.get, "/v1/config").code, "no-leader")
            try await expectEqual(client.send(.get, "/v1/cluster").status, 200)
            server.backend.failures = .none
            try await expectEqual(client.send(.get, "/v1/config").headers[.rateLimitPolicy], #""user";q=7;w=1"#)
        }
    }

    @Test func anErasedAdminLeavesTheValuesButNoNameOrComment() async throws {
        try await PersonalDataScene.run { scene in
            let store = scene.server.platform.configuration
            let client = scene.client
            let author = ConfigurationAuthor(scene.zeldaID, comment: "Zelda asked")
            _ = try await store.set("log.level", to: "debug", ifTag: .zero, by: author)
            _ = try await store.set("effects", to: "run", ifTag: store.status(of: "effects").tag, by: author)
            let export = try await client.send(.get, "/v1/users/me/export", as: scene.zelda)
            expectEqual(export.json["configurationChanges"].array?.map { $0["name"].string }, ["effects", "log.level"])
            try await expectComparison(client.send(.delete, "/v1/users/\(scene.zelda.id)").status, <, 300)
            try await scene.runJobs(after: .seconds(5))
            for path in ["/v1/config", "/v1/config/history"] {
                let text = try await client.send(.get, path).text
                expectContains(text, "debug")
                expectNotContains(text, "Zelda")
                expectNotContains(text, "changedBy")
            }
        }
    }
}
