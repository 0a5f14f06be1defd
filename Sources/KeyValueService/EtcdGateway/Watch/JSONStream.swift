import APIRequestHandling
import KVStore

/// A call in JSON with one request and any number of responses: a watch, or the observation of an election.
///
/// Whenever it cannot go on, the response ends, because some clients ignore a watch's `canceled`.
struct JSONStream {
    private enum Source {
        case watch(Watcher)
        case election(ElectionReader)
    }

    private let source: Source

    init(_ etcd: EtcdAPI, _ call: EtcdAPI.Call, _ body: Body) async throws {
        if call.endpoint == .observe {
            source = .election(try await ElectionReader(etcd, call, body))
            return
        }
        let request = try body.read { try $0.message(1, "create_request") { try WatchRequest(&$0) } }
        guard let request else { throw EtcdError.invalid("create_request", "is required") }
        guard request.start != .zero else { throw EtcdError.invalid("start_revision", "must not be negative") }
        source = .watch(try await Watcher(request, etcd, call, in: nil))
    }

    /// Runs until the call fails or the task is cancelled.
    ///
    /// - Throws: Only the errors of `send`.
    func run(_ send: (JSON) async throws -> Void) async throws {
        do {
            switch source {
            case .election(let reader): try await reader.observe { try await send($0.streamed) }
            case .watch(let watcher):
                for answer in watcher.confirmation { try await send(answer.streamed) }
                try await watcher.run(batchBytes: 0) { answers in
                    for answer in answers { try await send(answer.streamed) }
                }
            }
        } catch {
            if !Task.isCancelled { try await send(EtcdError(error).streamed) }
        }
    }
}
