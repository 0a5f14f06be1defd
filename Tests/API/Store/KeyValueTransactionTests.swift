import Domain
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

/// Effects and responses of `POST /v1/kv/transactions`.
@Suite struct KeyValueTransactionTests {
    private static let uri = "/v1/kv/transactions"

    private static func base64(_ text: String) -> String {
        Base64.encodePadded(Array(text.utf8))
    }

    @Test func allKindsOfOperationsCommitTogether() async throws {
        try await TestServer().test { client async throws in
            let first = try await client.send(
                .post,
                Self.uri,
                body: """
                    {"reads": ["a", "n"], "writes": [{"key": "a", "value": "\(Self.base64("one"))"},
                     {"key": "b", "value": "", "insert": true}], "adds": [{"key": "n", "delta": 5, "floor": 0}]}
                    """
            )
            expectEqual(first.status, 200)
            expectEqual(first.json["outcome"].string, "committed")
            expectEqual(first.json["id"], .null)
            expect(first.json["timestamp"].string.flatMap { UInt64($0) } != nil)
            // Reads do not see the transaction's own writes.
            expectEqual(first.json["reads"].array?.map { $0["value"] }, [.null, .null])
            let second = try await client.send(
                .post,
                Self.uri,
                body: """
                    {"reads": ["a", "b", "n"], "checks": [{"key": "b", "exists": true}, {"key": "c", "exists": false}],
                     "writes": [{"key": "b", "delete": true}],
                     "adds": [{"key": "n", "delta": "-3", "floor": "0", "ceiling": 100}]}
                    """
            )
            expectEqual(second.status, 200)
            let reads = try require(second.json["reads"].array)
            expectEqual(reads.map { $0["value"].string }, [Self.base64("one"), "", Self.base64("5")])
            expectEqual(reads.map { $0["key"].string }, ["a", "b", "n"])
            let version = try require(reads[0]["version"].string)
            let third = try await client.send(
                .post,
                Self.uri,
                body: #"{"reads": ["b", "n"], "checks": [{"key": "a", "version": "\#(version)"}]}"#
            )
            expectEqual(third.json["reads"].array?.map { $0["value"].string }, [nil, Self.base64("2")])
        }
    }

    private static let refusals: [(body: String, code: String, key: String)] = [
        (#"{"checks": [{"key": "a", "exists": false}], "writes": [{"key": "z", "value": ""}]}"#, "check-failed", "a"),
        (#"{"checks": [{"key": "b", "exists": true}], "writes": [{"key": "z", "value": ""}]}"#, "check-failed", "b"),
        (#"{"checks": [{"key": "a", "version": "1"}], "writes": [{"key": "z", "value": ""}]}"#, "check-failed", "a"),
        (#"{"writes": [{"key": "z", "value": ""}, {"key": "a", "value": "", "insert": true}]}"#, "check-failed", "a"),
        (
            #"{"writes": [{"key": "z", "value": ""}], "adds": [{"key": "n", "delta": -6, "floor": 0}]}"#,
            "bound-reached", "n"
        ),
        (
            #"{"writes": [{"key": "z", "value": ""}], "adds": [{"key": "n", "delta": 6, "ceiling": 10}]}"#,
            "bound-reached", "n"
        ),
        (
            #"{"writes": [{"key": "z", "value": ""}], "adds": [{"key": "n", "delta": 9223372036854775807}]}"#,
            "bound-reached", "n"
        ),
        (#"{"writes": [{"key": "z", "value": ""}], "adds": [{"key": "a", "delta": 1}]}"#, "wrong-type", "a"),
        (#"{"writes": [{"key": "z", "value": ""}, {"key": "n", "value": ""}]}"#, "wrong-type", "n"),
    ]

    @Test(arguments: refusals)
    func aRefusalNamesItsKeyAndChangesNothing(body: String, code: String, key: String) async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let seed = #"{"writes": [{"key": "a", "value": ""}], "adds": [{"key": "n", "delta": 5}]}"#
            try await expectEqual(client.send(.post, Self.uri, body: seed).status, 200)
            let before = server.backend.contents
            let answer = try await client.send(.post, Self.uri, body: body)
            expectEqual(answer.status, 409)
            expectEqual(answer.code, code)
            expectEqual(answer.json["outcome"].string, "refused")
            expectEqual(answer.json["key"].string, key)
            expectEqual(server.backend.contents, before)
        }
    }

    private static let long = String(repeating: "k", count: KeyValueLimits.keyBytes + 1)
    private static let many = (0..<1_001).map { #""\#($0)""# }.joined(separator: ",")
    private static let bad: [(body: String, pointer: String)] = [
        ("{}", ""), ("[]", ""), ("null", ""), (#"{"reads": []}"#, ""), (#"{"reads": "a"}"#, "/reads"),
        (#"{"reads": [5]}"#, "/reads/0"), (#"{"reads": [""]}"#, "/reads/0"),
        (#"{"reads": ["a", "\#(long)"]}"#, "/reads/1"),
        (#"{"reads": [\#(many)]}"#, "/reads"), (#"{"read": ["a"]}"#, "/read"),
        (#"{"deletes": [{"key": "a"}], "reads": ["a"]}"#, "/deletes"),
        (#"{"checks": [{"key": "a"}]}"#, "/checks/0/version"), (#"{"checks": [{"exists": true}]}"#, "/checks/0/key"),
        (#"{"checks": [{"key": "a", "exists": 1}]}"#, "/checks/0/exists"),
        (#"{"checks": [{"key": "a", "exists": null}]}"#, "/checks/0/version"),
        (#"{"checks": [{"key": "a", "exists": null, "version": null}]}"#, "/checks/0/version"),
        (#"{"checks": [{"key": null, "exists": true}]}"#, "/checks/0/key"),
        (#"{"reads": null}"#, ""), (#"{"reads": null, "checks": null, "writes": null, "adds": null}"#, ""),
        (#"{"checks": [{"key": "a", "exists": true, "version": "1"}]}"#, "/checks/0/version"),
        (#"{"checks": [{"key": "a", "version": 1}]}"#, "/checks/0/version"),
        (#"{"checks": [{"key": "a", "version": "01"}]}"#, "/checks/0/version"),
        (#"{"checks": [{"key": "a", "missing": true, "exists": true}]}"#, "/checks/0/missing"),
        (#"{"writes": {"key": "a"}}"#, "/writes"), (#"{"writes": ["a"]}"#, "/writes/0"),
        (#"{"writes": [{"value": ""}]}"#, "/writes/0/key"), (#"{"writes": [{"key": "a"}]}"#, "/writes/0/value"),
        (#"{"writes": [{"key": "\#(long)", "value": ""}]}"#, "/writes/0/key"),
        (#"{"writes": [{"key": "a", "value": "YQ"}]}"#, "/writes/0/value"),
        (#"{"writes": [{"key": "a", "value": "YR=="}]}"#, "/writes/0/value"),
        (#"{"writes": [{"key": "a", "value": 5}]}"#, "/writes/0/value"),
        (#"{"writes": [{"key": "a", "delete": false}]}"#, "/writes/0/delete"),
        (#"{"writes": [{"key": "a", "delete": true, "value": ""}]}"#, "/writes/0/value"),
        (#"{"writes": [{"key": "a", "delete": true, "insert": false}]}"#, "/writes/0/insert"),
        (#"{"writes": [{"key": "a", "delete": null}]}"#, "/writes/0/value"),
        (#"{"writes": [{"key": "a", "value": null}]}"#, "/writes/0/value"),
        (#"{"adds": [{"key": "a", "delta": null}]}"#, "/adds/0/delta"),
        (#"{"writes": [{"key": "a", "value": "", "insert": "yes"}]}"#, "/writes/0/insert"),
        (#"{"writes": [{"key": "a", "value": "", "append": true}]}"#, "/writes/0/append"),
        (#"{"writes": [{"key": "a", "value": ""}, {"key": "a", "delete": true}]}"#, "/writes/1/key"),
        (#"{"writes": [{"key": "a", "value": ""}], "adds": [{"key": "a", "delta": 1}]}"#, "/adds/0/key"),
        (#"{"adds": [{"key": "a"}]}"#, "/adds/0/delta"), (#"{"adds": [{"key": "a", "delta": 1.5}]}"#, "/adds/0/delta"),
        (#"{"adds": [{"key": "a", "delta": "x"}]}"#, "/adds/0/delta"),
        (#"{"adds": [{"key": "a", "delta": 9223372036854775808}]}"#, "/adds/0/delta"),
        (#"{"adds": [{"key": "a", "delta": 1, "floor": true}]}"#, "/adds/0/floor"),
        (#"{"adds": [{"key": "a", "delta": 1, "ceiling": []}]}"#, "/adds/0/ceiling"),
        (#"{"adds": [{"key": "a", "delta": 1, "floor": 2, "ceiling": 1}]}"#, "/adds/0/floor"),
        (#"{"adds": [{"key": "a", "delta": 1, "min": 2}]}"#, "/adds/0/min"),
        (#"{"adds": [{"key": "a", "delta": 1, "delta": 2}]}"#, "/adds/0/delta"),
        (#"{"reads": ["a"], "deadlineMs": 0}"#, "/deadlineMs"),
        (#"{"reads": ["a"], "deadlineMs": 60001}"#, "/deadlineMs"),
        (#"{"reads": ["a"], "deadlineMs": "1"}"#, "/deadlineMs"),
        (#"{"id": "", "reads": ["a"]}"#, "/id"), (#"{"id": 5, "reads": ["a"]}"#, "/id"),
        (#"{"id": "a b", "reads": ["a"]}"#, "/id"), (#"{"id": "ä", "reads": ["a"]}"#, "/id"),
        (#"{"id": "\#(String(repeating: "i", count: 65))", "reads": ["a"]}"#, "/id"),
    ]

    @Test(arguments: bad)
    func validationErrorsNameTheirField(body: String, pointer: String) async throws {
        let server = try await TestServer()
        let before = server.backend.contents
        try await server.test { client async throws in
            let answer = try await client.send(.post, Self.uri, body: body)
            expectEqual(answer.status, 422)
            expectEqual(answer.code, "invalid")
            expectEqual(answer.json["errors"].array?.first?["pointer"].string, pointer)
            expectEqual(server.backend.contents, before)
        }
    }

    @Test func nullMeansAbsent() async throws {
        try await TestServer().test { client async throws in
            let put = try await client.send(
                .post,
                Self.uri,
                body: #"""
                    {"id": null, "reads": null, "checks": null, "deadlineMs": null,
                     "writes": [{"key": "a", "value": "", "delete": null, "insert": null}],
                     "adds": [{"key": "n", "delta": 5, "floor": null, "ceiling": null}]}
                    """#
            )
            expectEqual(put.status, 200)
            let look = try await client.send(
                .post,
                Self.uri,
                body: #"{"reads": ["a"], "checks": [{"key": "a", "exists": true, "version": null}]}"#
            )
            let version = try require(look.json["reads"].array?.first?["version"].string)
            let deletion = try await client.send(
                .post,
                Self.uri,
                body: #"""
                    {"checks": [{"key": "a", "exists": null, "version": "\#(version)"}], "adds": null,
                     "writes": [{"key": "a", "delete": true, "value": null, "insert": null}]}
                    """#
            )
            expectEqual(deletion.status, 200)
            let after = try await client.send(.post, Self.uri, body: #"{"reads": ["a", "n"]}"#)
            expectEqual(after.json["reads"].array?.map { $0["value"].string }, [nil, Self.base64("5")])
        }
    }

    @Test func limitErrorsNameTheirField() async throws {
        let server = try await TestServer()
        let before = server.backend.contents
        try await server.test { client async throws in
            let tooMuch = [UInt8](repeating: 0, count: KeyValueLimits.valueBytes + 1)
            let value = Base64.encodePadded(tooMuch)
            let large = try await client.send(
                .post,
                Self.uri,
                body: #"{"writes": [{"key": "a", "value": "\#(value)"}]}"#
            )
            expectEqual(large.status, 422)
            expectEqual(large.json["errors"].array?.first?["pointer"].string, "/writes/0/value")
            let adds = (0..<600).map { #"{"key": "n\#($0)", "delta": 1}"# }.joined(separator: ",")
            let checks = (0..<401).map { #"{"key": "c\#($0)", "exists": false}"# }.joined(separator: ",")
            let many = try await client.send(.post, Self.uri, body: #"{"checks": [\#(checks)], "adds": [\#(adds)]}"#)
            expectEqual(many.status, 422)
            expectEqual(many.json["errors"].array?.first?["pointer"].string, "/adds")
            let body = [UInt8](repeating: UInt8(ascii: " "), count: (2 << 20) + 1)
            let whole = try await client.send(.post, Self.uri, body: body)
            expectEqual(whole.status, 413)
            expectEqual(whole.code, "body-too-large")
            expectEqual(server.backend.contents, before)
            let most = (0..<1_000).map { #"{"key": "n\#($0)", "delta": 1}"# }.joined(separator: ",")
            try await expectEqual(client.send(.post, Self.uri, body: #"{"adds": [\#(most)]}"#).status, 200)
            // The id's record does not count towards the limit.
            for _ in 0..<2 {
                let withID = try await client.send(.post, Self.uri, body: #"{"id": "t", "adds": [\#(most)]}"#)
                expectEqual(withID.status, 200)
            }
            expectAll(server.backend.contents) { $0.entry.content != .counter(3) }
        }
    }

    @Test(arguments: ["", "{", #"{"reads": ["a"]} x"#, #"{"reads": ["\ud800"]}"#])
    func malformedJSONIsRefused(body: String) async throws {
        try await TestServer().test { client async throws in
            try await expectEqual(client.send(.post, Self.uri, body: body).code, "malformed-json")
            let latin = Array(#"{"reads": [""#.utf8) + [0xE4] + Array(#""]}"#.utf8)
            try await expectEqual(client.send(.post, Self.uri, body: latin).code, "malformed-json")
            let text = try await client.send(.post, Self.uri, [.contentType: "text/plain"], body: #"{"reads": ["a"]}"#)
            expectEqual(text.status, 415)
        }
    }

    // MARK: Ids

    @Test func anIDCommitsOnceAndItsReplayHasNoReads() async throws {
        try await TestServer().test { client async throws in
            let body = #"{"id": "t-1", "reads": ["n"], "adds": [{"key": "n", "delta": 5}]}"#
            let first = try await client.send(.post, Self.uri, body: body)
            expectEqual(first.status, 200)
            expectEqual(first.json["id"].string, "t-1")
            expectEqual(first.json["reads"].array?.count, 1)
            let again = try await client.send(.post, Self.uri, body: body)
            expectEqual(again.status, 200)
            expectEqual(again.json["outcome"].string, "committed")
            expectEqual(again.json["timestamp"], first.json["timestamp"])
            expectEqual(again.json["reads"], .null)
            let seen = try await client.send(.get, "/v1/kv-transactions/t-1")
            expectEqual(seen.json["timestamp"], first.json["timestamp"])
            let look = try await client.send(.post, Self.uri, body: #"{"reads": ["n"]}"#)
            expectEqual(look.json["reads"].array?.first?["value"].string, Self.base64("5"))
            try await expectEqual(client.send(.get, "/v1/kv-transactions/t-2").status, 404)
        }
    }

    @Test func anIDWithAnotherBodyIsRefused() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let body = #"{"id": "t", "adds": [{"key": "n", "delta": 5}]}"#
            try await expectEqual(client.send(.post, Self.uri, body: body).status, 200)
            let before = server.backend.contents
            let other = try await client.send(.post, Self.uri, body: body.replacing("5", with: "6"))
            expectEqual(other.status, 422)
            expectEqual(other.code, "id-reused")
            expectEqual(other.json["errors"].array?.first?["pointer"].string, "/id")
            expectEqual(server.backend.contents, before)
            // An equivalent encoding counts as the same body.
            let same = #"{ "adds": [{"delta": 5, "key": "\u006e"}], "id": "t" }"#
            try await expectEqual(client.send(.post, Self.uri, body: same).status, 200)
            expectEqual(server.backend.contents, before)
        }
    }

    @Test func aRefusalOfAnIDIsFinal() async throws {
        try await TestServer().test { client async throws in
            let body = #"{"id": "t", "checks": [{"key": "a", "exists": true}], "adds": [{"key": "n", "delta": 5}]}"#
            try await expectEqual(client.send(.post, Self.uri, body: body).code, "check-failed")
            let put = #"{"writes": [{"key": "a", "value": ""}]}"#
            try await expectEqual(client.send(.post, Self.uri, body: put).status, 200)
            let again = try await client.send(.post, Self.uri, body: body)
            expectEqual(again.status, 409)
            expectEqual(again.code, "check-failed")
            expectEqual(again.json["key"].string, "a")
            try await expectEqual(client.send(.get, "/v1/kv-transactions/t").code, "check-failed")
        }
    }

    @Test func anUnknownOutcomeIsResolvedByID() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let body = #"{"id": "t", "adds": [{"key": "n", "delta": 5}]}"#
            server.backend.failures = FailureOdds(unknownWithEffect: 1_000)
            let lost = try await client.send(.post, Self.uri, body: body)
            expectEqual(lost.status, 504)
            expectEqual(lost.code, "outcome-unknown")
            expectEqual(lost.json["outcome"].string, "unknown")
            let location = try require(lost.headers[.location])
            server.backend.failures = .none
            try await expectEqual(client.send(.get, location).json["outcome"].string, "committed")
            try await expectEqual(client.send(.post, Self.uri, body: body).json["outcome"].string, "committed")
            let look = try await client.send(.post, Self.uri, body: #"{"reads": ["n"]}"#)
            expectEqual(look.json["reads"].array?.first?["value"].string, Self.base64("5"))
        }
    }

    @Test func anUnknownOutcomeWithoutAnIDIsResolvedAtItsLocation() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let body = #"{"adds": [{"key": "n", "delta": 5}]}"#
            for (odds, status) in [
                (FailureOdds(unknownWithEffect: 1_000), 200), (.init(unknownWithoutEffect: 1_000), 404),
            ] {
                server.backend.failures = odds
                let lost = try await client.send(.post, Self.uri, body: body)
                server.backend.failures = .none
                let location = try require(lost.headers[.location])
                expectEqual(lost.status, 504)
                expectPrefix(location, "/v1/kv-transactions/")
                try await expectEqual(client.send(.get, location).status, status)
            }
        }
    }

    // MARK: Read limits

    private static func reading(_ count: Int, of key: String, _ more: String = "") -> String {
        let keys = [String](repeating: #""\#(key)""#, count: count).joined(separator: ",")
        return #"{\#(more)"reads": [\#(keys)], "writes": [{"key": "z", "value": ""}]}"#
    }

    private static let big = OperatorKeys.stored(Array("big".utf8))
    private static let bigValue = [UInt8](repeating: 7, count: KeyValueLimits.valueBytes)

    /// The limit is on the response size, even if all reads are of one key.
    @Test(arguments: [4, 999])
    func exceedingTheReadLimitChangesNothing(count: Int) async throws {
        let server = try await TestServer()
        server.backend.damage(Self.big, .bytes(Self.bigValue))
        try await server.test { client async throws in
            let before = server.backend.contents
            let answer = try await client.send(.post, Self.uri, body: Self.reading(count, of: "big"))
            expectEqual(answer.status, 422)
            expectEqual(answer.code, "invalid")
            expectEqual(answer.json["errors"].array?.first?["pointer"].string, "/reads")
            expectEqual(answer.json["outcome"].string, "refused")
            expectEqual(server.backend.contents, before)
            let most = try await client.send(.post, Self.uri, body: Self.reading(3, of: "big"))
            let value = Base64.encodePadded(Self.bigValue)
            expectEqual(most.status, 200)
            expectEqual(most.json["reads"].array?.map { $0["value"].string }, [value, value, value])
        }
    }

    @Test func exceedingTheReadLimitIsFinalForAnID() async throws {
        let server = try await TestServer()
        let body = Self.reading(5, of: "big", #""id": "t", "#)
        let earlier = Self.reading(5, of: "big", #""id": "earlier", "#)
        try await server.test { client async throws in
            try await expectEqual(client.send(.post, Self.uri, body: earlier).status, 200)
            server.backend.damage(Self.big, .bytes(Self.bigValue))
            try await expectEqual(client.send(.post, Self.uri, body: body).status, 422)
            // A committed transaction is replayed, even if its reads would now exceed the limit.
            let again = try await client.send(.post, Self.uri, body: earlier)
            expectEqual(again.status, 200)
            expectEqual(again.json["outcome"].string, "committed")
            server.backend.damage(Self.big, nil)
            let before = server.backend.contents
            for _ in 0..<2 {
                let refused = try await client.send(.post, Self.uri, body: body)
                expectEqual(refused.status, 422)
                expectEqual(refused.json["outcome"].string, "refused")
            }
            try await expectEqual(client.send(.get, "/v1/kv-transactions/t").status, 422)
            expectEqual(server.backend.contents, before)
        }
    }

    @Test(arguments: ["", #""id": "t", "#])
    func aResponseBeyondTheMemoryBudgetChangesNothing(id: String) async throws {
        var options = HTTPOptions(host: "127.0.0.1", port: 0)
        options.heldBytesLimit = 100_000
        let server = try await TestServer(options)
        server.backend.damage(Self.big, .bytes([UInt8](repeating: 7, count: 90_000)))
        try await server.test { client async throws in
            let before = server.backend.contents
            let body = Self.reading(1, of: "big", id)
            let refused = try await client.send(.post, Self.uri, body: body)
            expectEqual(refused.status, 503)
            expectEqual(refused.code, "overloaded")
            expectEqual(server.backend.contents, before)
            server.backend.damage(Self.big, .bytes([UInt8](repeating: 7, count: 60_000)))
            try await expectEqual(client.send(.post, Self.uri, body: body).status, 200)
            // All reserved memory has been released.
            try await expectEqual(client.send(.post, Self.uri, body: Self.reading(1, of: "big")).status, 200)
        }
    }
}
