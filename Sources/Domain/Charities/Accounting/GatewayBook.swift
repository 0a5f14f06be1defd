import DomainCalendar
import DomainCore
import KVStore

/// Writes the lines of the gateway's account and of orders in one transaction.
///
/// A payout, an account fee or an order's movement has its own ``Booking``. Other amounts share one booking for each
/// day. The gateway's lines that belong in a month that is already closed are added up in one *adjustment*, a booking
/// under the organization's id. The daily amounts and the adjustment are written only by ``save()``.
///
/// A charity that owns the gateway's account needs its payouts, fees and other money in the books, or the money held by
/// the gateway would go negative. What the ledger holds there outside the charity's events and orders is booked as
/// `unassigned`. That amount comes from the ledger and never from the gateway's reported balance, so it cannot hide a
/// difference. The account `online` is therefore not the sum of the events' balances.
///
/// The ledger's `bank` account cannot stand in for these lines, because its entries are dated by their commits. Nor is
/// a payout transferred out of the events' accounts: a manual payout names no event, and refunds need those balances.
struct GatewayBook {
    private struct DayID: Identifier {
        /// The id of the first day of 1970, which is far below all minted ids.
        static let first: UInt64 = 1 << 35

        let rawValue: UInt64

        init(_ rawValue: UInt64) { self.rawValue = rawValue }
    }

    private let charity: OrganizationID
    private let keeper: Bookkeeper
    private var closing: ClosedMonth?
    /// The lines for the adjustment.
    private var missed: [BookLine] = []
    private var daily: [CalendarDate: [BookLine]] = [:]

    init(of charity: OrganizationID, in txn: Transaction) async throws {
        self.charity = charity
        keeper = try await Bookkeeper(of: charity, in: txn)
        if let day = keeper.lastClosed {
            closing = try await txn.record(at: BookKeys.closedMonth(day, of: charity))?.record
        }
    }

    /// Books a line unless `id` already has a booking. If the line goes into the adjustment, its own booking is stored
    /// empty.
    mutating func addOnce(_ line: BookLine, as id: TransferID, madeAt: Instant) async throws {
        guard try await keeper.stored(id) == nil else { return }
        let adjustment = adjustment(for: line, madeAt: madeAt)
        if let adjustment { missed.append(adjustment) }
        try await keeper.book(adjustment == nil ? [line] : [], as: id)
    }

    mutating func addToDay(_ line: BookLine, madeAt: Instant) {
        if let adjustment = adjustment(for: line, madeAt: madeAt) {
            missed.append(adjustment)
        } else {
            daily[line.date, default: []].append(line)
        }
    }

    func save() async throws {
        for (day, lines) in daily.sorted(by: { $0.key < $1.key }) {
            try await append(lines, to: DayID(DayID.first + UInt64(clamping: day.daysSince1970)))
        }
        if !missed.isEmpty { try await append(missed, to: charity) }
    }

    func append(_ lines: [BookLine], to id: some Identifier) async throws {
        try await keeper.book((keeper.stored(id)?.lines ?? []) + lines, as: id)
    }

    /// Returns the adjustment for a line that a closed month lacks, or else nil. A movement that was made after an
    /// early closing needs none, because it is booked like any other late entry.
    private func adjustment(for line: BookLine, madeAt: Instant) -> BookLine? {
        guard let closing, line.date <= closing.lastDay, madeAt <= closing.closedAt else { return nil }
        var sum = BookLine(line.kind, line.money, in: .online, on: closing.lastDay)
        sum.reference = "Adjustment for closed months"
        return sum
    }
}
