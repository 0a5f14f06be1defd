import APIRequestHandling
import APISiteServices
import DomainPersonalData
import HTTPTypes
import Hummingbird

/// The export and the erasure of a user's data.
struct PersonalDataRoutes: RouteGroup {
    static let title = "Personal data"
    static let about = """
        Users can download their data and delete their account, and admins can do both for any user. Some records \
        outlast an erasure, such as the books, paid payouts and issued receipts.
        """
    static let problems = [balanceRemains, debtRemains, .openPayment, unfulfilledSales]

    private static let balanceRemains = ProblemKind("balance-remains", 409, "The account still has money.")
    private static let debtRemains = ProblemKind("debt-remains", 409, "The account has a debt.")
    private static let unfulfilledSales = ProblemKind("unfulfilled-sales", 409, "An event with sold tickets is ahead.")
    private static let obstacles = problems + [OrganizationRoutes.lastOwner, .openOrders]

    private let requests: PersonalDataRequests
    private let accounts: Accounts

    init?(_ services: APIServices) {
        guard let requests = PersonalDataRequests(services), let users = services.users else { return nil }
        self.requests = requests
        accounts = users.accounts
    }

    var routes: [Route] {
        [
            Route(
                .get("/v1/users/me/export"),
                "Exports the caller's data.",
                details: """
                    One consistent snapshot. It omits secrets, and the caller's work on other people's records. \
                    `storedResponses` lists the caller's idempotency keys. Their `response` has each refusal, and the \
                    results of the caller's own gifts, top-ups and similar requests. It is null where a result may \
                    hold a secret or other people's data.
                    """,
                for: .sessions,
                reply: Self.download(requests)
            ) { call in
                try await requests.export(of: call.user(), for: call.user())
            },
            Route(
                .delete("/v1/users/me"),
                "Deletes the caller's account and erases their data. This cannot be undone.",
                details: "Ends their sessions and recurring donations, and closes their personal events. "
                    + RemainingKeys.details,
                for: .sessions,
                body: Self.password,
                reply: RemainingKeys.linked(from: Self.erased),
                problems: [.wrongPassword] + Self.obstacles
            ) { call in
                let actor = try call.actor()
                let isComplete = try await requests.erase(actor.user, password: call.body, address: call.address)
                // Reading the keys uses the admin role, so an earlier read would make the deletion an admin's write.
                let keys = actor.isAdmin ? try await RemainingKeys.of(actor.user, in: accounts, actor) : nil
                return (isComplete, keys)
            },
            Route(
                .get("/v1/users/{id}/export"),
                "Exports a user's data, except their anonymous donations and what they did as a guest.",
                for: .admins,
                reply: Self.download(requests)
            ) { call in
                try await requests.export(of: call.id("id"), for: call.user())
            },
            Route(
                .delete("/v1/users/{id}"),
                "Deletes a user's account and erases their data. This cannot be undone.",
                details: "Safe to repeat: for an erased user, it searches for remaining data again. "
                    + RemainingKeys.details,
                for: .admins,
                reply: RemainingKeys.linked(from: Self.erased),
                problems: Self.obstacles
            ) { call in
                let keys = try await RemainingKeys.of(call.id("id"), in: accounts, call.actor())
                return (try await requests.erase(call.id("id"), by: call.actor()), keys)
            },
            Route(
                .get("/v1/users/{id}/erasure"),
                "Returns the progress of a user's erasure.",
                for: .admins,
                reply: .value(Self.erasure)
            ) { call in
                guard let found = try await requests.erasure(of: call.id("id")) else { throw DomainError.notFound }
                return found
            },
        ]
    }

    @Sendable private static func password(_ body: inout Body) -> String {
        body.required("password", .password(PasswordRule.anyBytes), "The caller's password.")
    }

    static func download(_ requests: PersonalDataRequests) -> Reply<Response> {
        let head: [(String, Schema)] = [("userId", .id), ("exportedAt", .time), ("includesAnonymousDonations", .flag)]
        let sections = requests.data.sections.map {
            ($0.name, $0.isList ? .list(of: .object([])) : Schema.any)
        }
        let schema = Schema.object((head + sections).map { .init(name: $0, schema: $1, isRequired: true) })
        let success = ResponseDescription(status: 200, about: "A JSON file.", schema: schema.named("PersonalData"))
        return Reply([success]) { response, _ in response }
    }

    static let erased = Reply<Bool>([
        ResponseDescription(status: 204, about: "The account is erased. A job erases what it did as a guest."),
        ResponseDescription(status: 202, about: "The account is deleted. A job erases the rest of its data."),
    ]) { isComplete, _ in Response(status: isComplete ? .noContent : .accepted) }

    private static let erasure = ResponseSchema<Erasure>(
        "Erasure",
        [
            .id("userId") { $0.user },
            .choice(
                "status",
                ["running", "erased", "finished"],
                "`finished` follows a last pass for concurrent writes, at least ten minutes after the request."
            ) { $0.passStartedAt != nil ? "running" : $0.finishedAt == nil ? "erased" : "finished" },
            .id("requestedBy") { $0.requestedBy },
            .time("requestedAt") { $0.requestedAt },
            .time("finishedAt", .orAbsent) { $0.finishedAt },
        ]
    )
}
