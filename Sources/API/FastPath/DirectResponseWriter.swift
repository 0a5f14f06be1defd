package import APIRequestHandling
import APISiteServices
import APIStore
import HTTPTypes
import Hummingbird
package import Logging
import NIOCore
import NIOHTTP1

/// Writes fast-path responses. Metrics, logs and bytes match those of the router path, except for the request ID, the
/// date and the missing `Strict-Transport-Security`.
///
/// A class, because it is large and shared by all connections.
package final class DirectResponseWriter: Sendable {
    /// The precomputed headers of a lock's grant.
    private static let grantHeaders = ByteWriter.array { text in
        for field in Caching.never.headers { text.appendField(field.name, field.value) }
        text.appendField(.contentType, "application/json")
    }

    package let budget: MemoryBudget
    private let logger: Logger
    /// Precomputed status lines for 200 through 204.
    private let successes = (0..<5).map { StatusLine(200 + $0) }
    /// The `Server` header and the blank line that ends the head.
    private let ending: [UInt8]

    /// A response body.
    package struct Body {
        package var bytes: [UInt8] = []
        /// Counts the bytes against the memory budget until they are written to the socket.
        package var reservation: MemoryBudget.Reservation?
    }

    private struct StatusLine {
        let text: [UInt8]
        let mayHaveBody: Bool

        init(_ code: Int) {
            let status = HTTPResponseStatus(statusCode: code)
            text = Array("HTTP/1.1 \(code) \(status.reasonPhrase)\r\n".utf8)
            mayHaveBody = status.mayHaveResponseBody
        }
    }

    package init(
        budget: MemoryBudget,
        serverName: String,
        logger: Logger
    ) {
        self.budget = budget
        self.logger = logger
        ending = Array("\r\nServer: \(serverName)\r\n\r\n".utf8)
    }

    /// Writes the response head and returns the body.
    func write(
        _ outcome: DirectOutcome,
        to request: DirectReceipt,
        of client: DirectClient,
        in head: inout ByteWriter
    ) -> Body {
        switch outcome {
        case .read(let result): return write(result, request, client, &head)
        case .written(let result): return write(result, request, client, &head)
        case .given(let result, let begun): return write(result, begun, request, client, &head)
        case .granted(let grant):
            let body = Array(NamespaceRoutes.grant.text(grant).readableBytesView)
            writeHead(200, request, client, &head, bodyBytes: body.count) { $0.append(Self.grantHeaders) }
            return Body(bytes: body)
        case .noContent:
            writeHead(204, request, client, &head) { _ in }
            return Body()
        case .failed(let problem): return write(problem, request, client, &head)
        }
    }

    /// Writes a response head, and records the request in metrics and logs.
    ///
    /// - Parameter fields: Writes the headers that are specific to this response.
    func writeHead(
        _ code: Int,
        _ request: DirectReceipt,
        _ client: DirectClient,
        _ head: inout ByteWriter,
        bodyBytes: Int = 0,
        fields: (inout ByteWriter) -> Void
    ) {
        let outcome = RequestObservation.Outcome(series: request.series, status: code, since: request.start)
        outcome.count()
        if outcome.level >= logger.logLevel {
            outcome.log(client: client.origin.address, requestID: request.requestID, to: logger)
        }
        let line = successes.indices.contains(code - 200) ? successes[code - 200] : StatusLine(code)
        head.append(line.text)
        fields(&head)
        if line.mayHaveBody {
            head.append("Content-Length: ")
            head.append(decimal: UInt64(bodyBytes))
            head.append("\r\n")
        }
        head.append("RateLimit-Policy: ")
        request.allowance.policy.write(to: &head)
        head.append("\r\nRateLimit: ")
        request.allowance.write(to: &head)
        head.append("\r\nX-Request-Id: ")
        head.append(text: request.requestID)
        head.append("\r\nDate: ")
        HTTPDate.writeNow(to: &head)
        head.append(ending)
    }

    func write(
        _ problem: Problem,
        because error: Any? = nil,
        _ request: DirectReceipt,
        _ client: DirectClient,
        _ head: inout ByteWriter
    ) -> Body {
        problem.log(because: error ?? problem.detail ?? problem.title, to: logger, requestID: request.requestID)
        let body = Array(problem.json(requestID: request.requestID).text.readableBytesView)
        let response = problem.response(requestID: request.requestID)
        writeHead(response.status.code, request, client, &head, bodyBytes: body.count) { head in
            for field in response.headers where field.name != .contentLength {
                head.appendField(field.name, field.value)
            }
        }
        return Body(bytes: body)
    }
}

extension ByteWriter {
    /// Writes a header line.
    mutating func appendField(_ name: HTTPField.Name, _ value: String) {
        append(text: name.rawName)
        append(": ")
        append(text: value)
        append("\r\n")
    }
}
