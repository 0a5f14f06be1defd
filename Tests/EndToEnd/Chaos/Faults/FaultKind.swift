/// The faults that can be injected from outside a cluster.
enum FaultKind: String, CaseIterable, Sendable {
    // Of processes.
    case kill
    case killAll = "kill all"
    case pause
    case restart
    case rolling
    case drain
    case transfer
    case clock
    // Of networks.
    case isolate
    case oneWay = "one way"
    case link = "one link"
    case loss
    case down = "link down"
    case reset
    // Of partitions.
    case split
    case merge
    case move

    /// Faults of one lane run sequentially; lanes run concurrently.
    enum Lane: CaseIterable {
        case processes
        case networks
        case partitions
    }

    var lane: Lane {
        switch self {
        case .kill, .killAll, .pause, .restart, .rolling, .drain, .transfer, .clock: .processes
        case .isolate, .oneWay, .link, .loss, .down, .reset: .networks
        case .split, .merge, .move: .partitions
        }
    }

    /// Those that are possible here.
    static func possible(in files: ClusterFiles, hasFakeClock: Bool) -> [FaultKind] {
        allCases.filter { kind in
            if kind == .clock { return hasFakeClock }
            if kind == .move { return files.nodes.count > ClusterFiles.founders.count }
            return kind.lane != .networks || files.isolation == .namespaces
        }
    }
}
