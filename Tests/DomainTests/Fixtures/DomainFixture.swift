import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import DomainCore

/// Services on a model store. The extension has the steps that all fixtures of the domain's tests share.
protocol DomainFixture: Sendable {
    var model: ModelBackend { get }
    var services: Services { get }
    var workers: JobWorkers { get }
}

extension DomainFixture {
    var database: Database { services.database }

    /// Advances the clock by `duration` in equal steps, and runs the jobs that are due after each step.
    ///
    /// - Parameter other: The workers that run the jobs; nil for the fixture's own.
    func runJobs(after duration: Duration = .zero, steps: Int = 1, with other: JobWorkers? = nil) async throws {
        for _ in 0..<steps {
            model.advance(by: duration / steps)
            try await (other ?? workers).drain()
        }
    }

    /// Runs the jobs that are due now, and then those that become due in `duration`.
    func runJobsNowAndAfter(_ duration: Duration, steps: Int = 1) async throws {
        try await runJobs()
        try await runJobs(after: duration, steps: steps)
    }

    /// Verifies the store, and returns the detail of each breach.
    func breaches() async throws -> [String] { try await Verification(database).run().breaches.map(\.detail) }

    /// Expects that the store breaches no rule.
    func verify(sourceLocation: SourceLocation = #_sourceLocation) async throws {
        try await expectEqual(Verification(database).run().breaches, [], sourceLocation: sourceLocation)
    }

    /// Returns the code with which an operation is refused, or nil if it succeeds.
    func refusal<Value>(_ operation: () async throws -> Value) async throws -> String? {
        do {
            _ = try await operation()
            return nil
        } catch let error as DomainError {
            return error.code
        }
    }
}

extension ServiceRegistry {
    /// Builds the services of all capabilities, without mail.
    ///
    /// - Parameter gateway: Nil if only the built-in gateway takes payments.
    init(testing services: Services, gateway: (any PaymentGateway)? = nil, limits: TopUpLimits = MoneyNode.limits) {
        let outside = SimulatedOutbound(seed: 1)
        self.init(
            services,
            organizers: Organizations(services),
            secrets: outside,
            outside: outside,
            bodies: TestBodies(),
            signer: PlainSigner(),
            notifications: NotificationSettings(),
            payments: PaymentSettings(gateway: gateway, builtInGateway: SandboxGateway(), limits: limits),
            tickets: TicketSettings()
        )
        configureOpenPlatform()
    }

    /// Signs up a donor whose display name is `Name of NAME`.
    func signUp(_ name: String) async throws -> UserID {
        let profile = Profile(name: "Name of \(name)", email: "\(name)@example.org")
        let username = try require(Username(name))
        let request = Accounts.SignUp(username: username, passwordHash: "none", profile: profile, roles: .donor)
        return try await Accounts(services, secrets: SeededSecrets()).signUp(request).record.id
    }
}
