import ArgumentParser
import AsyncHTTPClient
import NIOCore
import TestAssertions
import Testing

@testable import GalactlBackup
@testable import GalactlCommands

@Suite struct VerifyProgressTests {
    private static let progress = #"{"pass":1,"keys":5,"percent":50,"breachCount":0}"#
    private static let report =
        #"{"holds":true,"at":"7","time":"now","counts":{},"currencies":[],"breachCount":0,"breaches":[],"#
        + #""warningCount":0,"warnings":[]}"#
    private static let begun = #"{"progress":\#(progress)}"# + "\n"
    private static let finished = begun + #"{"news":1}"# + "\n" + #"{"report":\#(report)}"# + "\n"

    private func body(_ text: String, chunkBytes: Int) -> AsyncThrowingStream<ByteBuffer, any Error> {
        AsyncThrowingStream { continuation in
            let bytes = Array(text.utf8)
            for start in stride(from: 0, to: bytes.count, by: chunkBytes) {
                continuation.yield(ByteBuffer(bytes: bytes[start...].prefix(chunkBytes)))
            }
            continuation.finish()
        }
    }

    @Test(arguments: [1, 2, 7, 64, 1_000])
    func linesMayArriveInAnyPieces(chunkBytes: Int) async throws {
        var seen: [String] = []
        let stream = ProgressStream(timeLimit: nil) { seen.append(String(decoding: $0, as: UTF8.self)) }
        let result = try await stream.read(body(Self.finished, chunkBytes: chunkBytes), since: .now)
        expectEqual(result.status, 200)
        expectEqual(result.body, Array(Self.report.utf8))
        expectEqual(seen, [Self.progress])
    }

    @Test func aResponseThatIsCutAnywhereHasNoResult() async {
        for length in 0..<Self.finished.count {
            await expectThrows(HTTPClientError.remoteConnectionClosed) {
                let cut = body(String(Self.finished.prefix(length)), chunkBytes: 16)
                _ = try await ProgressStream(timeLimit: nil) { _ in }.read(cut, since: .now)
            }
        }
    }

    @Test func progressDoesNotExtendAGivenTimeLimit() async {
        await expectThrows(HTTPClientError.deadlineExceeded) {
            let stream = ProgressStream(timeLimit: .seconds(1)) { _ in }
            _ = try await stream.read(body(Self.begun, chunkBytes: 1_000), since: .now - .seconds(2))
        }
    }

    /// Returns the exit code and the number of nodes contacted.
    private func verify(_ responses: [(type: String, body: String)]) async throws -> [Int] {
        let nodes = try responses.map { response in
            try ScriptedNode(mediaType: response.type) { _ in (200, response.body) }
        }
        defer { for node in nodes { node.end() } }
        let command = try Verify.parse(["--endpoint", nodes.map(\.endpoint).joined(separator: ","), "--token", "t"])
        var code = 0
        do { try await command.run() } catch let failure as Failure { code = Int(failure.exitCode) }
        return [code, nodes.count { !$0.received.isEmpty }]
    }

    @Test func theNextNodeTakesOverFromOneThatStops() async throws {
        func problem(_ status: Int) -> (type: String, body: String) {
            let line = #"{"problem":{"title":"No.","status":\#(status),"type":"urn:gala:problem:no","code":"no"}}"#
            return (ProgressStream.mediaType, Self.begun + line + "\n")
        }
        let sound = (type: ProgressStream.mediaType, body: Self.finished)
        try await expectEqual(verify([problem(503), (ProgressStream.mediaType, Self.begun), sound]), [0, 3])
        try await expectEqual(verify([problem(410), sound]), [3, 1])
    }

    @Test func aReportWithoutProgressIsAccepted() async throws {
        try await expectEqual(verify([("application/json", Self.report)]), [0, 1])
    }
}
