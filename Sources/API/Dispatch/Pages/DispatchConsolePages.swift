import APIPageFramework
import APIRequestHandling
import APISiteServices
import DomainDispatch
import KVStore

/// The console's pages for the promo codes of orders, and for posts from social networks.
struct DispatchConsolePages: DispatchPageGroup {
    private static let path = "/console/dispatch"
    private static let postsPath = path + "/posts"

    let platform: Platform

    private var codes: DispatchPromoCodes { platform.dispatchPromoCodes }

    var routes: [PageRoute] {
        [
            PageRoute(
                Self.path,
                for: .admins,
                performing: [.createDispatchPromo, .endDispatchPromo],
                show: showCodes,
                send: createCode
            ),
            PageRoute(
                Self.postsPath,
                for: .admins,
                keeping: ["status"],
                performing: [.put("/v1/social/posts/{post}")],
                show: showPosts,
                send: assign
            ),
        ]
    }

    // MARK: Promo codes

    private struct Codes: Sendable {
        struct Row: Sendable {
            let code: String
            let terms: String
            let seller: String
            let budget: String
            let starts: Moment?
            let ends: Moment?
            let state: String
            let tone: String
            let canEnd: Bool
        }

        let rows: [Row]
        let more: String?
        let fields: [LabelledField]
    }

    @Sendable private func showCodes(_ call: PageCall) async throws -> PageReply {
        let page = try await codes.list(for: call.actor(), call.page(limit: 50))
        var form = call.form
        form.suggest("USD", for: "currency")
        let snapshot = try await database.snapshot()
        form.suggest(try await snapshot.siteCharity()?.description, for: "organizationId")
        let fields = [
            LabelledField("code", "Code", in: form),
            LabelledField(
                "organizationId",
                "Organization",
                hint: "Its id, as Services shows it. Only its services take the code",
                mode: "numeric",
                in: form
            ),
            LabelledField("currency", "Currency", in: form),
            LabelledField("discount", "Discount", hint: "A percentage such as 10 %, or an amount such as 5", in: form),
            LabelledField(
                "maxDiscount",
                "Maximum per order",
                hint: "Required for a percentage",
                mode: "decimal",
                in: form
            ),
            LabelledField("budget", "Budget", hint: "Across all orders", mode: "decimal", in: form),
        ]
        let sellers = page.items.compactMap(\.organization)
        let names = Dictionary(zip(sellers, try await snapshot.displayNames(of: sellers))) { first, _ in first }
        let rows = page.items.map { promo in
            row(promo, seller: promo.organization.map { (names[$0] ?? nil) ?? "Organization \($0)" })
        }
        let view = Codes(rows: rows, more: call.next(page), fields: fields)
        return .page("console-dispatch", view, title: "Promo codes for orders", form: form)
    }

    private func row(_ promo: DispatchPromo, seller: String?) -> Codes.Row {
        let text = { MoneyText.short(Money($0, promo.currency)) }
        let (state, tone) =
            if let end = promo.endsAt, end <= now { ("Ended", "") } else if let start = promo.startsAt, start > now {
                ("Not yet", "wait")
            } else if promo.remaining < promo.terms.maxDiscount { ("Used up", "warn") } else { ("Valid", "good") }
        let off =
            promo.terms.percentOff.map { DispatchText.percent(basisPoints: Int($0) * 100) }
            ?? text(promo.terms.amountOff ?? 0)
        return Codes.Row(
            code: promo.terms.code,
            terms: "\(off) off, at most \(text(promo.terms.maxDiscount)) per order",
            seller: seller ?? "the site’s charity and approved organizers",
            budget: "\(text(promo.used)) used and \(text(promo.reserved)) reserved of \(text(promo.budget))",
            starts: promo.startsAt.map { Moment($0, now: now) },
            ends: promo.endsAt.map { Moment($0, now: now) },
            state: state,
            tone: tone,
            canEnd: promo.endsAt.map { $0 > now } ?? true
        )
    }

    private static func draft(_ form: inout Form) -> DispatchPromoDraft {
        let code = form.required("code", "Code", .text(DispatchPromoDraft.codeCharacters))
        let organization = form.required("organizationId", "Organization", IdentifierRule<OrganizationID>())
        let currency = form.currency("currency")
        let reduction: PromoTerms.Reduction =
            form.text("discount")?.contains("%") == true
            ? .percent(Int64(form.decimal("discount", "Discount", 1...100, digits: 0, unit: "%") ?? 1))
            : .amount(form.requiredAmount("discount", "Discount", in: currency))
        if case .percent = reduction, form.text("maxDiscount") == nil {
            form.refuse(
                "maxDiscount",
                "Maximum per order",
                "Please fill this in. Each request reserves this much of the budget."
            )
        }
        let limit = form.amount("maxDiscount", "Maximum per order", in: currency)
        let budget = form.requiredAmount("budget", "Budget", in: currency)
        let zone = form.timeZone("timeZone")
        let starts = form.time("startsAt", "Valid from", in: zone)
        let ends = form.time("endsAt", "Valid until", in: zone)
        if let starts, let ends, ends <= starts {
            form.refuse("endsAt", "Valid until", "Please choose a time after the start.")
        }
        if form.faults.isEmpty, budget < limit ?? PromoTerms(code: code, reduction, maxDiscount: 0).amountOff ?? 0 {
            form.refuse("budget", "Budget", "Please enter at least the discount of one order.")
        }
        return DispatchPromoDraft(
            code: code,
            organization: organization,
            currency: currency,
            reduction,
            maxDiscount: limit,
            budget: budget,
            startsAt: starts,
            endsAt: ends
        )
    }

    @Sendable private func createCode(_ call: PageCall) async throws -> PageReply {
        if let code = call.form.text("end") {
            _ = try await codes.end(code, by: call.actor(), once: nil, answer: BillSchemas.ended)
            return .redirect(Self.path)
        }
        let actor = try call.actor()
        let draft = try call.read(Self.draft)
        do {
            return try await call.submit(.createDispatchPromo) { key in
                try await codes.create(draft, by: actor, once: key, answer: BillSchemas.created)
            } then: { _ in
                Self.path
            }
        } catch let error as DomainError where error.code == "promo-code-taken" {
            throw call.form.rejecting("code", "Code", "This code already exists.", status: 409)
        } catch let error as DomainError where error.faults.first?.pointer == "/organizationId" {
            throw call.form.rejecting("organizationId", "Organization", "There is no organization with this id.")
        }
    }

    // MARK: Social posts

    private struct Posts: Sendable {
        struct Row: Sendable {
            let id: String
            let source: String
            let text: String
            let url: String?
            let at: Moment
            let order: String?
            let field: LabelledField
            /// The orders of the client whose username is in the field.
            let choices: [DispatchRow]
        }

        let filters: [MenuLink]
        let status: String
        let action: String
        let rows: [Row]
        let more: String?
    }

    private static func status(_ form: Form) -> SocialPost.Status {
        form.text("status") == "matched" ? .matched : .quarantined
    }

    /// Returns the latest orders of the user whom the submitted form names, if any.
    private func clientOrders(_ call: PageCall) async throws -> [DispatchRow] {
        guard let post = call.form.text("post"), let name = call.form.text("order" + post).flatMap({ Username($0) }),
            let user = try await database.snapshot().userID(named: name)
        else { return [] }
        // The list also has the orders that the user has served as a helper.
        let orders = try await platform.orders.recent(of: user, for: call.actor(), PageRequest(limit: 200))
        return orders.items.filter { $0.order.requester == user }.prefix(20).map { DispatchRow($0, now: now) }
    }

    @Sendable private func showPosts(_ call: PageCall) async throws -> PageReply {
        let status = Self.status(call.form)
        let page = try await platform.socialPosts.list(status, for: call.actor(), call.page(limit: 20))
        let choices = try await clientOrders(call)
        let rows = page.items.map { post in
            Posts.Row(
                id: "\(post.id)",
                source: "\(post.content.author ?? "Someone") on \(post.content.network)",
                text: post.content.text ?? "The text was erased.",
                url: post.content.url,
                at: Moment(post.receivedAt, now: now),
                order: post.order?.description,
                field: LabelledField("order\(post.id)", "Client’s username, or order number", in: call.form),
                choices: call.form.text("post") == "\(post.id)" ? choices : []
            )
        }
        let more = call.next(page, keeping: "\(Self.postsPath)?status=\(status.name)")
        let view = Posts(
            filters: [
                MenuLink(address: Self.postsPath, text: "Quarantined posts", isCurrent: status != .matched),
                MenuLink(
                    address: Self.postsPath + "?status=matched",
                    text: "Matched posts",
                    isCurrent: status == .matched
                ),
            ],
            status: status.name,
            action: call.rowAction,
            rows: rows,
            more: more
        )
        return .page("console-dispatch-posts", view, title: "Posts from social networks")
    }

    @Sendable private func assign(_ call: PageCall) async throws -> PageReply {
        let actor = try call.actor()
        let id = try call.read { $0.required("post", "Post", IdentifierRule<SocialPostID>()) }
        let unknown = call.form.rejecting("order\(id)", "Order", "There is no order with this client or number.")
        var order: OrderID?
        if call.form.text("step") != "detach" {
            if try await !clientOrders(call).isEmpty {
                throw call.form.rejecting("order\(id)", "Order", "Choose one of this client’s orders.")
            }
            // The number may be pasted with its tag, or as part of the order's URL.
            order = call.form.text("order\(id)")?.split { !$0.isNumber }.last.flatMap { OrderID(String($0)) }
            if order == nil { throw unknown }
        }
        do {
            try await call.repeating { _ = try await platform.socialPosts.assign(id, to: order, by: actor) }
        } catch let error as DomainError where error.kind == .invalid {
            throw unknown
        }
        return .redirect("\(Self.postsPath)?status=\(Self.status(call.form).name)")
    }
}
