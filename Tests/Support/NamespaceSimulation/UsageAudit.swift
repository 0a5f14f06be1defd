import KVService
import KVStore
import Simulation

/// Checks that the usage which follows the writes equals a scan's, and that deleting everything frees it.
struct UsageAudit {
    let connection: SimulatedConnection

    /// Only the counter of leases remains.
    private static let emptyBytes = Int64(NamespaceUsage.rowBytes + 8)

    /// It measures on any node, so it also races with the background work.
    func compareWithScans() async throws {
        let names = try await connection.call { try await $0.service.namespaces().map(\.name) }
        _ = try await measure(connection.pick(names))
    }

    /// Call it once all leases have ended.
    func deleteEverything() async throws {
        try await connection.persist {
            try await connection.open { view, _ in
                try await view.keys.put([1], at: [1], lifetime: .seconds(86_400))
                try await view.keys.delete([1])
            }
        }
        while try await connection.persist({ try await deletePage() }) {}
        let usage = try await connection.persist { try await measure(connection.name) }
        if usage.liveBytes > Self.emptyBytes { connection.cluster.fail("an empty namespace has the usage \(usage)") }
    }

    /// Returns false if there was no key.
    private func deletePage() async throws -> Bool {
        try await connection.open { view, _ in
            let page = try await view.keys.list(KeySelection(), limit: 500, keysOnly: true)
            var request = TransactionRequest()
            request.writes = page.items.map { .init(key: $0.key, .delete) }
            _ = try await view.keys.execute(request)
            return !page.items.isEmpty || page.next != nil
        }
    }

    private func measure(_ name: String) async throws -> NamespaceUsage {
        let (usage, mismatch) = try await connection.call(wait: .seconds(3)) { node in
            let id = try await node.service.namespace(name).id
            while try await node.service.measure(id, timeSlice: .zero) != .empty {}
            let namespace = try await node.service.namespace(name)
            return (namespace.usage, try await namespace.usageMismatch(in: node.service.database))
        }
        if let mismatch { connection.cluster.fail(mismatch) }
        connection.cluster.count("usages compared")
        return usage
    }
}
