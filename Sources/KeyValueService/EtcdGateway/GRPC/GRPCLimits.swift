import NIOCore
import NIOHTTP2

/// The limits of one connection.
enum GRPCLimits {
    /// Clients queue further calls themselves. ``StreamCapacity`` adds the long-lived ones.
    static let streams = 500
    /// As in etcd.
    static let requestBytes = 2 << 20
    /// Of a request to watch or to renew. It must fit what is left of the stream's window.
    static let streamedRequestBytes = 32 << 10
    /// HTTP/2's default. A larger request is given more when it is its turn.
    static let initialWindowBytes = 65_535
    /// Of the requests beyond the initial window that are being received or served.
    static let largeRequestsBytes = 4 << 20
    static let connectionWindowBytes = 8 << 20

    /// Go's client pings after most responses, to measure the bandwidth. NIOHTTP2 allocates a slot for each frame that
    /// it counts, so the period is short instead of the count high.
    static var connection: NIOHTTP2Handler.ConnectionConfiguration {
        var configuration = NIOHTTP2Handler.ConnectionConfiguration()
        configuration.initialSettings = [
            HTTP2Setting(parameter: .maxConcurrentStreams, value: streams),
            HTTP2Setting(parameter: .maxHeaderListSize, value: 16 << 10),
        ]
        configuration.controlFrameRateLimit.maximumCount = 256
        configuration.controlFrameRateLimit.windowLength = .milliseconds(5)
        configuration.maximumRecentlyResetStreams = 2 * streams
        return configuration
    }

    /// A client may cancel thousands of watches at once. ``StreamCapacity/maxRunningCalls`` bounds the work that resets
    /// leave behind.
    static var stream: NIOHTTP2Handler.StreamConfiguration {
        var configuration = NIOHTTP2Handler.StreamConfiguration()
        configuration.streamResetFrameRateLimit.maximumCount = 2 * streams
        configuration.streamResetFrameRateLimit.windowLength = .milliseconds(1)
        return configuration
    }
}
