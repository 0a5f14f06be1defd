package import APIRequestHandling
import APISiteServices

/// `{"type": "checkout", "returnUrl": "https://…"}`. The value is the URL.
struct CheckoutSourceRule: Rule {
    static let about = "Where the payer is sent from the gateway's page, whether or not they have paid."

    var schema: Schema {
        .object(
            [
                .init(name: "type", schema: .choice(["checkout"]), isRequired: true),
                .init(name: "returnUrl", schema: WebURLRule().schema.described(Self.about), isRequired: true),
            ],
            isClosed: true
        )
    }
    var example: JSONInput { .checkout(returnURL: "https://example.org/thanks") }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> String? {
        Body.read(input, &errors) { body in
            let type = body.required("type", .bytes(1...32, example: "checkout"))
            body.check(type == "checkout", at: "type", code: "unsupported-source", "must be checkout")
            return body.required("returnUrl", .webAddress)
        }
    }
}

/// The source of a top-up: a card token, or a checkout.
struct TopUpSourceRule: Rule {
    private static let token = BytesRule.bytes(1...200, example: "tok_ok")

    var schema: Schema { .oneOf([Self.token.schema, CheckoutSourceRule().schema]) }
    var example: JSONInput { Self.token.example }

    func read(_ input: JSONInput, _ errors: inout ValidationErrors) -> CardSource? {
        if case .object = input { return CheckoutSourceRule().read(input, &errors).map { .checkout(returnURL: $0) } }
        return Self.token.read(input, &errors).map { .token($0, returnURL: nil) }
    }
}

extension JSONInput {
    /// The `source` of a request that is paid on the gateway's page.
    package static func checkout(returnURL: String) -> JSONInput {
        .object([.init(name: "type", value: .string("checkout")), .init(name: "returnUrl", value: .string(returnURL))])
    }
}
