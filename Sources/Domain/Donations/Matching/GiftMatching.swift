import DomainCore
import KVStore

/// Matches a settled gift or counts a sponsor's payment, or releases what a refund or a lost dispute has taken from it.
/// If the bank reverses a lost dispute, that part is matched again.
///
/// The job runs in the event's home, so one worker updates a cause's pledges in batches and donations never contend for
/// them. A pledge and the shares of its gifts change in one commit.
///
/// Matching in the gift's own commit would need a read or a second partition, and a pledge that is used up would refuse
/// the gift. If a gift's share of a pledge is released, only later gifts can use it.
struct GiftMatching: Job {
    static let kind = JobKind(153, "gift-matching")
    let event: EventID
    let transfer: TransferID
    let donation: DonationID
    let donor: UserID
    /// 0 for the settlement; otherwise the donation's revision.
    let revision: UInt64
    /// Operators see the subject, and a transfer's id says nothing about an anonymous donor.
    var subject: UInt64 { transfer.rawValue }
    var unknownFields = UnknownFields()

    init(_ leg: Donation.Leg, of donation: Donation, revision: UInt64) {
        event = leg.event
        transfer = leg.transfer
        self.donation = donation.id
        donor = donation.donor
        self.revision = revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        event = try reader.id(1)
        transfer = try reader.id(2)
        donation = try reader.id(3)
        donor = try reader.id(4)
        revision = try reader.number(5)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, event)
        writer.id(2, transfer)
        writer.id(3, donation)
        writer.id(4, donor)
        writer.number(5, revision)
    }

    private var donationKey: DomainKey { DonationKeys.donation(donation, of: donor) }

    static let handler = JobHandler.together(GiftMatching.self) { jobs, group in
        let donations: [Stored<Donation>] = try await group.snapshot.records(at: jobs.map(\.donationKey))
        let events = Set(jobs.map(\.event)).sorted()
        return { txn in
            for event in events {
                let key = PledgeKeys.pledges(of: event)
                guard let before = try await txn.record(CausePledges.self, at: key)?.record else { continue }
                var pledges = before
                for (job, donation) in zip(jobs, donations) where job.event == event {
                    try await job.apply(donation, to: &pledges, in: txn)
                }
                if pledges != before { txn.put(pledges, at: key) }
            }
        }
    }

    private func apply(_ stored: Stored<Donation>, to pledges: inout CausePledges, in txn: Transaction) async throws {
        guard let leg = stored.record.legs.first(where: { $0.transfer == transfer }) else { return }
        let key = PledgeKeys.gift(transfer, to: event)
        func claim(_ amount: Int64) -> [MatchedGift.Share] {
            let givenAt = stored.record.made ?? stored.version.instant
            let options = stored.record.options
            return options.fulfillsPledge ? pledges.pay(amount, of: options.pledge) : pledges.take(amount, at: givenAt)
        }
        if revision == 0 {
            let shares = claim(leg.matchable)
            guard !shares.isEmpty else { return }
            // Another node may have run the job of a newer refund, and found nothing to release.
            txn.check(donationKey.bytes, .hasVersion(stored.version))
            try txn.insert(MatchedGift(shares, of: stored.record, lost: leg.lost), at: key)
        } else if var gift = try await txn.record(MatchedGift.self, at: key)?.record,
            gift.revision < stored.record.revision
        {
            gift.revision = stored.record.revision
            pledges.release(&gift, downTo: leg.matchable)
            if gift.lost > leg.lost { gift.shares += claim(min(gift.lost - leg.lost, leg.matchable - gift.amount)) }
            gift.lost = leg.lost
            txn.put(gift, at: key)
        }
    }
}

extension Donation.Leg {
    /// The most that pledges add to this share. An open dispute does not reduce it.
    var matchable: Int64 { max(0, amount - refunded - lost) }
}
