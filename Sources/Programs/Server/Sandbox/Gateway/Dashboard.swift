import Domain
import HTTPTypes
import Hummingbird
import Outbound
import PaymentSandbox

/// Actions of staff and banks outside Gala: refunds, disputes, payouts, and changes to the account.
///
/// Like Stripe's dashboard, it works without the API key. An action redirects a browser to the page, and gives other
/// clients the changed object.
struct Dashboard: Sendable {
    /// The number of payments and of sessions on the page.
    private static let maxRows = 30
    private static let maxDelaySeconds: Int64 = 90 * .secondsPerDay

    let journal: GatewayJournal
    let renderer: StripeRenderer

    func add(to router: Router<BasicRequestContext>) {
        router.get("/dashboard") { _, _ in try await page() }
        router.post("/dashboard/{action}") { request, context in
            // The sandbox listens on loopback, which any website can make a browser reach.
            guard request.headers[.fetchSite] != "cross-site" else { throw HTTPError(.forbidden) }
            let form = try await StripeForm(body: request)
            let action = try context.parameters.require("action")
            guard request.headers[.accept]?.contains("text/html") == true else {
                return renderer.response(try await journal.perform(Self.command(action, form)))
            }
            do {
                switch try await journal.perform(Self.command(action, form)) {
                case .refused(_, let message): return try await page(error: message)
                case .missing: return try await page(error: "There is no such object.")
                default: return .redirect(to: "/dashboard", type: .normal)
                }
            } catch let error as StripeError {
                return try await page(error: error.message)
            }
        }
    }

    private static func command(_ action: String, _ form: StripeForm) throws -> SandboxCommand {
        func choice(_ name: String, _ yes: String, _ no: String) throws -> Bool {
            guard form[name] == yes || form[name] == no else {
                throw StripeError.invalid(name, "\(name) must be \(yes) or \(no).")
            }
            return form[name] == yes
        }
        func names(_ field: String, of known: [String]) throws -> [String] {
            let names = (form[field] ?? "").split { $0 == "," || $0 == " " }.map(String.init)
            guard names.allSatisfy(known.contains) else {
                throw StripeError.invalid(field, "\(field) must be a list of: \(known.joined(separator: ", ")).")
            }
            return names
        }
        func delay(_ field: String) throws -> Int64 {
            let seconds = try form.integer(field) ?? 0
            guard (0...maxDelaySeconds).contains(seconds) else {
                throw StripeError.invalid(field, "\(field) must be from 0 to \(maxDelaySeconds) seconds.")
            }
            return seconds * 1_000
        }
        let amount = try form.integer("amount")
        switch action {
        case "refund": return .refund(intent: try form.required("intent"), amount: amount, metadata: [:])
        case "fail-refund": return .failRefund(try form.required("refund"))
        case "dispute": return .openDispute(intent: try form.required("intent"), amount: amount)
        case "close-dispute":
            return .closeDispute(
                try form.required("dispute"),
                isWon: try choice("outcome", "won", "lost"),
                returned: amount ?? 0
            )
        case "expire-session": return .expireSession(try form.required("session"))
        case "payout": return .payOut(currency: try form.currency("currency"), amount: amount)
        case "automatic-payout":
            let isReconciled = try form["state"] == nil || choice("state", "completed", "in_progress")
            return .payOutAutomatically(currency: try form.currency("currency"), isReconciled: isReconciled)
        case "instant-payout": return .payOutInstantly(currency: try form.currency("currency"))
        case "reconcile-payout": return .reconcilePayout(try form.required("payout"))
        case "fail-payout": return .failPayout(try form.required("payout"))
        case "fee": return .chargeFee(currency: try form.currency("currency"), amount: amount ?? 0)
        case "convert":
            guard let rate = form["rate"].flatMap({ Double($0) }), (0.000_001...1_000_000).contains(rate) else {
                throw StripeError.invalid("rate", "rate must be a positive number such as 1.17.")
            }
            let millionths = Int64((rate * 1_000_000).rounded())
            return .convert(currency: try form.currency("currency"), to: try form.currency("to"), rate: millionths)
        case "top-up": return .topUp(currency: try form.currency("currency"), amount: amount ?? 0)
        case "contribution": return .contribute(currency: try form.currency("currency"), amount: amount ?? 0)
        case "adjustment": return .adjust(currency: try form.currency("currency"), amount: amount ?? 0)
        case "other-income": return .receiveOtherIncome(currency: try form.currency("currency"), amount: amount ?? 0)
        case "reserve": return .reserve(currency: try form.currency("currency"), amount: amount ?? 0)
        case "delays":
            return try .set(
                .delays(.init(pending: delay("pending"), listing: delay("listing"), arrival: delay("arrival")))
            )
        case "account": return .set(.paused(try choice("state", "paused", "active")))
        case "permissions":
            let known = Set(GatewayRoutes.permissions.values).sorted() + [GatewayRoutes.sessionPermission]
            return .set(.denied(try names("denied", of: known)))
        case "fees": return .set(.standaloneFees(try choice("state", "standalone", "inline")))
        case "minimum-balance": return .set(.minimumBalance(amount ?? 0))
        case "methods": return .set(.inactiveMethods(try names("inactive", of: StripeMethod.allCases.map(\.rawValue))))
        case "funds": return .set(.lacksFunds(try choice("state", "empty", "available")))
        case "expire-refunds": return .expireRefunds
        case "refunds": return .set(.refundsFailing(try choice("state", "failing", "working")))
        case "expire-errors": return .expireErrors
        case "key": return .setKey(isExpired: try choice("state", "expired", "valid"))
        case "callbacks": return .setCallbacks(areLost: try choice("state", "lost", "sent"))
        default: throw StripeError(status: .notFound, code: "", message: "The dashboard has no action \(action).")
        }
    }

    // MARK: Page

    private func page(error: String? = nil) async throws -> Response {
        let body = try await journal.read { book, now in
            Self.account(&book, now) + Self.sessions(&book, now) + Self.payments(&book, now)
                + Self.conditions(book.conditions)
        }
        let note = "<p class=\"note\">Enter amounts in minor units, such as cents. An empty amount means all of it.</p>"
        return SandboxHTML.page(
            "Gateway dashboard",
            SandboxHTML.alert(error) + note + body,
            status: error == nil ? .ok : .badRequest
        )
    }

    /// - Parameter inputs: The names and labels of text fields.
    private static func form(
        _ action: String,
        _ button: String,
        _ hidden: [(String, String)],
        inputs: [(String, String)] = []
    ) -> String {
        let values = hidden.map { "<input type=\"hidden\" name=\"\($0)\" value=\"\($1.htmlEscaped)\">" }
        let fields = inputs.map { "<label>\($1)<input name=\"\($0)\"></label>" }
        return
            "<form class=\"row\" method=\"post\" action=\"/dashboard/\(action)\">\((values + fields).joined())<button>\(button)</button></form>"
    }

    private static func account(_ book: inout SandboxBook, _ now: Int64) -> String {
        var html = "<section><h2>Account</h2>"
        for (currency, amount) in book.balance(at: now) {
            html += "<p>Balance: <strong>\(SandboxHTML.money(amount, currency))</strong></p>"
            if case let pending = book.pendingFunds(in: currency), pending != 0 {
                html += "<p>Of which pending: \(SandboxHTML.money(pending, currency))</p>"
                html += form("instant-payout", "Send an instant payout", [("currency", currency)])
            }
            html += form("automatic-payout", "Run the payout schedule", [("currency", currency)])
            html += form("payout", "Pay out to the bank", [("currency", currency)], inputs: [("amount", "Amount")])
        }
        html += form("fee", "Charge a fee", [], inputs: [("amount", "Fee"), ("currency", "Currency")])
        html += form(
            "convert",
            "Convert",
            [],
            inputs: [("currency", "Payments in"), ("to", "Settle in"), ("rate", "Rate")]
        )
        html +=
            book.isKeyExpired
            ? form("key", "Renew the API key", [("state", "valid")])
            : form("key", "Expire the API key", [("state", "expired")])
        html +=
            book.areCallbacksLost
            ? form("callbacks", "Send callbacks again", [("state", "sent")])
            : form("callbacks", "Lose callbacks", [("state", "lost")])
        return html + "</section>"
    }

    private static func conditions(_ now: SandboxConditions) -> String {
        func button(_ action: String, _ choice: (text: String, state: String)) -> String {
            form(action, choice.text, [("state", choice.state)])
        }
        func list(_ names: [String]) -> String { names.isEmpty ? "none" : names.joined(separator: ", ") }
        let money = [("amount", "Sum"), ("currency", "In")]
        let delays: [(String, String)] = [
            ("pending", "Seconds pending: \(now.delays.pending / 1_000)"),
            ("listing", "Seconds until listed: \(now.delays.listing / 1_000)"),
            ("arrival", "Seconds to the bank: \(now.delays.arrival / 1_000)"),
        ]
        let forms = [
            button("account", now.isPaused ? ("Resume the account", "active") : ("Pause the account", "paused")),
            form("permissions", "Deny", [], inputs: [("denied", "Denied permissions: \(list(now.denied))")]),
            form("methods", "Deactivate", [], inputs: [("inactive", "Inactive methods: \(list(now.inactiveMethods))")]),
            button("funds", now.lacksFunds ? ("Provide funds", "available") : ("Run out of funds", "empty")),
            button(
                "fees",
                now.hasStandaloneFees ? ("Use inline fees", "inline") : ("Use standalone fees", "standalone")
            ),
            form("minimum-balance", "Keep", [], inputs: [("amount", "Minimum balance: \(now.minimumBalance)")]),
            form("expire-refunds", "Stop waiting for funds", []),
            button(
                "refunds",
                now.areRefundsFailing ? ("End server errors", "working") : ("Start server errors", "failing")
            ),
            form("expire-errors", "Forget stored errors", []), form("top-up", "Top up", [], inputs: money),
            form("contribution", "Contribute", [], inputs: money), form("adjustment", "Adjust", [], inputs: money),
            form("other-income", "Receive other income", [], inputs: money),
            form("reserve", "Reserve", [], inputs: money), form("delays", "Set the delays", [], inputs: delays),
        ]
        return "<section><h2>Conditions</h2>\(forms.joined())</section>"
    }

    private static func sessions(_ book: inout SandboxBook, _ now: Int64) -> String {
        let rows = book.allSessions(at: now).filter { $0.status == .open }.suffix(maxRows).reversed().map { session in
            let name = (session.parameters.item ?? "Save a card").htmlEscaped
            return "<p><a href=\"/checkout/\(session.id)\">\(name)</a></p>"
                + form("expire-session", "Expire", [("session", session.id)])
        }
        return rows.isEmpty ? "" : "<section><h2>Open Checkout Sessions</h2>\(rows.joined())</section>"
    }

    private static func payments(_ book: inout SandboxBook, _ now: Int64) -> String {
        var html = ""
        for intent in book.allIntents(at: now).filter({ $0.status == .succeeded }).suffix(maxRows).reversed() {
            html += "<section><h2>Payment of \(SandboxHTML.money(intent.amount, intent.currency))</h2>"
            html += "<p>\((intent.description ?? "").htmlEscaped) <small>\(intent.id)</small></p>"
            for refund in book.refunds(of: intent.id, at: now) {
                html +=
                    "<p>Refund of \(SandboxHTML.money(refund.amount, refund.currency)): \(refund.status.rawValue)</p>"
                if refund.status != .failed { html += form("fail-refund", "Fail the refund", [("refund", refund.id)]) }
            }
            for dispute in book.disputes(of: intent.id, at: now) {
                html +=
                    "<p>Dispute of \(SandboxHTML.money(dispute.amount, intent.currency)): \(dispute.status.rawValue)</p>"
                guard dispute.status == .needsResponse else { continue }
                html += form("close-dispute", "Win", [("dispute", dispute.id), ("outcome", "won")])
                html += form(
                    "close-dispute",
                    "Lose",
                    [("dispute", dispute.id), ("outcome", "lost")],
                    inputs: [("amount", "Returned part, if any")]
                )
            }
            html += form("refund", "Refund", [("intent", intent.id)], inputs: [("amount", "Amount")])
            html += form("dispute", "Dispute", [("intent", intent.id)], inputs: [("amount", "Amount")])
            html += "</section>"
        }
        return html.isEmpty ? "<section><p>There are no payments yet.</p></section>" : html
    }
}

extension HTTPField.Name {
    fileprivate static let fetchSite = HTTPField.Name("Sec-Fetch-Site") ?? .server
}
