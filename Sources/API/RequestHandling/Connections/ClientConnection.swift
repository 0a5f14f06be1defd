package import NIOCore

/// The connection of a request. Closing it does not cancel the request's task, so expensive work checks it first.
package struct ClientConnection: Sendable {
    /// The connection that the current task serves.
    @TaskLocal package static var current: ClientConnection?

    private let channel: any Channel

    package init(_ channel: any Channel) { self.channel = channel }

    /// Returns whether the client has closed the connection, or its sending half. TCP does not distinguish the two.
    func isClosed() -> EventLoopFuture<Bool> {
        let isInputClosed = channel.eventLoop.submit { [channel] in
            try channel.pipeline.syncOperations.handler(type: ConnectionGuard.self).isInputClosed
        }
        // A closed channel has no handlers.
        return isInputClosed.recover { _ in true }
    }
}
