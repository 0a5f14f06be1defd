import APIRequestHandling

/// Where the fast-path request in flight came from. Only logs need the client's address, and most requests are not
/// logged, so a proxy's headers are parsed on demand.
struct DirectOrigin {
    private let peer: String?
    /// The trusted proxies, or nil unless the peer is one of them.
    private let proxies: TrustedProxies?
    private var forwarded: String?
    private var forwardedFor: String?

    /// - Parameter peer: The connection's remote address.
    init(peer: String? = nil, proxies: TrustedProxies = TrustedProxies()) {
        self.peer = peer
        self.proxies = if let peer, proxies.trusts(peer: peer) { proxies } else { nil }
    }

    /// Replaces the previous request's headers: a proxy sends many clients' requests over one connection.
    mutating func begin(_ request: DirectRequest) {
        guard proxies != nil else { return }
        forwarded = request.head.forwarded.isEmpty ? nil : request.text(request.head.forwarded)
        forwardedFor = request.head.forwardedFor.isEmpty ? nil : request.text(request.head.forwardedFor)
    }

    /// The client's IP address, or nil if the connection has none.
    var address: String? {
        guard let peer, let proxies else { return peer }
        return proxies.client(
            peer: peer,
            forwarded: forwarded.map { [$0] } ?? [],
            forwardedFor: forwardedFor.map { [$0] } ?? []
        )
    }
}
