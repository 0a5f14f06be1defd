package import Hummingbird
import Logging
package import NIOCore

/// The next responder in a middleware chain.
package typealias NextResponder = @concurrent (Request, APIContext) async throws -> Response

/// The per-request state that middleware and routes share.
package struct APIContext: RequestContext {
    package var coreContext: CoreRequestContextStorage
    /// The client's IP address, or nil if the connection has none. Behind a trusted proxy, ``ForwardedClient`` sets it.
    package var remoteAddress: String?
    /// Identifies the request in its response and in the logs of every node that it touches.
    package var requestID = ""
    /// The authenticated caller. Nil before authentication, or if there is no token.
    package var caller: Caller?

    package let channel: any Channel

    package init(source: ApplicationRequestContextSource) {
        coreContext = .init(source: source)
        channel = source.channel
        remoteAddress = source.channel.remoteAddress?.ipAddress
    }

    /// Closes the connection, even if a response is in progress.
    package var closeConnection: @Sendable () -> Void {
        { [channel] in channel.close(promise: nil) }
    }

    /// Returns once the connection's event loop has handled the writes so far.
    package func awaitEventLoop() async throws {
        if channel.parent != nil { try await channel.eventLoop.submit {}.get() }
    }

    /// Makes a large body wait for the connection between its parts. Otherwise all parts would be queued before the
    /// connection reports backpressure, and would leave the memory budget.
    func paced(_ response: Response) -> Response {
        guard let length = response.body.contentLength, length > ResponseBody.partBytes else { return response }
        let paced = response.body.map { part in
            try await awaitEventLoop()
            return part
        }
        var response = response
        response.body = ResponseBody(contentLength: length) { try await paced.write($0) }
        return response
    }

    /// Returns whether the client has closed the connection.
    func hasClientLeft() async -> Bool {
        // A request that no listener has accepted has no connection to lose.
        guard channel.parent != nil else { return false }
        return (try? await ClientConnection(channel).isClosed().get()) ?? true
    }
}
