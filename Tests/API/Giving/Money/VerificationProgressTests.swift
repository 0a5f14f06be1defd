import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APITestSupport

@Suite struct VerificationProgressTests {
    private static let headers: HTTPFields = [.accept: "Application/JSONL ;q=1, */*"]

    private func lines(of answer: APIResponse) -> [ReadJSON] {
        expectEqual(answer.status, 200)
        expectEqual(answer.headers[.contentType], "application/jsonl")
        expectPrefix(answer.text, #"{"progress":{"pass":1,"keys":0,"percent":0,"breachCount":0}}"# + "\n")
        expectSuffix(answer.text, "\n")
        return answer.bytes.split(separator: UInt8(ascii: "\n")).map { ReadJSON(Array($0)) }
    }

    @Test func theLastLineHasTheUsualReport() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            _ = try await client.topUp(10, key: "a")
            let plain = try await client.send(.post, "/v1/verify", as: .admin, [.accept: "*/*"]).json
            let path = "/v1/verify?at=\(try require(plain["at"].string))"
            let streamed = try await client.send(.post, path, as: .admin, Self.headers)
            expectEqual(lines(of: streamed).last?["report"], plain)
            expectEqual(plain["counts"]["topUps"].int, 1)
        }
    }

    @Test func aFailureAfterTheHeadIsTheLastLine() async throws {
        let server = try await TestServer.withOperators()
        try await server.testAsOperators { client async throws in
            let earlier = try require(try await client.send(.post, "/v1/verify", as: .admin).json["at"].string)
            server.backend.forget(before: try await Database(server.backend).snapshot().timestamp)
            let streamed = try await client.send(.post, "/v1/verify?at=\(earlier)", as: .admin, Self.headers)
            expectEqual(lines(of: streamed).last?["problem"]["status"].int, 410)
            try await expectEqual(client.send(.post, "/v1/verify?at=soon", as: .admin, Self.headers).status, 422)
        }
    }
}
