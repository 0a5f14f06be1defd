import Simulation

/// Whether a register's entries are linearizable. Tries every order, so that it is obviously correct.
func hasOrder(_ entries: [RegisterHistory.Entry], after value: String? = nil) -> Bool {
    if entries.allSatisfy({ $0.completion == nil }) { return true }
    return entries.indices.contains { index in
        let entry = entries[index]
        var others = entries
        others.remove(at: index)
        guard others.allSatisfy({ !precedes($0, entry) }) else { return false }
        return outcomes(of: entry, in: value).contains { hasOrder(others, after: $0) }
    }
}

private func precedes(_ one: RegisterHistory.Entry, _ other: RegisterHistory.Entry) -> Bool {
    guard let completion = one.completion else { return false }
    return completion.returnNs < other.callNs
}

/// The register's possible values if `entry` runs next.
private func outcomes(of entry: RegisterHistory.Entry, in value: String?) -> [String?] {
    switch (entry.operation.action, entry.completion?.response) {
    case (.get, .value(let seen)): seen == value ? [value] : []
    case (.get, _): [value]
    case (.put(let new), _): [new]
    case (.del, _): [nil]
    case (.cas(let expected, let new), .swapped(true)): expected == value ? [new] : []
    case (.cas(let expected, _), .swapped): expected == value ? [] : [value]
    case (.cas(let expected, let new), _): expected == value ? [new] : [value]
    }
}
