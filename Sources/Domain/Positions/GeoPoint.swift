import Glibc  // impure: trigonometric functions only

/// A place on Earth in WGS 84 coordinates, with six decimals (about 11 cm).
package struct GeoPoint: Hashable, Sendable, CustomStringConvertible {
    package let latitudeMicrodegrees: Int32
    package let longitudeMicrodegrees: Int32

    /// The Earth's mean radius (IUGG). Distances on this sphere are within 0.6% of those on the ellipsoid.
    package static let earthRadiusMeters = 6_371_008.8

    /// Returns nil unless the latitude is within ±90° and the longitude within ±180°.
    package init?(latitudeMicrodegrees: Int64, longitudeMicrodegrees: Int64) {
        guard latitudeMicrodegrees.magnitude <= 90_000_000, longitudeMicrodegrees.magnitude <= 180_000_000 else {
            return nil
        }
        self.latitudeMicrodegrees = Int32(latitudeMicrodegrees)
        self.longitudeMicrodegrees = Int32(longitudeMicrodegrees)
    }

    /// Rounds degrees to six decimals. Returns nil if they are out of range or not numbers.
    package init?(latitude: Double, longitude: Double) {
        guard latitude.magnitude <= 90, longitude.magnitude <= 180 else { return nil }
        self.init(
            latitudeMicrodegrees: Int64((latitude * 1e6).rounded()),
            longitudeMicrodegrees: Int64((longitude * 1e6).rounded())
        )
    }

    package var latitude: Double { Double(latitudeMicrodegrees) / 1e6 }
    package var longitude: Double { Double(longitudeMicrodegrees) / 1e6 }

    /// Returns the great-circle distance, rounded to millimeters. It is symmetric.
    package func distanceMeters(to other: GeoPoint) -> Double { UnitVector(self).distanceMeters(to: UnitVector(other)) }

    // MARK: Stored form

    /// Both coordinates in one number, for records. It is never 0, which records use for an absent field.
    package var packed: UInt64 {
        UInt64(latitudeMicrodegrees + 90_000_001) << 32 | UInt64(longitudeMicrodegrees + 180_000_000)
    }

    package init?(packed: UInt64) {
        self.init(
            latitudeMicrodegrees: Int64(packed >> 32) - 90_000_001,
            longitudeMicrodegrees: Int64(packed & 0xFFFF_FFFF) - 180_000_000
        )
    }

    // MARK: Text

    /// Latitude and longitude in degrees: `47.3769, 8.5417`.
    package var description: String {
        "\(Self.degrees(latitudeMicrodegrees)), \(Self.degrees(longitudeMicrodegrees))"
    }

    /// Formats a coordinate as a decimal number without an exponent or trailing zeros.
    package static func degrees(_ microdegrees: Int32) -> String {
        let (whole, fraction) = microdegrees.magnitude.quotientAndRemainder(dividingBy: 1_000_000)
        var decimals = String(1_000_000 + fraction).dropFirst()
        while decimals.last == "0" { decimals.removeLast() }
        return (microdegrees < 0 ? "-" : "") + String(whole) + (decimals.isEmpty ? "" : ".\(decimals)")
    }
}

/// A point on the unit sphere. In this form, the poles and the date line are not special.
struct UnitVector: Sendable {
    let x: Double
    let y: Double
    let z: Double

    init(_ point: GeoPoint) {
        let latitude = point.latitude * (.pi / 180)
        let longitude = point.longitude * (.pi / 180)
        let radius = cos(latitude)
        x = radius * cos(longitude)
        y = radius * sin(longitude)
        z = sin(latitude)
    }

    /// Uses both the sine and the cosine of the angle, which is accurate for neighbors and for antipodes alike.
    func distanceMeters(to other: UnitVector) -> Double {
        let crossX: Double = y * other.z - z * other.y
        let crossY: Double = z * other.x - x * other.z
        let crossZ: Double = x * other.y - y * other.x
        let squared: Double = crossX * crossX + crossY * crossY + crossZ * crossZ
        let dot: Double = x * other.x + y * other.y + z * other.z
        return (atan2(squared.squareRoot(), dot) * GeoPoint.earthRadiusMeters * 1_000).rounded() / 1_000
    }

    /// Returns a lower bound for the distance between two points that a straight line of this length connects. The
    /// margin covers all rounding.
    static func minimumMeters(forChord chord: Double) -> Double {
        2 * asin(min(1, chord / 2)) * GeoPoint.earthRadiusMeters * 0.999_999 - 0.01
    }
}
