package import APIRequestHandling
package import APISiteServices
import HTTPTypes
import KVStore

/// The routes for the ledger's mode (test or live), and for accepting or writing off test money in a live ledger. That
/// money consists of the top-ups that the built-in gateway made, for which no card was charged. The decision cannot be
/// changed afterwards.
package struct TestModeRoutes: PlatformRouteGroup {
    package static let title = "Test mode"
    package static let about = """
        With the built-in gateway, the sandbox or a test key, a cluster is in test mode. The first attempt to pay \
        fixes the mode for good. A node whose gateway has the other mode refuses card payments and top-ups with 503 \
        `gateway-unavailable`.
        """
    package static let problems = [noTestMoney]

    private static let noTestMoney = ProblemKind("no-test-money", 409, "There is no test money to decide on.")

    private let services: Services
    private let ledger: LedgerIdentity
    private let cardTesting: CardTesting

    package init(_ services: APIServices, _ platform: Platform) {
        self.services = platform.services
        ledger = platform.payments.ledger
        cardTesting = platform.payments.cardTesting
    }

    package var routes: [Route] {
        [
            Route(
                .get("/v1/ledger/mode"),
                "Returns the modes of the ledger and of this node's gateway.",
                for: .admins,
                reply: .value(Self.mode)
            ) { _ in
                // If the ledger has money but no mode yet, this stores the mode of this node's gateway.
                let stored = try await ledger.adoptEarlierData()
                let hasMoney = stored == nil ? try await ledger.hasReceivedMoney() : true
                return Mode(
                    stored: stored,
                    gateway: ledger.gatewayMode,
                    hasMoney: hasMoney,
                    testMoney: try await ledger.earlierTestMoney()
                )
            },
            Route(
                .get("/v1/ledger/built-in-top-ups"),
                "Lists the top-ups that the built-in gateway made, in no particular order.",
                details: "A page may be empty and still have a next page.",
                for: .admins,
                reply: .page(Self.topUp)
            ) { call in
                try await BuiltInTopUps(services).list(call.page)
            },
            review(.accept, "Accepts a live ledger's built-in top-ups as money that the platform's bank has received."),
            review(.writeOff, "Writes off a live ledger's built-in top-ups to `dispute-loss`."),
        ]
    }

    private func review(_ decision: EarlierTestMoney.Decision, _ summary: String) -> Route {
        Route(
            .post("/v1/ledger/test-money/\(decision.name)"),
            summary,
            details: "Idempotent. Wallets and events keep the money, and payouts no longer show a warning.",
            for: .admins,
            reply: .value(Self.testMoney),
            problems: [Self.noTestMoney, .illegalTransition]
        ) { call in
            try await ledger.review(decision, by: call.user())
        }
    }

    // MARK: Checks and metrics

    package func setupChecks() async -> [SetupCheck] {
        do {
            var checks = [SetupCheck(stored: try await ledger.storedMode(), ledger).tolerated()]
            if try await !ledger.unreviewedTestMoney().isEmpty {
                let detail = "the live ledger holds top-ups of the built-in gateway: run galactl ledger test-money"
                checks.append(SetupCheck("test-money", .warning, detail))
            }
            return checks
        } catch {
            return [
                SetupCheck("mode", .failed, "the ledger's mode cannot be read: try again once the cluster is ready")
            ]
        }
    }

    package func metrics() async -> [MetricFamily] {
        let mode = ledger.lastKnownMode
        let byEvent = await cardTesting.counts.byEvent.map {
            MetricFamily.Sample(labels: [.init("event", $0.event.description)], value: Double($0.count))
        }
        return [
            MetricFamily(
                "gala_test_mode",
                .gauge,
                help: "1 if the ledger's money is test money.",
                value: mode == .test ? 1 : 0
            ),
            MetricFamily(
                "gala_gateway_mode_mismatch",
                .gauge,
                help: "1 if this node refuses payments because its gateway does not have the ledger's mode.",
                value: mode == ledger.gatewayMode ? 0 : 1
            ),
            MetricFamily(
                "gala_card_declines_total",
                .counter,
                help: "Declined cards that count against a limit.",
                value: Double(await cardTesting.counts.total)
            ),
            MetricFamily(
                "gala_event_card_declines_total",
                .counter,
                help: "Declined cards by event, only for the events with the latest declines.",
                samples: byEvent
            ),
        ]
    }

    // MARK: Schemas

    private struct Mode: Sendable {
        let stored: GatewayMode?
        let gateway: GatewayMode
        let hasMoney: Bool
        let testMoney: EarlierTestMoney?
    }

    private static let modes = [GatewayMode.test.rawValue, GatewayMode.live.rawValue]

    private static let mode = ResponseSchema<Mode>(
        "LedgerMode",
        [
            .choice("mode", modes, "The stored mode or, until there is one, the gateway's.") {
                ($0.stored ?? $0.gateway).rawValue
            },
            .flag("fixed", "Whether the mode is stored.") { $0.stored != nil },
            .choice("gatewayMode", modes) { $0.gateway.rawValue },
            .flag("hasMoney", "Whether the mode is stored, or the ledger has a top-up or a card payment.") {
                $0.hasMoney
            },
            .member("testMoney", testMoney, .orAbsent, "In a live ledger.") { $0.testMoney },
        ]
    )

    private static let testMoney = ResponseSchema<EarlierTestMoney>(
        "TestMoney",
        [
            .integer("count", "The number of top-ups that the built-in gateway made.") { $0.count },
            .member("total", .list(of: .money)) { $0.total.all },
            .member("unreviewed", .list(of: .money), "Neither accepted nor written off.") { $0.unreviewed.all },
            .text("decision", .orAbsent, "`accept` or `write-off`.") { $0.decision?.name },
            .id("decidedBy", .orAbsent) { $0.decidedBy },
            .time("decidedAt", .orAbsent) { $0.decidedAt },
        ]
    )

    private static let topUp = ResponseSchema<TopUp>(
        "BuiltInTopUp",
        [
            .id("id") { $0.id },
            .id("userId") { $0.user },
            .integer("amount") { $0.money.amount },
            .currency("currency") { $0.money.currency },
            .time("createdAt") { $0.begun },
        ]
    )
}

extension SetupCheck {
    /// Compares the ledger's stored mode with that of this node's gateway.
    init(stored: GatewayMode?, _ ledger: LedgerIdentity) {
        let restart = "run galactl setup with the live key to start a new cluster; test money cannot become real"
        let (status, detail): (Status, String) =
            switch (stored, ledger.gatewayMode) {
            case (.live, .live), (nil, .live): (.ok, "live: payments move real money")
            case (nil, .test):
                (
                    .warning,
                    "test mode: no real money moves. To go live, run galactl setup with a live key"
                )
            case (.test, .test): (.warning, "test mode: no real money moves. To go live, \(restart)")
            case (.test, .live):
                (
                    .failed,
                    "the ledger holds test money but the key is live, so payments are refused. Use a test key again, or \(restart)"
                )
            case (.live, .test):
                (
                    .failed,
                    "the ledger is live but this node has \(ledger.hasGateway ? "a test key" : "no gateway"), so it refuses payments. Set gateway.url, put the live key into gateway.secrets, and restart it"
                )
            }
        self.init("mode", status, detail)
    }
}
