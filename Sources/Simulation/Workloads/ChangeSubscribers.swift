import KVStore

/// Change feed consumers that follow the transactions of other clients.
///
/// Each subscriber keeps a copy of a range. It starts from a snapshot, requests changes from any node, and applies
/// them. Changes must be after its cursor and in commit order, and at the new cursor the copy must equal the result of
/// a scan. This detects missing, duplicate and premature writes, and cursors that split a commit. Occasionally a
/// subscriber switches to a range that the leaders do not track yet, so they must scan for its writes while other
/// writes continue. Restless subscribers switch all the time.
final class ChangeSubscribers: Workload {
    private var subscribers: [Subscriber] = []
    private var isEnding = false
    private(set) var tally = WorkloadTally()
    private var received = 0
    private var comparisons = 0
    private var snapshots = 0

    private final class Subscriber {
        let number: Int
        let isRestless: Bool
        private(set) var range: KeyRange
        var chance: Chance
        /// Nil until it has a snapshot.
        var cursor: Timestamp?
        var copy: [[UInt8]: StoredEntry] = [:]
        /// Numbers its requests, so that late responses are ignored.
        var turn = 0
        var process: SimulatedProcess?
        var isFinished = false

        init(_ number: Int, _ range: KeyRange, _ chance: Chance) {
            self.number = number
            self.range = range
            self.chance = chance
            isRestless = self.chance.percent(50)
        }

        /// The ranges to request. Every other subscriber splits its range in two.
        var parts: [KeyRange] {
            let middle: [UInt8] = [KeySpace.domain, 0x70]
            guard number % 2 != 0, range.contains(middle) else { return [range] }
            return [KeyRange(range.lower, middle), KeyRange(middle, range.upper)]
        }

        /// Discards the copy and switches to another range.
        func turn(to range: KeyRange) {
            self.range = range
            copy = [:]
            cursor = nil
        }
    }

    init(_ chance: inout Chance) {
        for number in 0..<chance.from(1...4) {
            let first = UInt8(chance.pick([0, 0, 0x10, 0x60]))
            let last = UInt8(chance.pick([0xFF, 0xFF, 0xC0, 0x80]))
            let range = chance.percent(60) ? TransactionKeys.everything : Self.part(from: first, to: last)
            subscribers.append(Subscriber(number, range, chance.fork()))
        }
    }

    private static func part(from first: UInt8, to last: UInt8) -> KeyRange {
        KeyRange([KeySpace.domain, first], [KeySpace.domain, last])
    }

    var isFinished: Bool { subscribers.allSatisfy { $0.isFinished } }
    var figures: [String: Int] {
        ["changes told": received, "copies compared": comparisons, "copies begun": snapshots]
    }

    func begin(_ world: World) { for subscriber in subscribers { sendNextRequest(subscriber, world) } }

    func finish(_ world: World) { isEnding = true }

    func lost(_ process: SimulatedProcess, _ world: World) {
        for subscriber in subscribers where subscriber.process === process {
            retry(subscriber, subscriber.turn, after: subscriber.chance.microseconds(50...500), world)
        }
    }

    func check(_ world: World) {}

    func end() { for subscriber in subscribers { subscriber.turn += 1 } }

    // MARK: Requests

    private func sendNextRequest(_ subscriber: Subscriber, _ world: World) {
        subscriber.turn += 1
        let turn = subscriber.turn
        guard !subscriber.isFinished, let process = world.anyMachine().process else {
            return retry(subscriber, turn, after: subscriber.chance.milliseconds(5...50), world)
        }
        subscriber.process = process
        let waits: [Duration] = subscriber.isRestless ? [.zero] : [.zero, .milliseconds(300), .seconds(4)]
        let wait = subscriber.chance.pick(waits)
        retry(subscriber, turn, after: wait + subscriber.chance.milliseconds(6000...9000), world)
        world.scheduler.after(subscriber.chance.microseconds(50...500)) { [self, unowned world] in
            process.run { [self, unowned world] in
                guard subscriber.turn == turn else { return }
                if let cursor = subscriber.cursor {
                    requestChanges(process, subscriber, after: cursor, wait: wait, world)
                } else {
                    takeSnapshot(process, subscriber, world)
                }
            }
        }
    }

    /// Retries after a delay, unless the request has completed by then.
    private func retry(_ subscriber: Subscriber, _ turn: Int, after delay: Duration, _ world: World) {
        if subscriber.isFinished { return }
        world.scheduler.after(delay) { [self, unowned world] in
            if subscriber.turn == turn { sendNextRequest(subscriber, world) }
        }
    }

    private func failed(_ error: TransactionError, _ subscriber: Subscriber, _ world: World) {
        switch error {
        case .snapshotTooOld: subscriber.cursor = nil
        case .noLeader, .overloaded, .stopping, .diskFull, .conflict: tally.refused += 1
        case .invalid, .refused, .unknown, .unreadable, .timeIsLate:
            return world.fail("subscriber \(subscriber.number) got an unexpected error: \(error)")
        }
        retry(subscriber, subscriber.turn, after: subscriber.chance.milliseconds(1...30), world)
    }

    // MARK: Snapshots

    private func takeSnapshot(_ process: SimulatedProcess, _ subscriber: Subscriber, _ world: World) {
        let turn = subscriber.turn
        process.loop?.timestamp(patience: .seconds(3)) { [self, unowned world] result in
            guard subscriber.turn == turn else { return }
            switch result {
            case .failure(let error): failed(error, subscriber, world)
            case .success(let timestamp):
                scan(process, subscriber.range, at: timestamp, [:], subscriber, world) { [self, unowned world] found in
                    snapshots += 1
                    subscriber.copy = found
                    subscriber.cursor = timestamp
                    sendNextRequest(subscriber, world)
                }
            }
        }
    }

    private func scan(
        _ process: SimulatedProcess,
        _ range: KeyRange,
        at timestamp: Timestamp,
        _ found: [[UInt8]: StoredEntry],
        _ subscriber: Subscriber,
        _ world: World,
        then next: @escaping ([[UInt8]: StoredEntry]) -> Void
    ) {
        let turn = subscriber.turn
        process.loop?.scan(range, at: timestamp, limit: ScanLimit(entries: 300), patience: .seconds(3)) {
            [self, unowned world] result in
            guard subscriber.turn == turn else { return }
            switch result {
            case .failure(let error): failed(error, subscriber, world)
            case .success(let page):
                var found = found
                for entry in page.entries { found[entry.key] = entry.entry }
                guard let lower = page.next else { return next(found) }
                scan(process, KeyRange(lower, range.upper), at: timestamp, found, subscriber, world, then: next)
            }
        }
    }

    // MARK: Changes

    private func requestChanges(
        _ process: SimulatedProcess,
        _ subscriber: Subscriber,
        after cursor: Timestamp,
        wait: Duration,
        _ world: World
    ) {
        let turn = subscriber.turn
        let limit = subscriber.chance.pick([1, 4, 1000])
        process.loop?.changes(in: subscriber.parts, after: cursor, limit: limit, wait: wait) {
            [self, unowned world] result in
            guard subscriber.turn == turn else { return }
            switch result {
            case .failure(let error): failed(error, subscriber, world)
            case .success(let changes): take(changes, after: cursor, process, subscriber, world)
            }
        }
    }

    private func take(
        _ changes: Changes,
        after cursor: Timestamp,
        _ process: SimulatedProcess,
        _ subscriber: Subscriber,
        _ world: World
    ) {
        if let violation = Self.violation(changes, after: cursor, subscriber) {
            return world.fail("subscriber \(subscriber.number), after \(cursor): \(violation)")
        }
        tally.answered += 1
        received += changes.entries.count
        for change in changes.entries { subscriber.copy[change.key] = change.entry }
        subscriber.cursor = changes.next
        guard subscriber.chance.percent(30) || isEnding else { return sendNextRequest(subscriber, world) }
        let isLast = isEnding && changes.isComplete
        scan(process, subscriber.range, at: changes.next, [:], subscriber, world) { [self, unowned world] found in
            comparisons += 1
            if let key = Self.difference(subscriber.copy, found) {
                let own = subscriber.copy[key]
                let other = found[key]
                return world.fail(
                    """
                    subscriber \(subscriber.number) has \(String(describing: own)) at \
                    \(String(decoding: key.dropFirst(3), as: UTF8.self)) as of \(changes.next), and a scan finds \
                    \(String(describing: other))
                    """
                )
            }
            subscriber.isFinished = isLast
            if !isEnding, subscriber.chance.percent(subscriber.isRestless ? 100 : 30) {
                let first = UInt8(subscriber.chance.from(0...0x40))
                subscriber.turn(to: Self.part(from: first, to: UInt8(subscriber.chance.from(0xC0...0xFF))))
            }
            sendNextRequest(subscriber, world)
        }
    }

    /// Returns the rule that a response violates, or nil.
    private static func violation(_ changes: Changes, after cursor: Timestamp, _ subscriber: Subscriber) -> String? {
        if changes.next <= cursor { return "its new cursor \(changes.next) is not newer" }
        var last: Changes.Change?
        for change in changes.entries {
            let name = "\(String(decoding: change.key.dropFirst(3), as: UTF8.self)) at \(change.timestamp)"
            if change.timestamp <= cursor { return "\(name) is delivered twice" }
            if change.timestamp > changes.next { return "\(name) is after the new cursor \(changes.next)" }
            if !subscriber.range.contains(change.key) { return "\(name) is out of its range" }
            if let entry = change.entry, entry.version != change.timestamp { return "\(name) has another version" }
            if let last, last.timestamp > change.timestamp { return "\(name) follows a later commit" }
            last = change
        }
        let keys = Set(changes.entries.map(\.key))
        return keys.count == changes.entries.count ? nil : "a key appears twice in one response"
    }

    private static func difference(_ a: [[UInt8]: StoredEntry], _ b: [[UInt8]: StoredEntry]) -> [UInt8]? {
        let keys = Set(a.keys).union(b.keys).sorted { $0.lexicographicallyPrecedes($1) }
        return keys.first { a[$0] != b[$0] }
    }
}
