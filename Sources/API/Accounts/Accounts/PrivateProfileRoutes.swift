import APIRequestHandling
import APISiteServices
import HTTPTypes

/// A user's postal address and life events.
struct PrivateProfileRoutes: PlatformRouteGroup {
    static let title = "Private profile"
    static let about = "A user's postal address and life events. They appear only here and in the user's export."
    static let problems: [ProblemKind] = []

    private static let path = "/v1/users/me/private-profile"
    private static let line = TextRule.text(PrivateProfile.lineCharacters)

    private let profiles: PrivateProfiles

    init(_ services: APIServices, _ platform: Platform) {
        profiles = PrivateProfiles(platform.services)
    }

    var routes: [Route] {
        [
            Route(.get(Self.path), "Returns the caller's private profile.", for: .sessions, reply: .value(Self.profile))
            { call in
                try await profiles.profile(of: call.actor())
            },
            Route(
                .put(Self.path),
                "Replaces the caller's private profile.",
                details: "A member that is left out is removed.",
                for: .sessions,
                bodyBytesLimit: 128 << 10,
                body: Self.read,
                reply: .value(Self.profile)
            ) { call in
                try await profiles.replace(with: call.body, by: call.actor())
            },
        ]
    }

    @Sendable private static func read(_ body: inout Body) -> PrivateProfile {
        let events = ListRule.list(of: ObjectRule(members: readEvent), PrivateProfile.lifeEventCount, unit: "events")
        return PrivateProfile(
            postalAddress: body.optional("postalAddress", .object(readAddress)),
            lifeEvents: body.optional("lifeEvents", events, or: [])
        )
    }

    @Sendable private static func readAddress(_ body: inout Body) -> PrivateProfile.Address {
        PrivateProfile.Address(
            street: body.required("street", .text(PrivateProfile.lineCharacters, lines: true)),
            postalCode: body.optional("postalCode", line),
            city: body.required("city", line),
            region: body.optional("region", line),
            country: body.optional("country", line)
        )
    }

    @Sendable private static func readEvent(_ body: inout Body) -> PrivateProfile.LifeEvent {
        PrivateProfile.LifeEvent(title: body.required("title", line), date: body.required("date", .date))
    }

    private static let profile = ResponseSchema<PrivateProfile>(
        "PrivateProfile",
        [
            .member("postalAddress", address, .orNull) { $0.postalAddress },
            .member("lifeEvents", .list(of: event), "In the order of their dates.") { $0.lifeEvents },
        ]
    )

    private static let address = ResponseSchema<PrivateProfile.Address>(
        "PrivateAddress",
        [
            .text("street") { $0.street },
            .text("postalCode", .orNull) { $0.postalCode },
            .text("city") { $0.city },
            .text("region", .orNull) { $0.region },
            .text("country", .orNull) { $0.country },
        ]
    )

    private static let event = ResponseSchema<PrivateProfile.LifeEvent>(
        "LifeEvent",
        [
            .text("title") { $0.title },
            .member("date", ResponseSchema<CalendarDate>.date) { $0.date },
        ]
    )
}
