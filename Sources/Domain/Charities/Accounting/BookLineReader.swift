import DomainCore
import KVStore

/// Reads a period's lines, oldest first, in bounded memory.
///
/// Each batch reads the next lines of every ledger account and of the offline lines, and keeps the oldest of them.
package struct BookLineReader: Sendable {
    private let period: BookPeriod
    private let batchSize: Int
    private var batch: ArraySlice<BookPeriod.Entry> = []
    private var cursor: [UInt64] = []
    private var isExhausted = false

    package init(_ period: BookPeriod, batchSize: Int) {
        self.period = period
        self.batchSize = batchSize
    }

    package var hasMore: Bool { !isExhausted || !batch.isEmpty }

    /// Returns up to 1,000 lines. The method can be called again after an error.
    package mutating func next() async throws -> [BookLine] {
        if batch.isEmpty, !isExhausted { try await readBatch() }
        let entries = batch.prefix(PageRequest.limits.upperBound)
        var references = try await period.snapshot.references(of: entries.compactMap(\.origin))[...]
        batch = batch.dropFirst(entries.count)
        return entries.map { entry in
            guard entry.origin != nil else { return entry.line }
            var line = entry.line
            let found = references.removeFirst()
            line.subject = found.subject
            line.method = found.method
            line.gatewayID = found.gatewayID
            line.reference = found.bankReference
            return line
        }
    }

    private mutating func readBatch() async throws {
        var kept = [BookPeriod.Entry]()
        var isComplete = true
        let cursor = cursor
        let batchSize = batchSize
        func compact() {
            kept.sort { $0.position.lexicographicallyPrecedes($1.position) }
            kept = kept.reduce(into: []) { merged, entry in
                if merged.last?.position == entry.position {
                    merged[merged.count - 1].line.add(entry.line)
                } else if merged.count < batchSize {
                    merged.append(entry)
                } else {
                    isComplete = false
                }
            }
        }
        // Read one entry more than is kept, to learn whether any lines remain.
        try await period.visit(after: cursor, atLeast: batchSize + 1) { entry in
            kept.append(entry)
            if kept.count >= 2 * batchSize { compact() }
        }
        compact()
        batch = kept[...]
        isExhausted = isComplete
        self.cursor = kept.last?.position ?? cursor
    }
}
