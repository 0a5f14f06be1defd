import HTTPTypes
import NIOCore
import NIOHPACK

/// The framing of a JSON request or a health check on an HTTP/2 stream. A proxy sends them on the same connection as
/// gRPC's calls, so they share ``GRPCStream``'s flow control and timeouts.
struct JSONExchange: Sendable {
    static let streamHeaders: HPACKHeaders = [":status": "200", "content-type": "application/json"]

    /// The path and the query.
    let target: String
    private let contentLength: Int?
    private let omitsBody: Bool

    /// Returns nil for gRPC.
    init?(_ head: GRPC.Head) {
        guard head.isJSON else { return nil }
        target = head.path
        contentLength = head.contentLength
        omitsBody = head.method == "HEAD"
    }

    /// Returns the length to make room for. A request that announces none, and may outgrow its window, gets the most.
    func requestLength(received: Int) throws -> Int? {
        guard max(received, contentLength ?? 0) <= Body.maxJSONBytes else { throw EtcdError.tooLarge }
        if let contentLength { return contentLength }
        return received > GRPCLimits.initialWindowBytes / 2 ? Body.maxJSONBytes : nil
    }

    func headers(of response: PlainResponse) -> HPACKHeaders {
        [
            ":status": String(response.status.code), "content-type": response.contentType,
            "content-length": String(body(of: response).readableBytes),
        ]
    }

    func body(of response: PlainResponse) -> ByteBuffer { omitsBody ? ByteBuffer() : response.body }
}
