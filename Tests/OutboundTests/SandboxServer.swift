import Domain
import FoundationEssentials
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import NIOCore
import PaymentSandbox

@testable import GalaServer
@testable import Outbound

/// The sandbox's gateway on a loopback port, with a Stripe client for it.
struct SandboxServer: Sendable {
    /// For requests that get a response. Other tests may block Swift's threads for many seconds.
    static let timeout = Duration.seconds(100)

    let gateway: StripeGateway
    let journal: GatewayJournal
    let client: any TestClientProtocol

    /// - Parameter directory: A journal to keep. By default a temporary one is used.
    static func run(
        key: String = "sk_test_a",
        directory: String? = nil,
        managedPayments: ManagedPayments = .off,
        methods: [StripeMethod] = [.card],
        _ script: @escaping @Sendable (SandboxServer) async throws -> Void
    ) async throws {
        let path = directory ?? temporaryDirectory()
        defer { if directory == nil { try? FileManager.default.removeItem(atPath: path) } }
        let journal = try GatewayJournal(directory: path)
        let site = "http://sandbox.example"
        let callbacks = GatewayCallbacks(journal, to: [], secret: "whsec_x", site: site)
        let router = Router()
        GatewayRoutes(journal: journal, callbacks: callbacks, apiKey: key, site: site, managedPayments: managedPayments)
            .add(to: router)
        try await serve(router, key: key, methods: methods) {
            try await script(SandboxServer(gateway: $0, journal: journal, client: $1))
        }
        await journal.shutDown()
    }

    static func serve(
        _ router: Router<BasicRequestContext>,
        key: String = "sk_test_a",
        methods: [StripeMethod] = [.card],
        _ script: @escaping @Sendable (StripeGateway, any TestClientProtocol) async throws -> Void
    ) async throws {
        let application = Application(router: router, configuration: .init(address: .hostname("127.0.0.1", port: 0)))
        try await application.test(.live) { client in
            let gateway = StripeGateway(url: "http://127.0.0.1:\(client.port ?? 0)", apiKey: key, methods: methods)
            do { try await script(gateway, client) } catch {
                await gateway.shutDown()
                throw error
            }
            await gateway.shutDown()
        }
    }

    static func temporaryDirectory() -> String {
        "\(FileManager.default.temporaryDirectory.path)/gala-gateway-\(UInt64.random(in: 0 ... .max))"
    }

    @discardableResult
    func post(_ path: String, _ form: String) async throws -> TestResponse {
        try await client.execute(uri: path, method: .post, body: ByteBuffer(string: form))
    }

    func text(_ path: String) async throws -> String {
        String(buffer: try await client.execute(uri: path, method: .get).body)
    }

    /// Charges a card for payment 7 of the ledger `L1`.
    func charge(_ money: Money, _ card: String = "tok_ok") async throws -> PaymentIntent {
        var charge = CardCharge(payment: PaymentID(7), money: money, source: card)
        charge.ledger = "L1"
        let made = try await gateway.createIntent(charge, attempt: .random(in: 0 ... .max), timeout: Self.timeout).get()
        return try await gateway.confirmIntent(
            made.id,
            returnURL: nil,
            isUnattended: false,
            attempt: 1,
            timeout: Self.timeout
        ).get()
    }

    /// Reads pages until there are no more.
    func transactions(after start: String? = nil) async throws -> (all: [BalanceTransaction], cursor: String) {
        var all = [BalanceTransaction]()
        var cursor = start
        while true {
            let page = try await gateway.balanceTransactions(after: cursor, timeout: Self.timeout).get()
            all += page.transactions
            cursor = page.cursor
            if !page.hasMore { return (all, page.cursor) }
        }
    }
}

extension Money {
    init(_ amount: Int64, _ code: String) {
        guard let currency = Currency(code) else { preconditionFailure("\(code) is not a currency") }
        self.init(amount, currency)
    }
}

extension Result {
    var error: Failure? { if case .failure(let error) = self { error } else { nil } }
}
