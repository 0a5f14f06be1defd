import BackupFormat
import DomainCore
import FoundationEssentials
import GalaClient
import GalaText
import NIOHTTP1
import Synchronization

/// Calls the backup routes. They are all idempotent, so it rides out failovers and rate limits by retrying on any node.
final class BackupClient: FollowedCluster {
    struct RestoreState: Decodable {
        let phase: String
        let loaded: Int
        let opensAt: String?
        /// How many requests with rows to send at once.
        let concurrency: Int
    }

    /// The body of `POST /v1/backup/drills`.
    private struct Outcome: Encodable {
        let destination: String
        var error: String?
        var settings: Bool?
    }

    private static let retryTime = Duration.minutes(2)
    private static let retryDelay = Duration.milliseconds(250)
    /// Leaves space for one more row of the greatest size within the limit of a request.
    private static let batchBytes = 900 << 10

    private let cluster: ClusterConnection
    /// The index of the endpoint that responded last; nil before the first response.
    private let current = Mutex<Int?>(nil)

    init(_ cluster: ClusterConnection) { self.cluster = cluster }

    // MARK: Backup

    func status() async throws -> BackupStatus { try await send(.GET, "/v1/backup").decoded(BackupStatus.self) }

    func page(at timestamp: String, from key: [UInt8], upTo end: [UInt8]) async throws -> BackupPage {
        let range = Self.query(BackupRange(lower: key, upper: end))
        return try BackupPage(await send(.GET, "/v1/backup/rows?at=\(timestamp)&\(range)").body)
    }

    func complete(_ timestamp: String, disk: String?) async throws {
        var body = ["timestamp": timestamp]
        body["disk"] = disk
        _ = try await put("/v1/backup/latest", body)
    }

    func changes(in range: BackupRange, after cursor: UInt64, through: UInt64) async throws -> BackupChangesPage {
        let path = "/v1/backup/changes?after=\(cursor)&at=\(through)&\(Self.query(range))"
        return try BackupChangesPage(await send(.GET, path).body)
    }

    func record(_ progress: ContinuousBackupProgress) async throws {
        _ = try await put("/v1/backup/follower", progress)
    }

    /// Returns the timestamp from which a full backup satisfies the request.
    func requestFull(of id: String) async throws -> UInt64 {
        struct Request: Decodable { let timestamp: String }
        let response = try await send(.POST, "/v1/backup/full-requests", json: ["id": id])
        return try UInt64(response.decoded(Request.self).timestamp) ?? 0
    }

    func reportDrill(of destination: String, error: String?) async throws {
        try await report(Outcome(destination: destination, error: error))
    }

    func reportSettings(in folder: String, error: String?) async throws {
        try await report(Outcome(destination: folder, error: error, settings: true))
    }

    private func report(_ outcome: Outcome) async throws {
        var body = outcome
        body.error = outcome.error.map { String($0.unicodeScalars.prefix(250)) }
        _ = try await send(.POST, "/v1/backup/drills", json: body)
    }

    /// - Parameter id: Nil for all destinations.
    func unfollow(_ id: String?) async throws {
        _ = try await send(.DELETE, "/v1/backup/follower" + (id.map { "?id=\($0)" } ?? ""))
    }

    private static func query(_ range: BackupRange) -> String {
        "from=\(range.lower.hexadecimal)"
            + (range.upper == BackupManifest.endKey ? "" : "&upTo=\(range.upper.hexadecimal)")
    }

    // MARK: Restore

    /// Fails early if no node can be reached or the token is wrong.
    func checkAccess() async throws { _ = try await send(.GET, "/v1/cluster") }

    func beginRestore(_ manifest: BackupManifest, advancesClock: Bool) async throws -> RestoreState {
        struct Choice: Encodable {
            let cluster: String
            let timestamp: String
            let keys: Int
            let level: Int
            let advanceClock: Bool
        }
        let choice = Choice(
            cluster: manifest.cluster,
            timestamp: manifest.timestamp,
            keys: manifest.keys,
            level: manifest.level,
            advanceClock: advancesClock
        )
        return try await put("/v1/restore", choice).decoded(RestoreState.self)
    }

    /// Sends the chain's keys that are not loaded yet, several batches at a time.
    func load(_ chain: BackupChain, _ state: RestoreState, progress: (_ keys: Int) -> Void) async throws {
        var reader = ChainReader(chain)
        for _ in 0..<state.loaded { _ = try reader.next() }
        var offset = state.loaded
        var offsetsInFlight: Set<Int> = []
        try await withThrowingTaskGroup(of: Int.self) { group in
            while let (body, count) = try Self.batch(from: &reader) {
                while offsetsInFlight.count >= state.concurrency, let done = try await group.next() {
                    offsetsInFlight.remove(done)
                }
                offsetsInFlight.insert(offset)
                let confirmed = offsetsInFlight.min() ?? offset
                group.addTask { [offset, backup = chain.manifest.timestamp] in
                    try await self.load(body, at: offset, of: backup, confirmed: confirmed)
                    return offset
                }
                offset += count
                progress(confirmed)
            }
            try await group.waitForAll()
        }
        try await load([], at: offset, of: chain.manifest.timestamp, confirmed: offset)
    }

    private static func batch(from reader: inout ChainReader) throws -> (body: [UInt8], count: Int)? {
        var body = [UInt8]()
        var count = 0
        while body.count < batchBytes, let row = try reader.next() {
            row.encode(into: &body)
            count += 1
        }
        return count == 0 ? nil : (body, count)
    }

    private func load(_ rows: [UInt8], at offset: Int, of backup: String, confirmed: Int) async throws {
        let path = "/v1/restore/rows?backup=\(backup)&offset=\(offset)&confirmed=\(confirmed)"
        _ = try await send(.PUT, path, body: ("application/octet-stream", rows))
    }

    func finishRestore() async throws -> RestoreState {
        try await send(.PUT, "/v1/restore/completion").decoded(RestoreState.self)
    }

    // MARK: Requests

    private func put(_ path: String, _ body: some Encodable) async throws -> ClusterConnection.Response {
        try await send(.PUT, path, json: body)
    }

    private func send(
        _ method: HTTPMethod,
        _ path: String,
        json: some Encodable
    ) async throws -> ClusterConnection.Response {
        try await send(method, path, body: ("application/json", Array(JSONEncoder().encode(json))))
    }

    private func send(
        _ method: HTTPMethod,
        _ path: String,
        body: (type: String, bytes: [UInt8])? = nil
    ) async throws -> ClusterConnection.Response {
        let deadline = ContinuousClock.now + Self.retryTime
        let headers = body.map { [("Content-Type", $0.type)] } ?? []
        var failure = Failure.unreachable("no endpoints are configured")
        var hasResponse: Bool { current.withLock { $0 != nil } }
        repeat {
            let first = current.withLock { $0 } ?? 0
            // The nodes open at different moments after a restore or a migration, so another one may serve already.
            var closedNodes = 0
            for index in cluster.endpoints.indices.map({ ($0 + first) % cluster.endpoints.count }) {
                let endpoint = cluster.endpoints[index]
                do {
                    let response = try await cluster.request(
                        endpoint,
                        method,
                        path,
                        headers: headers,
                        body: body?.bytes
                    )
                    current.withLock { $0 = index }
                    if response.status < 400 { return response }
                    let advice = cluster.advice(for: response.status)
                    failure = .failed("\(endpoint): \(ClusterConnection.problem(response))\(advice)")
                    if Self.isClosed(response) {
                        closedNodes += 1
                    } else if let final = Self.finalError(response, failure) {
                        throw final
                    }
                } catch  where !(error is Failure || error is SnapshotExpired) {
                    // The node or its proxy has responded, so the outage may be short.
                    if error is UnrecognizedResponse || error is RenewalUnavailable {
                        current.withLock { $0 = $0 ?? index }
                    }
                    failure = .unreachable("\(endpoint): \(ClusterConnection.text(error))")
                }
            }
            if closedNodes == cluster.endpoints.count { throw failure }
            if hasResponse { try await Task.sleep(for: Self.retryDelay) }
        } while hasResponse && ContinuousClock.now < deadline
        throw failure
    }

    private static func isClosed(_ response: ClusterConnection.Response) -> Bool {
        ["restoring", "migrating"].contains(code(of: response))
    }

    private static func code(of response: ClusterConnection.Response) -> String? {
        struct Problem: Decodable { let code: String }
        return try? response.decoded(Problem.self).code
    }

    /// Returns nil if the request may succeed later.
    private static func finalError(_ response: ClusterConnection.Response, _ failure: Failure) -> (any Error)? {
        switch (response.status, code(of: response)) {
        case (410, _): return SnapshotExpired()
        case (_, "disk-full"): return failure
        case (408, _), (429, _), (502...504, _): return nil
        default: return failure
        }
    }
}
