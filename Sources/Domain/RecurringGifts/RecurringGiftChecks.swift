public import DomainCore
import DomainDonations
import KVStore

/// Verifies the invariants of recurring gifts:
///
/// - Only an active one has a renewal job with the current revision.
/// - Each date was charged at most once.
/// - Its last donation refers back to it.
///
/// A home's jobs are stored in its first bucket, so they are scanned before its donors' recurring gifts.
struct RecurringGiftChecks: VerificationRule {
    private static let rule = "recurring-gift"

    private struct Timer: Hashable {
        let gift: UInt64
        let revision: UInt64
    }

    private struct GiftDate: Hashable {
        let gift: RecurringGiftID
        let date: Instant
    }

    private var home: Home?
    /// The renewal jobs of the current home.
    private var timers: Set<Timer> = []
    private var donor: UserID?
    /// The dates that the current donor has paid or may have paid.
    private var paid: Set<GiftDate> = []
    private var count = 0

    /// - Returns: The record's expectations of other records.
    /// - Throws: If the value does not match its key.
    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if item.table == .donations { return check(try item.record(Donation.self), &report) }
        var reader = item.key
        if home != Home(of: reader.bucket) {
            home = Home(of: reader.bucket)
            timers = []
        }
        switch reader.table {
        case .jobs:
            _ = try reader.number()
            note(try JobIdentity(&reader))
        // A dead job counts, because operators can see and retry it.
        case .deadJobs: note(try JobIdentity(&reader))
        case .recurringGifts:
            let gift: RecurringGift = try item.record()
            count += 1
            return check(gift, &report)
        case .cardChanges:
            let entry = try item.record(RecurringGiftIndexEntry.self)
            let key = RecurringGiftKeys.gift(entry.gift, of: entry.donor)
            return [
                Expectation(Self.rule, key, "recurring gift \(entry.gift) of a card change") { (gift: RecurringGift) in
                    gift.cardChange != nil
                }
            ]
        default: return nil
        }
        return []
    }

    func finish(_ report: inout VerificationReport) { report.counts.additional["recurringGifts"] = count }

    private mutating func note(_ job: JobIdentity) {
        guard [WalletPayer.kind, CardPayer.kind].contains(where: { $0.rawValue == job.kind }) else { return }
        timers.insert(Timer(gift: job.subject, revision: job.revision))
    }

    private func check(_ recurring: RecurringGift, _ report: inout VerificationReport) -> [Expectation] {
        let id = recurring.id
        let gift = recurring.gift
        let hasTimer = timers.contains(Timer(gift: id.rawValue, revision: recurring.revision))
        if hasTimer, recurring.status != .active {
            report.breach(Self.rule, "recurring gift \(id) is \(recurring.status.name), and has a renewal job")
        }
        if recurring.stopCause == .cardUnusable, recurring.status == .active {
            report.breach(Self.rule, "recurring gift \(id) is active with a card that must not be charged")
        }
        let label = "the last donation of recurring gift \(id)"
        return [
            Expectation(Self.rule, donation: recurring.lastDonation, of: gift.donor, label) { $0.recurringGift == id }
        ]
    }

    private mutating func check(_ donation: Donation, _ report: inout VerificationReport) -> [Expectation] {
        guard let id = donation.recurringGift, let date = donation.date else { return [] }
        if donor != donation.donor {
            donor = donation.donor
            paid = []
        }
        if donation.status != .declined, !paid.insert(GiftDate(gift: id, date: date)).inserted {
            report.breach(Self.rule, "recurring gift \(id) was charged twice for \(date)")
        }
        let key = RecurringGiftKeys.gift(id, of: donation.donor)
        return [
            Expectation(Self.rule, key, "the recurring gift of donation \(donation.id)") { (_: RecurringGift) in true }
        ]
    }
}

extension VerificationReport.Counts {
    public var recurringGifts: Int { additional["recurringGifts"] ?? 0 }
}
