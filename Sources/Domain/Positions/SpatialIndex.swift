import DomainCore

/// An octree over the positions' unit vectors.
///
/// The index is a value. A copy shares all nodes, and a later change copies only one path from the root, so a search
/// works on a consistent snapshot without holding a lock.
///
/// On the unit sphere, the poles and the date line are not special. Geohash cells degenerate at the poles, and a search
/// in them has to know its radius in advance.
struct SpatialIndex: Sendable {
    struct Item: Sendable {
        let position: UserPosition
        let vector: UnitVector
    }

    /// Invariant: a node has either eight children and no items, or no children. `count` covers all descendants.
    struct Node: Sendable {
        fileprivate(set) var children: [Node] = []
        fileprivate(set) var items: [Item] = []
        fileprivate(set) var count = 0
    }

    /// The part of space that a node covers.
    struct Cube: Sendable {
        var x = 0.0
        var y = 0.0
        var z = 0.0
        /// Half the length of an edge.
        var radius = 1.0

        func octant(of vector: UnitVector) -> Int {
            (vector.x < x ? 0 : 1) + (vector.y < y ? 0 : 2) + (vector.z < z ? 0 : 4)
        }

        func child(_ octant: Int) -> Cube {
            let half = radius / 2
            return Cube(
                x: octant & 1 == 0 ? x - half : x + half,
                y: octant & 2 == 0 ? y - half : y + half,
                z: octant & 4 == 0 ? z - half : z + half,
                radius: half
            )
        }

        /// Returns a distance below that of every position in the cube.
        func minimumMeters(from vector: UnitVector) -> Double {
            let gapX: Double = max(0, abs(vector.x - x) - radius)
            let gapY: Double = max(0, abs(vector.y - y) - radius)
            let gapZ: Double = max(0, abs(vector.z - z) - radius)
            let squared: Double = gapX * gapX + gapY * gapY + gapZ * gapZ
            return UnitVector.minimumMeters(forChord: squared.squareRoot())
        }
    }

    /// A leaf splits above this size. Its parent merges at half of it, so that one moving user cannot cause both.
    fileprivate static let leafSize = 32
    /// Cubes of about a meter do not split, since any number of users may report the same point.
    fileprivate static let minRadius = 1e-7

    private(set) var root = Node()

    /// Adds a position. The index must not contain its user.
    mutating func insert(_ position: UserPosition) {
        root.insert(Item(position: position, vector: UnitVector(position.point)), in: Cube())
    }

    /// Removes a position that was inserted.
    mutating func remove(_ position: UserPosition) {
        root.remove(position.user, at: UnitVector(position.point), in: Cube())
    }
}

extension SpatialIndex.Node {
    fileprivate mutating func insert(_ item: SpatialIndex.Item, in cube: SpatialIndex.Cube) {
        count += 1
        guard children.isEmpty else { return insertIntoChild(item, of: cube) }
        items.append(item)
        guard count > SpatialIndex.leafSize, cube.radius > SpatialIndex.minRadius else { return }
        children = Array(repeating: Self(), count: 8)
        for item in items { insertIntoChild(item, of: cube) }
        items = []
    }

    private mutating func insertIntoChild(_ item: SpatialIndex.Item, of cube: SpatialIndex.Cube) {
        let octant = cube.octant(of: item.vector)
        children[octant].insert(item, in: cube.child(octant))
    }

    fileprivate mutating func remove(_ user: UserID, at vector: UnitVector, in cube: SpatialIndex.Cube) {
        count -= 1
        guard !children.isEmpty else {
            guard let index = items.firstIndex(where: { $0.position.user == user }) else {
                preconditionFailure("a position is missing from its leaf")
            }
            items.swapAt(index, items.count - 1)
            items.removeLast()
            return
        }
        let octant = cube.octant(of: vector)
        children[octant].remove(user, at: vector, in: cube.child(octant))
        guard count <= SpatialIndex.leafSize / 2 else { return }
        // The children are leaves, because each of them became this small earlier.
        items = children.flatMap(\.items)
        children = []
    }
}
