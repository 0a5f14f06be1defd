import CCurl
import DomainCore
import DomainPayments
import GalaText
import NIOConcurrencyHelpers
import NIOPosix

/// One request to Stripe's API.
struct StripeRequest: Sendable {
    enum Method: String {
        case get = "GET"
        case post = "POST"
        case delete = "DELETE"
    }

    var method = Method.post
    /// Relative to the base URL, such as `/v1/payment_intents`.
    var path: String
    /// Form fields, in order.
    var fields: [(name: String, value: String)] = []
    /// The `Idempotency-Key`.
    var key: String?

    var isPost: Bool { method == .post }

    /// Adds a field unless its value is nil or empty, which Stripe would take as a request to unset it.
    ///
    /// - Parameter limit: The number of Unicode scalars after which the value is cut.
    mutating func add(_ name: String, _ value: String?, limit: Int = .max) {
        guard let value, !value.isEmpty else { return }
        fields.append((name, String(value.unicodeScalars.prefix(limit))))
    }

    /// The percent-encoded fields (RFC 3986), for a form body or a query.
    var form: String {
        fields.map { "\(Self.escape($0.name))=\(Self.escape($0.value))" }.joined(separator: "&")
    }

    private static func escape(_ text: String) -> String {
        PercentEncoding.encode(text.utf8, allowing: .portableName)
    }
}

enum StripeReply: Sendable {
    /// `shouldRetry` is the header `Stripe-Should-Retry`.
    case response(status: Int, body: [UInt8], wasResent: Bool, shouldRetry: Bool?)
    /// The request would have had to wait too long.
    case notSent(reason: String)
    /// No response; the request may or may not have taken effect.
    case noResponse(reason: String)
}

/// Sends requests over persistent connections.
///
/// libcurl resends a request if a reused connection turns out to be closed. That is safe, because the copy has the same
/// `Idempotency-Key`.
final class StripeCalls: Sendable {
    /// The maximum number of concurrent requests.
    private static let threads = 32
    /// The maximum number of requests waiting for a thread.
    private static let maxQueued = 1_000
    /// A page of 100 balance transactions with their charges and intents has about 1 MB.
    private static let maxResponseBytes = 8 << 20

    private let url: String
    private let apiKey: String
    private let proxy: OutboundProxy?
    private let pool: NIOThreadPool
    private let shutdown = ShutdownSignal()
    let queue: RequestQueue
    private let queued = NIOLockedValueBox(0)
    /// Pooled handles with their connections. Each is used only by the thread that removed it.
    private let idle = NIOLockedValueBox<[IdleHandle]>([])

    /// An unused handle, which may move between threads.
    private struct IdleHandle: @unchecked Sendable { let handle: CurlHandle }

    init(url: String, apiKey: String, rate: RequestRate, proxy: OutboundProxy? = nil) {
        self.proxy = proxy
        queue = RequestQueue(rate)
        self.url = url
        self.apiKey = apiKey
        pool = NIOThreadPool(numberOfThreads: Self.threads)
        pool.start()
    }

    func shutDown() async {
        shutdown.begin(gracePeriod: .seconds(2))
        try? await pool.shutdownGracefully()
        idle.withLockedValue { $0 = [] }
    }

    func send(_ request: StripeRequest, timeout: Duration) async -> StripeReply {
        let deadline = ContinuousClock.now + timeout
        let isAdmitted = queued.withLockedValue { queued in
            guard queued < Self.threads + Self.maxQueued else { return false }
            queued += 1
            return true
        }
        guard isAdmitted else { return .notSent(reason: "too many requests wait for the payment gateway") }
        defer { queued.withLockedValue { $0 -= 1 } }
        // Half of the time is left for the request itself, so that waiting does not cause an unknown outcome.
        guard await queue.admit(.current, by: deadline - timeout / 2) else {
            return .notSent(reason: "the payment gateway's rate limit is reached")
        }
        do {
            let reply = try await pool.runIfActive { [self] in
                gala_prepare_thread()
                return perform(request, until: deadline)
            }
            if case .response(429, _, _, _) = reply { await queue.backOff() }
            return reply
        } catch {
            return .noResponse(reason: "the request did not begin: the node is ending")
        }
    }

    private func perform(_ request: StripeRequest, until deadline: ContinuousClock.Instant) -> StripeReply {
        let left = Int((deadline - .now) / .milliseconds(1))
        guard left > 0 else { return .noResponse(reason: "the payment gateway is slow") }
        let headers: HeaderList
        do throws(InvalidRequest) {
            var fields = [
                OutgoingPost.Header("Authorization", "Bearer \(apiKey)"),
                OutgoingPost.Header("Stripe-Version", StripeGateway.apiVersion),
            ]
            if request.isPost { fields.append(.init("Content-Type", "application/x-www-form-urlencoded")) }
            if let key = request.key { fields.append(.init("Idempotency-Key", key)) }
            headers = try HeaderList(fields)
        } catch {
            return .noResponse(reason: error.reason)
        }
        let handle = idle.withLockedValue { $0.popLast() }?.handle ?? CurlHandle()
        handle.use(proxy)
        let exchange = Exchange(limit: Self.maxResponseBytes, shutdown)
        handle.set(CURLOPT_PROTOCOLS_STR, "http,https")
        handle.set(CURLOPT_TIMEOUT_MS, left)
        handle.check(gala_curl_set_pointer(handle.raw, CURLOPT_HTTPHEADER, headers.raw))
        handle.set(CURLOPT_CUSTOMREQUEST, request.method.rawValue)
        let form = request.form
        if request.isPost {
            handle.set(CURLOPT_URL, url + request.path)
            handle.set(CURLOPT_POST, 1)
            handle.check(gala_curl_set_size(handle.raw, CURLOPT_POSTFIELDSIZE_LARGE, curl_off_t(form.utf8.count)))
            handle.set(CURLOPT_COPYPOSTFIELDS, form)
        } else {
            handle.set(CURLOPT_URL, url + request.path + (form.isEmpty ? "" : "?" + form))
            handle.set(CURLOPT_HTTPGET, 1)
        }
        exchange.watch(handle)
        let code = withExtendedLifetime((exchange, headers)) { curl_easy_perform(handle.raw) }
        handle.check(gala_curl_set_pointer(handle.raw, CURLOPT_HTTPHEADER, nil))
        guard code == CURLE_OK else { return .noResponse(reason: handle.reason(code)) }
        var status = 0
        handle.check(gala_curl_get_number(handle.raw, CURLINFO_RESPONSE_CODE, &status))
        var header: UnsafeMutablePointer<curl_header>?
        let found = curl_easy_header(handle.raw, "Stripe-Should-Retry", 0, UInt32(CURLH_HEADER), -1, &header)
        let shouldRetry = found == CURLHE_OK ? header.flatMap { Bool(String(cString: $0.pointee.value)) } : nil
        idle.withLockedValue { $0.append(IdleHandle(handle: handle)) }
        return .response(
            status: status,
            body: exchange.body,
            wasResent: request.isPost && exchange.transmissions > 1,
            shouldRetry: shouldRetry
        )
    }
}

/// Collects the response body, and aborts the request at shutdown.
private final class Exchange {
    private let limit: Int
    private let shutdown: ShutdownSignal
    private(set) var body: [UInt8] = []
    /// How often libcurl has begun to send the request.
    private(set) var transmissions = 0

    init(limit: Int, _ shutdown: ShutdownSignal) {
        self.limit = limit
        self.shutdown = shutdown
    }

    func watch(_ handle: CurlHandle) {
        let context = Unmanaged.passUnretained(self).toOpaque()
        let write: curl_write_callback = { bytes, size, count, context in
            guard let context else { return 0 }
            let exchange = Unmanaged<Exchange>.fromOpaque(context).takeUnretainedValue()
            guard exchange.body.count + size * count <= exchange.limit else { return 0 }
            exchange.body.append(contentsOf: UnsafeRawBufferPointer(start: bytes, count: size * count))
            return size * count
        }
        handle.check(gala_curl_set_write(handle.raw, write, context))
        let progress: curl_xferinfo_callback = { context, _, _, _, _ in
            guard let context else { return 1 }
            let shutdown = Unmanaged<Exchange>.fromOpaque(context).takeUnretainedValue().shutdown
            guard let begun = shutdown.begun else { return 0 }
            return ContinuousClock.now - begun.time > begun.gracePeriod ? 1 : 0
        }
        handle.check(gala_curl_set_progress(handle.raw, progress, context))
        handle.set(CURLOPT_NOPROGRESS, 0)
        let count: curl_prereq_callback = { context, _, _, _, _ in
            if let context { Unmanaged<Exchange>.fromOpaque(context).takeUnretainedValue().transmissions += 1 }
            return CURL_PREREQFUNC_OK
        }
        let function = unsafeBitCast(count, to: UnsafeMutableRawPointer.self)
        handle.check(gala_curl_set_pointer(handle.raw, CURLOPT_PREREQFUNCTION, function))
        handle.check(gala_curl_set_pointer(handle.raw, CURLOPT_PREREQDATA, context))
    }
}
