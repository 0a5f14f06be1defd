package import DomainCore
import DomainNotifications

extension PaymentsCapability: TestModeProvider {
    package static func testMode(in registry: ServiceRegistry) -> @Sendable () async -> Bool {
        let ledger = LedgerIdentity(registry.services, gateway: registry[PaymentSettings.self].gateway)
        return { await ledger.isTestMode }
    }
}
