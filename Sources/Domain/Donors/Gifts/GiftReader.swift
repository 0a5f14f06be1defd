import DomainAccounts
package import DomainCalendar
package import DomainCore
package import DomainDonations
package import DomainEvents
package import DomainLedger
package import KVStore

/// Reads all gifts of an organization from one snapshot: card, wallet, offline and imported. It checks no permission.
///
///     the causes' ledger entries ─▶ donations ─┐
///                                              ├─▶ ReceivedGift ◀─ donor, fee, returns, receipt
///     offline gifts ───────────────────────────┘
///
/// A *row* is a gift without its ``GiftDetails``, which `completed` adds. No copy of the amounts is stored. The indexes
/// only find gifts, and the reader scans while they are not readable.
package struct GiftReader: Sendable {
    package let zone: NamedTimeZone

    let snapshot: Snapshot
    let organization: OrganizationID
    let details: GiftDetails
    let receipts: (any GiftReceiptProvider.Type)?
    /// The name of each event that the reader covers.
    let causes: [EventID: String]
    /// Only an export has this cache.
    var offlineDonors: OfflineDonorCache?

    /// - Parameters:
    ///   - event: Limits the reader to one event.
    ///   - receipts: Supplies the receipt numbers. Without it, gifts have none, whatever `details` asks for.
    /// - Throws: `invalid` if the event is not the organization's.
    package init(
        of organization: OrganizationID,
        event: EventID? = nil,
        in snapshot: Snapshot,
        details: GiftDetails = .all,
        receipts: (any GiftReceiptProvider.Type)? = nil
    ) async throws {
        let events: [Event]
        if let event {
            guard let found = try await snapshot.event(event), found.organizationID == organization else {
                throw DomainError.invalid("/eventId", "unknown-event", "must be an event of the organization")
            }
            events = [found]
        } else {
            events = try await snapshot.events(of: organization).map(\.record)
        }
        try await self.init(of: organization, among: events, in: snapshot, details: details, receipts: receipts)
    }

    /// Limits the reader to those of `events` that are the organization's.
    package init(
        of organization: OrganizationID,
        among events: [Event],
        in snapshot: Snapshot,
        details: GiftDetails,
        receipts: (any GiftReceiptProvider.Type)? = nil
    ) async throws {
        let events = events.filter { $0.organizationID == organization }
        zone = NamedTimeZone(storedOrUTC: try await snapshot.identity(of: organization)?.profile.timeZone)
        causes = Dictionary(events.map { ($0.id, $0.details.name) }) { first, _ in first }
        self.snapshot = snapshot
        self.organization = organization
        self.details = details
        self.receipts = receipts
    }

    /// - Parameter id: The id of a transaction or an offline gift.
    package func gift(_ id: UInt64) async throws -> ReceivedGift? { try await gifts(withIDs: [id]).first }

    /// Returns gifts in the order of `ids`, and omits unknown ids. Void offline gifts are included.
    package func gifts(withIDs ids: [UInt64]) async throws -> [ReceivedGift] {
        try await completed(rows(withIDs: ids))
    }

    /// Returns the organization's shares of those donations that are settled.
    package func gifts(of donations: [Stored<Donation>]) async throws -> [ReceivedGift] {
        try await completed(rows(donations))
    }

    package func gifts(of offline: [OfflineGift]) async throws -> [ReceivedGift] {
        try await completed(offline.map { row(.offline($0)) })
    }

    /// Returns a gift for each of the causes' entries that is a donation.
    package func gifts(of postings: [Posting]) async throws -> [ReceivedGift] {
        try await completed(rows(postings.filter { $0.entry.kind == .donation }))
    }

    // MARK: Rows without details

    func row(_ record: DonorGift) -> ReceivedGift { ReceivedGift(record, cause: causes[record.event] ?? "", in: zone) }

    func rows(_ donations: [Stored<Donation>]) -> [ReceivedGift] {
        donations.filter { $0.record.status == .succeeded }.flatMap { stored in
            stored.record.legs.filter { causes[$0.event] != nil }.map { row(.online(stored, $0)) }
        }
    }

    func rows(_ postings: [Posting]) async throws -> [ReceivedGift] {
        let ids = try postings.map { posting in
            guard let donor = posting.payer else { throw RecordError("transaction \(posting.transfer) has no donor") }
            return (id: DonationID(posting.entry.reference), donor: donor)
        }
        return try zip(postings, await snapshot.donations(ids)).map { posting, stored in
            guard let leg = stored.record.legs.first(where: { $0.transfer == posting.transfer }) else {
                throw RecordError("transaction \(posting.transfer) is not part of its donation")
            }
            return row(.online(stored, leg))
        }
    }

    func rows(withIDs ids: [UInt64]) async throws -> [ReceivedGift] {
        let keys = ids.map { DonorKeys.gift(OfflineGiftID($0), of: organization) }
        let offline: [OfflineGift?] = try await snapshot.optionalRecords(at: keys)
        let online = try await donations(behind: zip(ids, offline).filter { $1 == nil }.map { TransferID($0.0) })
        let found = rows(online) + offline.compactMap(\.self).map { row(.offline($0)) }
        let known = Dictionary(found.map { ($0.id, $0) }) { first, _ in first }
        return ids.compactMap { known[$0] }.filter { causes[$0.event] != nil }
    }

    /// Returns the donations of some transfers. A transfer is in one of its cause's homes, and its id does not say
    /// which.
    private func donations(behind ids: [TransferID]) async throws -> [Stored<Donation>] {
        if ids.isEmpty { return [] }
        let homes = Set(try await snapshot.homes(of: causes.keys.sorted()).flatMap(\.all)).sorted()
        let keys = ids.flatMap { id in homes.map { LedgerKeys.transfer(id, in: $0) } }
        let transfers: [Transfer?] = try await snapshot.optionalRecords(at: keys)
        return try await snapshot.donations(
            transfers.compactMap { transfer in
                guard let transfer, transfer.kind == .donation, let payer = transfer.payer else { return nil }
                return (DonationID(transfer.reference), payer)
            }
        )
    }
}
