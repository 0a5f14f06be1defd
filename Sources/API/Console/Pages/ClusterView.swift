import APIPageFramework
import APIRequestHandling
import APISiteServices

/// The cluster status for the template `console-nodes`: one row per node, one column per partition.
struct ClusterView: Sendable {
    /// One replica on a node, which the page draws as a lamp on a cord.
    struct Lamp: Sendable {
        let x: Int
        let y: Int
        /// The CSS class: `lead`, `out`, or empty for a follower.
        let style: String
    }

    struct Node: Sendable {
        let id: UInt64
        let state: String
        let tone: String
        let lamps: [Lamp]
        let radius: Int
        let facts: [String]
        let canBeDrained: Bool
        let isDraining: Bool
    }

    struct Partition: Sendable {
        let id: UInt64
        let leader: String
        let replicas: String
        let size: String
        let term: UInt64
        let committed: UInt64
        /// The number of committed log entries that have not been applied yet.
        let behind: UInt64
    }

    let headline: String
    /// The sentence below the headline.
    let lead: String
    /// The recommended action; nil if no node is down.
    let advice: String?
    let summary: String
    let nodes: [Node]
    let partitions: [Partition]
    let upgrade: [String]
    /// The changes of nodes and replicas, and their problems.
    let underWay: [String]

    fileprivate static let width = 960

    init(_ report: ClusterReport) {
        let down = report.nodes.filter { $0.state == .down }.map(\.id)
        let withoutLeader = report.partitions.count { $0.leader == nil }
        let names = down.map { "\($0)" }.joined(separator: " and ")
        let areReplaced = !report.partitions.contains { $0.replicas.contains(where: down.contains) }
        if withoutLeader > 0 {
            headline = "\(CountText.capital(CountText.of(Int64(withoutLeader), "partition"))) cannot be reached"
            lead = "Requests that need them are waiting. No data is lost."
        } else if down.isEmpty {
            headline = "The cluster is healthy"
            lead =
                report.nodes.count == 1
                ? "It has one node. If that stops, everything stops."
                : "All \(CountText.number(Int64(report.nodes.count))) nodes are up. If one stops, the rest take over."
        } else {
            headline = "Node \(names) \(down.count == 1 ? "is" : "are") down, users are served"
            lead =
                areReplaced
                ? "Every partition has all its replicas on the other nodes."
                : "The others have taken over. Until it is back, no other node may stop."
        }
        let remedy =
            areReplaced
            ? " If it will not return, run galactl node decommission."
            : " If its disk is lost, run galactl node replace."
        let replacement = report.underWay == nil ? "" : remedy
        advice =
            down.isEmpty
            ? nil : "Start node \(names) again with its usual command line. It catches up automatically." + replacement
        underWay = (report.underWay ?? []).map { CountText.capital($0) + "." }
        summary = "\(report.partitions.count) partitions on \(CountText.of(Int64(report.nodes.count), "node"))"
        let canBeDrained = down.isEmpty && withoutLeader == 0 && report.nodes.count > 1
        nodes = report.nodes.map { Node($0, report, canBeDrained: canBeDrained && $0.state == .up) }
        partitions = report.partitions.map { partition in
            Partition(
                id: partition.id,
                leader: partition.leader.map { "Node \($0)" } ?? "none",
                replicas: partition.replicas.map { "\($0)" }.joined(separator: ", "),
                size: partition.bytes.map(Self.size) ?? "unknown",
                term: partition.term,
                committed: partition.committedIndex,
                behind: partition.committedIndex - min(partition.committedIndex, partition.appliedIndex)
            )
        }
        upgrade =
            report.upgrade.map { upgrade in
                upgrade.obstacles.isEmpty
                    ? ["The upgrade can be finished: run galactl upgrade finalize."]
                    : upgrade.obstacles.map { CountText.capital($0) + "." }
            } ?? []
    }

    fileprivate static func size(_ bytes: Int) -> String {
        bytes < 10 << 30
            ? "\(MoneyText.grouped(UInt64(bytes >> 20))) MiB" : "\(MoneyText.grouped(UInt64(bytes >> 30))) GiB"
    }

    /// Returns the position of a lamp on a slightly sagging cord.
    fileprivate static func position(_ number: Int, of count: Int) -> (x: Int, y: Int) {
        let part = (Double(number) + 0.5) / Double(count)
        return (Int(part * Double(width)), 14 + Int(100 * part * (1 - part)))
    }
}

extension ClusterView.Node {
    fileprivate init(_ node: ClusterReport.Node, _ report: ClusterReport, canBeDrained: Bool) {
        id = node.id
        (state, tone) =
            switch node.state {
            case .up: ("Ready", "good")
            case .down: ("Down", "bad")
            case .draining: ("Can be stopped", "wait")
            case .joining: ("Joining", "wait")
            case .leaving: ("Leaving", "wait")
            case .gone: ("Gone", "bad")
            }
        let count = report.partitions.count
        lamps = report.partitions.enumerated().compactMap { number, partition in
            guard partition.replicas.contains(node.id) || partition.learners.contains(node.id) else { return nil }
            let (x, y) = ClusterView.position(number, of: count)
            let style = node.state == .down ? "out" : partition.leader == node.id ? "lead" : ""
            return .init(x: x, y: y, style: style)
        }
        let leads = report.partitions.count { $0.leader == node.id }
        let held = report.partitions.filter { $0.replicas.contains(node.id) }.reduce(0) { $0 + ($1.bytes ?? 0) }
        let lines: [String?] = [
            "Leads \(leads)", "Holds \(ClusterView.size(held))", node.freeBytes.map { "\(ClusterView.size($0)) free" },
            node.zone.map { "Zone \($0)" }, node.address, node.id == report.answeredBy ? "Serving this page" : nil,
        ]
        facts = lines.compactMap { $0 }
        // Neighbouring lamps must not overlap.
        radius = max(2, min(12, ClusterView.width / max(1, count) / 2 - 1))
        self.canBeDrained = canBeDrained
        isDraining = node.state == .draining
    }
}

/// A sample of this node's counts of log entries and disk syncs. The current load is the difference between two
/// samples.
struct LoadSample: Sendable {
    private let at: ContinuousClock.Instant
    private let entries: Double
    private let syncs: (seconds: Double, count: Double)

    struct View: Hashable, Sendable {
        /// Log entries per second.
        let entries: String
        /// The mean duration of a sync of the log.
        let sync: String
    }

    init(_ families: [MetricFamily]) {
        at = ContinuousClock.now
        func value(_ name: String, _ suffix: String = "") -> Double {
            families.first { $0.name == name }?.samples.first { $0.suffix == suffix }?.value ?? 0
        }
        entries = value("gala_log_entries_total")
        syncs = (value("gala_log_sync_seconds", "_sum"), value("gala_log_sync_seconds", "_count"))
    }

    func view(since earlier: LoadSample?) -> View {
        guard let earlier else { return View(entries: "–", sync: "–") }
        let seconds = (at - earlier.at) / .seconds(1)
        let count = syncs.count - earlier.syncs.count
        let milliseconds = count > 0 ? (syncs.seconds - earlier.syncs.seconds) / count * 1_000 : 0
        let tenths = Int(milliseconds * 10)
        return View(
            entries: MoneyText.grouped(UInt64(max(0, (entries - earlier.entries) / max(0.001, seconds)))),
            sync: count > 0 ? "\(tenths / 10).\(tenths % 10) ms" : "–"
        )
    }
}
