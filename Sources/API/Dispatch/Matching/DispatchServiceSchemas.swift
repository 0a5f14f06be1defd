import APIPositions
package import APIRequestHandling
package import APISiteServices
package import DomainDispatch
import DomainPositions

/// Request and response schemas for services.
package enum DispatchServiceSchemas {
    private typealias Member = ResponseSchema<DispatchService>.Member

    /// A member of ``ServiceTerms``. One declaration serves creating, changing and showing a service.
    private struct Term<R: Rule>: Sendable where R.Value: BinaryInteger & Sendable {
        let name: String
        let path: any WritableKeyPath<ServiceTerms, R.Value> & Sendable
        let rule: R
        let about: String

        init(_ name: String, _ path: any WritableKeyPath<ServiceTerms, R.Value> & Sendable, _ rule: R, _ about: String)
        {
            self.name = name
            self.path = path
            self.rule = rule
            self.about = about
        }

        var member: Member { .integer(name, about) { Int64($0.details.terms[keyPath: path]) } }

        func read(_ body: inout Body, into terms: inout ServiceTerms) {
            let standard = terms[keyPath: path]
            terms[keyPath: path] = body.optional(name, rule, or: standard, "\(about) Default: \(standard).")
        }

        func change(_ body: inout Body) -> Edit? {
            guard let value = body.change(name, rule, about) else { return nil }
            return { $0.terms[keyPath: path] = value }
        }
    }

    private static let fees: [Term<IntegerRule>] = [
        Term("baseFee", \.baseFee, MatchingRules.fee, "Minor units for each order."),
        Term("minuteFee", \.minuteFee, MatchingRules.fee, "Minor units for each minute begun."),
        Term(
            "cancelFee",
            \.cancelFee,
            MatchingRules.fee,
            "Minor units for a late cancellation or a no-show, up to the estimate."
        ),
    ]

    private static let limits: [Term<CountRule>] = [
        Term("taxBasisPoints", \.taxBasisPoints, MatchingRules.basisPoints, "810 is 8.1 %."),
        Term("minimumMinutes", \.minimumMinutes, MatchingRules.minutes, "At least this many are billed."),
        Term("maximumMinutes", \.maximumMinutes, MatchingRules.maximumMinutes, "At most this many are billed."),
        Term("searchMeters", \.searchMeters, MatchingRules.meters, "How far from the place associates are asked."),
        Term("searchSeconds", \.searchSeconds, MatchingRules.searchSeconds, "How long associates are asked."),
        Term("offerSeconds", \.offerSeconds, MatchingRules.offerSeconds, "The time to accept an offer."),
        Term("freeCancelSeconds", \.freeCancelSeconds, MatchingRules.graceSeconds, "Counted from `acceptedAt`."),
        Term("noShowSeconds", \.noShowSeconds, MatchingRules.graceSeconds, "How long an associate waits."),
        Term("paymentSeconds", \.paymentSeconds, MatchingRules.graceSeconds, "The time to pay after the work."),
    ]

    // MARK: Responses

    package static let service = ResponseSchema<DispatchService>("DispatchService", members)

    private static var members: [Member] {
        let first: [Member] = [
            .id("id") { $0.id },
            .id("organizationId") { $0.organization },
            .text("name") { $0.details.name },
            .currency("currency") { $0.details.terms.currency },
            .member("zones", .list(of: zone)) { $0.details.zones },
            .member("skills", .list(of: ResponseSchema<String>.text)) { $0.details.skills },
        ]
        let last: [Member] = [
            .flag("hidden", "By an admin.") { $0.isHidden },
            .time("createdAt") { $0.createdAt },
            .time("updatedAt") { $0.updatedAt },
            .flag("paused", aboutPause) { $0.details.isPaused },
        ]
        return first + fees.map(\.member) + limits.map(\.member) + last
    }

    private static let zone = ResponseSchema<ServiceZone>(
        "ServiceZone",
        [
            .text("name") { $0.name },
            .latitude { $0.center },
            .longitude { $0.center },
            .integer("radiusMeters") { Int64($0.radiusMeters) },
            .integer("surcharge") { $0.surcharge },
        ]
    )

    static let nearby: ResponseSchema<NearbyService> = {
        typealias Nearby = ResponseSchema<NearbyService>.Member
        let shared = members.map { member in
            Nearby(name: member.name, schema: member.schema, isRequired: member.isRequired) {
                member.write($0.service, &$1, $2)
            }
        }
        let own: [Nearby] = [
            .text("zone", "The name of the first zone around the place.") { $0.zone.name },
            .integer("free", "The free associates nearby, up to 10, without invited ones.") { Int64($0.free) },
            .integer("arrivalMinutes", .orNull, "Of the nearest one, at 20 km/h.") {
                $0.arrivalMinutes.map { Int64($0) }
            },
            .member("estimate", BillSchemas.bill) { $0.estimate },
        ]
        return ResponseSchema("NearbyService", shared + own)
    }()

    @Sendable package static func created(_ made: DispatchService) -> RecordedResponse {
        service.recorded(made, location: "/v1/organizations/\(made.organization)/services/\(made.id)")
    }

    // MARK: Requests

    typealias Edit = @Sendable (inout DispatchService.Details) -> Void

    private static let zones = ListRule.list(of: ObjectRule(members: readZone), MatchingLimits.zones, unit: "zones")
    private static let aboutZones = "Circles. The first around a place counts."
    private static let aboutPause = "A paused service takes no new requests. The existing ones go on."
    private static let aboutSkills = "An associate needs all of them."

    @Sendable private static func readZone(_ body: inout Body) -> ServiceZone {
        ServiceZone(
            name: body.required("name", MatchingRules.name),
            center: GeoPoint.read(&body),
            radiusMeters: body.required("radiusMeters", MatchingRules.meters),
            surcharge: body.optional("surcharge", MatchingRules.fee, or: 0, "Minor units for each order.")
        )
    }

    @Sendable package static func draft(_ body: inout Body) -> DispatchService.Details {
        let name = body.required("name", MatchingRules.name)
        var terms = ServiceTerms(currency: body.required("currency", .currency))
        let circles = body.required("zones", zones, aboutZones)
        let skills = body.optional("skills", MatchingRules.skills, or: [], aboutSkills)
        for term in fees { term.read(&body, into: &terms) }
        for term in limits { term.read(&body, into: &terms) }
        return DispatchService.Details(name: name, zones: circles, skills: skills, terms: terms)
    }

    @Sendable static func change(_ body: inout Body) -> Edit {
        let name = body.change("name", MatchingRules.name)
        let currency = body.change("currency", .currency)
        let circles = body.change("zones", zones, aboutZones)
        let skills = body.change("skills", MatchingRules.skills, aboutSkills)
        let isPaused = body.change("paused", .flag, aboutPause)
        let edits = fees.compactMap { $0.change(&body) } + limits.compactMap { $0.change(&body) }
        return { details in
            if let name { details.name = name }
            if let currency { details.terms.currency = currency }
            if let circles { details.zones = circles }
            if let skills { details.skills = skills }
            if let isPaused { details.isPaused = isPaused }
            for edit in edits { edit(&details) }
        }
    }
}
