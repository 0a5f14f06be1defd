import APIGiving
import APIRequestHandling
import APISiteServices

struct RecurringGiftListRoutes: SimpleRouteGroup {
    static let title = "An organization's recurring gifts"
    static let about = """
        The recurring gifts that an organization receives, for its managers and owners. They see and change only \
        their own causes' shares, and the donor is notified of each change. A gift is named by the id of any \
        transaction that it has made, so an anonymous one stays anonymous.
        """
    static let problems: [ProblemKind] = []

    private static let path = "/v1/organizations/{id}/recurring-gifts"
    private static let search = QueryParameter(
        "q",
        .bytes(0...800),
        "A transaction's id, the gateway's id of a payment, or words from a named donor's details."
    )
    private static let event = QueryParameter("eventId", .id(EventID.self), "Only gifts with a share for this event.")
    private static let status = QueryParameter(
        "status",
        .choice(RecurringGiftState.Status.self),
        "Only gifts with a share in this state."
    )
    private static let paidOn = QueryParameter("paidOn", .date, "Only gifts that were paid on this day.")

    let platform: Platform
    private var directory: DonorDirectory { platform.donorDirectory }

    var routes: [Route] {
        let path = Self.path + "/{transaction}"
        return [
            Route(
                .get(Self.path),
                "Lists the recurring gifts that have not ended, newest first.",
                for: .users(foreign: 404),
                query: [Self.search, Self.event, Self.status, Self.paidOn],
                reply: .page(Self.gift)
            ) { call in
                var filter = RecurringGiftFilter()
                filter.search = try call.parameter(Self.search) ?? ""
                filter.event = try call.parameter(Self.event)
                filter.status = try call.parameter(Self.status)
                filter.paidOn = try call.parameter(Self.paidOn)
                return try await directory.recurringGifts(of: call.id("id"), filter, call.page, for: call.user())
            }.allowingKeys(.readGifts),
            Route(
                .get(path),
                "Returns the recurring gift that made a transaction.",
                for: .users(foreign: 404),
                reply: .value(Self.gift)
            ) { call in try await gift(call) }.allowingKeys(.readGifts),
            Route(
                .patch(path),
                "Lowers or pauses the organization's shares, or resumes those that it has paused.",
                details: "Idempotent. A donation in progress is not stopped.",
                for: .users(foreign: 404),
                body: RecurringGiftSchemas.statusAndAmounts,
                reply: .value(Self.gift),
                problems: [.illegalTransition, .eventClosed, .upgradeNotFinished]
            ) { call in
                try await directory.changeRecurringGift(
                    call.id("transaction"),
                    call.body,
                    of: call.id("id"),
                    by: call.user()
                )
                return try await gift(call)
            },
            Route(
                .delete(path),
                "Stops the organization's shares for good.",
                details: "Idempotent. Other organizations' shares continue, or lapse if they are too small for a card.",
                for: .users(foreign: 404),
                reply: .nothing
            ) { call in
                try await directory.stopRecurringGift(call.id("transaction"), of: call.id("id"), by: call.user())
            },
        ]
    }

    private func gift<Input>(_ call: Call<Input>) async throws -> ListedRecurringGift {
        let found = try await directory.recurringGift(call.id("transaction"), of: call.id("id"), for: call.user())
        guard let found else { throw DomainError.notFound }
        return found
    }

    // MARK: Schemas

    private static let statuses = RecurringGiftState.Status.allCases.map(\.name)
    private static let reasons = ResponseSchema.choice(RecurringGiftState.Reason.allCases.map(\.name))

    private static let share = ResponseSchema<ReceivedRecurringGift.Share>(
        "ReceivedRecurringShare",
        [
            .id("eventId") { $0.event },
            .integer("amount") { $0.money.amount },
            .choice("status", statuses) { $0.state.status.name },
            .member("reason", reasons, .orAbsent) { $0.state.reason?.name },
        ]
    )

    private static let gift = ResponseSchema<ListedRecurringGift>("ReceivedRecurringGift", money + state)

    private static let money: [ResponseSchema<ListedRecurringGift>.Member] = [
        .id("transactionId", "Its latest transaction. Those before it name the gift too.") { $0.transaction },
        .integer("amount", "The total of the organization's shares.") { $0.gift.money.amount },
        .currency("currency") { $0.gift.money.currency },
        .choice("interval", GiftInterval.allCases.map(\.name)) { $0.gift.record.interval.name },
        .integer("yearlyAmount", "The income to expect in a year from the shares that are being charged.") {
            $0.gift.yearly.amount
        },
        .member("allocations", .list(of: share)) { $0.gift.shares },
    ]

    private static let state: [ResponseSchema<ListedRecurringGift>.Member] = [
        .choice("status", statuses, "`lapsed` if a share has stopped although nobody chose to stop it.") {
            $0.gift.state.status.name
        },
        .member("reason", reasons, .orAbsent, "Why it is not `active`.") { $0.gift.state.reason?.name },
        .time("nextAt", .orAbsent, "The time of the next attempt, if a share is being charged.") { $0.gift.next },
        .time("lastPaidAt") { $0.lastPaidAt },
        .time("createdAt") { $0.gift.record.made },
        .flag("anonymous") { $0.gift.record.gift.isAnonymous },
        .member("donor", DonorListRoutes.listedDonor, .orAbsent) { $0.donor },
    ]
}

extension RecurringGiftState.Status: NamedCase {}
