package import APIRequestHandling
import APISiteServices

/// Reports the gateway's errors and the open incidents in the set-up checks, and counts the errors in a metric.
extension Payments {
    /// The incidents that the check `gateway-key` reports.
    private static let keyIncidents = [
        Incident.Kind.gatewayKey, .gatewayPermissions, .gatewayAccount, .gatewayMode, .amountMismatch,
    ].map(\.name)

    /// The incidents that other checks report.
    private static let checkedIncidents =
        ["backup-damage", "backup-drill", "backup-settings"] + CheckCatalog.rules.map(\.name)

    /// The check of the key, and one check for each other open incident.
    func setupChecks() async -> [SetupCheck] {
        let key = await checkKey()
        let reported = Self.checkedIncidents + (key == nil ? [] : Self.keyIncidents)
        let others = await incidents.open().filter { !reported.contains($0.name) }
        return (key.map { [$0] } ?? [])
            + others.map { SetupCheck($0.name, $0.severity == .failure ? .failed : .warning, $0.text) }
    }

    /// Probes the key and the account, and reports errors that only a payment reveals. Returns nil without a gateway.
    func checkKey() async -> SetupCheck? {
        guard let gateway else { return nil }
        let name = "gateway-key"
        var problems: [String]
        switch await probe(gateway, timeout: .seconds(5)) {
        case .success(let found): problems = found.problems
        case .failure(let error):
            let advice =
                error.party == .account
                ? Incident.Kind.gatewayKey.remedy : "Check gateway.url, and that this node can reach it."
            problems = ["The payment gateway does not accept requests (\(error.message)). \(advice)"]
        }
        if problems.isEmpty {
            problems = await incidents.open().filter { Self.keyIncidents.contains($0.name) }.map(\.text)
        }
        guard problems.isEmpty else { return SetupCheck(name, .failed, problems.joined(separator: " ")) }
        return SetupCheck(name, .ok, "The payment gateway accepts the key.")
    }

    func errorMetrics() async -> [MetricFamily] {
        guard hasGateway else { return [] }
        var samples: [MetricFamily.Sample] = []
        for kind in GatewayMonitor.ErrorClass.allCases {
            samples.append(.init(labels: [.init("class", kind.rawValue)], value: Double(await monitor.count(of: kind))))
        }
        let help = "Requests about card payments that the gateway refused or did not answer, except for card errors."
        return [MetricFamily("gala_gateway_errors_total", .counter, help: help, samples: samples)]
    }
}

extension PaymentRoutes: ProbesProvider {}

extension ProblemKind {
    package static let gatewayUnavailable = ProblemKind(
        "gateway-unavailable",
        503,
        "The payment gateway is unavailable."
    )

    /// The problems of every request that presents a card or opens the gateway's page.
    package static let cardProblems = [gatewayUnavailable]
}
