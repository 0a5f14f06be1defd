import DomainCore
import DomainEvents
import KVStore

/// Verifies the totals of offline gifts, which are kept outside the ledger:
///
/// - An event's offline total is the net sum and the number of its gifts that are not void.
/// - A ``DonorContact`` (the format of feature level 3) has sums only if it has gifts.
/// - Each such contact has one entry in the index of identities.
///
/// An organization's rows share a bucket. They are compared by sums, so memory grows only with the number of events.
struct OfflineGiftRule: GlobalVerificationRule {
    private static let rule = "offline-gift"

    private struct Difference {
        var amount: Int128 = 0
        var count: Int128 = 0
    }

    /// For each event, the sum of its gifts minus its counters.
    private var differences: [EventID: Difference] = [:]
    private var bucket: Bucket?
    /// A wrapping sum of the hashes of the current bucket's contacts and identity entries. The hashes cancel out if
    /// both sides agree.
    private var identityBalance: UInt64 = 0
    private var count = 0

    mutating func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard (Table.offlineTotals.rawValue...Table.contactIndexes.rawValue).contains(item.table.rawValue) else {
            return nil
        }
        if bucket != item.bucket { closeBucket(&report) }
        bucket = item.bucket
        var key = item.key
        let owner = try key.number()
        switch item.table {
        case .offlineTotals:
            let value = Int128(try item.counter())
            if try key.byte().isMultiple(of: 2) {
                differences[EventID(owner), default: Difference()].amount -= value
            } else {
                differences[EventID(owner), default: Difference()].count -= value
            }
        case .offlineGifts:
            let gift = try item.record(OfflineGift.self)
            if gift.refunded > gift.money.amount {
                report.breach(Self.rule, "the refunds of gift \(gift.id) exceed it")
            }
            if gift.hasUnbookedRefunds {
                let page = "/organizations/\(gift.organization)/offline-payments/\(gift.id)"
                report.warn("unbooked-refund", "the refunds of a void gift are not in the books: correct \(page)")
            }
            add(gift)
        case .offlineGiftIndexes: break
        case .contacts:
            let contact = try item.record(DonorContact.self)
            try item.require(DonorKeys.contact(contact.id, of: OrganizationID(owner)))
            identityBalance &+= Self.hash(item.keyBytes)
            if contact.given.all.contains(where: { $0.amount < 0 })
                || contact.giftCount == 0 && !contact.given.all.isEmpty
            {
                report.breach(Self.rule, "the sums of contact \(contact.id) do not fit its number of gifts")
            }
        default:
            guard try key.byte() == 1 else { break }
            let id = DonorID(try item.record(DonorReference.self).id)
            identityBalance &-= Self.hash(DonorKeys.contact(id, of: OrganizationID(owner)).bytes)
        }
        return []
    }

    private mutating func add(_ gift: OfflineGift) {
        count += 1
        guard !gift.isVoid else { return }
        differences[gift.event, default: Difference()].amount += Int128(gift.net.amount)
        differences[gift.event, default: Difference()].count += 1
    }

    private mutating func closeBucket(_ report: inout VerificationReport) {
        let place = "bucket \(bucket?.rawValue ?? 0)"
        if identityBalance != 0 { report.breach(Self.rule, "the index in \(place) differs from its contacts") }
        identityBalance = 0
    }

    mutating func finish(_ report: inout VerificationReport) {
        closeBucket(&report)
        if count > 0 { report.counts.additional["offlineGifts"] = count }
    }

    mutating func merge(_ later: Self, _ report: inout VerificationReport) {
        differences.merge(later.differences) { Difference(amount: $0.amount + $1.amount, count: $0.count + $1.count) }
    }

    func conclude(_ report: inout VerificationReport) {
        for (event, difference) in differences.sorted(by: { $0.key < $1.key })
        where difference.amount != 0 || difference.count != 0 {
            report.breach(
                Self.rule,
                "the offline gifts of event \(event) exceed its total by \(difference.amount) in \(difference.count) gifts"
            )
        }
    }

    /// FNV-1a, with a final mix so that sums of similar keys do not cancel out.
    private static func hash(_ bytes: [UInt8]) -> UInt64 {
        let hash = bytes.reduce(0xCBF2_9CE4_8422_2325 as UInt64) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        return (hash ^ hash >> 30) &* 0xBF58_476D_1CE4_E5B9
    }
}

extension OfflineGift {
    /// Below feature level 6, voiding a gift also took its refunds out of the books. An import passes the refunds to
    /// the gift's replacement.
    fileprivate var hasUnbookedRefunds: Bool {
        refunds.contains(where: \.isByHand) && payment.status == .removed && (importID == nil || row != nil)
    }
}
