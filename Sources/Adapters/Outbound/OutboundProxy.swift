import CCurl
import FoundationEssentials

/// An HTTP proxy through which HTTP requests are tunnelled with `CONNECT`, except those to loopback addresses.
package struct OutboundProxy: Hashable, Sendable {
    fileprivate let url: String

    /// Returns nil unless the text is `http://HOST:PORT`.
    package init?(_ url: String) {
        guard let parts = URLComponents(string: url, encodingInvalidCharacters: false), parts.scheme == "http",
            parts.host?.isEmpty == false, (1...65_535).contains(parts.port ?? 0), ["", "/"].contains(parts.path),
            parts.user == nil, parts.password == nil, parts.query == nil, parts.fragment == nil
        else { return nil }
        self.url = url
    }
}

extension CurlHandle {
    func use(_ proxy: OutboundProxy?) {
        guard let proxy else { return }
        set(CURLOPT_PROXY, proxy.url)
        set(CURLOPT_HTTPPROXYTUNNEL, 1)
        set(CURLOPT_NOPROXY, "localhost,127.0.0.0/8,::1")
    }
}
