package import HTTPTypes
package import Hummingbird
package import NIOCore

/// Large responses count against the memory budget until they are sent.
extension MemoryBudget {
    /// Reserves memory for a response. Returns nil if it is too small to count.
    ///
    /// - Throws: 503 if the budget is exhausted. A mutating request must therefore reserve before it writes.
    package func reserve(responseBytes: Int) throws(Problem) -> Reservation? {
        guard responseBytes > ResponseBody.partBytes else { return nil }
        return try reserve(responseBytes, refusal: "Too many large responses are being sent.")
    }
}

extension ResponseBody {
    /// The chunk size of large responses. The next chunk is written once the previous one is mostly sent.
    package static let partBytes = 32 << 10

    /// Returns a body that counts against the budget. For read-only requests.
    package static func counted(_ buffer: ByteBuffer, against budget: MemoryBudget) throws(Problem) -> ResponseBody {
        counted(buffer, by: try budget.reserve(responseBytes: buffer.readableBytes))
    }

    /// Returns a body whose memory is already reserved.
    ///
    /// It is written in chunks, respecting backpressure.
    package static func counted(_ buffer: ByteBuffer, by reservation: MemoryBudget.Reservation?) -> ResponseBody {
        guard buffer.readableBytes > partBytes else { return ResponseBody(byteBuffer: buffer) }
        return ResponseBody(contentLength: buffer.readableBytes) { writer in
            var rest = buffer
            while let part = rest.readSlice(length: min(partBytes, rest.readableBytes)), part.readableBytes > 0 {
                try await writer.write(part)
            }
            try await writer.finish(nil)
            withExtendedLifetime(reservation) {}
        }
    }
}

extension Response {
    /// Returns a JSON response that counts against the budget if it is large.
    ///
    /// For read-only requests, because it throws a 503 if the budget is exhausted.
    package static func json(
        _ text: ByteBuffer,
        headers: HTTPFields = [:],
        in budget: MemoryBudget
    ) throws(Problem) -> Response {
        var headers = headers
        headers[.contentType] = "application/json"
        return Response(status: .ok, headers: headers, body: try .counted(text, against: budget))
    }
}
