import APIRequestHandling
import APISharedServices
import HTTPTypes
import Hummingbird
import NIOCore

extension ClusterRoutes {
    /// `{"from": "1", "to": "4"}` → 204 once the order is recorded. `/v1/cluster` shows its progress.
    func move(_ request: Request, _ context: APIContext) async throws -> Response {
        let body = try await bodies.read(request, limitBytes: Self.bodyBytesLimit)
        let partition = try id(context)
        let nodes = try Self.endpoints(ofMove: request, body.buffer)
        try await perform(request) { () throws(ClusterOperationError) in
            try await cluster.moveReplica(of: partition, from: nodes[0], to: nodes[1])
        }
        return Response(status: .noContent)
    }

    @inline(never) private static func endpoints(ofMove request: Request, _ body: ByteBuffer) throws -> [UInt64] {
        var members = try BodyMembers(of: request, body)
        let nodes = try ["from", "to"].map { name in
            guard let node = try members.optionalString(name, bytes: 1...20).flatMap({ UInt64($0) }) else {
                throw Problem.invalid(pointer: "/\(name)", "must be a node ID as a string")
            }
            return node
        }
        try members.end()
        return nodes
    }
}
