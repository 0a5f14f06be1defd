import API
import GalaNode

extension StallReport {
    var metrics: [MetricFamily] {
        [
            MetricFamily(
                "gala_loop_longest_pause_seconds",
                .gauge,
                help: "The longest time that work waited for the store loop in the last two minutes.",
                value: longestRecentPause / .seconds(1)
            ),
            MetricFamily(
                "gala_loop_paused_seconds_total",
                .counter,
                help: "Time in pauses of the store loop that lasted at least 100 ms.",
                value: pausedTime / .seconds(1)
            ),
            MetricFamily(
                "gala_engine_write_stall_seconds_total",
                .counter,
                help: "Time for which committed entries waited until the engine accepted writes.",
                value: writeStallTime / .seconds(1)
            ),
            MetricFamily(
                "gala_raft_quorums_lost_total",
                .counter,
                help: "Times that a leader on this node stepped down because it lost its quorum.",
                value: Double(lostQuorums)
            ),
            MetricFamily(
                "gala_node_stalling",
                .gauge,
                help: "1 while pauses, write stalls, slow disk operations or lost quorums keep occurring on this node.",
                value: lastingCauses.isEmpty ? 0 : 1
            ),
        ]
    }

    var check: SetupCheck {
        let totals = """
            Since the node's start: longest pause \(Int(longestPause / .milliseconds(1))) ms, \
            write stalls \(Int(writeStallTime / .seconds(1))) s, slow disk \(Int(slowDiskTime / .seconds(1))) s, \
            lost quorums \(lostQuorums)
            """
        return SetupCheck(
            "stalls",
            lastingCauses.isEmpty,
            ok: "none is lasting. \(totals)",
            warning: "\(lastingCauses.map(\.advice).joined(separator: "; ")). \(totals)"
        )
    }
}

extension StallReport.Cause {
    fileprivate var advice: String {
        switch self {
        case .loopPauses: "the main loop keeps pausing: give the node more processor time or memory"
        case .writeStalls: "writes keep waiting for the disk: use a faster one, add nodes, or write less"
        case .slowDisk:
            "the disk is slow, and syncs or reads keep taking over 100 ms: drain the node, and check its disk"
        case .lostQuorums: "leaders keep losing their quorum: check the network and the disks of all nodes"
        }
    }
}
