import Domain
import Outbound
import ServiceLifecycle

/// Keeps this node's share of `gateway.callsPerSecond` in step with the setting and the number of live nodes.
struct GatewayRateService: Service {
    let gateway: StripeGateway
    let settings: ClusterSettings
    let liveNodes: @Sendable () async -> Int?

    func run() async throws {
        settings.observe { [gateway] in gateway.setRate(callsPerSecond: $0[.gatewayCallsPerSecond]) }
        try? await cancelWhenGracefulShutdown {
            while true {
                if let count = await liveNodes() { gateway.shareRate(among: count) }
                try await Task.sleep(for: .seconds(1))
            }
        }
    }
}
