/// The levels of a node's free disk space. Admission, `galactl doctor` and the metrics all use this table.
///
///     level        begins below      no longer admits
///     ample
///     low          2 GiB
///     tight        640 MiB + C       applications' new data
///     reserve      256 MiB + C       all new data; the node hands over its leaderships
///     collecting   192 MiB + C       deletes, until earlier ones have been collected or space is added
///     spent        160 MiB           essential writes; the node gets entries only where its partitions need it
///     full         64 MiB            upkeep; the node takes no entries with data
///
/// ``DiskBudget`` explains the thresholds. A write is refused only if no quorum of its partition admits it.
///
/// Nodes report their levels to each other, and from `reserve` on, a node that is down counts as having no space. Full
/// nodes may be unable to elect a leader, so the node that receives a request checks the quorum too.
package enum DiskLevel: Int, CaseIterable, Comparable, Sendable {
    /// The raw values are those of the metric `gala_disk_level`.
    case ample, low, tight, reserve, collecting, spent, full

    /// A fuller disk compares greater.
    package static func < (a: DiskLevel, b: DiskLevel) -> Bool { a.rawValue < b.rawValue }

    func admits(_ need: SpaceNeed) -> Bool {
        switch need {
        case .applicationData: self < .tight
        case .data: self < .reserve
        case .deletion: self < .collecting
        case .essential: self < .spent
        case .upkeep: self < .full
        }
    }

    /// What a partition refuses if most of its nodes are at this level, for operators.
    package var refusedWrites: String? {
        switch self {
        case .ample, .low: nil
        case .tight: "applications' new data"
        case .reserve: "all new data"
        case .collecting: "new data and deletes"
        case .spent: "all writes"
        case .full: "all writes and most reads"
        }
    }
}

extension DiskLevel {
    /// The level that another node has reported. Its flags suffice for the levels that depend on its data.
    init(_ state: NodeState, _ options: StoreLoopOptions) {
        let freeBytes = state.usage?.freeBytes
        if state.isFull {
            self = .full
        } else if state.isReserveSpent {
            self = freeBytes ?? 0 < options.spentDiskBytes ? .spent : .collecting
        } else if state.shedsWrites {
            self = .reserve
        } else if state.isDiskTight {
            self = .tight
        } else {
            self = freeBytes ?? .max < options.lowDiskBytes ? .low : .ample
        }
    }
}
