import KVService
import KVStore
import Synchronization

/// Remembers how many keys are left of recent paged lists.
///
/// Every page reports that number, so counting it anew would make a list quadratic. All pages read one revision, whose
/// keys never change. A client may spread them over the nodes, so only the keys since this node's last page are counted.
final class ListCounts: Sendable {
    struct List {
        fileprivate let counts: ListCounts
        fileprivate let identity: Identity

        /// Returns nil unless an earlier page was read here.
        func count(from start: [UInt8], in source: RecordSource) async throws -> Int? {
            guard let known = counts.positions.withLock({ $0[identity] }), !start.lexicographicallyPrecedes(known.start)
            else { return nil }
            return try await known.count - source.count(KeySelection(start: known.start, end: start))
        }

        func remember(_ count: Int, from start: [UInt8]) {
            counts.positions.withLock { positions in
                if positions.count >= ListCounts.maxLists { positions.removeAll(keepingCapacity: true) }
                positions[identity] = (start, count)
            }
        }
    }

    fileprivate struct Identity: Hashable {
        /// The namespace, its epoch and the revision.
        let cursor: WatchCursor
        let prefix: [UInt8]
        let end: [UInt8]
    }

    private static let maxLists = 1_000

    private let positions = Mutex<[Identity: (start: [UInt8], count: Int)]>([:])

    func list(_ span: KeySpan, in view: NamespaceView, at revision: Timestamp) -> List {
        let identity = Identity(cursor: view.cursor(at: revision), prefix: view.scope.prefix, end: span.end)
        return List(counts: self, identity: identity)
    }
}
