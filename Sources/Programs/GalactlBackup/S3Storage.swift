import CCurl
import FoundationEssentials
import GalaText
import Glibc
import Synchronization

/// A prefix in an S3-compatible bucket, addressed in path style.
///
/// The endpoint and the credentials come only from the environment: there is no default endpoint, and no lookup in
/// files or in an instance's metadata.
package struct S3Storage: BackupStorage {
    package static let scheme = "s3://"
    private static let attempts = 5
    private static let errorBytes = 4 << 10
    private static let isReady = curl_global_init(Int(CURL_GLOBAL_ALL)) == CURLE_OK

    /// The connections that are not in use. A handle keeps its connection open between requests.
    private final class Pool: Sendable {
        /// The addresses of libcurl's handles.
        let idle = Mutex<[UInt]>([])

        deinit {
            for handle in idle.withLock({ $0 }) { curl_easy_cleanup(UnsafeMutableRawPointer(bitPattern: handle)) }
        }
    }

    private let bucket: String
    /// Empty, or with a trailing slash.
    private var prefix: String
    /// The endpoint's scheme and host.
    private let origin: String
    private let host: String
    /// Of the bucket.
    private let root: String
    private let signer: S3Signer
    private let pool = Pool()

    package var location: String { Self.scheme + (bucket + "/" + prefix).dropLast() }

    package init(_ address: String, environment: [String: String]) throws(Failure) {
        let parts = address.dropFirst(Self.scheme.count).split(separator: "/")
        guard !parts.isEmpty, parts.allSatisfy(Self.isPlain) else {
            throw .usage("\(address) must be s3://BUCKET/PREFIX, with only letters, digits, '.', '_', '-' and '/'")
        }
        func value(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }
        guard let endpoint = value("AWS_ENDPOINT_URL"), let keyID = value("AWS_ACCESS_KEY_ID"),
            let secret = value("AWS_SECRET_ACCESS_KEY")
        else { throw .usage("\(address) needs AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY") }
        guard endpoint.hasPrefix("https://") || endpoint.hasPrefix("http://") else {
            throw .usage("AWS_ENDPOINT_URL must begin with https:// or http://, but is \(endpoint)")
        }
        guard Self.isReady else { throw .failed("libcurl cannot be initialized") }
        bucket = String(parts[0])
        prefix = parts.dropFirst().map { $0 + "/" }.joined()
        let segments = endpoint.split(separator: "/")
        guard segments.count >= 2 else { throw .usage("AWS_ENDPOINT_URL must name a host, but is \(endpoint)") }
        guard segments.count == 2 || segments.last != parts[0] else {
            throw .usage("AWS_ENDPOINT_URL must not end in the bucket's name: remove /\(parts[0]) from \(endpoint)")
        }
        // A proxy may drop the default port, which would then break the signature.
        let defaultPort = segments[0] == "https:" ? ":443" : ":80"
        host = String(segments[1].dropLast(segments[1].hasSuffix(defaultPort) ? defaultPort.count : 0))
        origin = "\(segments[0])//\(host)"
        root = (segments.dropFirst(2) + [parts[0]]).map { "/" + $0 }.joined()
        let region = value("AWS_REGION") ?? value("AWS_DEFAULT_REGION") ?? "us-east-1"
        signer = S3Signer(region: region, keyID: keyID, secret: secret, token: value("AWS_SESSION_TOKEN"))
    }

    package func folder(_ name: String) -> any BackupStorage {
        var storage = self
        storage.prefix += name + "/"
        return storage
    }

    /// Whether a part of a path needs no escaping, on which signers and servers often disagree.
    package static func isPlain(_ part: Substring) -> Bool {
        !part.isEmpty && part != "." && part != ".."
            && part.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
    }

    package func read(_ name: String, limit: Int) throws(Failure) -> [UInt8]? {
        do throws(Failure) {
            let response = try request("GET", "/" + prefix + name, limit: limit)
            if response.status == 404, response.errorCode != "NoSuchBucket" { return nil }
            guard response.status == 200 else { throw failure("read", name, response) }
            return response.body
        } catch {
            throw .unreadable(error.description)
        }
    }

    package func write(_ bytes: [UInt8], to name: String) throws(Failure) {
        let response = try request("PUT", "/" + prefix + name, body: bytes)
        guard response.status == 200 else { throw failure("written", name, response) }
    }

    package func remove(_ name: String) throws(Failure) {
        let response = try request("DELETE", "/" + prefix + name)
        guard [200, 204, 404].contains(response.status) else { throw failure("removed", name, response) }
    }

    package func names() throws(Failure) -> [String] { try names(after: "") }

    package func names(after name: String) throws(Failure) -> [String] {
        try S3Listing.names(under: prefix, after: name) { query throws(Failure) in
            let response = try request("GET", "?" + query, limit: S3Listing.bytesLimit)
            guard response.status == 200 else { throw failure("listed", "", response) }
            guard let page = S3Listing(response.body, prefix: prefix) else {
                throw .failed("\(location) cannot be listed: the response is not a complete listing")
            }
            return page
        }
    }

    /// Returns what the operator must change or look up in the bucket's versioning and lifecycle rules.
    package func retentionWarnings() throws(Failure) -> [String] {
        let versioning = try request("GET", "?versioning=")
        let lifecycle = try request("GET", "?lifecycle=", limit: S3Retention.bytesLimit)
        return S3Retention(prefix: prefix, versioning: versioning, lifecycle: lifecycle).warnings
    }

    /// A signature requires that exactly the unreserved characters stay as they are.
    static func escape(_ text: String) -> String {
        PercentEncoding.encode(text.utf8, allowing: .unreserved)
    }

    private func failure(_ action: String, _ name: String, _ response: Response) -> Failure {
        .failed("\(path(of: name)) cannot be \(action): \(response.summary)")
    }

    // MARK: Requests

    final class Response {
        let limit: Int
        var status = 0
        var body: [UInt8] = []

        init(limit: Int) { self.limit = limit }

        /// The `Code` element of an error document.
        var errorCode: String? { element("Code")?.filter(\.isLetter) }

        /// Whether Amazon's SDKs would repeat the request. Other services add statuses above 504.
        var isTransient: Bool {
            let codes = [
                "BadDigest", "BandwidthLimitExceeded", "PriorRequestNotComplete", "RequestLimitExceeded",
                "RequestThrottled", "RequestTimeout", "RequestTimeoutException", "SlowDown", "Throttling",
                "ThrottlingException",
            ]
            return status >= 500 && status != 501 || status == 408 || status == 429
                || status >= 400 && codes.contains(errorCode ?? "")
        }

        var summary: String {
            "status \(status)" + (errorCode.map { " (\($0))" } ?? "") + (element("Message").map { ": \($0)" } ?? "")
        }

        /// Returns an element's text, without characters that could control a terminal.
        func element(_ name: String) -> String? {
            S3Document(body.prefix(S3Storage.errorBytes)).text(of: name).map { text in
                String(decoding: text.utf8.prefix(300).map { (32...126).contains($0) ? $0 : 32 }, as: UTF8.self)
            }
        }
    }

    /// Retries after transport errors and transient refusals. All of these requests are idempotent.
    private func request(
        _ method: String,
        _ target: String,
        body: [UInt8]? = nil,
        limit: Int = 0
    ) throws(Failure) -> Response {
        var reason = ""
        for attempt in 0..<Self.attempts {
            if attempt > 0 { usleep(250_000 << UInt32(attempt)) }
            let response = Response(limit: max(limit, Self.errorBytes))
            let code = perform(method, target, body, into: response)
            if code != CURLE_OK, response.body.count <= response.limit {
                reason = String(cString: curl_easy_strerror(code))
            } else if response.isTransient {
                reason = response.summary
            } else {
                return response
            }
        }
        throw .failed("\(method) \(origin)\(root)\(target) failed \(Self.attempts) times: \(reason)")
    }

    private func perform(_ method: String, _ target: String, _ body: [UInt8]?, into response: Response) -> CURLcode {
        gala_prepare_thread()
        let reused = pool.idle.withLock { $0.popLast() }.flatMap { UnsafeMutableRawPointer(bitPattern: $0) }
        guard let handle = reused ?? curl_easy_init() else { return CURLE_FAILED_INIT }
        let address = UInt(bitPattern: handle)
        defer { pool.idle.withLock { $0.append(address) } }
        curl_easy_reset(handle)
        let fields = signer.fields(method, host: host, target: root + target, body: body, at: Date())
        var headers: UnsafeMutablePointer<curl_slist>?
        for (name, value) in fields { headers = curl_slist_append(headers, "\(name): \(value)") }
        defer { curl_slist_free_all(headers) }
        let receive: curl_write_callback = { bytes, _, count, context in
            guard let bytes, let context else { return 0 }
            let response = Unmanaged<Response>.fromOpaque(context).takeUnretainedValue()
            response.body += UnsafeRawBufferPointer(start: bytes, count: count)
            return response.body.count > response.limit ? 0 : count
        }
        var codes = [
            gala_curl_set_text(handle, CURLOPT_URL, origin + root + target),
            gala_curl_set_text(handle, CURLOPT_CUSTOMREQUEST, method),
            gala_curl_set_pointer(handle, CURLOPT_HTTPHEADER, headers),
            gala_curl_set_number(handle, CURLOPT_NOSIGNAL, 1),
            gala_curl_set_number(handle, CURLOPT_CONNECTTIMEOUT, 10),
            gala_curl_set_number(handle, CURLOPT_LOW_SPEED_LIMIT, 1),
            gala_curl_set_number(handle, CURLOPT_LOW_SPEED_TIME, 60),
            gala_curl_set_write(handle, receive, Unmanaged.passUnretained(response).toOpaque()),
        ]
        return (body ?? []).withUnsafeBytes { bytes in
            if body != nil {
                let start = UnsafeMutableRawPointer(mutating: bytes.baseAddress)
                codes.append(gala_curl_set_size(handle, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(bytes.count)))
                codes.append(gala_curl_set_pointer(handle, CURLOPT_POSTFIELDS, start))
            }
            if let failed = codes.first(where: { $0 != CURLE_OK }) { return failed }
            let code = curl_easy_perform(handle)
            _ = gala_curl_get_number(handle, CURLINFO_RESPONSE_CODE, &response.status)
            return code
        }
    }
}
