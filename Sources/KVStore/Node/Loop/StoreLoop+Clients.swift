import DequeModule
public import Raft

/// Client and operator requests, and the delivery of their results.
extension StoreLoop {
    /// Proposes a command; see ``Store/submit(_:to:token:)``. If this throws, the command has no effect and `reply` is
    /// not called.
    public func submit(
        _ command: Command,
        to partition: PartitionID,
        reply: @escaping (CommandResult) -> Void
    ) throws(RequestRefusal) {
        try submit(command, to: partition, for: .caller(reply))
    }

    func submit(
        _ command: Command,
        to partition: PartitionID,
        for requester: Requester<CommandResult>
    ) throws(RequestRefusal) {
        let bytes: [UInt8]
        do throws(FieldError) { bytes = try command.encoded() } catch { throw .invalid(error) }
        let need = store.isAnyDiskShort ? command.spaceNeed : .data
        try submit(encoded: bytes, need: need, to: partition, for: requester)
    }

    func submit(
        encoded command: [UInt8],
        need: SpaceNeed = .data,
        to partition: PartitionID,
        for requester: Requester<CommandResult>
    ) throws(RequestRefusal) {
        try checkServing()
        let token = lastToken + 1
        // The cluster's own records are small, and needed to back up a full cluster or to replace its nodes.
        let isMetadata = partition == Self.metaPartition && options.placement != nil
        let need = isMetadata && need == .data ? .essential : need
        try store.submit(encoded: command, need: need, to: partition, token: RequestToken(token))
        lastToken = token
        commandRequesters[token] = requester
        wake()
    }

    /// Starts a read; see ``Store/read(_:_:token:)``. If this throws, `reply` is not called.
    public func read(
        _ partition: PartitionID,
        _ query: ReadQuery,
        reply: @escaping (ReadResult) -> Void
    ) throws(RequestRefusal) {
        try read(partition, query, for: .caller(reply))
    }

    func read(
        _ partition: PartitionID,
        _ query: ReadQuery,
        witness: ReadWitness? = nil,
        for requester: Requester<ReadResult>
    ) throws(RequestRefusal) {
        try checkServing()
        let token = lastToken + 1
        try store.read(partition, query, token: RequestToken(token), witness: witness)
        lastToken = token
        readRequesters[token] = requester
        wake()
    }

    /// Creates a replica between turns; see ``Store/create(_:initial:)``.
    public func create(
        _ partition: PartitionID,
        initial configuration: Configuration,
        reply: @escaping (CreationRefusal?) -> Void
    ) {
        betweenTurns.append(.create(partition, configuration, reply))
        wake()
    }

    /// Destroys a replica, between turns; see ``Store/destroy(_:)``.
    public func destroy(_ partition: PartitionID, reply: @escaping () -> Void) {
        betweenTurns.append(.destroy(partition, reply))
        wake()
    }

    /// Changes a group's members; see ``Store/changeMembership(of:_:)``.
    public func changeMembership(
        of partition: PartitionID,
        _ change: MembershipChange
    ) throws(RaftCore.MembershipRefusal) {
        guard state != .over else { throw .notLeader(nil) }
        defer { wake() }
        _ = try store.changeMembership(of: partition, change)
    }

    /// Transfers leadership; see ``Store/transferLeadership(of:to:)``.
    public func transferLeadership(of partition: PartitionID, to target: NodeID) throws(RaftCore.TransferRefusal) {
        guard state != .over else { throw .notLeader(nil) }
        defer { wake() }
        try store.transferLeadership(of: partition, to: target)
    }

    /// Performs an action that must run between turns.
    func perform(_ action: Action) throws(StoreError) {
        switch action {
        case .create(let partition, let configuration, let reply):
            let refusal = refusal(ofCreating: partition, configuration)
            if let failure = refusal?.failure { throw failure }
            reply(refusal)
        case .destroy(let partition, let reply):
            try store.destroy(partition)
            reply()
        case .add(let replica, let configuration): try add(replica, initial: configuration)
        case .remove(let replica): try remove(replica)
        case .survey(let reply): reply(try store.survey())
        case .close:
            // Losing them would only make this node slower to recognize an older copy.
            try? membership?.takeWrite(logLevel: upgrade.log)?.perform(in: logDirectory)
            try store.close()
            finishEnding()
        }
    }

    /// Whether shutdown is waiting only for the current turn.
    var mayClose: Bool {
        betweenTurns.contains { action in
            if case .close = action { true } else { false }
        }
    }

    /// Stops the loop during a turn that is waiting for disk space. None of the turn's writes were acknowledged, and
    /// the next start recovers from the durable state.
    func endWithoutSpace() {
        while let action = betweenTurns.popFirst() {
            if case .create(_, _, let reply) = action { reply(.diskFull) }
        }
        finishEnding()
    }

    private func finishEnding() {
        state = .over
        store.cancelScans()
        failAllPending()
        ending?.completion()
    }

    private func refusal(ofCreating partition: PartitionID, _ configuration: Configuration) -> CreationRefusal? {
        do throws(CreationRefusal) {
            try store.create(partition, initial: configuration)
            return nil
        } catch {
            return error
        }
    }

    private func checkServing() throws(RequestRefusal) {
        if isEnding { throw .stopping }
    }

    // MARK: Results

    func reply(_ result: StoreResult) {
        switch result {
        case .command(let token, let result):
            switch commandRequesters.removeValue(forKey: token.rawValue) {
            case .participant(let own, let number)?: transactions.decided(result, number, own)
            case .caller(let reply)?: reply(result)
            case nil: break
            }
        case .read(let token, let result):
            switch readRequesters.removeValue(forKey: token.rawValue) {
            case .participant(let own, let number)?: transactions.confirmed(result, number, own)
            case .caller(let reply)?: reply(result)
            case nil: break
            }
        }
    }

    var isEnding: Bool { state == .over || ending != nil }

    /// Completes every pending request at shutdown, with an unknown outcome if it may still take effect.
    func failAllPending() {
        transactions.end()
        for token in commandRequesters.keys.sorted() { reply(.command(RequestToken(token), .unknown)) }
        for execution in executions.removeAll() { execution.reply(execution.timeoutResult) }
        failAllRequests()
        failAdminOperations()
        for token in readRequesters.keys.sorted() { reply(.read(RequestToken(token), .unconfirmed)) }
    }
}

/// The recipient of a command's or read's result.
enum Requester<Value> {
    /// A participant's request on a locally led partition, identified by its number.
    case participant(ServedPartition, UInt64)
    case caller((Value) -> Void)
}

extension CreationRefusal {
    /// The fatal store error, if that was the cause.
    fileprivate var failure: StoreError? {
        if case .failed(let error) = self { error } else { nil }
    }
}
