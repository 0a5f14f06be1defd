import Domain
import DomainHarness
import KVService
import KVStore
import ModelStore
import Testing

@testable import API
@testable import APIRequestHandling
@testable import APISiteServices
@testable import APITestSupport

/// Walks a tree of steps. The store is reverted after each branch, so a step sees only what its ancestors have written.
struct WriteScene: Sendable {
    struct Refusal: Error { let text: String }

    let site: MailScene
    let client: TestServer.Client
    let sandbox: SandboxWorld
    let writes: WriteOperations
    var variables: [String: String] = [:]
    /// The request of the last step, if it has succeeded.
    var sent: SentRequest?
    private var ownerKind = OwnerKind.organization

    enum OwnerKind: String, CaseIterable {
        case organization
        /// A user who organizes in their own name.
        case person
        /// An account of the operators' file, which has no user record.
        case `operator`
    }

    var backend: ModelBackend { site.server.backend }
    var database: Database { site.server.platform.services.database }

    static func run(
        _ policy: SecurityPolicy = SecurityPolicy(),
        mode: GatewayMode = .live,
        _ script: @Sendable (WriteScene) async throws -> Void
    ) async throws {
        let sandbox = SandboxWorld()
        sandbox.mode = mode
        let site = try await MailScene(policy, options: .unthrottled, sandbox: sandbox)
        try await site.server.test { client async throws in
            var client = client
            client.logins = nil
            let scene = WriteScene(site: site, client: client, sandbox: sandbox, writes: WriteOperations(site.server))
            try await site.advance(seconds: 1)
            try await script(scene)
        }
    }

    func explore(_ step: WriteStep) async throws {
        for kind in step.ownerKinds(below: ownerKind) {
            var scene = self
            scene.ownerKind = kind
            let start = try await database.snapshot().timestamp
            defer { backend.revert(to: start) }
            guard try await scene.check(step, mustSucceed: kind == .organization && !step.isOptional) else { continue }
            for child in step.children { try await scene.explore(child) }
            // A script may prepare more than an operation needs, so each is also tried as soon as it can be addressed.
            for later in step.children.flatMap(\.descendants) where scene.canSend(later) && !canSend(later) {
                try await scene.attempt(later)
            }
        }
    }

    private func canSend(_ step: WriteStep) -> Bool {
        step.isWrite && !variables.isEmpty && step.inputs.allSatisfy { value(of: $0) != nil }
    }

    private func attempt(_ step: WriteStep) async throws {
        var scene = self
        let start = try await database.snapshot().timestamp
        _ = try await scene.check(step, mustSucceed: false)
        backend.revert(to: start)
    }

    /// Performs a step and its jobs, and returns whether other steps can build on it.
    private mutating func check(_ step: WriteStep, mustSucceed: Bool) async throws -> Bool {
        let start = try await database.snapshot().timestamp
        let label = "\(step.origin) (\(ownerKind)): \(step.verb) \(step.target)"
        var hasSucceeded = true
        do {
            try await perform(step, for: ownerKind)
            if step.verb != "GET" { try await site.advance(seconds: 0) }
        } catch let refusal as Refusal {
            if mustSucceed { Issue.record("\(label) was refused: \(refusal.text)") }
            hasSucceeded = false
        }
        for commit in backend.commitTimestamps(after: start) {
            let report = try await Verification(database).run(at: commit, laneCount: 1) { _ in }
            let namespaces = try await NamespaceVerification(database.snapshot(at: commit))
            let breaches = report.breaches.map(\.detail) + namespaces.breaches
            guard breaches.isEmpty else {
                Issue.record("\(label) fails verification: \(breaches)")
                return false
            }
        }
        return hasSucceeded
    }
}

extension WriteStep {
    /// Returns the kinds of owner for which the step runs, if its parent has run for `parent`.
    func ownerKinds(below parent: WriteScene.OwnerKind) -> [WriteScene.OwnerKind] {
        guard verb == "owner" else { return [parent] }
        return WriteScene.OwnerKind(rawValue: target).map { [$0] } ?? WriteScene.OwnerKind.allCases
    }
}
