import GalaText

/// What lets any machine serve the site. Debian 12 and 13 both have Caddy 2.6.2, whose behaviour this relies on.
///
///     browser ──► any machine's Caddy ──► its own node, or the next one that is ready
///                                    └──► if none is ready: any node that runs
extension Caddy {
    /// The health checks claim this client, from a range for documentation. A node passes only if it believes them,
    /// so one on which the set-up has not run, and whose test gateway may be on, gets no requests.
    static let checkedClient = "192.0.2.1"

    /// Caddy repeats a request only if it has reached no node, or is a GET.
    static func failover(between nodes: [HostAndPort], _ common: [String]) -> [String] {
        func proxy(matching matcher: String, checking path: String, _ options: [String]) -> [String] {
            let check =
                ["health_uri \(path)?client=\(checkedClient)", "health_interval 1s", "health_timeout 3s"]
                + block("health_headers", ["X-Forwarded-For \(checkedClient)"])
            let upstreams = nodes.map(\.description).joined(separator: " ")
            return block("reverse_proxy \(matcher) \(upstreams)", options + check + common)
        }
        let ready = ["lb_policy first", "lb_retries \(nodes.count)", "fail_duration 2s"]
        // During an election, or with full disks, no node is ready. Each one still holds a request or answers it.
        let running = ["lb_policy round_robin", "lb_try_duration 10s"]
        let lastResort =
            ["@none vars {http.error.status_code} 503"] + proxy(matching: "@none", checking: "/livez", running)
        return keepBody + proxy(matching: "*", checking: "/readyz", ready) + block("handle_errors", lastResort)
    }

    /// Each machine obtains its own certificate, but the authority sends the challenge to any address of the site.
    /// Caddy answers its own challenges before any route, so this asks the other machines in turn.
    static func challengeRelay(of site: Site, to others: [String]) -> [String] {
        let questions = others.flatMap { host in
            // This machine stands in for one that is down, and declines. An error would end the route.
            block(
                "reverse_proxy @challenge \(HostAndPort(host: host, port: 80)) 127.0.0.1:80",
                ["lb_policy first", "lb_retries 1", "fail_duration 1s", "header_up Gala-Relayed 1"]
                    + block("transport http", ["dial_timeout 2s", "response_header_timeout 2s", "keepalive off"])
                    + ["@declined status 3xx 4xx 5xx"] + block("handle_response @declined", ["vars declined true"])
            )
        }
        let path = "/.well-known/acme-challenge/*"
        return block(
            "http://\(site.host)",
            block("@challenge", ["method GET", "path \(path)", "header !Gala-Relayed"])
                + block("route", questions + ["respond \(path) 404", "redir \(site.url){uri} 308"])
        )
    }
}
