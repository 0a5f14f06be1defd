import APIPageFramework
import DomainPositions
import Glibc

/// A map without tiles, for the template `order-map`: the place in the centre, north at the top, and rings for distance.
struct OrderMap: Sendable {
    struct Ring: Sendable {
        let radius: Int
        let y: Int
        let label: String
    }

    struct Marker: Sendable {
        let x: Int
        let y: Int
        let labelX: Int
        let labelY: Int
        let label: String
        let isHelper: Bool
    }

    /// The distance between rings, in the units of the picture.
    private static let ringStep = 60
    private static let directions: [(heading: String, side: String)] = [
        (trKey("to the north"), trKey("north of the location")),
        (trKey("to the north-east"), trKey("north-east of the location")),
        (trKey("to the east"), trKey("east of the location")),
        (trKey("to the south-east"), trKey("south-east of the location")),
        (trKey("to the south"), trKey("south of the location")),
        (trKey("to the south-west"), trKey("south-west of the location")),
        (trKey("to the west"), trKey("west of the location")),
        (trKey("to the north-west"), trKey("north-west of the location")),
    ]

    let summary: String
    let rings: [Ring]
    let markers: [Marker]

    init(_ place: GeoPoint, helper: (label: String, point: GeoPoint)?, requester: (label: String, point: GeoPoint)?) {
        let shown = [helper.map { ($0.label, $0.point, true) }, requester.map { ($0.label, $0.point, false) }]
            .compactMap { $0 }
        let farthest = shown.map { place.distanceMeters(to: $0.1) }.max() ?? 750
        let step = Self.ringMeters(reaching: farthest)
        rings = (1...3).reversed().map {
            Ring(radius: $0 * Self.ringStep, y: $0 * Self.ringStep + 4, label: DispatchText.distance(Double($0) * step))
        }
        markers = shown.map { label, point, isHelper in
            let radius = place.distanceMeters(to: point) / step * Double(Self.ringStep)
            let angle = Self.bearing(from: place, to: point)
            let x = Int((radius * sin(angle)).rounded())
            let y = Int((-radius * cos(angle)).rounded())
            // The two labels are on opposite sides of their markers, so that they stay legible when the people meet.
            return Marker(
                x: x,
                y: y,
                labelX: min(max(x, -140), 140),
                labelY: isHelper ? max(y - 26, -184) : min(y + 26, 194),
                label: label.count > 14 ? label.prefix(13) + "…" : label,
                isHelper: isHelper
            )
        }
        summary =
            ([tr("Map centred on the location")] + shown.map { "\($0.0): \(Self.offset(of: $0.1, from: place))" })
            .joined(separator: ". ")
    }

    /// For example `400 m north-east of the location`.
    static func offset(of point: GeoPoint, from place: GeoPoint) -> String {
        let meters = place.distanceMeters(to: point)
        guard meters >= 25 else { return tr("at the location") }
        return DispatchText.distance(meters) + " " + tr(key: compassPoint(from: place, to: point).side)
    }

    /// For example `to the north-east`.
    static func direction(from start: GeoPoint, to end: GeoPoint) -> String {
        tr(key: compassPoint(from: start, to: end).heading)
    }

    private static func compassPoint(from start: GeoPoint, to end: GeoPoint) -> (heading: String, side: String) {
        directions[(Int((bearing(from: start, to: end) / (.pi / 4)).rounded()) + 8) % 8]
    }

    /// The initial bearing of the great circle, in radians clockwise from north.
    private static func bearing(from start: GeoPoint, to end: GeoPoint) -> Double {
        let radians = Double.pi / 180
        let first = start.latitude * radians
        let second = end.latitude * radians
        let east = (end.longitude - start.longitude) * radians
        let north: Double = cos(first) * sin(second) - sin(first) * cos(second) * cos(east)
        return atan2(sin(east) * cos(second), north)
    }

    /// Returns the smallest round distance between rings with which three rings reach that far.
    private static func ringMeters(reaching meters: Double) -> Double {
        var decade = 100.0
        while true {
            for factor in [1, 2.5, 5] where 3 * factor * decade >= meters { return factor * decade }
            decade *= 10
        }
    }
}
