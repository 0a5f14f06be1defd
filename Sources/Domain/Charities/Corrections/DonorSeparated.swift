import DomainCore
import DomainDonors
import KVStore

/// Replaces a donor's receipts that were issued in another donor's name while the two were merged, a page at a time.
/// The job covers only offline gifts, and issues no receipt for a gift that has none.
struct DonorSeparated: Job {
    static let kind = JobKind(149, "donor-separated")
    private static let pageSize = 40

    let organization: OrganizationID
    let donor: DonorID
    /// A newly minted id, which makes each job unique.
    let subject: UInt64
    var cursor: [UInt8]?
    var unknownFields = UnknownFields()

    static func schedule(_ change: DonorBookChange, _ services: Services, in txn: Transaction) async throws {
        guard !change.regroupedDonors.isEmpty else { return }
        let before = try await change.snapshot.donors(change.regroupedDonors, of: change.organization)
        // The change is a separation if its donors were one donor before it. A merge needs no job.
        guard Set(before.map { $0?.id }).count == 1 else { return }
        for (donor, id) in zip(change.regroupedDonors, try await services.ids.mint(before.count)) {
            let job = Self(organization: change.organization, donor: donor, subject: id)
            try txn.schedule(job, at: Home(of: change.organization), due: services.now)
        }
    }

    static let handler = JobHandler.commit(Self.self) { job, run in
        let snapshot = run.snapshot.remembering()
        let id = job.organization
        let page = try await snapshot.gifts(
            fromDonor: job.donor,
            of: id,
            PageRequest(limit: pageSize, after: job.cursor)
        )
        let gifts = page.items.compactMap { found -> OfflineGift? in
            if case .offline(let gift) = found { gift } else { nil }
        }
        var targets = try await ReceiptDrafter(of: id, snapshot).targets(of: gifts)
        for index in targets.indices { targets[index].issuesFirst = false }
        let update = try await RegisterUpdate(targets, of: id, snapshot)
        let next = Self(organization: id, donor: job.donor, subject: try await run.mint(1)[0], cursor: page.next)
        return { txn in
            try await update.apply(in: txn)
            if next.cursor != nil { try txn.schedule(next, at: run.home, due: run.now) }
        }
    }
}

extension DonorSeparated {
    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        donor = try reader.id(2)
        subject = try reader.number(3)
        cursor = try reader.bytes(ifPresent: 4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.id(2, donor)
        writer.number(3, subject)
        writer.bytes(4, cursor)
    }
}
