import API
import KVStore
import Raft

/// A node's free disk space, for `galactl doctor` and the metrics.
struct DiskReport: Sendable {
    let node: UInt64
    let level: DiskLevel
    /// Nil until it has been measured.
    let freeBytes: Int?
    /// The space to add before the node accepts all writes again. Nil if it accepts them, or does not say.
    let missingBytes: Int?

    var check: SetupCheck {
        let space = freeBytes.map { " with \($0 >> 20) MiB free" } ?? ""
        let finding = "node \(node) is at the level \(level)\(space)"
        guard level > .ample else { return SetupCheck("disk-space", .ok, finding) }
        let effect = level.refusedWrites.map { ", at which a majority would refuse \($0)" } ?? ""
        let amount = missingBytes.map { " by \(($0 >> 20) + 1) MiB" } ?? ""
        let remedy = "free space or enlarge its disk\(amount); see \"Full disks\" in the manual"
        return SetupCheck("disk-space", level < .reserve ? .warning : .failed, "\(finding)\(effect): \(remedy)")
            .about(node: node)
    }

    var metrics: [MetricFamily] {
        [
            MetricFamily(
                "gala_disk_full",
                .gauge,
                help: "1 while this node rejects all new data for lack of disk space (level 3 or higher).",
                value: level >= .reserve ? 1 : 0
            ),
            MetricFamily(
                "gala_disk_level",
                .gauge,
                help: "This node's free disk space: 0 ample, 1 low, 2 tight, 3 reserve, 4 collecting, 5 spent, 6 full.",
                value: Double(level.rawValue)
            ),
            MetricFamily(
                "gala_disk_free_bytes",
                .gauge,
                help: "Free space on the disk of this node's data directory.",
                samples: freeBytes.map { [MetricFamily.Sample(value: Double($0))] } ?? []
            ),
        ]
    }
}

extension DiskReport {
    /// Returns nil if the node has not reported recently.
    init?(of node: NodeID, _ loop: StoreLoop) {
        guard let level = loop.diskLevel(of: node) else { return nil }
        self.init(
            node: node.rawValue,
            level: level,
            freeBytes: loop.freeBytes(of: node),
            missingBytes: loop.missingBytes(of: node)
        )
    }

    /// Returns this node's report, and those of the peers that need attention, which `doctor` may not be asking.
    static func notable(_ loop: StoreLoop) -> [DiskReport] {
        ([loop.node] + loop.peers).compactMap { DiskReport(of: $0, loop) }.filter {
            $0.node == loop.node.rawValue || $0.level > .ample
        }
    }
}
