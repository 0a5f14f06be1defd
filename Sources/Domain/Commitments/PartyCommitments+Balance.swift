import DomainCore
import DomainDonations
import DomainDonors
import DomainEvents
import DomainTickets
import KVStore

/// A gift that is applied to commitments by its amount.
struct Instalment: Record, Hashable {
    let gift: Commitment.GiftReference
    /// In minor units, before any later refund.
    var amount: Int64
    /// The id of the donor, or of an offline gift's organization.
    let owner: UInt64
    /// Whether the rest of its commitments is written off.
    var settles = false
    /// Whether it was an ordinary gift until staff attached it.
    var isAttached = false
    var unknownFields = UnknownFields()

    init(_ gift: Commitment.GiftReference, amount: Int64, of owner: some Identifier) {
        self.gift = gift
        self.amount = amount
        self.owner = owner.rawValue
    }

    /// Returns whether a gift of this size can be its source.
    func fits(_ gift: Int64) -> Bool { isAttached ? amount <= gift : amount == gift }

    init(from reader: inout RecordReader) throws(RecordError) {
        gift = Commitment.GiftReference(try reader.id(1, as: OfflineGiftID.self), isOffline: try reader.flag(2))
        amount = try reader.signed(3)
        owner = try reader.number(4)
        settles = try reader.flag(5)
        isAttached = try reader.flag(6)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, gift.id)
        writer.flag(2, gift.isOffline)
        writer.signed(3, amount)
        writer.number(4, owner)
        writer.flag(5, settles)
        writer.flag(6, isAttached)
    }
}

/// What has become of a commitment, in minor units. The three parts add up to its amount, unless it was undone.
package struct CommitmentBalance: Hashable, Sendable {
    /// What the organization has received and kept.
    package var paid: Int64 = 0
    package var due: Int64 = 0
    /// What staff have given up, and what was refunded or charged back.
    package var writtenOff: Int64 = 0
}

/// A gift that was made for a person's commitments, or attached to them.
package struct AppliedGift: Sendable {
    package let reference: Commitment.GiftReference
    /// Less refunds and chargebacks.
    package let net: Int64
    /// The part of it that pays commitments. The rest is an ordinary gift.
    package fileprivate(set) var applied: Int64 = 0
    package let isAttached: Bool
}

/// Only the amount due is stored. What is paid is read from the gifts, so it follows their refunds in every snapshot.
extension PartyCommitments {
    /// All applied gifts, in the order of arrival. Gifts stored below level 5 come first. They have no
    /// instalment, and have settled their commitments.
    var gifts: [(reference: Commitment.GiftReference, instalment: Instalment?)] {
        var seen = Set(instalments.map(\.gift))
        return commitments.flatMap(\.gifts).filter { seen.insert($0).inserted }.map { ($0, nil) }
            + instalments.map { ($0.gift, $0) }
    }

    /// The gifts with which staff have written off the rest of their commitments.
    var settlingGifts: [Commitment.GiftReference] { gifts.filter { $0.instalment?.settles ?? true }.map(\.reference) }

    /// For each of ``gifts``, the amount that it covers of each commitment. A gift covers its oldest commitment first.
    var shares: [[Int64]] {
        var rests = commitments.map(\.amount)
        return gifts.map { gift in
            var left = gift.instalment?.amount ?? .max
            return commitments.indices.map { index in
                let share = commitments[index].gifts.contains(gift.reference) ? min(left, rests[index]) : 0
                left = left - share
                rests[index] = rests[index] - share
                return share
            }
        }
    }

    /// Applies a gift to the chosen commitments.
    mutating func apply(_ instalment: Instalment, to ids: [CommitmentID]) {
        update(ids) { $0.gifts.append(instalment.gift) }
        defer { rebalance() }
        instalments.append(instalment)
        guard !instalment.settles, let own = shares.last, own.reduce(0, +) == instalment.amount else { return }
        let unreached = commitments.indices.filter { own[$0] == 0 }.map { commitments[$0].id }
        update(unreached) { $0.gifts.removeAll { $0 == instalment.gift } }
    }

    /// Removes a gift. What it has covered becomes due again, unless the excess of another gift covers it.
    mutating func remove(_ gift: Commitment.GiftReference) {
        update(commitments.map(\.id)) { $0.gifts.removeAll { $0 == gift } }
        instalments.removeAll { $0.gift == gift }
        rebalance()
    }

    /// Recomputes ``Commitment/uncovered`` from the gifts.
    mutating func rebalance() {
        let shares = shares
        let settling = settlingGifts
        for index in commitments.indices {
            let rest = shares.reduce(commitments[index].amount) { $0 - $1[index] }
            commitments[index].uncovered = commitments[index].gifts.contains(where: settling.contains) ? 0 : rest
        }
    }

    /// - Parameter nets: The amount of each of ``gifts`` after refunds and chargebacks.
    func balances(nets: [Int64]) -> (commitments: [CommitmentBalance], gifts: [AppliedGift]) {
        let gifts = gifts
        let shares = shares
        var found = commitments.map { CommitmentBalance(due: $0.due) }
        var left = nets
        // First each gift's own share. An excess then makes up for a refund or for a settlement at less.
        for isExcess in [false, true] {
            for gift in gifts.indices {
                for (index, commitment) in commitments.enumerated()
                where commitment.gifts.contains(gifts[gift].reference) {
                    let missing = commitment.amount - commitment.due - found[index].paid
                    let part = min(left[gift], isExcess ? missing : shares[gift][index])
                    left[gift] = left[gift] - part
                    found[index].paid = found[index].paid + part
                }
            }
        }
        for (index, commitment) in commitments.enumerated() where commitment.status != .undone {
            let covered = shares.reduce(0) { $0 + $1[index] }
            found[index].writtenOff = (commitment.status == .open ? covered : commitment.amount) - found[index].paid
        }
        let applied = gifts.indices.map { index in
            let reference = gifts[index].reference
            let isAttached = gifts[index].instalment?.isAttached == true
            return AppliedGift(
                reference: reference,
                net: nets[index],
                applied: nets[index] - left[index],
                isAttached: isAttached
            )
        }
        return (found, applied)
    }
}

extension Snapshot {
    /// Returns the amount of each gift of each record after refunds and chargebacks, in two batches of reads.
    func nets(of all: [PartyCommitments], at event: Event) async throws -> [[Int64]] {
        var cards = [DomainKey]()
        var offline = [OfflineGiftID]()
        for own in all {
            for (gift, instalment) in own.gifts {
                let donor = instalment.map { UserID($0.owner) } ?? own.buyer
                if gift.isOffline { offline.append(OfflineGiftID(gift.id)) }
                if !gift.isOffline { cards.append(DonationKeys.donation(DonationID(gift.id), of: donor)) }
            }
        }
        let donations: [Donation?] = try await optionalRecords(at: cards)
        var ofCards = donations.map { $0?.legs.first { $0.event == event.id }?.net ?? 0 }[...]
        var ofOffline = try await offlineGifts(withIDs: offline, of: event.organizationID).map { $0?.net.amount ?? 0 }[
            ...
        ]
        return all.map {
            $0.gifts.map { max(0, $0.reference.isOffline ? ofOffline.removeFirst() : ofCards.removeFirst()) }
        }
    }
}
