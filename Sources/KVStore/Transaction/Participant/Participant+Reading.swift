import Raft

/// Reads block no other request. They wait for writes that may commit at or below their timestamp.
///
/// - Each intent stores the highest timestamp that its leader had seen, and commits above that.
/// - A read of one key without a timestamp waits for the writes that are already committing or prepared on that key, so
///   later writes cannot starve it.
/// - If the partition's epoch has changed during the wait, the read looks for intents again: a split hides the intents
///   of the partition's right half, and abandoning the split brings them back.
/// - Leadership is confirmed after the read has begun, by the requester's term or by a round of heartbeats. A read at a
///   timestamp or a request for changes needs no confirmation if the leader has confirmed a read at the same or a later
///   timestamp, because whatever a successor admits commits above that timestamp.
extension Participant {
    /// Starts a read.
    ///
    /// A writer that arrives later fetches a later timestamp. So only the latches held now matter, and only those whose
    /// commit may be at or below the read's timestamp.
    mutating func read(
        _ number: UInt64,
        _ body: PartitionRequest,
        _ attempt: TransactionID?,
        at timestamp: Timestamp?,
        behind latched: [UInt64],
        now: NodeTime
    ) {
        if let timestamp { saw(timestamp) }
        add(number, body, id: attempt, age: nil, now)
        requests[number]?.stage = .reading
        if !latched.isEmpty { wait(number, forLatchesOf: writers(among: latched, upTo: timestamp, except: attempt)) }
        actions.append(.confirm(number))
    }

    /// Returns the latch holders that may commit at or below a timestamp, or at any time if it is nil.
    func writers(among latched: [UInt64], upTo timestamp: Timestamp?, except attempt: TransactionID?) -> [UInt64] {
        latched.filter { other in
            guard let request = requests[other], attempt == nil || request.id != attempt else { return false }
            switch request.stage {
            case .fetching: return true
            case .proposed(let own?): return timestamp.map { own <= $0 } ?? true
            // A prepare that is not applied yet is unacknowledged, so it commits later than now.
            case .proposed(nil), .waiting, .reading: return false
            }
        }
    }

    /// Makes a read wait until other requests have released their latches.
    mutating func wait(_ number: UInt64, forLatchesOf others: [UInt64]) {
        requests[number]?.latchesLeft = others
        for other in others { waitingForRequest[other, default: []].append(number) }
    }

    /// Handles a confirmation: this replica has led since the read arrived and has applied all earlier commits.
    mutating func confirmed(_ number: UInt64, now: NodeTime, contents: some PartitionContents) {
        if number == Self.start { return catchUp(now, contents) }
        guard requests[number]?.stage == .reading else { return }
        requests[number]?.isConfirmed = true
        if let through = confirmedThrough, let snapshot = snapshot(of: number) {
            confirmedThrough = max(through, snapshot)
        }
        continueRead(number, now, contents)
    }

    /// Whether an earlier confirmation also holds for a read that has just arrived.
    ///
    /// A timestamp is issued before a read at it is confirmed, and any successor is elected after that. What the
    /// successor admits therefore commits above the timestamp, and every other write has a latch or an intent here.
    func sharesConfirmation(_ number: UInt64) -> Bool {
        guard let through = confirmedThrough, through > .zero, let snapshot = snapshot(of: number) else { return false }
        return snapshot <= through
    }

    private func snapshot(of number: UInt64) -> Timestamp? {
        switch requests[number]?.body {
        case .read(_, let timestamp, _, _)?: timestamp
        case .scan(_, let timestamp, _)?: timestamp
        case .changes(let request)?: request.through
        default: nil
        }
    }

    /// Handles a failed leadership confirmation.
    mutating func unconfirmed(_ number: UInt64, now: NodeTime, contents: some PartitionContents) {
        if number == Self.start {
            needsConfirmation = !hasCaughtUp
            return
        }
        finish(number, .moved(to: nil, mayHappen: false), now: now, contents: contents)
    }

    /// Completes a read if nothing blocks it any longer.
    ///
    /// The blocking transactions are collected once, so that later ones cannot starve the read, and again if the epoch
    /// has changed: a split hides intents without resolving them, and its abandonment brings them back.
    mutating func continueRead(_ number: UInt64, _ now: NodeTime, _ contents: some PartitionContents) {
        guard var request = requests[number], request.isConfirmed, request.latchesLeft.isEmpty else { return }
        if case .revisionRead(let read) = request.body { return continueRead(number, of: read, now, contents) }
        if request.holdersLeft.isEmpty, request.holdersEpoch != contents.epoch {
            request.holdersEpoch = contents.epoch
            let found = holders(blocking: request.body, contents)
            request.holdersLeft = found.map(\.id)
            requests[number] = request
            for holder in found {
                let key = contents.anchor(of: holder.id) ?? holder.primary
                waitingForTransaction[holder.id, default: []].append(number)
                holders[holder.id] = HeldAt(holder: holder, key: key)
            }
            if !found.isEmpty { count(\.waits) }
        }
        guard request.holdersLeft.isEmpty else { return }
        finish(number, response(to: request.body, contents), now: now, contents: contents)
    }

    private func holders(
        blocking body: PartitionRequest,
        _ contents: some PartitionContents
    ) -> [IntentHolder] {
        switch body {
        case .read(let keys, let timestamp, let attempt, _):
            contents.holders(changing: keys, upTo: timestamp, except: attempt)
        case .scan(let range, let timestamp, _):
            contents.holders(changing: range, upTo: timestamp)
        case .changes(let request):
            contents.holders(changing: request.range, upTo: request.through)
        default: []
        }
    }

    private func response(to body: PartitionRequest, _ contents: some PartitionContents) -> PartitionResponse {
        switch body {
        case .read(let keys, let timestamp, _, let valueBytes):
            contents.read(keys, at: timestamp, valueBytes: valueBytes)
        case .scan(let range, let timestamp, let limit): contents.scan(range, at: timestamp, limit: limit)
        // All commits up to the timestamp are applied, so the change feed can respond.
        case .changes: .outcome(.done)
        default: preconditionFailure("only reads are served from the applied state")
        }
    }
}
