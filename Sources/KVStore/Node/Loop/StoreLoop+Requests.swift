public import Raft

/// Requests between nodes, other than forwarded commands.
///
///     ask ── request ──▶ requestHandler of the other node
///     reply ◀── response ──┘
extension StoreLoop {
    /// Runs `body` with a trace id, which is attached to everything sent to other nodes before `body` returns.
    public func withTrace<R>(_ trace: String?, _ body: () -> R) -> R {
        let before = self.trace
        self.trace = trace
        defer { self.trace = before }
        return body()
    }

    /// Sends a request to another node. `reply` is called once: with the response, or with nil if the request timed
    /// out, the connection was lost or the node restarted. After nil, the request may or may not have been executed.
    ///
    /// - Parameters:
    ///   - partition: The partition that the request concerns.
    ///   - request: At most ``WireLimits/requestBytes``; a longer request is not sent.
    ///   - patienceTicks: The timeout, in loop ticks.
    ///   - trace: A trace id that overrides the one from ``withTrace(_:_:)``.
    public func ask(
        _ other: NodeID,
        about partition: PartitionID,
        _ request: [UInt8],
        patienceTicks: Int,
        trace: String? = nil,
        reply: @escaping ([UInt8]?) -> Void
    ) {
        ask(other, about: partition, request, timeoutTicks: patienceTicks, trace: trace, for: .caller(reply))
    }

    func ask(
        _ other: NodeID,
        about partition: PartitionID,
        _ request: [UInt8],
        timeoutTicks: Int,
        trace: String?,
        for requester: OutboundRequests.Requester
    ) {
        let ask = OutboundRequests.Request(node: other, requester: requester)
        guard state != .over, other != node, outboundRequests.count < options.maxExecutions else {
            return complete(ask, nil)
        }
        let number = outboundRequests.add(ask, lastTick: ticks + max(1, timeoutTicks))
        sendMessage(.request(partition, request), number, incarnation, trace: trace ?? self.trace, to: other)
    }

    private func complete(_ ask: OutboundRequests.Request, _ response: [UInt8]?) {
        switch ask.requester {
        case .send(let send, let trial):
            transactions.handleResponse(send, trial: trial, response.flatMap { try? PartitionResponse(encoded: $0) })
        case .caller(let reply): reply(response)
        }
    }

    func take(_ message: ForwardedMessage) {
        switch message.content {
        case .command(let partition, let command):
            reportTrace(message, .command(partition))
            propose(command, to: partition, for: message)
        case .answer(let answer): take(answer, for: message)
        case .refused(let refusal): take(refusal, for: message)
        case .request(let partition, let request):
            reportTrace(message, .request(partition))
            serve(request, about: partition, for: message)
        case .response(let response):
            guard message.incarnation == incarnation else { return }
            if let ask = outboundRequests.take(message.number, from: message.from) { complete(ask, response) }
        }
    }

    private func serve(_ request: [UInt8], about partition: PartitionID, for message: ForwardedMessage) {
        guard seenRequests.note(message.number, from: message.from, incarnation: message.incarnation) else { return }
        let question = InboundRequest(from: message.from, incarnation: message.incarnation, number: message.number)
        if partition == Self.nodeItself {
            serveNode(request) { [unowned self] in respond($0, to: question) }
        } else {
            requestHandler?(question, partition, request)
        }
    }

    /// Responds to a request from another node. Does nothing if the loop has stopped.
    public func respond(_ response: [UInt8], to question: InboundRequest) {
        guard state != .over else { return }
        sendMessage(.response(response), question.number, question.incarnation, to: question.from)
    }

    private func reportTrace(_ message: ForwardedMessage, _ work: TracedWork.Kind) {
        guard let onTraced, let trace = message.trace else { return }
        onTraced(trace, TracedWork(from: message.from, kind: work))
    }

    // MARK: Failing pending requests

    /// Fails the requests that have timed out.
    func expireRequests() {
        while let ask = outboundRequests.takeDue(at: ticks) { complete(ask, nil) }
    }

    /// Fails the requests to a node whose connection was lost.
    func failRequests(of other: NodeID) {
        for ask in outboundRequests.takeAll(of: other) { complete(ask, nil) }
    }

    /// Fails the requests to an earlier incarnation of a node, which the new one will never respond to.
    func failRequests(of other: NodeID, before incarnation: UInt64) {
        for ask in outboundRequests.met(other, incarnation: incarnation) { complete(ask, nil) }
    }

    func failAllRequests() {
        for ask in outboundRequests.removeAll() { complete(ask, nil) }
    }
}

/// Identifies a request from another node, for ``StoreLoop/respond(_:to:)``.
public struct InboundRequest: Hashable, Sendable {
    /// The requesting node.
    public let from: NodeID
    /// The incarnation of the requesting node.
    let incarnation: UInt64
    /// The request number, unique within that incarnation.
    let number: UInt64
}

/// Work that a node does for a client request that another node received.
public struct TracedWork: Hashable, Sendable, CustomStringConvertible {
    public enum Kind: Hashable, Sendable {
        /// A command forwarded to this partition.
        case command(PartitionID)
        /// A request about this partition.
        case request(PartitionID)
    }

    /// The requesting node.
    public let from: NodeID
    public let kind: Kind

    /// A description for log messages.
    public var description: String {
        switch kind {
        case .command(let partition): "a command of partition \(partition), from node \(from)"
        case .request(let partition): "a request about partition \(partition), from node \(from)"
        }
    }
}
