import KVService
import KVStore

/// Serves the most frequent gRPC calls with a callback from the store, because a task would dominate their cost.
///
/// A direct call makes one request to the store. If the call would have to wait for a login, for admission or for memory,
/// or if that request is refused without an effect, a task serves the same step with ``reply(to:_:_:)``.
extension EtcdAPI {
    /// The reply is nil if the call has changed nothing, and a task must serve it.
    typealias DirectCompletion = @Sendable (Result<Reply?, EtcdError>) -> Void

    private enum DirectCall {
        case get(RangeRequest)
        case put(PutRequest)
        case delete(key: [UInt8])
        case lock(MutexRequest)

        init?(_ step: Step) {
            switch step {
            case .range(let request) where request.readsOneValue: self = .get(request)
            case .put(let request) where request.isPlain: self = .put(request)
            case .delete(let request) where request.span.isOneKey && !request.returnsPrevious:
                self = .delete(key: request.span.key)
            default:
                guard let request = MutexRequest(step) else { return nil }
                self = .lock(request)
            }
        }
    }

    /// The same as the default timeout of a transaction.
    private static let putTimeout = Duration.seconds(5)
    /// A call has no request ID, and the store sends no empty one.
    private static let noTrace = ""

    /// Starts a call without a task, if possible.
    ///
    /// - Parameter completion: Called once, on any thread, and possibly before this function returns.
    /// - Returns: The permit to keep until then. If it is nil, `completion` is not called, and a task must serve the call.
    func begin(_ step: Step, _ call: Call, completion: @escaping DirectCompletion) throws -> Permit? {
        guard let direct = DirectCall(step) else { return nil }
        try step.validate()
        guard let view = try openWithoutWaiting(call, for: step.scopes) else { return nil }
        switch direct {
        case .get(let request): return beginGet(request, in: view, completion)
        case .put(let request): return beginPut(request, in: view, completion)
        case .delete(let key): return beginDelete(key, in: view, completion)
        case .lock(let request): return beginLock(request, in: view, completion)
        }
    }

    private func beginGet(
        _ request: RangeRequest,
        in view: NamespaceView,
        _ completion: @escaping DirectCompletion
    ) -> Permit? {
        view.beginRecordRead(of: request.span.key) { [self] result in
            switch result {
            case .success(let current):
                // The task waits for the memory of a large value.
                let holding = Holding.withFreeCredit(in: view)
                completion(
                    .success(try? reply(to: request, record: current.record, revision: current.revision, holding))
                )
            case .failure(let error): completion(Self.result(after: error))
            }
        }
    }

    private func beginPut(
        _ request: PutRequest,
        in view: NamespaceView,
        _ completion: @escaping DirectCompletion
    ) -> Permit? {
        view.beginPut(request.value, at: request.key, timeout: Self.putTimeout, trace: Self.noTrace) { [self] result in
            switch result {
            case .success(let version):
                guard let revision = version.timestamp else { preconditionFailure("a put must have a timestamp") }
                completion(.success(Reply(answer: answer(.put(previous: nil), committedAt: revision))))
            case .failure(.overloaded): completion(.success(nil))
            case .failure(let error): completion(.failure(EtcdError(error)))
            }
        }
    }

    private func beginDelete(
        _ key: [UInt8],
        in view: NamespaceView,
        _ completion: @escaping DirectCompletion
    ) -> Permit? {
        view.beginDelete(key, trace: Self.noTrace) { [self] result in
            switch result {
            case .success(let revision?):
                completion(.success(Reply(answer: answer(.delete(count: 1, previous: []), committedAt: revision))))
            case .success(nil): completion(.success(nil))
            case .failure(let error): completion(Self.result(after: error))
            }
        }
    }

    private func beginLock(
        _ request: MutexRequest,
        in view: NamespaceView,
        _ completion: @escaping DirectCompletion
    ) -> Permit? {
        view.beginRetaking(request.key, among: request.contenders, lease: request.lease, trace: Self.noTrace) {
            [self] result in
            switch result {
            case .success(let record?):
                let content = MutexRequest.result(ofSoleContender: record)
                completion(.success(Reply(answer: answer(content, committedAt: record.modified))))
            case .success(nil): completion(.success(nil))
            case .failure(let error): completion(Self.result(after: error))
            }
        }
    }

    /// Leaves a call to a task if it should be repeated.
    private static func result(after error: any Error) -> Result<Reply?, EtcdError> {
        (error as? TransactionError)?.isContention == true ? .success(nil) : .failure(EtcdError(error))
    }
}
