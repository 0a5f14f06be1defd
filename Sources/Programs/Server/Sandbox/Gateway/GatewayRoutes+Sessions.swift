import Domain
import Hummingbird
import Outbound
import PaymentSandbox

extension GatewayRoutes {
    private static let lifetimes: ClosedRange<Int64> = (30 * 60)...(24 * 3_600)

    func addSessions(to router: Router<BasicRequestContext>) {
        router.post("/v1/checkout/sessions") { request, _ in
            let known = [
                "mode", "line_items", "currency", "success_url", "cancel_url", "expires_at", "metadata", "locale",
                "payment_intent_data", "setup_intent_data", "payment_method_types", "submit_type", "customer",
                "customer_email", "customer_creation", "managed_payments", "expand",
            ]
            let form = try await form(request, known)
            try require(permission: Self.sessionPermission)
            try managedPayments.check(form)
            return try await perform(.createSession(Self.parameters(form)), request, expanding: form.list("expand"))
        }
        router.get("/v1/checkout/sessions/{id}") { request, context in
            let paths = StripeForm(request.uri.query ?? "").list("expand")
            return try await retrieve(request, context) { id, book, now in
                book.session(id, at: now).map { view(of: $0, expanding: paths, in: &book) }
            }
        }
        router.post("/v1/checkout/sessions/{id}/expire") { request, context in
            let paths = try await form(request, ["expand"]).list("expand")
            return try await perform(.expireSession(try context.parameters.require("id")), request, expanding: paths)
        }
    }

    func view(of session: SandboxSession, expanding paths: [String], in book: inout SandboxBook) -> StripeView {
        let expandsIntent = paths.contains { $0.hasPrefix("payment_intent") }
        return renderer.session(
            session,
            intent: expandsIntent ? session.intent.flatMap { book.intent($0, at: 0) } : nil,
            expandsSetup: paths.contains { $0.hasPrefix("setup_intent") }
        )
    }

    /// Validates a session as Stripe does.
    private static func parameters(_ form: StripeForm) throws -> SandboxSession.Parameters {
        let mode = try form.required("mode")
        guard mode == "payment" || mode == "setup" else {
            throw StripeError.invalid("mode", "The mode must be payment or setup.")
        }
        let isSetup = mode == "setup"
        let excluded = isSetup ? ["line_items", "payment_intent_data", "submit_type"] : ["setup_intent_data"]
        if let name = excluded.first(where: { name in form.names.contains { $0.hasPrefix(name) } }) {
            throw StripeError.invalid(name, "\(name) cannot be used in \(mode) mode.")
        }
        for name in ["customer_email", "customer_creation"] where form[name] != nil && form["customer"] != nil {
            throw StripeError.invalid(name, code: "parameters_exclusive", "Specify only one of customer and \(name).")
        }
        if let address = form["customer_email"], address.split(separator: "@").count != 2 {
            throw StripeError.invalid("customer_email", code: "email_invalid", "The email address is invalid.")
        }
        for name in ["success_url", "cancel_url"] { _ = try form.url(name) }
        let now = GatewayJournal.now / 1_000
        let expiresAt = try form.integer("expires_at") ?? now + lifetimes.upperBound
        guard lifetimes.contains(expiresAt &- now) else {
            throw StripeError.invalid("expires_at", "expires_at must be between 30 minutes and 24 hours from now.")
        }
        var parameters = SandboxSession.Parameters(
            amount: nil,
            currency: isSetup && form["currency"] == nil
                ? "usd" : try form.currency(isSetup ? "currency" : "line_items[0][price_data][currency]"),
            successURL: try form.required("success_url"),
            expiresAt: expiresAt * 1_000
        )
        if !isSetup {
            parameters.amount = try amount(form, parameters.currency)
            parameters.item = try form.required("line_items[0][price_data][product_data][name]")
        }
        let intentData = isSetup ? "setup_intent_data" : "payment_intent_data"
        parameters.cancelURL = form["cancel_url"]
        parameters.metadata = form.object("metadata")
        parameters.intentMetadata = form.object("\(intentData)[metadata]")
        parameters.description = form["\(intentData)[description]"]
        parameters.submitType = form["submit_type"]
        parameters.locale = form["locale"]
        parameters.customer = form["customer"]
        parameters.customerEmail = form["customer_email"]
        parameters.createsCustomer = form["customer_creation"] == "always"
        parameters.keepsCard = form["payment_intent_data[setup_future_usage]"] != nil
        parameters.statementSuffix = form["payment_intent_data[statement_descriptor_suffix]"]
        parameters.methods = try methods(form, parameters.currency)
        return parameters
    }

    private static func methods(_ form: StripeForm, _ code: String) throws -> [String]? {
        let names = form.list("payment_method_types")
        for name in names where name != "card" {
            guard let currency = Currency(code.uppercased()), StripeMethod(rawValue: name)?.supports(currency) == true
            else {
                throw StripeError.invalid(
                    "payment_method_types",
                    "The payment method \(name) does not support \(code)."
                )
            }
        }
        return names.isEmpty ? nil : names
    }

    private static func amount(_ form: StripeForm, _ currency: String) throws -> Int64 {
        if form.names.contains(where: { $0.hasPrefix("line_items[1]") }) {
            throw StripeError.invalid("line_items", "The sandbox supports one line item.")
        }
        let name = "line_items[0][price_data][unit_amount]"
        guard let price = try form.integer(name) else { throw StripeError.missingParameter(name) }
        guard let quantity = try form.integer("line_items[0][quantity]"), quantity > 0 else {
            throw StripeError.missingParameter("line_items[0][quantity]")
        }
        guard let limits = Currency(currency.uppercased()).map({ StripeAmount.range(for: $0) }) else {
            throw StripeError.invalid("line_items[0][price_data][currency]", "Invalid currency: \(currency).")
        }
        let (amount, overflows) = price.multipliedReportingOverflow(by: quantity)
        guard !overflows, amount <= limits.upperBound else {
            throw StripeError.invalid(name, code: "amount_too_large", "The total must be at most \(limits.upperBound).")
        }
        guard amount >= limits.lowerBound else {
            throw StripeError.invalid(
                name,
                code: "amount_too_small",
                "The total must be at least \(limits.lowerBound)."
            )
        }
        return amount
    }
}
