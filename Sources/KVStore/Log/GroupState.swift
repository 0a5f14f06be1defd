import Raft

/// The durable state of one group: its summary and the locations of its entries.
///
/// In a running log, the locators cover exactly `(base, last]`. During recovery there may be holes, left by records
/// that were either relocated to a later segment or lost. `settleAfterRecovery` determines which.
struct GroupState {
    private(set) var summary: GroupSummary
    /// Ascending and disjoint.
    private(set) var locators: [Locator] = []
    /// The configuration entries after the base, ascending.
    private(set) var configurations: [PlacedConfiguration] = []
    /// During recovery, the entries that a lost batch may have overwritten.
    private var doubt: Doubt?

    /// A lost batch that may have overwritten an unknown set of entries.
    private struct Doubt {
        /// Entries up to this index were known to be committed before the lost batch, so they are valid.
        var trusted: LogIndex
        /// The position of the lost batch. A later record that extends the unbroken chain from the base validates that
        /// chain.
        var lostAt: RecordPosition
    }

    init(group: PartitionID) { summary = GroupSummary(group: group) }

    /// Returns the term of the entry or base at `index`, or nil if there is none.
    func term(at index: LogIndex) -> Term? {
        if index == summary.base.index { return summary.base.term }
        return locator(at: index)?.term(at: index)
    }

    func locator(at index: LogIndex) -> Locator? {
        let slot = firstLocator(reaching: index)
        guard slot < locators.count, locators[slot].first <= index else { return nil }
        return locators[slot]
    }

    /// The terms of all entries after the base.
    var termRuns: [TermRun] {
        var runs: [TermRun] = []
        for run in locators.lazy.flatMap(\.runs) where runs.last?.term != run.term { runs.append(run) }
        return runs
    }

    // MARK: Applying records

    mutating func apply(_ record: StoredRecord, at address: RecordAddress, _ live: inout Liveness) {
        switch record {
        case .created:
            dropEntries(&live)
            doubt = nil
            summary = GroupSummary(group: summary.group)
        case .createdGeneration(let group, let generation):
            apply(.created(group), at: address, &live)
            summary.generation = generation
        case .entries(let header, let placed):
            truncate(from: header.first, &live)
            insert(Locator(header, at: address), placed, &live)
            summary.last = header.last
        case .relocated(let header, let placed):
            relocate(Locator(header, at: address), placed, &live)
        case .hardState(_, let hardState):
            summary.hardState = hardState
        case .installed(_, let metadata):
            dropEntries(&live)
            doubt = nil
            summary.base = metadata.position
            summary.last = metadata.position
            summary.installed = metadata.configuration
        case .compacted(_, let position):
            compact(through: position, &live)
        case .destroyed:
            destroy(&live)
        case .repaired:
            summary.floor = nil
        }
    }

    /// Applies a lost batch's effects on the summary and drops the entries that it overwrote.
    mutating func apply(_ attestation: Attestation, _ live: inout Liveness) {
        if attestation.from > .zero { truncate(from: attestation.from, &live) }
        take(attestation.summary, &live)
    }

    /// Adopts an authoritative summary and drops any entries that contradict it.
    mutating func take(_ authoritative: GroupSummary, _ live: inout Liveness) {
        if authoritative.lifecycle == .destroyed { dropEntries(&live) }
        if authoritative.generation != summary.generation { dropEntries(&live) }
        if authoritative.installed != nil, authoritative.base != summary.base { truncate(from: .zero, &live) }
        removeLocators(.zero, authoritative.base.index, &live)
        truncate(from: authoritative.last.index.next, &live)
        configurations.removeAll { $0.index <= authoritative.base.index }
        summary = authoritative
    }

    private mutating func insert(
        _ locator: Locator,
        _ placed: [PlacedConfiguration],
        _ live: inout Liveness
    ) {
        let slot = firstLocator(reaching: locator.first)
        if slot == locators.count { locators.append(locator) } else { locators.insert(locator, at: slot) }
        live.add(locator)
        guard !placed.isEmpty else { return }
        configurations.removeAll { $0.index >= locator.first && $0.index <= locator.last }
        configurations.append(contentsOf: placed)
        configurations.sort { $0.index < $1.index }
    }

    private mutating func relocate(_ moved: Locator, _ placed: [PlacedConfiguration], _ live: inout Liveness) {
        // Do not resurrect entries that recovery already knows were compacted or overwritten.
        guard moved.last > summary.base.index, moved.first <= summary.last.index else { return }
        var part = moved
        if part.first <= summary.base.index { part = part.suffix(from: summary.base.index.next) }
        if part.last > summary.last.index { part = part.prefix(through: summary.last.index) }
        removeLocators(part.first, part.last, &live)
        insert(part, placed.filter { $0.index >= part.first && $0.index <= part.last }, &live)
    }

    private mutating func compact(through position: LogPosition, _ live: inout Liveness) {
        guard position.index > summary.base.index else { return }
        removeLocators(.zero, position.index, &live)
        configurations.removeAll { $0.index <= position.index }
        summary.base = position
        summary.installed = nil
        if summary.last.index < position.index { summary.last = position }
    }

    private mutating func destroy(_ live: inout Liveness) {
        dropEntries(&live)
        summary.lifecycle = .destroyed
        summary.base = .origin
        summary.last = .origin
        summary.installed = nil
        summary.floor = nil
    }

    private mutating func dropEntries(_ live: inout Liveness) { truncate(from: .zero, &live) }

    private mutating func truncate(from index: LogIndex, _ live: inout Liveness) {
        removeLocators(index, .max, &live)
        while let last = configurations.last, last.index >= index { configurations.removeLast() }
    }

    /// Removes `[low, high]` from the locators, splitting them if necessary.
    private mutating func removeLocators(_ low: LogIndex, _ high: LogIndex, _ live: inout Liveness) {
        let start = firstLocator(reaching: low)
        var end = start
        var kept: [Locator] = []
        while end < locators.count, locators[end].first <= high {
            let locator = locators[end]
            live.remove(locator)
            if locator.first < low { kept.append(locator.prefix(through: low.previous)) }
            if locator.last > high { kept.append(locator.suffix(from: high.next)) }
            end += 1
        }
        guard start < end else { return }
        for locator in kept { live.add(locator) }
        locators.replaceSubrange(start..<end, with: kept)
    }

    /// Returns the array index of the first locator that ends at or after `index`.
    private func firstLocator(reaching index: LogIndex) -> Int {
        var low = 0
        var high = locators.count
        if high > 0, locators[high - 1].last < index { return high }
        while low < high {
            let middle = (low + high) / 2
            if locators[middle].last < index { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension GroupState {
    /// Records that a batch with unknown effects was lost and that more data follows it.
    mutating func doubtEntries(since lostAt: RecordPosition) {
        var trusted = summary.hardState.commit
        if let doubt {
            // The commit index cannot validate entries that were already in doubt.
            trusted = max(doubt.trusted, min(trusted, unbrokenEnds(since: doubt.lostAt).proven))
        }
        doubt = Doubt(trusted: trusted, lostAt: lostAt)
    }

    /// Finishes recovery: keeps the unbroken chain of records from the base, and raises the floor to any lost end.
    ///
    /// Each record must extend the previous one in both index *and* term. Everything from the first break on is
    /// discarded, because it would be read as valid although earlier entries are missing. A chain that reaches the
    /// known end is valid by the log matching property. If it stops short, the entries that a lost batch may have
    /// overwritten are discarded too.
    mutating func settleAfterRecovery(hasUnknownLoss: Bool, _ live: inout Liveness) {
        var end = unbrokenEnds(since: nil).last
        if let doubt, end != summary.last || hasUnknownLoss {
            let proven = unbrokenEnds(since: doubt.lostAt).proven
            let trusted = max(summary.base.index, doubt.trusted, proven)
            if trusted < end.index, let term = term(at: trusted) { end = LogPosition(term: term, index: trusted) }
        }
        doubt = nil
        if end != summary.last {
            let floor = LogFloor.position(max(end, summary.last))
            summary.floor = floor.joined(summary.floor)
            summary.last = end
            truncate(from: end.index.next, &live)
        }
        if hasUnknownLoss { summary.floor = .unknown }
    }

    /// Returns the end of the unbroken chain of records from the base, and the end of its last record written after the
    /// given position.
    private func unbrokenEnds(since lostAt: RecordPosition?) -> (last: LogPosition, proven: LogIndex) {
        var end = summary.base
        var proven = LogIndex.zero
        for locator in locators {
            guard locator.first == end.index.next, locator.previousTerm == end.term else { break }
            end = LogPosition(term: locator.lastTerm, index: locator.last)
            if let lostAt, locator.address.isAfter(lostAt) { proven = end.index }
        }
        return (end, proven)
    }

    /// The total payload size of the records that hold entries, as counted toward limits. It is an upper bound for the
    /// live entries.
    var payloadBytes: Int { locators.reduce(0) { $0 + $1.payloadBytes } }
}
