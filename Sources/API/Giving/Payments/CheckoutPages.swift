package import APIPageFramework
import APIRequestHandling
package import APISiteServices
import HTTPTypes
import Hummingbird
import KVStore

/// The route that cancels a payment on the gateway's hosted page (a checkout). A checkout has these steps:
///
///     form ─▶ status page?pay ─▶ the gateway's page ─▶ status page ─▶ continue there, or cancel
///
/// The policy `form-action 'self'` also forbids redirects from a form to another host. The status page therefore
/// forwards the browser with a `Refresh` header, which needs no script and leaves no entry in the history.
struct CheckoutPages: SimplePageGroup {
    let platform: Platform
    private var payments: Payments { platform.payments }

    var routes: [PageRoute] {
        [
            PageRoute(
                sendingTo: "/payments/{payment}/cancel",
                performing: [.post("/v1/payments/{payment}/cancel")],
                cancel
            )
        ]
    }

    /// Gives up the payment and leads to its status page, which shows whether the card had already been charged.
    @Sendable private func cancel(_ call: PageCall) async throws -> PageReply {
        let payment = try await RetryPolicy().run { try await payments.cancel(call.id("payment"), by: call.user()) }
        let id = payment.purpose.id
        return switch payment.purpose.kind {
        case .donation: .redirect("/me/gifts/\(id)")
        case .reservation: .redirect("/reservations/\(id)")
        case .topUp: .redirect("/me/wallet/top-ups/\(id)")
        case .order: .redirect("/orders/\(id)")
        }
    }
}

/// A checkout that has not ended, for the template `checkout`.
package struct CheckoutView: Sendable {
    /// The query with which a status page forwards the browser to the gateway's page.
    package static let forward = "pay"

    let headline: String
    let lead: String
    /// The purchase.
    let what: String
    /// The URL of the gateway's page, if it is open.
    let provider: String?
    let payment: String
    /// The text of the button that closes the gateway's page; nil once it has been pressed.
    let cancel: String?

    /// Runs the read with which a status page brings its payment up to date.
    package static func reading<Value>(_ call: PageCall, _ read: () async throws -> Value) async throws -> Value {
        try await PaymentReader.$current.withValue(call.query[forward] == nil ? .returnPage : .forwardingPage) {
            try await read()
        }
    }

    /// Returns the page for a payment, or nil if it is not a checkout or has ended.
    package static func page(
        of payment: Payment?,
        for what: String,
        cancel: String,
        at now: Instant,
        _ call: PageCall
    ) -> PageReply? {
        guard let payment, payment.checkout != nil, payment.status == .processing else { return nil }
        let provider = payment.nextAction
        let isForwarded = call.query[forward] != nil
        let wait = payment.turn.map { max(1, Int(($0.duration(since: now) / .seconds(1)).rounded(.up))) }
        let (headline, lead) =
            if !payment.awaitsCheckout {
                (
                    tr("We are closing the payment page"),
                    tr("If you have already paid there, this page will say so in a moment.")
                )
            } else if let wait {
                (
                    tr("You are in the queue to pay"),
                    tr("Many people are paying right now. Please keep this page open. You have not been charged yet.")
                        + " " + tr(wait, "Your turn is in about {n} second.", "Your turn is in about {n} seconds.")
                )
            } else if provider == nil {
                (
                    tr("We are opening the payment page"),
                    tr("Our payment provider is slow to respond. You have not been charged yet.")
                )
            } else if isForwarded {
                (
                    tr("Taking you to the payment page"),
                    tr("You will pay on our payment provider’s page, then return here.")
                )
            } else {
                // The gateway may not have answered, so the page cannot say that nothing was paid.
                (
                    tr("We have not received your payment"),
                    tr("The payment page is still open for you. If you have just paid there, this page updates itself.")
                )
            }
        let view = CheckoutView(
            headline: headline,
            lead: lead,
            what: what,
            provider: provider,
            payment: "\(payment.id)",
            cancel: payment.awaitsCheckout ? cancel : nil
        )
        let refresh = min(wait ?? (provider == nil ? 3 : 10), 15)
        let reply = PageReply.page("checkout", view, title: headline, refreshSeconds: refresh)
        return reply.forwarding(to: isForwarded ? provider : nil)
    }
}

extension Payment {
    /// The URL at which the bank wants the payer to confirm. Nil if the bank does not ask, or for a checkout.
    package var bankURL: String? { status == .processing && checkout == nil ? nextAction : nil }
}

extension PageReply {
    /// Returns a copy that sends the browser on to another site at once, if there is a URL.
    package func forwarding(to url: String?) -> PageReply {
        guard let url, case .content(var content) = kind else { return self }
        content.forwardURL = url
        return PageReply(kind: .content(content), cookie: cookie)
    }
}

extension Platform {
    /// Whether the pages can take a card, on the operator's page or the gateway's.
    package var acceptsCards: Bool { cardPage != nil || payments.hasGateway }

    /// Returns the text that follows "Card" in a form's choice, such as ", PayPal, iDEAL".
    package func otherMethodsText(for currency: Currency) -> String {
        (otherMethods?(currency) ?? []).map { ", " + $0.title }.joined()
    }
}

extension PageCall {
    /// Closes the gateway's page of an earlier submission of this form, after the payer has gone back and changed it.
    ///
    /// - Parameter payment: Returns the payment of the earlier response.
    /// - Returns: Whether that submission is a checkout that has ended without a charge.
    func closeEarlierCheckout(
        _ route: Endpoint,
        _ platform: Platform,
        payment: (RecordedResponse) async throws -> PaymentID?
    ) async throws -> Bool {
        let user = try user()
        var id: PaymentID?
        switch try await platform.requests.outcome(caller: user, route: scope(of: route), key: form.attempt) {
        case .paying(let open): id = open
        case .concluded(.answered(let answer)): id = try await payment(answer)
        case .concluded(.refused), .absent, .begun, .refunding: break
        }
        guard let earlier = try await platform.payments.stored(id, of: user), earlier.checkout != nil else {
            return false
        }
        return try await platform.payments.cancel(earlier.id, by: user).status == .declined
    }
}
