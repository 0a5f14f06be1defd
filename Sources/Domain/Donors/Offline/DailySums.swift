package import DomainCore
package import KVStore

/// Counts and amounts by event, day and category: either a change to an organization's stored sums, or those sums.
///
/// One stored row holds 365 days of one event. An import whose rows are in no order therefore writes a key for each
/// year that a batch touches, and a reader gets years of history in a few rows.
package struct DailySums: Sendable {
    package struct Row: Sendable {
        package let event: EventID?
        package let currency: Currency
        /// In days since 1970, and not negative.
        package let day: Int
        /// Each table of sums defines its own categories.
        package let category: UInt16
        package let count: Int64
        package let amount: Int64
    }

    /// The stored sums that a reader needs.
    package struct Part: Sendable {
        fileprivate let organization: OrganizationID
        fileprivate let events: [EventID]?
        fileprivate let days: ClosedRange<Int>

        /// - Parameters:
        ///   - events: Nil for all sums, also those without an event.
        ///   - days: In days since 1970.
        package init(of organization: OrganizationID, events: [EventID]? = nil, days: ClosedRange<Int> = 0...Int.max) {
            self.organization = organization
            self.events = events
            self.days = days
        }
    }

    /// Several rows may have the same event, day and category.
    package private(set) var rows: [Row] = []

    package init() {}

    /// Reads a part of a table's stored sums. The blocks of other years are not decoded.
    package init(_ part: Part, of table: Table, in snapshot: Snapshot) async throws {
        let all = table.rows(ownedBy: part.organization)
        let ranges = part.events?.map { all.appending($0).range } ?? [all.range]
        try await snapshot.forEachPage(in: ranges) { entries in
            for entry in entries { try add(stored: ScannedEntry(entry), on: part.days) }
        }
    }

    /// - Parameter sign: 1 to add the money, and -1 to take it out again.
    package mutating func add(
        _ money: Money,
        to event: EventID?,
        on date: CalendarDate,
        as category: UInt16,
        sign: Int64
    ) {
        let day = max(0, date.daysSince1970)
        let amount = sign &* money.amount
        rows.append(
            Row(event: event, currency: money.currency, day: day, category: category, count: sign, amount: amount)
        )
    }

    private mutating func add(stored entry: ScannedEntry, on days: ClosedRange<Int> = 0...Int.max) throws {
        var key = entry.key
        _ = try key.number()
        let event = try key.number()
        let currency = try key.currency()
        let firstDay = Int(UInt32(truncatingIfNeeded: try key.number())) * Block.days
        guard days.overlaps(firstDay..<firstDay + Block.days) else { return }
        for cell in try entry.record(Block.self).cells {
            let (category, offset) = cell.slot.quotientAndRemainder(dividingBy: UInt64(Block.days))
            let row = Row(
                event: event == 0 ? nil : EventID(event),
                currency: currency,
                day: firstDay + Int(offset),
                category: UInt16(truncatingIfNeeded: category),
                count: cell.count,
                amount: cell.amount
            )
            if days.contains(row.day) { rows.append(row) }
        }
    }

    /// Adds the rows to an organization's stored sums.
    package func apply(to table: Table, of organization: OrganizationID, in txn: Transaction) async throws {
        let blocks = Dictionary(grouping: rows, by: BlockID.init).map { id, rows in
            (key: id.key(in: table, of: organization), change: Block(rows))
        }
        for (key, change) in blocks.sorted(by: { $0.key.bytes.lexicographicallyPrecedes($1.key.bytes) })
        where !change.cells.isEmpty {
            var block = try await txn.record(Block.self, at: key)?.record ?? Block([])
            block.add(change.cells)
            if block.cells.isEmpty { txn.delete(key) } else { txn.put(block, at: key) }
        }
    }

    package static func declaration(_ table: Table, _ name: String) -> TableDeclaration {
        TableDeclaration(
            table,
            name,
            key: "organization │ event or 0 │ currency │ block of 365 days",
            value: .record(Block.self),
            personalData: .none
        )
    }
}

extension DailySums {
    private struct BlockID: Hashable {
        let event: EventID?
        let currency: Currency
        let number: Int

        init(of row: Row) {
            event = row.event
            currency = row.currency
            number = row.day / Block.days
        }

        func key(in table: Table, of organization: OrganizationID) -> DomainKey {
            table.rows(ownedBy: organization).appending(event?.rawValue ?? 0).appending(currency.code)
                .appending(UInt64(number))
        }
    }

    package struct Block: Record {
        fileprivate struct Cell {
            /// The category times ``days``, plus the day within the block.
            let slot: UInt64
            var count: Int64
            var amount: Int64
        }

        fileprivate static let days = 365

        /// In the order of their slots, without empty ones.
        fileprivate private(set) var cells: [Cell] = []
        package var unknownFields = UnknownFields()

        fileprivate init(_ rows: [Row]) {
            let cells = rows.map {
                Cell(
                    slot: UInt64(Int($0.category) * Self.days + $0.day % Self.days),
                    count: $0.count,
                    amount: $0.amount
                )
            }
            add(cells.sorted { $0.slot < $1.slot })
        }

        /// - Parameter others: In the order of their slots.
        fileprivate mutating func add(_ others: [Cell]) {
            var own = 0
            var other = 0
            var merged = [Cell]()
            merged.reserveCapacity(cells.count + others.count)
            while own < cells.count || other < others.count {
                let isOwn = other == others.count || own < cells.count && cells[own].slot < others[other].slot
                let next = isOwn ? cells[own] : others[other]
                if isOwn { own += 1 } else { other += 1 }
                if merged.last?.slot == next.slot {
                    merged[merged.count - 1].count &+= next.count
                    merged[merged.count - 1].amount &+= next.amount
                } else {
                    merged.append(next)
                }
            }
            merged.removeAll { $0.count == 0 && $0.amount == 0 }
            cells = merged
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            let gaps = try reader.numbers(1)
            let counts = try reader.numbers(2)
            let amounts = try reader.numbers(3)
            guard gaps.count == counts.count, gaps.count == amounts.count else {
                throw RecordError("fields 1 to 3 differ in length")
            }
            var slot: UInt64 = 0
            for index in gaps.indices {
                slot &+= gaps[index]
                cells.append(
                    Cell(slot: slot, count: Int64(zigzag: counts[index]), amount: Int64(zigzag: amounts[index]))
                )
            }
        }

        package func write(to writer: inout RecordWriter) {
            var slot: UInt64 = 0
            for cell in cells {
                writer.number(1, cell.slot &- slot)
                slot = cell.slot
            }
            for cell in cells { writer.signed(2, cell.count) }
            for cell in cells { writer.signed(3, cell.amount) }
        }
    }

    /// Verifies a table of sums against the records that the table adds up. The audit compares checksums, so that its
    /// memory does not grow with the number of days.
    package final class Audit {
        private let rule: String
        private let subject: String
        /// The checksum of the records minus that of the stored sums, for the organizations where they differ.
        private var differences: [OrganizationID: UInt64] = [:]
        private var hasSeenUnsummed = false

        /// - Parameter subject: What the records are called, in the plural.
        package init(rule: String, subject: String) {
            self.rule = rule
            self.subject = subject
        }

        package func expect(_ sums: DailySums, of organization: OrganizationID) { add(sums.checksum, to: organization) }

        package func take(stored entry: ScannedEntry) throws {
            var sums = DailySums()
            try sums.add(stored: entry)
            add(0 &- sums.checksum, to: OrganizationID(try entry.number(at: 0)))
        }

        /// Reports a record that is missing from the sums, unless one has been reported already.
        package func unsummed(_ id: UInt64, _ report: inout VerificationReport) {
            if !hasSeenUnsummed { report.breach(rule, "the sums of \(subject) lack \(id)") }
            hasSeenUnsummed = true
        }

        package func finish(_ report: inout VerificationReport) {
            for organization in differences.keys.sorted() {
                report.breach(rule, "the daily sums of organization \(organization) differ from its \(subject)")
            }
        }

        private func add(_ checksum: UInt64, to organization: OrganizationID) {
            let sum = differences[organization, default: 0] &+ checksum
            differences[organization] = sum == 0 ? nil : sum
        }
    }

    /// The checksum is linear in the counts and amounts, so it does not depend on how rows are merged. It can be
    /// compared only within one process.
    private var checksum: UInt64 {
        rows.reduce(0) { sum, row in
            var hasher = Hasher()
            hasher.combine(BlockID(of: row))
            hasher.combine(row.day << 16 | Int(row.category))
            let weight = UInt64(truncatingIfNeeded: hasher.finalize())
            return sum &+ (weight | 1) &* UInt64(bitPattern: row.amount) &+ (weight.byteSwapped | 1)
                &* UInt64(bitPattern: row.count)
        }
    }
}

extension Int64 {
    fileprivate init(zigzag bits: UInt64) { self.init(bitPattern: (bits >> 1) ^ (0 &- (bits & 1))) }
}
