import DomainCore
import DomainLedger

/// Checks that each pledge is used within its limit, by exactly the shares of its gifts, and that each share belongs to
/// a settled donation that is at least as large.
///
/// An event's pledges and shares are in one bucket, so only that bucket's sums are kept in memory.
struct MatchingRule: VerificationRule {
    private static let rule = "matching"

    private var bucket: Bucket?
    private var used: [PledgeID: Int64] = [:]
    private var shares: [PledgeID: Int64] = [:]
    /// What each pledge counts as paid online, less the shares of payments.
    private var unexplained: [PledgeID: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .pledges || item.table == .matchedGifts else { return nil }
        if item.bucket != bucket { finish(&report) }
        bucket = item.bucket
        var key = item.key
        let event = EventID(try key.number())
        if item.table == .pledges {
            try item.require(PledgeKeys.pledges(of: event))
            for pledge in try item.record(CausePledges.self).all {
                used[pledge.id] = pledge.matched
                unexplained[pledge.id, default: 0] += pledge.paidOnline
                guard pledge.matched < 0 || pledge.remaining < 0 else { continue }
                report.breach(Self.rule, "pledge \(pledge.id) of \(pledge.limit) has matched \(pledge.matched)")
            }
            return []
        }
        let transfer = TransferID(try key.number())
        let gift = try item.record(MatchedGift.self)
        for share in gift.shares {
            if gift.isPayment {
                unexplained[share.pledge, default: 0] -= share.amount
            } else {
                shares[share.pledge, default: 0] += share.amount
            }
        }
        let label = "the donation of matched transfer \(transfer)"
        return [
            Expectation(Self.rule, DonationKeys.donation(gift.donation, of: gift.donor), label) { (found: Donation) in
                guard found.status == .succeeded, found.options.fulfillsPledge == gift.isPayment,
                    let leg = found.legs.first(where: { $0.transfer == transfer && $0.event == event })
                else { return false }
                // Until the jobs of newer revisions have run, the share may exceed what is left of the gift.
                return gift.amount <= (gift.revision == found.revision ? leg.matchable : leg.amount)
            }
        ]
    }

    mutating func finish(_ report: inout VerificationReport) {
        for id in Set(used.keys).union(shares.keys).sorted() where used[id] != shares[id] ?? 0 {
            report.breach(Self.rule, "pledge \(id) has matched \(used[id] ?? 0), its gifts have \(shares[id] ?? 0)")
        }
        for (id, amount) in unexplained.sorted(by: { $0.key < $1.key }) where amount != 0 {
            report.breach(Self.rule, "the paid amount of pledge \(id) exceeds its payments by \(amount)")
        }
        used = [:]
        shares = [:]
        unexplained = [:]
    }
}
