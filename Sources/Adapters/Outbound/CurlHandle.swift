import CCurl

/// A libcurl handle with the options common to all calls. Used by one thread at a time.
final class CurlHandle {
    let raw: UnsafeMutableRawPointer
    private let errorText = UnsafeMutableBufferPointer<CChar>.allocate(capacity: Int(CURL_ERROR_SIZE))

    /// Runs libcurl's global initialization once per process.
    private static let isReady = curl_global_init(Int(CURL_GLOBAL_ALL)) == CURLE_OK

    /// Initializes libcurl. Must precede any other libcurl call.
    static func begin() { precondition(isReady, "libcurl cannot be used") }

    init() {
        Self.begin()
        guard let raw = curl_easy_init() else { fatalError("libcurl is out of memory") }
        self.raw = raw
        errorText.initialize(repeating: 0)
        check(gala_curl_set_pointer(raw, CURLOPT_ERRORBUFFER, errorText.baseAddress))
        // The process owns signal handling, and DNS timeouts do not need it.
        set(CURLOPT_NOSIGNAL, 1)
        // A hanging DNS lookup must not delay the call past its deadline.
        set(CURLOPT_QUICK_EXIT, 1)
        // Variables such as https_proxy would bypass the address check.
        set(CURLOPT_PROXY, "")
        set(CURLOPT_FOLLOWLOCATION, 0)
        set(CURLOPT_SSLVERSION, Int(CURL_SSLVERSION_TLSv1_2))
    }

    deinit {
        curl_easy_cleanup(raw)
        errorText.deallocate()
    }

    func set(_ option: CURLoption, _ value: Int) { check(gala_curl_set_number(raw, option, value)) }

    func set(_ option: CURLoption, _ value: String) { check(gala_curl_set_text(raw, option, value)) }

    func check(_ code: CURLcode) {
        precondition(code == CURLE_OK, "libcurl refuses an option: \(String(cString: curl_easy_strerror(code)))")
    }

    /// Returns a readable description of a failure.
    func reason(_ code: CURLcode) -> String {
        let detail = errorText.baseAddress.map { String(cString: $0) } ?? ""
        return detail.isEmpty ? String(cString: curl_easy_strerror(code)) : detail
    }
}
