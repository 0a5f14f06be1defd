import APIRequestHandling
import KVStore

/// A watch in JSON: one request, a message that confirms it, and then one for each commit.
///
/// Whenever it cannot go on, the response ends, because some clients ignore `canceled`.
struct JSONWatch {
    private let watcher: Watcher

    init(_ etcd: EtcdAPI, _ call: EtcdAPI.Call, _ body: Body) async throws {
        let request = try body.read { try $0.message(1, "create_request") { try WatchRequest(&$0) } }
        guard let request else { throw EtcdError.invalid("create_request", "is required") }
        guard request.start != .zero else { throw EtcdError.invalid("start_revision", "must not be negative") }
        watcher = try await Watcher(request, etcd, call, in: nil)
    }

    /// Runs until the watch fails or the task is cancelled.
    ///
    /// - Throws: Only the errors of `send`.
    func run(_ send: (JSON) async throws -> Void) async throws {
        for answer in watcher.confirmation { try await send(answer.streamed) }
        do {
            try await watcher.run(batchBytes: 0) { answers in
                for answer in answers { try await send(answer.streamed) }
            }
        } catch {
            if !Task.isCancelled { try await send(EtcdError(error).streamed) }
        }
    }
}
