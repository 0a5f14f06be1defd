import DomainAccounts
package import DomainCore
import DomainEvents
package import KVStore

/// The names on a donation's receipt, as at its settlement. The date and the amounts are in the ``Donation``, where
/// they never change.
package struct IssuedReceipt: DatedRecord, Hashable {
    package let donation: DonationID
    /// The donor's name, or nil for an operator account. It stays after the donor's erasure.
    package let donor: String?
    /// One for each leg of the donation, in the same order.
    package let shares: [Share]
    package var unknownFields = UnknownFields()

    package struct Share: Record, Hashable {
        /// The name of the event.
        package let cause: String
        /// The name of the issuing organization, or nil for a personal event.
        package let organization: String?
        package var unknownFields = UnknownFields()

        init(cause: String, organization: String?) {
            self.cause = cause
            self.organization = organization
        }

        package init(from reader: inout RecordReader) throws(RecordError) {
            cause = try reader.text(1)
            organization = try reader.text(ifPresent: 2)
        }

        package func write(to writer: inout RecordWriter) {
            writer.text(1, cause)
            writer.text(2, organization)
        }
    }

    init(_ donation: DonationID, donor: String?, shares: [Share]) {
        self.donation = donation
        self.donor = donor
        self.shares = shares
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        donation = try reader.id(1)
        donor = try reader.text(ifPresent: 2)
        shares = try reader.records(3)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, donation)
        writer.text(2, donor)
        writer.records(3, shares)
    }

    static func keys(of donor: UserID) -> DomainKey { DomainKey(.receipts, in: Bucket(of: donor)).appending(donor) }

    package static func key(of donation: Donation) -> DomainKey {
        keys(of: donation.donor).appendingNewestFirst(donation.id)
    }
}

/// The names that the receipts of some donations show, as of one snapshot.
struct ReceiptNames {
    private var donors: [UserID: Stored<User>] = [:]
    private var events: [EventID: Stored<Event>] = [:]
    private var organizations: [OrganizationID: Stored<Organization>] = [:]

    /// Reads the organizations' names, if any event has an organization.
    init(donors: [Stored<User>], events: [Stored<Event>], _ snapshot: Snapshot) async throws {
        for donor in donors { self.donors[donor.record.id] = donor }
        for event in events { self.events[event.record.id] = event }
        let ids = Set(events.compactMap(\.record.namedOrganization)).sorted()
        for found: Stored<Organization> in try await snapshot.existingRecords(at: ids.map { .organization($0) }) {
            organizations[found.record.id] = found
        }
    }

    init(of donations: [Donation], _ snapshot: Snapshot) async throws {
        let donors = Set(donations.map(\.donor)).sorted().map { DomainKey.user($0) }
        let events = Set(donations.flatMap { $0.legs.map(\.event) }).sorted().map { EventKeys.event($0) }
        try await self.init(
            donors: snapshot.existingRecords(at: donors),
            events: snapshot.existingRecords(at: events),
            snapshot
        )
    }

    /// - Parameter erasedName: The donor's name if they have no record any more.
    func receipt(of donation: Donation, erasedName: String? = nil) -> IssuedReceipt {
        let shares = donation.legs.map { leg in
            let event = events[leg.event]?.record
            return IssuedReceipt.Share(
                cause: event?.details.name ?? leg.event.description,
                organization: event?.namedOrganization.flatMap { organizations[$0]?.record.name }
            )
        }
        return IssuedReceipt(
            donation.id,
            donor: donation.guest?.name ?? donors[donation.donor]?.record.profile.name ?? erasedName,
            shares: shares
        )
    }

    fileprivate func knows(_ donor: UserID) -> Bool { donors[donor] != nil }

    /// Reads the names again, at the donation's commit, in the rare case that a record has changed since.
    fileprivate func atSettlement(of stored: Stored<Donation>, _ database: Database) async throws -> ReceiptNames {
        var latest = donors[stored.record.donor]?.version ?? .zero
        for leg in stored.record.legs {
            guard let event = events[leg.event] else { continue }
            let organization = event.record.namedOrganization.flatMap { organizations[$0] }
            latest = max(latest, event.version, organization?.version ?? .zero)
        }
        guard latest > stored.version else { return self }
        do {
            return try await ReceiptNames(of: [stored.record], database.snapshot(at: stored.version))
        } catch TransactionError.snapshotTooOld {
            return self
        }
    }
}

extension IssuedReceipt {
    /// Returns the writes that issue the receipts of donations that have just been settled.
    ///
    /// - Parameters:
    ///   - donors: The records of the donors, which the job has read for its notifications.
    ///   - events: Likewise, the records of the events.
    static func issue(
        _ donations: [Stored<Donation>],
        donors: [Stored<User>],
        events: [Stored<Event>],
        _ group: JobGroup
    ) async throws -> JobChanges {
        let current = try await ReceiptNames(donors: donors, events: events, group.snapshot)
        var receipts: [(key: DomainKey, receipt: IssuedReceipt)] = []
        receipts.reserveCapacity(donations.count)
        for stored in donations {
            let donation = stored.record
            // The erasure issues these receipts, because only it still knows the name.
            if !current.knows(donation.donor), try await group.snapshot.isErased(donation.donor) { continue }
            let names = try await current.atSettlement(of: stored, group.database)
            receipts.append((key(of: donation), names.receipt(of: donation)))
        }
        let issued = receipts
        return { txn in
            for (key, receipt) in issued { txn.put(receipt, at: key) }
        }
    }
}

extension Snapshot {
    /// Returns the receipts of settled donations, in order. A receipt that has not been issued yet shows the current
    /// names.
    package func receipts(of donations: [Donation]) async throws -> [IssuedReceipt] {
        let stored: [Stored<IssuedReceipt>] = try await existingRecords(at: donations.map(IssuedReceipt.key(of:)))
        let issued = Dictionary(stored.map { ($0.record.donation, $0.record) }) { first, _ in first }
        let names = try await ReceiptNames(of: donations.filter { issued[$0.id] == nil }, self)
        return donations.map { issued[$0.id] ?? names.receipt(of: $0) }
    }

    /// Returns a donation by its id alone, without any check of permissions.
    package func donation(_ id: DonationID) async throws -> Stored<Donation>? {
        guard let donor = try await record(DonorOf.self, at: DonationKeys.donor(of: id))?.record.donor else {
            return nil
        }
        return try await record(at: DonationKeys.donation(id, of: donor))
    }

    /// Returns the records at `keys`, without those that are missing.
    func existingRecords<R: Record>(at keys: [DomainKey]) async throws -> [Stored<R>] {
        try zip(keys, await entries(at: keys)).compactMap { key, entry in
            try entry.map { try Stored($0, at: key.bytes) }
        }
    }
}

/// Checks that each issued receipt belongs to a settled donation.
struct IssuedReceiptRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .receipts else { return nil }
        var key = item.key
        let receipt = try item.record(IssuedReceipt.self)
        let donor = UserID(try key.number())
        try item.require(IssuedReceipt.keys(of: donor).appendingNewestFirst(receipt.donation))
        let label = "the donation of receipt \(receipt.donation)"
        return [
            Expectation("receipt", DonationKeys.donation(receipt.donation, of: donor), label) { (donation: Donation) in
                donation.status == .succeeded && donation.legs.count == receipt.shares.count
            }
        ]
    }
}
