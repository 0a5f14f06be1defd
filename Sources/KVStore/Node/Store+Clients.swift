public import Raft

/// Client commands and reads, and their results.
extension Store {
    /// Proposes a command. If it is accepted, exactly one result with `token` follows.
    ///
    /// After ``CommandResult/unknown``, resubmit the command unchanged: its id ensures that it takes effect at most
    /// once.
    public func submit(
        _ command: Command,
        to partition: PartitionID,
        token: RequestToken
    ) throws(RequestRefusal) {
        let bytes: [UInt8]
        do throws(FieldError) { bytes = try command.encoded() } catch { throw .invalid(error) }
        try submit(encoded: bytes, need: command.spaceNeed, to: partition, token: token)
    }

    /// Proposes an encoded command that has already been validated.
    func submit(
        encoded bytes: [UInt8],
        need: SpaceNeed = .data,
        to partition: PartitionID,
        token: RequestToken
    ) throws(RequestRefusal) {
        guard let replica = replicas[partition] else { throw .unknownPartition }
        // Only a leader checks for space; other replicas respond with a leader hint.
        if replica.core.role == .leader, !hasSpace(for: need, in: replica) { throw .diskFull }
        guard pendingCommands < options.maxPendingCommands,
            pendingCommands == 0 || pendingCommandBytes + bytes.count <= options.maxPendingCommandBytes
        else { throw .overloaded }
        defer { touched(replica) }
        let position: LogPosition
        do throws(RaftCore.ProposalRefusal) {
            position = try replica.core.propose(bytes)
        } catch {
            switch error {
            case .notLeader(let leader): throw .notLeader(leader?.node)
            case .transferring(let target): throw .transferring(to: target.node)
            case .overloaded: throw .overloaded
            }
        }
        // Complete any commands left at these indexes by an earlier leadership before adding the new one.
        completeAsUnknown(replica.commands.removeAll(after: position.index.previous))
        replica.commands.append(PendingCommands.Command(token: token, position: position, bytes: bytes.count))
        pendingCommands += 1
        pendingCommandBytes += bytes.count
    }

    /// Starts a linearizable read. If it is accepted, exactly one result with `token` follows. Any replica accepts
    /// reads; a follower obtains the read index from the leader.
    public func read(_ partition: PartitionID, _ query: ReadQuery, token: RequestToken) throws(RequestRefusal) {
        try read(partition, query, token: token, witness: nil)
    }

    func read(
        _ partition: PartitionID,
        _ query: ReadQuery,
        token: RequestToken,
        witness: ReadWitness?
    ) throws(RequestRefusal) {
        guard let replica = replicas[partition] else { throw .unknownPartition }
        do throws(FieldError) { try query.checkLimits() } catch { throw .invalid(error) }
        guard !awaitsSpace else { throw .diskFull }
        guard pendingReads < options.maxPendingReads else { throw .overloaded }
        defer { touched(replica) }
        let number = lastRead + 1
        do throws(RaftCore.ReadRefusal) {
            if let witness {
                try replica.core.requestRead(ReadToken(number), witness: witness.replica, in: witness.term)
            } else {
                try replica.core.requestRead(ReadToken(number))
            }
        } catch {
            switch error {
            case .noLeader: throw .notLeader(nil)
            case .overloaded: throw .overloaded
            }
        }
        lastRead = number
        pendingReads += 1
        replica.reads[number] = Replica.PendingRead(token: token, query: query)
        readDeadlines.append(
            ReadDeadline(tick: now + options.readTimeoutTicks, partition: partition, number: number)
        )
    }

    /// Reads the local replica's applied state, which may be stale. Returns nil if there is no replica or the query
    /// exceeds a limit.
    public func readStale(_ partition: PartitionID, _ query: ReadQuery) throws(StoreError) -> ReadResult? {
        guard let replica = replicas[partition], (try? query.checkLimits()) != nil else { return nil }
        return try callMachine(partition) { () throws(StateMachineError) in try query.evaluate(from: replica.machine) }
    }

    // MARK: Results

    /// Completes the commands proposed at or below the applied entries.
    func completeCommands(_ applied: some Sequence<(Entry, AppliedEntry)>, of replica: Replica) {
        if replica.commands.isEmpty { return }
        for (entry, applied) in applied {
            while let command = replica.commands.removeFirst(through: entry.index) {
                guard command.position == entry.position,
                    case .command(_, let outcome, let firstIndex) = applied.outcome
                else {
                    completeAsUnknown([command])
                    continue
                }
                finish(command, .decided(outcome, at: entry.position, firstIndex: firstIndex))
            }
        }
    }

    func completeAsUnknown(_ commands: [PendingCommands.Command]) {
        for command in commands { finish(command, .unknown) }
    }

    private func finish(_ command: PendingCommands.Command, _ result: CommandResult) {
        pendingCommands -= 1
        pendingCommandBytes -= command.bytes
        answers.append(.command(command.token, result))
    }

    /// Evaluates confirmed reads against the current state machine.
    func release(_ reads: [ReadOutcome], of replica: Replica) throws(StoreError) {
        for read in reads {
            switch read {
            case .failed(let token):
                completeRead(token.rawValue, of: replica, .unconfirmed)
            case .ready(let token, _):
                guard let pending = replica.reads[token.rawValue] else { continue }
                let result = try callMachine(replica.partition) { () throws(StateMachineError) in
                    try pending.query.evaluate(from: replica.machine)
                }
                completeRead(token.rawValue, of: replica, result)
            }
        }
    }

    func completeRead(_ number: UInt64, of replica: Replica, _ result: ReadResult) {
        guard let pending = replica.reads.removeValue(forKey: number) else { return }
        pendingReads -= 1
        answers.append(.read(pending.token, result))
    }

    /// Fails the reads that have timed out.
    func expireReads() {
        while let deadline = readDeadlines.first, deadline.tick <= now {
            readDeadlines.removeFirst()
            guard let replica = replicas[deadline.partition], replica.reads[deadline.number] != nil else { continue }
            replica.core.cancelRead(ReadToken(deadline.number))
            completeRead(deadline.number, of: replica, .unconfirmed)
        }
    }
}
