package import DomainCore

/// Users' current positions, from which dispatch finds the nearest helpers.
///
/// Positions are kept in memory only, so this capability has no tables, transactions or jobs. ``Positions`` accepts a
/// device's report on any node, and sends it to the other nodes as a ``PositionUpdate``. The latest measurement wins,
/// so updates may be lost, repeated or reordered. A ``UserPosition`` expires unless the device reports again.
///
/// Each node keeps all positions in a ``PositionTable``. Its ``SpatialIndex`` lets ``NearbyUsers`` list the users
/// around a ``GeoPoint``, nearest first. Nodes can briefly disagree, so no invariant of stored data may depend on a
/// position.
package enum PositionsCapability: CarryOverProvider {
    package static let tables: [any DeclaredTables] = []

    package static func register(in registry: inout ServiceRegistry) {
        registry.add(Positions(registry.services.database))
    }
}
