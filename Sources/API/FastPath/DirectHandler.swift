package import APIRequestHandling
package import APISiteServices
package import APIStore
import KVService
import NIOCore

/// Validates fast-path requests and submits them to the store without creating a task. Used by ``DirectRequests``:
///
///     bytes ──▶ DirectRequest ──▶ store ──▶ DirectOutcome ──▶ bytes
///                    └──────▶ DirectReceipt ──────┘
///
/// The handlers reuse the components of the middleware and the routes, so that validation, limits, headers, metrics and
/// logs are the same on both paths. Any request that is not trivial is declined without side effects.
package struct DirectHandler: Sendable {
    package let keys: DirectKeyValueHandler
    /// Nil on a node without namespaces.
    let locks: DirectLockHandler?
    /// Nil on a node without donations.
    package let gifts: DirectDonationHandler?
    let positions: DirectPositionHandler?
    package let responseWriter: DirectResponseWriter
    let proxies: TrustedProxies
    /// If set, donations, positions and requests for locks take the router path, and thus ``ConfigurationGate``, until
    /// it has read the configuration.
    private let poller: ConfigurationPoller?
    /// While it is closed, all requests take the router path, and thus ``RestoreMiddleware``.
    private let gate: RestoreGate?

    package init(
        keys: DirectKeyValueHandler,
        locks: DirectLockHandler?,
        gifts: DirectDonationHandler?,
        positions: DirectPositionHandler?,
        responseWriter: DirectResponseWriter,
        proxies: TrustedProxies,
        awaiting poller: ConfigurationPoller?,
        gate: RestoreGate?
    ) {
        self.keys = keys
        self.locks = locks
        self.gifts = gifts
        self.positions = positions
        self.responseWriter = responseWriter
        self.proxies = proxies
        self.poller = poller
        self.gate = gate
    }

    /// Starts handling a request. Returns nil, without side effects, if the router path must handle or reject it.
    ///
    /// - Parameter reply: Receives the outcome.
    func begin(
        _ request: DirectRequest,
        of client: inout DirectClient,
        _ reply: DirectReply
    ) -> DirectReceipt? {
        if gate?.isOpen == false { return nil }
        return switch request.head.method {
        case .get: keys.begin(request, of: &client, reply)
        case .put:
            keys.begin(request, of: &client, reply)
                ?? (poller?.isLoaded == false ? nil : positions?.begin(request, of: &client, reply))
        case .post:
            poller?.isLoaded == false
                ? nil : gifts?.begin(request, of: &client, reply) ?? locks?.beginLock(request, of: &client, reply)
        case .delete: locks?.beginUnlock(request, of: &client, reply)
        case .other: nil
        }
    }
}

/// A completely received request whose headers are unambiguous.
struct DirectRequest {
    private static let jsonType = Array("application/json".utf8)

    let head: PlainHead
    /// The connection's buffer, starting at the request's first byte.
    let bytes: ByteBuffer

    /// Calls `body` with a range of the request's bytes.
    func withBytes<Result>(_ range: Range<Int>, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        bytes.readableBytesUInt8Span.extracting(range).withUnsafeBytes(body)
    }

    func text(_ range: Range<Int>) -> String {
        bytes.readableBytesUInt8Span.extracting(range).withUnsafeBufferPointer { String(decoding: $0, as: UTF8.self) }
    }

    var bodyRange: Range<Int> { head.end..<head.length }

    var body: [UInt8] { withBytes(bodyRange) { Array($0) } }

    /// The body as JSON, or nil if it is malformed or its `Content-Type` is another one.
    var json: JSONInput? {
        guard mayBeJSON, let body = bytes.getSlice(at: bytes.readerIndex + head.end, length: bodyRange.count) else {
            return nil
        }
        return try? JSONParser.parse(body)
    }

    /// Whether the `Content-Type` is that of JSON, or absent.
    var mayBeJSON: Bool {
        head.contentType.isEmpty || has(Self.jsonType, at: head.contentType)
            || BodyMembers.isJSON(text(head.contentType))
    }

    /// Returns whether the bytes in `range` equal `text`.
    func has(_ text: [UInt8], at range: Range<Int>) -> Bool {
        range.count == text.count && withBytes(range) { $0.elementsEqual(text) }
    }
}

/// Per-connection state that is reused across requests.
struct DirectClient {
    /// The most recent token, if it was verified.
    private var token: VerifiedToken?
    private var idGenerator = RequestIDGenerator()
    var origin = DirectOrigin()
    var channel: (any NIOCore.Channel)?

    /// The `Authorization` value that the next request is likely to repeat, including the trailing CRLF.
    var authorization: [UInt8] { token?.field ?? [] }

    /// Returns the caller, or nil if authentication fails or would have to wait. A token's signature is never checked
    /// here, so its first request on a node takes the router path.
    mutating func caller(_ request: DirectRequest, _ authentication: Authentication) -> Caller? {
        if !request.head.isCallerKnown {
            token = request.withBytes(request.head.authorization) { authentication.verified($0) }
        }
        return token.flatMap { authentication.known($0) }
    }

    /// Counts the connection towards the namespace's share of connections. Returns false if that share is used up.
    func isAdmitted(to view: NamespaceView) -> Bool {
        guard let channel else { return false }
        return (try? view.admit(channel)) != nil
    }

    /// Generates a request ID.
    mutating func requestID() -> String { idGenerator.nextRequestID() }
}
