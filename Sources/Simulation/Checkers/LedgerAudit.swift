// Checks that a ledger adds up. The store's commit timestamps give the order of transactions, which is checked against
// all client observations and against real time. If it agrees with both, it proves that the history is strictly
// serializable without any search.
//
//     value of a key at T  =  Σ deltas committed at or below T  +  some of the deltas with unknown outcome

/// The result of checking a ledger.
public struct LedgerAudit: Sendable {
    /// Descriptions of the violations, at most ``maxFindings`` per rule.
    public private(set) var findings: [String] = []

    public static let maxFindings = 4

    private let ledger: Ledger
    private var accounts: [Account] = []
    private var indexOfKey: [String: Int] = [:]
    private var counts: [String: Int] = [:]

    /// The history of one key.
    private struct Account {
        let key: String
        /// The committed changes and resulting values, in timestamp order.
        var versions: [(timestamp: UInt64, entry: Int, value: Int64)] = []
        /// Deltas of transactions with unknown outcome.
        var inDoubt: [Int64] = []

        /// Returns the value at a timestamp, counting only known commits.
        func value(at timestamp: UInt64) -> Int64 {
            let count = versions.partitionPoint { $0.timestamp <= timestamp }
            return count == 0 ? 0 : versions[count - 1].value
        }

        /// Returns whether some subset of the in-doubt deltas sums to `difference`. Beyond ``maxSums`` distinct sums,
        /// only their range is checked.
        func mayHave(_ difference: Int64) -> Bool {
            if inDoubt.isEmpty { return difference == 0 }
            let lowest = inDoubt.filter { $0 < 0 }.reduce(0, +)
            let highest = inDoubt.filter { $0 > 0 }.reduce(0, +)
            guard lowest...highest ~= difference else { return false }
            var sums: Set<Int64> = [0]
            for delta in inDoubt {
                if sums.count > Self.maxSums { return true }
                sums.formUnion(sums.map { $0 + delta })
            }
            return sums.contains(difference)
        }

        private static let maxSums = 4096
    }

    public init(of ledger: Ledger) {
        self.ledger = ledger
        post()
        checkRealTime()
        checkSeen()
        for snapshot in ledger.snapshots { check(snapshot) }
        checkVersions()
        for entry in ledger.entries { checkRefusal(entry) }
    }

    private mutating func report(_ rule: String, _ text: String) {
        counts[rule, default: 0] += 1
        if counts[rule, default: 0] <= Self.maxFindings { findings.append("\(rule): \(text)") }
    }

    // MARK: Accounts

    private mutating func post() {
        let order = ledger.entries.indices.sorted {
            (ledger.entries[$0].outcome.timestamp ?? 0, $0) < (ledger.entries[$1].outcome.timestamp ?? 0, $1)
        }
        for index in order {
            let entry = ledger.entries[index]
            for posting in entry.postings {
                let account = account(of: posting.key)
                switch entry.outcome {
                case .committed(let timestamp):
                    let value = (accounts[account].versions.last?.value ?? 0) + posting.delta
                    accounts[account].versions.append((timestamp, index, value))
                case .unknown: accounts[account].inDoubt.append(posting.delta)
                case .refused, .failed: break
                }
            }
        }
    }

    private mutating func account(of key: String) -> Int {
        if let index = indexOfKey[key] { return index }
        indexOfKey[key] = accounts.count
        accounts.append(Account(key: key))
        return accounts.count - 1
    }

    // MARK: Rules

    /// An operation called after another has returned must have a later timestamp.
    private mutating func checkRealTime() {
        var events: [(ns: Int64, isReturn: Bool, index: Int, timestamp: UInt64)] = []
        for (index, entry) in ledger.entries.enumerated() {
            guard let timestamp = entry.outcome.timestamp else { continue }
            events.append((entry.callNs, false, index, timestamp))
            if let ns = entry.returnNs { events.append((ns, true, index, timestamp)) }
        }
        for (index, snapshot) in ledger.snapshots.enumerated() where snapshot.isFresh {
            events.append((snapshot.callNs, false, -index - 1, snapshot.timestamp))
            events.append((snapshot.returnNs, true, -index - 1, snapshot.timestamp))
        }
        let text = { [ledger] (index: Int) in
            index < 0 ? "\(ledger.snapshots[-index - 1])" : "\(ledger.entries[index])"
        }
        // At equal times calls sort first, so that such operations count as concurrent.
        events.sort { ($0.ns, $0.isReturn ? 1 : 0, $0.index) < ($1.ns, $1.isReturn ? 1 : 0, $1.index) }
        var latest: (timestamp: UInt64, index: Int)?
        for event in events {
            if event.isReturn {
                if event.timestamp > latest?.timestamp ?? 0 { latest = (event.timestamp, event.index) }
            } else if let latest, event.timestamp <= latest.timestamp {
                report(
                    "real time",
                    "this returned\n    \(text(latest.index))\n  before this call, whose timestamp is not later:\n"
                        + "    \(text(event.index))"
                )
            }
        }
    }

    /// A transaction must read the values from just before its commit.
    private mutating func checkSeen() {
        for account in accounts {
            var before: Int64 = 0
            for version in account.versions {
                let entry = ledger.entries[version.entry]
                let posting = entry.postings.first { $0.key == account.key }
                if let seen = posting?.seen, !account.mayHave(seen - before) {
                    report(
                        "read",
                        "\(account.key) was \(before) just before this, which read another value:\n    \(entry)"
                    )
                }
                before = version.value
            }
        }
    }

    private mutating func check(_ snapshot: Ledger.Snapshot) {
        var found: [String: Int64] = [:]
        for amount in snapshot.amounts {
            found[amount.key] = amount.value
            guard let index = indexOfKey[amount.key] else {
                if amount.value != 0 {
                    report("sum", "\(amount.key) was never changed, but this was read:\n    \(snapshot)")
                }
                continue
            }
            let known = accounts[index].value(at: snapshot.timestamp)
            if !accounts[index].mayHave(amount.value - known) {
                let inDoubt = accounts[index].inDoubt
                report(
                    "sum",
                    "\(amount.key) is \(known) after known commits, with \(inDoubt) in doubt, but this was read:"
                        + "\n    \(snapshot)"
                )
            }
        }
        for bounds in ledger.bounds {
            if let value = found[bounds.key], !bounds.range.contains(value) {
                report("bounds", "\(bounds.key) must be in \(bounds.range):\n    \(snapshot)")
            }
        }
        for keys in ledger.conserved {
            let values = keys.compactMap { found[$0] }
            guard values.count == keys.count, let total = total(of: keys, at: snapshot.timestamp) else { continue }
            let sum = values.reduce(0, +)
            if sum != total { report("conservation", "the sum is \(sum) and must be \(total):\n    \(snapshot)") }
        }
    }

    /// Returns the total of `keys` set by the first transaction that touches them all, or nil before that transaction.
    private func total(of keys: [String], at timestamp: UInt64) -> Int64? {
        let opening = ledger.entries.first { entry in
            entry.outcome.timestamp.map { $0 <= timestamp } ?? false
                && keys.allSatisfy { key in entry.postings.contains { $0.key == key } }
        }
        return opening.map { $0.postings.filter { keys.contains($0.key) }.reduce(0) { $0 + $1.delta } }
    }

    /// Every version of an amount, observed or not, must be within bounds. Skips keys with in-doubt deltas.
    private mutating func checkVersions() {
        for account in accounts where account.inDoubt.isEmpty {
            let range = ledger.bounds.first { $0.key == account.key }?.range
            for version in account.versions {
                let entry = ledger.entries[version.entry]
                let posting = entry.postings.first { $0.key == account.key }
                let isBelow = posting?.floor.map { version.value < $0 } ?? false
                let isAbove = posting?.ceiling.map { version.value > $0 } ?? false
                if isBelow || isAbove || range.map({ !$0.contains(version.value) }) ?? false {
                    report("bounds", "this made \(account.key) \(version.value), out of its bounds:\n    \(entry)")
                }
            }
        }
    }

    /// A refused transaction must have violated a bound at some point between its call and its return.
    private mutating func checkRefusal(_ entry: Ledger.Entry) {
        guard case .refused(let key) = entry.outcome, let returnNs = entry.returnNs else { return }
        guard let posting = entry.postings.first(where: { $0.key == key }), let index = indexOfKey[key] else { return }
        let account = accounts[index]
        // Transactions that returned before the call precede this one; those called after its return follow it.
        let first = account.versions.lastIndex { ledger.entries[$0.entry].returnNs.map { $0 < entry.callNs } ?? false }
        let end = account.versions.firstIndex { ledger.entries[$0.entry].callNs > returnNs } ?? account.versions.count
        let start = first.map { $0 + 1 } ?? 0
        guard start <= end else { return }
        let lowest = account.inDoubt.filter { $0 < 0 }.reduce(0, +)
        let highest = account.inDoubt.filter { $0 > 0 }.reduce(0, +)
        for count in start...end {
            let value = (count == 0 ? 0 : account.versions[count - 1].value) + posting.delta
            if let floor = posting.floor, value + lowest < floor { return }
            if let ceiling = posting.ceiling, value + highest > ceiling { return }
        }
        let values = (start...end).map { $0 == 0 ? 0 : account.versions[$0 - 1].value }
        let range = "\(values.min() ?? 0) to \(values.max() ?? 0)"
        report("false refusal", "\(key) was \(range) while this was refused:\n    \(entry)")
    }
}

extension Ledger.Outcome {
    /// The commit timestamp, if the transaction is known to have committed.
    var timestamp: UInt64? {
        if case .committed(let timestamp) = self { timestamp } else { nil }
    }
}

extension Array {
    /// Returns the length of the prefix that satisfies the predicate. The array must be partitioned by it.
    fileprivate func partitionPoint(_ isInFront: (Element) -> Bool) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if isInFront(self[middle]) { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
