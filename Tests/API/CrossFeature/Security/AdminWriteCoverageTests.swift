import Domain
import DomainHarness
import HTTPTypes
import KVStore
import ModelStore
import TestAssertions
import Testing

@testable import API
@testable import APIPageFramework
@testable import APIRequestHandling
@testable import APITestSupport
@testable import DomainAccounts

/// Walks all routes and forms as an admin.
@Suite struct AdminWriteCoverageTests {
    @Test func everyExceptionNamesAResource() async throws {
        let service = try await TestServer(sandbox: SandboxWorld()).service
        let unknown = Set(AdminWriteException.all.keys.map(\.path)).subtracting(service.apiPaths + service.pagePaths)
        expectEqual(unknown, [])
    }

    @Test func everyRouteForAdminsRefusesAnOldLoginUnlessItIsExempt() async throws {
        try await StaffScene.run { scene in
            let old = try await scene.oldAdmin()
            for operation in WriteOperations(scene.site.server).all where operation.access == .admins {
                let path = operation.path.dropFirst("/v1".count).replacing(#/\{\w+\}/#, with: "5")
                let response = try await scene.send("\(operation.method) \(path)", as: old.user)
                let isRefused = response.status == 403 && response.code == "recent-login-needed"
                expectEqual(isRefused, operation.exception != .exempt, "\(operation.methodAndPath)")
            }
        }
    }

    /// An admin may also use many routes that are open to users, on records of other people.
    @Test(arguments: try WriteStep.scriptNames())
    func scriptedWritesThatNeedTheAdminRoleAreGuardedAndLoggedInTheirCommit(script: String) async throws {
        try await WriteScene.run { scene in
            var staff = StaffScene(site: scene.site, client: scene.client)
            let agent = try await scene.client.user("theagent")
            try await staff.must(#"PUT /users/\#(agent.id)/roles {"roles": ["agent"]}"#)
            var scene = scene
            scene.variables["oldAgent"] = try await staff.signIn(agent).user.accessToken
            scene.variables["oldAdmin"] = try await staff.oldAdmin().user.accessToken
            for step in try WriteStep.script(named: script) { try await scene.audit(step) }
        }
    }

    @Test func formsThatNeedTheAdminRoleAreGuardedAndLoggedInTheirCommit() async throws {
        try await StaffScene.run { staff in
            let browser = try await staff.oldAdmin().browser
            let token = try await browser.open("/me/password").form().fields["token"] ?? ""
            let old = PageAccessScene.Person(name: "admin", browser: browser, token: token)
            var scene = try await PageAccessScene(staff.site.server, staff.client)
            // Reverting the store does not restore the tokens of a user who was blocked.
            let bystander = try await staff.client.user("bystander").id
            for line in try PageMatrix().lines {
                switch line {
                case .request(let request): try await scene.run(request)
                case .row(let row):
                    let address = scene.filled(
                        row.address,
                        preferring: row.access == .admins ? ["users": bystander] : [:]
                    )
                    try await scene.audit(row, at: address, as: old, staff.site.server)
                }
            }
        }
    }
}

extension APIRequestHandling.Operation {
    fileprivate var exception: AdminWriteException? {
        AdminWriteException.all[Endpoint(method: method, path: routerPath)]
    }
}

extension TestServer {
    /// Runs a request, and returns false if its first commit has no entry of the security log.
    fileprivate func logsFirstCommit(of request: () async throws -> Void) async throws -> Bool {
        let start = try await platform.services.database.snapshot().timestamp
        try await request()
        guard let commit = backend.commitTimestamps(after: start).first else { return true }
        let prefix = SecurityEntry.List.actions.keys(of: nil)
        let newest = try await platform.services.database.snapshot(at: commit).scan(prefix.range, limit: 1)
        return newest.entries.first?.entry.version == commit
    }
}

extension WriteScene {
    fileprivate func audit(_ step: WriteStep) async throws {
        let start = try await database.snapshot().timestamp
        defer { backend.revert(to: start) }
        let operation = writes.operation(of: step)
        if case .users? = operation?.access, step.target.contains("$"), try await succeeds(step, as: "oldAdmin") {
            expect(try await succeeds(step, as: "oldAgent"), "\(step.origin) is not guarded")
        }
        var scene = self
        do {
            let isLogged = try await site.server.logsFirstCommit { try await scene.perform(step, for: .organization) }
            if let operation, operation.access == .admins, operation.exception == nil {
                expect(isLogged, "\(step.origin) is not logged")
            }
        } catch let refusal as Refusal {
            // The scripts' users have no second factor, and do not log in again after a wait.
            let codes = ["second-factor-needed", "recent-login-needed", "waiting-period"]
            expect(step.isOptional || codes.contains { refusal.text.contains($0) }, "\(step.origin): \(refusal.text)")
            return
        }
        if step.verb != "GET" { try await site.advance(seconds: 0) }
        for child in step.children { try await scene.audit(child) }
    }

    private func succeeds(_ step: WriteStep, as caller: String) async throws -> Bool {
        let start = try await database.snapshot().timestamp
        defer { backend.revert(to: start) }
        var scene = self
        scene.variables[(step.caller ?? "owner") + "Token"] = variables[caller]
        do {
            try await scene.perform(step, for: .organization)
            return !backend.commitTimestamps(after: start).isEmpty
        } catch let refusal as Refusal {
            expectNotContains(refusal.text, "unauthenticated", "\(step.origin)")
            return false
        }
    }
}

extension PageAccessScene {
    fileprivate func audit(_ row: PageMatrix.Row, at address: String, as old: Person, _ server: TestServer) async throws
    {
        let exception = AdminWriteException.all[.post(row.path)]
        // Agents handle cases too.
        guard row.hasForm, ![.public, .link, .users].contains(row.access), exception != .exempt,
            !row.path.hasPrefix("/support")
        else { return }
        let recent = try person("operator")
        let page = row.hasPage ? try await undoing { try await recent.browser.open(address) }.page : nil
        for fields in submissions(row, on: page) {
            let typed = fields.merging(["remark": "typed-text"]) { $1 }
            let (refusal, hasWritten) = try await undoing { try await old.post(typed, to: address) }
            expect(!hasWritten, "\(row.path) is not guarded")
            let isAsked = refusal.html.contains("/sign-in/confirm")
            expect(isAsked ? refusal.html.contains("typed-text") : row.access != .admins, "\(row.path)")
            guard isAsked, exception == nil else { continue }

            let start = try await server.platform.services.database.snapshot().timestamp
            var status = 0
            let isLogged = try await server.logsFirstCommit {
                status = try await recent.post(fields, to: address).status
            }
            expect(isLogged || status >= 400, "\(row.path) is not logged")
            server.backend.revert(to: start)
        }
    }
}
