import DomainAccounts
package import DomainCore
import DomainEvents
package import KVStore

/// Writes an organization's donor records and offline gifts, for one transaction. Only an erasure and the migrations
/// also write them directly.
///
/// A book is used in three steps:
///
/// 1. Opening the book reads the organization's ``ContactBook`` in the transaction, and then takes a snapshot.
/// 2. The caller loads records through ``reader``, and changes records and gifts in memory.
/// 3. ``save()`` rewrites the ``ContactBook``. It writes the changed records and gifts, the ``OfflineSums`` and the
///    events' offline totals, and calls each ``DonorBookObserver`` in the same transaction.
///
/// Every book reads and rewrites the same ``ContactBook``, so two concurrent writers conflict and one runs again.
/// Everything else can therefore be read in batches from the snapshot, without counting towards the transaction's size.
/// The snapshot does not show the transaction's own writes.
package final class DonorBook {
    package let txn: Transaction
    package let reader: DonorReader
    /// Nil in the migration `donor-records`, which changes no gift and leaves each ``DonorContact`` in place.
    let context: DonorContext?
    var offlineGifts: [OfflineGiftID: (old: OfflineGift?, new: OfflineGift?)] = [:]
    /// This and the next three members are passed to the observers. See ``DonorBookChange``.
    var movedOnlineGifts: [TransferID] = []
    var formerDonor: DonorID?
    var regroupedDonors: [DonorID] = []
    var separatedDonors: [Donor] = []
    /// The records that gifts can be matched with, by ``ContactDetails/identity``.
    var candidates: [String: [DonorID]] = [:]
    private var changed: Set<DonorID> = []

    var organization: OrganizationID { reader.organization }
    package var now: Instant { reader.snapshot.timestamp.instant }

    package convenience init(of organization: OrganizationID, in txn: Transaction, _ context: DonorContext) async throws
    {
        self.init(of: organization, in: txn, try await Self.open([organization], in: txn, context.database), context)
    }

    /// - Parameter snapshot: The result of ``open(_:in:_:)`` for the same transaction and organization.
    init(of organization: OrganizationID, in txn: Transaction, _ snapshot: Snapshot, _ context: DonorContext?) {
        self.txn = txn
        self.context = context
        reader = DonorReader(of: organization, in: snapshot)
    }

    /// Serializes a transaction with the other writers of some books, and returns the snapshot to read them from.
    package static func open(
        _ organizations: [OrganizationID],
        in txn: Transaction,
        _ database: Database
    ) async throws -> Snapshot {
        if organizations.count > 1 { txn.expect(organizations.map { DonorKeys.book(of: $0).bytes }) }
        for organization in organizations { _ = try await txn.get(DonorKeys.book(of: organization).bytes) }
        // The snapshot is newer than the transaction's timestamp, because after some conflicts the transaction reads
        // the latest values under locks.
        return try await database.snapshot()
    }

    /// A record that has been loaded. ``save()`` stores a record that is set here, and deletes one that is set to nil.
    package subscript(id: DonorID) -> DonorRecord? {
        get { reader.records[id] }
        set {
            reader.records[id] = newValue
            changed.insert(id)
        }
    }

    /// Makes ``save()`` store a record as the reader has derived or updated it.
    func keep(_ id: DonorID) { changed.insert(id) }

    /// Writes the changes, and reports changed gifts and ``regroupedDonors`` to the observers. The book must not be
    /// used afterwards.
    package func save() async throws {
        let records = changed.sorted().filter { self[$0] != reader.stored[$0] }
        let gifts = offlineGifts.sorted { $0.key < $1.key }.map(\.value).filter { $0.old != $0.new }
        let isReported = !gifts.isEmpty || !movedOnlineGifts.isEmpty || !regroupedDonors.isEmpty
        guard isReported || !records.isEmpty else { return }
        try await txn.touchContactBook(of: organization)
        for id in records { try await write(self[id], replacing: reader.stored[id]) }
        try await write(gifts)
        guard isReported, let context else { return }
        let change = DonorBookChange(
            organization: organization,
            snapshot: reader.snapshot,
            offlineGifts: gifts,
            movedOnlineGifts: movedOnlineGifts,
            formerDonor: formerDonor,
            regroupedDonors: regroupedDonors,
            separatedDonors: separatedDonors
        )
        for observer in context.bookObservers { try await observer.donorBookChanged(change, context.services, in: txn) }
    }

    private func write(_ record: DonorRecord?, replacing stored: DonorRecord?) async throws {
        var new = record
        if let stored, stored.hasContactRow, let context {
            txn.delete(DonorKeys.contact(stored.id, of: organization))
            txn.delete(DonorKeys.identity(stored.details.identity(context.secrets), of: organization))
            new?.hasContactRow = false
        }
        if let new {
            try await txn.save(new, replacing: stored)
        } else if let stored {
            try await txn.remove(stored)
        }
    }

    private func write(_ gifts: [(old: OfflineGift?, new: OfflineGift?)]) async throws {
        try await OfflineSums.save(gifts, of: organization, in: txn)
        var totals: [EventID: (amount: Int64, count: Int64)] = [:]
        for (old, new) in gifts {
            for case let (gift?, sign) in [(old, Int64(-1)), (new, 1)] where !gift.isVoid {
                totals[gift.event, default: (0, 0)].amount += sign * gift.net.amount
                totals[gift.event, default: (0, 0)].count += sign
            }
        }
        // An import is checked against the limit before it starts, and must not fail halfway.
        let isLimited = gifts.contains { old, new in
            guard let old, let new else { return old == nil && new?.importID == nil }
            return new.event != old.event || new.importID == nil && new.net.amount > old.net.amount
        }
        for (event, total) in totals.sorted(by: { $0.key < $1.key }) {
            let counters = OfflineCounters(of: event, in: organization)
            if total.amount != 0 {
                let other = OfflineCounters(of: event, in: nil).amount
                let ceiling = try await isLimited ? OfflineGift.maxTotal - reader.snapshot.count(at: other) : nil
                try txn.add(total.amount, to: counters.amount.bytes, ceiling: ceiling)
            }
            if total.count != 0 { try txn.add(total.count, to: counters.count.bytes) }
        }
    }
}
