package import APIRequestHandling
package import DomainPositions
import NIOCore

/// A JSON number in a range, with or without a fraction.
package struct NumberRule: Rule {
    let range: ClosedRange<Int>
    let unit: String
    let sample: Int64

    package var schema: Schema {
        Schema(
            [("type", .string("number")), ("minimum", .int(range.lowerBound)), ("maximum", .int(range.upperBound))],
            words: "number, \(range.lowerBound) to \(range.upperBound)"
        )
    }

    package var example: JSONInput { .integer(sample) }

    package func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> Double? {
        let number: Double?
        switch input {
        case .integer(let whole): number = Double(whole)
        // Query parameters arrive as any text, and `Double` would also accept "nan" and hexadecimal.
        case .otherNumber(let text): number = text.utf8.allSatisfy("0123456789+-.eE".utf8.contains) ? Double(text) : nil
        default:
            errors.add("must be a number, not \(input.kind)")
            return nil
        }
        guard let number else {
            errors.add("must be a decimal number")
            return nil
        }
        guard number >= Double(range.lowerBound), number <= Double(range.upperBound) else {
            errors.add("must be from \(range.lowerBound) to \(range.upperBound) \(unit)", code: "out-of-range")
            return nil
        }
        return number
    }
}

extension Rule where Self == NumberRule {
    package static var latitude: Self { Self(range: -90...90, unit: "degrees", sample: 47) }
    package static var longitude: Self { Self(range: -180...180, unit: "degrees", sample: 8) }
}

extension GeoPoint {
    /// Reads the members `latitude` and `longitude`. For a nested object, use the rule `.object(GeoPoint.read)`.
    @Sendable package static func read(_ body: inout Body) -> GeoPoint {
        let latitude = body.required("latitude", .latitude, "WGS 84, rounded to 6 decimals.")
        let longitude = body.required("longitude", .longitude, "WGS 84, rounded to 6 decimals.")
        // For an invalid member, `required` has recorded an error and returned a valid placeholder.
        guard let point = GeoPoint(latitude: latitude, longitude: longitude) else {
            preconditionFailure("the rules admit only valid coordinates")
        }
        return point
    }

    /// `{latitude, longitude}`
    package static let schema = ResponseSchema<GeoPoint>("GeoPoint", [.latitude { $0 }, .longitude { $0 }])
}

extension ResponseSchema.Member {
    /// The member `latitude`, for an object that has a point's coordinates among its own members.
    package static func latitude(_ point: @escaping @Sendable (Value) -> GeoPoint) -> Self {
        member("latitude", ResponseSchema<Int32>.degrees, "WGS 84.") { point($0).latitudeMicrodegrees }
    }

    package static func longitude(_ point: @escaping @Sendable (Value) -> GeoPoint) -> Self {
        member("longitude", ResponseSchema<Int32>.degrees, "WGS 84.") { point($0).longitudeMicrodegrees }
    }
}

extension ResponseSchema where Value == Int32 {
    fileprivate static var degrees: ResponseSchema {
        ResponseSchema(Schema([("type", .string("number"))], words: "number")) { $1.writeString(GeoPoint.degrees($0)) }
    }
}
