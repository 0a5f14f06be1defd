import Domain
import DomainHarness
import Simulation

extension CardMoneyClient {
    /// Creates the account `user<id>`, with the address `user<id>@example.org`.
    ///
    /// - Parameter mayBeDuplicated: False for a user who may be erased. The id is fixed, so a late duplicate of the
    ///   request would create the erased user again.
    func signUp(_ user: UserID, _ roles: Roles, secrets: SimulatedOutbound, mayBeDuplicated: Bool = true) async throws {
        guard let name = Username("user\(user)") else { return cluster.fail("user \(user) has no valid name") }
        let profile = Profile(name: "User \(user)", email: "user\(user)@example.org", dateOfBirth: nil, location: nil)
        let request = Accounts.SignUp(username: name, passwordHash: "none", profile: profile, roles: roles)
        while true {
            let exists = try await attempt("the sign-up of \(user)", mayBeDuplicated: mayBeDuplicated) { node in
                let services = Services(database: node.database, ids: FixedID(id: user.rawValue))
                do { _ = try await Accounts(services, secrets: secrets).signUp(request) } catch let error as DomainError
                    where error == Accounts.usernameTaken
                {
                    // An earlier attempt has succeeded.
                }
                return true
            }
            if exists == true { return }
            try await cluster.sleep(.milliseconds(50))
        }
    }

    /// Runs all actors concurrently, each in a loop, while `isRunning` returns true.
    func run(_ actors: [ScenarioActor], while isRunning: @escaping @Sendable () -> Bool) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (index, actor) in actors.enumerated() {
                group.addTask {
                    var step = 0
                    while isRunning() {
                        try await cluster.sleep(.milliseconds(Int64(1 + cluster.draw(actor.pause))))
                        step += 1
                        try await actor.act("\(index)-\(step)")
                    }
                }
            }
            try await group.waitForAll()
        }
    }
}

/// Gives a new account the id under which the workload knows its user.
private struct FixedID: IdentifierSource {
    let id: UInt64

    func mint(_ count: Int) -> [UInt64] { Array(repeating: id, count: count) }
    func mint(at homes: [Home]) -> [UInt64] { mint(homes.count) }
    func mintNow(at homes: [Home]) -> [UInt64]? { mint(homes.count) }
}
