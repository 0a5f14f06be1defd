import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
import KVStore
import Logging
import NIOCore

/// The streamed form of the response, which has one JSON object on each line:
///
///     {"progress":{"pass":1,"keys":0,"percent":0,"breachCount":0}}     at once, and then about every second
///     {"report":{…}} or {"problem":{…}}                                last
///
/// It needs no timeout that grows with the data, neither in the client nor in a proxy. The verification ends when a
/// line cannot be written.
extension VerificationRoutes {
    static let progressType = "application/jsonl"
    private static let interval = Duration.seconds(1)

    private enum Line: Sendable {
        case progress(VerificationProgress)
        case last(JSON)
    }

    static func wantsProgress(_ request: Request) -> Bool {
        request.headers[values: .accept].flatMap { $0.split(separator: ",") }.contains { range in
            range.prefix { $0 != ";" }.filter { !$0.isWhitespace }.lowercased() == progressType
        }
    }

    func progressResponse(at timestamp: Timestamp?, _ context: APIContext) -> Response {
        let logger = context.logger
        let requestID = context.requestID
        return Response(
            status: .ok,
            headers: [.contentType: Self.progressType, .cacheControl: "no-store", .accelBuffering: "no"],
            body: ResponseBody { writer in
                try await write(at: timestamp, to: &writer, logger: logger, requestID: requestID)
                try await writer.finish(nil)
            }
        )
    }

    @concurrent private func write(
        at timestamp: Timestamp?,
        to writer: inout any ResponseBodyWriter,
        logger: Logger,
        requestID: String
    ) async throws {
        try await writer.write(Self.line(Self.json(VerificationProgress())))
        // The last line displaces any progress that is still waiting.
        let (lines, continuation) = AsyncStream.makeStream(of: Line.self, bufferingPolicy: .bufferingNewest(1))
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                defer { continuation.finish() }
                do {
                    let report = try await run(at: timestamp) { continuation.yield(.progress($0)) }
                    continuation.yield(.last(.object([("report", Self.json(report))])))
                } catch {
                    let problem = Problem(error as? TransactionError ?? .stopping, location: "/v1/verify")
                    problem.log(because: error, to: logger, requestID: requestID)
                    continuation.yield(.last(.object([("problem", problem.json(requestID: requestID))])))
                }
            }
            var due = ContinuousClock.now + Self.interval
            for await line in lines {
                switch line {
                case .last(let json): try await writer.write(Self.line(json))
                case .progress(let progress):
                    guard ContinuousClock.now >= due else { continue }
                    try await writer.write(Self.line(Self.json(progress)))
                    due = ContinuousClock.now + Self.interval
                }
            }
        }
    }

    private static func json(_ progress: VerificationProgress) -> JSON {
        let members: [(name: String, value: JSON)] = [
            ("pass", .int(progress.pass)), ("keys", .int(progress.keys)), ("percent", .int(progress.percent)),
            ("breachCount", .int(progress.breachCount)),
        ]
        return .object([("progress", .object(members))])
    }

    private static func line(_ json: JSON) -> ByteBuffer {
        var text = json.text
        text.writeStaticString("\n")
        return text
    }
}
