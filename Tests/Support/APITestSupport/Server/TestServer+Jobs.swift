import ModelStore

@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

extension TestServer {
    /// Lets time pass in the store only, so that access tokens stay valid, and runs the jobs that are due.
    func runJobs(after duration: Duration = .zero) async throws {
        backend.advance(by: duration)
        try await platform.work.workers.drain()
    }

    /// Returns new workers that run only some kinds of jobs. `isCall` is true for a kind that calls another service.
    func workers(for isIncluded: (_ kind: JobKind, _ isCall: Bool) -> Bool) async -> JobWorkers {
        let all = await platform.work.workers.handlers
        let handlers = all.kinds.filter { isIncluded($0, all.isCall($0.rawValue)) }.compactMap { all[$0.rawValue] }
        return JobWorkers(platform.services, JobHandlers(handlers), .init(sleep: { _ in }))
    }
}

/// A fixture that is built on a `TestServer`.
protocol ServerScene {
    var server: TestServer { get }
}

extension ServerScene {
    func runJobs(after duration: Duration = .zero) async throws { try await server.runJobs(after: duration) }
}
