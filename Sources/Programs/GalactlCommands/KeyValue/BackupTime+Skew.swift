import ArgumentParser
import FoundationEssentials
import GalaClient
import NIOHTTP1

/// For keys, a time in `--at` is cluster time, which stands still while there is no majority, and then needs ten times as
/// long to catch up. A time that was read from a clock then includes later writes. The store does not record past
/// differences, so only the present one can be reported.
extension BackupTime {
    static let keysHelp = ArgumentHelp(
        "A timestamp, or a time such as 2026-11-21T12:00:00Z. After an outage, cluster time is behind the clock.",
        valueName: "time"
    )

    /// A list has the present timestamp, but one of the operators' keys only with a range.
    private static let probe = "?start=&limit=1&keysOnly=true"

    func warnOfSkew(_ client: KeyValueClient) async throws {
        try await warnOfSkew { try await client.transport.send(.init("GET", "/kv" + Self.probe)).body }
    }

    func warnOfSkew(_ cluster: ClusterConnection, _ namespace: NamespaceOptions) async throws {
        try await warnOfSkew { try await cluster.request(.GET, namespace.keysPath() + Self.probe).body }
    }

    private func warnOfSkew(_ list: () async throws -> [UInt8]) async throws {
        struct Page: Decodable { let at: Timestamp? }
        guard let milliseconds else { return }
        let before = Self.clockMilliseconds
        let body = try await list()
        let after = Self.clockMilliseconds
        guard let at = try JSONDecoder().decode(Page.self, from: Data(body)).at else { return }
        let now = Self.milliseconds(of: at.rawValue)
        if let text = Self.warning(about: milliseconds, clusterTime: now, clock: min(before, after)...after) {
            printError(text)
        }
    }

    /// Returns nil if cluster time is within a second of the clock. All times are in milliseconds since 1970.
    static func warning(about time: UInt64, clusterTime: UInt64, clock: ClosedRange<UInt64>) -> String? {
        let lag = clusterTime.distance(to: min(max(clusterTime, clock.lowerBound), clock.upperBound))
        guard lag.magnitude >= 1_000 else { return nil }
        let prelude = "warning: --at is cluster time, which is \(lag.magnitude / 1_000) s"
        guard lag > 0 else { return "\(prelude) ahead of this machine's clock, so earlier writes may be missing." }
        let caughtUp = max(0, time.distance(to: clock.lowerBound)) / 10
        let corrected = text(milliseconds: time - min(time, UInt64(lag + caughtUp)))
        return """
            \(prelude) behind this machine's clock, so later writes may be included. If you read the time from a clock \
            after an outage, use about --at \(corrected). A key's version is always exact.
            """
    }
}
