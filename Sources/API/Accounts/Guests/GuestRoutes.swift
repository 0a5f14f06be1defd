import APIGiving
import APIPageFramework
package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird

/// Tokens for guests, who give and buy without an account, and the export and erasure of their data.
///
/// Every token lasts a day. Unlike a sign-in link, the emailed link to an object has no expiry and can be used
/// repeatedly.
package struct GuestRoutes: PlatformRouteGroup {
    package static let title = "Guests"
    package static let about = """
        A guest gives and buys with a name and a mail address. Their token lasts a day. It can donate (also \
        recurring), reserve, pay by card, and read what it has created. A mail about a gift, a reservation or a ticket \
        has a link that opens it, and a sign-in link opens everything of the address. A route that needs a caller and \
        is not open to guests answers their token with 403. Free places stay `held` until they are paid, without a \
        source, with the token of the link that is mailed for them.
        """
    package static let problems = [ProblemKind.addressNotConfirmed]

    private let guests: GuestVisits
    private let tokens: GuestTokens
    private let rate: RateLimiter
    private let personalData: PersonalDataRequests

    package init?(_ services: APIServices, _ platform: Platform) {
        guard let personalData = PersonalDataRequests(services) else { return nil }
        guests = platform.guests
        tokens = services.sessions.tokens.guests
        rate = services.guestVisits
        self.personalData = personalData
    }

    package var routes: [Route] { tokenRoutes + personalDataRoutes }

    private var tokenRoutes: [Route] {
        [
            Route(
                .post("/v1/guests"),
                "Returns a guest's token for a name and a mail address.",
                details: """
                    The response is the same whether or not the address is known. The request is safe to repeat, and \
                    each token has its own objects and idempotency keys.
                    """,
                for: .nobody,
                rate: .addresses(rate),
                body: Self.details,
                reply: .value(Self.visit, status: .created),
                problems: [.userBlocked]
            ) { call in
                tokens.token(for: try await guests.begin(call.body))
            },
            Route(
                .post("/v1/guests/sign-in-links"),
                "Mails a sign-in link to a guest. It works once, for an hour.",
                details: """
                    The response is the same whether or not the address is known. No link is sent while three are \
                    unused, or without a mail server.
                    """,
                for: .nobody,
                rate: .addresses(rate),
                body: Self.signIn,
                reply: .value(ResponseSchema<Void>("Nothing", []), status: .accepted)
            ) { call in
                try await guests.requestSignIn(for: call.body.email, in: call.body.language?.rawValue)
            },
            Route(
                .post("/v1/guests/sessions"),
                "Returns a guest's token for a link from a mail.",
                details: """
                    A used sign-in link works again only with the same `Idempotency-Key`. A link to one object works \
                    until its guest is erased or no longer holds the ticket, or the operator removes the link key that \
                    signed it. While an admin has blocked the guest, their tokens and links do not work.

                    If a charity corrects a guest's address, the links and tokens of the replaced address no longer \
                    open the gifts to that charity. The same holds for an account that confirms the replaced address \
                    afterwards, until it confirms the corrected one. A gift that is divided among several charities \
                    then shows only the other charities' shares. The replaced address can change the amounts of those \
                    shares, and pause, resume and end them. All shares have one card and one schedule, so a change of \
                    either gets 409 `shared-payment`.
                    """,
                for: .nobody,
                rate: .addresses(rate),
                key: .custom,
                body: Self.link,
                reply: .value(Self.session, status: .created),
                problems: [AddressRoutes.expired]
            ) { call in
                if let (pass, shown) = try await guests.openLink(call.body) {
                    return Session(token: tokens.token(for: pass), object: shown)
                }
                let pass = try await guests.signIn(call.body, retryKey: call.request.headers[.idempotencyKey])
                return Session(token: tokens.token(for: pass), object: nil)
            },
        ]
    }

    private var personalDataRoutes: [Route] {
        [
            Route(
                .get("/v1/guests/me/export"),
                "Returns all data about a guest's address. For the token of a sign-in link.",
                details: "Omits the gifts and records of a charity that has corrected the address.",
                for: .users,
                guests: .address,
                reply: PersonalDataRoutes.download(personalData)
            ) { call in
                try await personalData.export(of: guest(call), for: call.user())
            },
            Route(
                .delete("/v1/guests/me"),
                "Erases the data of a guest's address. For the token of a sign-in link. This cannot be undone.",
                details: """
                    Ends the guest's recurring donations, and invalidates their tokens and links. A charity that has \
                    corrected the address keeps its gifts and records, and its recurring donations continue.
                    """,
                for: .users,
                guests: .address,
                reply: PersonalDataRoutes.erased,
                problems: PersonalDataRoutes.problems
            ) { call in
                try await personalData.erase(guest: guest(call))
            },
        ]
    }

    /// Returns the calling guest. An account gets 403: it has its own routes, whose erasure asks for the password.
    private func guest(_ call: Call<Void>) throws -> UserID {
        guard let pass = call.context.caller?.guest else { throw Problem.forbidden }
        return pass.user
    }

    // MARK: Bodies

    @Sendable private static func details(_ body: inout Body) -> GuestVisits.Details {
        GuestVisits.Details(
            name: body.required("name", .text(1...200), "Stored with each gift or reservation."),
            email: body.required("email", .email),
            language: body.optional("language", .choice(Language.self), "The language of the mails.") ?? .english
        )
    }

    @Sendable private static func signIn(_ body: inout Body) -> (email: String, language: Language?) {
        (body.required("email", .email), body.optional("language", .choice(Language.self)))
    }

    @Sendable private static func link(_ body: inout Body) -> String {
        body.required("token", .text(1...200), "The value after `token=` in the link.")
    }

    // MARK: Responses

    private struct Session: Sendable {
        let token: String
        let object: GuestObject?
    }

    private static let visit = ResponseSchema<String>("GuestToken", [.text("accessToken") { $0 }])

    private static let session = ResponseSchema<Session>(
        "GuestSession",
        [
            .text("accessToken") { $0.token },
            .text(
                "type",
                .orAbsent,
                "`donation`, `recurring-gift`, `reservation`, `ticket` or `promiser`. Absent after a sign-in."
            ) {
                $0.object?.kind.name
            },
            .id("id", .orAbsent, "The object that the link opens.") { $0.object.map { UserID($0.id) } },
        ]
    )
}
