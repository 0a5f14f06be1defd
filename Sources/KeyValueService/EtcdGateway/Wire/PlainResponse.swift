import APIRequestHandling
import HTTPTypes
import KVService
import NIOCore

/// A complete response to a request that is not gRPC, by HTTP/1.1 or HTTP/2.
struct PlainResponse: Sendable {
    var status = HTTPResponse.Status.ok
    var contentType = "application/json"
    let body: ByteBuffer
    /// Keep it until the body has been sent.
    var memory: [Share] = []
    var errorCode: EtcdError.Code?

    /// The status in metrics and logs.
    var countedStatus: HTTPResponse.Status { errorCode?.countedStatus ?? status }

    static func text(_ text: String, status: HTTPResponse.Status = .ok) -> PlainResponse {
        PlainResponse(status: status, contentType: "text/plain; charset=utf-8", body: ByteBuffer(string: text))
    }

    static func failure(_ error: EtcdError, of endpoint: EtcdEndpoint?) -> PlainResponse {
        let body = endpoint?.isStream == true ? error.streamed.line : error.json.text
        return PlainResponse(status: error.code.status, body: body, errorCode: error.code)
    }
}

extension JSON {
    /// The text of one message in a stream.
    var line: ByteBuffer {
        var text = text
        text.writeStaticString("\n")
        return text
    }
}
