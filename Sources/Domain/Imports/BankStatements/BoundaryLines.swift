import DomainCore
import DomainDonors
import KVStore

/// Identifies the lines of a statement's first and last day, of which the file may have only a part.
///
///     earlier file   … ── 2 March ── 3 March: Ada 50
///     this file                      3 March: Ada 50 ── 4 March ── …
///
/// Without balances or transaction ids, these may be one payment or two, so staff are asked. Files that share more than
/// that day have the same part of it, and need no question.
///
/// ``ImportComparison`` uses this type for the preview of a statement.
///
/// Staff are asked before the lines are stored. A stored line would take an occurrence even if it were a repetition,
/// and so would hide a real second payment in a later file.
struct BoundaryLines {
    struct Result {
        /// The occurrences by line number. They replace the occurrences from ``LineCounter``.
        var occurrences: [Int: Int] = [:]
        var questions: [ImportPlan.Question] = []
    }

    private struct Line {
        let question: ImportPlan.Question
        let digest: UInt64
        let hasBalance: Bool
        let isLeftOut: Bool
    }

    private var days: ClosedRange<CalendarDate>?
    private var lines: [CalendarDate: [Line]] = [:]

    mutating func add(_ reading: RowClassifier.Reading, _ id: LineID, after start: CSVRows.Position) {
        guard let payment = reading.payment else { return }
        let day = payment.entry.date
        let first = min(day, days?.lowerBound ?? day)
        let last = max(day, days?.upperBound ?? day)
        if days != first...last { lines = lines.filter { $0.key == first || $0.key == last } }
        days = first...last
        guard day == first || day == last, payment.transactionID == nil else { return }
        let line = Line(
            question: ImportPlan.Question(.secondPayment, line: reading.line, after: start),
            digest: id.digest,
            hasBalance: payment.balance != nil,
            isLeftOut: reading.outcome != .gift
        )
        lines[day, default: []].append(line)
    }

    func identify(in upload: GiftImport, _ snapshot: Snapshot) async throws -> Result {
        var result = Result()
        if lines.isEmpty { return result }
        let groups = Dictionary(grouping: lines.values.joined(), by: \.digest).sorted { $0.key < $1.key }
        let lists = groups.map { DecisionKeys.all(of: upload.organization).appending($0.key) }
        let stored = try await snapshot.decisions(under: lists, of: upload.organization)
        let adjacent = try await adjacentImports(of: Array(stored.joined()), to: upload, snapshot)
        for (equal, known) in zip(groups.map(\.value), stored) where !known.isEmpty {
            if equal[0].hasBalance, known.contains(where: { !$0.balances.isEmpty }) { continue }
            let isDoubtful = { (line: LineDecision) in
                !line.appearances.isEmpty && line.appearances.allSatisfy { adjacent.contains($0.upload) }
            }
            var unmatched = (known.filter { !isDoubtful($0) } + known.filter(isDoubtful))[...]
            let used = Set(known.map(\.id.occurrence))
            var unused = (0..<equal.count + known.count).filter { !used.contains($0) }[...]
            for line in equal {
                let question = line.question
                var match = unmatched.popFirst()
                if match.map(isDoubtful) == true, !line.isLeftOut {
                    let isSeparate = upload.layout?.rules?.separateLines.contains(question.line) == true
                    if isSeparate { match = nil } else { result.questions.append(question) }
                }
                result.occurrences[question.line] = match?.id.occurrence ?? unused.removeFirst()
            }
        }
        return result
    }

    /// Returns the imports that contain one of the known lines, and end where this file begins or begin where it ends.
    private func adjacentImports(
        of known: [LineDecision],
        to upload: GiftImport,
        _ snapshot: Snapshot
    ) async throws -> Set<GiftImportID> {
        let keys = Set(known.flatMap(\.appearances).map(\.upload)).sorted().map(ImportKeys.giftImport)
        let others = try await snapshot.optionalRecords(GiftImport.self, at: keys).compactMap(\.self)
        let adjacent = others.filter { other in
            // An equal digest proves a repeated export only if the file has several rows. Two different exports with
            // one equal payment each are identical too.
            let isSameExport = other.digest == upload.digest && other.preview.rows + other.preview.leftOut > 1
            guard !isSameExport, let days else { return false }
            // An import from below level 9 that has booked nothing has no days, and may have only a part of this one.
            guard let span = other.preview.forecast?.statementDays ?? other.statementDays else { return true }
            return span.upperBound <= days.lowerBound || span.lowerBound >= days.upperBound
        }
        return Set(adjacent.map(\.id))
    }
}
