import KVService
import NIOHTTP2
import ServiceLifecycle
import TestAssertions
import Testing

@testable import APITestSupport
@testable import EtcdGateway

/// The Election service. The trial `etcd-answers` compares it with etcd, and ``EtcdLockTests`` covers the waiting.
@Suite(.timeLimit(.minutes(2))) struct EtcdElectionTests {
    @Test func anObserverSeesEachLeaderAndItsProclamationsUntilAShutdown() async throws {
        try await GRPCTestClient.runWithEtcd { client, etcd, group in
            try await expectEqual(client.end(of: client.election("Leader", .job)), .nobodyElected)
            let observer = client.election("Observe", .job)
            let json = client.start("POST", "/v3/election/observe", json: #"{"name": "am9i"}"#)
            try await client.awaitWaiters(2, of: etcd)
            let leader = try await client.next(on: client.campaign(0, "first")).leaderKey
            let second = client.campaign(try await client.grant(), "second")
            try await client.awaitWaiters(3, of: etcd)
            let proclamation = leader.with(2, "value", text: "again")
            try await expectNil(client.end(of: client.election("Proclaim", proclamation)))
            try await expectNil(client.end(of: client.election("Resign", leader)))
            try await expectNil(client.end(of: second))
            try await expectEqual(client.end(of: client.election("Proclaim", proclamation)), .notElected)
            for value in ["first", "again", "second"] {
                try await expectEqual(client.next(on: observer).list(2).first?.text(5), value)
            }
            try await expectEqual(client.response(on: json, upTo: "c2Vjb25k").status, 200)

            let third = client.campaign(0, "third")
            try await client.awaitWaiters(3, of: etcd)
            await group.triggerGracefulShutdown()
            for call in [observer, third] { try await expectEqual(client.end(of: call), .stopped) }
        }
    }

    @Test func aCandidateWhoseLeaseHasEndedIsNotElected() async throws {
        try await GRPCTestClient.runWithEtcd { client, etcd, _ in
            let leader = try await client.next(on: client.campaign(0, "first")).leaderKey
            let lease = try await client.grant()
            let call = client.campaign(lease, "second")
            try await client.awaitWaiters(1, of: etcd)
            try await client.revoke(lease)
            try await expectNil(client.end(of: client.election("Resign", leader)))
            try await expectEqual(client.end(of: call), .sessionExpired)
        }
    }

    @Test func eachCallNeedsItsScopesOnTheElectionsKeys() async throws {
        try await NamespaceScene.runWithEtcd { scene, etcd in
            let reader = try await scene.key("read", of: "etcd")
            let writer = try await scene.key("write", of: "etcd")
            let partial = try await scene.key("read", "write", prefix: "job/z", of: "etcd")
            let allowed = try await scene.key("read", "write", prefix: "job/", of: "etcd")
            try await scene.serve(etcd) { port, _ in
                try await GRPCTestClient.with(port: port) { client in
                    client.token = allowed.secret
                    let leader = try await client.next(on: client.campaign(0, "first")).leaderKey
                    let writes: [(String, Answer)] = [("Campaign", .job), ("Proclaim", leader), ("Resign", leader)]
                    let all = writes + [("Leader", Answer.job), ("Observe", Answer.job)]
                    for (key, calls) in [(reader, writes), (writer, all), (partial, all)] {
                        client.token = key.secret
                        for (method, request) in calls {
                            let error = try await client.end(of: client.election(method, request))
                            expectEqual(error, .permissionDenied, "\(method)")
                        }
                    }
                    client.token = reader.secret
                    try await expectNil(client.end(of: client.election("Leader", .job)))
                    let observer = client.election("Observe", .job)
                    try await expectEqual(client.next(on: observer).list(2).first?.text(5), "first")
                    try await scene.revoke(reader)
                    client.token = allowed.secret
                    try await expectNil(client.end(of: client.election("Proclaim", leader)))
                    try await expectEqual(client.end(of: observer), .invalidToken)
                }
            }
        }
    }
}

extension GRPCTestClient {
    fileprivate func election(_ method: String, _ request: Answer) -> HTTP2StreamID {
        start("/v3electionpb.Election/\(method)", request)
    }

    fileprivate func campaign(_ lease: Int64, _ value: String) -> HTTP2StreamID {
        election("Campaign", Answer.job.with(2, "lease", integer: lease).with(3, "value", text: value))
    }
}

extension Answer {
    fileprivate static var job: Answer { Answer().with(1, "name", text: "job") }
}

extension ProtobufFields {
    /// A request with the `leader` of this response to a campaign.
    fileprivate var leaderKey: Answer {
        let leader = list(2)[0]
        let key = Answer().with(2, "key", text: leader.text(2)).with(3, "rev", integer: leader[3])
        return Answer().with(1, "leader", message: key.with(4, "lease", integer: leader[4]))
    }
}
