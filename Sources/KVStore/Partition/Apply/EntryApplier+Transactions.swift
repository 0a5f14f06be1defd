import Raft

/// Applies transaction steps. Validation and version storage are in the neighbouring extensions.
extension EntryApplier {
    /// Applies any step except a one-round commit, which ``DecodedEntry`` represents separately.
    mutating func apply(
        _ step: TransactionCommand,
        at index: LogIndex
    ) throws(StateMachineError) -> TransactionOutcome {
        switch step {
        case .commitOnce: preconditionFailure("a one-round commit must be decoded as a OneRoundStep")
        case .prepare(let prepare): return try apply(prepare)
        case .commit(let commit): return try apply(commit)
        case .resolve(let id, let anchor, let fate): return try resolve(id, anchor: anchor, fate)
        case .decide(let id, let primary, let now, let mustEnd):
            return try decide(id, primary: primary, now: now, mustEnd: mustEnd, at: index)
        case .settle(let id, let primary): return try settle(id, primary: primary)
        case .collect(let safePoint, let records, let from, let limit):
            return try collect(CollectionBatch(safePoint: safePoint, records: records, from: from, limit: limit))
        case .reserveTimestamps(let below):
            facts.reserved = max(facts.reserved, below)
            return .done
        case .describe(let descriptor): return describe(descriptor)
        }
    }

    // MARK: One round

    /// Applies a one-round transaction at most once, however many copies reach the log.
    ///
    /// The recent commands hold the outcome of the first copy. If they no longer reach back to the index at which the
    /// id was minted, the record under the primary key is used, for as long as it is retained. Without either, the
    /// outcome is unknown.
    mutating func apply(
        _ step: OneRoundStep,
        of command: Command.Head,
        at position: LogPosition
    ) throws(StateMachineError) -> AppliedEntry.Outcome {
        if let earlier = recent.find(command.id) {
            return .command(command.id, earlier.outcome, firstIndex: earlier.index)
        }
        let id = TransactionID(command.id.rawValue)
        guard recent.covers(mintedAt: command.mintedAt, at: position.index) else {
            guard let record = try record(of: id, at: step.footprint.anchorPart), !record.isPending else {
                return .command(command.id, .expired, firstIndex: position.index)
            }
            return .command(command.id, .transaction(record.outcome), firstIndex: position.index)
        }
        let outcome = try apply(step, id, term: position.term)
        if isRemembered(outcome, epoch: step.head.epoch) {
            remember(command.id, .transaction(outcome), at: position.index)
        }
        return .command(command.id, .transaction(outcome), firstIndex: position.index)
    }

    /// Whether an outcome must be remembered to keep a later copy from contradicting it.
    ///
    /// A later copy is never applied in an earlier term, and its timestamp was fetched later. These outcomes are
    /// therefore stable, or change into one another, but never into a commit:
    ///
    /// - outdated: the newer version stays, or is garbage-collected, which makes the start too old;
    /// - too old, too late: the safe point and timestamps only increase;
    /// - wrong partition, if the partition is past the request's epoch: epochs only increase.
    ///
    /// Blocked, needs newer timestamp and wrong term decide nothing. The proposer retries them with the same id, so
    /// they must not be remembered. That leaves a commit; a refusal, whose cause may be gone when the next copy
    /// arrives; and wrong partition if the partition has yet to reach the request's epoch.
    private func isRemembered(_ outcome: TransactionOutcome, epoch: UInt64) -> Bool {
        switch outcome {
        case .committed, .refused: true
        case .wrongPartition(let own): own < epoch
        default: false
        }
    }

    private mutating func apply(
        _ step: OneRoundStep,
        _ id: TransactionID,
        term: Term
    ) throws(StateMachineError) -> TransactionOutcome {
        let commit = step.head
        var footprint = step.footprint
        let timestamp = commit.timestamp
        guard commit.term == term else { return .wrongTerm }
        guard owns(footprint, epoch: commit.epoch) else { return .wrongPartition(epoch: facts.epoch) }
        guard timestamp <= commit.deadline, commit.deadline >= facts.records else { return .tooLate }
        if footprint.isShared, commit.deadline.rawValue - timestamp.rawValue < footprint.uses.count - 1 {
            return .tooLate
        }
        if let start = footprint.start, start < facts.safePoint { return .tooOld }
        guard timestamp > facts.safePoint, timestamp > footprint.start ?? .zero else {
            return .needsNewerTimestamp(key: footprint.anchor)
        }
        let found = try find(footprint.uses, vacantAt: step.vacantAt)
        if let origin = footprint.origin {
            if let obstacle = try restore(footprint, from: origin, over: found, id, at: timestamp) { return obstacle }
            let state = TransactionRecord.State.committed(timestamp, isSettled: true, participants: [])
            try put(TransactionRecord(state, until: commit.deadline), of: id, at: footprint.anchorPart)
            return .committed(timestamp)
        }
        if let obstacle = try obstacle(to: footprint, found, of: id, at: timestamp) { return obstacle }
        try copyCutValues()
        if footprint.isShared {
            try writeShared(footprint.uses, over: found, from: timestamp)
        } else {
            footprint.countWrites(over: found)
            for useIndex in footprint.uses.indices {
                guard let change = footprint.uses[useIndex].change else { continue }
                try write(change, of: footprint.uses[useIndex].key, over: found[useIndex], at: timestamp)
            }
        }
        let anchor = footprint.anchorPart
        if !anchor.isEmpty {
            let others = step.participants
            let state = TransactionRecord.State.committed(timestamp, isSettled: others.isEmpty, participants: others)
            try put(TransactionRecord(state, until: commit.deadline), of: id, at: anchor)
        }
        return .committed(timestamp)
    }

    // MARK: Two phases

    /// Validates and commits the primary's part of a transaction whose other parts are prepared.
    ///
    /// Copies are recognized by the record, not by the recent commands: the participants act on the record, and it
    /// follows its key through splits and merges.
    mutating func apply(
        primaryCommit step: OneRoundStep,
        of command: CommandID,
        at position: LogPosition
    ) throws(StateMachineError) -> AppliedEntry.Outcome {
        let id = TransactionID(command.rawValue)
        let primary = step.footprint.anchorPart
        let settled = try settledRecords(step.settlements)
        let outcome: TransactionOutcome
        if let record = try record(of: id, at: primary) {
            outcome = record.outcome
        } else {
            outcome = try apply(step, id, term: position.term)
        }
        if case .refused = outcome {
            // The cause may be gone when another copy arrives.
            try put(TransactionRecord(.rolledBack, until: step.head.deadline), of: id, at: primary)
        }
        try put(settled)
        return .command(command, .transaction(outcome), firstIndex: position.index)
    }

    private mutating func apply(_ prepare: TransactionPrepare) throws(StateMachineError) -> TransactionOutcome {
        var footprint = Footprint(prepare.draft)
        guard owns(footprint, epoch: prepare.epoch) else { return .wrongPartition(epoch: facts.epoch) }
        let isHome = facts.owns(prepare.primary)
        let record = isHome ? try record(of: prepare.id, at: prepare.primary[...]) : nil
        if let record, !record.isPending { return record.outcome }
        if footprint.anchor != prepare.primary || !isHome,
            let trace = try self.record(of: prepare.id, at: footprint.anchorPart), !trace.isPending
        {
            return trace.outcome
        }
        let own = intents.parts(of: prepare.id)
        if own.contains(where: { $0.step.step == prepare.step }) { return .prepared }
        guard prepare.floor <= prepare.deadline, prepare.deadline >= facts.records else { return .tooLate }
        if let start = prepare.draft.start, start < facts.safePoint { return .tooOld }
        if let key = changedTwice(footprint, own) { return .refused(.wrongType, key: key) }
        let found = try find(footprint.uses, vacantAt: prepare.vacantAt)
        if let obstacle = try obstacle(to: footprint, found, of: prepare.id, at: nil) { return obstacle }
        // The commit timestamp must be above every existing version.
        let floor = max(prepare.floor, found.newest)
        guard floor < prepare.deadline else { return .tooLate }
        footprint.countWrites(over: found)
        hold(footprint, found, prepare, floor: floor)
        if isHome { try putPending(prepare, over: record) }
        return .prepared
    }

    /// Returns the first key that an earlier step of the same attempt also writes. A transaction may write a key only
    /// once.
    private func changedTwice(_ footprint: Footprint, _ own: [IntentTable.Part]) -> [UInt8]? {
        if own.isEmpty { return nil }
        let changed = own.flatMap { $0.intents.filter(\.mode.changes).map(\.key) }
        return footprint.uses.lazy.filter { $0.change != nil }.map { Array($0.key) }.first { changed.contains($0) }
    }

    private mutating func putPending(
        _ prepare: TransactionPrepare,
        over earlier: TransactionRecord?
    ) throws(StateMachineError) {
        var record = TransactionRecord(.pending(expires: prepare.expires), until: prepare.deadline)
        if let earlier, case .pending(let expires) = earlier.state {
            record = TransactionRecord(
                .pending(expires: max(expires, prepare.expires)),
                until: max(earlier.until, prepare.deadline)
            )
            if record == earlier { return }
        }
        try put(record, of: prepare.id, at: prepare.primary[...])
    }

    private mutating func apply(_ commit: TransactionCommit) throws(StateMachineError) -> TransactionOutcome {
        guard facts.owns(commit.primary) else { return .wrongPartition(epoch: facts.epoch) }
        let record = try record(of: commit.id, at: commit.primary[...])
        if let record, !record.isPending { return record.outcome }
        guard commit.epoch == facts.epoch else { return .wrongPartition(epoch: facts.epoch) }
        guard let record, commit.timestamp <= record.until else {
            // A transaction cannot commit without a record or after its deadline. Record the rollback, so that a later
            // copy gets the same outcome even if the primary's prepare arrives in between.
            let until = record?.until ?? commit.timestamp.advancedOrMax(by: TransactionLimits.longestPatience)
            try end(commit.id, primary: commit.primary, .rolledBack, until: until)
            return .rolledBack
        }
        if let part = intents.parts(of: commit.id).first(where: { $0.step.floor >= commit.timestamp }) {
            return .needsNewerTimestamp(key: part.anchor)
        }
        let replaced = try findReplaced(by: commit.id)
        try copyCutValues()
        let state = TransactionRecord.State.committed(
            commit.timestamp,
            isSettled: commit.participants.isEmpty,
            participants: commit.participants
        )
        try put(TransactionRecord(state, until: record.until), of: commit.id, at: commit.primary[...])
        try release(commit.id, .committed(commit.timestamp), over: replaced)
        return .committed(commit.timestamp)
    }

    // MARK: Resolution

    private mutating func resolve(
        _ id: TransactionID,
        anchor: [UInt8],
        _ fate: TransactionFate
    ) throws(StateMachineError) -> TransactionOutcome {
        guard facts.owns(anchor) else { return .wrongPartition(epoch: facts.epoch) }
        let parts = intents.parts(of: id)
        let primary = parts.first?.step.holder.primary ?? anchor
        let isHome = facts.owns(primary)
        let record = isHome ? try record(of: id, at: primary[...]) : nil
        let until = parts.map(\.step.deadline).max() ?? untilUnknown
        var replaced: [LatestVersion?] = []
        switch fate {
        case .rolledBack:
            if let record, !record.isPending {
                // A merge may have brought the record to intents that were on another partition.
                if record.state == .rolledBack { try release(id, .rolledBack, over: []) }
                return .done
            }
            // Record the rollback even without intents, so that a late prepare is refused.
            if try self.record(of: id, at: anchor[...]) == nil || record != nil {
                let rollback = TransactionRecord(.rolledBack, until: record?.until ?? until)
                try put(rollback, of: id, at: isHome ? primary[...] : anchor[...])
            }
        case .committed(let timestamp):
            // Only the commit step on the primary may commit a pending record.
            if let record, record.isPending { return record.outcome }
            if let part = parts.first(where: { $0.step.floor >= timestamp }) {
                return .needsNewerTimestamp(key: part.anchor)
            }
            replaced = try findReplaced(by: id)
            try copyCutValues()
        }
        if !isHome { try leaveTraces(of: parts, id, fate) }
        try release(id, fate, over: replaced)
        return .done
    }

    /// Records the outcome under each step's anchor, where a late copy of the step will find it.
    mutating func leaveTraces(
        of parts: [IntentTable.Part],
        _ id: TransactionID,
        _ fate: TransactionFate
    ) throws(StateMachineError) {
        for part in parts {
            let state: TransactionRecord.State =
                switch fate {
                case .committed(let timestamp): .committed(timestamp, isSettled: true, participants: [])
                case .rolledBack: .rolledBack
                }
            try put(TransactionRecord(state, until: part.step.deadline), of: id, at: part.anchor[...])
        }
    }

    private mutating func decide(
        _ id: TransactionID,
        primary: [UInt8],
        now: Timestamp,
        mustEnd: Bool,
        at index: LogIndex
    ) throws(StateMachineError) -> TransactionOutcome {
        guard facts.owns(primary) else { return .wrongPartition(epoch: facts.epoch) }
        guard let record = try record(of: id, at: primary[...]) else {
            let until = now.advancedOrMax(by: TransactionLimits.longestPatience)
            try end(id, primary: primary, .rolledBack, until: until)
            // One-round transactions are deduplicated through the recent commands.
            let command = CommandID(id.rawValue)
            if recent.find(command) == nil { remember(command, .transaction(.rolledBack), at: index) }
            return .rolledBack
        }
        guard case .pending(let expires) = record.state, mustEnd || now > expires else { return record.outcome }
        try end(id, primary: primary, .rolledBack, until: record.until)
        return .rolledBack
    }

    /// Writes a final record under the primary key and releases this partition's intents.
    private mutating func end(
        _ id: TransactionID,
        primary: [UInt8],
        _ state: TransactionRecord.State,
        until: Timestamp
    ) throws(StateMachineError) {
        try put(TransactionRecord(state, until: until), of: id, at: primary[...])
        try release(id, .rolledBack, over: [])
    }

    private mutating func settle(
        _ id: TransactionID,
        primary: [UInt8]
    ) throws(StateMachineError) -> TransactionOutcome {
        guard facts.owns(primary) else { return .wrongPartition(epoch: facts.epoch) }
        try put(try settledRecords([CleanupBatch.Settlement(id: id, primary: primary)]))
        return .done
    }

    // MARK: Partition maintenance

    private mutating func collect(_ collection: CollectionBatch) throws(StateMachineError) -> TransactionOutcome {
        if facts.isRepartitioning { return .done }
        // Garbage collection reads the engine and counts the rows it removes, so earlier removals must be written
        // first.
        try writeEarlier()
        do {
            let plan = try cacheOnly { try collection.plan(keys, facts, in: engine) }
            let sweep = plan.collector
            facts = plan.facts
            for range in plan.trim?.removedRanges ?? [] { batch.delete(range) }
            for row in plan.trim?.removedRows ?? [] { batch.delete(row) }
            garbage.collectedBytes += sweep.removedBytes
            if let run = sweep.clearedRun { clearedRuns.add(run) }
            for row in sweep.removed { batch.delete(row) }
            for key in sweep.vanished {
                noteRemoval(of: key[...])
                versions.forget(key[...], in: keys.partition)
            }
            for row in sweep.removed where row[keys.prefix.count] == PartitionKeys.Space.records {
                noteChange(ofRecordOf: try PartitionKeys.recordID(ofKey: row))
            }
        } catch {
            throw StateMachineError(error)
        }
        return .done
    }

    private mutating func describe(_ descriptor: PartitionDescriptor) -> TransactionOutcome {
        if descriptor == facts.descriptor { return .done }
        let isNext = facts.descriptor.map { $0.epoch < .max && descriptor.epoch == $0.epoch + 1 } ?? true
        guard isNext, descriptor.id == keys.partition else { return .wrongPartition(epoch: facts.epoch) }
        facts.descriptor = descriptor
        return .done
    }

    private func owns(_ footprint: Footprint, epoch: UInt64) -> Bool {
        // The keys are sorted, so it is enough to check the first and the last.
        guard epoch == facts.epoch, footprint.ranges.allSatisfy({ facts.owns($0) }) else { return false }
        let last = footprint.uses.count - 1
        return last < 0 || facts.owns(footprint.uses[0].key) && facts.owns(footprint.uses[last].key)
    }

    /// The retention deadline for a rollback of a transaction whose own deadline is unknown here.
    private var untilUnknown: Timestamp {
        max(facts.safePoint, facts.records).advancedOrMax(by: TransactionLimits.longestPatience)
    }
}
