package import APIRequestHandling
import APISiteServices
import HTTPTypes

/// Recurring gifts. Donors can access only their own.
struct RecurringGiftRoutes: SimpleRouteGroup {
    static let title = "Recurring gifts"
    static let about = """
        A recurring gift donates from the donor's wallet or card immediately, and then every week, month or year. A \
        failed payment is retried after 1, 3 and 7 days, unless the next one is due by then. Four failures in a row \
        pause the recurring gift, and so do a dispute and a card that must not be charged again. The share of an event \
        that is closed, hidden or over is skipped. Each installment is a donation with a `recurringGiftId`. Dates \
        follow the time zone of the first event's organization.
        """
    static let problems = [ProblemKind.newCardNeeded, .disputeOpen, .nothingDue, .sharedPayment]

    private static let path = "/v1/recurring-gifts"

    let platform: Platform
    private var gifts: RecurringGifts { platform.recurringGifts }
    private var donations: Donations { platform.donations }

    var routes: [Route] { ofAll + ofOne }

    private func own<Body>(_ call: Call<Body>) throws -> OwnRecurringGifts {
        platform.ownRecurringGifts(of: try call.user(), openTo: call.context.caller?.guest)
    }

    private var ofAll: [Route] {
        [
            Route(
                .post(Self.path),
                "Creates a recurring gift and makes the first donation.",
                details: """
                    If the first donation is declined, the recurring gift never starts. Returns 202 while the payment \
                    is pending; poll Location for the outcome. The gateway stores the card until the gift is ended.

                    Later donations skip the dates on which the donor is blocked. If the cluster was down on several \
                    dates, only the latest is charged. If the gateway refuses the key or the account, or is not \
                    reached for 30 minutes, the donation is retried daily until the next date; that is not counted as \
                    a failure, and the donor is not notified. While a donation is `processing`, the next one does not \
                    start. A month that is too short uses its last day.
                    """,
                for: .users,
                guests: .visit,
                key: .required,
                bodyBytesLimit: DonationRoutes.bodyBytesLimit,
                body: RecurringGiftSchemas.Draft.read,
                reply: .recorded(RecurringGiftSchemas.gift, statuses: [201, 202]),
                problems: [
                    .insufficientFunds, .eventClosed, .balanceLimit, .paymentDeclined, .tooManyUnsettled,
                ] + ProblemKind.cardProblems
            ) { call in
                var draft = try call.body.draft(for: call.user(), fee: donations.cardFee)
                draft.gift.guest = call.context.guestMark
                return try await gifts.make(draft, once: call.requiredKey, answer: RecurringGiftSchemas.answer)
            },
            Route(
                .get("/v1/users/me/recurring-gifts"),
                "Lists the caller's recurring gifts, newest first.",
                details: "Omits gifts that have ended or never started.",
                for: .users,
                guests: .address,
                reply: .page(RecurringGiftSchemas.gift.stored)
            ) { call in
                let page = try await gifts.list(of: call.user(), call.page)
                return try await platform.guests.keeping(page, openTo: call.user())
            },
        ]
    }

    private var ofOne: [Route] {
        let path = Self.path + "/{gift}"
        return [
            Route(
                .get(path),
                "Returns a recurring gift. For its donor.",
                for: .users(foreign: 404),
                guests: .object(.recurringGift),
                reply: .stored(RecurringGiftSchemas.gift.stored)
            ) { call in
                try await own(call).gift(call.id("gift"))
            },
            Route(
                .patch(path),
                "Pauses or resumes a recurring gift, or changes its amount or next date.",
                details: """
                    A donation in progress is not stopped. Resuming fails with `new-card-needed` if the bank has \
                    advised against another attempt or wants the donor to authenticate, and with `dispute-open` until \
                    the bank has decided a dispute. If the donor covers the fee, a new amount includes it.
                    """,
                for: .users(foreign: 404),
                guests: .object(.recurringGift),
                hasVersion: true,
                body: RecurringGiftSchemas.change,
                reply: .stored(RecurringGiftSchemas.gift.stored),
                problems: [
                    .illegalTransition, .eventClosed, .newCardNeeded, .disputeOpen, .sharedPayment, .upgradeNotFinished,
                ]
            ) { call in
                try await own(call).change(call.id("gift"), call.body, seen: call.version)
            },
            Route(
                .changeCard,
                "Opens a page on which the donor enters a new card.",
                details: """
                    Send the donor to `nextAction`, then poll `Location` until `cardChange` is no longer `processing`. \
                    Nothing is charged. The card replaces the old one or the wallet. It resumes a gift that \
                    is paused because its payments failed, from its next date.
                    """,
                for: .users(foreign: 404),
                guests: .object(.recurringGift),
                key: .optional,
                body: RecurringGiftSchemas.returnURL,
                reply: .recorded(RecurringGiftSchemas.gift, statuses: [202]),
                problems: [.illegalTransition, .sharedPayment] + ProblemKind.cardProblems
            ) { call in
                try await own(call).changeCard(
                    call.id("gift"),
                    returnURL: call.body,
                    once: call.key,
                    answer: RecurringGiftSchemas.cardChangeBegun
                )
            },
            Route(
                .repairRecurringGift,
                "Opens a page on which the donor pays the date whose card payment has failed.",
                details: """
                    Send the donor to `nextAction`, then poll the donation `donationId`. Its success saves the card \
                    and resumes the gift. Of several unpaid dates, only the latest is charged.
                    """,
                for: .users(foreign: 404),
                guests: .object(.recurringGift),
                key: .required,
                body: RecurringGiftSchemas.returnURL,
                reply: .recorded(RecurringGiftSchemas.gift, statuses: [201, 202]),
                problems: [
                    .nothingDue, .paymentInProgress, .disputeOpen, .eventClosed, .balanceLimit, .paymentDeclined,
                    .tooManyUnsettled, .upgradeNotFinished, .sharedPayment,
                ] + ProblemKind.cardProblems
            ) { call in
                try await own(call).repair(
                    call.id("gift"),
                    returnURL: call.body,
                    once: call.requiredKey,
                    answer: RecurringGiftSchemas.answer
                )
            },
            Route(
                .delete(path),
                "Ends a recurring gift.",
                details: """
                    Idempotent. A donation that still waits at the checkout is cancelled. Any other donation in \
                    progress is not stopped. The payment gateway deletes the card.
                    """,
                for: .users(foreign: 404),
                guests: .object(.recurringGift),
                reply: .nothing
            ) { call in
                try await own(call).end(call.id("gift"))
            },
        ]
    }
}

extension Endpoint {
    package static let changeCard = Endpoint.post("/v1/recurring-gifts/{gift}/card")
    static let repairRecurringGift = Endpoint.post("/v1/recurring-gifts/{gift}/payment")
}

extension ProblemKind {
    package static let newCardNeeded = ProblemKind("new-card-needed", 409, "The card must not be charged again.")
    package static let disputeOpen = ProblemKind("dispute-open", 409, "A donation of the gift is disputed.")
    static let nothingDue = ProblemKind("nothing-due", 409, "No card payment of the gift has failed.")
    static let sharedPayment = ProblemKind(
        "shared-payment",
        409,
        "The card and dates also apply to a share that you cannot change."
    )
}
