import APIRequestHandling
import DomainAPIKeys
import KVService
import KVStore

/// One watch. It reads the next writes only when the client has taken the previous ones.
struct Watcher: Sendable {
    /// Sends messages with no other between them.
    typealias Send = ([Answer]) async throws -> Void

    private static let progressInterval = Duration.seconds(10)
    /// Until a watch is this far behind, each new commit has a message of its own. etcd does the same, so some clients
    /// look only at a message's first event.
    private static let maxUnbatchedCommits = 128

    let view: NamespaceView
    /// The first messages: that it was created, and that it has ended if it cannot run.
    private(set) var confirmation: [Answer] = []
    private let etcd: EtcdAPI
    private let request: WatchRequest
    private let caller: Caller?
    private let createdAt: Timestamp
    private var watch: Watch?

    var canRun: Bool { watch != nil }

    init(_ request: WatchRequest, _ etcd: EtcdAPI, _ call: EtcdAPI.Call, in group: WatchGroup?) async throws {
        self.request = request
        self.etcd = etcd
        (view, caller) = try await etcd.open(call, for: [.read])
        if request.span.isOneKey { try view.scope.check(request.span.key) }
        let present = try await view.present()
        createdAt = present.revision
        guard !request.span.isEmpty, request.start != .zero else {
            let reason = request.span.isEmpty ? "mvcc: watcher range is empty" : EtcdError.compacted.message
            confirmation = [etcd.header(present.revision).refusingWatch(because: reason)]
            return
        }
        confirmation = [header(present.revision).with(3, "created", flag: true)]
        do {
            watch = try await view.watch(request.span.selection, from: request.start, present, in: group)
        } catch let error as CompactedError {
            confirmation.append(ending(compactedAt: error.floor))
        }
    }

    /// Sends events until their history is gone or a commit is too large, and then says so.
    ///
    /// - Parameter batchBytes: While it catches up, commits share a message until it has this size.
    /// - Throws: `CancellationError`, or an error after which the client must watch again.
    func run(batchBytes: Int, _ send: Send) async throws {
        guard var watch else { return }
        var sentThrough = watch.cursor.timestamp
        var lastSent = ContinuousClock.now
        do {
            while true {
                let page = try await etcd.nextPage(of: &watch, in: view, for: caller)
                if try await deliver(page.commits[...], batchBytes: batchBytes, send) { lastSent = .now }
                withExtendedLifetime(page) {}
                sentThrough = watch.cursor.timestamp
                if request.reportsProgress, ContinuousClock.now - lastSent >= Self.progressInterval {
                    try await reportProgress(through: sentThrough, send)
                    lastSent = .now
                }
            }
        } catch let error as OversizedCommitError {
            try await send([ending(compactedAt: error.timestamp.next)])
        } catch let error where EtcdError(error) == .compacted {
            let floor = try await retryingDuringOutage { try await view.compactRevision(after: sentThrough) }
            try await send([ending(compactedAt: floor)])
        }
    }

    /// Call it once the client knows of the watch's end, or can get no further message.
    func leaveGroup() { watch?.leaveGroup() }

    /// Returns whether the filters have left an event.
    private func deliver(_ commits: ArraySlice<WatchPage.Commit>, batchBytes: Int, _ send: Send) async throws -> Bool {
        var rest = commits
        var hasSent = false
        let isCatchingUp = commits.count > Self.maxUnbatchedCommits || commits.contains { $0.timestamp <= createdAt }
        while !rest.isEmpty {
            let batch = try await retryingDuringOutage { try await EventBatch(beginning: rest, request, in: view) }
            rest = rest.dropFirst(batch.commitCount)
            let messages = batch.messages(ofBytes: isCatchingUp ? batchBytes : 0, header)
            if messages.isEmpty { continue }
            try await send(messages)
            withExtendedLifetime(batch) {}
            hasSent = true
        }
        return hasSent
    }

    private func reportProgress(through timestamp: Timestamp, _ send: Send) async throws {
        // The client resumes after the reported revision, which must not take it back before its start.
        guard let revision = try? await view.revision(at: timestamp), revision.next >= request.start ?? .zero else {
            return
        }
        try await send([header(revision)])
    }

    private func ending(compactedAt floor: Timestamp) -> Answer {
        header(.zero).with(4, "canceled", flag: true).with(5, "compact_revision", integer: floor.rawValue)
    }

    private func header(_ revision: Timestamp) -> Answer {
        etcd.header(revision).with(2, "watch_id", integer: request.id)
    }
}

extension Answer {
    func refusingWatch(because reason: String) -> Answer {
        with(2, "watch_id", integer: WatchRequest.noID).with(3, "created", flag: true).with(4, "canceled", flag: true)
            .with(6, "cancel_reason", text: reason)
    }
}
