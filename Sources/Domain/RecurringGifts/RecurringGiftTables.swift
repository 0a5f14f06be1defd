package import DomainCore
import DomainDonations
import KVStore

extension Table {
    static let recurringGifts = Table(0x78)
    static let recurringGiftsOfEvents = Table(0x79)
    static let cardChanges = Table(0x7A)
    static let recurringGiftsByStart = Table.extended(415)
}

extension RecurringGiftsCapability {
    package static let tables: [any DeclaredTables] = [
        RecurringGift.table,
        // Not an index: a row stays until its `CardChangeJob` ends, even if the gift has a newer session.
        TableDeclaration(
            .cardChanges,
            "card-changes",
            key: "gateway's session id",
            value: .record(RecurringGiftIndexEntry.self),
            personalData: .none
        ),
    ]
}

extension RecurringGift: TableRecord {
    /// Lists the gifts to an event, for its organization and for its closing.
    static let byEvent = TableIndex<RecurringGift>(
        .recurringGiftsOfEvents,
        "event-recurring-gifts",
        key: "event │ recurring gift",
        value: .record(RecurringGiftIndexEntry.self),
        isUnique: true,
        entries: { recurring in
            guard recurring.status != .declined, recurring.status != .ended else { return [] }
            return recurring.gift.allocations.map {
                IndexEntry(RecurringGiftKeys.gift(recurring.id, to: $0.event), RecurringGiftIndexEntry(recurring))
            }
        },
        record: indexedKey
    )

    /// Lists the running gifts to an event in the order in which its organization sees them.
    ///
    /// It also lists the gifts whose first payment is processing. The commit that settles a payment to many causes has
    /// little room for another entry for each.
    static let byStart = TableIndex<RecurringGift>(
        .recurringGiftsByStart,
        "recurring-gifts-by-start",
        key: "event │ latest start first │ newest recurring gift first",
        value: .record(RecurringGiftIndexEntry.self),
        backfill: Backfill("recurring-gifts-by-start", since: 9),
        entries: { recurring in
            guard recurring.isRunning || recurring.status == .processing else { return [] }
            return recurring.gift.allocations.map {
                let list = RecurringGiftKeys.gifts(to: $0.event, madeAt: recurring.made)
                return IndexEntry(list.appendingNewestFirst(recurring.id), RecurringGiftIndexEntry(recurring))
            }
        },
        record: indexedKey
    )

    @Sendable private static func indexedKey(_ row: ScannedEntry) throws -> DomainKey {
        let entry: RecurringGiftIndexEntry = try row.record()
        return RecurringGiftKeys.gift(entry.gift, of: entry.donor)
    }

    private static let walletRenewal = RecordTimer<RecurringGift> {
        $0.status == .active && !$0.isFromCard ? (Renewal<WalletPayer>($0), $0.nextTry) : nil
    }

    private static let cardRenewal = RecordTimer<RecurringGift> {
        $0.status == .active && $0.isFromCard ? (Renewal<CardPayer>($0), $0.nextTry) : nil
    }

    package static let table = RecordTable<RecurringGift>(
        TableDeclaration(
            .recurringGifts,
            "recurring-gifts",
            key: "donor │ newest recurring gift first",
            value: .record(RecurringGift.self),
            personalData: .erased("ended, and without message and card")
        ),
        indexes: [byEvent, byStart],
        timers: [walletRenewal, cardRenewal],
        key: { RecurringGiftKeys.gift($0.id, of: $0.gift.donor) }
    )
}
