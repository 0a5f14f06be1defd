import HTTPTypes
import HummingbirdTesting
import KVStore
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct KeyValueTests {
    @Test func valuesRoundTrip() async throws {
        let server = try await TestServer()
        let bytes = [UInt8](0...255)
        try await server.test { client async throws in
            let put = try await client.send(.put, "/v1/kv/a", body: bytes)
            expectEqual(put.status, 204)
            expectEqual(put.headers[.eTag], "\"1\"")
            let get = try await client.send(.get, "/v1/kv/a")
            expectEqual(get.status, 200)
            expectEqual(get.bytes, bytes)
            expectEqual(get.headers[.eTag], "\"1\"")
            expectEqual(get.headers[.contentType], "application/octet-stream")
            let head = try await client.send(.head, "/v1/kv/a")
            expectEqual(head.status, 200)
            expectEmpty(head.bytes)
            expectEqual(head.headers[.contentLength], "256")
            try await expectEqual(client.send(.delete, "/v1/kv/a").status, 204)
            let gone = try await client.send(.get, "/v1/kv/a")
            expectEqual(gone.status, 404)
            expectEqual(gone.code, "not-found")
        }
    }

    @Test(arguments: [
        ("/v1/kv/a/b", "a/b"), ("/v1/kv/a//b", "a//b"), ("/v1/kv/a/", "a/"), ("/v1/kv//a", "/a"), ("/v1/kv//", "/"),
        ("/v1/kv/a%2Fb", "a/b"), ("/v1/kv/a+b%20c", "a+b c"), ("/v1/kv/%2e%2E", ".."), ("/v1/kv/a/../b", "a/../b"),
        ("/v1/kv/%C3%A4", "ä"), ("/v1/kv/ä", "ä"), ("/v1/kv/%25", "%"), ("/v1/kv/%3Fa", "?a"),
        ("/v1/kv/a:b@c", "a:b@c"), ("/v1/kv/transactions", "transactions"), ("/v1/kv/transactions/", "transactions/"),
        ("/v1/kv//transactions", "/transactions"), ("/v1/kv/transactions/a", "transactions/a"),
    ])
    func theKeyIsTheRestOfThePath(path: String, key: String) async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            try await expectEqual(client.send(.put, path, body: "value").status, 204)
            expectEqual(server.store.bytes(key), Array("value".utf8))
            try await expectEqual(client.send(.get, path).text, "value")
            try await expectEqual(client.send(.delete, path).status, 204)
            expectNil(server.store.bytes(key))
        }
    }

    @Test func transactionsIsAnOrdinaryKey() async throws {
        let server = try await TestServer()
        let uri = "/v1/kv/transactions"
        try await server.test { client async throws in
            let put = try await client.send(.put, uri, [.ifNoneMatch: "*"], body: "value")
            expectEqual(put.status, 201)
            let head = try await client.send(.head, uri)
            expectEqual(head.status, 200)
            expectEmpty(head.bytes)
            expectEqual(head.headers[.eTag], put.headers[.eTag])
            expectEqual(head.headers[.contentLength], "5")
            // A POST to the same path still runs a transaction.
            let committed = try await client.send(.post, uri, body: #"{"reads": ["a"]}"#)
            expectEqual(committed.status, 200)
            expectEqual(committed.json["outcome"].string, "committed")
            expectEqual(server.store.bytes("transactions"), Array("value".utf8))
            try await expectEqual(client.send(.delete, uri).status, 204)
            try await expectEqual(client.send(.get, uri).code, "not-found")
        }
    }

    @Test func keysMayBeAnyBytes() async throws {
        let server = try await TestServer()
        let path = "/v1/kv/" + (0...255).map { "%" + ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined()
        try await server.test { client async throws in
            try await expectEqual(client.send(.put, path, body: "x").status, 204)
            expectEqual(server.store.state.withLockedValue { $0.values.keys }.first, [UInt8](0...255))
        }
    }

    @Test func emptyValuesAreStored() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            try await expectEqual(client.send(.put, "/v1/kv/a", body: "").status, 204)
            let get = try await client.send(.get, "/v1/kv/a")
            expectEqual(get.status, 200)
            expectEmpty(get.bytes)
        }
    }

    @Test func writesHonourPreconditions() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let created = try await client.send(.put, "/v1/kv/a", [.ifNoneMatch: "*"], body: "1")
            expectEqual(created.status, 201)
            let again = try await client.send(.put, "/v1/kv/a", [.ifNoneMatch: "*"], body: "2")
            expectEqual(again.status, 412)
            expectEqual(again.code, "precondition-failed")
            expectEqual(again.headers[.eTag], "\"1\"")
            try await expectEqual(client.send(.put, "/v1/kv/a", [.ifMatch: "\"1\""], body: "2").headers[.eTag], "\"2\"")
            let stale = try await client.send(.put, "/v1/kv/a", [.ifMatch: "\"1\""], body: "3")
            expectEqual(stale.status, 412)
            expectEqual(stale.headers[.eTag], "\"2\"")
            try await expectEqual(client.send(.delete, "/v1/kv/a", [.ifMatch: "\"1\""]).status, 412)
            try await expectEqual(client.send(.delete, "/v1/kv/a", [.ifMatch: "\"2\""]).status, 204)
            let absent = try await client.send(.put, "/v1/kv/a", [.ifMatch: "\"2\""], body: "3")
            expectEqual(absent.status, 412)
            expectNil(absent.headers[.eTag])
        }
    }

    @Test(arguments: [
        "\"abc\"", "W/\"1\"", "\"01\"", "\"+1\"", "\"-1\"", "\"999999999999999999999999999999999999999999\"",
    ])
    func unknownETagsMatchNothing(tag: String) async throws {
        let server = try await TestServer()
        server.store.set([97], [1])
        try await server.test { client async throws in
            try await expectEqual(client.send(.put, "/v1/kv/a", [.ifMatch: tag], body: "2").code, "precondition-failed")
            expectEqual(server.store.bytes("a"), [1])
        }
    }

    @Test(arguments: [
        [HTTPField(name: .ifMatch, value: "1")], [HTTPField(name: .ifMatch, value: "*")],
        [HTTPField(name: .ifMatch, value: "\"1\", \"2\"")], [HTTPField(name: .ifMatch, value: "")],
        [HTTPField(name: .ifNoneMatch, value: "\"1\"")],
        [HTTPField(name: .ifMatch, value: "\"1\""), HTTPField(name: .ifNoneMatch, value: "*")],
    ])
    func unsupportedPreconditionsAreRefused(fields: [HTTPField]) async throws {
        let server = try await TestServer()
        server.store.set([97], [1])
        try await server.test { client async throws in
            let answer = try await client.send(.put, "/v1/kv/a", HTTPFields(fields), body: "2")
            expectEqual(answer.status, 422)
            expectEqual(answer.json["errors"].array?.first?["parameter"].string?.hasPrefix("If-"), true)
            expectEqual(server.store.bytes("a"), [1])
        }
    }

    @Test func aMatchingETagReturnsNotModified() async throws {
        let server = try await TestServer()
        server.store.set([97], [1])
        try await server.test { client async throws in
            for tag in ["\"1\"", "W/\"1\"", "*", "\"7\", \"1\""] {
                let answer = try await client.send(.get, "/v1/kv/a", [.ifNoneMatch: tag])
                expectEqual(answer.status, 304)
                expectEmpty(answer.bytes)
                expectEqual(answer.headers[.eTag], "\"1\"")
            }
            try await expectEqual(client.send(.get, "/v1/kv/a", [.ifNoneMatch: "\"2\""]).status, 200)
        }
    }

    @Test func readsAreLinearizableByDefault() async throws {
        let server = try await TestServer()
        server.store.set([97], [1])
        try await server.test { client async throws in
            for uri in ["/v1/kv/a", "/v1/kv/a?consistency=stale", "/v1/kv?consistency=stale", "/v1/kv"] {
                try await expectEqual(client.send(.get, uri).status, 200)
            }
            let asked = server.store.state.withLockedValue { $0.consistencies }
            expectEqual(asked, [.linearizable, .stale, .stale, .linearizable])
            for uri in [
                "/v1/kv/a?consistency=eventual", "/v1/kv?consistency=", "/v1/kv/a?consistency=stale&consistency=stale",
            ] {
                let answer = try await client.send(.get, uri)
                expectEqual(answer.status, 422)
                expectEqual(answer.json["errors"].array?.first?["parameter"], .string("consistency"))
            }
        }
    }

    @Test func sizeLimitsAreEnforced() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let longest = String(repeating: "k", count: KeyValueLimits.keyBytes)
            try await expectEqual(client.send(.put, "/v1/kv/\(longest)", body: "1").status, 204)
            let longer = try await client.send(.put, "/v1/kv/\(longest)k", body: "1")
            expectEqual(longer.status, 422)
            expectEqual(longer.json["errors"].array?.first?["parameter"], .string("key"))
            try await expectEqual(client.send(.get, "/v1/kv?prefix=\(longest)k").status, 422)
            for tooMuch in [KeyValueLimits.valueBytes + 1, (2 << 20) + 1] {
                let answer = try await client.send(.put, "/v1/kv/a", body: [UInt8](repeating: 0, count: tooMuch))
                expectEqual(answer.status, 413)
                expectEqual(answer.code, "body-too-large")
            }
            expectNil(server.store.bytes("a"))
            try await expectEqual(client.send(.put, "/v1/kv/", body: "1").status, 422)
            try await expectEqual(client.send(.put, "/v1/kv", body: "1").status, 422)
        }
    }

    @Test func bodiesBeyondTheMemoryBudgetAreRefused() async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.heldBytesLimit = 1_000
        let server = try await TestServer(options)
        server.store.set(Array("large".utf8), [UInt8](repeating: 1, count: 100_000))
        try await server.test { client async throws in
            try await expectEqual(client.send(.put, "/v1/kv/a", body: [UInt8](repeating: 0, count: 1_000)).status, 204)
            let refused = try await client.send(.put, "/v1/kv/b", body: [UInt8](repeating: 0, count: 1_001))
            expectEqual(refused.status, 503)
            expectEqual(refused.code, "overloaded")
            expectEqual(refused.headers[.retryAfter], "1")
            try await expectEqual(client.send(.get, "/v1/kv/large").code, "overloaded")
            // All reserved memory has been released.
            try await expectEqual(client.send(.put, "/v1/kv/a", body: [UInt8](repeating: 0, count: 1_000)).status, 204)
        }
    }

    @Test(arguments: ["/v1/kv/%", "/v1/kv/%4", "/v1/kv/%zz", "/v1/kv?prefix=%4", "/v1/kv?%=1"])
    func brokenEscapesAreMalformed(uri: String) async throws {
        try await TestServer().test { client async throws in
            let answer = try await client.send(.get, uri)
            expectEqual(answer.status, 400)
            expectEqual(answer.code, "malformed")
        }
    }

    private static let refusals: [(error: KeyValueError, status: Int, code: String, retryAfter: String?)] = [
        (.noLeader, 503, "no-leader", "1"), (.overloaded, 503, "overloaded", "1"),
        (.diskFull, 503, "disk-full", "30"), (.stopping, 503, "stopping", "0"),
        (.outcomeUnknown, 504, "outcome-unknown", nil),
        (.invalid(field: "key", rule: "must be good"), 422, "invalid", nil),
    ]

    @Test(arguments: refusals)
    func storeErrorsMapToProblems(error: KeyValueError, status: Int, code: String, retryAfter: String?) async throws {
        let server = try await TestServer()
        server.store.fail(with: error)
        try await server.test { client async throws in
            var client = client
            client.contract = nil
            for answer in [
                try await client.send(.get, "/v1/kv/a%20b"), try await client.send(.put, "/v1/kv/a%20b", body: "1"),
                try await client.send(.delete, "/v1/kv/a%20b"), try await client.send(.get, "/v1/kv"),
            ] {
                expectEqual(answer.status, status)
                expectEqual(answer.code, code)
                expectEqual(answer.headers[.retryAfter], retryAfter)
            }
            let put = try await client.send(.put, "/v1/kv/a%20b", body: "1")
            expectEqual(put.headers[.location], status == 504 ? "/v1/kv/a%20b" : nil)
            expectEqual(put.json["outcome"], status == 504 ? .string("unknown") : .null)
        }
    }
}
