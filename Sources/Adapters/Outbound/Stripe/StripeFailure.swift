import DomainPayments
import FoundationEssentials

/// A failed request, with the parts of Stripe's error object that only this client needs.
struct StripeFailure: Error {
    let error: GatewayError
    /// Nil without a response.
    var status: Int?
    /// The name of the refused parameter.
    var parameter: String?
    /// The intent, if the error is about one.
    var intent: StripeIntent?

    init(_ error: GatewayError) { self.error = error }

    /// - Parameter wasResent: Whether the request was sent before, with an unknown outcome.
    init(status: Int, body: [UInt8], wasResent: Bool) {
        self.status = status
        let found = try? JSONDecoder().decode(Response.self, from: Data(body)).error
        // A proxy's error page says nothing about what the gateway did, unless it refuses the key or the rate.
        guard found != nil || [401, 403, 429].contains(status) else {
            error = GatewayError(.unknown, "HTTP \(status)")
            return
        }
        let isRejection = [400, 402, 404].contains(status)
        let message = found?.message.map { isRejection ? $0 : "HTTP \(status): \($0)" } ?? "HTTP \(status)"
        var error = GatewayError(
            status: status,
            code: found?.type == "idempotency_error" ? found?.type : found?.code,
            message: message,
            decline: found?.type == "card_error" ? found?.decline : nil
        )
        // Stripe checks the key and the rate before it replays a response, so the first copy may have had an effect.
        if wasResent, error.kind == .keyRefused || error.kind == .rateLimited { error.kind = .unknown }
        self.error = error
        parameter = found?.param
        if isRejection, error.hadNoEffect {
            intent = try? JSONDecoder().decode(WithIntent.self, from: Data(body)).error.intent
        }
    }

    private struct Response: Decodable { let error: StripeErrorObject }

    private struct WithIntent: Decodable {
        let error: Members

        struct Members: Decodable {
            let intent: StripeIntent

            private enum CodingKeys: String, CodingKey { case intent = "payment_intent" }
        }
    }
}

/// The error of a response, or an intent's `last_payment_error`.
struct StripeErrorObject: Decodable {
    let type: String?
    let code: String?
    let message: String?
    let param: String?
    let declineCode: String?
    /// Stripe added this after API version 2024-06-20, where the advice is a decline code.
    let adviceCode: String?

    private enum CodingKeys: String, CodingKey {
        case type, code, message, param
        case declineCode = "decline_code"
        case adviceCode = "advice_code"
    }

    var decline: CardDecline { CardDecline(code: code, declineCode: declineCode, advice: adviceCode) }
}
