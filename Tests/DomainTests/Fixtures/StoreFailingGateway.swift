import Domain
import ModelStore

@testable import DomainPayments

/// Answers each charge with `result`, and makes the store unavailable before the result is recorded.
struct StoreFailingGateway: BuiltInGateway {
    let model: ModelBackend
    var result = ChargeResult.succeeded
    let sources = "tok_ok"

    func accepts(_ source: String) -> Bool { true }

    func charge(_ charge: Charge) async -> ChargeResult {
        model.failures = FailureOdds(noLeader: 1_000)
        return result
    }

    func status(of charge: Charge, age: Duration) async -> ChargeResult { result }
}
