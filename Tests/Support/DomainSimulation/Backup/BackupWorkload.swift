import Domain
import IDGen
import KVStore
import NIOConcurrencyHelpers
import Simulation

/// A backup that takes three times the retention, while writers move amounts between counters and replace and delete
/// keys. It must finish, and hold what a fast scan at its timestamp found. A continuous backup copies the changes
/// meanwhile.
final class BackupWorkload: ConditionedWorkload {
    private struct State {
        var lastID: UInt64 = 0
        var scanned: (timestamp: Timestamp, entries: [EntryPage.Entry])?
    }

    private static let keys = 12
    private static let steps = 10

    let conditions = WorkloadConditions(retention: BackupSimulation.retention, wallClock: 1_800_000_000_000)
    let settlingTime = Duration.seconds(180)
    private let state = NIOLockedValueBox(State())

    var backup: SimulatedBackup? {
        state.withLockedValue { state in
            guard let scanned = state.scanned, let id = SnowflakeID(rawValue: state.lastID) else { return nil }
            return SimulatedBackup(timestamp: scanned.timestamp, entries: scanned.entries, lastID: id)
        }
    }

    func start(on node: SimulatedNode) -> BackupNode { BackupNode(node) }

    func work(_ cluster: SimulatedCluster<BackupNode>) async throws {
        for index in 0..<Self.keys { try await cluster.retry { try await self.write(index, 0, $0) } }
        cluster.opened()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await self.keepWriting(cluster) }
            group.addTask { try await self.backUp(cluster) }
            group.addTask {
                try await SimulatedContinuousBackup(cluster).follow { self.state.withLockedValue { $0.scanned == nil } }
            }
            try await group.waitForAll()
        }
    }

    // MARK: Writers

    private func keepWriting(_ cluster: SimulatedCluster<BackupNode>) async throws {
        while state.withLockedValue({ $0.scanned == nil }) {
            let first = cluster.draw(Self.keys)
            let second = cluster.draw(Self.keys)
            if case .success? = await cluster.attempt({ try await self.write(first, second, $0) }) {
                cluster.count("writes")
            }
            try await cluster.sleep(.milliseconds(200))
        }
    }

    private func write(_ first: Int, _ second: Int, _ node: BackupNode) async throws {
        let id = try await node.ids.mint(1)[0]
        state.withLockedValue { $0.lastID = max($0.lastID, id) }
        _ = try await node.database.transact { txn in
            try txn.add(-7, to: Self.key(first, 0))
            try txn.add(7, to: Self.key(second, 0))
            txn.delete(OperatorKeys.stored([UInt8(second)]))
            txn.put(Array(String(id).utf8), at: OperatorKeys.stored([UInt8(first)]))
            txn.put(Array(String(id).utf8), at: Self.key(first, 1))
        }
    }

    private static func key(_ index: Int, _ kind: UInt8) -> [UInt8] {
        DomainKey(BackupNode.table, in: Bucket(UInt16(index * 0xFFFF / keys))).appending(byte: kind).bytes
    }

    // MARK: The backup

    private func backUp(_ cluster: SimulatedCluster<BackupNode>) async throws {
        try await cluster.sleep(.milliseconds(cluster.draw(5_000)))
        let timestamp = try await cluster.retry { node in
            let timestamp = try await node.database.snapshot().timestamp
            _ = try await Backups(node.database).page(at: timestamp, from: nil)
            // A page does not wait for a pin that fails, and a pin that is written late need not hold.
            try await node.database.pin(timestamp)
            let pinned = try await node.database.snapshot().timestamp
            guard pinned < timestamp.advanced(by: BackupSimulation.retention / 2) else {
                throw TransactionError.unknown
            }
            return timestamp
        }
        var entries: [EntryPage.Entry] = []
        do {
            let expected = try await cluster.retry(unless: Self.isTooOld) { try await $0.everything(at: timestamp) }
            entries = try await scanSlowly(at: timestamp, stride: expected.count / Self.steps, cluster)
            if entries != expected { cluster.fail("the slow scan at \(timestamp) differs from the fast one") }
            var sum: Int64 = 0
            for case .counter(let value) in entries.map(\.entry.content) { sum += value }
            if sum != 0 { cluster.fail("the counters of the backup add up to \(sum)") }
        } catch TransactionError.snapshotTooOld {
            cluster.fail("the safe point has passed the backup at \(timestamp)")
        }
        state.withLockedValue { $0.scanned = (timestamp, entries) }
        try await cluster.retry { try await Backups($0.database).complete(timestamp) }
        cluster.count("backups")
    }

    /// Uses only the first entries of each page.
    private func scanSlowly(
        at timestamp: Timestamp,
        stride: Int,
        _ cluster: SimulatedCluster<BackupNode>
    ) async throws -> [EntryPage.Entry] {
        var entries: [EntryPage.Entry] = []
        var next: [UInt8]? = KeySpace.everything.lower
        while let from = next {
            try await cluster.sleep(BackupSimulation.retention * 3 / Self.steps)
            let page = try await cluster.retry(unless: Self.isTooOld) { node in
                try await Backups(node.database).page(at: timestamp, from: from)
            }
            entries += page.entries.prefix(stride)
            next = page.entries.dropFirst(stride).first?.key ?? page.next
        }
        return entries
    }

    static func isTooOld(_ error: any Error) -> Bool { error as? TransactionError == .snapshotTooOld }
}
