package import APIRequestHandling
import DomainReports
import HTTPTypes
package import Hummingbird
import KVStore
import NIOCore

extension ReportFile {
    /// The number of attempts to read a part, a second apart, so that a download survives a change of leader.
    private static let attempts = 20

    /// Returns a response that reads one part at a time.
    ///
    /// - Throws: 503 if too many large responses are being sent.
    package func download(within budget: MemoryBudget) throws(Problem) -> Response {
        let reservation = try budget.reserve(responseBytes: min(report.progress.bytes, Self.partBytes))
        let headers: HTTPFields = [
            .contentType: report.mediaType, .cacheControl: "no-store", .xContentTypeOptions: "nosniff",
            .contentDisposition: "attachment; filename=\"\(report.fileName)\"",
        ]
        let body = ResponseBody(contentLength: report.progress.bytes) { writer in
            for number in 0..<report.progress.parts {
                var rest = ByteBuffer(bytes: try await read(number))
                while rest.readableBytes > 0,
                    let chunk = rest.readSlice(length: min(ResponseBody.partBytes, rest.readableBytes))
                {
                    try await writer.write(chunk)
                }
            }
            try await writer.finish(nil)
            withExtendedLifetime(reservation) {}
        }
        return Response(status: .ok, headers: headers, body: body)
    }

    private func read(_ number: Int) async throws -> [UInt8] {
        for _ in 1..<Self.attempts {
            do {
                return try await part(number)
            } catch TransactionError.noLeader, TransactionError.overloaded, TransactionError.unknown {
                try await Task.sleep(for: .seconds(1))
            }
        }
        return try await part(number)
    }
}
