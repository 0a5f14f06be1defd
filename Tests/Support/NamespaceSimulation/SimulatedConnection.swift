import KVService
import KVStore
import Raft
import Simulation

/// Calls the service on simulated nodes, over a network that loses and duplicates requests.
struct SimulatedConnection: NamespaceConnection {
    typealias Node = NamespaceWorkload.Node

    let cluster: SimulatedCluster<Node>
    let keepsHistory: Bool
    var name = NamespaceWorkload.name

    var elapsed: Duration { cluster.elapsed }
    var isFaultPhase: Bool { cluster.isFaultPhase }

    func draw(_ bound: Int) -> Int { cluster.draw(bound) }

    func sleep(_ duration: Duration) async throws { try await cluster.sleep(duration) }

    func create(hasKeyMetadata: Bool = false) async throws -> NamespaceID {
        try await call { node in
            do {
                return try await node.service.create(name, hasKeyMetadata: hasKeyMetadata).id
            } catch let error as ServiceError where error.code == .namespaceExists {
                return try await node.service.namespace(name).id
            }
        }
    }

    func execute(_ request: TransactionRequest) async throws -> CommitResponse {
        let result = try await open { view, _ in try await view.keys.execute(request) }
        cluster.note(result.timestamp.rawValue, "\(request.identity?.id ?? "") committed at \(result.timestamp)")
        let ranges = result.reads?.ranges.map(\.items) ?? []
        return CommitResponse(timestamp: result.timestamp, reads: result.reads?.entries, ranges: ranges)
    }

    func list(_ request: ListRequest) async throws -> ListedPage {
        try await open { view, _ in
            do {
                let page = try await view.keys.list(
                    request.keys,
                    at: request.at,
                    cursor: request.cursor,
                    isReversed: request.isReversed,
                    limit: request.limit
                )
                return ListedPage(items: page.items, next: page.next, watchCursor: view.cursor(at: page.at))
            } catch TransactionError.snapshotTooOld {
                throw ServiceError(.cursorExpired)
            }
        }
    }

    /// Some calls are cancelled, as by a client that disconnects, and some resume in the middle of a page.
    func watch(_ keys: KeySelection, after cursor: WatchCursor, wait: Duration) async throws -> WatchedPage {
        let cancellation: Duration? = percent(10) ? .milliseconds(draw(100)) : nil
        let maxCommits = percent(15) ? 1 + draw(3) : .max
        let page = try await open(wait: wait) { view, host in
            try await withThrowingTaskGroup(of: WatchedPage.self) { group in
                group.addTask {
                    var watch = try await view.watch(keys, after: cursor)
                    let page = try await watch.next(wait: wait)
                    let commits = page.commits.prefix(maxCommits)
                    let next =
                        commits.count < page.commits.count ? watch.cursor(after: commits[maxCommits - 1]) : page.next
                    return WatchedPage(commits: commits.map(\.events), next: next)
                }
                if let cancellation {
                    try await host.sleep(cancellation)
                    group.cancelAll()
                }
                guard let page = try await group.next() else { throw Unavailable() }
                return page
            }
        }
        let through = page.next.timestamp
        cluster.note(through.rawValue, "watched \(page.commits.count) commits from \(cursor.timestamp) to \(through)")
        return page
    }

    func grantLease(ttlSeconds: Int64) async throws -> LeaseID {
        let id = try await open { view, _ in try await view.grantLease(ttlSeconds: ttlSeconds).id }
        cluster.note(id.rawValue, "the lease \(id) has \(ttlSeconds) s")
        return id
    }

    func renewLease(_ id: LeaseID) async throws {
        let renewedAt = try await open { view, _ in try await view.renewLease(id).renewedAt }
        cluster.note(renewedAt.rawValue, "the lease \(id) was renewed at \(renewedAt)")
    }

    func revokeLease(_ id: LeaseID) async throws {
        _ = try await open { view, _ in try await view.revokeLease(id) }
    }

    /// Most requests for a lock or its release begin with a guess, as on the fast path. The others go to the router.
    func lock(_ name: [UInt8], lease: LeaseID, wait: Duration) async throws -> Timestamp {
        let isDirect = percent(70)
        let token = try await open(on: node(for: name), wait: wait) { view, _ in
            let guessed: LockRequest? = try await guess("locks") { reply in
                isDirect ? view.beginLock(name, lease: lease, value: [], trace: "", reply: reply) : nil
            }
            if let guessed { return guessed.token }
            return try await view.lock(name, lease: lease, value: [], wait: wait).token
        }
        cluster.note(token.rawValue, "the lease \(lease) holds \(text(name)) with the token \(token)")
        return token
    }

    func unlock(_ name: [UInt8], token: Timestamp) async throws {
        let isDirect = percent(70)
        try await open(on: node(for: name)) { view, _ in
            let guessed: Timestamp? = try await guess("releases") { reply in
                isDirect ? view.beginUnlock(name, token: token, trace: "", reply: reply) : nil
            }
            if guessed == nil { try await view.unlock(name, token: token) }
        }
    }

    /// Most requests for the quiet lock go to one node, which can then guess its state. Nil stands for any node.
    private func node(for lock: [UInt8]) -> NodeID? {
        lock == NamespaceClients.quietLock && percent(80) ? cluster.nodes.first : nil
    }

    /// Waits for a commit that rests on the node's guess, and counts it under `kind`.
    ///
    /// - Returns: Nil if the node made no guess, or a wrong one.
    func guess<Value: Sendable>(
        _ kind: String,
        _ begin: (@escaping NamespaceView.GuessReply<Value>) -> Permit?
    ) async throws -> Value? {
        var permit: Permit?
        defer { withExtendedLifetime(permit) {} }
        let result: Result<Value?, TransactionError> = await withCheckedContinuation { continuation in
            permit = begin { continuation.resume(returning: $0) }
            if permit == nil { continuation.resume(returning: .success(nil)) }
        }
        let value = try result.get()
        if permit != nil { cluster.count(value == nil ? "\(kind) guessed wrongly" : "\(kind) guessed") }
        return value
    }

    // MARK: Delivery

    func open<Response: Sendable>(
        on target: NodeID? = nil,
        wait: Duration = .zero,
        _ body: @escaping @Sendable (NamespaceView, SimulatedNode) async throws -> Response
    ) async throws -> Response {
        try await call(target, wait: wait) { try await body($0.service.open(name), $0.host) }
    }

    /// - Parameter target: Nil for a random node.
    func call<Response: Sendable>(
        _ target: NodeID? = nil,
        wait: Duration = .zero,
        _ body: @escaping @Sendable (Node) async throws -> Response
    ) async throws -> Response {
        let began = elapsed
        let result = try? await cluster.call(target ?? pick(cluster.nodes), timeout: wait + .seconds(2)) {
            (node) -> Result<Response, any Error> in
            do { return .success(try await body(node)) } catch { return .failure(error) }
        }
        switch result {
        case .success(let response):
            cluster.ended(.answered, since: began)
            return response
        case .failure(let error as ServiceError) where error.code != .overloaded:
            cluster.ended(.answered, since: began)
            throw error
        case .failure(let error as TransactionError):
            if case .invalid = error { cluster.fail("the store rejects a request of the service: \(error)") }
            if case .unreadable = error { cluster.fail("the service cannot read a row: \(error)") }
            cluster.ended(error == .unknown ? .unknown : .refused, since: began)
        case .failure, nil: cluster.ended(.unknown, since: began)
        }
        throw Unavailable()
    }
}
