internal import APIGiving
package import APIKit
package import APIPlatform
internal import APISpreadsheets
package import DomainCommitments
internal import KVStore

struct CommitmentRoutes: RouteGroup {
    static let title = "Commitments"
    static let about = """
        A commitment is an amount that a party promises by raising its paddle. A party has at most one per amount. It is \
        in no ledger, receipt or statement until a card donation or an offline gift pays it. Any member of the \
        organization can be a clerk.
        """
    static let problems = [tooMany, ProblemKind.commitmentsChanged]

    private static let tooMany = ProblemKind("too-many-commitments", 409, "The party has too many commitments.")

    private let platform: Platform
    private let commitments: Commitments

    init?(_ services: APIServices) {
        guard let platform = services.platform else { return nil }
        self.platform = platform
        commitments = platform.commitments
    }

    var routes: [Route] { ofClerks + ofOrganizers + ofGuests }

    private var ofClerks: [Route] {
        [
            Route(
                .enterCommitment,
                "Records that a paddle was raised at a level. For staff of the event.",
                details: "Returns 200 and the existing commitment if the party already has one of this amount.",
                for: .users(foreign: 404),
                key: .optional,
                body: CommitmentSchemas.Entry.read,
                reply: .recorded(CommitmentSchemas.commitment, statuses: [200, 201]),
                problems: [.eventClosed, Self.tooMany, .upgradeNotFinished]
            ) { call in
                try await commitments.enter(
                    paddle: call.body.paddle,
                    amount: call.body.amount,
                    at: call.id("event"),
                    by: call.user(),
                    once: call.key,
                    answer: CommitmentSchemas.entered
                )
            },
            Route(
                .get(Endpoint.enterCommitment.path),
                "Lists the commitments that were not undone, latest first. For staff of the event.",
                for: .users(foreign: 404),
                reply: .page(CommitmentSchemas.commitment)
            ) { call in
                try await commitments.list(of: call.id("event"), for: call.user(), call.page)
            },
            Route(
                .undoCommitment,
                "Takes back an entry that was a mistake. For staff of the event.",
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(CommitmentSchemas.commitment, statuses: [200]),
                problems: [.illegalTransition]
            ) { call in
                try await commitments.undo(
                    call.id("commitment"),
                    at: call.id("event"),
                    by: call.user(),
                    once: call.key,
                    answer: CommitmentSchemas.changed
                )
            },
            Route(
                .get("/v1/events/{event}/paddle-raise"),
                "Returns what the screen shows: the money received, and the open commitments.",
                for: .optional,
                reply: .value(CommitmentSchemas.screen)
            ) { call in
                let id = try await platform.events.event(call.id("event"), visibleTo: try? call.actor()).record.id
                let snapshot = try await platform.services.database.snapshot()
                guard let totals = try await platform.causes.totals(of: [id], in: snapshot)[id] else {
                    throw DomainError.notFound
                }
                return CommitmentSchemas.Screen(
                    received: totals.combined,
                    raise: try await PaddleRaise(of: id, in: snapshot)
                )
            },
        ]
    }

    private var ofOrganizers: [Route] {
        [
            Route(
                .writeOffCommitment,
                "Gives up a commitment that will not be paid. For organizers of the event.",
                for: .users(foreign: 404),
                key: .optional,
                reply: .recorded(CommitmentSchemas.commitment, statuses: [200]),
                problems: [.illegalTransition]
            ) { call in
                try await commitments.writeOff(
                    call.id("commitment"),
                    at: call.id("event"),
                    by: call.user(),
                    once: call.key,
                    answer: CommitmentSchemas.changed
                )
            },
            Route(
                .payCommitmentsOffline,
                "Records an offline gift that pays commitments of one party. For organizers of the event.",
                details:
                    "It is a gift even if a card has paid meanwhile. Voiding the gift opens the commitments again.",
                for: .users(foreign: 404),
                key: .required,
                body: CommitmentSchemas.offlinePayment,
                reply: .recorded(OfflineGiftSchemas.gift),
                problems: [ProblemKind.alreadyPaid, .eventClosed, .dailyLimitReached, .noMailServer]
            ) { call in
                try await commitments.record(
                    call.body,
                    at: call.id("event"),
                    once: call.requiredKey,
                    answer: OfflineGiftSchemas.created
                )
            },
            Route(
                .post("/v1/events/{event}/commitment-links"),
                "Mails the link to pay now, to each party that has not had it. Idempotent. For organizers of the event.",
                details:
                    "Otherwise it is sent an hour after the party's last entry. Two reminders follow, a week apart.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await commitments.sendLinks(of: call.id("event"), by: call.user())
            },
            Route(
                .get("/v1/events/{event}/commitments/export"),
                "Returns the commitments as CSV. For organizers of the event.",
                for: .users(foreign: 404),
                reply: .donorExport
            ) { call in
                try await DonorExport(commitments: commitments.parties(of: call.id("event"), for: call.user()))
            },
        ]
    }

    private var ofGuests: [Route] {
        let path = "/v1/reservations/{reservation}/commitments"
        return [
            Route(
                .get(path),
                "Returns a party's paddle and commitments. For the holder of its reservation.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                reply: .value(CommitmentSchemas.own)
            ) { call in
                try await commitments.own(call.id("reservation"), for: call.user())
            },
            Route(
                .put(path + "/consent"),
                "Sets whether the screen may name the party. For the holder of its reservation.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                body: CommitmentSchemas.consent,
                reply: .nothing,
                problems: [.upgradeNotFinished]
            ) { call in
                try await commitments.setShowsName(call.body, of: call.id("reservation"), by: call.user())
            },
            Route(
                .payCommitments,
                "Pays all open commitments with one card donation. For the holder of the reservation.",
                for: .users(foreign: 404),
                guests: .object(.reservation),
                key: .required,
                body: CommitmentSchemas.CardPayment.read,
                reply: .recorded(DonationSchemas.donation, statuses: [201, 202]),
                problems: [
                    .commitmentsChanged, ProblemKind.paymentInProgress, .paymentDeclined, .eventClosed, .balanceLimit,
                    .tooManyUnsettled,
                ] + ProblemKind.cardProblems
            ) { call in
                guard case .card(let source) = call.body.source else {
                    throw DomainError.invalid("/source/type", "unsupported-source", "must be a card or a checkout")
                }
                return try await commitments.pay(
                    call.body.amount,
                    of: call.id("reservation"),
                    by: source,
                    taxDetails: call.body.taxDetails,
                    as: call.context.guestMark,
                    once: call.requiredKey,
                    answer: DonationSchemas.answer
                )
            },
        ]
    }
}

extension CommitmentsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [CommitmentRoutes.self]
}

extension Endpoint {
    package static let enterCommitment = Endpoint.post("/v1/events/{event}/commitments")
    package static let undoCommitment = Endpoint.post("/v1/events/{event}/commitments/{commitment}/undo")
    package static let writeOffCommitment = Endpoint.post("/v1/events/{event}/commitments/{commitment}/write-off")
    package static let payCommitmentsOffline = Endpoint.post("/v1/events/{event}/commitment-payments")
    package static let payCommitments = Endpoint.post("/v1/reservations/{reservation}/commitments/payment")
}

extension ProblemKind {
    package static let commitmentsChanged = ProblemKind(
        "commitments-changed",
        409,
        "The open commitments have changed."
    )
}

extension Platform {
    package var commitments: Commitments { registry[Commitments.self] }
}
