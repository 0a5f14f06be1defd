import HTTPTypes
import NIOConcurrencyHelpers
import TestAssertions
import Testing

@testable import API
@testable import APISiteServices
@testable import APITestSupport

@Suite struct HealthTests {
    @Test func aNodeIsReadyWhenItKnowsALeaderForEveryPartition() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            try await expectEqual(client.send(.get, "/livez").text, "ok\n")
            let ready = try await client.send(.get, "/readyz")
            expectEqual(ready.status, 200)
            expectEqual(ready.text, "ready\n")
            let verbose = try await client.send(.get, "/readyz?verbose")
            expectEqual(
                verbose.text,
                """
                [+] started
                [+] partitions: 2 known
                [+] partition-1-leader: node 1, term 7
                [+] partition-2-leader: node 2, term 7
                ready

                """
            )
            server.cluster.state.withLockedValue { $0.leaders = [1, nil] }
            let unready = try await client.send(.get, "/readyz?verbose")
            expectEqual(unready.status, 503)
            expectContains(unready.text, "[-] partition-2-leader: none known\nnot ready\n")
            server.cluster.state.withLockedValue { $0.leaders = [] }
            try await expectEqual(client.send(.get, "/readyz").status, 503)
            server.cluster.state.withLockedValue { state in
                state.leaders = [1]
                state.readiness = [ReadinessCheck("disk", holds: false, detail: "1 % free")]
            }
            try await expectEqual(client.send(.get, "/readyz").status, 503)
            try await expectEqual(client.send(.get, "/readyz?exclude=disk").status, 200)
            try await expectEqual(client.send(.get, "/readyz?exclude=store").status, 503)
            try await expectEqual(client.send(.get, "/livez").status, 200)
        }
    }

    @Test func theClusterStatusIsReturned() async throws {
        let server = try await TestServer()
        server.cluster.state.withLockedValue { $0.leaders = [nil, 2] }
        try await server.test { client async throws in
            let answer = try await client.send(.get, "/v1/cluster")
            expectEqual(
                answer.text,
                #"{"cluster":"test","answeredBy":"1","nodes":["#
                    + #"{"id":"1","address":"127.0.0.1:7101","state":"up","level":2,"configVersion":0},"#
                    + #"{"id":"2","address":"127.0.0.1:7102","state":"draining","level":null,"configVersion":0}],"#
                    + #""partitions":[{"id":"1","keys":null,"replicas":["1","2"],"leader":null,"term":"7","#
                    + #""committedIndex":"41","appliedIndex":"40"},"#
                    + #"{"id":"2","keys":{"lower":"0161","upper":"10","epoch":"3"},"replicas":["1","2"],"#
                    + #""leader":"2","term":"7","committedIndex":"41","appliedIndex":"40"}],"#
                    + #""level":1,"upgrade":{"level":2,"underWay":false,"obstacles":["node 2 is down: start it"]},"#
                    + #""testMode":true}"#
            )
        }
    }

    @Test func operatorsMoveLeadershipsAndDrainNodes() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let transfer = "/v1/cluster/partitions/3/transfer-leadership"
            try await expectEqual(client.send(.post, transfer).status, 204)
            try await expectEqual(client.send(.post, transfer, body: #"{"to": "2"}"#).status, 204)
            try await expectEqual(client.send(.post, transfer, body: #"{"to": 2}"#).status, 422)
            try await expectEqual(client.send(.post, transfer, body: #"{"to": "-2"}"#).status, 422)
            try await expectEqual(client.send(.post, transfer, body: "{").status, 400)
            try await expectEqual(client.send(.post, "/v1/cluster/nodes/2/drain").status, 204)
            try await expectEqual(client.send(.post, "/v1/cluster/nodes/2/undrain").status, 204)
            try await expectEqual(client.send(.post, "/v1/cluster/nodes/two/drain").status, 404)
            try await expectEqual(client.send(.post, "/v1/cluster/upgrade/finalize").status, 204)
            let orders = server.cluster.state.withLockedValue { $0.orders }
            expectEqual(orders, ["transfer 3 to any", "transfer 3 to 2", "drain 2", "undrain 2", "finalize"])
        }
    }

    @Test func nodesAreAddedAndRemoved() async throws {
        let server = try await TestServer()
        try await server.test { client throws in
            func join(_ address: String, key: String) async throws -> (status: Int, text: String) {
                let body = #"{"address": "\#(address)", "http": "0.0.0.0:7001"}"#
                let headers: HTTPFields = [.authorization: "Bearer \(client.token)", .idempotencyKey: key]
                let response = try await client.send(.post, "/v1/cluster/nodes", headers, body: Array(body.utf8))
                return (response.status, response.text)
            }
            expect(try await join("c.example.org:7101", key: "a").text.contains(#""node":"3""#))
            try await expectEqual(join("c.example.org:7101", key: "a").status, 200)
            try await expectEqual(join("c.example.org:7101", key: "b").status, 200)
            for bad in ["7101", "c:0", "::1:7101", "c d:7101"] {
                try await expectEqual(join(bad, key: "c").status, 422)
            }
            let tickets = server.cluster.state.withLockedValue { $0.tickets }
            try requireComparison(tickets.count, ==, 3)
            expectEqual(tickets[0], tickets[1])
            expectComparison(tickets[1], !=, tickets[2])
            try await expectEqual(client.send(.post, "/v1/cluster/nodes/2/replace").status, 200)
            try await expectEqual(client.send(.post, "/v1/cluster/nodes/2/decommission").status, 204)
            try await expectEqual(client.send(.post, "/v1/cluster/nodes/2/recommission").status, 204)
            try await expectEqual(client.send(.post, "/v1/cluster/upgrade/finalize?lost=2,3").status, 204)
            try await expectComparison(client.send(.post, "/v1/cluster/upgrade/finalize?lost=2,").status, >=, 400)
            let orders = server.cluster.state.withLockedValue { $0.orders.dropFirst(3) }
            expectEqual(orders, ["add replacing(2)", "decommission 2", "recommission 2", "finalize without [2, 3]"])
        }
    }

    @Test func aSplitMayNameItsKeyInHexadecimal() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let path = "/v1/cluster/partitions/3/split"
            for bad in [#"{"at": "107"}"#, #"{"at": "+1"}"#, #"{"at": ""}"#, #"{"key": "1070"}"#] {
                try await expectEqual(client.send(.post, path, body: bad).status, 422)
            }
            try await expectEqual(client.send(.post, path, body: #"{"at": "10Af"}"#).status, 200)
            try await expectEqual(client.send(.post, path, body: "{}").status, 200)
            expectEqual(server.cluster.state.withLockedValue { $0.orders }, ["split 3 at [16, 175]", "split 3 at []"])
        }
    }

    @Test func aMoveNamesTwoNodes() async throws {
        let server = try await TestServer()
        try await server.test { client async throws in
            let path = "/v1/cluster/partitions/3/move"
            for bad in [#"{"from": "1"}"#, #"{"from": "one", "to": "2"}"#, #"{"from": "1", "to": "2", "now": true}"#] {
                try await expectEqual(client.send(.post, path, body: bad).status, 422)
            }
            try await expectEqual(client.send(.post, path, body: #"{"from": "1", "to": "4"}"#).status, 204)
            expectEqual(server.cluster.state.withLockedValue { $0.orders }, ["move 3 from 1 to 4"])
        }
    }

    @Test(arguments: [
        (ClusterOperationError.notFound("There is no node 9."), 404, "not-found"),
        (.refused("It is the last."), 409, "refused"),
        (.noLeader, 503, "no-leader"), (.outcomeUnknown, 504, "outcome-unknown"),
    ])
    func clusterErrorsMapToProblems(error: ClusterOperationError, status: Int, code: String) async throws {
        let server = try await TestServer()
        server.cluster.state.withLockedValue { $0.failure = error }
        try await server.test { client async throws in
            let answer = try await client.send(.post, "/v1/cluster/nodes/9/drain")
            expectEqual(answer.status, status)
            expectEqual(answer.code, code)
        }
    }
}
