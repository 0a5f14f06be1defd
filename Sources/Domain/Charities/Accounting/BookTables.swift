package import DomainCore
import DomainDonors
import KVStore

extension Table {
    static let closedMonths = Table.extended(160)
    static let bookCounters = Table.extended(161)
    static let accountCodes = Table.extended(162)
    static let bookings = Table.extended(163)
    static let bookingDays = Table.extended(164)
    static let deposits = Table.extended(165)
    static let depositedGifts = Table.extended(166)
    static let bookingSums = Table.extended(175)
    static let dailyBookings = Table.extended(176)
    static let eventBookings = Table.extended(416)
    static let ledgerCheckpoints = Table.extended(177)
    static let ledgerSegments = Table.extended(178)
}

/// The keys of the books. All of an organization's keys are in that organization's bucket.
enum BookKeys {
    static func closedMonths(of id: OrganizationID) -> DomainKey { Table.closedMonths.rows(ownedBy: id) }

    static func closedMonth(_ lastDay: CalendarDate, of id: OrganizationID) -> DomainKey {
        closedMonths(of: id).appendingNewestFirst(UInt64(lastDay.daysSince1970))
    }

    /// The last closed day, in days since 1970.
    static func closedDays(of id: OrganizationID) -> DomainKey {
        Table.bookCounters.rows(ownedBy: id).appending(byte: 0)
    }

    /// A counter that increases with each commit that changes lines outside the ledger.
    static func revision(of id: OrganizationID) -> DomainKey { Table.bookCounters.rows(ownedBy: id).appending(byte: 1) }

    static func codes(of id: OrganizationID) -> DomainKey { Table.accountCodes.rows(ownedBy: id).appending(byte: 0) }

    static func booking(_ subject: UInt64, of id: OrganizationID) -> DomainKey {
        Table.bookings.rows(ownedBy: id).appending(subject)
    }

    static func bookingDays(of id: OrganizationID) -> DomainKey { Table.bookingDays.rows(ownedBy: id) }

    static func deposits(of id: OrganizationID) -> DomainKey { Table.deposits.rows(ownedBy: id) }

    static func deposit(_ deposit: DepositID, of id: OrganizationID) -> DomainKey {
        deposits(of: id).appendingNewestFirst(deposit)
    }

    static func deposit(holding gift: OfflineGiftID, of id: OrganizationID) -> DomainKey {
        Table.depositedGifts.rows(ownedBy: id).appending(gift)
    }
}

struct BookTables: DeclaredTables {
    fileprivate static let references = TableDeclaration.PersonalData.erased(
        "those of a personal organization lose their references"
    )

    var declarations: [TableDeclaration] {
        Booking.table.declarations + Deposit.table.declarations + [
            DailySums.declaration(.bookingSums, "booking-sums"),
            TableDeclaration(
                .ledgerCheckpoints,
                "ledger-checkpoints",
                key: "account",
                value: .record(LedgerHistory.Checkpoint.self),
                personalData: .none
            ),
            TableDeclaration(
                .ledgerSegments,
                "ledger-segments",
                key: "account │ last commit",
                value: .record(LedgerHistory.Segment.self),
                personalData: .none
            ),
            TableDeclaration(
                .closedMonths,
                "closed-months",
                key: "organization │ newest month first",
                value: .record(ClosedMonth.self),
                personalData: .deleted
            ),
            TableDeclaration(
                .bookCounters,
                "book-counters",
                key: "organization │ last closed day or revision",
                value: .counter,
                personalData: .deleted
            ),
            TableDeclaration(
                .accountCodes,
                "account-codes",
                key: "organization │ 0",
                value: .record(BookLabels.self),
                personalData: .deleted
            ),
        ]
    }
}

extension Booking: TableRecord {
    /// No reader uses this index. It is kept up to date because earlier programs of feature level 8 verify it.
    static let byLastDay = TableIndex<Self>(
        .bookingDays,
        "booking-days",
        key: "organization │ newest last booking day first │ offline gift or deposit",
        value: .bytes("a marker"),
        entries: { booking in
            guard let day = booking.lines.last?.bookedOn.daysSince1970 else { return [] }
            let list = BookKeys.bookingDays(of: booking.organization)
            return [IndexEntry(list.appendingNewestFirst(UInt64(clamping: day)).appending(booking.subject))]
        },
        record: { try BookKeys.booking($0.number(at: 16), of: OrganizationID($0.number(at: 0))) }
    )

    static let byDay = TableIndex<Self>(
        .dailyBookings,
        "daily-bookings",
        key: "organization │ booking day │ offline gift or deposit",
        backfill: .offlineSums,
        entries: { booking in
            let list = Table.dailyBookings.rows(ownedBy: booking.organization)
            return Set(booking.lines.map(\.bookedOn.daysSince1970)).sorted().map {
                IndexEntry(list.appending(UInt64(clamping: $0)).appending(booking.subject))
            }
        },
        record: { try BookKeys.booking($0.number(at: 16), of: OrganizationID($0.number(at: 0))) }
    )

    static let byEvent = TableIndex<Self>(
        .eventBookings,
        "event-bookings",
        key: "organization │ event │ booking day │ offline gift or deposit",
        backfill: Backfill("event-bookings", since: 9),
        entries: { booking in
            let list = Table.eventBookings.rows(ownedBy: booking.organization)
            let keys = booking.lines.compactMap { line in
                line.event.map { list.appending($0).appending(UInt64(clamping: line.bookedOn.daysSince1970)) }
            }
            var seen: Set<[UInt8]> = []
            return keys.filter { seen.insert($0.bytes).inserted }.map { IndexEntry($0.appending(booking.subject)) }
        },
        record: { try BookKeys.booking($0.number(at: 24), of: OrganizationID($0.number(at: 0))) }
    )

    static let table = RecordTable<Self>(
        TableDeclaration(
            .bookings,
            "bookings",
            key: "organization │ offline gift or deposit",
            value: .record(Self.self),
            personalData: BookTables.references
        ),
        indexes: [byLastDay, byDay, byEvent],
        key: { BookKeys.booking($0.subject, of: $0.organization) }
    )
}

extension Deposit: TableRecord {
    private static let byGift = TableIndex<Self>(
        .depositedGifts,
        "deposited-gifts",
        key: "organization │ offline gift",
        value: .record(DepositReference.self),
        entries: { deposit in
            (deposit.isCancelled ? [] : deposit.items).map {
                IndexEntry(BookKeys.deposit(holding: $0.gift, of: deposit.organization), DepositReference(deposit.id))
            }
        },
        record: { try BookKeys.deposit($0.record(DepositReference.self).id, of: OrganizationID($0.number(at: 0))) }
    )

    package static let table = RecordTable<Self>(
        TableDeclaration(
            .deposits,
            "deposits",
            key: "organization │ newest deposit first",
            value: .record(Self.self),
            personalData: BookTables.references
        ),
        indexes: [byGift],
        key: { BookKeys.deposit($0.id, of: $0.organization) }
    )
}
