import CCurl
import DomainCore

/// One HTTP `POST` on a fresh connection. A reused one might have been closed, and libcurl would then silently resend
/// the request.
final class PostCall {
    /// The limit on the response body.
    private static let maxResponseBytes = 64 << 10
    /// How long to wait for the rest of a response after its status line.
    private static let responseBodyTimeout = Duration.seconds(2)

    private let request: OutgoingPost
    private let time: CallDeadline
    private let isPrivateAllowed: Bool
    private let rule: SocketRule
    private let proxy: OutboundProxy?

    // Progress of the exchange. libcurl reports bytes after the kernel has accepted them.
    private var headBytesSent = 0
    private var bodyBytesSent = 0
    private var respondedAt: ContinuousClock.Instant?

    /// The final status once ``run()`` has returned; less than 200 if there is none.
    private(set) var status = 0
    private(set) var response: [UInt8] = []

    init(_ request: OutgoingPost, _ options: OutboundOptions, _ time: CallDeadline) {
        self.request = request
        self.time = time
        proxy = options.proxy
        isPrivateAllowed = options.allowsPrivateAddresses || request.author == .operator
        rule = SocketRule(isPrivateAllowed ? .all : .publicOnly)
    }

    /// The head is sent before the body and is small enough to go out whole on a new connection.
    private var isAllSent: Bool { headBytesSent > 0 && bodyBytesSent >= request.body.count }

    /// Sends the request, blocking the thread.
    func run() -> CallResult {
        let url: PostURL
        let headers: HeaderList
        do throws(InvalidRequest) {
            url = try PostURL(request.url, allowsPrivateAddresses: isPrivateAllowed)
            headers = try HeaderList(request.headers)
        } catch {
            return .refusedForGood(reason: error.reason)
        }
        let handle = CurlHandle()
        var target: UnsafeMutablePointer<curl_slist>?
        defer { curl_slist_free_all(target) }
        if proxy == nil {
            rule.apply(to: handle)
        } else if !isPrivateAllowed {
            // The proxy gets the checked address and not the name, which it might resolve to a private one.
            guard let address = rule.resolve(url, time).map({ "\($0)" }) else {
                return forbiddenAddress ?? .refusedForNow(reason: "the host name cannot be resolved")
            }
            target = curl_slist_append(nil, address.contains(":") ? "::[\(address)]:" : "::\(address):")
            precondition(target != nil, "libcurl is out of memory")
            handle.check(gala_curl_set_pointer(handle.raw, CURLOPT_CONNECT_TO, target))
        }
        handle.use(proxy)
        watch(handle)
        handle.check(gala_curl_set_pointer(handle.raw, CURLOPT_CURLU, UnsafeMutableRawPointer(url.raw)))
        handle.check(gala_curl_set_pointer(handle.raw, CURLOPT_HTTPHEADER, headers.raw))
        handle.set(CURLOPT_PROTOCOLS_STR, isPrivateAllowed ? "http,https" : "https")
        handle.set(CURLOPT_HTTP_VERSION, CURL_HTTP_VERSION_1_1)
        handle.set(CURLOPT_POST, 1)
        handle.check(gala_curl_set_size(handle.raw, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(request.body.count)))
        handle.set(CURLOPT_TIMEOUT_MS, max(1, time.milliseconds(isAllSent: false)))
        // A null pointer would make libcurl use its read callback for the body.
        var body = request.body.isEmpty ? [0] : request.body
        let code = body.withUnsafeMutableBytes { bytes in
            handle.check(gala_curl_set_pointer(handle.raw, CURLOPT_POSTFIELDS, bytes.baseAddress))
            return withExtendedLifetime((self, url, headers)) { curl_easy_perform(handle.raw) }
        }
        return result(code, handle)
    }

    private func result(_ code: CURLcode, _ handle: CurlHandle) -> CallResult {
        var retryAfter: curl_off_t = 0
        handle.check(gala_curl_get_number(handle.raw, CURLINFO_RESPONSE_CODE, &status))
        handle.check(gala_curl_get_size(handle.raw, CURLINFO_RETRY_AFTER, &retryAfter))
        // A final status decides the result, even if the transfer failed afterwards. 1xx is not final.
        switch status {
        case 200..<300: return .done
        case 410: return .refusedForGood(reason: "HTTP 410")
        case 300...:
            let seconds = min(max(0, retryAfter), 366 * .secondsPerDay)
            return .refusedForNow(reason: "HTTP \(status)", retryAfter: seconds > 0 ? .seconds(seconds) : nil)
        default: break
        }
        if let forbiddenAddress { return forbiddenAddress }
        let reason = code == CURLE_ABORTED_BY_CALLBACK ? "the node is ending" : handle.reason(code)
        return isAllSent ? .unanswered(reason: reason) : .refusedForNow(reason: reason)
    }

    private var forbiddenAddress: CallResult? {
        rule.refused.map { .refusedForGood(reason: "\($0) is not an address on the public internet") }
    }

    private static func call(_ context: UnsafeMutableRawPointer) -> PostCall {
        Unmanaged<PostCall>.fromOpaque(context).takeUnretainedValue()
    }

    private func watch(_ handle: CurlHandle) {
        let context = Unmanaged.passUnretained(self).toOpaque()
        let debug: curl_debug_callback = { _, kind, bytes, count, context in
            guard let context else { return 0 }
            let call = PostCall.call(context)
            let data = UnsafeRawBufferPointer(start: bytes, count: count)
            switch kind {
            // The exchange with a proxy is no progress of the request.
            case CURLINFO_HEADER_OUT where !data.starts(with: "CONNECT ".utf8): call.headBytesSent += count
            case CURLINFO_DATA_OUT: call.bodyBytesSent += count
            case CURLINFO_HEADER_IN where call.headBytesSent > 0: call.takeLine(data)
            default: break
            }
            return 0
        }
        handle.check(gala_curl_set_debug(handle.raw, debug, context))
        handle.set(CURLOPT_VERBOSE, 1)
        let write: curl_write_callback = { bytes, size, count, context in
            guard let context else { return 0 }
            let call = PostCall.call(context)
            call.response += UnsafeRawBufferPointer(start: bytes, count: size * count)
            return call.response.count > PostCall.maxResponseBytes ? 0 : size * count
        }
        handle.check(gala_curl_set_write(handle.raw, write, context))
        let progress: curl_xferinfo_callback = { context, _, _, _, _ in
            guard let context else { return 1 }
            return PostCall.call(context).mustStop ? 1 : 0
        }
        handle.check(gala_curl_set_progress(handle.raw, progress, context))
        handle.set(CURLOPT_NOPROGRESS, 0)
    }

    /// Records when the final status line arrives, such as `HTTP/1.1 200 OK`.
    private func takeLine(_ line: UnsafeRawBufferPointer) {
        if line.starts(with: "HTTP/".utf8), line.count > 9, line[9] != UInt8(ascii: "1") { respondedAt = .now }
    }

    private var mustStop: Bool {
        if let respondedAt, ContinuousClock.now - respondedAt > Self.responseBodyTimeout { return true }
        return time.milliseconds(isAllSent: isAllSent) == 0
    }
}
