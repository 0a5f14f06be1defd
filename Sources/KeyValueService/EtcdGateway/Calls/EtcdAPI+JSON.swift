import APIRequestHandling
import NIOCore

extension EtcdAPI {
    /// Serves a request that is not gRPC, unless it is a ``JSONStream``.
    ///
    /// - Parameter target: The path and the query.
    func respond(to call: Call, target: String, _ body: Body) async throws -> PlainResponse {
        try checkOrigin(of: call)
        var query: [Substring] { target.drop { $0 != "?" }.dropFirst().split(separator: "&") }
        switch call.endpoint {
        case .health: return await health.health(query: query)
        case .ready: return await health.ready(query: query)
        case .live: return .text("ok\n")
        default:
            let reply = try await reply(to: call, body)
            let text = call.endpoint?.isStream == true ? reply.answer.streamed.line : reply.answer.json.text
            return PlainResponse(body: text, memory: reply.memory)
        }
    }
}
