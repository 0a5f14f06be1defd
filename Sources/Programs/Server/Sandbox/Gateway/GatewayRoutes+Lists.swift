import Hummingbird
import PaymentSandbox

/// Stripe's lists: newest first, with cursors in both directions.
extension GatewayRoutes {
    private struct Query {
        let form: StripeForm
        let limit: Int

        var startingAfter: String? { form["starting_after"] }
        var endingBefore: String? { form["ending_before"] }

        /// Returns whether an item with this value passes an optional filter.
        func admits(_ value: String?, as filter: String) -> Bool { form[filter].map { $0 == value } ?? true }

        /// Selects a page of `items`, which are newest first. Returns nil if a cursor is unknown.
        func page<Item>(of items: [Item], id: (Item) -> String, render: (Item) -> StripeView) -> Page? {
            guard let cursor = endingBefore ?? startingAfter else {
                return (items.prefix(limit).map(render), items.count > limit)
            }
            guard let index = items.firstIndex(where: { id($0) == cursor }) else { return nil }
            if endingBefore != nil { return (items[..<index].suffix(limit).map(render), index > limit) }
            return (items[(index + 1)...].prefix(limit).map(render), items.count - index - 1 > limit)
        }
    }

    private typealias Page = (items: [StripeView], hasMore: Bool)

    func addLists(to router: Router<BasicRequestContext>) {
        router.get("/v1/payment_intents") { request, _ in
            try await list(request, allowing: "customer") { query, book, now in
                let intents = book.allIntents(at: now).filter { query.admits($0.customer, as: "customer") }
                return query.page(of: intents.reversed(), id: \.id) { renderer.intent($0) }
            }
        }
        router.get("/v1/checkout/sessions") { request, _ in
            try await list(request, allowing: "payment_intent") { query, book, now in
                let sessions = book.allSessions(at: now).filter { query.admits($0.intent, as: "payment_intent") }
                return query.page(of: sessions.reversed(), id: \.id) { renderer.session($0) }
            }
        }
        router.get("/v1/webhook_endpoints") { request, _ in
            try await list(request) { query, book, _ in
                query.page(of: book.endpoints.reversed(), id: \.id) { renderer.endpoint($0) }
            }
        }
        router.get("/v1/refunds") { request, _ in
            try await list(request, requiring: "payment_intent") { query, book, now in
                query.page(of: book.refunds(of: query.form["payment_intent"] ?? "", at: now), id: \.id) {
                    renderer.refund($0)
                }
            }
        }
        router.get("/v1/disputes") { request, _ in
            try await list(request, requiring: "payment_intent") { query, book, now in
                query.page(of: book.disputes(of: query.form["payment_intent"] ?? "", at: now), id: \.id) {
                    renderer.dispute($0)
                }
            }
        }
        router.get("/v1/balance_transactions") { request, _ in
            guard let payout = try await payoutFilter(of: request) else {
                return try await list(request) { query, book, now in transactions(query, &book, now) }
            }
            return try await list(request, requiring: "payout") { query, book, _ in
                query.page(of: book.transactions(in: payout), id: \.id) { view(of: $0, query, &book) }
            }
        }
    }

    private func payoutFilter(of request: Request) async throws -> SandboxPayout? {
        try authorize(request)
        guard let id = StripeForm(request.uri.query ?? "")["payout"] else { return nil }
        guard let payout = try await journal.read({ book, now in book.payout(id, at: now) }) else {
            throw StripeError.invalid("payout", code: "resource_missing", "There is no such payout: \(id)")
        }
        guard payout.isAutomatic else { throw StripeError.invalid("payout", "payout must be an automatic payout.") }
        return payout
    }

    private func view(of item: SandboxTransaction, _ query: Query, _ book: inout SandboxBook) -> StripeView {
        let paths = query.form.list("expand")
        let expandsSource = paths.contains { $0.hasPrefix("data.source") }
        let expandsIntent = paths.contains { $0.hasPrefix("data.source.payment_intent") }
        let source = expandsSource ? renderer.source(of: item, expandsIntent: expandsIntent, in: &book) : nil
        return renderer.transaction(item, source: source, at: book.now)
    }

    private func transactions(_ query: Query, _ book: inout SandboxBook, _ now: Int64) -> Page? {
        let listed = book.listTransactions(
            startingAfter: query.startingAfter,
            endingBefore: query.endingBefore,
            limit: query.limit,
            at: now
        )
        guard let listed else { return nil }
        return (listed.items.map { view(of: $0, query, &book) }, listed.hasMore)
    }

    /// A list supports one filter, which is required or optional. Others are refused, because ignoring one would mislead.
    private func list(
        _ request: Request,
        requiring filter: String? = nil,
        allowing optional: String? = nil,
        _ select: (Query, inout SandboxBook, _ now: Int64) -> Page?
    ) async throws -> Response {
        try authorize(request)
        let form = StripeForm(request.uri.query ?? "")
        try form.requireOnly(["limit", "starting_after", "ending_before", "expand", filter ?? optional ?? "limit"])
        if let filter { _ = try form.required(filter) }
        let query = Query(form: form, limit: Int(min(100, max(1, try form.integer("limit") ?? 10))))
        guard let page = try await journal.read({ book, now in select(query, &book, now) }) else {
            let name = query.endingBefore == nil ? "starting_after" : "ending_before"
            throw StripeError.invalid(name, code: "resource_missing", "There is no such object: \(form[name] ?? "")")
        }
        return StripeView.page(request.uri.path, page.items, hasMore: page.hasMore).response()
    }
}
