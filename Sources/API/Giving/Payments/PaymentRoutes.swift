package import APIRequestHandling
import APISiteServices
package import HTTPTypes
import Hummingbird
import KVStore
import NIOCore

/// Card payments, and the gateway's callbacks.
struct PaymentRoutes: SimpleRouteGroup {
    static let title = "Payments"
    static let about = """
        A payment charges a card for a top-up, a donation, tickets or an order. It stays `processing` until its \
        outcome is certain. If the payer must enter their card on the gateway's page, or confirm with their bank, \
        `nextAction` has the URL, which is valid for about 30 minutes, or until a ticket hold ends.
        """
    static let problems = [ProblemKind.gatewayUnavailable]

    private static let maxCallbackBytes = 256 << 10

    let platform: Platform
    private var payments: Payments { platform.payments }
    private var donations: Donations { platform.donations }
    private var refunds: Refunds { platform.refunds }
    private var disputes: Disputes { platform.disputes }
    private var secrets: [String] { platform.callbackSecrets }

    func setupChecks() async -> [SetupCheck] { await payments.setupChecks() }

    func metrics() async -> [MetricFamily] { await payments.errorMetrics() }

    var routes: [Route] {
        [
            Route(
                .get("/v1/users/me/payments"),
                "Lists the caller's card payments, newest first.",
                for: .users,
                reply: .page(PaymentSchemas.payment.stored)
            ) { call in
                try await payments.history(of: call.user(), call.page)
            },
            Route(
                .get("/v1/payments/{payment}"),
                "Returns a payment. For its payer.",
                for: .users(foreign: 404),
                guests: .object(.payment),
                reply: .value(PaymentSchemas.payment)
            ) { call in
                let user = try call.user()
                // An admin may read any payment, except one for another user's anonymous donation.
                let isPrivileged = call.context.isAdmin
                let payment = try await payments.payment(call.id("payment"), for: user, isPrivileged: isPrivileged)
                try await donations.requireVisible(payment, to: user)
                return payment
            },
            Route(
                .post("/v1/payments/{payment}/cancel"),
                "Gives up a payment that is still processing. For its payer.",
                details: """
                    Idempotent. Closes the gateway's page. The response is the payment: `declined`, `succeeded` if \
                    the card had already been charged, or `processing` until the gateway responds.
                    """,
                for: .users(foreign: 404),
                guests: .object(.payment),
                reply: .value(PaymentSchemas.payment)
            ) { call in
                try await payments.cancel(call.id("payment"), by: call.user())
            }, callback,
        ]
    }

    // MARK: Callbacks

    private static let signature = ParameterDescription(
        name: "Stripe-Signature",
        schema: .string(),
        about: "Authenticates the event. Valid for five minutes."
    )

    private var callback: Route {
        Route(
            .post("/v1/gateway/callbacks"),
            "Accepts a payment gateway callback in Stripe's event format.",
            details: """
                An event triggers a lookup at the gateway, or counts a declined card, so events may be duplicated or \
                reordered. Events of other types are ignored.
                """,
            for: .nobody,
            headers: [Self.signature],
            bodyBytesLimit: Self.maxCallbackBytes,
            mediaType: "application/json",
            schema: .any,
            example: .object([]),
            reply: .value(ResponseSchema<Void>("Nothing", [])),
            problems: [.badSignature, .gatewayUnavailable]
        ) { call in
            let body = call.body.buffer
            let signature = call.request.headers[.stripeSignature] ?? ""
            guard BodySignature.holds(signature, over: Array(body.readableBytesView), secrets: secrets) else {
                await payments.recordRefusedCallback(ledger: Self.ledger(namedIn: body))
                throw Problem.badSignature
            }
            await payments.recordValidCallback()
            do {
                try await take(try JSONParser.parse(body))
            } catch let error as GatewayUnavailable {
                throw Problem(.gatewayUnavailable, detail: error.reason, headers: [.retryAfter: "1"])
            } catch is TransactionError {
                // Regardless of the commit's outcome, the gateway must retry the callback.
                throw Problem.overloaded("The store cannot process the callback now.")
            }
        }
    }

    private static func ledger(namedIn body: ByteBuffer) -> String? {
        let metadata = (try? JSONParser.parse(body))?["data"]?["object"]?["metadata"]
        return if case .string(let id) = metadata?["gala_ledger"] { id } else { nil }
    }

    private func take(_ event: JSONInput) async throws {
        guard case .string(let type) = event["type"], let object = event["data"]?["object"],
            case .string(let id) = object["id"]
        else { return }
        var payment: PaymentID?
        if case .string(let text) = object["metadata"]?["gala_payment"] { payment = PaymentID(text) }
        if type.hasPrefix("checkout.session.") {
            try await platform.heard(ofSession: id, payment: payment)
        } else if type.hasPrefix("payment_intent.") {
            try await payments.heard(ofIntent: id, payment: payment)
        } else if type.hasPrefix("refund.") || type == "charge.refund.updated" {
            try await refunds.heard(ofRefund: id)
        } else if type.hasPrefix("charge.dispute.") {
            try await disputes.heard(ofDispute: id)
        }
        try await platform.reconcile(after: event)
    }
}

extension JSONInput {
    /// The value of an object's member, or nil if it is absent.
    subscript(_ name: String) -> JSONInput? {
        guard case .object(let members) = self else { return nil }
        return members.first { $0.name == name }?.value
    }
}

extension Problem {
    /// Creates a problem of a declared kind.
    package init(_ kind: ProblemKind, detail: String? = nil, headers: HTTPFields = [:]) {
        self.init(
            status: .init(code: kind.status),
            code: kind.code,
            title: kind.title,
            detail: detail,
            headers: headers
        )
    }
}

extension HTTPField.Name {
    fileprivate static let stripeSignature = HTTPField.Name("Stripe-Signature") ?? .server
}
