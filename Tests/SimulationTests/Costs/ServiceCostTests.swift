import KVStore
import TestAssertions
import Testing

@testable import KVService

/// Runs every operation of the key-value service with ten times as much of one thing, and the same response.
@Suite struct ServiceCostTests {
    /// The costs that do grow. Each must, so that the list stays true.
    private static let exceptions: [String: [CostScene.Dimension]] = [
        // The partition passes each key, but sends only the number.
        "count a new range": [.keys],
        // The holder is the oldest row of the lock's queue, which has at most 1,000.
        "join a lock's queue": [.waiters],
        "leave a lock's queue": [.waiters],
        "show a lock": [.waiters],
        "list locks": [.waiters],
        // It reads the fewer of the range's keys and the writes to other keys.
        "catch up on a prefix": [.keys],
    ]

    @Test func costFollowsTheResponse() throws {
        let usual = try costs(tenfold: nil)
        for dimension in CostScene.Dimension.allCases {
            let scaled = try costs(tenfold: dimension)
            for (name, before) in usual {
                let after = try require(scaled[name])
                let grows = after.exceeds(before)
                let isException = Self.exceptions[name]?.contains(dimension) == true
                expectEqual(grows, isException, "\(name), with ten times the \(dimension): \(before), then \(after)")
            }
        }
    }

    private func costs(tenfold dimension: CostScene.Dimension?) throws -> [String: CostScene.Cost] {
        let scene = CostScene(try MeteredCluster(), tenfold: dimension)
        try scene.cluster.run {
            try await scene.fill()
            try await scene.withIdleWatches {
                // The least of three leaves out the store's periodic work, and a leader's first pass over deleted keys.
                for round in 0..<3 {
                    try await scene.runOperations()
                    if round == 0 { try await scene.catchUp("catch up from a recent cursor", on: "large/watch") }
                }
            }
            await scene.cluster.sleep(.seconds(16))
            try await scene.catchUp("catch up on a key", on: "large/watched")
            try await scene.catchUp("catch up on a prefix", on: "large/")
        }
        return scene.costs
    }
}

extension CostScene {
    fileprivate func runOperations() async throws {
        let shop = try await service.open("shop")
        let etcd = try await service.open("etcd")
        try await read(shop)
        try await write(shop)
        try await transact(shop)
        try await transfer(shop)
        try await useLeases(shop)
        try await useLocks(shop)
        try await watch(shop)
        try await useMetadata(etcd)
        try await administer(shop)
    }

    private func read(_ shop: NamespaceView) async throws {
        let keys = shop.keys
        try await measure("get") { try await keys.get(key("versioned")) }
        try await measure("get a past value") { try await keys.get(key("versioned"), at: past) }
        try await measure("get a counter") { try await keys.get(key("counter")) }
        try await measure("get a past counter") { try await keys.get(key("counter"), at: past) }
        try await measure("list the past") { try await keys.list(prefix("versioned"), at: past) }
        try await measure("list keys") { try await keys.list(prefix("large/"), limit: 5, keysOnly: true) }
        try await measure("list a queue") { try await keys.list(prefix("queue/"), limit: 1) }
        try await measure("list in reverse") { try await keys.list(prefix("queue/"), isReversed: true, limit: 1) }
    }

    /// Small values replace large ones, because the node of a watch receives every new value of its namespace.
    private func write(_ shop: NamespaceView) async throws {
        let keys = shop.keys
        let own = key("own")
        try await keys.put(large, at: own)
        try await measure("put") { try await keys.put([1], at: own) }
        let version = try await keys.put(large, at: own)
        try await measure("put if") { try await keys.put([1], at: own, if: .hasVersion(version)) }
        try await keys.put(large, at: own)
        try await measure("put with a TTL") { try await keys.put([1], at: own, lifetime: .seconds(600)) }
        try await keys.put(large, at: own)
        try await measure("delete") { try await keys.delete(own) }
        try await keys.put(large, at: key("queue/b"))
        try await measure("delete a range") { try await keys.delete(finishedJobs) }
    }

    private func transact(_ shop: NamespaceView) async throws {
        func run(_ name: String, _ build: (inout TransactionRequest) -> Void) async throws {
            var request = TransactionRequest()
            request.writes = [.init(key: key("counter"), .add(.init(1, floor: 0)))]
            build(&request)
            try await measure(name) { try await shop.keys.execute(request) }
        }
        let now = try await service.database.snapshot().timestamp
        let few = KeySelection(start: key("large/1000"), end: key("large/1005"))
        try await run("add") { _ in }
        try await run("read keys") { $0.reads = [key("versioned"), key("missing")] }
        try await run("read a range") { $0.rangeReads = [(prefix("queue/"), 1)] }
        try await run("check a key") { $0.checks = [.init(key: key("large/1000"), .exists)] }
        try await run("check an empty range") { $0.rangeChecks = [(finishedJobs, .isEmpty)] }
        try await run("check unchanged ranges") {
            $0.rangeChecks = [(few, .isUnchanged(since: now)), (finishedJobs, .isUnchanged(since: now))]
        }
        for name in ["commit with an id", "repeat an id"] {
            try await run(name) { $0.identity = .init(id: "\(now)", digest: [UInt8](repeating: 0, count: 32)) }
        }
        try await measure("look an outcome up") { try await shop.keys.outcome(of: "\(now)") }
    }

    private func transfer(_ shop: NamespaceView) async throws {
        try await measure("export") { try await shop.export(prefix("queue/"), at: nil, cursor: nil, limit: 1) }
        try await shop.keys.put(large, at: key("queue/b"))
        try await measure("import") { try await shop.import([(key("queue/b"), .bytes([1]))]) }
        try await shop.keys.put(large, at: key("queue/b"))
        try await measure("revert") { try await shop.revert(finishedJobs, to: past, cursor: nil, isPreview: false) }
    }

    private func useLeases(_ shop: NamespaceView) async throws {
        let id = try await measure("grant") { try await shop.grantLease(ttlSeconds: 600) }.id
        for name in ["own", "leased"] { try await shop.keys.put(large, at: key(name), lifetime: .lease(id)) }
        try await measure("put with a lease") { try await shop.keys.put([1], at: key("own"), lifetime: .lease(id)) }
        try await measure("renew") { try await shop.renewLease(id) }
        try await measure("show a lease") { try await shop.lease(id) }
        try await measure("list leases") { try await shop.leases(after: nil, limit: 1) }
        try await measure("revoke") { try await shop.revokeLease(id) }
        let due = try await shop.grantLease(ttlSeconds: 600)
        try await shop.keys.put(large, at: key("own"), lifetime: .lease(due.id))
        try await measure("expire") { try await LeaseRemoval(service.database, shop.layout).expire([due]) }
    }

    private func useLocks(_ shop: NamespaceView) async throws {
        let id = try await shop.grantLease(ttlSeconds: 600).id
        let held = try await measure("lock") { try await shop.lock(key("free"), lease: id, value: [], wait: .zero) }
        try await measure("unlock") { try await shop.unlock(key("free"), token: held.token) }
        try await measure("join a lock's queue") { try await enqueue(id, in: shop) }
        try await measure("repeat a request for a lock") { try await enqueue(id, in: shop) }
        try await measure("leave a lock's queue") { try await shop.unlock(key("busy"), lease: id) }
        try await measure("list locks") { try await shop.locks(after: nil, limit: 1) }
        let state = try await measure("show a lock") { try await shop.lockState(key("busy")) }
        var fenced = TransactionRequest()
        fenced.lockChecks = [(key("busy"), try require(state).holder.token)]
        fenced.writes = [.init(key: key("own"), .put([1]))]
        try await measure("check a token") { try await shop.keys.execute(fenced) }
    }

    private func watch(_ shop: NamespaceView) async throws {
        var live = try await measure("open a watch") { try await shop.watch(prefix("own"), after: nil) }
        try await measure("deliver an event") {
            try await shop.keys.put([1], at: key("own"))
            try await awaitEvent(of: &live)
        }
    }

    /// Each watch has a wider range with the same keys, so that the leader has not cached its writes.
    fileprivate func catchUp(_ name: String, on text: String) async throws {
        let shop = try await service.open("shop")
        for dropped in 0..<3 {
            var late = try await shop.watch(prefix(String(text.dropLast(dropped))), after: shop.cursor(at: past))
            try await measure(name) { try await awaitEvent(of: &late) }
        }
    }

    private func awaitEvent(of watch: inout Watch) async throws {
        while try await watch.next(wait: .seconds(1)).commits.isEmpty {}
    }

    private func useMetadata(_ etcd: NamespaceView) async throws {
        try await measure("put with metadata") { try await etcd.keys.put(large, at: key("large/1000")) }
        let version = try await measure("put a record") {
            try await etcd.putWithoutReading(large, at: key("large/1001"))
        }
        try await measure("get a record") {
            try await etcd.read(at: nil) { source, _ in try await source.get(key("large/1000"), .metadata) }
        }
        try await measure("list records") {
            try await etcd.read(at: nil) { source, _ in try await source.page(prefix("large/"), .metadata, limit: 5) }
        }
        try await measure("count again") {
            try await etcd.read(at: nil) { source, _ in try await source.count(prefix("")) }
        }
        let revision = try require(version)
        try await measure("count a new range") {
            try await etcd.read(at: nil) { source, _ in try await source.count(KeySelection(start: key("\(revision)")))
            }
        }
        try await measure("compact") { try await etcd.compact(to: revision) }
    }

    private func administer(_ shop: NamespaceView) async throws {
        try await measure("create a namespace") { try await service.create("other") }
        try await measure("list namespaces") { try await service.namespaces() }
        try await measure("change a namespace") {
            try await service.change("shop", quotaBytes: 1 << 31, maxLeaseSeconds: nil)
        }
        try await measure("delete a namespace") { try await service.delete("other") }
        try await measure("measure the usage") { try await service.measure(shop.namespace.id) }
    }
}
