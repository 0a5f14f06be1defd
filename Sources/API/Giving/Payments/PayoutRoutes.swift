package import APIRequestHandling
package import APISiteServices
import HTTPTypes

/// Payouts of events' funds and associates' earnings to bank accounts.
///
/// Administrators may also read any payout, and cancel an undecided one. A payout is *covered* if, with its money
/// deducted, no debt remains and the event keeps its reserves. Only a covered payout is approved. See ``Payouts``.
package struct PayoutRoutes: PlatformRouteGroup {
    package static let title = "Payouts"
    package static let about = """
        Organizers request a payout from their event's funds, which places a hold on the amount. An administrator \
        other than the requester approves or rejects it. Any administrator then records whether the bank transfer \
        succeeded. Repeating the last step has no effect.
        """
    package static let problems = [notOver, cancelled, uncovered, overrideNeeded]

    package static let notOver = ProblemKind("event-not-over", 409, "The event has not ended.")
    package static let cancelled = ProblemKind("event-cancelled", 409, "The event was cancelled.")
    package static let uncovered = ProblemKind("payout-uncovered", 409, "The event no longer has the payout's money.")
    package static let overrideNeeded = ProblemKind("override-needed", 409, "The payout needs an explicit override.")
    /// The reasons for which `approve` and `pay` are refused.
    private static let refusals = [
        .illegalTransition, .waitingPeriod, uncovered, overrideNeeded, notOver, cancelled,
    ]

    private static let status = QueryParameter("status", .choice(Payout.Status.self), "Only payouts with this status.")

    private let payouts: Payouts

    package init(_ services: APIServices, _ platform: Platform) {
        payouts = platform.payouts
    }

    package var routes: [Route] { ofEvents + ofAll + [cancel, approve, reject, pay, fail] }

    private var ofEvents: [Route] {
        [
            Route(
                .get("/v1/events/{event}/payouts"),
                "Lists an event's payouts, newest first. For its organizers.",
                for: .users(foreign: 403),
                reply: .page(Self.payout)
            ) { call in
                let event: EventID = try call.id("event")
                let user: UserID = try call.user()
                let isAdmin = call.context.isAdmin
                let page = try await payouts.payouts(of: event, for: user, isPrivileged: isAdmin, call.page)
                return try await payouts.reviews(of: page, withWarnings: isAdmin)
            },
            Route(
                .requestPayout,
                "Requests a payout from an event. For its organizers.",
                details:
                    """
                    Sales can be paid out once the event has ended or is closed, except for tickets that their buyers can \
                    still return, and never if it is cancelled. `payable` in the event's balance is the largest amount.
                    """,
                for: .users(foreign: 403),
                key: .required,
                body: Draft.read,
                reply: .recorded(Self.payout),
                problems: [.insufficientFunds, Self.notOver, Self.cancelled]
            ) { call in
                let order = PayoutOrder(
                    from: call.body.purse,
                    of: try call.id("event"),
                    call.body.amount,
                    to: call.body.bankAccount,
                    by: try call.user()
                )
                let isTestMode = await payouts.isTestMode
                return try await payouts.request(order, once: call.requiredKey) {
                    Self.answer($0, isTestMode: isTestMode)
                }
            },
        ]
    }

    private var ofAll: [Route] {
        [
            Route(
                .get("/v1/payouts"),
                "Lists all payouts, newest first.",
                details: "With a filter, a page may be short or empty and still have a `nextCursor`.",
                for: .admins,
                query: [Self.status],
                reply: .page(Self.payout)
            ) { call in
                try await payouts.queue(status: call.parameter(Self.status), call.page)
            },
            Route(
                .get("/v1/payouts/{payout}"),
                "Returns a payout. For organizers of the event, or the associate.",
                for: .users(foreign: 404),
                reply: .value(Self.payout)
            ) { call in
                let isAdmin = call.context.isAdmin
                let payout = try await payouts.payout(call.id("payout"), for: call.user(), isPrivileged: isAdmin)
                return try await payouts.review(payout, withWarnings: isAdmin)
            },
        ]
    }

    // MARK: Steps

    private var cancel: Route {
        Route(
            .post("/v1/payouts/{payout}/cancel"),
            "Cancels an undecided payout request. For organizers of the event, or the associate.",
            for: .users(foreign: 404),
            reply: .value(Self.payout),
            problems: [.illegalTransition]
        ) { call in
            let decision = Payouts.Decision(.cancel, by: try call.user(), isPrivileged: call.context.hasAdminRole)
            return try await decide(call.id("payout"), decision)
        }
    }

    private var approve: Route {
        step(.approve, "Approves a payout if it is still covered. Requesters cannot approve their own.") { body in
            StepBody(overrides: Self.override(&body))
        }
    }

    private var reject: Route {
        step(.reject, "Rejects a payout and releases the hold. Requesters cannot reject their own.") { body in
            StepBody(reason: body.required("reason", .text(1...500, lines: true)))
        }
    }

    private var pay: Route {
        step(.pay, "Records that the bank transfer succeeded. Requesters can record only a covered payout.") { body in
            StepBody(
                bankReference: body.required("bankReference", .text(1...100), "The bank's reference for the transfer."),
                overrides: Self.override(&body)
            )
        }
    }

    private var fail: Route {
        step(.fail, "Records that the bank transfer failed, and releases the hold.") { body in
            StepBody(reason: body.required("reason", .text(1...500, lines: true)))
        }
    }

    private struct StepBody: Sendable {
        var reason: String?
        var bankReference: String?
        /// Whether the administrator goes ahead despite the payout's risks. Like an approval, this needs a second
        /// factor if the site requires one of admins.
        var overrides = false
    }

    private static func override(_ body: inout Body) -> Bool {
        body.optional("override", .flag, "True to go ahead although the payout has `needsOverride`.") ?? false
    }

    /// Returns the route for an administrator's step.
    private func step(
        _ step: Payout.Step,
        _ summary: String,
        _ read: @escaping @Sendable (inout Body) -> StepBody
    ) -> Route {
        Route(
            .post("/v1/payouts/{payout}/\(step.rawValue)"),
            summary,
            for: .admins,
            isBodyOptional: step == .approve,
            body: read,
            reply: .value(Self.payout),
            problems: step == .approve || step == .pay ? Self.refusals : [.illegalTransition]
        ) { call in
            var decision = Payouts.Decision(
                step,
                by: try call.user(),
                isPrivileged: true,
                reason: call.body.reason,
                bankReference: call.body.bankReference
            )
            decision.overrides = call.body.overrides
            return try await decide(call.id("payout"), decision)
        }
    }

    private func decide(_ id: PayoutID, _ decision: Payouts.Decision) async throws -> PayoutReview {
        let payout = try await payouts.decide(id, decision)
        // The step has taken effect, so a failed read must not be reported as its failure.
        if let review = try? await payouts.review(payout, withWarnings: decision.isPrivileged) { return review }
        return PayoutReview(payout, isTestMode: await payouts.isTestMode)
    }

    private struct Draft: Sendable {
        let purse: Fund
        let amount: Int64
        let bankAccount: String

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                purse: body.required("from", .choice(Fund.self), "The fund to pay from: donations or sales."),
                amount: body.required("amount", .amount, "Minor units of the event's currency."),
                bankAccount: body.required("bankAccount", .text(1...100), "The destination account.")
            )
        }
    }

    /// Returns the response to a request for a payout.
    package static func answer(_ payout: Payout, isTestMode: Bool) -> RecordedResponse {
        Self.payout.recorded(PayoutReview(payout, isTestMode: isTestMode), location: "/v1/payouts/\(payout.id)")
    }

    package static let payout = ResponseSchema<PayoutReview>(
        "Payout",
        [
            .id("id") { $0.payout.id },
            .id("eventId", .orAbsent, "Absent only if an associate is paid.") {
                $0.payout.associate == nil ? $0.payout.event : nil
            },
            .choice("status", Payout.Status.allCases.map(\.name)) { $0.payout.status.name },
            .choice("from", Fund.allCases.map(\.name) + ["earnings"]) {
                $0.payout.associate == nil ? $0.payout.purse.name : "earnings"
            },
            .integer("amount") { $0.payout.money.amount },
            .currency("currency") { $0.payout.money.currency },
            .text("bankAccount") { $0.payout.bankAccount },
            .text("reason", .orAbsent, "Why it was rejected or voided, or has failed.") { $0.payout.reason },
            .text("bankReference", .orAbsent) { $0.payout.bankReference },
            .time("createdAt") { $0.payout.made },
            .text("eventName", .orAbsent) { $0.eventName },
            .id("requestedBy") { $0.payout.requester },
            .text("requestedByName", .orAbsent, "The requester's user name.") { $0.requesterName },
            .id("decidedBy", .orAbsent, "The administrator who approved or rejected it.") { $0.payout.decider },
            .id("overriddenBy", .orAbsent, "The administrator who gave an override.") { $0.payout.overrider },
            .flag("voided", "Whether Gala cancelled the request, which had lost its cover.") { $0.payout.isVoided },
            .member("warnings", .list(of: warning), "Empty except for administrators and open payouts.") {
                $0.warnings
            },
            .flag("needsOverride", "For administrators: whether the next step needs `override`.") { $0.needsOverride },
            .flag("testMode", "Whether the money is test money, which must not be sent.") { $0.isTestMode },
            .id("associateId", .orAbsent, "The associate whose earnings are paid.") { $0.payout.associate },
        ]
    )

    private static let warning = ResponseSchema<PayoutWarning>(
        "PayoutWarning",
        [
            .text("code", "If `approve` would be refused, the code of that problem.") { $0.code },
            .text("detail") { $0.detail },
            .text("reason", .orAbsent, "With `override-needed`: the kind of risk, such as `event-debt`.") { $0.reason },
        ]
    )
}

extension Fund: NamedCase {}

extension Payout.Status: NamedCase {}

extension Endpoint {
    package static let requestPayout = Endpoint.post("/v1/events/{event}/payouts")
}
