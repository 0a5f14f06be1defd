import APIRequestHandling
import APISharedServices
import GalaText
import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// The routes that change the cluster's nodes.
extension ClusterRoutes {
    static let addressBytes = 3...NodeLocation.fieldBytes
    static let zoneBytes = 1...63

    /// `{"address", "http", "zone"?}` → 200 with the new node.
    func join(_ request: Request, _ context: APIContext) async throws -> Response {
        let body = try await bodies.read(request, limitBytes: Self.bodyBytesLimit)
        return try await add(try Self.origin(of: request, body.buffer), request)
    }

    /// Declares the node in the path gone for good, and returns a new node with its addresses.
    func replace(_ request: Request, _ context: APIContext) async throws -> Response {
        try await add(.replacing(try id(context)), request)
    }

    /// Starts to decommission a node or, if `isLeaving` is false, cancels that. Returns 204 once the order is recorded.
    /// `/v1/cluster` shows its progress.
    func decommission(_ request: Request, _ context: APIContext, _ isLeaving: Bool) async throws -> Response {
        let node = try id(context)
        try await perform(request) { () throws(ClusterOperationError) in
            try await cluster.setLeaving(isLeaving, node: node)
        }
        return Response(status: .noContent)
    }

    private func add(_ origin: NewNode.Origin, _ request: Request) async throws -> Response {
        let ticket = Self.ticket(of: request, origin)
        let node = try await perform(request) { () throws(ClusterOperationError) in
            try await cluster.addNode(origin, ticket: ticket)
        }
        let peers = node.peers.sorted { $0.key < $1.key }.map { (name: String($0.key), value: JSON.string($0.value)) }
        let members: [(name: String, value: JSON)] = [
            ("node", .string(String(node.id))), ("cluster", .string(node.cluster)), ("peers", .object(peers)),
            ("http", .optional(node.http)), ("zone", .optional(node.zone)),
            ("certificates", .bool(node.usesCertificates)),
        ]
        return .json(.object(members))
    }

    @inline(never)
    private static func origin(of request: Request, _ body: ByteBuffer) throws(Problem) -> NewNode.Origin {
        var members = try BodyMembers(of: request, body)
        let address = try members.string("address", bytes: addressBytes)
        let http = try members.string("http", bytes: addressBytes)
        let zone = try members.optionalString("zone", bytes: zoneBytes)
        try members.end()
        for (name, text) in [("address", address), ("http", http)] where !isAddress(text) {
            throw .invalid(pointer: "/" + name, "must be HOST:PORT, with an IPv6 address in brackets")
        }
        return .joining(address: address, http: http, zone: zone)
    }

    private static func isAddress(_ text: String) -> Bool {
        guard let host = HostAndPort(text)?.host else { return false }
        let marks = text.first == "[" ? ":.%" : ".-_"
        return host.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || marks.contains($0)) }
    }

    /// Returns the number by which the cluster recognizes a repeated order, so that it adds only one node: the FNV-1a
    /// hash of the order and its `Idempotency-Key`, or a random number if there is no key.
    private static func ticket(of request: Request, _ origin: NewNode.Origin) -> UInt64 {
        guard let key = request.headers[.idempotencyKey] else { return .random(in: .min ... .max) }
        let order =
            switch origin {
            case .joining(let address, let http, let zone): "join \(address) \(http) \(zone ?? "")"
            case .replacing(let node): "replace \(node)"
            }
        return "\(order)\n\(key)".utf8.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
    }

    /// Parses `?lost=2,3`: the nodes that are down for good when an upgrade is finalized.
    @inline(never)
    static func lostNodes(_ request: Request) throws(Problem) -> [UInt64] {
        guard let text = try Query(of: request).text("lost") else { return [] }
        let parts = text.split(separator: ",", omittingEmptySubsequences: false)
        let nodes = parts.compactMap { UInt64($0) }
        guard nodes.count == parts.count else { throw .invalid(parameter: "lost", "must be node IDs, as in 2,3") }
        return nodes
    }
}
