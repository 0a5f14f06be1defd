import ArgumentParser
import NIOHTTP1

struct LedgerTestMoney: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test-money",
        abstract: "Show the ledger's mode, and the top-ups that the built-in gateway made in a live ledger.",
        discussion: """
            Nobody paid for those top-ups, but their money can be paid out. Payouts show a warning until the sum is \
            accepted or written off. Either way, wallets and events keep the money. The decision cannot be changed.

            EXAMPLES
              galactl ledger test-money
              galactl ledger test-money --write-off
            """
    )

    enum Decision: String, EnumerableFlag {
        case accept
        case writeOff = "write-off"

        static func help(for value: Decision) -> ArgumentHelp? {
            switch value {
            case .accept: "The platform has received the sum in another way: book it to bank."
            case .writeOff: "The platform bears the sum: book it to dispute-loss."
            }
        }
    }

    @Flag var decision: Decision?
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        if let decision {
            let action = decision == .accept ? "Accept" : "Write off"
            try confirmation.require("\(action) the test money? The decision cannot be changed.")
        }
        let mode = try await connection.withCluster(defaultTimeout: LedgerMode.timeoutSeconds) { cluster in
            if let decision {
                _ = try await cluster.request(.POST, "/v1/ledger/test-money/\(decision.rawValue)", isSafeToRetry: true)
            }
            return try await LedgerMode.fetch(cluster)
        }
        if connection.output == .table { Console.write(mode.text) } else { try JSONOutput.write(mode) }
    }
}

/// The ledger's mode as returned by the API, with the top-ups that still need a decision.
struct LedgerMode: Codable, Equatable {
    static let path = "/v1/ledger/mode"
    /// The first request on earlier data reads the history of all card payments.
    static let timeoutSeconds = 120

    let mode: String
    let fixed: Bool
    let gatewayMode: String
    let hasMoney: Bool
    let testMoney: TestMoney?
    var topUps: [TopUp]?

    struct TestMoney: Codable, Equatable {
        let count: Int
        let total: [Amount]
        let unreviewed: [Amount]
        let decision: String?
    }

    struct TopUp: Codable, Equatable {
        let id: String
        let userId: String
        let amount: Int64
        let currency: String
        let createdAt: String
    }

    static func fetch(_ cluster: ClusterConnection) async throws -> LedgerMode {
        var mode = try await cluster.request(.GET, path).decoded(LedgerMode.self)
        if mode.testMoney?.unreviewed.isEmpty == false {
            let topUps: [TopUp] = try await cluster.list("/v1/ledger/built-in-top-ups")
            mode.topUps = topUps.sorted { $0.createdAt < $1.createdAt }
        }
        return mode
    }

    var text: String {
        guard fixed else {
            return "the gateway is in \(gatewayMode) mode; the first payment fixes the ledger's mode for good\n"
        }
        guard mode == "live" else {
            return "the ledger is in test mode; real payments need a new cluster: run galactl setup\n"
        }
        guard let testMoney, testMoney.count > 0 else { return "the ledger is live, and holds no test money\n" }
        let sum = testMoney.total.map(\.text).joined(separator: ", ")
        let summary = "the ledger is live; top-ups of the built-in gateway: \(testMoney.count), worth \(sum)"
        guard let topUps else { return summary + (testMoney.decision == "accept" ? ", accepted\n" : ", written off\n") }
        let rows = topUps.map {
            [$0.id, $0.userId, Amount(amount: $0.amount, currency: $0.currency).text, $0.createdAt]
        }
        return summary + "\n\n" + Table(["TOP-UP", "USER", "AMOUNT", "TIME"], rows).text
            + "\nNobody paid for them. Payouts show a warning until you run galactl ledger test-money with --accept or --write-off.\n"
    }
}
