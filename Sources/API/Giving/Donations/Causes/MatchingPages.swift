import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// An event's matching pledges, for its organizers.
struct MatchingPages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organize/{event}/matching",
                for: .users,
                performing: [
                    .addPledge, .delete("/v1/events/{event}/pledges/{pledge}"),
                    .put("/v1/events/{event}/pledges/{pledge}/marked-paid"),
                ],
                show: show,
                send: change
            )
        ]
    }

    private struct Row: Sendable {
        let id: String
        let sponsor: String
        let matched: String
        let limit: String
        let state: String
        let canEnd: Bool
        let paid: String?
        let due: String?
        /// The value of ``MatchingPledge/markedPaid`` at which nothing is due.
        let settlement: Int64
        /// Whether an organizer has marked money as paid in another way, such as by cheque.
        let isMarked: Bool
        /// The donation form, filled in for the sponsor; nil while there is nothing to pay.
        let payment: String?
    }

    private struct View: Sendable {
        let pledges: [Row]
        let sign: String
        let isOpen: Bool
    }

    @Sendable private func show(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let rows = try await platform.pledges.pledges(of: event.id).reversed().map { pledge in
            let matched = Money(pledge.matched, event.currency)
            let due = Money(pledge.due, event.currency)
            let form = "/causes/\(event.id)?amount=\(MoneyText.plain(due))&pledge=\(pledge.id)#give"
            return Row(
                id: "\(pledge.id)",
                sponsor: pledge.sponsor,
                matched: MoneyText.short(matched),
                limit: MoneyText.short(pledge.limit),
                state: pledge.ended != nil ? "Ended" : pledge.remaining == 0 ? "Used up" : "Matching",
                canEnd: pledge.ended == nil,
                paid: pledge.paid > 0 ? MoneyText.short(Money(pledge.paid, event.currency)) : nil,
                due: pledge.due > 0 ? MoneyText.short(due) : nil,
                settlement: pledge.markedPaid + pledge.due,
                isMarked: pledge.markedPaid > 0,
                payment: pledge.due > 0 && event.acceptsDonations ? call.site(or: platform.site) + form : nil
            )
        }
        let view = View(
            pledges: rows,
            sign: MoneyText.sign(event.currency),
            isOpen: event.status == .open
        )
        return .page("event-matching", view, title: "Matching for " + event.details.name)
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        do {
            if let id = call.form.text("end").flatMap({ PledgeID($0) }) {
                try await call.repeating { try await platform.pledges.end(id, of: event.id, by: call.user()) }
            } else if let id = call.form.text("mark").flatMap({ PledgeID($0) }),
                let amount = call.form.text("paid").flatMap({ Int64($0) })
            {
                try await call.repeating {
                    _ = try await platform.pledges.markPaid(amount, on: id, of: event.id, by: call.user())
                }
            } else {
                try await add(call, to: event)
            }
        } catch TransactionError.unknown {
            let lead = "Check again in a moment. It will not be saved twice."
            return ConfirmingView("We are saving the pledge", lead, call).reply
        }
        return .redirect("/organize/\(event.id)/matching")
    }

    private func add(_ call: PageCall, to event: Event) async throws {
        let (sponsor, limit) = try call.read { form -> (String, Int64) in
            let sponsor = form.required("sponsor", "Sponsor", .text(1...GiftOptions.nameLimit))
            if form.text("limit") == nil { form.refuse("limit", "Up to", "Please fill this in.") }
            return (sponsor, form.amount("limit", "Up to", in: event.currency) ?? 1)
        }
        let key = try call.key(for: .addPledge.with(event.id), choosing: .array([.string(sponsor), .integer(limit)]))
        _ = try await call.runIdempotent {
            try await platform.pledges.add(sponsor: sponsor, limit: limit, to: event.id, by: call.user(), once: key) {
                PledgeSchemas.answer($0, of: event.id)
            }
        }
    }
}
