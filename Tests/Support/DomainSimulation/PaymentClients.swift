import Domain
import DomainHarness
import Simulation

/// Simulated clients that a capability adds to ``PaymentWorkload``.
protocol PaymentClients: Sendable {
    /// The name of the counter that receives the result of ``count(_:_:)``.
    var counterName: String { get }

    /// Sends requests as `user` until the fault phase ends.
    func run(as user: UserID, causes: [EventID], _ cluster: SimulatedCluster<PaymentNode>) async throws

    /// Brings all requests to a known outcome.
    func finish(_ users: [UserID], _ cluster: SimulatedCluster<PaymentNode>) async throws

    /// Returns a description of a violated rule, or nil if all hold.
    func audit(_ users: [UserID], _ node: PaymentNode) async throws -> String?

    /// Returns the amount of work that was done, for coverage.
    func count(_ users: [UserID], _ node: PaymentNode) async throws -> Int
}

/// A capability that takes part in ``PaymentWorkload``. Declare the conformance next to its clients.
protocol PaymentClientsProvider: Capability {
    static func makePaymentClients() -> any PaymentClients
}
