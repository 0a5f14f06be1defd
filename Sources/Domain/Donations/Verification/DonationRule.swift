import DomainCore
import DomainLedger
import DomainPayments

/// Checks that each donation agrees with its transfers and its payment.
struct DonationRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        var reader = item.key
        switch item.table {
        case .donations:
            let donation: Donation = try item.record()
            try item.require(DonationKeys.donation(donation.id, of: donation.donor))
            report.counts.donations += 1
            guard let links = item.links else { return Self.of(donation) }
            for leg in donation.legs { links.add(LegLink(leg, of: donation, at: item.keyBytes)) }
            let indexKey = DonationKeys.donor(of: donation.id).bytes
            links.add(DonorLink(donationKey: item.keyBytes, indexKey: indexKey, donor: donation.donor))
            return []
        case .donors:
            let id = DonationID(try reader.number())
            let donor = try item.record(DonorOf.self).donor
            guard let links = item.links else { return [Self.donation(id, of: donor)] }
            let key = DonationKeys.donation(id, of: donor).bytes
            links.subtract(DonorLink(donationKey: key, indexKey: item.keyBytes, donor: donor))
            return []
        case .outbox:
            let entry: OutboxEntry = try item.record()
            try item.require(entry.place)
            return [Self.donation(DonationID(entry.reference), of: entry.user)]
        case .transfers:
            let transfer: Transfer = try item.record()
            guard transfer.kind == .donation else { return [] }
            guard let links = item.links else { return Self.donation(of: transfer) }
            links.subtract(LegLink(transfer, at: item.keyBytes))
            return []
        case .payments: return Self.donation(of: try item.record(Payment.self))
        default: return nil
        }
    }

    private static func of(_ donation: Donation) -> [Expectation] {
        let legs = donation.legs.map { leg in
            Expectation(
                "donation",
                LedgerKeys.transfer(leg.transfer, in: leg.home),
                "transfer \(leg.transfer) of donation \(donation.id)"
            ) { (transfer: Transfer) in
                transfer.payer == donation.donor && transfer.credit == .cause(leg.event)
                    && transfer.state == donation.transferState
                    && transfer.money == Money(leg.amount, donation.currency)
                    && transfer.reference == donation.id.rawValue
            }
        }
        let owner = Expectation(
            "donation",
            DonationKeys.donor(of: donation.id),
            "the donor by id of donation \(donation.id)"
        ) { (owner: DonorOf) in owner.donor == donation.donor }
        return legs + [owner]
    }

    private static func donation(_ id: DonationID, of user: UserID) -> Expectation {
        Expectation("donation", DonationKeys.donation(id, of: user), "donation \(id)") { (_: Donation) in true }
    }

    private static func donation(of transfer: Transfer) -> [Expectation] {
        let key = DonationKeys.donation(DonationID(transfer.reference), of: transfer.referenceOwner)
        return [
            Expectation("donation", key, "the donation of transfer \(transfer.id)") { (donation: Donation) in
                donation.currency == transfer.money.currency && donation.isAnonymous == transfer.isAnonymous
                    && donation.legs.contains {
                        $0.transfer == transfer.id && .cause($0.event) == transfer.credit
                            && $0.home == transfer.causeHome && $0.amount == transfer.money.amount
                    }
            }
        ]
    }

    private static func donation(of payment: Payment) -> [Expectation] {
        guard payment.purpose.kind == .donation else { return [] }
        let key = DonationKeys.donation(DonationID(payment.purpose.id), of: payment.payer)
        return [
            Expectation("payment", key, "the donation of payment \(payment.id)") { (donation: Donation) in
                donation.payment == payment.id && donation.status.name == payment.status.name
                    && donation.total == payment.money && donation.refunded == payment.refunded
            }
        ]
    }
}

/// Links a donation to its entry in the index by id.
private struct DonorLink: Hashable {
    let donationKey: [UInt8]
    let indexKey: [UInt8]
    let donor: UserID
}

/// Links a leg of a donation to its transfer, with all that ``DonationRule`` compares in either direction.
private struct LegLink: Hashable {
    let donationKey: [UInt8]
    let transferKey: [UInt8]
    let donation: UInt64
    let transfer: TransferID
    let payer: UserID?
    let credit: LedgerAccount
    let home: Home?
    let money: Money
    let state: Transfer.State
    let isAnonymous: Bool

    init(_ leg: Donation.Leg, of donation: Donation, at key: [UInt8]) {
        donationKey = key
        transferKey = LedgerKeys.transfer(leg.transfer, in: leg.home).bytes
        self.donation = donation.id.rawValue
        transfer = leg.transfer
        payer = donation.donor
        credit = .cause(leg.event)
        home = leg.home
        money = Money(leg.amount, donation.currency)
        state = donation.transferState
        isAnonymous = donation.isAnonymous
    }

    init(_ transfer: Transfer, at key: [UInt8]) {
        donationKey = DonationKeys.donation(DonationID(transfer.reference), of: transfer.referenceOwner).bytes
        transferKey = key
        donation = transfer.reference
        self.transfer = transfer.id
        payer = transfer.payer
        credit = transfer.credit
        home = transfer.causeHome
        money = transfer.money
        state = transfer.state
        isAnonymous = transfer.isAnonymous
    }
}

extension Donation {
    /// The transfer state that corresponds to the donation's status.
    fileprivate var transferState: Transfer.State {
        switch status {
        case .processing: .pending
        case .succeeded: .posted
        case .declined: .voided
        }
    }
}
