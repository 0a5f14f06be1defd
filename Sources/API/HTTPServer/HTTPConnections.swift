import HummingbirdCore
import Logging
import NIOCore
import NIOHTTP1
import NIOHTTPTypes
import NIOHTTPTypesHTTP1

/// Sets up the channel pipeline of an HTTP connection.
struct HTTPConnections: HTTPChannelHandler {
    /// An accepted connection, which is closed when it is released.
    ///
    /// A listener that closes or is cancelled drops the connections that have no task yet. NIO traps if the writer of an
    /// open `NIOAsyncChannel` is released: https://github.com/apple/swift-nio/issues/2813.
    final class Value: ServerChildChannelValue {
        let asyncChannel: NIOAsyncChannel<HTTPRequestPart, HTTPResponsePart>

        var channel: any NIOCore.Channel { asyncChannel.channel }

        init(_ channel: any NIOCore.Channel) throws {
            asyncChannel = try NIOAsyncChannel(
                wrappingChannelSynchronously: channel,
                configuration: .init(isOutboundHalfClosureEnabled: true)
            )
            channel.closeFuture.whenComplete { [asyncChannel] _ in withExtendedLifetime(asyncChannel) {} }
        }

        deinit { asyncChannel.channel.close(promise: nil) }
    }

    let responder: Responder
    let options: HTTPOptions
    let resources: ListenerResources
    let directHandler: DirectHandler

    func setup(channel: any NIOCore.Channel, logger: Logger) -> EventLoopFuture<Value> {
        channel.eventLoop.makeCompletedFuture {
            let pipeline = channel.pipeline.syncOperations
            let connection = resources.connectionGuard()
            if options.usesFastPath { try pipeline.addHandler(DirectRequests(directHandler, connection)) }
            var limits = NIOHTTPDecoderLimitConfiguration()
            // A 4 KiB key takes 12 KiB when percent-encoded.
            limits.maxHeaderFieldSize = 16 << 10
            limits.maxHeaderListSize = 32 << 10
            limits.maxHeaderFieldCount = 100
            try pipeline.configureHTTPServerPipeline(
                withPipeliningAssistance: false,
                withErrorHandling: false,
                withOutboundHeaderValidation: false,
                withEncoderConfiguration: .init(),
                withDecoderLimitConfiguration: limits
            )
            try pipeline.addHandler(HTTP1ToHTTPServerCodec(secure: false))
            try pipeline.addHandler(connection)
            // This handler does not see fast-path requests, so it cannot enforce the idle timeout.
            try pipeline.addHandler(HTTPConnectionStateHandler(logger: logger))
            return try Value(channel)
        }
    }

    func handle(value connection: Value, logger: Logger) async {
        defer { withExtendedLifetime(connection) {} }
        await ClientConnection.$current.withValue(ClientConnection(connection.channel)) {
            await handleHTTP(asyncChannel: connection.asyncChannel, logger: logger)
        }
    }
}
