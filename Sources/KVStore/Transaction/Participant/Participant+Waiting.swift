import Raft

/// Wait queues and timeouts.
extension Participant {
    /// Makes a step wait until another request finishes.
    mutating func wait(_ number: UInt64, forRequest other: UInt64, at key: [UInt8], _ claims: Claims, _ now: NodeTime) {
        // Latches are released soon. Queueing behind an older waiter can deadlock through intents on other partitions.
        let isLatched = latches.holds(other)
        begin(number, at: key, claims, mayDie: !isLatched, now)
        waitingForRequest[other, default: []].append(number)
    }

    /// Makes a step wait until a transaction is resolved.
    mutating func wait(_ number: UInt64, for holder: IntentHolder, at key: [UInt8], _ claims: Claims, _ now: NodeTime) {
        let isYounger = requests[number]?.age.map { holder.age < $0 } ?? false
        let isShared = requests[number]?.body.isShared == true
        begin(number, at: key, claims, mayDie: isYounger || isShared, now)
        waitingForTransaction[holder.id, default: []].append(number)
        holders[holder.id] = HeldAt(holder: holder, key: key)
    }

    private mutating func begin(_ number: UInt64, at key: [UInt8], _ claims: Claims, mayDie: Bool, _ now: NodeTime) {
        guard var request = requests[number] else { return }
        count(\.waits)
        request.stage = .waiting
        request.waitsSince = now.tick
        request.key = key
        // A one-round transaction holds nothing while it waits, so it cannot deadlock. A shared draft gives up all the
        // same, because its puts must not wait long for the key of one of them.
        request.mayDie = mayDie && (request.body.mayHoldIntents || request.body.isShared)
        requests[number] = request
        if !queue.holds(number) { queue.acquire(claims, for: number) }
        nextDeadline = min(nextDeadline, deadlineTick(request))
    }

    /// Releases a request's latches and resumes the requests that waited for it.
    mutating func release(_ number: UInt64, _ now: NodeTime, _ contents: some PartitionContents) {
        latches.release(number)
        guard !waitingForRequest.isEmpty, let waiting = waitingForRequest.removeValue(forKey: number) else { return }
        for next in waiting.sorted() { resume(next, after: number, now, contents) }
    }

    /// Resumes the requests that waited for a transaction whose local intents are resolved.
    mutating func resolved(_ id: TransactionID, _ now: NodeTime, _ contents: some PartitionContents) {
        asked[id] = nil
        holders[id] = nil
        guard let waiting = waitingForTransaction.removeValue(forKey: id) else { return }
        for next in waiting.sorted() {
            guard let request = requests[next] else { continue }
            if request.stage == .reading {
                requests[next]?.holdersLeft.removeAll { $0 == id }
                continueRead(next, now, contents)
            } else if request.stage == .waiting {
                admit(next, now, contents)
            }
        }
    }

    private mutating func resume(
        _ number: UInt64,
        after other: UInt64,
        _ now: NodeTime,
        _ contents: some PartitionContents
    ) {
        guard let request = requests[number] else { return }
        switch request.stage {
        case .reading:
            requests[number]?.latchesLeft.removeAll { $0 == other }
            continueRead(number, now, contents)
        case .waiting: admit(number, now, contents)
        case .fetching, .proposed: break
        }
    }

    // MARK: Time

    /// False if a tick would change nothing.
    func isDue(at tick: Int) -> Bool {
        needsConfirmation || tick >= nextDeadline || !holders.isEmpty || tick % options.expiryScanTicks == 0
    }

    /// Times out requests and queries the primaries of expired transactions.
    mutating func tick(_ now: NodeTime, contents: some PartitionContents) {
        if needsConfirmation { begin() }
        if now.tick >= nextDeadline { expireRequests(now, contents) }
        for id in holders.keys.sorted() {
            guard let held = holders[id] else { continue }
            if waitingForTransaction[id] == nil {
                holders[id] = nil
                asked[id] = nil
            } else if contents.anchor(of: id) == nil {
                // An entry from another leadership has resolved it, or a split has taken its intents away.
                resolved(id, now, contents)
            } else {
                ask(about: held, now)
            }
        }
        guard now.tick % options.expiryScanTicks == 0 else { return }
        for holder in contents.holders(expiredAt: now.cluster) {
            let key = contents.anchor(of: holder.id) ?? holder.primary
            actions.append(.ask(holder, key: key))
        }
    }

    /// Fails the requests that have timed out and computes the next deadline.
    private mutating func expireRequests(_ now: NodeTime, _ contents: some PartitionContents) {
        nextDeadline = .max
        let isLogSlow = isLogSlow(at: now.tick)
        for number in requests.keys.sorted() { expire(at: number, isLogSlow: isLogSlow, now, contents) }
        for number in requests.keys.sorted() {
            if let request = requests[number] { nextDeadline = min(nextDeadline, deadlineTick(request)) }
        }
    }

    /// Whether a step has waited for its timestamp or its entry for much of a timeout. The requests behind it then wait
    /// for a disk rather than for a competitor.
    private func isLogSlow(at tick: Int) -> Bool {
        guard hasCaughtUp else { return true }
        return requests.values.contains { request in
            switch request.stage {
            case .fetching, .proposed: 2 * (request.lastTick - tick) <= options.timeoutTicks
            case .waiting, .reading: false
            }
        }
    }

    /// Returns a request's deadline. Requests that wait for a timestamp or for the log have none.
    private func deadlineTick(_ request: Request) -> Int {
        switch request.stage {
        case .waiting where request.mayDie: min(request.lastTick, request.waitsSince + options.waitDieTicks)
        case .waiting, .reading: request.lastTick
        case .fetching, .proposed: .max
        }
    }

    private mutating func expire(
        at number: UInt64,
        isLogSlow: Bool,
        _ now: NodeTime,
        _ contents: some PartitionContents
    ) {
        guard let request = requests[number] else { return }
        switch request.stage {
        case .waiting where request.mayDie && now.tick >= request.waitsSince + options.waitDieTicks:
            count(\.deaths)
            finish(number, .died(key: request.key), now: now, contents: contents)
        case .waiting where now.tick >= request.lastTick, .reading where now.tick >= request.lastTick:
            count(\.timeouts)
            finish(number, isLogSlow ? .overloaded : .timedOut(key: request.key), now: now, contents: contents)
        default: break
        }
    }

    /// Queries the primary of an expired, blocking transaction, after a delay and at a limited rate.
    ///
    /// Querying before the expiry could abort a transaction of any age that is still waiting at its primary, because
    /// the primary has no record of it until its part there is prepared.
    private mutating func ask(about held: HeldAt, _ now: NodeTime) {
        guard now.cluster > held.holder.expires else { return }
        guard let last = asked[held.holder.id] else {
            asked[held.holder.id] = now.tick
            return
        }
        guard now.tick >= last + options.queryTicks else { return }
        asked[held.holder.id] = now.tick
        count(\.questions)
        actions.append(.ask(held.holder, key: held.key))
    }

    /// Handles the primary's response about a blocking transaction.
    ///
    /// - Returns: A resolve request to serve locally, or nil if the transaction is undecided.
    mutating func heard(of id: TransactionID, _ outcome: TransactionOutcome, key: [UInt8]) -> PartitionRequest? {
        switch outcome {
        case .committed(let timestamp): .resolve(id, anchor: key, .committed(timestamp))
        case .rolledBack: .resolve(id, anchor: key, .rolledBack)
        default: nil
        }
    }

    /// A blocking transaction and the key at which it blocks.
    struct HeldAt: Hashable {
        let holder: IntentHolder
        let key: [UInt8]
    }
}
