package import APIRequestHandling
package import APISiteServices
package import DomainDispatch

/// Request and response schemas for associates and their offers.
package enum AssociateSchemas {
    private static let texts = ResponseSchema<[String]>.list(of: ResponseSchema<String>.text)

    static let engaged = ResponseSchema<EngagedAssociate>(
        "EngagedAssociate",
        [
            .id("userId") { $0.engagement.user },
            .id("organizationId") { $0.engagement.organization },
            .member("skills", texts) { $0.engagement.skills },
            .member("zones", texts, .orNull, "Null for all zones.") { $0.engagement.zones },
            .choice("consent", Consent.allCases.map(\.rawValue)) { $0.engagement.namedUser.consent.rawValue },
            .flag("online", "False while they are invited.") { $0.isOnline },
            .flag("reachable", "Whether they are online and have a current position.") { $0.isReachable },
            .time("createdAt") { $0.engagement.createdAt },
        ]
    )

    static let status = ResponseSchema<AssociateStatus>(
        "Associate",
        [
            .id("userId") { $0.user },
            .flag("online") { $0.isOnline },
            .flag("reachable", "Whether a position is known. Without one, no offers are made.") { $0.isReachable },
            .meanRating { $0.rating },
            .integer("ratings") { Int64($0.rating.count) },
            .member("offer", offer, .orNull, "The open offer.") { $0.offer },
            .member("order", OrderSchemas.order, .orNull, "Until the associate is released from it.") { $0.order },
            .member("assignments", .list(of: AssignmentSchemas.own), "Earliest first.") { $0.assignments },
            .member("balances", .list(of: ResponseSchema<Money>.money), "Negative for a debt.") { $0.balances },
            .member("organizationIds", .list(of: ResponseSchema<UInt64>.id), "Those that have engaged them.") {
                $0.organizations.map(\.rawValue)
            },
        ]
    )

    package static let offer = ResponseSchema<DispatchOffer>(
        "DispatchOffer",
        [
            .id("id") { $0.id },
            .choice("status", DispatchOffer.Status.allCases.map(\.name)) { $0.status.name },
            .time("createdAt") { $0.createdAt },
            .time("expiresAt") { $0.expiresAt },
            .id("serviceId") { $0.service },
            .text("serviceName") { $0.serviceName },
            .text("zone") { $0.zone },
            .integer("distanceMeters", "When the offer was made.") { Int64($0.distanceMeters) },
            .time("startsAt", .orNull) { $0.startsAt },
            .integer("minutes", .orNull) { $0.minutes.map { Int64($0) } },
            .member("estimate", BillSchemas.billWithEarnings) { $0.estimate },
        ]
    )

    @Sendable package static func accepted(_ view: OrderView) -> RecordedResponse {
        DispatchResponses.order.recorded(view, status: 200)
    }

    @Sendable package static func declined(_ declined: DispatchOffer) -> RecordedResponse {
        offer.recorded(declined, status: 200)
    }

    struct Terms: Sendable {
        let skills: [String]
        let zones: [String]?

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                skills: body.optional("skills", MatchingRules.skills, or: []),
                zones: body.optional("zones", MatchingRules.zoneNames, "Names of zones. By default all.")
            )
        }
    }

    @Sendable static func shift(_ body: inout Body) -> Bool { body.required("online", .flag) }
}
