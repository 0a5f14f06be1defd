/// Keeps browsers from saving a download that was cut off.
///
/// Before version 2.8, Caddy ends a response normally when its node dies. Only `Content-Length` then shows that the
/// file is short, and Chromium checks that only over HTTP/1.1.
extension Caddy {
    /// Returns the TLS options and directives that limit a site to HTTP/1.1, if this Caddy needs that.
    func protocolLimit(hasPeers: Bool) -> (tls: [String], directives: [String]) {
        if abortsIncompleteResponses { return ([], []) }
        // Browsers learn of HTTP/3 from this header, and remember it.
        var directives = ["header Alt-Svc clear"]
        if hasPeers {
            // A browser opens further connections for assets. Each idle one would hang a page if this machine is lost.
            directives.append("@asset header_regexp Sec-Fetch-Dest ^(style|script|image|font|manifest)$")
            directives.append("header @asset Connection close")
        }
        return (["alpn http/1.1"], directives)
    }

    private var abortsIncompleteResponses: Bool {
        let output = installation.execute(["caddy", "version"]).output
        guard let version = output.prefixMatch(of: #/v?([0-9]+)\.([0-9]+)/#), let major = Int(version.1),
            let minor = Int(version.2)
        else { return false }
        return (major, minor) >= (2, 8)
    }
}
