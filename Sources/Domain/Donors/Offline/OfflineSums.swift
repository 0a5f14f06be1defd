package import DomainCore
package import DomainEvents
package import KVStore

extension Table {
    static let offlineGiftSums = Table.extended(127)
}

/// The sums of offline gifts by event, day and method. A refund counts on its own day, and a void gift is left out.
///
/// ``DonorBook`` passes every change of a gift to ``save(_:of:in:)``, which subtracts the old record from the sums and
/// adds the new record. A new kind of change therefore needs no code here. ``OfflineGift/isSummed`` marks a gift that
/// is in the sums, so writers and the migration count each gift once, in any order.
package enum OfflineSums {
    package struct Sum: Sendable {
        package let event: EventID
        package let date: CalendarDate
        package let method: OfflineGift.Method
        package let isRefund: Bool
        /// Whether the money is from before the first day of the books.
        package let isHistory: Bool
        package let count: Int64
        /// Negative for refunds.
        package let money: Money
    }

    static let table = DailySums.declaration(.offlineGiftSums, "offline-gift-sums")

    /// Returns an event's sums in no order.
    package static func of(_ event: Event, in snapshot: Snapshot) async throws -> [Sum] {
        try await stored(.init(of: event.organizationID, events: [event.id]), in: snapshot)
    }

    /// Returns some of an organization's sums in no order.
    package static func stored(_ part: DailySums.Part, in snapshot: Snapshot) async throws -> [Sum] {
        try await DailySums(part, of: .offlineGiftSums, in: snapshot).rows.map { row in
            let method = OfflineGift.Method(rawValue: UInt64(row.category % DailySums.history / 2))
            guard let event = row.event, let method else {
                throw RecordError("a sum of offline gifts has no event or an unknown method")
            }
            return Sum(
                event: event,
                date: CalendarDate(daysSince1970: row.day),
                method: method,
                isRefund: row.category % 2 == 1,
                isHistory: row.category >= DailySums.history,
                count: row.count,
                money: Money(row.amount, row.currency)
            )
        }
    }

    /// Writes gifts together with their sums. The transaction must hold the organization's ``ContactBook``.
    static func save(
        _ changes: [(old: OfflineGift?, new: OfflineGift?)],
        of organization: OrganizationID,
        in txn: Transaction
    ) async throws {
        var sums = DailySums()
        for (old, new) in changes {
            if let old, old.isSummed { sums.add(old, sign: -1) }
            if var new {
                new.isSummed = true
                sums.add(new, sign: 1)
                try await txn.save(new, replacing: old)
            } else if let old {
                try await txn.remove(old)
            }
        }
        try await sums.apply(to: .offlineGiftSums, of: organization, in: txn)
    }
}

extension DailySums {
    fileprivate static let history: UInt16 = 32

    /// The category is twice the method, plus one for a refund, plus ``history`` before the first day of the books.
    mutating func add(_ gift: OfflineGift, sign: Int64) {
        if gift.isVoid { return }
        func category(on day: CalendarDate) -> UInt16 {
            2 * UInt16(gift.method.rawValue) + (gift.isBooked(on: day) ? 0 : Self.history)
        }
        add(gift.money, to: gift.event, on: gift.date, as: category(on: gift.date), sign: sign)
        for refund in gift.refunds {
            add(
                Money(-refund.amount, gift.money.currency),
                to: gift.event,
                on: refund.date,
                as: category(on: refund.date) + 1,
                sign: sign
            )
        }
    }
}

extension Snapshot {
    /// Visits the offline gifts of some days since 1970, including void ones, in batches and in no particular order.
    package func forEachOfflineGift(
        to events: [EventID],
        of organization: OrganizationID,
        days: ClosedRange<Int>,
        _ body: ([OfflineGift]) async throws -> Void
    ) async throws {
        let ranges = events.map { DonorKeys.gifts(to: $0, of: organization, days: days) }
        try await forEachPage(in: ranges) { entries in
            try await body(listedOfflineGifts(entries.map { try DonorKeys.listed($0.key).gift }, of: organization))
        }
    }

    /// Returns the gifts that a page of an index lists, in order.
    package func listedOfflineGifts(
        _ ids: [OfflineGiftID],
        of organization: OrganizationID
    ) async throws -> [OfflineGift] {
        let found: [OfflineGift?] = try await neighboringRecords(at: ids.map { DonorKeys.gift($0, of: organization) })
        return try found.map { gift in
            guard let gift else { throw TransactionError.unreadable("an offline gift is listed but missing") }
            return gift
        }
    }
}

/// Checks that the stored sums equal the gifts that are marked as summed, and that every gift is marked.
struct OfflineSumRule: VerificationRule {
    private let audit = DailySums.Audit(rule: "offline-gift", subject: "offline gifts")

    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if item.table == .offlineGiftSums {
            try audit.take(stored: item)
            return []
        }
        guard item.table == .offlineGifts else { return nil }
        let gift = try item.record(OfflineGift.self)
        guard gift.isSummed else {
            audit.unsummed(gift.id.rawValue, &report)
            return []
        }
        var sums = DailySums()
        sums.add(gift, sign: 1)
        audit.expect(sums, of: gift.organization)
        return []
    }

    func finish(_ report: inout VerificationReport) { audit.finish(&report) }
}
