import DomainAccounts
package import DomainCore
package import DomainEvents
package import KVStore

extension FeatureLevel {
    /// The stored sums of offline gifts and of the books.
    package static let storedSums: FeatureLevel = 5
}

extension Backfill {
    /// Adds the older offline gifts and bookings to their ``DailySums``.
    package static let offlineSums = Backfill("offline-gift-sums", since: .storedSums)
}

extension Table {
    static let offlineGiftSums = Table.extended(127)
}

/// The sums of offline gifts by event, day and method. A refund counts on its own day, and a void gift is left out.
///
/// ``DonorBook`` passes every change of a gift to ``save(_:of:in:)``, which subtracts the old record from the sums and
/// adds the new record. A new kind of change therefore needs no code here. ``OfflineGift/isSummed`` marks a gift that
/// is in the sums, so writers and the backfill count each gift once, in any order.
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
    static let revisionTable = TableDeclaration(
        .offlineRevisions,
        "offline-revisions",
        key: "organization │ event",
        value: .counter,
        personalData: .none
    )

    /// Returns the sums of all events in no order, or nil until the backfill is complete.
    package static func stored(of organization: OrganizationID, in snapshot: Snapshot) async throws -> [Sum]? {
        guard try await snapshot.state(of: .offlineSums) == .readable else { return nil }
        return try await sums(DailySums(under: Table.offlineGiftSums.rows(ownedBy: organization), in: snapshot))
    }

    /// Returns an event's sums in no order. Until the backfill is complete, this reads all of its gifts.
    package static func of(_ event: Event, in snapshot: Snapshot) async throws -> [Sum] {
        let organization = event.organizationID
        if try await snapshot.state(of: .offlineSums) == .readable {
            let prefix = Table.offlineGiftSums.rows(ownedBy: organization).appending(event.id)
            return try await sums(DailySums(under: prefix, in: snapshot))
        }
        var counted = DailySums()
        try await snapshot.forEachOfflineGift(to: [event.id], of: organization, days: 0...Int.max) { gifts in
            for gift in gifts { counted.add(gift, sign: 1) }
        }
        return try sums(counted)
    }

    private static func sums(_ sums: DailySums) throws -> [Sum] {
        try sums.rows.map { row in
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
        if changes.isEmpty { return }
        let isSummed = try await txn.maintains(.offlineSums)
        var sums = DailySums()
        for (old, new) in changes {
            if let old, old.isSummed { sums.add(old, sign: -1) }
            if var new {
                new.isSummed = isSummed
                if isSummed { sums.add(new, sign: 1) }
                try await txn.save(new, replacing: old)
            } else if let old {
                try await txn.remove(old)
            }
        }
        try await sums.apply(to: .offlineGiftSums, of: organization, in: txn)
        // Nodes of feature level 4 cache an event's sums until its revision changes.
        guard !isSummed, try await txn.maintains(.giftSearch) else { return }
        for event in Set(changes.flatMap { [$0.old?.event, $0.new?.event] }.compactMap(\.self)).sorted() {
            try txn.add(1, to: DonorKeys.rows(.offlineRevisions, of: organization).appending(event).bytes)
        }
    }

    static let scan = BackfillScan(.offlineSums, over: OfflineGift.table) { rows, _, database in
        let gifts = try rows.map { try Stored<OfflineGift>($0.entry, at: $0.key).record }.filter { !$0.isSummed }
        for (organization, gifts) in Dictionary(grouping: gifts, by: \.organization).sorted(by: { $0.key < $1.key }) {
            try await add(gifts.map { DonorKeys.gift($0.id, of: organization) }, of: organization, in: database)
        }
    }

    private static func add(_ keys: [DomainKey], of organization: OrganizationID, in database: Database) async throws {
        do {
            _ = try await database.transact { txn in
                let snapshot = try await DonorBook.open([organization], in: txn, database)
                var changes: [(old: OfflineGift?, new: OfflineGift?)] = []
                for case (let key, let entry?) in zip(keys, try await snapshot.entries(at: keys)) {
                    let gift = try Stored<OfflineGift>(entry, at: key.bytes).record
                    if gift.isSummed { continue }
                    // An erasure rewrites gifts without touching the `ContactBook`, so the gift's version is checked.
                    txn.check(key.bytes, .hasVersion(entry.version))
                    changes.append((gift, gift))
                }
                if changes.isEmpty { return }
                if try await !snapshot.isErased(UserID(organization.rawValue)) {
                    try await txn.touchContactBook(of: organization)
                }
                try await save(changes, of: organization, in: txn)
            }
        } catch TransactionError.invalid where keys.count > 1, TransactionError.refused(.checkFailed, _)
            where keys.count > 1
        {
            for half in [keys[..<(keys.count / 2)], keys[(keys.count / 2)...]] {
                try await add(Array(half), of: organization, in: database)
            }
        }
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
        let ranges = events.map { DonorKeys.gifts(to: $0, of: organization) }.map { list in
            KeyRange(
                list.appendingNewestFirst(UInt64(days.upperBound)).bytes,
                list.appendingNewestFirst(UInt64(days.lowerBound)).range.upper
            )
        }
        try await forEachPage(in: ranges) { entries in
            let keys = try entries.map { DonorKeys.gift(try DonorKeys.listed($0.key).gift, of: organization) }
            let gifts: [Stored<OfflineGift>] = try await records(at: keys)
            try await body(gifts.map(\.record))
        }
    }
}

/// Checks that the stored sums equal the gifts that are marked as summed, and that every gift is marked once the sums
/// are in use.
struct OfflineSumRule: VerificationRule {
    private let audit = DailySums.Audit(rule: "offline-gift", subject: "offline gifts")

    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation] {
        if item.table == .offlineGiftSums { try audit.take(stored: item) }
        guard item.table == .offlineGifts else { return [] }
        let gift = try item.record(OfflineGift.self)
        guard gift.isSummed else { return audit.unsummed(gift.id.rawValue) }
        var sums = DailySums()
        sums.add(gift, sign: 1)
        audit.expect(sums, of: gift.organization)
        return []
    }

    func finish(_ report: inout VerificationReport) { audit.finish(&report) }
}
