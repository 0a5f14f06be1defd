import ModelStore

@testable import APISiteServices
@testable import APIStore
@testable import DomainCore

extension TestServer {
    /// Lets `duration` pass in equal steps, and runs the jobs that are due after each step. The time passes in the store
    /// only, so that access tokens stay valid.
    ///
    /// - Parameter workers: The workers that run the jobs; nil for those of this node.
    func runJobs(after duration: Duration = .zero, steps: Int = 1, with workers: JobWorkers? = nil) async throws {
        for _ in 0..<steps {
            backend.advance(by: duration / steps)
            try await (workers ?? platform.work.workers).drain()
        }
    }

    /// Returns new workers that run only some kinds of jobs. `isCall` is true for a kind that calls another service.
    func workers(for isIncluded: (_ kind: JobKind, _ isCall: Bool) -> Bool) async -> JobWorkers {
        let all = await platform.work.workers.handlers
        let handlers = all.kinds.filter { isIncluded($0, all.isCall($0.rawValue)) }.compactMap { all[$0.rawValue] }
        return JobWorkers(platform.services, JobHandlers(handlers), .init(sleep: { _ in }))
    }
}
