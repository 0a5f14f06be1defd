import DomainCore
import DomainDonations
import DomainDonors
import KVStore

/// Updates the register after offline gifts were recorded, changed or removed, or gifts moved to another donor.
struct DonorBookChanged: Job {
    static let kind = JobKind(145, "receipts-update")
    /// The number of gifts in one job. A gift costs at most five writes, and each statement of its donor costs two.
    private static let batchSize = 40

    let organization: OrganizationID
    let gifts: [OfflineGiftID]
    /// The donors whose statements may have become wrong.
    let donors: [DonorID]
    /// A newly minted id, which makes each job unique.
    let subject: UInt64
    var unknownFields = UnknownFields()

    static func schedule(_ change: DonorBookChange, _ services: Services, in txn: Transaction) async throws {
        // A gift that another platform may have certified gets a receipt only on request.
        var items: [(gift: OfflineGiftID?, donor: DonorID?)] = change.offlineGifts.compactMap { old, new in
            guard old?.differsForDonor(from: new) ?? (new?.mayBeCertifiedElsewhere == false && new?.contact != nil)
            else { return nil }
            return ((old ?? new)?.id, old?.contact)
        }
        if !change.movedOnlineGifts.isEmpty {
            let reader = try await GiftReader(of: change.organization, in: change.snapshot, details: .donor)
            for gift in try await reader.gifts(withIDs: change.movedOnlineGifts.map(\.rawValue)) {
                items.append((nil, gift.donor.map { DonorID($0.id) }))
            }
        }
        items += change.regroupedDonors.map { (nil, $0) }
        // Undoing an import may delete a merged contact, whose id then no longer leads to the donor who has the
        // statement. Look that donor up now.
        let contacts = Set(change.offlineGifts.compactMap { $0.new == nil ? $0.old?.contact : nil }).sorted()
        if !contacts.isEmpty {
            let roots = try await change.snapshot.donors(contacts, of: change.organization).map { $0?.id }
            items += zip(contacts, roots).filter { $0 != $1 }.map { (nil, $1) }
        }
        for start in stride(from: 0, to: items.count, by: batchSize) {
            let batch = items[start...].prefix(batchSize)
            let job = Self(
                organization: change.organization,
                gifts: batch.compactMap(\.gift),
                donors: batch.compactMap(\.donor),
                subject: try await services.ids.mint(1)[0]
            )
            try txn.schedule(job, at: Home(of: change.organization), due: services.now)
        }
    }

    static let handler = JobHandler.commit(Self.self) { job, run in
        let snapshot = run.snapshot
        let organization = job.organization
        let found = try await snapshot.offlineGifts(withIDs: job.gifts, of: organization)
        let gifts = found.compactMap(\.self)
        var targets = try await ReceiptDrafter(of: organization, snapshot).targets(of: gifts)
        for index in gifts.indices where gifts[index].mayBeCertifiedElsewhere { targets[index].issuesFirst = false }
        for (id, gift) in zip(job.gifts, found) where gift == nil {
            targets.append(RegisterTarget(withdrawing: ReceiptKeys.latest(ofGift: id.rawValue, of: organization)))
        }
        let donors = try await job.donors + snapshot.formerDonors(of: gifts, from: job.donors, organization)
        targets += try await snapshot.wrongStatements(of: donors, organization)
        let update = try await RegisterUpdate(targets, of: organization, snapshot)
        return { try await update.apply(in: $0) }
    }
}

extension DonorBookChanged {
    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        gifts = try reader.numbers(2).map { OfflineGiftID($0) }
        donors = try reader.numbers(3).map { DonorID($0) }
        subject = try reader.number(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.numbers(2, gifts.map(\.rawValue))
        writer.numbers(3, donors.map(\.rawValue))
        writer.number(4, subject)
    }
}
