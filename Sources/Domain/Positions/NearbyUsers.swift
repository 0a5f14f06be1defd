import DomainCore
import HeapModule

/// The users around a point, ordered by distance and then by id, as of the start of the search.
///
/// This is a best-first search (Hjaltason and Samet, "Distance browsing in spatial databases"): each step opens only the
/// nodes that could hold a nearer position than the next one.
package struct NearbyUsers: Sequence, IteratorProtocol, Sendable {
    private struct Candidate: Comparable, Sendable {
        /// The distance of a position, or a bound strictly below all distances in a node.
        let meters: Double
        /// The position's user, or 0 for a node.
        let user: UInt64
        /// The index in `positions` or `nodes`.
        let index: Int

        static func < (a: Self, b: Self) -> Bool { a.meters != b.meters ? a.meters < b.meters : a.user < b.user }
    }

    private let center: UnitVector
    private let maxMeters: Double
    private let now: Instant
    private var queue = Heap<Candidate>()
    private var nodes: [(node: SpatialIndex.Node, cube: SpatialIndex.Cube)] = []
    private var positions: [UserPosition] = []

    init(_ index: SpatialIndex, around center: GeoPoint, withinMeters maxMeters: Double, at now: Instant) {
        self.center = UnitVector(center)
        self.maxMeters = maxMeters
        self.now = now
        enqueue(index.root, SpatialIndex.Cube())
    }

    package mutating func next() -> NearbyUser? {
        while let candidate = queue.popMin() {
            guard candidate.user == 0 else {
                return NearbyUser(position: positions[candidate.index], distanceMeters: candidate.meters)
            }
            let (node, cube) = nodes[candidate.index]
            for octant in node.children.indices { enqueue(node.children[octant], cube.child(octant)) }
            for item in node.items { enqueue(item) }
        }
        return nil
    }

    private mutating func enqueue(_ node: SpatialIndex.Node, _ cube: SpatialIndex.Cube) {
        guard node.count > 0 else { return }
        let meters = cube.minimumMeters(from: center)
        guard meters <= maxMeters else { return }
        queue.insert(Candidate(meters: meters, user: 0, index: nodes.count))
        nodes.append((node, cube))
    }

    private mutating func enqueue(_ item: SpatialIndex.Item) {
        guard PositionLimits.isCurrent(item.position.measuredAt, at: now) else { return }
        let meters = center.distanceMeters(to: item.vector)
        guard meters <= maxMeters else { return }
        queue.insert(Candidate(meters: meters, user: item.position.user.rawValue, index: positions.count))
        positions.append(item.position)
    }
}
