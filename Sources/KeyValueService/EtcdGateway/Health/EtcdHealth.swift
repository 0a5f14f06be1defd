import APIRequestHandling
import APISharedServices
import HTTPTypes
import NIOCore
import Synchronization

/// Serves the node's readiness in the formats of etcd and of `grpc.health.v1`, for load balancers. It needs no login,
/// and so does not depend on any namespace.
final class EtcdHealth: Sendable {
    private enum Status: String, Enumeration {
        case unknown = "UNKNOWN"
        case serving = "SERVING"
        case notServing = "NOT_SERVING"
        case unknownService = "SERVICE_UNKNOWN"
    }

    private static let pollInterval = Duration.seconds(1)

    private let readiness: @Sendable () async -> [ReadinessCheck]
    /// All streams share one poll in each interval.
    private let poll = Mutex<(end: ContinuousClock.Instant, status: Task<Status, Never>)?>(nil)

    init(readiness: @escaping @Sendable () async -> [ReadinessCheck]) { self.readiness = readiness }

    // MARK: HTTP

    /// `GET /health`. With `serializable=true`, etcd checks only that the process is alive.
    func health(query: [Substring]) async -> PlainResponse {
        let failed = query.contains("serializable=true") ? [] : await checks(query).filter { !$0.holds }
        let reason = failed.isEmpty ? "" : "failed checks: " + failed.map(\.name).joined(separator: ", ")
        let json = JSON.object([("health", .string(String(failed.isEmpty))), ("reason", .string(reason))])
        return PlainResponse(status: failed.isEmpty ? .ok : .serviceUnavailable, body: json.text)
    }

    /// `GET /readyz`. It lists the checks after a failure, or with `verbose`.
    func ready(query: [Substring]) async -> PlainResponse {
        let checks = await checks(query)
        let list = checks.map { $0.holds ? "[+]\($0.name) ok\n" : "[-]\($0.name) failed\n" }.joined()
        guard checks.allSatisfy(\.holds) else { return .text(list, status: .serviceUnavailable) }
        let isVerbose = query.contains { $0 == "verbose" || $0.hasPrefix("verbose=") }
        return .text((isVerbose ? list : "") + "ok\n")
    }

    private func checks(_ query: [Substring]) async -> [ReadinessCheck] {
        await readiness().filter { !query.contains("exclude=\($0.name)") }
    }

    // MARK: gRPC

    /// As in etcd, the only service is the server as a whole, whose name is empty.
    func check(_ body: Body) async throws -> Answer {
        guard try Self.service(in: body).isEmpty else { throw EtcdError(.notFound, "unknown service") }
        return Answer().with(1, "status", choice: await status())
    }

    /// Sends the status, and then each change, until the task is cancelled.
    func watch(_ body: Body, _ send: (Answer) async throws -> Void) async throws {
        let isKnown = try Self.service(in: body).isEmpty
        var sent = Status.unknown
        while true {
            let status = isKnown ? await polledStatus() : .unknownService
            if status != sent { try await send(Answer().with(1, "status", choice: status)) }
            sent = status
            try await Task.sleep(for: Self.pollInterval)
        }
    }

    private static func service(in body: Body) throws -> String { try body.read { try $0.text(1, "service") } }

    private func status() async -> Status { await readiness().allSatisfy(\.holds) ? .serving : .notServing }

    private func polledStatus() async -> Status {
        let task = poll.withLock { poll in
            if let poll, .now < poll.end { return poll.status }
            let task = Task { await self.status() }
            poll = (.now + Self.pollInterval, task)
            return task
        }
        return await task.value
    }
}
