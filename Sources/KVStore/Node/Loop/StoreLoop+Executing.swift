public import Raft

/// Runs commands to completion across leader changes.
///
///     local leader  ──▶ propose ──▶ result
///     remote leader ──▶ forward ──▶ result, or no response: resend with the same id
///     no leader     ──▶ retry on the next tick
///
/// A node accepts a command if it has a replica or knows the leader. It proposes the command locally or forwards it,
/// and retries under the same id until the outcome is known or the deadline expires. A *refused* command had no effect
/// and never will; an *unknown* outcome could not be determined in time. A forwarded command never counts as refused,
/// because the network may have duplicated it.
extension StoreLoop {
    /// Runs a command, retrying until its outcome is known or the timeout expires. `reply` is called once, unless the
    /// loop fails first.
    ///
    /// - Parameters:
    ///   - partition: A partition of which this node has a replica, or knows the leader.
    ///   - patience: The timeout.
    ///   - trace: A trace id that overrides the one from ``withTrace(_:_:)``.
    ///   - operations: Builds the operations, given the command's globally unique id.
    public func execute(
        on partition: PartitionID,
        patience: Duration,
        trace: String? = nil,
        reply: @escaping (ExecutionResult) -> Void,
        operations: (CommandID) -> [Command.Operation]
    ) {
        if isEnding { return reply(.refused(.stopping)) }
        guard let index = appliedIndex(of: partition) else { return reply(.refused(.unknownPartition)) }
        guard executions.count < options.maxExecutions else { return reply(.refused(.overloaded)) }
        let id = newCommandID()
        let command: [UInt8]
        do throws(FieldError) {
            command = try Command(id: id, mintedAt: index, operations: operations(id)).encoded()
        } catch {
            return reply(.refused(.invalid(error)))
        }
        let timeoutTicks = Int(patience.nanoseconds / options.tick.nanoseconds)
        let number = executions.add(
            Execution(
                partition: partition,
                command: command,
                trace: trace ?? self.trace,
                lastTick: ticks + max(1, timeoutTicks),
                reply: reply
            )
        )
        attempt(number)
        wake()
    }

    private func attempt(_ number: UInt64) {
        guard var execution = executions[number] else { return }
        execution.attempt += 1
        execution.sentTo = nil
        let leader = self.leader(of: execution.partition) ?? execution.hint
        execution.hint = nil
        guard let leader else {
            executions[number] = execution
            return executions.setAlarm(ticks + 1, for: number)
        }
        if leader == node { return propose(execution, number) }
        execution.mayHappen = true
        execution.sentTo = leader
        executions[number] = execution
        executions.setAlarm(ticks + options.store.raft.electionTicks, for: number)
        sendMessage(
            .command(execution.partition, execution.command),
            number,
            incarnation,
            trace: execution.trace,
            to: leader
        )
    }

    private func propose(_ proposed: Execution, _ number: UInt64) {
        var execution = proposed
        defer { executions[number] = execution }
        do throws(RequestRefusal) {
            let requester = Requester<CommandResult>.caller { [unowned self] in take($0, of: number) }
            try submit(encoded: execution.command, to: execution.partition, for: requester)
            execution.mayHappen = true
            execution.sentTo = node
        } catch {
            execution.refusal = error
            if case .transferring(let target) = error { execution.hint = target }
            executions[number] = execution
            executions.setAlarm(ticks + 1, for: number)
        }
    }

    private func take(_ answer: CommandResult, of number: UInt64) {
        switch answer {
        case .decided(let outcome, _, _): finish(number, .decided(outcome))
        case .unknown: tryAgain(number)
        }
    }

    private func tryAgain(_ number: UInt64) {
        executions[number]?.sentTo = nil
        executions.setAlarm(ticks + 1, for: number)
    }

    private func finish(_ number: UInt64, _ answer: ExecutionResult) {
        guard let execution = executions[number] else { return }
        executions[number] = nil
        execution.reply(answer)
    }

    /// Retries or times out the executions whose alarms are due.
    func continueExecutions() {
        while let alarm = executions.takeDue(at: ticks) {
            if alarm.attempt == nil, let execution = executions[alarm.number] {
                finish(alarm.number, execution.timeoutResult)
            } else {
                attempt(alarm.number)
            }
        }
    }

    /// Retries the commands forwarded to a node whose connection was lost.
    func retryExecutions(sentTo other: NodeID) {
        for number in executions.sent(to: other) { tryAgain(number) }
    }

    /// Resends commands after a leader change, since the previous leader is unlikely to respond.
    func redirectExecutions(of partition: PartitionID) {
        guard let leader = leader(of: partition) else { return }
        for number in executions.misdirected(of: partition, leader: leader) { attempt(number) }
    }

    // MARK: Forwarding

    /// Handles the result of a forwarded command.
    func take(_ answer: CommandResult, for message: ForwardedMessage) {
        if isMine(message) { take(answer, of: message.number) }
    }

    /// Handles the refusal of a forwarded command.
    func take(_ refusal: ForwardedMessage.Refusal, for message: ForwardedMessage) {
        guard isMine(message), executions[message.number]?.sentTo == message.from else { return }
        if case .notLeader(let leader) = refusal { executions[message.number]?.hint = leader }
        if refusal == .overloaded { executions[message.number]?.refusal = .overloaded }
        if refusal == .diskFull { executions[message.number]?.refusal = .diskFull }
        tryAgain(message.number)
    }

    private func isMine(_ message: ForwardedMessage) -> Bool {
        message.incarnation == incarnation && executions[message.number] != nil
    }

    /// Proposes a command that another node has forwarded.
    func propose(_ bytes: [UInt8], to partition: PartitionID, for message: ForwardedMessage) {
        guard (try? Command(encoded: bytes)) != nil else {
            return sendMessage(.refused(.invalid), message.number, message.incarnation, to: message.from)
        }
        do throws(RequestRefusal) {
            let requester = Requester<CommandResult>.caller { [unowned self] in
                sendMessage(.answer($0), message.number, message.incarnation, to: message.from)
            }
            try submit(encoded: bytes, to: partition, for: requester)
        } catch {
            sendMessage(
                .refused(ForwardedMessage.Refusal(error)),
                message.number,
                message.incarnation,
                to: message.from
            )
        }
    }

    /// Sends a message. `incarnation` and `number` identify the request, in both directions.
    func sendMessage(
        _ content: ForwardedMessage.Content,
        _ number: UInt64,
        _ incarnation: UInt64,
        trace: String? = nil,
        to other: NodeID
    ) {
        liveness.sent(to: other)
        let message = ForwardedMessage(
            from: node,
            to: other,
            incarnation: incarnation,
            number: number,
            content: content,
            trace: trace
        )
        environment.network.send([.forwarded(message)])
    }
}
