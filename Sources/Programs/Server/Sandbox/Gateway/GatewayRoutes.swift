import FoundationEssentials
import HTTPTypes
import Hummingbird
import NIOCore
import PaymentSandbox
import ServiceLifecycle

/// The subset of Stripe's API that payments need, backed by ``SandboxBook``.
struct GatewayRoutes: Sendable {
    /// How long a simulated timeout withholds the response.
    private static let silence = Duration.seconds(60)
    /// The permission that each collection of the API needs.
    static let permissions = [
        "checkout": "checkout", "payment_intents": "intents", "refunds": "refunds", "customers": "customers",
        "payment_methods": "methods", "setup_intents": "setups", "charges": "charges", "disputes": "disputes",
        "balance": "balance", "balance_transactions": "balance", "payouts": "payouts", "webhook_endpoints": "webhooks",
    ]
    /// Stands for any further permission that opening a session needs, which the other probes do not reveal.
    static let sessionPermission = "new-sessions"

    let journal: GatewayJournal
    let callbacks: GatewayCallbacks
    let apiKey: String
    /// The sandbox's base URL, as included in responses.
    let site: String
    var managedPayments = ManagedPayments.off

    var renderer: StripeRenderer { StripeRenderer(site: site, isLive: Self.isLive(apiKey)) }

    /// With a key that looks live the sandbox reports live mode, so that a live cluster's behaviour can be tested.
    static func isLive(_ apiKey: String) -> Bool { apiKey.hasPrefix("sk_live_") || apiKey.hasPrefix("rk_live_") }

    func add(to router: Router<BasicRequestContext>) {
        addIntents(to: router)
        addSessions(to: router)
        addLists(to: router)
        addEndpoints(to: router)
        addProbedRoutes(to: router)
        CheckoutPage(journal: journal).add(to: router)
        Dashboard(journal: journal, renderer: renderer).add(to: router)
        router.post("/v1/customers") { request, _ in
            _ = try await form(request, ["name", "email", "description", "metadata", "expand"])
            return try await perform(.makeCustomer, request)
        }
        router.post("/v1/customers/{id}") { request, context in
            _ = try await form(request, ["email"])
            return try await retrieve(request, context) { id, book, now in
                book.customers.contains(id) ? renderer.customer(id, created: now) : nil
            }
        }
        router.delete("/v1/customers/{id}") { request, context in
            _ = try await form(request, [])
            return try await perform(.deleteCustomer(try context.parameters.require("id")), request)
        }
        router.post("/v1/payment_methods/{id}/detach") { request, context in
            _ = try await form(request, ["expand"])
            return try await perform(.detach(method: try context.parameters.require("id")), request)
        }
        router.get("/card") { request, _ in try CardPage.response(request) }
        router.post("/v1/refunds") { request, _ in try await refund(request) }
        router.get("/v1/refunds/{id}") { request, context in
            try await retrieve(request, context) { id, book, now in book.refund(id, at: now).map { renderer.refund($0) }
            }
        }
        router.get("/v1/disputes/{id}") { request, context in
            try await retrieve(request, context) { id, book, now in
                book.dispute(id, at: now).map { renderer.dispute($0) }
            }
        }
        router.get("/v1/payouts/{id}") { request, context in
            try await retrieve(request, context) { id, book, now in
                book.payout(id, at: now).map { renderer.payout($0) }
            }
        }
        router.get("/v1/balance") { request, _ in
            try authorize(request)
            return try await journal.read { book, now in renderer.balance(of: &book, at: now) }.response()
        }
    }

    /// Routes that nodes use only to find out the key's permissions.
    private func addProbedRoutes(to router: Router<BasicRequestContext>) {
        router.get("/v1/charges/{id}") { request, context in
            try await retrieve(request, context) { id, book, now in
                let transaction = book.intent(String(id.dropFirst("ch_".count)), at: now)?.transaction
                return transaction.flatMap { renderer.source(of: $0, expandsIntent: false, in: &book) }
            }
        }
        router.get("/v1/setup_intents/{id}") { request, context in
            try await retrieve(request, context) { id, book, now in
                book.session(String(id.dropFirst("seti_".count)), at: now).map { renderer.setupIntent($0) }
            }
        }
    }

    private func addIntents(to router: Router<BasicRequestContext>) {
        router.post("/v1/payment_intents") { request, _ in try await create(request) }
        router.get("/v1/payment_intents/{id}") { request, context in
            try await retrieve(request, context) { id, book, now in book.intent(id, at: now).map { renderer.intent($0) }
            }
        }
        router.post("/v1/payment_intents/{id}/confirm") { request, context in
            let form = try await form(request, ["return_url", "off_session", "expand"])
            let command = SandboxCommand.confirm(
                intent: try context.parameters.require("id"),
                returnURL: form["return_url"],
                isOffSession: form["off_session"].map { $0.lowercased() != "false" }
            )
            return try await perform(command, request)
        }
        router.post("/v1/payment_intents/{id}/cancel") { request, context in
            _ = try await form(request, ["cancellation_reason", "expand"])
            return try await perform(.cancel(intent: try context.parameters.require("id")), request)
        }
        router.get("/pay/{id}") { request, context in
            try await pay(try context.parameters.require("id"), isWilling: request.uri.query?.hasPrefix("fail") != true)
        }
    }

    // MARK: Requests

    func authorize(_ request: Request) throws {
        let given = request.headers[.authorization] ?? ""
        // Like Stripe, also accept the key as a Basic auth username.
        let basic = "Basic " + Data("\(apiKey):".utf8).base64EncodedString()
        guard given == "Bearer \(apiKey)" || given == basic else { throw StripeError.unauthorized }
        if journal.isKeyExpired { throw StripeError.expiredKey }
        let collection = request.uri.path.split(separator: "/").dropFirst().first ?? ""
        if let needed = Self.permissions[String(collection)] { try require(permission: needed) }
    }

    func require(permission needed: String) throws {
        guard journal.conditions.denied.contains(needed) else { return }
        let message = "The provided key does not have the required permissions for this endpoint: \(needed)."
        throw StripeError(status: .forbidden, code: "", message: message)
    }

    /// Authorizes the request and parses its form. Like Stripe, rejects unknown fields.
    func form(_ request: Request, _ known: [String]) async throws -> StripeForm {
        try authorize(request)
        let form = try await StripeForm(body: request)
        try form.requireOnly(known)
        return form
    }

    func retrieve(
        _ request: Request,
        _ context: BasicRequestContext,
        _ render: (_ id: String, inout SandboxBook, _ now: Int64) -> StripeView?
    ) async throws -> Response {
        try authorize(request)
        let id = try context.parameters.require("id")
        guard let view = try await journal.read({ book, now in render(id, &book, now) }) else {
            throw StripeError.missing(id)
        }
        return view.response()
    }

    private func create(_ request: Request) async throws -> Response {
        let known = [
            "amount", "currency", "payment_method", "payment_method_data", "payment_method_types", "metadata",
            "description", "expand", "customer", "setup_future_usage", "statement_descriptor_suffix", "capture_method",
        ]
        let form = try await form(request, known)
        guard form["capture_method"] ?? "automatic" == "automatic" else {
            throw StripeError.invalid("capture_method", "The sandbox supports only automatic capture.")
        }
        guard let amount = try form.integer("amount") else { throw StripeError.missingParameter("amount") }
        let currency = try form.currency("currency")
        guard let source = form["payment_method"] ?? form["payment_method_data[card][token]"] else {
            throw StripeError.missingParameter("payment_method")
        }
        let command = SandboxCommand.create(
            amount: amount,
            currency: currency,
            source: source,
            metadata: form.object("metadata"),
            customer: form["customer"],
            keepsCard: form["setup_future_usage"].map { !$0.isEmpty },
            description: form["description"]
        )
        return try await perform(command, request)
    }

    private func refund(_ request: Request) async throws -> Response {
        let form = try await form(request, ["payment_intent", "amount", "metadata", "reason", "expand"])
        // An empty amount must not become a full refund.
        if form["amount"] == "" { throw StripeError.missingParameter("amount") }
        let command = SandboxCommand.refund(
            intent: try form.required("payment_intent"),
            amount: try form.integer("amount"),
            metadata: form.object("metadata")
        )
        return try await perform(command, request)
    }

    /// - Parameter paths: The `expand` parameter of a request that returns a session.
    func perform(_ command: SandboxCommand, _ request: Request, expanding paths: [String] = []) async throws -> Response
    {
        let response = try await journal.perform(command, key: request.headers[.idempotencyKey])
        switch response {
        case .intentAfterCallback(_, let event): await callbacks.deliverNow(event)
        case .session(let session):
            return try await journal.read { book, _ in view(of: session, expanding: paths, in: &book) }.response()
        case .silence: try await cancelWhenGracefulShutdown { try await Task.sleep(for: Self.silence) }
        default: break
        }
        return renderer.response(response)
    }

    /// Simulates the bank's confirmation page, which redirects the payer back.
    private func pay(_ id: String, isWilling: Bool) async throws -> Response {
        guard case .intent(let intent) = try await journal.perform(.act(intent: id, isWilling: isWilling)) else {
            throw HTTPError(.gone, message: "There is nothing to be confirmed here, or not any more.")
        }
        guard let back = intent.returnURL else { return renderer.intent(intent).response() }
        let status = intent.status == .succeeded ? "succeeded" : "failed"
        let mark = back.contains("?") ? "&" : "?"
        return .redirect(to: "\(back)\(mark)payment_intent=\(id)&redirect_status=\(status)", type: .found)
    }
}

extension StripeRenderer {
    func response(_ response: SandboxResponse) -> Response {
        switch response {
        case .intent(let found), .intentAfterCallback(let found, _): return intent(found).response()
        case .declined(let found):
            let more = ["payment_intent": intent(found), "decline_code": .optional(found.declineCode)]
            let message = found.failure ?? "Your card was declined."
            return StripeView.error("card_error", "card_declined", message, more: more).response(.init(code: 402))
        case .refund(let found): return refund(found).response()
        case .session(let found): return session(found).response()
        case .dispute(let found): return dispute(found).response()
        case .payout(let found): return payout(found).response()
        case .endpoint(let found, let isNew): return endpoint(found, secret: isNew ? found.secret : nil).response()
        case .deleted(let id):
            return StripeView.object(["id": .text(id), "object": "webhook_endpoint", "deleted": .flag(true)]).response()
        case .serverError:
            return StripeView.error("api_error", "", "An unknown error occurred.").response(.internalServerError)
        case .customer(let id): return customer(id, created: GatewayJournal.now).response()
        case .customerDeleted(let id):
            return StripeView.object(["id": .text(id), "object": "customer", "deleted": .flag(true)]).response()
        case .detached(let method): return detachedMethod(method, created: GatewayJournal.now).response()
        case .refused("idempotency_error", let message):
            return StripeView.error("idempotency_error", "", message).response(.badRequest)
        case .refused(let code, let message):
            return StripeView.error("invalid_request_error", code, message).response(.badRequest)
        case .missing:
            return StripeView.error("invalid_request_error", "resource_missing", "There is no such object.").response(
                .notFound
            )
        case .silence:
            return StripeView.error("api_error", "", "This card is never answered.").response(.internalServerError)
        case .done: return StripeView.object([:]).response()
        }
    }
}

extension HTTPField.Name {
    fileprivate static let idempotencyKey = HTTPField.Name("Idempotency-Key") ?? .server
}
