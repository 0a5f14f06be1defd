package import DomainCore
package import DomainPositions

package struct DispatchServiceID: Identifier {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A kind of help that an organization offers in some zones.
package struct DispatchService: Record, Hashable {
    package let id: DispatchServiceID
    package let organization: OrganizationID
    package internal(set) var details: Details
    package let createdAt: Instant
    package internal(set) var updatedAt: Instant
    /// Set by an admin. A hidden service is not listed and takes no requests. Unlike a pause, hiding also ends its
    /// orders and bookings, and showing it again does not restore them.
    package internal(set) var isHidden = false
    package var unknownFields = UnknownFields()

    /// The part that managers write.
    package struct Details: Hashable, Sendable {
        package var name: String
        package var zones: [ServiceZone]
        /// The skills that an associate must have, all of them.
        package var skills: [String]
        package var terms: ServiceTerms
        /// A paused service takes no new requests. The existing ones go on.
        package var isPaused = false

        package init(name: String, zones: [ServiceZone], skills: [String] = [], terms: ServiceTerms) {
            self.name = name
            self.zones = zones
            self.skills = skills
            self.terms = terms
        }
    }

    package init(_ id: DispatchServiceID, of organization: OrganizationID, _ details: Details, at now: Instant) {
        self.id = id
        self.organization = organization
        self.details = details
        createdAt = now
        updatedAt = now
    }

    /// Returns the first zone that contains a place.
    package func zone(around place: GeoPoint) -> ServiceZone? {
        details.zones.first { $0.center.distanceMeters(to: place) <= Double($0.radiusMeters) }
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        organization = try reader.id(2)
        details = Details(
            name: try reader.text(3),
            zones: try reader.records(4),
            skills: try reader.texts(5),
            terms: try reader.record(6)
        )
        createdAt = try reader.instant(7)
        updatedAt = try reader.instant(8)
        isHidden = try reader.flag(ifPresent: 9) ?? false
        details.isPaused = try reader.flag(ifPresent: 10) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, organization)
        writer.text(3, details.name)
        writer.records(4, details.zones)
        writer.texts(5, details.skills)
        writer.record(6, details.terms)
        writer.instant(7, createdAt)
        writer.instant(8, updatedAt)
        writer.flag(9, isHidden ? true : nil)
        writer.flag(10, details.isPaused ? true : nil)
    }
}

/// A circle in which a service is offered. Circles may share a name, to form an area of another shape.
package struct ServiceZone: Record, Hashable {
    package let name: String
    package let center: GeoPoint
    package let radiusMeters: Int
    /// Added to each bill for work, but not to a cancellation fee. In minor units.
    package let surcharge: Int64
    package var unknownFields = UnknownFields()

    package init(name: String, center: GeoPoint, radiusMeters: Int, surcharge: Int64 = 0) {
        self.name = name
        self.center = center
        self.radiusMeters = radiusMeters
        self.surcharge = surcharge
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        name = try reader.text(1)
        center = try reader.point(2)
        radiusMeters = Int(try reader.signed(3))
        surcharge = try reader.signed(4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, name)
        writer.number(2, center.packed)
        writer.signed(3, Int64(radiusMeters))
        writer.signed(4, surcharge)
    }
}

extension RecordReader {
    mutating func point(_ field: Int) throws(RecordError) -> GeoPoint {
        guard let point = try point(ifPresent: field) else { throw RecordError("field \(field) is missing") }
        return point
    }

    mutating func point(ifPresent field: Int) throws(RecordError) -> GeoPoint? {
        guard let packed = try number(ifPresent: field) else { return nil }
        guard let point = GeoPoint(packed: packed) else { throw RecordError("field \(field) is not a valid point") }
        return point
    }
}
