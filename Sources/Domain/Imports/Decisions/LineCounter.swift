import DomainCore
import KVStore

/// Numbers a file's equal lines for its preview, and finds their stored decisions.
///
/// Equal lines are numbered in the file's order. A statement may begin between two equal lines, or list them in
/// reverse, so the running balance takes precedence if the file has one.
struct LineCounter {
    /// This limit keeps the plan within one stored value. Lines after the limit is reached have no ``LineID``.
    static let maxRepetitions = 16_000
    private static let maxEarlierDigests = 8_000

    struct Result {
        /// The ids by line number. Empty if the organization has no decisions.
        var ids: [Int: LineID] = [:]
        /// The decisions of the lines, and of equal lines that have other balances.
        var decisions: [LineID: LineDecision] = [:]
        /// The lines that equal a decided line, except for the balance.
        var doubtful: Set<Int> = []

        func decision(of line: Int) -> LineDecision? { ids[line].flatMap { decisions[$0] } }
    }

    private struct Line {
        let number: Int
        let hash: UInt64
        var id: LineID
        let balance: Int64?
    }

    private let organization: OrganizationID
    /// The next occurrence of each content, by its hash.
    private var counts: [UInt64: Int] = [:]
    /// The occurrence of each line, by line number. An occurrence of 0 is omitted.
    private(set) var occurrences: [Int: Int] = [:]
    private(set) var firstUncountedLine: Int?
    /// The digests of the lines that an earlier import has decided in another encoding, by line number.
    private(set) var earlierDigests: [Int: UInt64] = [:]
    /// Whether a line without a ``LineID`` has a decision, which booking the file would therefore ignore.
    private(set) var missesDecision = false

    init(of organization: OrganizationID) { self.organization = organization }

    mutating func identify(
        _ rows: [ImportAnalysis.ReadRow],
        _ reader: ImportRowReader,
        _ key: LineKey?,
        _ snapshot: Snapshot
    ) async throws -> Result {
        var all = count(rows, reader, key)
        if let key { try await findInOtherEncodings(&all, rows, reader, key, snapshot) }
        let lines = Array(all.prefix { $0.number < firstUncountedLine ?? .max })
        let uncounted = all.dropFirst(lines.count).map(\.id)
        if try await !snapshot.decisions(uncounted, of: organization).isEmpty { missesDecision = true }
        var result = Result(decisions: try await snapshot.decisions(lines.map(\.id), of: organization))
        for line in lines { result.ids[line.number] = line.id }
        let contradicted = lines.filter { Self.differs($0, from: result.decisions[$0.id]) }
        if contradicted.isEmpty { return result }

        let digests = Set(contradicted.map(\.id.digest)).sorted()
        let groups = Dictionary(grouping: lines, by: \.id.digest)
        let lists = digests.map { DecisionKeys.all(of: organization).appending($0) }
        let stored = try await snapshot.decisions(under: lists, of: organization)
        for (digest, decided) in zip(digests, stored) {
            let equal = groups[digest] ?? []
            let rules = reader.layout.rules
            let separate = rules?.reconciles == true ? Set(equal.map(\.number)) : rules?.separateLines ?? []
            renumber(equal, among: decided, separate: separate, &result)
        }
        return result
    }

    /// Numbers the rows in the file's order. Returns no lines if the organization has no ``LineKey``.
    private mutating func count(_ rows: [ImportAnalysis.ReadRow], _ reader: ImportRowReader, _ key: LineKey?) -> [Line]
    {
        var lines: [Line] = []
        for (row, reading) in rows where firstUncountedLine == nil || key != nil {
            guard let content = reader.content(of: reading, row.cells ?? []) else { continue }
            let hash = importHash(bytes: content)
            let occurrence = counts[hash] ?? 0
            counts[hash] = occurrence + 1
            if firstUncountedLine == nil {
                if occurrence > 0 { occurrences[row.line] = occurrence }
                if occurrences.count >= Self.maxRepetitions { firstUncountedLine = row.line + 1 }
            }
            guard let key else { continue }
            let id = LineID(digest: key.digest(of: content), occurrence: occurrence)
            lines.append(Line(number: row.line, hash: hash, id: id, balance: reading.payment?.balance))
        }
        return lines
    }

    /// Gives a line the id that it has in another encoding, if only that id has a decision.
    private mutating func findInOtherEncodings(
        _ lines: inout [Line],
        _ rows: [ImportAnalysis.ReadRow],
        _ reader: ImportRowReader,
        _ key: LineKey,
        _ snapshot: Snapshot
    ) async throws {
        let contents = reader.contentsInOtherEncodings(of: rows)
        if contents.isEmpty { return }
        let ids = lines.map { line -> [LineID] in
            guard let others = contents[line.number] else { return [] }
            return [line.id] + others.map { LineID(digest: key.digest(of: $0), occurrence: line.id.occurrence) }
        }
        let decisions = try await snapshot.decisions(Array(ids.joined()), of: organization)
        for index in lines.indices {
            guard let id = ids[index].first(where: { decisions[$0] != nil }), id != lines[index].id else { continue }
            lines[index].id = id
            earlierDigests[lines[index].number] = id.digest
        }
        guard earlierDigests.count > Self.maxEarlierDigests else { return }
        let rule = "has too many lines that an earlier import has read in another encoding: divide it by month"
        throw DomainError.invalid("/file", "too-many-rows", rule)
    }

    private static func differs(_ line: Line, from decision: LineDecision?) -> Bool {
        guard let balance = line.balance, let known = decision?.balances else { return false }
        return !known.isEmpty && !known.contains(balance)
    }

    /// Pairs equal lines with their decisions by balance. A line that is left over takes a remaining decision and is
    /// doubtful, or gets a new occurrence if it is separate or no decision remains.
    ///
    /// - Parameter separate: The lines that staff have said are further payments.
    private mutating func renumber(
        _ lines: [Line],
        among decided: [LineDecision],
        separate: Set<Int>,
        _ result: inout Result
    ) {
        guard let first = lines.first else { return }
        var free = decided.filter { $0.id.occurrence >= first.id.occurrence }
        for decision in decided { result.decisions[decision.id] = decision }
        var matched: [Int: LineDecision] = [:]
        for line in lines {
            guard let index = free.firstIndex(where: { !Self.differs(line, from: $0) }) else { continue }
            matched[line.number] = free.remove(at: index)
        }
        var unused = first.id
        for line in lines {
            if matched[line.number] == nil, !free.isEmpty, !separate.contains(line.number) {
                matched[line.number] = free.removeFirst()
                result.doubtful.insert(line.number)
            }
            while decided.contains(where: { $0.id == unused }) { unused.occurrence += 1 }
            let id = matched[line.number]?.id ?? unused
            if id == unused { unused.occurrence += 1 }
            result.ids[line.number] = id
            occurrences[line.number] = id.occurrence > 0 ? id.occurrence : nil
            counts[line.hash] = max(counts[line.hash] ?? 0, id.occurrence + 1)
        }
    }
}
