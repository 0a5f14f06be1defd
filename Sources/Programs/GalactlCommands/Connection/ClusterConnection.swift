import AsyncHTTPClient
import GalaClient
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL

/// An HTTP client that fails over between nodes.
///
/// The next node is tried if one is unreachable or returns 503. A write is not retried after a broken connection or an
/// ``UnrecognizedResponse``, because its outcome is unknown.
struct ClusterConnection {
    struct Response {
        let endpoint: String
        let status: Int
        let headers: HTTPHeaders
        let body: [UInt8]
    }

    private static let bodyBytesLimit = 256 << 20

    let endpoints: [String]
    /// A sentence that says where the token came from, or how to give one.
    var tokenOrigin: String?
    private let token: OperatorToken
    private let timeout: TimeAmount
    private let client: HTTPClient
    private let authorities: AuthorityFile?

    /// - Parameters:
    ///   - credentials: Used to log in again when the token has expired.
    ///   - authorities: The file of trusted CAs for HTTPS; nil for the system's trust store.
    ///   - addresses: Where to reach some hosts, in place of the DNS.
    init(
        endpoints: [String],
        token: String?,
        credentials: Credentials? = nil,
        authorities: String? = nil,
        addresses: [String: String] = [:],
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
        configuration.dnsOverride = addresses
        // Fail over to the next node instead of reconnecting.
        configuration.connectionPool.retryConnectionEstablishment = false
        self.authorities = authorities.flatMap { AuthorityFile($0) }
        configuration.tlsConfiguration = self.authorities?.initial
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
                guard method == .GET || isSafeToRetry || Transport.hadNoEffect(error) else {
                    throw Failure.failed("\(endpoint): \(Self.text(error)); the outcome is unknown")
                }
                last = .unreachable("\(endpoint): \(Self.text(error))")
                continue
            }
            if response.status < 400 { return response }
            let failure = Failure.failed("\(endpoint): \(Self.problem(response))\(advice(for: response.status))")
            guard response.status == 503 else { throw failure }
            last = failure
        }
        throw last ?? .unreachable("no endpoints are configured")
    }

    /// Sends a request to one node and returns its response, whatever the status.
    ///
    /// - Throws: A transport error, `RenewalUnavailable` or ``UnrecognizedResponse``.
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
        guard response.status == 401, path != "/v1/sessions", try await renew(at: endpoint)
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
        request.tlsConfiguration = authorities?.replacement()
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
        let response = Response(
            endpoint: endpoint,
            status: Int(httpResponse.status.code),
            headers: httpResponse.headers,
            body: Array(collected.readableBytesView)
        )
        if let error = UnrecognizedResponse(response, path: path) { throw error }
        return response
    }

    /// Returns a line to append to an error, or nothing unless the token was refused.
    func advice(for status: Int?) -> String {
        guard status == 401 || status == 403, let tokenOrigin else { return "" }
        return "\n" + tokenOrigin
    }

    /// Describes a transport error.
    static func text(_ error: any Error) -> String { Transport.text(error, authorityOption: "--authority") }

    /// Formats a problem response as one line.
    static func problem(_ response: Response) -> String {
        let error = ClientError(problem: response.body, status: response.status)
        return error.code == .invalidResponse ? error.message : error.description
    }
}

extension ClusterConnection: TokenSource {
    func current() async -> String? { await token.text }

    func renew(at endpoint: String) async throws(RenewalUnavailable) -> Bool {
        var request = HTTPClientRequest(url: endpoint + "/v1/sessions")
        request.tlsConfiguration = authorities?.replacement()
        return try await token.renew(request, client, timeout: timeout)
    }
}
