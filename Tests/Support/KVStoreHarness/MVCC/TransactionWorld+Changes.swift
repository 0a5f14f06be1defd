@testable import KVStore

/// A consumer that starts from the state at a cursor and applies the reported changes must have the exact state at each
/// later cursor.
extension TransactionWorld {
    mutating func follow() throws {
        for side in sides.indices {
            let oldest = Int(sides[side].machine.facts.safePoint.rawValue)
            for limit in [1, 2, 3, 100] {
                try follow(side, from: pick(oldest..<max(oldest, Int(now)) + 1), limit: limit)
            }
        }
    }

    private func follow(_ side: Int, from start: Int, limit: Int) throws {
        let machine = sides[side].machine
        let end = Timestamp(now + 1)
        var cursor = Timestamp(UInt64(start))
        var copy = try contents(of: side, at: cursor)
        while cursor < end {
            let page = try machine.changes(
                ChangesRequest(
                    range: KeyRange([0], [0xFF]),
                    after: cursor,
                    through: end,
                    limit: ScanLimit(entries: limit)
                )
            )
            let places = page.entries.map { ChangesRequest.Position(timestamp: $0.timestamp, key: $0.key) }
            guard page.isWhole, page.through > cursor, places == places.sorted(), Set(places).count == places.count,
                places.allSatisfy({ cursor < $0.timestamp && $0.timestamp <= page.through })
            else { throw Violation("\(page) is not a valid page after \(cursor)") }
            for change in page.entries { copy[change.key] = change.entry }
            cursor = page.through
            let expected = try contents(of: side, at: cursor)
            guard copy == expected else {
                throw Violation("a subscriber has \(copy) at \(cursor), and \(expected) was there")
            }
        }
    }

    private func contents(of side: Int, at timestamp: Timestamp) throws -> [[UInt8]: StoredEntry] {
        let page = try sides[side].machine.reader.entries(in: KeyRange([0], [0xFF]), at: timestamp)
        return Dictionary(uniqueKeysWithValues: page.entries.map { ($0.key, $0.entry) })
    }
}

extension StateMachine {
    /// The page that the first consumer would receive.
    func changes(_ request: ChangesRequest) throws -> ChangesPage {
        var scan = try scanChanges(in: request.range, after: request.after, maxWrites: 1_000)
        return try page(of: try scan.run().part(after: request.after, through: request.through), for: request)
    }
}
