import DomainCore
import DomainEvents
import DomainNotifications
import DomainPayments
import KVStore

/// Reports a refund or a chargeback of a donation to the listeners and webhooks, and releases its share of matching
/// pledges. An open dispute releases nothing yet. The job also runs when a dispute is won or lost.
struct DonationRevised: Job {
    static let kind = JobKind(152, "donation-revised")
    let donation: DonationID
    let donor: UserID
    let revision: UInt64
    let differences: [Difference]
    /// True for a refund and false for a chargeback. Nil in a job stored below level 5, which sends no webhook.
    let isRefund: Bool?
    var subject: UInt64 { donation.rawValue }
    var unknownFields = UnknownFields()

    /// The change of one leg's ``Donation/Leg/net``.
    struct Difference: Record {
        let event: EventID
        let amount: Int64
        var unknownFields = UnknownFields()

        init(_ event: EventID, _ amount: Int64) {
            self.event = event
            self.amount = amount
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            event = try reader.id(1)
            amount = try reader.signed(2)
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, event)
            writer.signed(2, amount)
        }
    }

    init(from old: Donation, to new: Donation) {
        donation = new.id
        donor = new.donor
        revision = new.revision
        differences = zip(old.legs, new.legs).filter { $0 != $1 }.map { Difference($1.event, $1.net - $0.net) }
        isRefund = new.refunded != old.refunded
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        donation = try reader.id(1)
        donor = try reader.id(2)
        revision = try reader.number(3)
        differences = try reader.records(4)
        isRefund = try reader.flag(ifPresent: 5)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, donation)
        writer.id(2, donor)
        writer.number(3, revision)
        writer.records(4, differences)
        writer.flag(5, isRefund)
    }

    static func handler(_ listeners: DonationListeners) -> JobHandler {
        JobHandler.together(DonationRevised.self) { jobs, group in
            let donations: [Stored<Donation>] =
                try await group.snapshot.records(at: jobs.map { DonationKeys.donation($0.donation, of: $0.donor) })
            let causes = try await ReceivingCauses(of: donations, group.snapshot)
            let changes = zip(jobs, donations).map { job, stored in
                causes.change(of: stored, isSettlement: false) { leg in
                    job.differences.first { $0.event == leg.event }?.amount
                }
            }
            let releases = zip(changes, jobs).flatMap { causes.matchings(for: $0, revision: $1.revision) }
            let report = try await listeners.report(changes, matching: releases, group)
            return { txn in
                _ = try await report(txn, [:])
                for (job, change) in zip(jobs, changes) { try await job.publish(change, in: txn) }
            }
        }
    }

    /// Sends the sums as they are now, because the jobs of one donation may run in any order.
    private func publish(_ change: DonationChange, in txn: Transaction) async throws(TransactionError) {
        guard let isRefund else { return }
        for part in change.parts {
            let payload = DonationBalancePayload(part.leg, change.donation.currency)
            try await txn.publish(
                isRefund ? .donationRefunded : .donationDisputed,
                payload,
                to: part.event.organizationID
            )
        }
    }
}

/// The events of a batch of donations and their pledges, read in one round trip.
struct ReceivingCauses {
    private(set) var events: [Stored<Event>] = []
    private var indexes: [EventID: Int] = [:]
    private var pledges: [EventID: CausePledges] = [:]

    init(of donations: [Stored<Donation>], _ snapshot: Snapshot) async throws {
        var unique: Set<EventID> = []
        for donation in donations {
            for leg in donation.record.legs { unique.insert(leg.event) }
        }
        let ids = unique.sorted()
        let keys = ids.flatMap { [EventKeys.event($0), PledgeKeys.pledges(of: $0)] }
        let found = try await snapshot.entries(at: keys)
        for (index, id) in ids.enumerated() {
            guard let event = found[2 * index] else { continue }
            indexes[id] = events.count
            events.append(try Stored(event, at: keys[2 * index].bytes))
            pledges[id] = try found[2 * index + 1].map { try Stored($0, at: keys[2 * index + 1].bytes).record }
        }
    }

    /// - Parameter difference: Returns nil for a leg that has not changed.
    func change(of stored: Stored<Donation>, isSettlement: Bool, difference: (Donation.Leg) -> Int64?) -> DonationChange
    {
        let parts = stored.record.legs.compactMap { leg -> DonationChange.Part? in
            guard let index = indexes[leg.event], let amount = difference(leg) else { return nil }
            return DonationChange.Part(leg: leg, event: events[index].record, amount: amount)
        }
        let givenAt = stored.record.made ?? stored.version.instant
        return DonationChange(donation: stored.record, givenAt: givenAt, isSettlement: isSettlement, parts: parts)
    }

    /// Returns the matching jobs for a change: none for a cause without pledges.
    ///
    /// - Parameter revision: 0 for the settlement.
    func matchings(for change: DonationChange, revision: UInt64) -> [GiftMatching] {
        guard !pledges.isEmpty else { return [] }
        let isPayment = change.donation.options.fulfillsPledge
        return change.parts.compactMap { part in
            guard let known = pledges[part.leg.event] else { return nil }
            // A release does not compare times, which come from different nodes' clocks.
            guard revision > 0 || isPayment || known.all.contains(where: { $0.covers(change.givenAt) }) else {
                return nil
            }
            return GiftMatching(part.leg, of: change.donation, revision: revision)
        }
    }
}

/// Calls every capability that is a ``DonationListener``.
struct DonationListeners: Sendable {
    private let all: [any DonationListener.Type]

    init(among capabilities: [any Capability.Type]) {
        all = capabilities.compactMap { $0 as? any DonationListener.Type }
    }

    func expectReads(of donations: [Donation], in snapshot: Snapshot) {
        for listener in all { listener.expectReads(of: donations, in: snapshot) }
    }

    /// Returns the writes of all listeners. The closure takes the held receipt emails, and returns the emails that no
    /// listener has taken over.
    func report(
        _ changes: [DonationChange],
        matching: [GiftMatching],
        _ group: JobGroup
    ) async throws -> @Sendable (Transaction, [UInt64: DeliveryID]) async throws -> [UInt64: DeliveryID] {
        var planned: [JobChanges] = []
        for listener in all { planned.append(try await listener.donationsChanged(changes, group)) }
        let writes = planned
        return { txn, held in
            var mails = held
            for listener in all { try await listener.forward(changes, holding: &mails, group, in: txn) }
            for write in writes { try await write(txn) }
            for job in matching { try txn.schedule(job, at: Home(of: job.event), due: group.now) }
            return mails
        }
    }
}

extension Transaction {
    /// Changes what the causes hold of a settled donation, and schedules the report of that change.
    func revise(donationAt key: DomainKey, _ services: Services, _ change: (inout Donation) throws -> Void) async throws
    {
        guard let stored = try await record(Donation.self, at: key) else {
            throw TransactionError.unreadable("a revised donation has no record")
        }
        var donation = stored.record
        try change(&donation)
        guard donation.legs != stored.record.legs else { return }
        donation.made = donation.made ?? stored.version.instant
        donation.revision += 1
        try schedule(
            DonationRevised(from: stored.record, to: donation),
            at: Home(of: donation.donor),
            due: services.now
        )
        put(donation, at: key)
    }
}
