import Domain
import HTTPTypes
import Hummingbird
import PaymentSandbox

/// The hosted page of a Checkout Session, with a form for test card numbers.
struct CheckoutPage: Sendable {
    let journal: GatewayJournal

    private static let cards = [
        ("4242 4242 4242 4242", "succeeds"), ("4000 0000 0000 0002", "is declined"),
        ("4000 0000 0000 0341", "succeeds, but later charges are declined"),
        ("4000 0000 0000 0259", "succeeds, and is charged back"),
        ("4000 0000 0000 7726", "succeeds; refunds are pending at first"),
        ("4000 0000 0000 5126", "succeeds; refunds fail"),
        ("4000 0027 6000 3184", "succeeds, but later charges need the payer"),
    ]

    func add(to router: Router<BasicRequestContext>) {
        router.get("/checkout/{id}") { _, context in try await show(try context.parameters.require("id")) }
        router.post("/checkout/{id}") { request, context in
            try await submit(try await StripeForm(body: request), to: try context.parameters.require("id"))
        }
    }

    private func submit(_ form: StripeForm, to id: String) async throws -> Response {
        guard let card = SandboxCard(number: form["number"] ?? "") else {
            return try await show(id, error: "The card number must be one of the test numbers below.")
        }
        let offered = try await journal.read { book, now in book.session(id, at: now)?.parameters.methods }
        _ = try await journal.perform(
            .submitCard(session: id, card: card, method: offered?.first { $0 == form["method"] })
        )
        // A repeated submission of a paid session is refused, and is redirected like the first.
        let session = try await journal.read { book, now in book.session(id, at: now) }
        guard let session, session.status == .complete else { return try await show(id, error: session?.failure) }
        return .redirect(to: Self.successURL(of: session), type: .normal)
    }

    private static func successURL(of session: SandboxSession) -> String {
        session.parameters.successURL.replacing("{CHECKOUT_SESSION_ID}", with: session.id)
    }

    private func show(_ id: String, error: String? = nil) async throws -> Response {
        guard let session = try await journal.read({ book, now in book.session(id, at: now) }) else {
            return SandboxHTML.page("Page not found", "<p>There is no such Checkout Session.</p>", status: .notFound)
        }
        let parameters = session.parameters
        let back = parameters.cancelURL.map { "<p><a href=\"\($0.htmlEscaped)\">Back</a></p>" } ?? ""
        switch session.status {
        case .expired:
            return SandboxHTML.page("This page has expired", "<p>Nothing was charged.</p>\(back)", status: .gone)
        case .complete:
            let link = "<p><a href=\"\(Self.successURL(of: session).htmlEscaped)\">Continue</a></p>"
            return SandboxHTML.page(parameters.amount == nil ? "The card is saved" : "This payment is complete", link)
        case .open: break
        }
        let total =
            parameters.amount.map { "<p class=\"total\">\(SandboxHTML.money($0, parameters.currency))</p>" } ?? ""
        let address = parameters.customerEmail.map { "<p>\($0.htmlEscaped)</p>" } ?? ""
        let consent =
            parameters.keepsCard || parameters.amount == nil ? "<p>The card is saved for later payments.</p>" : ""
        let button =
            parameters.amount == nil
            ? "Save card" : ["donate": "Donate", "book": "Book"][parameters.submitType ?? ""] ?? "Pay"
        let rows = Self.cards.map { "<tr><td><code>\($0)</code></td><td>\($1)</td></tr>" }.joined()
        let others = (parameters.methods ?? []).filter { $0 != "card" }.map {
            "<form method=\"post\"><input type=\"hidden\" name=\"method\" value=\"\($0.htmlEscaped)\">"
                + "<button name=\"number\" value=\"\(Self.cards[0].0)\">Use \($0.htmlEscaped)</button></form>"
        }
        let body = """
            \(total)\(address)\(SandboxHTML.alert(error))<form method="post">
            <label>Card number<input name="number" inputmode="numeric" autocomplete="off" required></label>
            <div class="row"><label>Expiry<input name="expiry" placeholder="MM / YY" autocomplete="off"></label>
            <label>CVC<input name="cvc" inputmode="numeric" autocomplete="off"></label></div>
            \(consent)<button type="submit">\(button)</button></form>\(others.joined())\(back)
            <section><h2>Test cards</h2><p class="note">Expiry and CVC are ignored.</p><table>\(rows)</table></section>
            """
        return SandboxHTML.page(parameters.item ?? "Save a card", body)
    }
}
