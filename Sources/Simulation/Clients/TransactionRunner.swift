import KVStore
import Raft

/// Runs one transaction to completion, as a client would. It reads and commits through one node, retries conflicts with
/// the same age, switches nodes on a timeout or crash, and uses locking reads after three conflicts.
///
/// **Unknown outcomes.** Without a marker they stay unknown. With one, each try inserts its own number at the marker
/// key, so at most one try commits and the marker identifies it.
final class TransactionRunner {
    private let plan: TransactionPlan
    private let deadline: MonotonicTime
    private let marker: [UInt8]?
    private unowned let world: World
    private var chance: Chance
    private let name: String
    private var completion: ((TransactionVerdict) -> Void)?

    private var age: TransactionAge?
    private var failures = 0
    /// Numbers the requests, so that responses to earlier ones are ignored.
    private var turn = 0
    private(set) var process: SimulatedProcess?
    /// The reads of each try that requested a commit. The marker holds an index into this array.
    private var tries: [TransactionView] = []
    /// Whether a commit was requested and its outcome is unknown.
    private var isInDoubt = false
    private var preferredNode: NodeID?
    private var markerReader: TransactionRunner?

    init(
        _ plan: TransactionPlan,
        marker: [UInt8]?,
        name: String,
        _ world: World,
        _ chance: Chance,
        completion: @escaping (TransactionVerdict) -> Void
    ) {
        self.plan = plan
        self.marker = marker
        self.name = name
        self.world = world
        self.chance = chance
        self.completion = completion
        deadline = world.scheduler.now + plan.timeout
    }

    var isOver: Bool { completion == nil }

    // MARK: Attempts

    func start() {
        guard completion != nil else { return }
        turn += 1
        process = nil
        let turn = turn
        guard world.scheduler.now < deadline else { return giveUp() }
        let node = chance.percent(80) ? preferredNode ?? world.anyMachine().id : world.anyMachine().id
        guard let process = world.machine(node).process else {
            return failOver(turn, after: chance.milliseconds(5...50))
        }
        self.process = process
        world.scheduler.after(chance.microseconds(50...500)) { [self] in
            process.run { [self] in
                guard self.turn == turn, completion != nil else { return }
                send(process, turn)
            }
        }
        let responseTimeout = chance.milliseconds(300...3000)
        failOver(turn, after: responseTimeout)
    }

    /// Treats the request as unanswered after `delay`, unless it has ended by then.
    private func failOver(_ turn: Int, after delay: Duration) {
        world.scheduler.after(delay) { [self] in
            guard self.turn == turn, completion != nil else { return }
            preferredNode = nil
            handleNoResponse()
        }
    }

    /// Handles the death of a process, which may be serving this transaction.
    func connectionBroke(to lost: SimulatedProcess) {
        markerReader?.connectionBroke(to: lost)
        guard process === lost, completion != nil else { return }
        let turn = turn
        preferredNode = nil
        world.scheduler.after(chance.microseconds(50...500)) { [self] in
            guard self.turn == turn, completion != nil else { return }
            handleNoResponse()
        }
    }

    private func handleNoResponse() {
        guard isInDoubt, marker == nil else { return start() }
        finish(.unknown(marker: nil, tries: tries))
    }

    /// Abandons the transaction without calling its completion handler.
    func forget() {
        completion = nil
        process = nil
        markerReader?.forget()
    }

    private func giveUp() {
        finish(isInDoubt ? .unknown(marker: marker, tries: tries) : .failed)
    }

    private func finish(_ verdict: TransactionVerdict) {
        guard let completion else { return }
        self.completion = nil
        process = nil
        completion(verdict)
    }

    /// Delivers a node's response after a network delay, if the client is still waiting for it.
    private func deliver(_ turn: Int, _ body: @escaping () -> Void) {
        world.scheduler.after(chance.microseconds(50...500)) { [self] in
            guard self.turn == turn, completion != nil else { return }
            body()
        }
    }

    // MARK: In the serving process

    private var requestTimeout: Duration {
        max(.milliseconds(10), min(deadline - world.scheduler.now, .milliseconds(3000)))
    }

    /// Loops retain their callbacks, so no callback here may capture a loop: that would be a retain cycle.
    private func send(_ process: SimulatedProcess, _ turn: Int) {
        guard let loop = process.loop else { return }
        world.trace.note(.asked, process.node.rawValue, text: "\(name) sends to \(process.node), attempt \(turn)")
        switch plan.mode {
        case .latest:
            for key in plan.reads.dropFirst() { loop.latest(of: key, patience: requestTimeout) { _ in } }
            loop.latest(of: plan.reads[0], patience: requestTimeout) { [self] result in
                deliver(turn) { [self] in
                    switch result {
                    case .success(let entry): finish(.committed(.zero, TransactionView(entries: [entry])))
                    case .failure(let error): failed(error, turn)
                    }
                }
            }
        case .historicalRead(let timestamp):
            read(process, at: timestamp, turn) { [self] view in finishRead(view, timestamp, process, turn) }
        case .snapshot:
            loop.timestamp(patience: requestTimeout) { [self] result in
                guard self.turn == turn else { return }
                switch result {
                case .failure(let error): deliver(turn) { [self] in failed(error, turn) }
                case .success(let timestamp):
                    read(process, at: timestamp, turn) { [self] view in finishRead(view, timestamp, process, turn) }
                }
            }
        case .change, .validatedRead:
            let attempt = loop.transactionAttempt(age: age)
            age = attempt.age
            if failures >= Database.lockingAfter || chance.percent(8), !plan.reads.isEmpty {
                world.counts.lockingAttempts += 1
                lock(plan.reads[...], [], attempt, process, turn)
            } else {
                readFirst(attempt, process, turn)
            }
        }
    }

    private func finishRead(_ view: TransactionView, _ timestamp: Timestamp, _ process: SimulatedProcess, _ turn: Int) {
        deliver(turn) { [self] in
            preferredNode = process.node
            finish(.committed(timestamp, view))
        }
    }

    /// Reads all keys and ranges of the plan at one timestamp.
    private func read(
        _ process: SimulatedProcess,
        at timestamp: Timestamp,
        _ turn: Int,
        then next: @escaping (TransactionView) -> Void
    ) {
        guard !plan.reads.isEmpty else {
            return scan(plan.ranges[...], TransactionView(), process, at: timestamp, turn, then: next)
        }
        process.loop?.entries(of: plan.reads, at: timestamp, patience: requestTimeout) { [self] result in
            guard self.turn == turn, completion != nil else { return }
            switch result {
            case .failure(let error): deliver(turn) { [self] in failed(error, turn) }
            case .success(let entries):
                let view = TransactionView(entries: entries)
                scan(plan.ranges[...], view, process, at: timestamp, turn, then: next)
            }
        }
    }

    /// Scans ranges one after the other, in small pages.
    private func scan(
        _ ranges: ArraySlice<KeyRange>,
        _ view: TransactionView,
        _ process: SimulatedProcess,
        at timestamp: Timestamp,
        _ turn: Int,
        then next: @escaping (TransactionView) -> Void
    ) {
        guard let range = ranges.first else { return next(view) }
        scanPage(range, [], process, at: timestamp, turn) { [self] found in
            var view = view
            view.pages.append(found)
            scan(ranges.dropFirst(), view, process, at: timestamp, turn, then: next)
        }
    }

    private func scanPage(
        _ range: KeyRange,
        _ found: [EntryPage.Entry],
        _ process: SimulatedProcess,
        at timestamp: Timestamp,
        _ turn: Int,
        then next: @escaping ([EntryPage.Entry]) -> Void
    ) {
        let limit = ScanLimit(entries: chance.pick([3, 30, 300]))
        process.loop?.scan(range, at: timestamp, limit: limit, patience: requestTimeout) { [self] result in
            guard self.turn == turn, completion != nil else { return }
            switch result {
            case .failure(let error): deliver(turn) { [self] in failed(error, turn) }
            case .success(let page):
                guard let lower = page.next else { return next(found + page.entries) }
                let rest = KeyRange(lower, range.upper)
                scanPage(rest, found + page.entries, process, at: timestamp, turn, then: next)
            }
        }
    }

    // MARK: Changes

    private func readFirst(
        _ attempt: TransactionAttempt,
        _ process: SimulatedProcess,
        _ turn: Int
    ) {
        guard !plan.reads.isEmpty || !plan.ranges.isEmpty else {
            return commit(TransactionView(), start: nil, attempt, process, turn)
        }
        process.loop?.timestamp(patience: requestTimeout) { [self] result in
            guard self.turn == turn, completion != nil else { return }
            switch result {
            case .failure(let error): deliver(turn) { [self] in failed(error, turn) }
            case .success(let start):
                read(process, at: start, turn) { [self] view in
                    commit(view, start: start, attempt, process, turn)
                }
            }
        }
    }

    /// Reads each key with a lock. If the client gives up midway, other transactions have to clean up its locks.
    private func lock(
        _ keys: ArraySlice<[UInt8]>,
        _ entries: [StoredEntry?],
        _ attempt: TransactionAttempt,
        _ process: SimulatedProcess,
        _ turn: Int
    ) {
        guard let key = keys.first else {
            let view = TransactionView(entries: entries)
            guard !plan.ranges.isEmpty else { return commit(view, start: nil, attempt, process, turn) }
            return scanAfterLocking(view, attempt, process, turn)
        }
        process.loop?.readLocking(key, attempt, patience: requestTimeout) { [self] result in
            guard self.turn == turn, completion != nil else { return }
            switch result {
            case .failure(let error):
                process.loop?.abandon(attempt)
                deliver(turn) { [self] in failed(error, turn) }
            case .success(let (entry, held)):
                lock(keys.dropFirst(), entries + [entry], held, process, turn)
            }
        }
    }

    /// Ranges are not locked, so they are scanned last.
    private func scanAfterLocking(
        _ view: TransactionView,
        _ attempt: TransactionAttempt,
        _ process: SimulatedProcess,
        _ turn: Int
    ) {
        process.loop?.timestamp(patience: requestTimeout) { [self] result in
            guard self.turn == turn, completion != nil else { return }
            guard case .success(let start) = result else {
                process.loop?.abandon(attempt)
                return deliver(turn) { [self] in failed(.noLeader, turn) }
            }
            scan(plan.ranges[...], view, process, at: start, turn) { [self] view in
                commit(view, start: start, attempt, process, turn)
            }
        }
    }

    private func commit(
        _ view: TransactionView,
        start: Timestamp?,
        _ attempt: TransactionAttempt,
        _ process: SimulatedProcess,
        _ turn: Int
    ) {
        if chance.percent(15) {
            // Simulate think time, during which the client may give up.
            return world.scheduler.after(chance.milliseconds(1...40)) { [self] in
                process.run { [self] in
                    guard self.turn == turn, completion != nil else { return }
                    commitNow(view, start: start, attempt, process, turn)
                }
            }
        }
        commitNow(view, start: start, attempt, process, turn)
    }

    private func commitNow(
        _ view: TransactionView,
        start: Timestamp?,
        _ attempt: TransactionAttempt,
        _ process: SimulatedProcess,
        _ turn: Int
    ) {
        guard var draft = plan.change(view) else {
            process.loop?.abandon(attempt)
            return deliver(turn) { [self] in idle(turn) }
        }
        draft.start = start
        if start != nil {
            let locked = attempt.locked
            draft.reads = plan.reads.filter { !locked.contains($0) }
            draft.ranges = plan.ranges
        }
        if let marker {
            draft.changes.append(.init(key: marker, .insert(Array("\(tries.count)".utf8))))
        }
        tries.append(view)
        let wasInDoubt = isInDoubt
        isInDoubt = true
        world.coordinatorMayDie(process)
        if let loop = process.loop { plan.alongside(loop, requestTimeout, world.scheduler) }
        process.loop?.commit(draft, attempt, patience: requestTimeout) { [self] result in
            deliver(turn) { [self] in
                world.trace.note(.told, process.node.rawValue, text: "\(name) by \(process.node): \(result)")
                preferredNode = process.node
                switch result {
                case .success(let timestamp): finish(.committed(timestamp, view))
                case .failure(.unknown):
                    guard marker != nil else { return finish(.unknown(marker: nil, tries: tries)) }
                    retry(turn, after: chance.milliseconds(1...30))
                case .failure(.refused(.checkFailed, let key)) where key == marker: findMarker(turn)
                case .failure(let error):
                    isInDoubt = wasInDoubt
                    failed(error, turn)
                }
            }
        }
    }

    /// This try found nothing to do, possibly because an earlier try committed.
    private func idle(_ turn: Int) {
        guard isInDoubt else { return finish(.failed) }
        finish(.unknown(marker: marker, tries: tries))
    }

    /// Handles a try that definitely did not commit.
    private func failed(_ error: TransactionError, _ turn: Int) {
        switch error {
        case .refused(let refusal, let key):
            // An earlier try may still commit.
            if isInDoubt { return finish(.unknown(marker: marker, tries: tries)) }
            finish(.refused(refusal, key: key, tries.last ?? TransactionView()))
        case .conflict:
            world.counts.conflicts += 1
            failures += 1
            retry(turn, after: chance.milliseconds(0...20))
        case .snapshotTooOld:
            if case .historicalRead = plan.mode { return finish(.failed) }
            retry(turn, after: chance.milliseconds(1...30))
        case .noLeader, .overloaded, .diskFull, .stopping, .unknown:
            preferredNode = nil
            retry(turn, after: chance.milliseconds(1...30))
        case .invalid, .unreadable, .timeIsLate:
            world.fail("\(name) failed unexpectedly: \(error)")
        }
    }

    private func retry(_ turn: Int, after delay: Duration) {
        world.scheduler.after(delay) { [self] in
            guard self.turn == turn, completion != nil else { return }
            start()
        }
    }

    /// Reads the marker to learn which earlier try committed, and when.
    private func findMarker(_ turn: Int) {
        guard let marker else { return }
        let reader = TransactionRunner(
            TransactionPlan(mode: .latest, reads: [marker], timeout: .seconds(60)),
            marker: nil,
            name: name + "'s marker",
            world,
            chance.fork()
        ) { [self] verdict in
            guard case .committed(_, let view) = verdict, let entry = view.entries[0] else {
                if case .committed = verdict { world.fail("\(name): its existing marker was not found") }
                return finish(.unknown(marker: marker, tries: tries))
            }
            guard let index = entry.number, tries.indices.contains(Int(index)) else {
                return world.fail("\(name): its marker has an unexpected value: \(entry)")
            }
            finish(.committed(entry.version, tries[Int(index)]))
        }
        // Ignore all other responses while the marker is read.
        self.turn += 1
        process = nil
        markerReader = reader
        reader.start()
    }
}
