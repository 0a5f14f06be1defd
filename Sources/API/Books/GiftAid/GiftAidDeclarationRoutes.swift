import APIGiving
package import APIRequestHandling
import APISiteServices

/// A charity's declarations for its managers, and a donor's own. Cancelling also ends the donor's other declarations to
/// that charity, but an account that cancels an unverified one ends only its own. Voiding affects one declaration.
package struct GiftAidDeclarationRoutes: PlatformRouteGroup {
    static let title = "Gift Aid declarations"
    static let about = """
        A UK donor declares with a donation's `giftAid`, or a manager records their written or oral declaration. \
        Changes are added to its history, and it is kept after the donor's erasure.
        """
    static let problems = [correctionLimit]

    private static let correctionLimit = ProblemKind("correction-limit", 409, "The declaration's history is full.")
    private static let donor = QueryParameter<IdentifierRule<DonorID>>("donorId", .id(), "Only this donor's.")
    private static let path = Endpoint.recordDeclaration.path
    private static let ownPath = "/v1/users/me/gift-aid-declarations"

    private let platform: Platform

    init(_ services: APIServices, _ platform: Platform) {
        self.platform = platform
    }

    var routes: [Route] { reads + changes + own }

    private var reads: [Route] {
        [
            Route(
                .get(Self.path),
                "Lists the declarations, newest first.",
                for: .users(foreign: 403),
                query: [Self.donor],
                reply: .page(GiftAidSchemas.declaration)
            ) { call in
                try await platform.giftAid(call).declarations(of: call.parameter(Self.donor), call.page)
            },
            Route(
                .get(Self.path + "/{declaration}"),
                "Returns a declaration with its history.",
                for: .users(foreign: 403),
                reply: .value(GiftAidSchemas.declaration)
            ) { call in
                try await platform.giftAid(call).declaration(call.id("declaration"))
            },
        ]
    }

    private var changes: [Route] {
        [
            Route(
                .recordDeclaration,
                "Records a written or oral declaration.",
                for: .users(foreign: 403),
                key: .optional,
                body: GiftAidSchemas.draft,
                reply: .recorded(GiftAidSchemas.declaration)
            ) { call in
                try await platform.giftAid(call).record(call.body, once: call.key, answer: GiftAidSchemas.declared)
            },
            Route(
                .put(Self.path + "/{declaration}/details"),
                "Changes the donor's name or home address for future claims.",
                for: .users(foreign: 403),
                body: TaxDetails.read,
                reply: .value(GiftAidSchemas.declaration),
                problems: [Self.correctionLimit]
            ) { call in
                try await platform.giftAid(call).correct(call.id("declaration"), to: call.body)
            },
            Route(
                .post(Self.path + "/{declaration}/cancel"),
                "Ends a declaration and all others of its donor. Idempotent.",
                details: """
                    An oral declaration covers no gift at all if its cancellation applies from at most 30 days after \
                    `confirmedOn`.
                    """,
                for: .users(foreign: 403),
                body: Self.firstDay,
                reply: .value(GiftAidSchemas.declaration)
            ) { call in
                try await platform.giftAid(call).cancel(call.id("declaration"), from: call.body)
            },
            Route(
                .post(Self.path + "/{declaration}/void"),
                "Marks a declaration as one that was never valid. Idempotent.",
                for: .users(foreign: 403),
                reply: .value(GiftAidSchemas.declaration)
            ) { call in
                try await platform.giftAid(call).void(call.id("declaration"))
            },
        ]
    }

    private var own: [Route] {
        [
            Route(
                .get(Self.ownPath),
                "Lists the caller's declarations, newest first.",
                for: .users,
                guests: .address,
                reply: .page(GiftAidSchemas.declaration)
            ) { call in
                try await OwnDeclarations(of: call.user(), platform.services).page(call.page)
            },
            Route(
                .post(Self.ownPath + "/{declaration}/cancel"),
                "Ends the caller's Gift Aid for this charity from today. Idempotent.",
                for: .users(foreign: 404),
                guests: .address,
                reply: .value(GiftAidSchemas.declaration)
            ) { call in
                try await OwnDeclarations(of: call.user(), platform.services).cancel(call.id("declaration"))
            },
        ]
    }

    @Sendable private static func firstDay(_ body: inout Body) -> CalendarDate? {
        body.optional("from", .date, "The first day without Gift Aid; today by default.")
    }
}

extension Endpoint {
    package static let recordDeclaration = Endpoint.post("/v1/organizations/{id}/gift-aid/declarations")
}

extension Platform {
    func giftAid<Input>(_ call: Call<Input>) throws -> GiftAid {
        try GiftAid(of: call.id("id"), for: call.user(), services)
    }
}
