package import DomainCore
package import DomainDonations
import DomainEvents
package import DomainNotifications
import DomainPayments
package import KVStore

/// A capability that keeps an organization's records about its online gifts that are not anonymous.
package protocol ReceivedGiftObserver: Capability {
    /// Returns the keys that `giftsReceived` usually reads. Those of a whole batch are fetched in one round trip.
    static func usualReads(for changes: [ReceivedGiftChange], by organization: OrganizationID) -> [DomainKey]

    /// Returns the writes for a job in the organization's home. Each change is reported once, in any order.
    ///
    /// - Parameter snapshot: The group's snapshot, with the batch's read cache.
    static func giftsReceived(
        _ changes: [ReceivedGiftChange],
        by organization: OrganizationID,
        _ snapshot: Snapshot,
        _ group: JobGroup,
        _ notifier: Notifier
    ) async throws -> JobChanges
}

package struct ReceivedGiftChange: Sendable {
    /// The donation as it is now. Some of its legs may be for other organizations.
    package let donation: Stored<Donation>
    /// Whether the donation has just been paid. Otherwise it was refunded or charged back, or a dispute was won.
    package let isSettlement: Bool
}

/// Carries changed donations from their donors' home to an organization's, where its records are written serially.
///
/// Anonymous donations are left out. One commit stores the donor records, numbers the receipts and releases the
/// receipts' emails. Only ``DonorEnrollment`` commits some donor records earlier.
struct GiftsReceived: Job {
    static let kind = JobKind(188, "gifts-received")
    /// Few enough that the observers' writes also fit into the commit.
    fileprivate static let maxChanges = 8

    let organization: OrganizationID
    /// A unique number.
    let revision: UInt64
    private(set) var changes: [Change]
    var subject: UInt64 { organization.rawValue }
    var unknownFields = UnknownFields()

    struct Change: Record {
        let donation: DonationID
        let donor: UserID
        let isSettlement: Bool
        /// The email that waits for the receipt's number. If a donation goes to several organizations, only one job has
        /// it.
        var mail: DeliveryID?
        var unknownFields = UnknownFields()

        init(_ change: DonationChange, mail: DeliveryID?) {
            self.mail = mail
            donation = change.donation.id
            donor = change.donation.donor
            isSettlement = change.isSettlement
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            donation = try reader.id(1)
            donor = try reader.id(2)
            isSettlement = try reader.flag(3)
            mail = try reader.id(ifPresent: 4)
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, donation)
            writer.id(2, donor)
            writer.flag(3, isSettlement)
            writer.id(4, mail)
        }
    }

    private init(_ organization: OrganizationID, revision: UInt64, _ changes: [Change]) {
        self.organization = organization
        self.revision = revision
        self.changes = changes
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        self.init(try reader.id(1), revision: try reader.number(2), try reader.records(3))
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.number(2, revision)
        writer.records(3, changes)
    }

    fileprivate static func schedule(
        _ changes: [DonationChange],
        holding mails: inout [UInt64: DeliveryID],
        _ group: JobGroup,
        in txn: Transaction
    ) async throws {
        let named = changes.filter { !$0.donation.isAnonymous }
        let holdsMails = group.kinds.contains(kind)
        var lists: [OrganizationID: [Change]] = [:]
        for change in named {
            for id in Set(change.parts.map(\.event.organizationID)).sorted() {
                let mail = holdsMails ? mails.removeValue(forKey: change.donation.id.rawValue) : nil
                lists[id, default: []].append(Change(change, mail: mail))
            }
        }
        let batches = lists.sorted { $0.key < $1.key }.flatMap { organization, all in
            stride(from: 0, to: all.count, by: maxChanges).map { (organization, Array(all[$0...].prefix(maxChanges))) }
        }
        if batches.isEmpty { return }
        for ((organization, changes), id) in zip(batches, try await group.mint(batches.count)) {
            try txn.schedule(Self(organization, revision: id, changes), at: Home(of: organization), due: group.now)
        }
    }

    static func handler(_ context: DonorContext, among capabilities: [any Capability.Type]) -> JobHandler {
        let observers = capabilities.compactMap { $0 as? any ReceivedGiftObserver.Type }
        let notifier = Notifier(settings: context.notifications)
        return JobHandler.together(Self.self) { jobs, group in
            let all = jobs.flatMap { job in job.changes.map { (organization: job.organization, change: $0) } }
            let snapshot = group.snapshot.remembering()
            let donations = try await snapshot.donations(all.map { ($1.donation, $1.donor) })
            var changes: [OrganizationID: [ReceivedGiftChange]] = [:]
            for ((id, change), donation) in zip(all, donations) {
                changes[id, default: []].append(.init(donation: donation, isSettlement: change.isSettlement))
            }
            let ordered = changes.sorted { $0.key < $1.key }
            try await prefetch(ordered, for: observers, snapshot)
            let enrollment = DonorEnrollment(database: group.database, context: context)
            var planned = [
                try await enrollment.plan(donations, only: Set(changes.keys), snapshot, commitsAll: group.isRetry)
            ]
            for (id, changes) in ordered {
                planned.append(try await context.renewConsents(in: changes, to: id, snapshot))
                for observer in observers {
                    planned.append(try await observer.giftsReceived(changes, by: id, snapshot, group, notifier))
                }
            }
            let writes = planned
            return { txn in
                for write in writes { try await write(txn) }
                for case let mail? in all.map(\.change.mail) { try txn.releaseMail(mail, due: group.now) }
            }
        }
        .sharingCommits()
        .givingUp(Self.self) { job, now, txn in
            // Each email then numbers its own receipt, and a replay of the job must not release the email again.
            var rest = job
            for index in rest.changes.indices {
                if let mail = rest.changes[index].mail.take() { try txn.releaseMail(mail, due: now) }
            }
            return rest
        }
    }

    /// Fills the cache for all organizations at once, because their writes are then planned one after the other.
    private static func prefetch(
        _ changes: [(key: OrganizationID, value: [ReceivedGiftChange])],
        for observers: [any ReceivedGiftObserver.Type],
        _ snapshot: Snapshot
    ) async throws {
        var keys: [DomainKey] = []
        for (id, changes) in changes {
            let donations = changes.map(\.donation.record)
            keys += observers.flatMap { $0.usualReads(for: changes, by: id) }
            keys += DonorEnrollment.usualReads(for: donations.map(\.donor), of: id)
            snapshot.expect(payments: donations.compactMap { gift in gift.payment.map { ($0, gift.donor) } })
        }
        _ = try await snapshot.entries(at: keys)
        if changes.count > 1 { try await DonorReader.prefetchMoves(of: changes.map(\.key), in: snapshot) }
    }
}

extension DonorsCapability: DonationListener {
    package static func donationsChanged(_ changes: [DonationChange], _ group: JobGroup) async throws -> JobChanges {
        try await IndexedDonation.index(changes, group)
    }

    package static func expectReads(of donations: [Donation], in snapshot: Snapshot) {
        IndexedDonation.expectReads(of: donations, in: snapshot)
    }

    package static func forward(
        _ changes: [DonationChange],
        holding mails: inout [UInt64: DeliveryID],
        _ group: JobGroup,
        in txn: Transaction
    ) async throws {
        try await GiftsReceived.schedule(changes, holding: &mails, group, in: txn)
    }
}
