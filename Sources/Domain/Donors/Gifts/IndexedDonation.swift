import DomainCore
import DomainDonations
import DomainEvents
import DomainLedger
import DomainPayments
import KVStore

/// The values by which a settled donation can be found, other than its donor and its ids. The record has no amounts.
///
/// The job after the settlement writes the record, so the donation's own commit writes no index. A wallet gift without
/// a text has no record, and the record of an anonymous gift has only a ``delay``.
struct IndexedDonation: Record {
    /// A card gift that is settled within this time needs no ``delay``.
    static let usualDelay = Duration.minutes(30)

    let id: DonationID
    let donor: UserID
    var organizations: [OrganizationID] = []
    /// The message and the tribute.
    var texts: [String] = []
    var gatewayID: String?
    /// The times of the charge and of its settlement, if they are more than ``usualDelay`` apart.
    var delay: (given: Instant, settled: Instant)?
    var unknownFields = UnknownFields()

    private init(_ donation: Donation) {
        id = donation.id
        donor = donation.donor
        if !donation.isAnonymous { texts = [donation.message, donation.options.tribute].compactMap(\.self) }
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        donor = try reader.id(2)
        organizations = try reader.records(3, as: DonorReference.self).map { OrganizationID($0.id) }
        texts = try reader.texts(4)
        gatewayID = try reader.text(ifPresent: 5)
        if let given = try reader.instant(ifPresent: 6) { delay = (given, try reader.instant(7)) }
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, donor)
        writer.records(3, organizations.map { DonorReference($0) })
        writer.texts(4, texts)
        writer.text(5, gatewayID)
        writer.instant(6, delay?.given)
        writer.instant(7, delay?.settled)
    }
}

extension IndexedDonation {
    /// Returns the writes for the donations that have just been settled.
    static func index(_ changes: [DonationChange], _ group: JobGroup) async throws -> JobChanges {
        let settled = changes.filter { $0.isSettlement && mayHaveRecord($0.donation) }
        let records = try await missing(for: settled.map(\.donation), in: group.snapshot)
        return { txn in
            for record in records { try await record.add(in: txn) }
        }
    }

    static func expectReads(of all: [Donation], in snapshot: Snapshot) {
        let donations = all.filter(mayHaveRecord)
        let cards = donations.filter { $0.payment != nil }
        let transfers = cards.map { LedgerKeys.transfer($0.legs[0].transfer, in: $0.legs[0].home) }
        let erasures = donations.filter { !IndexedDonation($0).texts.isEmpty }.map { Erasure.key(of: $0.donor) }
        snapshot.expect((donations.map { key($0.id, of: $0.donor) } + transfers + erasures).map(\.bytes))
        snapshot.expect(payments: cards.compactMap { card in card.payment.map { ($0, card.donor) } })
    }

    static let erasure = PersonalDataPart.each("donation-words", under: Table.indexedDonations.rows(of:)) {
        (stored: Stored<IndexedDonation>, context) in
        if context.withheld.contains(stored.record.id) { return }
        var record = stored.record
        record.texts = []
        if !stored.record.texts.isEmpty { context.replace(stored, with: record) }
    }

    static func eraseTexts(of donation: Donation, in txn: Transaction) async throws {
        guard let old = try await txn.record(Self.self, at: key(donation.id, of: donation.donor))?.record else {
            return
        }
        var record = old
        record.texts = []
        if !old.texts.isEmpty { try await txn.save(record, replacing: old) }
    }

    /// A record with texts is refused if the donor's erasure has begun since the record was made.
    func add(in txn: Transaction) async throws {
        if !texts.isEmpty { txn.requireNotErased(donor) }
        try await txn.save(self, replacing: nil)
    }

    static func mayHaveRecord(_ donation: Donation) -> Bool {
        donation.status == .succeeded
            && (donation.payment != nil || donation.message != nil || donation.options.tribute != nil)
    }

    /// Returns the records to add for those of the donations that have none yet and need one.
    static func missing(for all: [Donation], in snapshot: Snapshot) async throws -> [IndexedDonation] {
        if all.isEmpty { return [] }
        let stored = try await snapshot.entries(at: all.map { key($0.id, of: $0.donor) })
        let donations = zip(all, stored).filter { $1 == nil }.map(\.0)
        var records = donations.map { IndexedDonation($0) }
        let erased = try await snapshot.erased(among: records.filter { !$0.texts.isEmpty }.map(\.donor))
        let events = try await snapshot.requiredEvents(Set(donations.flatMap { $0.legs.map(\.event) }).sorted())
        let owners = Dictionary(uniqueKeysWithValues: events.map { ($0.id, $0.organizationID) })
        for (index, donation) in donations.enumerated() {
            records[index].organizations = Set(donation.legs.compactMap { owners[$0.event] }).sorted()
            if erased.contains(donation.donor) { records[index].texts = [] }
        }

        let cards = donations.enumerated().compactMap { index, donation in
            donation.payment.map { (index: index, id: (id: $0, payer: donation.donor), leg: donation.legs[0]) }
        }
        let payments = try await snapshot.payments(cards.map(\.id))
        let transfers: [Stored<Transfer>] =
            try await snapshot.records(at: cards.map { LedgerKeys.transfer($0.leg.transfer, in: $0.leg.home) })
        for (index, (payment, transfer)) in zip(cards.map(\.index), zip(payments, transfers)) {
            if !donations[index].isAnonymous { records[index].gatewayID = payment.record.intent }
            let given = donations[index].charged ?? donations[index].made
            if let given, transfer.version.instant > given.advanced(by: usualDelay) {
                records[index].delay = (given, transfer.version.instant)
            }
        }
        return records.filter { !$0.texts.isEmpty || $0.gatewayID != nil || $0.delay != nil }
    }
}
