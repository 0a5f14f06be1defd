package import DomainCore

/// A capability that knows whether the cluster's money is test money.
package protocol TestModeProvider: Capability {
    /// Called while notifications are registered: the provider's own services do not exist yet.
    static func testMode(in registry: ServiceRegistry) -> @Sendable () async -> Bool
}

/// The line that opens a receipt, and any other email that names an amount, while the cluster is in test mode.
struct TestModeNote: Sendable {
    let isTestMode: @Sendable () async -> Bool

    /// Returns the note followed by an empty line, or an empty string if the email needs none.
    func text(for notice: Notice, _ facts: [NoticeArgument], in language: Language) async -> String {
        let namesAmount = facts.contains { fact in
            switch fact.value {
            case .money, .share: true
            case .text, .instant: false
            }
        }
        guard notice.topic == .receipts || namesAmount, await isTestMode() else { return "" }
        return switch language {
        case .english: "TEST: This site is in test mode. No real money was moved.\n\n"
        case .german: "TEST: Diese Website ist im Testmodus. Es wurde kein echtes Geld bewegt.\n\n"
        case .spanish: "TEST: Este sitio está en modo de prueba. No se ha movido dinero real.\n\n"
        case .french: "TEST : Ce site est en mode test. Aucun argent réel n’a été transféré.\n\n"
        }
    }
}
