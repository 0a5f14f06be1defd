import Domain
import HTTPTypes
import HummingbirdTesting
import TestAssertions
import Testing

@testable import APISiteServices
@testable import APIStore

/// A feature's people and steps on a `TestServer`. The extension has the steps that all scenes share.
protocol ServerScene {
    var server: TestServer { get }
    var client: TestServer.Client { get }
    /// The workers that run the scene's jobs; by default, those of the server.
    var workers: JobWorkers { get }
}

extension ServerScene {
    var workers: JobWorkers { server.platform.work.workers }

    func runJobs(after duration: Duration = .zero, steps: Int = 1) async throws {
        try await server.runJobs(after: duration, steps: steps, with: workers)
    }

    /// Signs a user in through the sign-in page, and expects that it succeeds.
    func browser(_ user: TestUser) async throws -> Browser { try await browser(user.username, user.password) }

    func browser(_ username: String, _ password: String) async throws -> Browser {
        let browser = Browser(client.client, confirmingWith: password)
        let form = try await browser.open("/sign-in").form()
        try await expectEqual(browser.send(form, ["username": username, "password": password]).status, 200)
        return browser
    }
}
