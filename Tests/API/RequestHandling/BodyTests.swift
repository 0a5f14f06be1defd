import Domain
import NIOCore
import TestAssertions
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APITestSupport

/// Decoding and schema generation of declared bodies.
@Suite struct BodyTests {
    private struct Pledge: Equatable {
        let event: EventID
        let amount: Int64
        let note: String?
        let days: [CalendarDate]
        let role: OrganizationRole
        let isPublic: Bool

        @Sendable static func read(_ body: inout Body) -> Self {
            let pledge = Self(
                event: body.required("eventId", .id()),
                amount: body.required("amount", .amount, "Minor units."),
                note: body.optional("note", .text(2...5)),
                days: body.optional("days", .list(of: .date, 1...3), or: []),
                role: body.optional("role", .choice(), or: .member),
                isPublic: body.optional("public", .flag, or: false)
            )
            body.check(pledge.amount != 13, at: "amount", code: "unlucky", "must not be 13")
            return pledge
        }
    }

    private func read(_ text: String) throws -> (Pledge?, [Problem.ValidationError]) {
        var errors = ValidationErrors()
        let pledge = Body.read(try JSONParser.parse(ByteBuffer(string: text)), &errors, Pledge.read)
        return (pledge, errors.all)
    }

    @Test func aValidBodyIsDecoded() throws {
        let (pledge, errors) = try read(
            #"{"amount": 5, "eventId": "7", "note": null, "days": ["2028-02-29"], "role": "owner", "public": true}"#
        )
        expectEmpty(errors)
        let day = try require(CalendarDate("2028-02-29"))
        expectEqual(
            pledge,
            Pledge(event: EventID(7), amount: 5, note: nil, days: [day], role: .owner, isPublic: true)
        )
    }

    @Test func allValidationErrorsAreReportedWithPointers() throws {
        let (pledge, errors) = try read(
            #"{"amount": 0, "note": "a", "days": ["2028-02-29", "2027-02-29", 5], "role": "king", "~/": 1}"#
        )
        expectNil(pledge)
        let places = errors.map { fault in
            if case .pointer(let pointer) = fault.place { pointer } else { "" }
        }
        expectEqual(places, ["/eventId", "/amount", "/note", "/days/1", "/days/2", "/role", "/~0~1"])
        let codes = ["invalid", "out-of-range", "too-short", "invalid", "invalid", "invalid", "unknown-member"]
        expectEqual(errors.map(\.code), codes)
    }

    @Test func crossFieldRulesAreCheckedLast() throws {
        try expectEqual(read(#"{"amount": 13, "eventId": "7"}"#).1.map(\.code), ["unlucky"])
        try expectEqual(read(#"{"amount": 13, "eventId": 7}"#).1.map(\.code), ["invalid"])
    }

    @Test func theNumberOfValidationErrorsIsLimited() throws {
        let members = (0..<5_000).map { "\"a\($0)\": 1" }.joined(separator: ",")
        try expectEqual(read("{\(members)}").1.count, ValidationErrors.limit)
    }

    @Test func aBodyGeneratesItsSchema() throws {
        let (schema, example) = Body.describe(Pledge.read)
        let json = ReadJSON(Array(schema.json.text.readableBytesView))
        expectEqual(json["required"], .array([.string("eventId"), .string("amount")]))
        expectEqual(json["additionalProperties"], .bool(false))
        expectEqual(json["properties"]["amount"]["maximum"].int, 1_000_000_000_000_000)
        expectEqual(json["properties"]["note"]["type"], .array([.string("string"), .string("null")]))
        expectEqual(json["properties"]["days"]["items"]["format"].string, "date")
        // The generated example is valid.
        var errors = ValidationErrors()
        expect(Body.read(example, &errors, Pledge.read) != nil)
        expect(errors.isEmpty, "\(errors)")
    }

    @Test func aPatchDistinguishesAbsentFromNull() throws {
        struct Edit {
            let name: String?
            let note: Change<String>
        }
        func read(_ text: String) throws -> Edit? {
            var errors = ValidationErrors()
            return Body.read(try JSONParser.parse(ByteBuffer(string: text)), &errors) { body in
                Edit(name: body.change("name", .text(1...9)), note: body.removableChange("note", .text(1...9)))
            }
        }
        var note: String? = "old"
        try require(try read("{}")).note.apply(to: &note)
        expectEqual(note, "old")
        try require(try read(#"{"note": "new"}"#)).note.apply(to: &note)
        expectEqual(note, "new")
        try require(try read(#"{"note": null}"#)).note.apply(to: &note)
        expectNil(note)
        try expectNil(read(#"{"name": null}"#))
    }
}
