import KVStore
import Raft

extension ModelBackend {
    /// Splits each of the domain's homes into equal partitions.
    package func splitHomes(into parts: Int) {
        let cuts = stride(from: 0, to: 1 << 16, by: 1_024 / parts).map {
            [KeySpace.domain, UInt8($0 >> 8), UInt8($0 & 0xFF)]
        }
        let ranges = zip([KeySpace.everything.lower] + cuts, cuts + [KeySpace.everything.upper]).map {
            KeyRange($0, $1)
        }
        let descriptors = zip(PartitionLayout.firstPartition.rawValue..., ranges).map {
            PartitionDescriptor(id: PartitionID($0), range: $1, epoch: 1)
        }
        locked { $0.routing = RoutingTable(descriptors) }
    }

    /// Returns the number of partitions of each commit that `body` makes. A commit in one partition is one log entry.
    package func commitSpans(_ body: () async throws -> Void) async rethrows -> [Int] {
        locked { $0.commitSpans = [] }
        defer { locked { $0.commitSpans = nil } }
        try await body()
        return locked { $0.commitSpans ?? [] }
    }
}
