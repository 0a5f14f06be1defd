import DomainCore
import DomainPositions
import KVStore

/// A square of one degree in the index of services by place.
///
/// A zone is listed in the cell of its center, so a lookup reads the cells around a place. Zones that reach farther than
/// that share one cell, which every lookup reads.
struct ServiceCell: Hashable {
    private let row: Int
    private let column: Int

    /// The largest radius of a zone that is listed in the cell of its center. It is less than one degree of latitude,
    /// and less than two of longitude up to ``polarDegrees`` + 1.
    private static let reachMeters = 100_000
    private static let polarDegrees = 60.0
    /// The shared cell of all larger zones.
    private static let wide = ServiceCell(row: 255, column: 0)

    private init(row: Int, column: Int) {
        self.row = row
        self.column = column
    }

    private init(_ point: GeoPoint) { self.init(row: Int(point.latitude + 90), column: Int(point.longitude + 180)) }

    private var key: DomainKey { MatchingKeys.cells.appending(byte: UInt8(row)).appending(UInt64(column)) }

    /// Returns the keys of a service's entries. Zones in one cell have the same key.
    static func keys(of service: DispatchService) -> [DomainKey] {
        service.details.zones.map { zone in
            (zone.radiusMeters > reachMeters ? wide : ServiceCell(zone.center)).key.appending(service.id)
        }
    }

    /// Returns the ranges that list every service with a zone around a place, among others.
    static func ranges(around place: GeoPoint) -> [KeyRange] {
        let cell = ServiceCell(place)
        let needsWholeRows = abs(place.latitude) >= polarDegrees || !(3...357).contains(cell.column)
        let columns = needsWholeRows ? 0...360 : cell.column - 2...cell.column + 2
        let rows = (max(0, cell.row - 1)...cell.row + 1).map { row in
            KeyRange(
                ServiceCell(row: row, column: columns.lowerBound).key.bytes,
                ServiceCell(row: row, column: columns.upperBound + 1).key.bytes
            )
        }
        return rows + [wide.key.range]
    }
}
