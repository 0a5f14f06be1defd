import API
import DomainHarness
import KVStore
import ModelStore

extension CardSettings {
    static let secret = "whsec_test"

    /// Uses the sandbox as the gateway, on the model's clock.
    init(sandbox: SandboxWorld, _ model: ModelBackend, hasPage: Bool = true) {
        let gateway = SandboxClient(sandbox, now: { Int64(model.estimatedNow.milliseconds) })
        self.init(
            gateway: gateway,
            callbackSecrets: ["whsec_old", Self.secret],
            page: hasPage ? "https://pay.example/card" : nil
        )
    }
}
