import APIGiving
package import APIRequestHandling
package import APISiteServices
import APISpreadsheets
package import DomainCommitments
import KVStore

/// The routes of a paddle raise, for clerks, organizers and guests.
struct CommitmentRoutes: SimpleRouteGroup {
    static let title = "Commitments"
    static let about = """
        A commitment is an amount that a guest promises by raising a paddle. It belongs to the promiser: the person who \
        held the paddle then, or the buyer for a party's paddle. A promiser has at most one per amount. It is in no \
        ledger, receipt or statement until gifts pay it. Any member of the organization can be a clerk.
        """
    static let problems = [tooMany, attached, ProblemKind.commitmentsChanged]

    private static let tooMany = ProblemKind("too-many-commitments", 409, "The party has too many commitments.")
    private static let attached = ProblemKind("already-attached", 409, "The gift already pays a commitment.")

    let platform: Platform
    private var commitments: Commitments { platform.commitments }

    var routes: [Route] { ofClerks + ofOrganizers + ofPromisers + ofGuests(.reservation) + ofGuests(.promiser) }

    private var ofClerks: [Route] {
        [
            Route(
                .enterCommitment,
                "Records that a paddle was raised at a level. For staff of the event.",
                details: """
                    Returns 200 and the existing commitment if the paddle's holder already has one of this amount. If \
                    that one was undone, it is reopened. A promiser has at most 50 commitments, and keeps them when \
                    their ticket moves on.
                    """,
                for: .users(foreign: 404),
                key: .optional,
                body: CommitmentSchemas.Entry.read,
                reply: .recorded(CommitmentSchemas.commitment, statuses: [200, 201]),
                problems: [.eventClosed, Self.tooMany]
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
                details: "Clerks get those of the last 24 hours, without their payments.",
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
                // A clerk can undo an entry only for a day. Nobody can once anything is paid or written off.
                try await commitments.undo(
                    call.id("commitment"),
                    at: call.id("event"),
                    by: call.user(),
                    once: call.key,
                    answer: CommitmentSchemas.changed
                )
            },
            Route(
                .get("/v1/events/{event}/raise-levels"),
                "Returns the levels that clerks choose from. For staff of the event.",
                for: .users(foreign: 404),
                reply: .value(CommitmentSchemas.levels)
            ) { call in
                try await commitments.levels(of: call.id("event"), for: call.user())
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
                "Gives up what is due of a commitment. For organizers of the event.",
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
                .post("/v1/events/{event}/commitments/{commitment}/reopen"),
                "Undoes a write-off, so that the rest is due again. Idempotent. For organizers of the event.",
                details: "A refunded amount stays written off.",
                for: .users(foreign: 404),
                reply: .nothing,
                problems: [.illegalTransition]
            ) { call in
                try await commitments.reopen(call.id("commitment"), at: call.id("event"), by: call.user())
            },
            Route(
                .payCommitmentsOffline,
                "Records an offline gift that pays commitments of one promiser. For organizers of the event.",
                details: """
                    It is a gift even if a card has paid meanwhile. If it bounces, it no longer pays them. The gift is \
                    applied to `commitmentIds`, or else to the open commitments, oldest first.
                    """,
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
                "Mails the link to pay now, to all who have had none for their balance. Idempotent. For organizers of the event.",
                details:
                    "Otherwise it is sent an hour after a promiser's last entry. Two reminders follow, a week apart.",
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
                try await DonorExport(commitments: commitments.export(of: call.id("event"), for: call.user()))
            },
        ]
    }

    /// The routes with which organizers set the levels and manage promisers. The guests' own routes are in `ofGuests`.
    private var ofPromisers: [Route] {
        let path = "/v1/events/{event}/promisers"
        return [
            Route(
                .put("/v1/events/{event}/raise-levels"),
                "Sets the levels that clerks choose from. For organizers of the event.",
                for: .users(foreign: 404),
                body: CommitmentSchemas.readLevels,
                reply: .nothing
            ) { call in
                try await commitments.setLevels(call.body, of: call.id("event"), by: call.user())
            },
            Route(
                .get(path),
                "Returns all who have promised something, with their balances and gifts. For organizers of the event.",
                details: """
                    For totals, add up `paid`, `due` and `writtenOff` in the balances, and not the commitments' \
                    amounts by status. A commitment is `paid` once gifts have covered or settled it, even if it was \
                    undone or written off while the money was on its way.
                    """,
                for: .users(foreign: 404),
                reply: .value(CommitmentSchemas.promisers)
            ) { call in
                try await commitments.statements(of: call.id("event"), for: call.user())
            },
            Route(
                .put(path + "/{promiser}/address"),
                "Sets the address for a promiser's links and receipts. For organizers of the event.",
                details: "A buyer with an account keeps its address.",
                for: .users(foreign: 404),
                body: CommitmentSchemas.address,
                reply: .nothing
            ) { call in
                try await commitments.setAddress(
                    call.body,
                    of: call.id("promiser"),
                    at: call.id("event"),
                    by: call.user()
                )
            },
            Route(
                .get(path + "/{promiser}/likely-gifts"),
                "Suggests up to five gifts with the promiser's email, name or amount. For organizers of the event.",
                for: .users(foreign: 404),
                reply: .value(CommitmentSchemas.likelyGifts)
            ) { call in
                try await commitments.likelyGifts(of: call.id("promiser"), at: call.id("event"), for: call.user())
            },
            Route(
                .post(path + "/{promiser}/attached-gifts"),
                "Applies an existing gift to a promiser's commitments. Idempotent. For organizers of the event.",
                details: """
                    An anonymous gift cannot be attached. The gift's covered fee and earlier refunds do not count. \
                    Detaching or removing the gift acts like a bounce.
                    """,
                for: .users(foreign: 404),
                body: CommitmentSchemas.Attachment.read,
                reply: .value(CommitmentSchemas.promiser),
                problems: [Self.attached]
            ) { call in
                let id: PromiserID = try call.id("promiser")
                let event: EventID = try call.id("event")
                try await commitments.attach(
                    call.body.gift.rawValue,
                    to: call.body.commitments,
                    of: id,
                    at: event,
                    by: call.user()
                )
                return try await commitments.statement(of: id, at: event, for: call.user())
            },
            Route(
                .delete(path + "/{promiser}/attached-gifts/{gift}"),
                "Detaches a gift, by its id in the promiser's `gifts`. Idempotent. For organizers of the event.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                let gift = try call.id("gift", as: OfflineGiftID.self).rawValue
                try await commitments.detach(gift, from: call.id("promiser"), at: call.id("event"), by: call.user())
            },
        ]
    }

    private func ofGuests(_ kind: GuestObject.Kind) -> [Route] {
        let path = "/v1/\(kind.name)s/{\(kind.name)}/commitments"
        let whom = kind == .reservation ? "For the buyer." : "For that guest, who may also give their ticket's id."
        return [
            Route(
                .get(path),
                "Returns a guest's paddle and commitments. \(whom)",
                for: .users(foreign: 404),
                guests: .object(kind),
                reply: .value(CommitmentSchemas.own)
            ) { call in
                try await commitments.own(call.id(kind.name, as: PromiserID.self), for: call.user())
            },
            Route(
                .put(path + "/consent"),
                "Sets whether the screen may name the guest. \(whom)",
                for: .users(foreign: 404),
                guests: .object(kind),
                body: CommitmentSchemas.consent,
                reply: .nothing
            ) { call in
                try await commitments.setShowsName(
                    call.body,
                    of: call.id(kind.name, as: PromiserID.self),
                    by: call.user()
                )
            },
            Route(
                .payCommitments(of: kind),
                "Pays what is due, or a part of it, with one card donation. \(whom)",
                for: .users(foreign: 404),
                guests: .object(kind),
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
                    part: call.body.part,
                    of: call.id(kind.name, as: PromiserID.self),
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

extension CommitmentsCapability: StoredResponseProvider {
    package static let storedResponseRules = [
        // Clerks can list recent commitments, but do not see how they were settled.
        StoredResponseRule(CommitmentSchemas.commitment.schema) { commitment in
            let clerkStatuses: [String?] = [Commitment.Status.open.name, Commitment.Status.undone.name]
            guard clerkStatuses.contains(commitment.text(of: "status")), commitment.value(of: "gifts") == .array([]),
                let enteredAt = commitment.text(of: "createdAt").flatMap({ Instant(rfc3339: $0) })
            else { return .path(promisersPath) }
            return .usualUntil(enteredAt.advanced(by: Commitments.clerksView))
        },
        StoredResponseRule(CommitmentSchemas.commitment.schema) { _ in .path(promisersPath) },
    ]

    /// Only organizers can read this route.
    private static let promisersPath = "/v1/events/{event}/promisers"
}

extension CommitmentsCapability: RouteProvider {
    package static let routeGroups: [any RouteGroup.Type] = [CommitmentRoutes.self]
}

extension Endpoint {
    package static let enterCommitment = Endpoint.post("/v1/events/{event}/commitments")
    package static let undoCommitment = Endpoint.post("/v1/events/{event}/commitments/{commitment}/undo")
    package static let writeOffCommitment = Endpoint.post("/v1/events/{event}/commitments/{commitment}/write-off")
    package static let payCommitmentsOffline = Endpoint.post("/v1/events/{event}/commitment-payments")

    static func payCommitments(of kind: GuestObject.Kind) -> Endpoint {
        .post("/v1/\(kind.name)s/{\(kind.name)}/commitments/payment")
    }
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
