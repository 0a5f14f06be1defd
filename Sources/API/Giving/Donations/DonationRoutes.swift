package import APIRequestHandling
import APISiteServices
import HTTPTypes
import KVStore

/// Donations, their transactions and their histories.
package struct DonationRoutes: PlatformRouteGroup {
    package static let path = "/v1/donations"
    package static let bodyBytesLimit = 64 << 10
    static let title = "Donations"
    static let about = """
        A donation moves money from the donor's wallet or card to up to \(Gift.allocationsLimit) events atomically. \
        Each event's share is a transaction.
        """
    static let problems: [ProblemKind] = []

    private let donations: Donations
    private let causes: Causes
    private let events: Events
    private let guests: GuestVisits
    private let totals: TotalsBatcher

    init(_ services: APIServices, _ platform: Platform) {
        donations = platform.donations
        events = platform.events
        guests = platform.guests
        let causes = platform.causes
        self.causes = causes
        totals = TotalsBatcher { events in try await causes.totals(of: events) }
    }

    var routes: [Route] { ofDonors + ofEvents }

    private var ofDonors: [Route] {
        [
            Route(
                .donate,
                "Donates to one or more events.",
                details: """
                    Returns 202 while a card payment is pending. The donation then settles automatically. A donation \
                    with `taxReceipt` saves its address in the donor's record. With `taxReceipt.company`, the gift is \
                    listed under the person who paid, whose record keeps its own address, and no Gift Aid declaration \
                    covers it.

                    `giftAid` needs a `taxReceipt` without `company`, and a gift in GBP to that event. The donor's \
                    name and street must be in Latin letters, and a UK address needs its full postcode. The event's \
                    organization gets the declaration shortly after the payment. For a guest who has only typed their \
                    address, or whose address the charity has corrected, `all` counts as `gift`.

                    `coverFee` adds the estimated fee to the allocations, in proportion. With a `pledgeId`, what \
                    exceeds the amount due pays the pledge in advance, up to its limit, unless it has ended.
                    """,
                for: .users,
                guests: .visit,
                key: .required,
                bodyBytesLimit: DonationRoutes.bodyBytesLimit,
                body: GiftRequest.read,
                reply: .recorded(DonationSchemas.donation, statuses: [201, 202]),
                problems: [.insufficientFunds, .eventClosed, .balanceLimit, .paymentDeclined, .tooManyUnsettled]
                    + ProblemKind.cardProblems
            ) { call in
                var gift = call.body.gift(from: try call.user(), fee: donations.cardFee)
                gift.guest = call.context.guestMark
                switch call.body.source {
                case .wallet:
                    return try await donations.give(gift, once: call.requiredKey, answer: DonationSchemas.answer)
                case .card(let source):
                    return try await donations.give(
                        gift,
                        by: source,
                        once: call.requiredKey,
                        answer: DonationSchemas.answer
                    )
                }
            },
            Route(
                .get("/v1/donations/{donation}"),
                "Returns a donation. For its donor.",
                for: .users(foreign: 404),
                guests: .object(.donation),
                reply: .value(DonationSchemas.donation)
            ) { call in
                let user = try call.user()
                // An admin may also read a donation, unless it is anonymous.
                let isPrivileged = call.context.isAdmin
                let found = try await donations.donation(call.id("donation"), for: user, isPrivileged: isPrivileged)
                let open = try await guests.part(of: found, openTo: call.context.caller?.guest)
                return RecordResponse(open.record, at: open.version)
            },
            Route(
                .get("/v1/transactions/{transaction}"),
                "Returns a transaction. For its parties: the donor and the event's organizers.",
                for: .users(foreign: 404),
                guests: .object(.transaction),
                reply: .value(DonationSchemas.transaction)
            ) { call in
                let user = try call.user()
                // An admin may also read a transaction, but does not learn who gave anonymously.
                let isPrivileged = call.context.isAdmin
                let (found, isGiver) = try await causes.transaction(
                    call.id("transaction"),
                    for: user,
                    isPrivileged: isPrivileged
                )
                return DonationSchemas.Seen(transfer: found.record, at: found.version, isGiver: isGiver)
            },
            Route(
                .get("/v1/users/me/donations"),
                "Lists the caller's donations, newest first.",
                for: .users,
                guests: .address,
                acceptsTimestamp: true,
                reply: .page(DonationSchemas.donation.found())
            ) { call in
                let page = try await donations.history(of: call.user(), call.page, at: call.at)
                return try await guests.keeping(page, openTo: call.user())
            },
        ]
    }

    private var ofEvents: [Route] {
        [
            Route(
                .get("/v1/events/{event}/donations"),
                "Lists an event's donations, newest first.",
                for: .users(foreign: 200),
                acceptsTimestamp: true,
                reply: .page(DonationSchemas.received)
            ) { call in
                let event: EventID = try call.id("event")
                try await events.event(event, visibleTo: call.actor())
                // Any user gets the list. Only organizers see the messages, and the donors who are not anonymous.
                let (viewer, found) = try await causes.history(of: event, for: call.user(), call.page, at: call.at)
                return found.map { DonationSchemas.Received(posting: $0, event: event, viewer: viewer) }
            },
            Route(
                .get("/v1/events/{event}/totals"),
                "Returns an event's donation totals.",
                for: .optional,
                acceptsTimestamp: true,
                reply: .value(DonationSchemas.totals)
            ) { call in
                let event: EventID = try call.id("event")
                let found = try await call.at == nil ? totals.totals(of: event) : causes.totals(of: event, at: call.at)
                // Past totals do not say whether the event is hidden now.
                if found.isHidden || call.at != nil { try await events.event(event, visibleTo: try? call.actor()) }
                return found
            },
        ]
    }
}

extension Endpoint {
    package static let donate = Endpoint.post(DonationRoutes.path)
}
