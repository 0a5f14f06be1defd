import KVStore

/// Verifies a run of consecutive homes, a page at a time, with its own instances of the rules.
///
/// Only one task has a lane at any time: ``Verification`` hands it to a child task for a page, and leaves it alone
/// until that task has ended. This makes the unchecked `Sendable` conformance safe.
final class VerificationLane: @unchecked Sendable {
    private static let pageEntries = 500

    private let snapshot: Snapshot
    private let buckets: Range<Int>
    /// The keys that are left; nil at the end.
    private var rest: KeyRange?
    /// For each table that was seen, the indexes of the rules that have accepted its first readable entry.
    private var rulesOfTables: [Table: [Int]] = [:]
    let links: LinkChecksum?
    private(set) var rules: [any VerificationRule]
    private(set) var report: VerificationReport
    /// The number of keys checked.
    private(set) var keys = 0

    init(homes: Range<Int>, rules: [any VerificationRule], links: LinkChecksum?, _ snapshot: Snapshot) {
        self.links = links
        self.snapshot = snapshot
        self.rules = rules
        buckets = homes.lowerBound * Home.bucketCount..<homes.upperBound * Home.bucketCount
        rest = KeyRange(Self.boundary(before: homes.lowerBound), Self.boundary(before: homes.upperBound))
        report = VerificationReport(at: snapshot.timestamp)
    }

    /// The outermost boundaries include malformed keys that are too short to have a bucket.
    private static func boundary(before home: Int) -> [UInt8] {
        switch home {
        case 0: DomainKey.everything.lower
        case Home.count: DomainKey.everything.upper
        default: DomainKey.beginning(of: Home(UInt8(home)).firstBucket)
        }
    }

    var isFinished: Bool { rest == nil }

    /// The number of buckets that are checked completely.
    var finishedBuckets: Int {
        guard let rest else { return buckets.count }
        guard let next = try? KeyReader(rest.lower) else { return 0 }
        return Int(next.bucket.rawValue) - buckets.lowerBound
    }

    /// Checks the next page. After an error, the lane must not be used again.
    func advance() async throws(TransactionError) {
        guard let range = rest else { return }
        let page = try await Snapshot.retrying { () throws(TransactionError) in
            try await snapshot.scan(range, limit: Self.pageEntries)
        }
        try await lookUp(check(page))
        keys += page.entries.count
        rest = page.next.map { KeyRange($0, range.upper) }
        if isFinished { finish() }
    }

    private func check(_ page: EntryPage) -> [Expectation] {
        var expectations: [Expectation] = []
        for item in page.entries {
            do {
                try check(ScannedEntry(item, links: links), addingTo: &expectations)
            } catch {
                report.breach("readable", "\(Verification.text(item.key)): \(error)")
            }
        }
        return expectations
    }

    private func check(_ entry: ScannedEntry, addingTo expectations: inout [Expectation]) throws {
        let known = rulesOfTables[entry.table]
        var declined: [Int] = []
        for index in known ?? Array(rules.indices) {
            if let found = try rules[index].check(entry, &report) {
                expectations += found
            } else if known == nil {
                declined.append(index)
            } else {
                // A rule that declines by an entry's content would lose its checks in the lanes where it does so first.
                throw RecordError("\(type(of: rules[index])) declines a table that it has accepted")
            }
        }
        if known == nil { rulesOfTables[entry.table] = rules.indices.filter { !declined.contains($0) } }
    }

    private func lookUp(_ expectations: [Expectation]) async throws(TransactionError) {
        for start in stride(from: 0, to: expectations.count, by: TransactionLimits.operations) {
            let part = expectations[start...].prefix(TransactionLimits.operations)
            let wanted = part.map(\.key.bytes)
            let found = try await Snapshot.retrying { () throws(TransactionError) in try await snapshot.get(wanted) }
            for (expectation, entry) in zip(part, found) {
                guard let violation = expectation.violation(entry) else { continue }
                if expectation.isWarning {
                    report.warn(expectation.rule, violation)
                } else {
                    report.breach(expectation.rule, violation)
                }
            }
        }
    }

    private func finish() {
        for index in rules.indices { rules[index].finish(&report) }
    }
}
