import Domain
import DomainHarness
import Simulation

/// The clients and checks of one capability in ``MixedSimulation``. An instance serves one run.
protocol Scenario: Sendable {
    init(seed: UInt64)

    /// Creates the clients' records, usually before the faults begin, and returns the clients. It returns none if the
    /// faults have made it give up.
    func open(_ world: ScenarioWorld) async throws -> [ScenarioActor]

    /// Checks the final state after the faults. It is repeated until it passes, so it may fail while jobs are pending.
    ///
    /// - Returns: The violation, or nil.
    func audit(_ node: PaymentNode, _ world: ScenarioWorld) async throws -> String?
}

/// A client. It is called with a unique name for each step, after a random pause of at most `pause` milliseconds.
typealias ScenarioActor = (pause: Int, act: @Sendable (String) async throws -> Void)

/// The shared state of a run's scenarios.
///
/// Each user has an account named `user<id>`, with the address `user<id>@example.org`.
struct ScenarioWorld: Sendable {
    /// Owns the events of ``sales``, in their personal organization.
    static let organizer = EventStaff.organizer
    static let admin = EventStaff.admin
    /// Further admins, who are therefore support agents too.
    static let agents = [UserID(96), UserID(97)]

    let client: CardMoneyClient
    /// Events with gifts, sales, refunds, disputes and payouts. They may be closed or cancelled at any time.
    let sales: [CardMoneySale]
    /// Two to four ordinary users.
    let payers: [UserID]
    let outside: SimulatedOutbound

    /// For `fail`, `count`, `draw` and `sleep`.
    var cluster: SimulatedCluster<PaymentNode> { client.cluster }
}
