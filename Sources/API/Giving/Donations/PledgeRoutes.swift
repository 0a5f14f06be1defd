package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import KVStore

/// Sponsors' matching pledges, and an event's list of supporters, which names only donors who chose to be named.
struct PledgeRoutes: SimpleRouteGroup {
    static let title = "Matching pledges"
    static let about = """
        A sponsor's pledge doubles donations up to a limit. It moves no money: the sponsor pays it by a donation with \
        its `pledgeId`. A donation is matched shortly after it has settled. Refunds and lost disputes give its share \
        back to the pledge.
        """
    static let problems = [ProblemKind.tooManyPledges]

    let platform: Platform
    private var pledges: MatchingPledges { platform.pledges }
    private var events: Events { platform.events }
    private var causes: Causes { platform.causes }

    var routes: [Route] {
        [
            Route(
                .addPledge,
                "Adds a matching pledge. For the event's organizers.",
                details: "It matches donations made from now on. Several pledges are used oldest first.",
                for: .users(foreign: 403),
                key: .optional,
                body: PledgeSchemas.Draft.read,
                reply: .recorded(PledgeSchemas.pledge, statuses: [201]),
                problems: [.eventClosed, .tooManyPledges]
            ) { call in
                let event: EventID = try call.id("event")
                return try await pledges.add(
                    sponsor: call.body.sponsor,
                    limit: call.body.limit,
                    to: event,
                    by: call.user(),
                    once: call.key
                ) { PledgeSchemas.answer($0, of: event) }
            },
            Route(
                .get("/v1/events/{event}/pledges"),
                "Lists all matching pledges of an event, oldest first.",
                for: .optional,
                reply: .value(PledgeSchemas.pledges)
            ) { call in
                let event: EventID = try call.id("event")
                try await events.event(event, visibleTo: try? call.actor())
                return try await pledges.pledges(of: event)
            },
            Route(
                .get("/v1/events/{event}/pledges/{pledge}"),
                "Returns a matching pledge.",
                for: .optional,
                reply: .value(PledgeSchemas.pledge)
            ) { call in
                let event: EventID = try call.id("event")
                let id: PledgeID = try call.id("pledge")
                try await events.event(event, visibleTo: try? call.actor())
                guard let found = try await pledges.pledges(of: event).first(where: { $0.id == id }) else {
                    throw DomainError.notFound
                }
                return found
            },
            Route(
                .delete("/v1/events/{event}/pledges/{pledge}"),
                "Ends a matching pledge. For the event's organizers.",
                details:
                    "Idempotent. Later donations are not matched; the pledge stays listed with what it has matched.",
                for: .users(foreign: 403),
                reply: .nothing
            ) { call in
                try await pledges.end(call.id("pledge"), of: call.id("event"), by: call.user())
            },
            Route(
                .put("/v1/events/{event}/pledges/{pledge}/marked-paid"),
                "Sets what the sponsor has paid in another way, such as by cheque. For the event's organizers.",
                details: "It records no gift. Donations with its `pledgeId` are counted automatically.",
                for: .users(foreign: 403),
                body: PledgeSchemas.readMarkedPaid,
                reply: .value(PledgeSchemas.pledge)
            ) { call in
                try await pledges.markPaid(call.body, on: call.id("pledge"), of: call.id("event"), by: call.user())
            },
            Route(
                .get("/v1/events/{event}/supporters"),
                "Lists an event's donations with the donors' options, newest first.",
                for: .users(foreign: 200),
                reply: .page(PledgeSchemas.supporter)
            ) { call in
                let event: EventID = try call.id("event")
                try await events.event(event, visibleTo: call.actor())
                let (viewer, page) = try await causes.history(of: event, for: call.user(), call.page)
                let donations = try await causes.donations(of: page.items)
                let names = try await causes.services.database.snapshot().publicNames(
                    of: page.items.compactMap { donations[$0.transfer] }
                )
                return page.map { posting in
                    let options = viewer == .organizer ? donations[posting.transfer]?.options : nil
                    return PledgeSchemas.Supporter(posting: posting, name: names[posting.transfer], options: options)
                }
            },
        ]
    }
}

package enum PledgeSchemas {
    struct Draft: Sendable {
        let sponsor: String
        let limit: Int64

        @Sendable static func read(_ body: inout Body) -> Self {
            Self(
                sponsor: body.required("sponsor", .text(1...GiftOptions.nameLimit), "The sponsor's public name."),
                limit: body.required("limit", .amount, "The most that the sponsor gives, in the event's currency.")
            )
        }
    }

    @Sendable static func readMarkedPaid(_ body: inout Body) -> Int64 {
        body.required("amount", IntegerRule(range: 0...Money.greatestAmount, unit: ""), "Minor units, up to the limit.")
    }

    static let pledge = ResponseSchema<MatchingPledge>(
        "MatchingPledge",
        [
            .id("id") { $0.id },
            .text("sponsor") { $0.sponsor },
            .integer("limit") { $0.limit.amount },
            .integer("matched", "The part of the limit that donations have used.") { $0.matched },
            .currency("currency") { $0.limit.currency },
            .time("createdAt") { $0.made },
            .time("endedAt", .orAbsent) { $0.ended },
            .integer("paid", "What the sponsor has paid, including `markedPaid`.") { $0.paid },
            .integer("markedPaid") { $0.markedPaid },
            .integer("due", "Matched and not yet paid.") { $0.due },
        ]
    )

    static let pledges = ResponseSchema<[MatchingPledge]>(
        "MatchingPledges",
        [.member("items", .list(of: pledge)) { $0 }]
    )

    package static func answer(_ made: MatchingPledge, of event: EventID) -> RecordedResponse {
        pledge.recorded(made, status: 201, location: "/v1/events/\(event)/pledges/\(made.id)")
    }

    struct Supporter: Sendable {
        let posting: Posting
        let name: String?
        let options: GiftOptions?
    }

    static let supporter = ResponseSchema<Supporter>(
        "Supporter",
        [
            .id("id", "The transaction.") { $0.posting.transfer },
            .integer("amount") { $0.posting.entry.money.amount },
            .currency("currency") { $0.posting.entry.money.currency },
            .time("createdAt") { $0.posting.at.instant },
            .text("name", .orAbsent, "Present if the donor chose to show it.") { $0.name },
            .member("options", DonationSchemas.options, .orAbsent, "Visible to the event's organizers only.") {
                $0.options
            },
        ]
    )
}

extension Endpoint {
    package static let addPledge = Endpoint.post("/v1/events/{event}/pledges")
}

extension ProblemKind {
    package static let tooManyPledges = ProblemKind("too-many-pledges", 409, "The event has too many matching pledges.")
}

extension Platform {
    package var pledges: MatchingPledges { registry[MatchingPledges.self] }

    /// The card fee that donors are offered to cover, by the current settings.
    package var cardFee: CardFee { donations.cardFee }
}
