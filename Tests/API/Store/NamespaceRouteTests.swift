import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import APITestSupport
@testable import KVService

/// How the namespaces' routes read requests and report outcomes. `KVServiceTests` has the semantics.
@Suite struct NamespaceRouteTests {
    private static func keys(_ page: APIResponse) -> [String]? {
        page.json["items"].array?.map { $0["key"].string ?? $0["keyBase64"].string ?? "" }
    }

    @Test func keysHaveConditionsPastValuesAndAnyBytes() async throws {
        try await NamespaceScene.run { scene in
            let created = try await scene.send("PUT /kv/a//b%FF/ old", [.ifNoneMatch: "*"])
            let tag = try require(created.headers[.eTag])
            expectEqual(created.status, 201)
            let exists = try await scene.send("PUT /kv/a//b%FF/ x", [.ifNoneMatch: "*"])
            expectEqual(exists.status, 412)
            expectEqual(exists.headers[.eTag], tag)
            try await expectEqual(scene.send("PUT /kv/a//b%FF/ new", [.ifMatch: tag]).status, 204)
            try await expectEqual(scene.send("DELETE /kv/a//b%FF/", [.ifMatch: tag]).status, 412)
            try await expectEqual(scene.send("GET /kv/a//b%FF/?at=\(tag.filter(\.isNumber))").text, "old")
            try await expectEqual(Self.keys(scene.send("GET /kv")), ["YS8vYv8v"])
            let read = try await scene.send(#"POST /transactions {"reads": [{"keyBase64": "YS8vYv8v"}]}"#)
            expectEqual(read.json["reads"][0]["value"].string, "bmV3")
            try await expectEqual(scene.send("DELETE /kv?start=a").json["deleted"].int, 1)
            try await expectEqual(scene.send("GET /kv/a//b%FF/").code, "not-found")
        }
    }

    @Test(arguments: [
        ("/v1/kv", "/v1/kv/transactions"), ("/v1/namespaces/shop/kv", "/v1/namespaces/shop/transactions"),
    ])
    func listsHaveRangesDirectionsAndPastTimes(list: String, transactions: String) async throws {
        try await NamespaceScene.run { scene in
            func send(_ members: String) async throws -> ReadJSON {
                try await scene.client.send(.post, transactions, body: "{\(members)}").json
            }
            func get(_ query: String) async throws -> APIResponse { try await scene.client.send(.get, list + query) }
            let writes = ["a", "b", "c", "d"].map { #"{"key": "\#($0)", "value": "MQ=="}"# }.joined(separator: ",")
            let at = try require(try await send(#""writes": [\#(writes)]"#)["timestamp"].string)
            let first = try await get("?start=b&reverse&keysOnly=true&limit=2")
            expectEqual(Self.keys(first), ["d", "c"])
            expectEqual(first.json["items"][0]["value"] == .null, list != "/v1/kv")
            expectEqual(first.json["items"][0]["valueBytes"].int, list == "/v1/kv" ? nil : 1)
            let deleted = try await send(
                #""ranges": [{"prefix": "", "limit": 1}], "writes": [{"end": "c", "delete": true}]"#
            )
            expectEqual(deleted["deleted"][0].int, 2)
            expectEqual(deleted["ranges"][0]["more"], .bool(true))
            let second = try await get("?start=b&reverse&cursor=\(first.json["nextCursor"].string ?? "")")
            expectEqual(Self.keys(second), ["b"])
            expectEqual(second.json["nextCursor"], .null)
            try await expectEqual(Self.keys(get("?end=d")), ["c"])
            try await expectEqual(Self.keys(get("?end=d&at=\(at)")), ["a", "b", "c"])
            try await expectEqual(get("/a?at=\(at)").text, "1")
            let changed = try await send(#""checks": [{"prefix": "", "unchangedSince": "\#(at)"}]"#)
            expectEqual(changed["code"].string, "check-failed")
            expectEqual(changed["key"].string, "a")
            scene.server.backend.forget(before: try await scene.server.backend.timestamp(patience: .zero))
            for query in ["?at=\(at)", "/a?at=\(at)"] { try await expectEqual(get(query).code, "snapshot-too-old") }
        }
    }

    @Test(
        arguments: [("", "", 600), ("", "?idSeconds=900", 900), (#""id": "mine", "#, "", nil)]
            as [(String, String, Int64?)]
    )
    func onlyAnIDThatTheClientChoseIsKeptForDays(id: String, query: String, seconds: Int64?) async throws {
        try await NamespaceScene.run { scene in
            let before = Set(scene.server.backend.contents.map(\.key))
            let body = #"{\#(id)"writes": [{"key": "absent", "delete": true}]}"#
            try await expectEqual(scene.send("POST /transactions\(query) \(body)").status, 200)
            let outcomes = scene.server.backend.contents.filter { !before.contains($0.key) }
            expectEqual(outcomes.map { TransactionRecord.keptSeconds(of: $0.entry) }, [seconds])
        }
    }

    @Test func aTransactionsReadsMarkCountersOnlyInANamespace() async throws {
        try await NamespaceScene.run { scene in
            let write = #"{"adds": [{"key": "n", "delta": 7}], "writes": [{"key": "t", "value": "Nw=="}]}"#
            let read = #"{"reads": ["n", "t", "none"]}"#
            for (path, mark) in [("/v1/namespaces/shop", ReadJSON.bool(true)), ("/v1/kv", .null)] {
                try await expectEqual(scene.client.send(.post, path + "/transactions", body: write).status, 200)
                let reads = try await scene.client.send(.post, path + "/transactions", body: read).json["reads"].array
                expectEqual(reads?.map { $0["value"].string }, ["Nw==", "Nw==", nil])
                expectEqual(reads?.map { $0["counter"] }, [mark, .null, .null])
            }
        }
    }

    @Test(.timeLimit(.minutes(2)), arguments: [false, true])
    func aWaitForALockEndsWithItsKeyAndNeverGetsTheToken(isReleased: Bool) async throws {
        try await NamespaceScene.run { scene in
            let key = try await scene.key("write")
            let first = try await scene.lease()
            let second = try await scene.lease(as: key)
            let token = try await scene.text("token", #"POST /locks/a {"lease": "\#(first)"}"#)
            func waiters() async throws -> Int64 {
                try Task.checkCancellation()
                return Int64(try require(try await scene.send("GET /locks/a").json["waiters"].int))
            }
            let request = #"POST /locks/a {"lease": "\#(second)", "waitSeconds": 60, "stayQueued": true}"#
            async let response = scene.send(request, as: key)
            while try await waiters() == 0 { await Task.yield() }
            try await scene.revoke(key)
            if isReleased {
                try await scene.send("DELETE /locks/a?token=\(token)")
            } else {
                while try await waiters() == 1 { scene.server.backend.advance(by: .milliseconds(20)) }
            }
            try await expectEqual(response.status, 401)
        }
    }

    @Test func aWatchFollowsAListAndSeesTheEndOfALease() async throws {
        try await NamespaceScene.run { scene in
            let cursor = try await scene.text("watchCursor", "GET /kv")
            let lease = try await scene.lease()
            try await scene.send("PUT /kv/a?lease=\(lease) 1")
            try await expectEqual(scene.send("GET /leases/\(lease)").json["keys"][0].string, "a")
            try await expectEqual(scene.send("DELETE /leases/\(lease)").status, 204)
            let page = try await scene.send("GET /watch?key=a&cursor=\(cursor)").json
            expectEqual(page["items"].array?.map { $0["events"][0]["type"].string }, ["put", "delete"])
            let next = try await scene.send("GET /watch?waitSeconds=0&cursor=\(page["nextCursor"].string ?? "")")
            expectEqual(next.json["items"].array, [])
            let foreign = try await scene.client.send(.get, "/v1/namespaces/other/watch?cursor=\(cursor)")
            expectEqual(foreign.status, 410)
            expectEqual(foreign.code, "cursor-expired")
            try await expectEqual(scene.send("POST /leases/\(lease)/renewals").code, "lease-not-found")
        }
    }

    @Test func aLockFencesWritesAndAWaiterCanKeepItsPlace() async throws {
        try await NamespaceScene.run { scene in
            let first = try await scene.lease()
            let second = try await scene.lease()
            let token = try await scene.text("token", #"POST /locks/a/b {"lease": "\#(first)", "value": "MQ=="}"#)
            let fenced = #"POST /transactions {"checks": [{"lock": "a/b", "token": "\#(token)"}]}"#
            try await expectEqual(scene.send(fenced).status, 200)
            for (stays, waiters) in [(false, 0), (true, 1)] {
                let refused = try await scene.send(#"POST /locks/a/b {"lease": "\#(second)", "stayQueued": \#(stays)}"#)
                let lock = try await scene.send("GET /locks/a%2Fb").json
                expectEqual(refused.code, "lock-held")
                expectEqual(lock["waiters"].int, waiters)
                expectEqual(lock["value"].string, "MQ==")
            }
            for _ in 0..<2 { try await expectEqual(scene.send("DELETE /locks/a/b?token=\(token)").status, 204) }
            try await expectEqual(scene.send("GET /locks").json["items"][0]["lease"].string, second)
            try await expectEqual(scene.send(fenced).code, "stale-token")
        }
    }

    @Test func afterARecoveryOldCursorsAndLeasesAreRefusedUntilTheWaitEnds() async throws {
        try await NamespaceScene.run { scene in
            let cursor = try await scene.text("watchCursor", "GET /kv")
            let lease = try await scene.lease()
            scene.server.backend.recoveredAt = try await scene.server.backend.timestamp(patience: .zero)
            try await expectEqual(scene.send("GET /watch?cursor=\(cursor)").status, 410)
            try await expectEqual(scene.send("POST /leases/\(lease)/renewals").status, 404)
            try await expectEqual(scene.send(#"POST /leases {"ttlSeconds": 1}"#).code, "namespace-waiting")
            try await expectEqual(scene.send("POST /resumption").json["waitsUntil"], .null)
            _ = try await scene.lease()
        }
    }

    @Test func onlyAWriteThatMayHaveTakenEffectGetsA504() async throws {
        try await NamespaceScene.run { scene in
            let lease = try await scene.lease()
            let writes = [
                #"POST /transactions {"id": "t", "adds": [{"key": "n", "delta": 1}]}"#, "PUT /kv/a 1",
                "DELETE /kv?prefix=a",
                #"POST /leases {"ttlSeconds": 1}"#, "POST /leases/\(lease)/renewals",
                #"POST /locks/a {"lease": "\#(lease)"}"#, "DELETE /locks/a?lease=\(lease)",
                #"POST /imports {"items": [{"key": "b", "value": ""}]}"#, "DELETE /leases/\(lease)",
            ]
            for (odds, status) in [(FailureOdds(noLeader: 1_000), 503), (FailureOdds(unknownWithEffect: 1_000), 504)] {
                scene.server.backend.failures = odds
                for line in writes { try await expectEqual(scene.send(line).status, status, "\(line)") }
            }
            scene.server.backend.failures = .none
            for line in [writes[0], "GET /transactions/t"] { try await expectEqual(scene.send(line).status, 200) }
            try await expectEqual(scene.send("GET /kv/n").text, "1")
        }
    }

    @Test func aParameterThatWasMeantToHaveAnEffectIsRefusedAndOthersAreIgnored() async throws {
        try await NamespaceScene.run { scene in
            try await scene.send("PUT /kv/c 1")
            let before = scene.server.backend.contents
            let mistakes = [
                "GET /watch?": ["watchCursor", "at", "wait", "keys"],
                "PUT /kv/a?": ["ttl", "TTL", "leaseId", "leaseid", "ttl_seconds"],
                "DELETE /kv?start=a&": ["ned", "_", "limit"],
                "GET /kv?": ["ned", "prefx", "limot", "keysonly", "range_end"],
                "DELETE /kv/c?": ["prefix"], "GET /export?": ["reverse"], "POST /locks/a?": ["waitSeconds"],
                "GET /leases?": ["nextCursor"],
            ]
            for (start, names) in mistakes {
                for name in names {
                    let response = try await scene.send("\(start)\(name)=1")
                    expectEqual(response.json["errors"][0]["parameter"].string, name, "\(start)\(name)")
                }
            }
            try await expectEqual(scene.client.send(.put, "/v1/kv/a?ttlSeconds=1", body: "1").status, 422)
            expectEqual(scene.server.backend.contents, before)
            for start in ["GET /kv?", "GET /kv/c?", "PUT /kv/c?", "GET /watch?waitSeconds=0&"] {
                try await expectComparison(
                    scene.send(start + "_=1&t=1&ts=1&rnd=1&nocache&cacheBuster=1&1799").status,
                    <,
                    300
                )
            }
        }
    }

    @Test func badInputNamesItsField() async throws {
        try await NamespaceScene.run { scene in
            let long = String(repeating: "a", count: 4_097)
            let future = "\(UInt64.max)"
            let cases = [
                ("GET /kv?start=b&end=a", "end"), ("GET /kv?limit=0", "limit"), ("GET /kv?cursor=x", "cursor"),
                ("GET /kv?reverse=maybe", "reverse"), ("GET /kv?prefix=\(long)", "prefix"), ("GET /kv/\(long)", "key"),
                ("GET /kv/a?at=\(future)", "at"), ("DELETE /kv", "prefix"), ("PUT /kv/a?ttlSeconds=0", "ttlSeconds"),
                ("PUT /kv/a?ttlSeconds=1&lease=1", "ttlSeconds"), ("PUT /kv/a?lease=x", "lease"),
                ("GET /watch?cursor=1-1", "cursor"), ("GET /watch?key=a&prefix=a", "key"),
                ("GET /watch?waitSeconds=61", "waitSeconds"), ("GET /leases?limit=0", "limit"),
                ("GET /locks/a%00", "lock"), ("GET /locks/%FF", "lock"), ("DELETE /locks/a", "token"),
                (#"POST /leases {"ttlSeconds": 3601}"#, "/ttlSeconds"),
                (#"POST /locks/a {"lease": "1", "value": "\#(long.prefix(2_000))"}"#, "/value"),
                (#"POST /transactions {"writes": [{"delete": true}]}"#, "/writes/0/key"),
                (#"POST /transactions {"writes": [{"prefix": null, "delete": true}]}"#, "/writes/0/prefix"),
                (#"POST /transactions {"writes": [{"key": "a", "delete": true, "lease": "1"}]}"#, "/writes/0/lease"),
                (#"POST /transactions {"ranges": [{"start": "b", "end": "a"}]}"#, "/ranges/0/end"),
                (#"POST /transactions {"checks": [{"lock": "a"}]}"#, "/checks/0/token"),
                (#"POST /imports {"items": [{"key": "a", "value": "eA==", "counter": true}]}"#, "/items/0/value"),
                (#"POST /imports {"items": [{"key": "a", "value": ""}, {"key": "a", "value": ""}]}"#, "/items"),
                (#"POST /reverts {"at": "\#(future)"}"#, "/at"),
                (#"POST /reverts {"at": "1", "cursor": "x"}"#, "/cursor"),
            ]
            let before = scene.server.backend.contents
            for (line, field) in cases {
                let response = try await scene.send(line)
                let error = response.json["errors"][0]
                let named = error["pointer"].string ?? error["parameter"].string
                expectEqual(response.status, 422, "\(line.prefix(90)): \(response.text)")
                expectEqual(named, field, "\(line.prefix(90)): \(response.text)")
            }
            expectEqual(scene.server.backend.contents, before)
        }
    }
}
