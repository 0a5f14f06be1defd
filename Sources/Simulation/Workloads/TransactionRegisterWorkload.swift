import KVStore

/// Single-key transactions on registers, as offered by `/v1/kv`. They are checked like other registers, by a search
/// that ignores timestamps. Besides, each put must have one timestamp, which no other put has.
final class TransactionRegisterWorkload: TransactionWorkload {
    let name = "registers"
    private var recorder = HistoryRecorder<RegisterOperation>()
    /// Operations that had no effect and no result. They are removed from the history.
    private var withdrawn: [HistoryRecorder<RegisterOperation>.Handle] = []
    private let names: [String]
    private var writes = 0
    /// The register values that clients last observed.
    private var seen: [String: String] = [:]
    /// The timestamp of each value that was acknowledged or read, and the reverse. Never iterated.
    private var versions: [String: Timestamp] = [:]
    private var values: [Timestamp: String] = [:]
    private var violations: [String] = []

    init(_ chance: inout Chance) { names = (0..<chance.from(1...4)).map { "r\($0)" } }

    /// A key beside the first register. Its puts are refused, which must not affect those that arrive with them.
    private var counter: [UInt8] { TransactionKeys.key(names[0]) + Array(" counter".utf8) }

    func opening() -> [TransactionJob] {
        let draft = TransactionDraft(changes: [.init(key: counter, .add(.init(1)))])
        let plan = TransactionPlan(mode: .change, timeout: .seconds(4), change: { _ in draft })
        return [TransactionJob(plan: plan, invoked: { _, _ in }, completed: { _, _ in })]
    }

    func next(_ chance: inout Chance) -> TransactionJob {
        let name = chance.pick(names)
        let timeout = Duration.milliseconds(chance.from(300...4000))
        writes += 1
        let value = "v\(writes)"
        switch chance.below(100) {
        case 0..<12: return get(name, .latest, beside: names, timeout)
        case 12..<40: return get(name, chance.percent(60) ? .latest : .snapshot, timeout)
        case 40..<55: return put(name, value, beside: [], timeout)
        case 55..<65: return put(name, value, beside: (0..<chance.from(1...3)).map { _ in chance.pick(names) }, timeout)
        case 65..<75: return delete(name, timeout)
        default: return swap(name, expected: seen[name], value, timeout)
        }
    }

    func closing(_ chance: inout Chance) -> [TransactionJob] { names.map { get($0, .latest, .seconds(60)) } }

    func findings() -> [String] {
        let gone = Set(withdrawn.map(\.index))
        let entries = recorder.history.entries.enumerated().filter { !gone.contains($0.offset) }.map(\.element)
        let result = RegisterLinearizability(of: RegisterHistory(entries: entries))
        return result.failures.map(\.description) + result.undecided.map(\.description) + violations
    }

    private func note(_ value: String, at version: Timestamp) {
        if let other = versions.updateValue(version, forKey: value), other != version {
            violations.append("the put of \(value) has the timestamps \(other) and \(version)")
        }
        if let other = values.updateValue(value, forKey: version), other != value {
            violations.append("the puts of \(other) and \(value) have the timestamp \(version)")
        }
    }

    // MARK: Jobs

    private func get(
        _ name: String,
        _ mode: TransactionPlan.Mode,
        beside others: [String] = [],
        _ timeout: Duration
    ) -> TransactionJob {
        let plan = TransactionPlan(
            mode: mode,
            reads: ([name] + others).map { TransactionKeys.key($0) },
            timeout: timeout
        )
        return job(plan, name, .get) { [unowned self] verdict in
            guard case .committed(_, let view) = verdict else { return nil }
            if let entry = view.entries[0], let value = Self.text(entry) { note(value, at: entry.version) }
            return .value(Self.text(view.entries[0]))
        }
    }

    /// - Parameter neighbours: The registers that other callers put in the same turn, so that log entries are shared.
    private func put(
        _ name: String,
        _ value: String,
        beside neighbours: [String],
        _ timeout: Duration
    ) -> TransactionJob {
        let draft = Self.draft(putting: value, at: name)
        var plan = TransactionPlan(mode: .change, timeout: timeout, change: { _ in draft })
        var waiting = neighbours
        plan.alongside = { [unowned self] loop, timeout, scheduler in
            if writes.isMultiple(of: 4) {
                let refused = TransactionDraft(changes: [.init(key: counter, .put([]))])
                loop.commit(refused, loop.transactionAttempt(age: nil), patience: timeout) { _ in }
            }
            while let neighbour = waiting.popLast() { putOnce(neighbour, on: loop, timeout, scheduler) }
        }
        return job(plan, name, .put(value)) { [unowned self] verdict in
            if case .refused = verdict { violations.append("the put of \(value) is refused") }
            guard case .committed(let timestamp, _) = verdict else { return nil }
            note(value, at: timestamp)
            return .done
        }
    }

    /// Makes the only attempt of a caller that runs in the node's process.
    private func putOnce(_ name: String, on loop: StoreLoop, _ timeout: Duration, _ scheduler: Scheduler) {
        writes += 1
        let value = "v\(writes)"
        // The numbers of the other clients are not negative.
        let handle = recorder.begin(
            client: -writes,
            operation: .init(key: name, action: .put(value)),
            at: Int64(scheduler.now.nanoseconds)
        )
        let draft = Self.draft(putting: value, at: name)
        loop.commit(draft, loop.transactionAttempt(age: nil), patience: timeout) { [self, unowned scheduler] result in
            switch result {
            case .success(let timestamp):
                note(value, at: timestamp)
                recorder.finish(handle, response: .done, at: Int64(scheduler.now.nanoseconds))
            case .failure(.unknown): break
            case .failure(.refused): violations.append("the put of \(value) is refused")
            case .failure: withdrawn.append(handle)
            }
        }
    }

    private static func draft(putting value: String, at name: String) -> TransactionDraft {
        TransactionDraft(changes: [.init(key: TransactionKeys.key(name), .put(Array(value.utf8)))])
    }

    private func delete(_ name: String, _ timeout: Duration) -> TransactionJob {
        let change = TransactionDraft.Change(key: TransactionKeys.key(name), .delete)
        let plan = TransactionPlan(mode: .change, timeout: timeout) { _ in TransactionDraft(changes: [change]) }
        return job(plan, name, .del) { if case .committed = $0 { .done } else { nil } }
    }

    /// Reads and compares, then writes with both read validation and a check of the version read.
    private func swap(
        _ name: String,
        expected: String?,
        _ value: String,
        _ timeout: Duration
    ) -> TransactionJob {
        let key = TransactionKeys.key(name)
        var isOther = false
        let plan = TransactionPlan(mode: .change, reads: [key], timeout: timeout) { view in
            isOther = Self.text(view.entries[0]) != expected
            if isOther { return nil }
            let condition = view.entries[0].map { TransactionDraft.Condition.hasVersion($0.version) } ?? .isAbsent
            return TransactionDraft(
                checks: [.init(key: key, condition)],
                changes: [.init(key: key, .put(Array(value.utf8)))]
            )
        }
        return job(plan, name, .cas(expected: expected, new: value)) { verdict in
            switch verdict {
            case .committed: .swapped(true)
            case .failed: isOther ? .swapped(false) : nil
            case .refused, .unknown: nil
            }
        }
    }

    private static func text(_ entry: StoredEntry?) -> String? {
        guard case .bytes(let bytes)? = entry?.content else { return nil }
        return String(decoding: bytes, as: UTF8.self)
    }

    private func job(
        _ plan: TransactionPlan,
        _ register: String,
        _ action: RegisterOperation.Action,
        _ response: @escaping (TransactionVerdict) -> RegisterOperation.Response?
    ) -> TransactionJob {
        var handle: HistoryRecorder<RegisterOperation>.Handle?
        return TransactionJob(plan: plan) { [self] client, nowNs in
            handle = recorder.begin(client: client, operation: .init(key: register, action: action), at: nowNs)
        } completed: { [self] verdict, nowNs in
            guard let pending = handle else { return }
            handle = nil
            if let found = response(verdict) {
                switch found {
                case .value(let value): seen[register] = value
                case .done, .swapped: break
                }
                return recorder.finish(pending, response: found, at: nowNs)
            }
            if case .unknown = verdict { return }
            withdrawn.append(pending)
        }
    }
}
