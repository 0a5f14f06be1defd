import APIRequestHandling
import DomainAPIKeys
import KVService
import NIOCore

/// Passes the requests of one call to the etcd gateway, and the responses to the stream's event loop.
struct GRPCResponder: Sendable {
    let etcd: EtcdAPI
    let call: EtcdAPI.Call
    let stream: NIOLoopBound<GRPCStream>

    /// Starts a call on keys without a task. See ``EtcdAPI/begin(_:_:completion:)``.
    func begin(_ step: Step, _ body: Body) throws -> Permit? {
        try etcd.begin(step, call) { result in
            switch result {
            case .success(let reply?): complete(.success(GRPC.message(reply.answer)), keeping: reply.memory)
            case .success(nil): onLoop { $0.serveInTask(body, step) }
            case .failure(let error): complete(.failure(error))
            }
        }
    }

    /// Serves a unary call.
    ///
    /// - Parameter step: The decoded body, if it is a call on keys.
    func serve(_ body: Body, _ step: Step?) async {
        do {
            try Task.checkCancellation()
            guard let remainder = try await respond(to: body, step) else { return }
            try await remainder.send { try await send($0) }
            complete(.success(nil))
        } catch {
            complete(.failure(EtcdError(error)))
        }
    }

    func serve(_ json: JSONExchange, _ body: Body) async {
        do {
            try Task.checkCancellation()
            if call.endpoint?.isJSONStream == true {
                let messages = try await JSONStream(etcd, call, body)
                onLoop { $0.writeHeaders() }
                try await messages.run { try await send($0.line) }
                return complete(.success(nil))
            }
            let response = try await etcd.respond(to: call, target: json.target, body)
            onLoop { $0.complete(response, of: json) }
        } catch {
            complete(.failure(EtcdError(error)))
        }
    }

    /// Serves a stream of watches, of renewals, of an election's leaders, or of the node's health.
    func serve(_ inbox: Inbox) async {
        do {
            if call.endpoint == .healthWatch {
                try await inbox.forEachBatch { try await etcd.health.watch($0[0]) { try await send([$0]) } }
                return complete(.success(nil))
            }
            let (view, _) = try await etcd.open(call, for: [call.endpoint == .keepAlive ? .write : .read])
            onLoop { $0.writeHeaders() }
            if call.endpoint == .watch {
                try await WatchSession(etcd, call, in: view) { try await send($0) }.run(inbox)
            } else if call.endpoint == .observe {
                try await inbox.forEachBatch { requests in
                    try await ElectionReader(etcd, call, requests[0]).observe { try await send([$0]) }
                }
            } else {
                try await inbox.forEachBatch { requests in
                    try await send(retryingDuringOutage { try await etcd.keepAlive(call, requests) })
                }
            }
            complete(.success(nil))
        } catch {
            complete(.failure(EtcdError(error)))
        }
    }

    func didConsume(bytes: Int) { onLoop { $0.didConsume(bytes: bytes) } }

    /// Waits until the namespace may receive a large request, and then lets the client send it.
    func admitRequest(bytes: Int) async {
        do {
            let credit = try await etcd.waitForBodyCredit(bytes: bytes, of: call)
            onLoop { $0.completeAdmission(.success(credit)) }
        } catch {
            let refusal = EtcdError(error)
            onLoop { $0.completeAdmission(.failure(refusal)) }
        }
    }

    /// Completes the call, or else sends the first keys of its response, frees them, and returns the remainder.
    private func respond(to body: Body, _ step: Step?) async throws -> RangeRemainder? {
        let reply =
            if let step { try await etcd.reply(to: step, call, body) } else { try await etcd.reply(to: call, body) }
        let message = GRPC.message(reply.answer, followingBytes: reply.remainder?.sizeBytes ?? 0)
        guard let remainder = reply.remainder else {
            complete(.success(message), keeping: reply.memory)
            return nil
        }
        try await send(message)
        withExtendedLifetime(reply.memory) {}
        return remainder
    }

    /// No other message comes between them.
    private func send(_ answers: [Answer]) async throws {
        var bytes = GRPC.message(answers[0])
        for answer in answers.dropFirst() { bytes.writeImmutableBuffer(GRPC.message(answer)) }
        try await send(bytes)
    }

    private func send(_ bytes: ByteBuffer) async throws {
        let sent = stream.eventLoop.makePromise(of: Void.self)
        onLoop { $0.send(bytes, promise: sent) }
        try await sent.futureResult.get()
    }

    private func complete(_ result: Result<ByteBuffer?, EtcdError>, keeping memory: [Share] = []) {
        onLoop { $0.complete(result, keeping: memory) }
    }

    private func onLoop(_ body: @escaping @Sendable (GRPCStream) -> Void) {
        if stream.eventLoop.inEventLoop { return body(stream.value) }
        stream.eventLoop.execute { [stream] in body(stream.value) }
    }
}
