import Raft

/// A replica's part in a comparison, as its node reports it.
struct ChecksumReport: Hashable, Sendable {
    let replica: ReplicaName
    /// The index of the log entry that started the comparison.
    let index: LogIndex
    /// Nil while the replica is reading its data.
    var checksum: UInt32?

    func encode(into bytes: inout [UInt8]) {
        bytes.appendNumber(replica.partition.rawValue)
        bytes.appendNumber(replica.id.rawValue)
        bytes.appendNumber(index.rawValue)
        bytes.append(checksum == nil ? 0 : 1)
        if let checksum { bytes.appendFixed(checksum) }
    }
}

extension ChecksumReport {
    init(from reader: inout FieldReader) throws(FieldError) {
        let partition = PartitionID(try reader.number("partition"))
        replica = ReplicaName(partition: partition, id: NodeID(try reader.number("replica")))
        let number = try reader.number("index")
        guard number <= LogIndex.max.rawValue else { throw FieldError("index", "must be at most \(LogIndex.max)") }
        index = LogIndex(number)
        checksum = try reader.flag("has checksum") ? try reader.fixed("checksum", as: UInt32.self) : nil
    }
}

/// What one node knows of the latest comparison of a partition's replicas.
///
/// A comparison starts with a log entry that changes nothing. Each replica that applies it computes the checksum of its
/// data at that index. A replica that receives a snapshot instead, or restarts, takes no part.
struct ReplicaComparison: Hashable, Sendable {
    let index: LogIndex
    /// The tick at which this node learned of the comparison.
    let began: Int
    /// At most one for each node.
    private(set) var reports: [ChecksumReport] = []

    /// The entry deletes this plain key, which never exists.
    static let marker: [UInt8] = [0] + Array("compare replicas".utf8)

    static func isMarker(_ entry: Entry) -> Bool {
        guard case .command(let bytes) = entry.payload, bytes.first == Command.operationsVersion,
            bytes.suffix(marker.count).elementsEqual(marker)
        else { return false }
        return (try? Command(encoded: bytes))?.operations == [.delete(key: marker[...])]
    }

    mutating func add(_ report: ChecksumReport) {
        reports.removeAll { $0.replica.id.node == report.replica.id.node }
        reports.append(report)
    }

    func report(of node: NodeID) -> ChecksumReport? { reports.first { $0.replica.id.node == node } }

    /// The replicas whose checksum differs from that of a majority of the group's voters.
    func outvoted(in group: GroupRecord) -> [NodeID] {
        let voters = group.members.filter { $0.role == .voter }.map(\.id)
        let votes = reports.filter { voters.contains($0.replica.id) }.compactMap(\.checksum)
        guard let right = votes.first(where: { vote in votes.count { $0 == vote } > voters.count / 2 }) else {
            return []
        }
        return reports.filter { $0.checksum != nil && $0.checksum != right }.map(\.replica.id).sorted()
    }
}

/// The state of a partition's latest comparison, for an operator.
package struct ComparisonResult: Hashable, Sendable {
    package enum State: String, CaseIterable, Sendable {
        /// This node has seen no comparison since it started.
        case unknown
        case running
        case equal
        /// Replicas differ. Those that a majority outvotes are being rebuilt.
        case different
        /// Replicas differed, and have been replaced.
        case repaired
    }

    package let partition: UInt64
    package let state: State
    /// The nodes whose checksums were compared.
    package let compared: [UInt64]
    /// The nodes whose checksums differ from the majority's. Empty if there is no majority.
    package let outvoted: [UInt64]

    package init(partition: UInt64, state: State, compared: [UInt64], outvoted: [UInt64]) {
        self.partition = partition
        self.state = state
        self.compared = compared
        self.outvoted = outvoted
    }
}
