import HTTPTypes
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

@Suite struct EventRouteTests {
    @Test func anEventIsCreatedReadAndUpdated() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let body = """
                {"name": "Run for the well", "description": "Ten miles", "currency": "USD",
                 "goal": {"amount": 500000, "currency": "USD"}, "startsAt": "2027-05-01T09:00:00+02:00",
                 "endsAt": "2027-05-01T12:00:00Z", "timeZone": "Europe/Berlin", "location": "Berlin", "capacity": 300}
                """
            let made = try await client.send(.post, "/v1/events", as: .organizer, body: body)
            expectEqual(made.status, 201)
            let id = try require(made.json["id"].string)
            expectEqual(made.headers[.location], "/v1/events/\(id)")
            let tag = try require(made.headers[.eTag])
            let read = try await client.send(.get, "/v1/events/\(id)", as: nil)
            expectEqual(read.headers[.eTag], tag)
            expectEqual(read.json["startsAt"].string, "2027-05-01T07:00:00.000Z")
            expectEqual(read.json["goal"]["amount"].int, 500_000)
            expectEqual(read.json["capacity"].int, 300)
            expectEqual(read.json["status"].string, "open")
            expect(read.json["createdAt"].string != nil)
            try await expectEqual(client.send(.get, "/v1/events/\(id)", as: nil, [.ifNoneMatch: tag]).status, 304)
            let changed = try await client.send(
                .patch,
                "/v1/events/\(id)",
                as: .organizer,
                [.ifMatch: tag],
                body: #"{"name": "Walk for the well", "capacity": null, "goal": 7}"#
            )
            expectEqual(changed.status, 200)
            expectEqual(changed.json["name"].string, "Walk for the well")
            expectEqual(changed.json["capacity"], .null)
            expectEqual(changed.json["goal"]["amount"].int, 7)
            expectEqual(changed.json["location"].string, "Berlin")
            let again = try await client.send(.get, "/v1/events/\(id)", as: nil)
            expectEqual(again.headers[.eTag], changed.headers[.eTag])
            expectEqual(again.json, changed.json)
        }
    }

    @Test func anUpdateRequiresIfMatch() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let id = try await client.event()
            let body = #"{"name": "Other"}"#
            let unnamed = try await client.send(.patch, "/v1/events/\(id)", as: .organizer, body: body)
            expectEqual(unnamed.status, 428)
            expectEqual(unnamed.code, "precondition-required")
            for tag in ["\"1\"", "W/\"1\"", "\"x\""] {
                let stale = try await client.send(
                    .patch,
                    "/v1/events/\(id)",
                    as: .organizer,
                    [.ifMatch: tag],
                    body: body
                )
                expectEqual(stale.status, 412, "\(tag)")
                expectEqual(stale.code, "precondition-failed", "\(tag)")
            }
        }
    }

    @Test func onlyItsOwnerMayChangeAnEvent() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let id = try await client.event()
            let tag = try require(try await client.send(.get, "/v1/events/\(id)").headers[.eTag])
            let patch = try await client.send(.patch, "/v1/events/\(id)", as: .stranger, [.ifMatch: tag], body: "{}")
            expectEqual(patch.status, 403)
            try await expectEqual(client.send(.post, "/v1/events/\(id)/close", as: .stranger).status, 403)
            try await expectEqual(client.send(.post, "/v1/events/5/close", as: .organizer).status, 404)
            try await expectEqual(client.send(.get, "/v1/events/5").status, 404)
            try await expectEqual(client.send(.get, "/v1/events/5/totals").status, 404)
            try await expectEqual(client.send(.get, "/v1/events/5/donations").status, 404)
            let foreign = #"{"name": "A", "currency": "USD", "organizationId": "5"}"#
            try await expectEqual(client.send(.post, "/v1/events", as: .organizer, body: foreign).status, 403)
        }
    }

    @Test func anIllegalTransitionListsTheLegalOnes() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let id = try await client.event()
            let closed = try await client.send(.post, "/v1/events/\(id)/close", as: .organizer)
            expectEqual(closed.json["status"].string, "closed")
            expectEqual(closed.headers[.eTag], (try await client.send(.get, "/v1/events/\(id)").headers[.eTag]))
            let again = try await client.send(.post, "/v1/events/\(id)/close", as: .organizer)
            expectEqual(again.status, 409)
            expectEqual(again.code, "illegal-transition")
            expectEqual(again.json["possible"], .array([.string("cancelled")]))
            try await expectEqual(client.send(.post, "/v1/events/\(id)/cancel", as: .organizer).status, 200)
            let end = try await client.send(.post, "/v1/events/\(id)/close", as: .organizer)
            expectEqual(end.status, 409)
            expectEqual(end.json["possible"], .array([]))
        }
    }

    @Test func anOptionalIdempotencyKeyIsHonoured() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let body = #"{"name": "A", "currency": "USD"}"#
            let first = try await client.send(.post, "/v1/events", as: .organizer, key: "e", body: body)
            let again = try await client.send(.post, "/v1/events", as: .organizer, key: "e", body: body)
            expectEqual(again.bytes, first.bytes)
            expectEqual(again.headers[.idempotentReplayed], "true")
            expectEqual(again.headers[.eTag], first.headers[.eTag])
            let id = try require(first.json["id"].string)
            var tags: Set<String?> = []
            for isReplay in [nil, "true"] {
                let closed = try await client.send(.post, "/v1/events/\(id)/close", as: .organizer, key: "c")
                expectEqual(closed.status, 200)
                expectEqual(closed.headers[.idempotentReplayed], isReplay)
                tags.insert(closed.headers[.eTag])
            }
            expectEqual(tags, [try await client.send(.get, "/v1/events/\(id)").headers[.eTag]])
        }
    }

    @Test(arguments: [
        (#"{"currency": "USD"}"#, "/name"), (#"{"name": "A"}"#, "/currency"),
        (#"{"name": "", "currency": "USD"}"#, "/name"), (#"{"name": 5, "currency": "USD"}"#, "/name"),
        (#"{"name": "A", "currency": "EURO"}"#, "/currency"),
        (#"{"name": "A", "currency": "SE\u212a"}"#, "/currency"),
        (#"{"name": "A", "currency": "USD", "goal": -1}"#, "/goal"),
        (#"{"name": "A", "currency": "USD", "goal": 1.5}"#, "/goal"),
        (#"{"name": "A", "currency": "USD", "goal": {"amount": 5, "currency": "EUR"}}"#, "/goal/currency"),
        (#"{"name": "A", "currency": "USD", "timeZone": "Mars/Base"}"#, "/timeZone"),
        (#"{"name": "A", "currency": "USD", "timeZone": "Asia/\u212aolkata"}"#, "/timeZone"),
        (#"{"name": "A", "currency": "USD", "startsAt": "tomorrow"}"#, "/startsAt"),
        (#"{"name": "A", "currency": "USD", "startsAt": "2027-02-30T00:00:00Z"}"#, "/startsAt"),
        (
            #"{"name": "A", "currency": "USD", "startsAt": "2027-01-02T00:00:00Z", "endsAt": "2027-01-01T00:00:00Z"}"#,
            "/endsAt"
        ),
        (#"{"name": "A", "currency": "USD", "capacity": 0}"#, "/capacity"),
        (#"{"name": "A", "currency": "USD", "capacity": "5"}"#, "/capacity"),
        (#"{"name": "A", "currency": "USD", "organizationId": 5}"#, "/organizationId"),
        (#"{"name": "A", "currency": "USD", "status": "open"}"#, "/status"),
        (#"{"name": "A", "name": "B", "currency": "USD"}"#, "/name"),
    ])
    func validationErrorsNameTheirField(body: String, pointer: String) async throws {
        let server = try await TestServer.withOperators()
        let before = server.backend.contents
        try await server.testAsOperators { client async throws in
            for key in [nil, "e"] {
                let answer = try await client.send(.post, "/v1/events", as: .organizer, key: key, body: body)
                expectEqual(answer.status, 422)
                expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer)
            }
        }
        expectEqual(server.backend.contents, before)
    }

    @Test func allEventsAreListedNewestFirst() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            var made: [String] = []
            for _ in 0..<3 { made.append(try await client.event()) }
            let first = try await client.send(.get, "/v1/events?limit=2", as: nil).json
            expectEqual(first["items"].array?.map { $0["id"].string }, [made[2], made[1]])
            let cursor = try require(first["nextCursor"].string)
            let rest = try await client.send(.get, "/v1/events?cursor=\(cursor)", as: nil).json
            expectEqual(rest["items"].array?.map { $0["id"].string }, [made[0]])
        }
    }

    @Test func eventsAreFilteredAndSearched() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            let open = try await client.event()
            let closed = try await client.event("EUR")
            _ = try await client.send(.post, "/v1/events/\(closed)/close", as: .organizer)
            let owner = try await client.send(.get, "/v1/events/\(open)").json["ownerId"].string ?? ""
            for (query, found) in [
                ("status=open", [open]), ("status=closed", [closed]), ("status=cancelled", []),
                ("ownerId=\(owner)", [closed, open]), ("ownerId=5", []), ("organizationId=5", []),
                ("search=VILLAGE%20well", [closed, open]), ("search=village%20bridge", []),
                ("status=open&search=Well&limit=1", [open]),
            ] as [(String, [String])] {
                let items = try await client.send(.get, "/v1/events?\(query)", as: nil).json["items"].array
                expectEqual(items?.compactMap { $0["id"].string }, found, "\(query)")
            }
            for query in ["status=gone", "ownerId=x", "organizationId=", "search="] {
                try await expectEqual(client.send(.get, "/v1/events?\(query)", as: nil).status, 422, "\(query)")
            }
        }
    }

    @Test func pagesAreLimitedInBytes() async throws {
        try await TestServer.withOperators().testAsOperators { client async throws in
            var made: [String] = []
            for _ in 0..<60 { made.append(try await client.largeEvent()) }
            var seen: [String] = []
            var path: String? = "/v1/events?limit=1000"
            var pages = 0
            while let uri = path {
                let page = try await client.send(.get, uri, as: nil)
                expectEqual(page.status, 200)
                expectComparison(page.bytes.count, <, 1_100_000)
                seen += page.json["items"].array?.compactMap { $0["id"].string } ?? []
                path = page.json["nextCursor"].string.map { "/v1/events?limit=1000&cursor=\($0)" }
                pages += 1
            }
            expectEqual(pages, 2)
            expectEqual(seen, made.reversed())
        }
    }

    /// A write always gets its response, however large.
    @Test func readsBeyondTheMemoryBudgetAreRefused() async throws {
        try await TestServer.withOperators(heldBytesLimit: 50_000).testAsOperators { client async throws in
            for _ in 0..<3 { _ = try await client.largeEvent() }
            let refused = try await client.send(.get, "/v1/events", as: nil)
            expectEqual(refused.status, 503)
            expectEqual(refused.code, "overloaded")
            expectEqual(refused.headers[.retryAfter], "1")
            for limit in [1, 2, 1, 2] {
                let page = try await client.send(.get, "/v1/events?limit=\(limit)", as: nil)
                expectEqual(page.status, 200)
                expectEqual(page.json["items"].array?.count, limit)
            }
        }
    }
}
