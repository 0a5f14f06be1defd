import APIPageFramework
import APIRequestHandling
import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// An event's promo codes.
struct PromoCodePages: OrganizerPageGroup {
    let lookup: OrganizerLookup

    var routes: [PageRoute] {
        [
            PageRoute(
                "/organize/{event}/codes",
                for: .users,
                performing: [.createPromoCode],
                show: showAll,
                send: make
            ),
            PageRoute(
                "/organize/{event}/codes/edit",
                for: .users,
                keeping: ["code"],
                performing: [.replacePromoCode],
                show: showOne,
                send: change
            ),
            PageRoute(sendingTo: "/organize/{event}/codes/end", performing: [.endPromoCode]) { try await end($0) },
        ]
    }

    // MARK: Listing and creating

    private struct Row: Sendable {
        let code: String
        let editor: String
        let discount: String
        let uses: String
        let hasEnded: Bool

        init(_ used: PromoCodes.Used, at now: Instant) {
            code = used.code.code
            editor = "/organize/\(used.code.event)/codes/edit?code=\(URLText.encoded(code))"
            discount =
                switch used.code.discount {
                case .percent(let percent): "\(percent) % off"
                case .amount(let amount): MoneyText.short(Money(amount, used.currency)) + " off"
                }
            let limit = used.code.ticketLimit.map { " of \($0)" } ?? ""
            let budget = used.code.budget.map { ", at most \(MoneyText.short(Money($0, used.currency))) off in total" }
            uses = "\(used.tickets)\(limit) used" + (budget ?? "")
            hasEnded = used.code.hasEnded(at: now)
        }
    }

    private struct All: Sendable {
        let currency: String
        let codes: [Row]
        let more: String?
    }

    @Sendable private func showAll(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let page = try await platform.tickets.promoCodes.list(of: event.id, for: call.user(), call.page(limit: 50))
        let view = All(
            currency: event.currency.code,
            codes: page.items.map { Row($0, at: platform.services.now) },
            more: call.next(page)
        )
        return .page("promo-codes", view, title: "Promo codes for " + event.details.name)
    }

    @Sendable private func make(_ call: PageCall) async throws -> PageReply {
        let event = try await lookup.event(call).record
        let fields = PromoCode.fields.without("amountOff", "endsAt")
        let code = try call.read { form in
            let code = fields.read(&form, over: .blank(for: event.id), at: event)
            if form.text("code")?.contains(where: \.isWhitespace) == true {
                form.refuse("code", "Code", "Please enter it without spaces.")
            }
            return code
        }
        let choice = fields.fingerprint(of: call.form, released: ["code", "percent", "limit", "budget"])
        let key = try call.key(for: .createPromoCode.with(event.id), choosing: choice)
        do {
            _ = try await call.runIdempotent {
                try await platform.tickets.promoCodes.make(code, by: call.user(), once: key) { used in
                    PromoCodeRoutes.code.recorded(used, location: "/v1/events/\(event.id)/promo-codes")
                }
            }
        } catch let error as DomainError where error.matches(ProblemKind.promoCodeTaken) {
            throw call.form.rejecting("code", "Code", "The event already has this code.", status: 409)
        }
        return .redirect("/organize/\(event.id)/codes")
    }

    // MARK: Changing and ending

    private struct Editor: Sendable {
        let row: Row
        let isPercent: Bool
        let currency: String
        let zone: String
    }

    private func find(_ call: PageCall) async throws -> (Event, PromoCodes.Used) {
        let event = try await lookup.event(call).record
        var form = call.form
        guard let text = form.optional("code", "Code", PromoCode.codeRule) else { throw Problem.notFound() }
        return (event, try await platform.tickets.promoCodes.code(text, of: event.id, for: call.user()))
    }

    private static func suggest(_ code: PromoCode, in form: inout Form, at event: Event) {
        form = PromoCode.fields.without("code").suggesting(code, in: form, at: event)
    }

    @Sendable private func showOne(_ call: PageCall) async throws -> PageReply {
        let (event, used) = try await find(call)
        let form = call.form.editing { Self.suggest(used.code, in: &$0, at: event) }
        let view = Editor(
            row: Row(used, at: platform.services.now),
            isPercent: used.code.percentOff != nil,
            currency: event.currency.code,
            zone: event.pageTimeZone ?? "UTC"
        )
        return .page("promo-code-editor", view, title: "Code \(used.code.code): \(event.details.name)", form: form)
    }

    /// Reads the edit form. The code's text, its kind of discount, and the terms that only the API can set stay as
    /// stored.
    private func read(_ form: inout Form, _ known: PromoCode, _ event: Event) -> PromoCode {
        let fields = PromoCode.fields.without("code", known.percentOff == nil ? "percentOff" : "amountOff")
        let code = fields.read(&form, over: known, at: event)
        if let starts = code.starts, let ends = code.ends, ends < starts {
            form.refuse("endsAt", "Valid until", "The code would end before it begins.")
        }
        return code
    }

    @Sendable private func change(_ call: PageCall) async throws -> PageReply {
        let stored: PageCall.StoredFields = { form in
            let (event, used) = try await find(call)
            Self.suggest(used.code, in: &form, at: event)
        }
        return try await call.savingChanges(to: stored, replace)
    }

    private func replace(_ call: PageCall) async throws -> PageReply {
        let (event, used) = try await find(call)
        let terms = try call.read { read(&$0, used.code, event) }
        let released = ["code", "percent", "amount", "limit", "budget", "endsAt"]
        let choice = PromoCode.fields.fingerprint(of: call.form, released: released)
        let key = try call.key(for: .replacePromoCode.with(event.id), choosing: choice)
        _ = try await call.runIdempotent {
            try await platform.tickets.promoCodes
                .replace(terms, by: call.user(), once: key, answer: PromoCodeRoutes.changed)
        }
        return .redirect("/organize/\(event.id)/codes")
    }

    private func end(_ call: PageCall) async throws -> PageReply {
        let (event, used) = try await find(call)
        let key = try call.key(for: .endPromoCode.with(event.id), choosing: .string(used.code.code))
        _ = try await call.runIdempotent {
            try await platform.tickets.promoCodes
                .end(used.code.code, of: event.id, by: call.user(), once: key, answer: PromoCodeRoutes.changed)
        }
        return .redirect("/organize/\(event.id)/codes")
    }
}
