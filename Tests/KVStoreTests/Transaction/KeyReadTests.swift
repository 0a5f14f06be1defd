import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

private func key(_ name: String) -> String { "\u{4}00000001\u{1}" + name }

/// Linearizable reads of single keys, through a follower of their partition.
@Suite struct KeyReadTests {
    private let started: StartedCluster
    private let partition: PartitionDescriptor
    private let follower: StoreLoop
    /// The namespace's last commit. It is later than that of the keys `a` and `b`.
    private let revision: Timestamp

    init() throws {
        started = try StartedCluster(partitions: 2)
        partition = try require(started.cluster.loop(1).routing.descriptor(of: bytes(key("a"))))
        follower = started.cluster.loop(started.cluster.loop(1).leader(of: partition.id) == NodeID(1) ? 2 : 1)
        // The first read of a revision starts the timeline.
        var isIndexed = false
        follower.latest(of: bytes(key("a")), revisionFloor: .zero, timeout: .seconds(5)) { _ in isIndexed = true }
        started.cluster.run(milliseconds: 10_000) { isIndexed }
        _ = try started.committed([.put(key("a"), "1"), .put(key("b"), "2")])
        revision = try started.committed([.put(key("other"), "3")])
        started.cluster.run(milliseconds: 50)
    }

    /// Reads keys in one round. A read that has no successful response in time is nil.
    private func read(_ names: [String], floor: Timestamp?, milliseconds: UInt64 = 1_000) -> [LatestEntry?] {
        var results = [LatestEntry?](repeating: nil, count: names.count)
        for (index, name) in names.enumerated() {
            follower.latest(of: bytes(key(name)), revisionFloor: floor, timeout: .seconds(5)) {
                results[index] = try? $0.get()
            }
        }
        started.cluster.run(milliseconds: milliseconds) { !results.contains(nil) }
        return results
    }

    /// Returns the requests that the follower sends during `body`.
    private func requests(during body: () -> Void) -> [PartitionRequest] {
        var requests: [PartitionRequest] = []
        started.cluster.loses = { [node = follower.node] message in
            if case .forwarded(let forwarded) = message, forwarded.from == node,
                case .request(_, let bytes) = forwarded.content, let decoded = try? ReadWitness.decode(bytes)
            {
                requests.append(decoded.request)
            }
            return false
        }
        body()
        return requests
    }

    @Test(arguments: [nil, Timestamp.zero])
    func theKeysOfOneRoundNeedOneRequestAndNoTimestamp(floor: Timestamp?) {
        let names = ["b", "absent", "a", "b"]
        let timestamps = follower.transactionCounts.timestamps
        var results: [LatestEntry?] = []
        let requests = requests { results = read(names, floor: floor) }
        expectEqual(requests.map(\.batchedKeys), [names.map { bytes(key($0)) }])
        expectEqual(follower.transactionCounts.timestamps, timestamps)
        expectEqual(results.map { $0?.entry?.content }, [.bytes([50]), nil, .bytes([49]), .bytes([50])])
        expectAll(results) { $0?.revision == (floor == nil ? .zero : revision) }
    }

    @Test(arguments: [8, 9] as [FeatureLevel])
    func bothLevelsReportTheSameRevisionButOnlyLevel9SendsTheNewRequest(level: FeatureLevel) throws {
        let later = try started.timestamp(at: follower.node.rawValue)
        follower.level = level
        let requests = requests {
            expectEqual(read(["a", "absent"], floor: .zero).map { $0?.revision }, [revision, revision])
            expectEqual(read(["a"], floor: later).map { $0?.revision }, [later])
        }
        expectEqual(requests.contains { if case .revisionRead = $0 { true } else { false } }, level == 9)
    }

    @Test(arguments: [nil, Timestamp.zero])
    func valuesBeyondOneResponseFollowInAnother(floor: Timestamp?) throws {
        let names = ["1", "2", "3", "4", "5"]
        let values = names.map { [UInt8](repeating: bytes($0)[0], count: TransactionLimits.valueBytes) }
        for (name, value) in zip(names, values) {
            _ = try started.committed([.init(key: bytes(key(name)), .put(value))])
        }
        expect(read(names, floor: floor).map { $0?.entry?.content } == values.map { .bytes($0) })
    }

    @Test func aKeyOfAStalledTransactionDoesNotHoldUpItsBatch() {
        let prepare = TransactionPrepare(
            epoch: partition.epoch,
            id: 7,
            age: age(1),
            step: 0,
            primary: bytes(key("a")),
            floor: .zero,
            expires: follower.clusterTime.advanced(by: .seconds(60)),
            deadline: .max,
            draft: putting(key("a"))
        )
        var response: PartitionResponse?
        follower.transactions.send(.prepare(prepare), to: partition.id, until: .max / 2) { result, _ in
            response = result
        }
        started.cluster.run(milliseconds: 1_000) { response != nil }
        expectEqual(response, .outcome(.prepared))
        expectEqual(read(["a", "b"], floor: nil, milliseconds: 300).map { $0?.entry?.content }, [nil, .bytes([50])])
    }
}
