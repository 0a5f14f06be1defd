import AsyncHTTPClient
import FoundationEssentials
import Glibc
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import Synchronization

/// Sends requests to the node that responded last, and moves on to the next one when it fails.
///
/// Every request is repeated, so it must be safe to repeat.
package final class Transport: Sendable {
    package struct Request: Sendable {
        let method: String
        /// Below the namespace.
        let path: String
        let body: [UInt8]?
        var accept = "*/*"
        /// For one attempt. Nil for the client's option.
        var timeout: Duration?
        var retryTimeout: Duration?
        /// No attempt is repeated later, whatever the timeouts.
        package var repeatableUntil: ContinuousClock.Instant?
        /// If true, an attempt without a result makes the outcome unknown.
        let isWrite: Bool

        package init(_ method: String, _ path: String, body: [UInt8]? = nil, isWrite: Bool = false) {
            self.method = method
            self.path = path
            self.body = body
            self.isWrite = isWrite
        }
    }

    package struct Response: Sendable {
        package let body: [UInt8]
        let entityTag: String?
        /// When the attempt that succeeded began.
        let sentAt: ContinuousClock.Instant

        package func decoded<Value: Decodable>(_ type: Value.Type = Value.self) throws -> Value {
            try Transport.decode(body)
        }
    }

    static let maxBodyBytes = 64 << 20

    let options: KeyValueClient.Options
    private let endpoints: [String]
    private let root: String
    private let token: any TokenSource
    private let client: HTTPClient
    private let authority: AuthorityFile?
    private let preferred = Mutex(0)

    init(endpoints: [String], namespace: String, token: any TokenSource, options: KeyValueClient.Options) throws {
        let isValid = { (text: String) in ["http", "https"].contains(URL(string: text)?.scheme) }
        guard !endpoints.isEmpty, endpoints.allSatisfy(isValid) else {
            throw ClientError(
                .invalidArgument,
                "endpoints must be one or more of http://HOST:PORT or https://HOST:PORT"
            )
        }
        guard !namespace.isEmpty else { throw ClientError(.invalidArgument, "namespace must not be empty") }
        guard options.requestTimeout > .zero else {
            throw ClientError(.invalidArgument, "requestTimeout must be positive")
        }
        self.endpoints = endpoints.map { $0.hasSuffix("/") ? String($0.dropLast()) : $0 }
        self.token = token
        self.options = options
        root = "/v1/namespaces/" + ByteString(namespace).percentEncoded
        authority = try options.authorityFile.map { file in
            if let authority = AuthorityFile(file) { return authority }
            throw ClientError(.invalidArgument, "authorityFile must be a file of PEM certificates: \(file)")
        }
        var configuration = Self.configuration(options)
        configuration.tlsConfiguration = authority?.initial
        client = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)
    }

    deinit { client.shutdown().whenComplete { _ in } }

    private static func configuration(_ options: KeyValueClient.Options) -> HTTPClient.Configuration {
        var configuration = HTTPClient.Configuration()
        configuration.timeout.connect = TimeAmount(min(options.requestTimeout, .seconds(3)))
        configuration.timeout.read = TimeAmount(options.silenceTimeout)
        configuration.redirectConfiguration = .disallow
        configuration.connectionPool.retryConnectionEstablishment = false
        // Each watch and each wait for a lock occupies a connection. A renewal must never queue behind them.
        configuration.connectionPool.concurrentHTTP1ConnectionsPerHostSoftLimit = 65_536
        configuration.httpVersion = .http1Only
        return configuration
    }

    static func decode<Value: Decodable>(_ body: [UInt8]) throws -> Value {
        do { return try JSONDecoder().decode(Value.self, from: Data(body)) } catch {
            throw ClientError(.invalidResponse, "The response cannot be parsed: \(error)")
        }
    }

    /// Returns a successful response.
    package func send(_ request: Request) async throws -> Response {
        try await retrying(request) { response, _, sentAt in
            let body = try await response.body.collect(upTo: Self.maxBodyBytes).readableBytesView
            return Response(body: Array(body), entityTag: response.headers.first(name: "ETag"), sentAt: sentAt)
        }
    }

    /// Returns the body of a successful response as it arrives, and the index of its node.
    func open(_ request: Request) async throws -> (body: HTTPClientResponse.Body, node: Int) {
        try await retrying(request) { response, node, _ in (response.body, node) }
    }

    /// Makes further requests begin at the next node, unless another failure has done so.
    func avoid(_ node: Int) { preferred.withLock { if $0 == node { $0 = (node + 1) % endpoints.count } } }

    /// Tries each node at least once, and then goes on until the retry timeout.
    private func retrying<Value>(
        _ request: Request,
        _ read: (HTTPClientResponse, _ node: Int, _ sentAt: ContinuousClock.Instant) async throws -> Value
    ) async throws -> Value {
        let deadline = ContinuousClock.now + (request.retryTimeout ?? options.retryTimeout)
        let first = preferred.withLock { $0 }
        var attempts = 0
        var mayHaveEffect = false
        var delay = Duration.milliseconds(50)
        var refusal: ClientError?
        while true {
            try Task.checkCancellation()
            let node = (first + attempts) % endpoints.count
            let sentAt = ContinuousClock.now
            let failure: ClientError
            do {
                return try await read(attempt(request, at: endpoints[node]), node, sentAt)
            } catch let error as ClientError {
                if request.isWrite, !error.isRefusal { mayHaveEffect = true }
                guard error.isTransient else { throw mayHaveEffect && !error.isRecorded ? Self.unknown(error) : error }
                failure = error
                refusal = error
            } catch {
                try Task.checkCancellation()
                if request.isWrite, !Self.hadNoEffect(error) { mayHaveEffect = true }
                let text = Self.text(error, authorityOption: options.authorityOption)
                failure = refusal ?? ClientError(.unavailable, "\(endpoints[node]): \(text)")
            }
            avoid(node)
            attempts += 1
            let isOver = attempts >= endpoints.count && ContinuousClock.now >= deadline
            if !isOver, attempts.isMultiple(of: endpoints.count) {
                try await Task.sleep(for: delay * Double.random(in: 0.5...1))
                delay = min(delay * 2, .milliseconds(500))
            }
            // After the pause, in which the process may have been suspended.
            if isOver || request.repeatableUntil.map({ ContinuousClock.now >= $0 }) == true {
                if mayHaveEffect { throw Self.unknown(failure) }
                throw refusal.map { ClientError(.unavailable, $0.description, status: $0.status) } ?? failure
            }
        }
    }

    private func attempt(
        _ request: Request,
        at endpoint: String,
        mayRenew: Bool = true
    ) async throws -> HTTPClientResponse {
        var http = HTTPClientRequest(url: endpoint + root + request.path)
        http.tlsConfiguration = authority?.replacement()
        http.method = HTTPMethod(rawValue: request.method)
        http.headers = ["User-Agent": "gala-swift-client", "Accept": request.accept]
        if let token = await token.current() { http.headers.add(name: "Authorization", value: "Bearer \(token)") }
        if let body = request.body {
            http.headers.add(name: "Content-Type", value: "application/json")
            http.body = .bytes(body)
        }
        let response = try await client.execute(http, timeout: TimeAmount(request.timeout ?? options.requestTimeout))
        if response.status.code < 300 { return response }
        let problem = Array(try await response.body.collect(upTo: Self.maxBodyBytes).readableBytesView)
        if response.status == .unauthorized, mayRenew, try await token.renew(at: endpoint) {
            return try await attempt(request, at: endpoint, mayRenew: false)
        }
        throw ClientError(problem: problem, status: Int(response.status.code))
    }

    private static func unknown(_ last: ClientError) -> ClientError {
        ClientError(.outcomeUnknown, "The write may have taken effect. The last attempt: \(last)", status: last.status)
    }

    /// Whether an error shows that the node has not executed the request.
    package static func hadNoEffect(_ error: any Error) -> Bool {
        error is RenewalUnavailable || neverArrived(error)
    }

    private static func neverArrived(_ error: any Error) -> Bool {
        if error is NIOConnectionError || error is NIOSSLExtraError { return true }
        if case NIOSSLError.handshakeFailed = error { return true }
        if let error = error as? IOError {
            return [ECONNREFUSED, EHOSTUNREACH, ENETUNREACH, EADDRNOTAVAIL].contains(error.errnoCode)
        }
        guard let error = error as? HTTPClientError else { return false }
        return error == .connectTimeout || error == .tlsHandshakeTimeout || error == .invalidURL
    }

    /// Describes a transport error.
    ///
    /// - Parameter authorityOption: How the user names a CA file.
    package static func text(_ error: any Error, authorityOption: String) -> String {
        switch error {
        case let error as NIOConnectionError:
            let reason = error.connectionErrors.first.map { cause($0.error) } ?? "unknown host name"
            return "cannot be reached: \(reason)"
        case let error as IOError where neverArrived(error): return "cannot be reached: \(cause(error))"
        case NIOSSLError.handshakeFailed(let reason):
            return "\(reason)".contains("CERTIFICATE_VERIFY_FAILED")
                ? "its certificate is not trusted; it has expired, or needs the CA file given with \(authorityOption)"
                : "does not speak HTTPS: \(reason)"
        case let error as NIOSSLExtraError: return "has a certificate for another name: \(error)"
        case let error as HTTPClientError where error == .connectTimeout: return "cannot be reached in time"
        case let error as HTTPClientError where error == .deadlineExceeded || error == .readTimeout:
            return "did not respond in time"
        case let error as HTTPClientError where error == .remoteConnectionClosed:
            return "closed the connection without a response (if the node has http.certificate, use https://)"
        default: return "\(error)"
        }
    }

    /// NIO describes a refused connection as a reset.
    private static func cause(_ error: any Error) -> String {
        (error as? IOError).map { String(cString: strerror($0.errnoCode)) } ?? "\(error)"
    }
}
