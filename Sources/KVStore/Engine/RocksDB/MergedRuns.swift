/// The rows of a table in the order of their keys, each key once, in short pieces.
///
/// A piece has what all runs have up to one key. It is merged within the processor's cache, and no memory is needed for the
/// order of the whole table.
struct MergedRuns: Sequence, IteratorProtocol {
    /// The most rows that a piece takes from one run.
    static let rowsOfRun = 128

    private let table: RecentRows
    /// For each run, the first row that no piece has had.
    private var starts: [Int]

    init(_ table: RecentRows) {
        self.table = table
        starts = table.runs.map { _ in 0 }
    }

    mutating func next() -> ArraySlice<OrderedRow>? {
        let bytes = table.memory.all
        let limit = nextLimit().map { table.marked(RecentRow.key(at: $0.begin, in: bytes)) }
        var parts: [ArraySlice<OrderedRow>] = []
        for (number, run) in table.runs.enumerated() {
            let start = starts[number]
            let end = limit.map { run.first(from: start, atOrAfter: $0, in: bytes) } ?? run.count
            if start < end { parts.append(run[start..<end]) }
            starts[number] = end
        }
        return parts.isEmpty ? nil : RowOrder.merged(parts[...], in: bytes)
    }

    /// The first row after the next piece; nil if the piece can take all that is left.
    private func nextLimit() -> OrderedRow? {
        zip(table.runs, starts).lazy
            .compactMap { run, start in start + Self.rowsOfRun < run.count ? run[start + Self.rowsOfRun] : nil }
            .min { $0.isBefore($1, in: table.memory.all) }
    }
}
