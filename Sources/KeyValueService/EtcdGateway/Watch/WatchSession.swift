import DomainAPIKeys
import KVService
import KVStore
import Synchronization

/// The watches of one gRPC stream. One task takes the requests in order, one reports progress, and each watch has its own.
///
/// A watch that is cancelled, refused or compacted leaves the stream open. Any other failure ends the stream, because only
/// then does a client resume its watches.
final class WatchSession: Sendable {
    typealias Send = @Sendable ([Answer]) async throws -> Void

    private struct State {
        var watches: [Int64: Task<Void, Never>] = [:]
        var nextID: Int64 = 0
        var isInputClosed = false
        var hasEnded = false
    }

    /// With a value of 1.5 MiB and its predecessor, a message stays below the 4 MiB that most clients take.
    private static let batchBytes = 512 << 10

    private let etcd: EtcdAPI
    private let call: EtcdAPI.Call
    /// The namespace and its epoch when the stream began.
    private let origin: WatchCursor
    private let output: Send
    private let group = WatchGroup()
    private let state = Mutex(State())
    /// Those that arrive during a report share the next one.
    private let progressRequests = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
    private let failures = AsyncStream.makeStream(of: EtcdError.self, bufferingPolicy: .bufferingOldest(1))

    init(_ etcd: EtcdAPI, _ call: EtcdAPI.Call, in view: NamespaceView, send: @escaping Send) {
        self.etcd = etcd
        self.call = call
        output = send
        origin = view.cursor(at: .zero)
    }

    /// Runs until it fails or is cancelled, or until it has no watch after the client's last request. jetcd closes a watcher
    /// in that way, and never resets its stream.
    func run(_ inbox: Inbox) async throws {
        defer { end() }
        try await withThrowingDiscardingTaskGroup { tasks in
            tasks.addTask {
                try await inbox.forEachBatch { for body in $0 { try await self.handle(body) } }
                self.state.withLock { $0.isInputClosed = true }
                self.finishIfUnused()
            }
            tasks.addTask { for await _ in self.progressRequests.stream { try await self.reportProgress() } }
            tasks.addTask { for await failure in self.failures.stream { throw failure } }
        }
        try Task.checkCancellation()
    }

    /// A pending report of progress is still sent, and a pending failure still thrown.
    private func finishIfUnused() {
        guard state.withLock({ $0.isInputClosed && $0.watches.isEmpty }) else { return }
        progressRequests.continuation.finish()
        failures.continuation.finish()
    }

    private func handle(_ body: Body) async throws {
        switch try body.read({ try WatchCommand(&$0) }) {
        case .create(let request): try await create(request)
        case .cancel(let id): state.withLock { $0.watches[id] }?.cancel()
        case .reportProgress: progressRequests.continuation.yield()
        case nil: break
        }
    }

    private func create(_ wanted: WatchRequest) async throws {
        var request = wanted
        guard let id = await freeID(wanted: wanted.id) else {
            return try await refuse(because: "mvcc: duplicate watch ID provided on the WatchStream")
        }
        request.id = id
        let watcher: Watcher
        do {
            watcher = try await makeWatcher(request)
        } catch let error as ServiceError where error.code == .outsidePrefix {
            return try await refuse(because: "rpc error: code = PermissionDenied desc = \(EtcdError(error).message)")
        } catch let error as ServiceError where error.code == .invalid {
            return try await refuse(because: EtcdError(error).message)
        } catch let error as ServiceError where error.code == .overloaded {
            return try await refuse(because: "gala: \(error.detail)")
        }
        try await send(watcher.confirmation)
        state.withLock { state in
            if wanted.id == 0, !wanted.span.isEmpty { state.nextID = id + 1 }
            if watcher.canRun { state.watches[id] = Task { await self.follow(watcher, id: id) } }
        }
    }

    /// Does not wait for a full share of watches to shrink, because the stream's cancellations would wait too.
    private func makeWatcher(_ request: WatchRequest) async throws -> Watcher {
        func attempt() async throws -> Watcher {
            try await retryingDuringOutage(except: .overloaded) { try await Watcher(request, etcd, call, in: group) }
        }
        do { return try await attempt() } catch let error as ServiceError where error.code == .overloaded {
            // The watches that the client has cancelled before this request may not have freed their shares yet.
            for watch in state.withLock({ $0.watches.values.filter(\.isCancelled) }) { await watch.value }
            return try await attempt()
        }
    }

    private func freeID(wanted: Int64) async -> Int64? {
        guard wanted != 0 else {
            return state.withLock { state in (state.nextID...).first { state.watches[$0] == nil } }
        }
        guard let earlier = state.withLock({ $0.watches[wanted] }) else {
            return wanted == WatchRequest.noID ? nil : wanted
        }
        guard earlier.isCancelled else { return nil }
        await earlier.value
        return wanted
    }

    private func follow(_ watcher: Watcher, id: Int64) async {
        do {
            try await watcher.run(batchBytes: Self.batchBytes) { try await send($0) }
        } catch _ where Task.isCancelled {
            // On a task that is not cancelled.
            await Task { await self.confirmCancellation(of: id, in: watcher.view) }.value
        } catch {
            failures.continuation.yield(EtcdError(error))
            // First, so that no report of progress passes over the events that this watch has not sent.
            end()
        }
        watcher.leaveGroup()
        state.withLock { $0.watches[id] = nil }
        finishIfUnused()
    }

    private func confirmCancellation(of id: Int64, in view: NamespaceView) async {
        guard !state.withLock({ $0.hasEnded }) else { return }
        let header = await etcd.promptHeader(of: view)
        try? await send([header.with(2, "watch_id", integer: id).with(4, "canceled", flag: true)])
    }

    private func reportProgress() async throws {
        try await retryingDuringOutage {
            let view = try await etcd.open(call, for: [.read]).view
            // An idle watch may not have noticed yet that it has lost writes.
            guard view.cursor(at: .zero) == origin else {
                throw EtcdError(.unavailable, "gala: the namespace was restored, recovered or replaced")
            }
            try await group.reportProgress(of: view) { revision in
                try await send([etcd.header(revision).with(2, "watch_id", integer: WatchRequest.noID)])
            }
        }
    }

    private func refuse(because reason: String) async throws {
        let view = try await etcd.open(call, for: [.read]).view
        try await send([etcd.promptHeader(of: view).refusingWatch(because: reason)])
    }

    private func send(_ answers: [Answer]) async throws {
        if !state.withLock({ $0.hasEnded }) { try await output(answers) }
    }

    private func end() {
        let watches = state.withLock { state in
            state.hasEnded = true
            return exchange(&state.watches, with: [:])
        }
        for watch in watches.values { watch.cancel() }
    }
}
