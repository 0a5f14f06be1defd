import Domain
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import NIOConcurrencyHelpers
import NIOCore
import PaymentSandbox
import TestAssertions
import Testing

@testable import GalaServer
@testable import Outbound

@Suite struct ManagedPaymentsTests {
    private static let payment = CheckoutRequest(
        .payment(PaymentID(7), Money(2_500, "USD"), item: "A well"),
        successURL: "https://gala.example/back"
    )

    @Test(arguments: ManagedPayments.allCases, [false, true])
    func everyKindOfAccountGetsOneSession(account: ManagedPayments, isSetup: Bool) async throws {
        try await SandboxServer.run(managedPayments: account) { server in
            var request = Self.payment
            if isSetup { request.mode = .setup(reference: "gift-9", Money(0, "USD").currency) }
            let made = try await server.gateway.createSession(request, attempt: 1, timeout: SandboxServer.timeout).get()
            let all = try await server.journal.read { book, now in book.allSessions(at: now).map(\.id) }
            expectEqual(made.status, .open)
            expectEqual(all, [made.id])
        }
    }

    @Test(arguments: zip([ManagedPayments.off, .on, .unknown], [[200, 200], [400, 200], [200, 400]]))
    func theSandboxRequiresOrRefusesTheOptOut(account: ManagedPayments, statuses: [Int]) async throws {
        try await SandboxServer.run(managedPayments: account) { server in
            for (field, status) in zip(["", "&managed_payments[enabled]=false"], statuses) {
                let response = try await server.client.execute(
                    uri: "/v1/checkout/sessions",
                    method: .post,
                    headers: [.authorization: "Bearer sk_test_a"],
                    body: ByteBuffer(string: "mode=setup&success_url=https://gala.example" + field)
                )
                expectEqual(response.status.code, status, "\(field)")
            }
        }
    }

    /// After a 500 a session may exist, regardless of the body.
    @Test(arguments: [
        (400, "parameter_unknown", ["false", "absent"]), (400, "", ["false"]), (500, "parameter_unknown", ["false"]),
    ])
    func onlyAnUnknownParameterIsOmittedAndUnderANewKey(status: Int, code: String, sent: [String]) async throws {
        let requests = NIOLockedValueBox<[(key: String?, optOut: String)]>([])
        let header = try require(HTTPField.Name("Idempotency-Key"))
        let router = Router()
        router.post("/v1/checkout/sessions") { request, _ -> Response in
            let optOut = try await StripeForm(body: request)["managed_payments[enabled]"] ?? "absent"
            requests.withLockedValue { $0.append((request.headers[header], optOut)) }
            throw StripeError(status: .init(code: status), code: code, message: "No.", parameter: "managed_payments")
        }
        try await SandboxServer.serve(router) { gateway, _ in
            let response = await gateway.createSession(Self.payment, attempt: 1, timeout: SandboxServer.timeout)
            expectEqual(response.error?.kind, status == 400 ? .rejected : .unknown)
        }
        let seen = requests.withLockedValue { $0 }
        expectEqual(seen.map(\.optOut), sent)
        expectEqual(Set(seen.map(\.key)).count, sent.count)
    }
}
