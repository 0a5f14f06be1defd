import Domain
import NIOConcurrencyHelpers

/// The cluster's gateway. It records charges, each of which must reach a wallet.
final class RecordingGateway: BuiltInGateway {
    private let sandbox = SandboxGateway()
    private let charges = NIOLockedValueBox<Set<UInt64>>([])

    var sources: String { sandbox.sources }

    /// The references of all charges that have succeeded or will succeed.
    var taken: [UInt64] { charges.withLockedValue { $0.sorted() } }

    func accepts(_ source: String) -> Bool { sandbox.accepts(source) }

    func charge(_ charge: Charge) async -> ChargeResult {
        let answer = await sandbox.charge(charge)
        if case .declined = answer { return answer }
        _ = charges.withLockedValue { $0.insert(charge.reference) }
        return answer
    }

    func status(of charge: Charge, age: Duration) async -> ChargeResult { await sandbox.status(of: charge, age: age) }
}
