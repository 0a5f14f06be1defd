import DomainCore
import DomainDonations
import DomainDonors
import DomainTickets

/// Checks that an event's promised sum is what is due, that each commitment's amount is what is applied, due and written
/// off, that a person has one commitment per level, and that commitments and their gifts agree.
struct CommitmentRule: VerificationRule {
    private static let name = "commitments"

    /// Each event's counter minus its open commitments. Both are in the event's bucket.
    private var differences: [EventID: Int64] = [:]

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        if item.table == .promisedTotals {
            differences[EventID(try item.number(at: 0)), default: 0] += try item.counter()
            return []
        } else if item.table == .commitments {
            let own: PartyCommitments = try item.record()
            differences[own.event, default: 0] -= own.due.amount
            if Set(own.commitments.map(\.amount)).count < own.commitments.count {
                report.breach(Self.name, "promiser \(own.id) has two commitments at one level")
            }
            let balances = own.balances(nets: own.gifts.map { $0.instalment?.amount ?? .max }).commitments
            for (found, parts) in zip(own.commitments, balances) where found.status != .undone {
                if found.amount == parts.paid + parts.due + parts.writtenOff, parts.writtenOff >= 0 { continue }
                report.breach(
                    Self.name,
                    "commitment \(found.id) is not the sum of what is applied, due and written off"
                )
            }
            var replayed = own
            replayed.rebalance()
            if replayed != own { report.breach(Self.name, "what promiser \(own.id) owes differs from their gifts") }
            return Self.gifts(of: own)
        } else if item.table == Self.donationsTable {
            return Self.party(of: try item.record())
        }
        return nil
    }

    mutating func finish(_ report: inout VerificationReport) {
        for event in differences.filter({ $0.value != 0 }).keys.sorted() {
            report.breach(Self.name, "the promised sum of event \(event) differs from its open commitments")
        }
        differences = [:]
    }

    private static let donationsTable = DonationKeys.history(of: UserID(1)).table

    private static func gifts(of own: PartyCommitments) -> [Expectation] {
        var expected = own.gifts.compactMap { gift, instalment -> Expectation? in
            let label = "gift \(gift.id) of promiser \(own.id)"
            guard gift.isOffline else {
                let donor = instalment.map { UserID($0.owner) } ?? own.buyer
                return Expectation(name, donation: DonationID(gift.id), of: donor, label) { donation in
                    let amount = donation.legs.first { $0.event == own.event }?.amount ?? 0
                    return donation.status == .succeeded && !donation.isAnonymous
                        && instalment?.fits(amount) != false
                        && donation.options.party == (instalment?.isAttached == true ? nil : own.id.rawValue)
                }
            }
            guard let instalment else { return nil }
            let key = OfflineGift.key(OfflineGiftID(gift.id), of: OrganizationID(instalment.owner))
            return Expectation(name, key, label) { (found: OfflineGift) in
                !found.isVoid && found.event == own.event && instalment.fits(found.money.amount)
            }
        }
        if let pending = own.pending {
            let label = "donation \(pending.donation) of promiser \(own.id)"
            expected.append(
                Expectation(name, donation: pending.donation, of: pending.donor ?? own.buyer, label) { donation in
                    donation.options.party == own.id.rawValue && donation.status == .processing
                }
            )
        }
        return expected
    }

    private static func party(of donation: Donation) -> [Expectation] {
        guard let party = donation.options.party, donation.status != .declined else { return [] }
        let key = CommitmentKeys.party(PromiserID(party), of: donation.legs[0].event)
        let gift = Commitment.GiftReference(donation.id, isOffline: false)
        return [
            Expectation(name, key, "the promiser of donation \(donation.id)") { (own: PartyCommitments) in
                guard donation.status == .succeeded else { return own.pending?.donation == donation.id }
                let paid = own.commitments.filter { $0.gifts.contains(gift) }
                if own.instalments.contains(where: { $0.gift == gift }) { return !paid.isEmpty }
                return paid.reduce(0) { $0 + $1.amount } == donation.total.amount
            }
        ]
    }
}
