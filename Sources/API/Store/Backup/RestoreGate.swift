package import APIRequestHandling
import APISharedServices
package import DomainBackup
package import DomainCore
import HTTPTypes
package import Hummingbird
import KVStore
import NIOCore
import Synchronization

/// Keeps a node's requests and services away from the store while a restore fills it, and until the data of earlier
/// releases is migrated.
///
///     unknown ──▶ restoring ──▶ migrating ──▶ open
///
/// The gate skips each position that does not apply. Every node reads the stored state when it starts, so no restart
/// opens the gate early.
package final class RestoreGate: Sendable {
    private enum Position: UInt8, AtomicRepresentable {
        case open
        /// The node has not read the state yet, and expects no restore.
        case unknown
        case restoring
        case migrating
    }

    package typealias Preparation = @Sendable () async throws -> Void

    /// The node was started with `--restore` in a cluster that is not for one.
    package struct ClusterInUse: Error, CustomStringConvertible {
        package let description = """
            --restore needs a new cluster, but this one holds data, or another node was started without --restore. \
            To restore, start all nodes on empty data directories with --bootstrap --restore.
            """
    }

    package let restore: ClusterRestore
    package let backfills: Backfills
    private let position = Atomic(Position.open)
    private let preparation = Mutex<Preparation>({})
    private let lastReport = Mutex<String?>(nil)

    package init(_ restore: ClusterRestore, backfills: Backfills) {
        self.restore = restore
        self.backfills = backfills
    }

    package var isOpen: Bool { position.load(ordering: .acquiring) == .open }
    package var isRestoring: Bool { position.load(ordering: .acquiring) == .restoring }
    /// Whether the store can be used, but has migrations that are incomplete.
    package var isMigrating: Bool { position.load(ordering: .acquiring) == .migrating }

    /// The progress of the migration, or what it waits for. Nil unless a migration keeps the gate closed.
    package var migration: String? {
        switch position.load(ordering: .acquiring) {
        case .open: nil
        case .unknown, .restoring: lastReport.withLock { $0 }
        case .migrating: lastReport.withLock { $0 } ?? Self.migrationBegins
        }
    }

    package static let migrationBegins = "the migration is beginning"

    /// Sets the text of ``migration``.
    package func report(migration text: String?) { lastReport.withLock { $0 = text } }

    /// Closes the gate until ``refresh()`` finds the cluster open. Call it before the node serves.
    ///
    /// - Parameters:
    ///   - expectsRestore: Whether the node was started with `--restore`.
    ///   - prepare: Runs just before the gate opens after a migration. It must be safe to repeat.
    package func close(expectsRestore: Bool, prepare: @escaping Preparation = {}) {
        preparation.withLock { $0 = prepare }
        position.store(expectsRestore ? .restoring : .unknown, ordering: .releasing)
    }

    /// Reads the stored state.
    ///
    /// - Throws: ``ClusterInUse``, or an error of the store.
    package func refresh() async throws {
        let before = position.load(ordering: .acquiring)
        if before == .open { return }
        if before != .migrating {
            let state = try await restore.join(expectsRestore: before == .restoring)
            guard state.isOpen else {
                report(migration: nil)
                return move(from: before, to: .restoring)
            }
            guard before == .unknown || state.phase == .complete else { throw ClusterInUse() }
        }
        guard try await backfills.areMigrationsComplete() else { return move(from: before, to: .migrating) }
        if before == .migrating { try await preparation.withLock { $0 }() }
        position.store(.open, ordering: .releasing)
    }

    /// Does nothing if a concurrent call of ``refresh()`` has read a later state.
    private func move(from old: Position, to new: Position) {
        _ = position.compareExchange(expected: old, desired: new, ordering: .acquiringAndReleasing)
    }

    /// Chooses the backup. The request can arrive before any node has recorded that the new cluster waits for one.
    func begin(_ source: RestoreState.Source, level: UInt32, advancesClock: Bool) async throws -> RestoreState {
        do { try await refresh() } catch {
            guard error is ClusterInUse else { throw Problem(KeyValueError.noLeader, location: "/v1/restore") }
        }
        if advancesClock { try await restore.advanceClock(past: source, level: level) }
        return try await restore.begin(source, level: level)
    }
}

/// Refuses most requests with 503 while the gate is closed. The fast paths decline all requests meanwhile.
///
/// During a restore or a migration, only `servedPaths` and an operator's login pass. While the state is still unknown,
/// diagnostic reads pass too, and any other request first makes the node read the state.
package struct RestoreMiddleware: RouterMiddleware {
    package typealias Context = APIContext

    private static let servedPaths = ["/livez", "/readyz", "/metrics", "/v1/cluster", "/v1/restore", "/assets"]
    private static let loginBytesLimit = 16 << 10

    private let gate: RestoreGate
    private let sessions: Sessions

    package init(_ gate: RestoreGate, _ sessions: Sessions) {
        self.gate = gate
        self.sessions = sessions
    }

    package func handle(_ request: Request, context: APIContext, next: NextResponder) async throws -> Response {
        if gate.isOpen { return try await next(request, context) }
        let path = request.uri.path
        // The checks of the set-up read the site's records, and each would wait for its timeout.
        if path == "/v1/cluster/checks", gate.migration != nil { throw Problem.migrating }
        if Self.servedPaths.contains(where: { path == $0 || path.hasPrefix($0 + "/") }) {
            return try await next(request, context)
        }
        let isUnknown = !gate.isRestoring && gate.migration == nil
        if isUnknown, Self.isDiagnosticRead(request) { return try await next(request, context) }
        var request = request
        if try await isOperatorLogin(&request) { return try await next(request, context) }
        if isUnknown {
            do { try await gate.refresh() } catch {
                // Operators need the console most without a quorum, and no user can sign in then.
                guard path == "/sign-in" else { throw Problem(KeyValueError.noLeader, location: path) }
                return try await next(request, context)
            }
        }
        guard gate.isOpen else { throw gate.migration == nil ? Problem.restoring : Problem.migrating }
        return try await next(request, context)
    }

    /// Whether a request must be served without a quorum, and so before the state of the restore can be read.
    private static func isDiagnosticRead(_ request: Request) -> Bool {
        guard request.isRead, ConfigurationGate.isExempt(request.uri.path) else { return false }
        return !request.uri.path.hasPrefix("/v1/kv") || (try? Query(of: request).text("consistency")) == "stale"
    }

    /// An operator's account is in a file, so logging in to it does not use the store.
    private func isOperatorLogin(_ request: inout Request) async throws -> Bool {
        guard request.method == .post, request.uri.path == "/v1/sessions",
            let length = request.headers[.contentLength].flatMap({ Int($0) }), length <= Self.loginBytesLimit
        else { return false }
        let body = try await request.collectBody(upTo: length)
        guard case .object(let members)? = try? JSONParser.parse(body),
            !members.contains(where: { $0.name == "email" }),
            case .string(let name)? = members.first(where: { $0.name == "username" })?.value
        else { return false }
        return Username(name).map(sessions.isOperator) ?? false
    }
}

extension Problem {
    static let restoring = Problem(
        status: .serviceUnavailable,
        code: "restoring",
        title: "The cluster is being restored from a backup.",
        headers: [.retryAfter: "30"]
    )

    static let migrating = Problem(
        status: .serviceUnavailable,
        code: "migrating",
        title: "The cluster is converting the data of an earlier release.",
        detail: "An operator sees its progress, or what it waits for, with galactl upgrade status.",
        headers: [.retryAfter: "30"]
    )
}
