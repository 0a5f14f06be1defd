/// Orders messages relative to disk writes.
///
/// A payload's type determines whether it must wait for the disk, so a vote or acknowledgement cannot be sent early by
/// mistake: ``LeavesAtOnce`` goes through `send`, ``LeavesOnceDurable`` through `sendOnceDurable`, and nothing else
/// creates envelopes.
///
///     events ──▶ core ──▶ effects.messages ──────────────────────────────▶ network
///                  │  └──▶ effects.persist ──▶ log, sync ──┐
///                  └──▶ held ◀─── persisted(through:) ─────┘──▶ effects.messages
extension RaftCore {
    /// Moves all pending effects into `effects`, reusing its storage.
    public mutating func takeEffects(into effects: inout Effects) {
        issueWrite()
        if role == .leader { flushAsLeader() }
        if self.effects.committed == nil { self.effects.committed = log.takeCommitted(maxBytes: options.maxApplyBytes) }
        releaseConfirmedReads()
        swap(&effects, &self.effects)
        self.effects.removeAll()
    }

    /// Removes and returns all pending effects.
    public mutating func takeEffects() -> Effects {
        var taken = Effects()
        takeEffects(into: &taken)
        return taken
    }

    /// Takes the next committed entries ahead of the other effects. Returns nil if there are none or a batch is still
    /// being applied.
    public mutating func takeCommitted() -> CommittedEntries? { log.takeCommitted(maxBytes: options.maxApplyBytes) }

    /// Takes messages ahead of the other effects, for a runtime that cannot start a write yet. A leader's new entries
    /// are included. Returns nothing while a notice is pending: the runtime must see the state change before any
    /// replies to these messages.
    public mutating func takeMessages() -> [Envelope] {
        guard effects.notices.isEmpty else { return [] }
        if role == .leader { flushAsLeader() }
        if effects.messages.isEmpty { return [] }
        defer { effects.messages = [] }
        return effects.messages
    }

    /// Takes only the messages that keep a leader in place, for a runtime whose disk is busy. They guarantee nothing
    /// about the disk. They may overtake notices: a reply can at most confirm a leader's reads, and a replica cannot
    /// lose and regain its leadership without a write.
    package mutating func takeHeartbeats() -> [Envelope] {
        func keepsLeader(_ envelope: Envelope) -> Bool {
            switch envelope.message {
            case .heartbeat, .heartbeatReply, .quiesce, .wakeRequest: true
            default: false
            }
        }
        defer { effects.messages.removeAll(where: keepsLeader) }
        return effects.messages.filter(keepsLeader)
    }

    /// Takes a leader's reads ahead of the other effects. Returns nothing on other replicas, whose reads must not
    /// overtake the step-down notice.
    public mutating func takeReadsOfLeader() -> [ReadOutcome] {
        guard role == .leader else { return [] }
        releaseConfirmedReads()
        if effects.reads.isEmpty { return [] }
        defer { effects.reads.removeAll() }
        return effects.reads
    }

    /// Reports that all writes through `id` are durable. Completions may be late, duplicated or reordered.
    public mutating func persisted(through id: PersistID) {
        guard let last = writes.complete(through: id) else { return }
        log.markDurable(through: last)
        if let install = installing, install <= id {
            installing = nil
            log.markRestored()
            takeOverLeadership()
        }
        while let next = held.first, next.until <= id {
            effects.messages.append(next.envelope)
            held.removeFirst()
        }
        if let own = ownVote, own <= id {
            ownVote = nil
            countOwnVote()
        }
        if role == .leader { advanceCommit() }
        evictEntries()
    }

    /// Reports that the state machine has applied all entries through `index`. After a restart it may resume from this
    /// index or a lower one.
    public mutating func applied(through index: LogIndex) {
        if let configuration = log.apply(through: index) {
            adopt(configuration)
            // A campaign may have waited for it.
            retryEarlyCampaign()
        }
        evictEntries()
        if role == .leader {
            noticeSettlement()
            leaveJointConfiguration()
            continueTransfer()
        }
        takeOverLeadership()
        resumeDeferredCampaign()
    }

    /// Trims the entry cache. Entries that all members have are subject to a smaller limit.
    private mutating func evictEntries() {
        log.evict(downTo: options.entryCacheBytes)
        var spread = log.applied
        for peer in peers.indices { spread = min(spread, peers[peer].match) }
        log.evict(through: spread, downTo: options.spreadEntryBytes)
    }

    /// Reports that the log is about to discard entries through `index`.
    ///
    /// - Precondition: The entries are applied and durable, and the state machine would recover to at least `index`
    ///   after a crash.
    public mutating func compact(through index: LogIndex) { log.compact(through: index) }

    // MARK: Sending

    /// Drops pending messages, as the network might. For a runtime that cannot send for a long time.
    public mutating func dropMessages() { effects.messages.removeAll() }

    mutating func send(_ payload: some LeavesAtOnce, to receiver: NodeID) {
        effects.messages.append(envelope(payload, to: receiver))
    }

    mutating func sendOnceDurable(_ payload: some LeavesOnceDurable, to receiver: NodeID) {
        let envelope = envelope(payload, to: receiver)
        guard let until = newestWrite else {
            effects.messages.append(envelope)
            return
        }
        let new = HeldEnvelope(until: until, envelope: envelope)
        if let last = held.last, new.replaces(last) { held.removeLast() }
        held.append(new)
    }

    private func envelope(_ payload: some MessagePayload, to receiver: NodeID) -> Envelope {
        Envelope(partition: partition, from: id, to: receiver, term: term, message: payload.asMessage)
    }

    // MARK: Writing

    /// The write after which all current in-memory state is durable, or nil if it already is.
    var newestWrite: PersistID? {
        if needsWrite { return writes.newest.next }
        return writes.isEmpty ? nil : writes.newest
    }

    /// Checked on every event. Inlined because a call would copy the whole core.
    @inline(__always)
    var needsWrite: Bool {
        log.unwritten <= log.lastIndex || hasUnwrittenHardState || unwrittenSnapshot != nil
    }

    /// Every write includes the hard state, so a replica that stores a configuration entry also stores that the
    /// previous one is committed.
    private mutating func issueWrite() {
        guard needsWrite else { return }
        precondition(effects.persist == nil, "effects are handed out once")
        let entries = log.takeUnwritten()
        effects.persist = PersistRequest(
            id: writes.begin(last: log.lastIndex),
            hardState: HardState(term: term, vote: vote, commit: log.committed),
            snapshot: unwrittenSnapshot,
            entries: entries
        )
        hasUnwrittenHardState = false
        writtenCommit = log.committed
        unwrittenSnapshot = nil
    }
}
