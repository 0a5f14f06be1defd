import AsyncHTTPClient
import FoundationEssentials
import Glibc
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL

/// An HTTP client that fails over between nodes.
///
/// The next node is tried if one is unreachable or returns 503. A write whose connection broke is not retried, because
/// its outcome is unknown.
struct ClusterConnection {
    struct Response {
        let endpoint: String
        let status: Int
        let headers: HTTPHeaders
        let body: [UInt8]
    }

    private static let bodyBytesLimit = 256 << 20

    let endpoints: [String]
    private let token: OperatorToken
    private let timeout: TimeAmount
    private let client: HTTPClient

    /// - Parameters:
    ///   - credentials: Used to log in again when the token has expired.
    ///   - authorities: Trusted CAs for HTTPS; nil for the system's trust store.
    init(
        endpoints: [String],
        token: String?,
        credentials: Credentials? = nil,
        authorities: [NIOSSLCertificate]? = nil,
        timeoutSeconds: Int
    ) {
        self.endpoints = endpoints
        self.token = OperatorToken(token, credentials)
        timeout = .seconds(Int64(timeoutSeconds))
        var configuration = HTTPClient.Configuration()
        configuration.timeout.connect = .seconds(min(3, Int64(timeoutSeconds)))
        // A request's deadline ends with the response's head.
        configuration.timeout.read = timeout
        configuration.redirectConfiguration = .disallow
        // Fail over to the next node instead of reconnecting.
        configuration.connectionPool.retryConnectionEstablishment = false
        if let authorities {
            var tls = TLSConfiguration.makeClientConfiguration()
            tls.trustRoots = .certificates(authorities)
            configuration.tlsConfiguration = tls
        }
        client = HTTPClient(eventLoopGroupProvider: .singleton, configuration: configuration)
    }

    func close() async { try? await client.shutdown() }

    /// Sends a request with failover. Returns the first successful response; throws for an error response.
    ///
    /// - Parameters:
    ///   - isSafeToRetry: True if the request is safe to retry whatever its outcome.
    ///   - progress: Asks the node for progress. One that cannot report any sends an ordinary response.
    func request(
        _ method: HTTPMethod,
        _ path: String,
        headers: [(String, String)] = [],
        body: [UInt8]? = nil,
        isSafeToRetry: Bool = false,
        progress: ProgressStream? = nil
    ) async throws -> Response {
        var last: Failure?
        for endpoint in endpoints {
            let response: Response
            do {
                response = try await request(endpoint, method, path, headers: headers, body: body, progress: progress)
            } catch {
                guard method == .GET || isSafeToRetry || Self.neverArrived(error) else {
                    throw Failure.failed("\(endpoint): \(Self.text(error)); the outcome is unknown")
                }
                last = .unreachable("\(endpoint): \(Self.text(error))")
                continue
            }
            if response.status < 400 { return response }
            let failure = Failure.failed("\(endpoint): \(Self.problem(response))")
            guard response.status == 503 else { throw failure }
            last = failure
        }
        throw last ?? .unreachable("no endpoints are configured")
    }

    /// Sends a request to one node and returns its response, whatever the status.
    func request(
        _ endpoint: String,
        _ method: HTTPMethod,
        _ path: String,
        headers: [(String, String)] = [],
        body: [UInt8]? = nil,
        progress: ProgressStream? = nil
    ) async throws -> Response {
        let response = try await send(endpoint, method, path, headers, body, progress)
        // A 401 had no effect, so it is safe to retry. For a login it means that the password is wrong.
        guard response.status == 401, path != "/v1/sessions", await token.renew(at: endpoint, client, timeout: timeout)
        else { return response }
        return try await send(endpoint, method, path, headers, body, progress)
    }

    private func send(
        _ endpoint: String,
        _ method: HTTPMethod,
        _ path: String,
        _ headers: [(String, String)],
        _ body: [UInt8]?,
        _ progress: ProgressStream?
    ) async throws -> Response {
        var request = HTTPClientRequest(url: endpoint + path)
        request.method = method
        request.headers = HTTPHeaders(headers)
        request.headers.add(name: "User-Agent", value: "galactl")
        if let token = await token.text { request.headers.add(name: "Authorization", value: "Bearer \(token)") }
        if let body { request.body = .bytes(body) }
        if progress != nil { request.headers.add(name: "Accept", value: "\(ProgressStream.mediaType), */*") }
        let start = ContinuousClock.now
        let httpResponse = try await client.execute(request, timeout: timeout)
        if let progress, httpResponse.headers.first(name: "Content-Type") == ProgressStream.mediaType {
            let (status, body) = try await progress.read(httpResponse.body, since: start)
            return Response(endpoint: endpoint, status: status, headers: httpResponse.headers, body: body)
        }
        let collected = try await httpResponse.body.collect(upTo: Self.bodyBytesLimit)
        return Response(
            endpoint: endpoint,
            status: Int(httpResponse.status.code),
            headers: httpResponse.headers,
            body: Array(collected.readableBytesView)
        )
    }

    /// Whether an error shows that the request cannot have reached the node.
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
    static func text(_ error: any Error) -> String {
        switch error {
        case let error as NIOConnectionError:
            let reason = error.connectionErrors.first.map { cause($0.error) } ?? "unknown host name"
            return "cannot be reached: \(reason)"
        case let error as IOError where neverArrived(error): return "cannot be reached: \(cause(error))"
        case NIOSSLError.handshakeFailed(let reason):
            return "\(reason)".contains("CERTIFICATE_VERIFY_FAILED")
                ? "its certificate is not trusted; it has expired, or needs the CA file given with --authority"
                : "does not speak HTTPS: \(reason)"
        case let error as NIOSSLExtraError: return "has a certificate for another name: \(error)"
        case let error as HTTPClientError where error == .connectTimeout: return "cannot be reached in time"
        case let error as HTTPClientError where error == .deadlineExceeded || error == .readTimeout:
            return "did not respond in time"
        case let error as HTTPClientError where error == .remoteConnectionClosed:
            return "closed the connection without a response"
        default: return "\(error)"
        }
    }

    /// NIO describes a refused connection as a reset.
    private static func cause(_ error: any Error) -> String {
        (error as? IOError).map { String(cString: strerror($0.errnoCode)) } ?? "\(error)"
    }

    /// Formats a problem response as one line.
    static func problem(_ response: Response) -> String {
        struct Problem: Decodable {
            struct FieldError: Decodable {
                let parameter: String?
                let pointer: String?
                let detail: String
            }

            let code: String
            let title: String
            let detail: String?
            let errors: [FieldError]?
        }
        guard let problem = try? JSONDecoder().decode(Problem.self, from: Data(response.body)) else {
            return "status \(response.status)"
        }
        let fieldErrors = (problem.errors ?? []).map { " \($0.parameter ?? $0.pointer ?? "") \($0.detail)." }.joined()
        return "\(problem.code): \(problem.title)" + (problem.detail.map { " " + $0 } ?? "") + fieldErrors
    }
}
