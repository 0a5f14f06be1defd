package import APIRequestHandling
package import APISiteServices
import HTTPTypes

/// Debts of users, events and associates, for administrators.
package struct DebtRoutes: PlatformRouteGroup {
    package static let title = "Debts"
    package static let about = """
        A chargeback, a refund in the gateway's dashboard or a cancellation can take more than a wallet or an event has. \
        The rest is a debt. It blocks spending and payouts, and later income repays it first. Users see theirs in their \
        wallet, and organizers in the event's balance.
        """
    package static let problems = [noDebt]

    package static let noDebt = ProblemKind("no-debt", 409, "Nothing is owed, or less than the amount.")

    private let debts: Debts

    package init(_ services: APIServices, _ platform: Platform) {
        debts = Debts(platform.services)
    }

    package var routes: [Route] {
        [
            Route(
                .get("/v1/debts"),
                "Lists the current debts: those of wallets, then of events, then of associates.",
                details: "A page may be short or empty and still have a `nextCursor`.",
                for: .admins,
                reply: .page(Self.debt)
            ) { call in
                try await debts.named(debts.all(call.page))
            },
            Route(
                .get("/v1/debts/settlements"),
                "Lists write-offs, their reversals and repayments, newest first.",
                for: .admins,
                reply: .page(Self.settlement)
            ) { call in
                try await debts.settlements(call.page)
            },
            settle(.writeOff, ofUser: true), settle(.repayment, ofUser: true),
            settle(.writeOff, ofUser: false), settle(.repayment, ofUser: false),
        ]
    }

    private func settle(_ kind: DebtSettlement.Kind, ofUser: Bool) -> Route {
        let whose = ofUser ? "a user's" : "an event's"
        return Route(
            .post("/v1/\(ofUser ? "users/{id}" : "events/{event}")/debt/\(kind.name)"),
            kind == .writeOff ? "Writes off \(whose) debt." : "Records that \(whose) debt was repaid by bank transfer.",
            details: kind == .writeOff
                ? "The platform bears the amount. If the dispute is won later, the write-off is reversed." : "",
            for: .admins,
            key: .optional,
            body: Draft.read,
            reply: .recorded(Self.settlement),
            problems: [Self.noDebt, .payoutsOpen]
        ) { call in
            let debtor: Debtor = ofUser ? try await account(of: call.id("id"), call.body) : .event(try call.id("event"))
            let order = DebtSettlement.Order(
                kind,
                currency: call.body.currency,
                amount: call.body.amount,
                reason: call.body.reason,
                by: try call.user()
            )
            return try await debts.settle(debtor, order, once: call.key, answer: Self.answer)
        }
    }

    private func account(of user: UserID, _ draft: Draft) async throws -> Debtor {
        guard let isEarnings = draft.isEarnings else { return try await debts.debtor(user, in: draft.currency) }
        return isEarnings ? .associate(user) : .user(user)
    }

    private struct Draft: Sendable {
        /// True for the user's debt as an associate, false for their wallet's. Nil lets `Debts` choose.
        let isEarnings: Bool?
        let currency: Currency?
        let amount: Int64?
        let reason: String

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                isEarnings: body.alternative(
                    "earnings",
                    .flag,
                    "Whether a user's debt as an associate is meant. By default, only if their wallet has none."
                ),
                currency: body.optional("currency", .currency, "Required for a user's debt."),
                amount: body.optional("amount", .amount, "Minor units. Defaults to the whole debt."),
                reason: body.required(
                    "reason",
                    .text(1...500, lines: true),
                    "For the books, such as the bank's reference."
                )
            )
        }
    }

    @Sendable package static func answer(_ settled: DebtSettlement) -> RecordedResponse {
        settlement.recorded(settled, location: "/v1/transactions/\(settled.id)")
    }

    private static let debt = ResponseSchema<NamedDebt>(
        "Debt",
        [
            .id("userId", .orAbsent) { $0.debt.debtor.user },
            .id("eventId", .orAbsent) { $0.debt.debtor.event },
            .flag("earnings", "Whether the user owes it as an associate.") { $0.debt.debtor.isAssociate },
            .text("name", .orAbsent, "The user name or the event's name.") { $0.name },
            .integer("amount") { $0.debt.money.amount },
            .currency("currency") { $0.debt.money.currency },
        ]
    )

    package static let settlement = ResponseSchema<DebtSettlement>(
        "DebtSettlement",
        [
            .id("id", "The transaction.") { $0.id },
            .choice("type", DebtSettlement.Kind.allCases.map(\.name)) { $0.kind.name },
            .id("userId", .orAbsent) { $0.debtor.user },
            .id("eventId", .orAbsent) { $0.debtor.event },
            .flag("earnings", "Whether the user owed it as an associate.") { $0.debtor.isAssociate },
            .integer("amount") { $0.money.amount },
            .currency("currency") { $0.money.currency },
            .text("reason", .orAbsent) { $0.reason },
            .id("createdBy", .orAbsent, "The administrator. Absent if Gala made it automatically.") { $0.author },
            .time("createdAt") { $0.made },
        ]
    )
}
