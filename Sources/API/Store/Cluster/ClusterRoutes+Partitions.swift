import APIRequestHandling
import APISharedServices
import GalaText
import HTTPTypes
import Hummingbird
import NIOCore

extension ClusterRoutes {
    /// The longest key to cut at, in hexadecimal digits.
    static let cutDigits = 2_048

    /// `{"at"?: "1040"}` → the two partitions, once the order is recorded. `/v1/cluster` shows its progress.
    func split(_ request: Request, _ context: APIContext) async throws -> Response {
        let body = try await bodies.read(request, limitBytes: Self.bodyBytesLimit)
        let (partition, cut) = try splitOrder(request, context, body.buffer)
        let pair = try await perform(request) { () throws(ClusterOperationError) in
            try await cluster.split(partition, at: cut)
        }
        return Self.response(pair)
    }

    /// Starts to merge a partition with its right neighbour. Returns the two partitions, once the order is recorded.
    func merge(_ request: Request, _ context: APIContext) async throws -> Response {
        let partition = try id(context)
        let pair = try await perform(request) { () throws(ClusterOperationError) in
            try await cluster.merge(partition)
        }
        return Self.response(pair)
    }

    /// Starts to undo an unfinished split or merge. Returns its two partitions, once the order is recorded.
    func abandon(_ request: Request, _ context: APIContext) async throws -> Response {
        let partition = try id(context)
        let pair = try await perform(request) { () throws(ClusterOperationError) in
            try await cluster.abandonChange(of: partition)
        }
        return Self.response(pair)
    }

    @inline(never) private func splitOrder(
        _ request: Request,
        _ context: APIContext,
        _ body: ByteBuffer
    ) throws -> (partition: UInt64, cut: [UInt8]?) {
        let partition = try id(context)
        guard body.readableBytes > 0 else { return (partition, nil) }
        var members = try BodyMembers(of: request, body)
        let text = try members.optionalString("at", bytes: 2...Self.cutDigits)
        try members.end()
        guard let text else { return (partition, nil) }
        guard let key = [UInt8](hexadecimal: text) else {
            throw Problem.invalid(pointer: "/at", "must be a key in hexadecimal")
        }
        return (partition, key)
    }

    private static func response(_ pair: PartitionPair) -> Response {
        let members: [(name: String, value: JSON)] = [
            ("left", .string(String(pair.left))), ("right", .string(String(pair.right))),
            ("at", .string(pair.boundary.hexadecimal)),
        ]
        return .json(.object(members), headers: [.cacheControl: "no-store"])
    }
}
