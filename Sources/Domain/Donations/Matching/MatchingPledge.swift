package import DomainCore

/// Identifies a matching pledge. The id encodes the home of its event.
package struct PledgeID: HomedIdentifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A sponsor's offer to double the gifts to a cause, up to a limit. It moves no money. Offline gifts are not matched.
/// Any donation that names the pledge counts as a payment by the sponsor, whoever makes it.
package struct MatchingPledge: Record, Hashable {
    package let id: PledgeID
    /// The sponsor's public name.
    package internal(set) var sponsor: String
    /// The most that the sponsor gives.
    package let limit: Money
    /// The minor units that gifts have used, from 0 to the limit.
    package internal(set) var matched: Int64 = 0
    /// What the sponsor's donations have paid, up to the limit.
    var paidOnline: Int64 = 0
    /// What the organizers have marked as paid in another way.
    package internal(set) var markedPaid: Int64 = 0
    package let made: Instant
    /// The time at which the organizers ended it.
    package internal(set) var ended: Instant?
    package var unknownFields = UnknownFields()

    package var remaining: Int64 { limit.amount - matched }

    package var paid: Int64 { min(limit.amount, paidOnline + markedPaid) }

    /// What the sponsor has matched and not paid yet.
    package var due: Int64 { max(0, matched - paid) }

    /// The most that the sponsor can still pay: the amount due or, until the pledge ends, the rest of its limit.
    var unpaid: Int64 { ended == nil ? limit.amount - paid : due }

    /// Whether a gift that is made now is matched, at least in part.
    package var isAvailable: Bool { ended == nil && remaining > 0 }

    init(_ id: PledgeID, sponsor: String, limit: Money, made: Instant) {
        self.id = id
        self.sponsor = sponsor
        self.limit = limit
        self.made = made
    }

    /// Returns whether the pledge was open at the time of a gift.
    func covers(_ time: Instant) -> Bool { made <= time && ended.map { time <= $0 } ?? true }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        sponsor = try reader.text(2)
        guard let currency = Currency(try reader.text(3)) else { throw RecordError("field 3 is not a currency") }
        limit = Money(try reader.signed(4), currency)
        matched = try reader.signed(5)
        made = try reader.instant(6)
        ended = try reader.instant(ifPresent: 7)
        paidOnline = try reader.signed(ifPresent: 8) ?? 0
        markedPaid = try reader.signed(ifPresent: 9) ?? 0
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.text(2, sponsor)
        writer.text(3, limit.currency.code)
        writer.signed(4, limit.amount)
        writer.signed(5, matched)
        writer.instant(6, made)
        writer.instant(7, ended)
        writer.signed(8, paidOnline == 0 ? nil : paidOnline)
        writer.signed(9, markedPaid == 0 ? nil : markedPaid)
    }
}

/// The pledges of one cause, oldest first. They share a record, so that one read finds them all. Ended pledges stay,
/// and count towards ``limit``.
struct CausePledges: Record, Hashable {
    static let limit = 20

    var all: [MatchingPledge] = []
    var unknownFields = UnknownFields()

    init() {}

    /// Takes up to `amount` from the pledges that were open at `time`, oldest first.
    mutating func take(_ amount: Int64, at time: Instant) -> [MatchedGift.Share] {
        var shares = [MatchedGift.Share]()
        var left = amount
        for index in all.indices where all[index].covers(time) {
            let share = min(left, all[index].remaining)
            guard share > 0 else { continue }
            all[index].matched += share
            left -= share
            shares.append(MatchedGift.Share(all[index].id, share))
        }
        return shares
    }

    /// The pledges that a payment can be for.
    var payable: [MatchingPledge] { all.filter { $0.unpaid > 0 } }

    /// Applies a sponsor's payment to its pledge. What exceeds the amount due pays an open pledge in advance.
    ///
    /// - Parameter id: The pledge. A payment that names none pays the only pledge that can be paid, or else nothing.
    mutating func pay(_ amount: Int64, of id: PledgeID?) -> [MatchedGift.Share] {
        let chosen = id ?? (payable.count == 1 ? payable[0].id : nil)
        guard let index = all.firstIndex(where: { $0.id == chosen }) else { return [] }
        let share = min(amount, all[index].unpaid)
        guard share > 0 else { return [] }
        all[index].paidOnline += share
        return [MatchedGift.Share(all[index].id, share)]
    }

    /// Gives back what a gift has used beyond `amount`, newest pledge first.
    mutating func release(_ gift: inout MatchedGift, downTo amount: Int64) {
        var excess = gift.amount - amount
        for position in gift.shares.indices.reversed() where excess > 0 {
            guard let index = all.firstIndex(where: { $0.id == gift.shares[position].pledge }) else { continue }
            let released = min(excess, gift.shares[position].amount)
            if gift.isPayment { all[index].paidOnline -= released } else { all[index].matched -= released }
            gift.shares[position].amount -= released
            excess -= released
        }
        gift.shares.removeAll { $0.amount == 0 }
    }

    init(from reader: inout RecordReader) throws(RecordError) { all = try reader.records(1) }

    func write(to writer: inout RecordWriter) { writer.records(1, all) }
}

/// What one gift has used of a cause's pledges, or what a sponsor's gift has paid of them.
struct MatchedGift: Record, Hashable {
    let donation: DonationID
    let donor: UserID
    /// The donation's revision that the shares reflect.
    var revision: UInt64
    var shares: [Share]
    /// Whether the gift is a sponsor's payment of pledges, rather than a gift that pledges match.
    let isPayment: Bool
    /// What lost disputes had taken from the gift at that revision.
    var lost: Int64
    var unknownFields = UnknownFields()

    struct Share: Record, Hashable {
        let pledge: PledgeID
        var amount: Int64
        var unknownFields = UnknownFields()

        init(_ pledge: PledgeID, _ amount: Int64) {
            self.pledge = pledge
            self.amount = amount
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            pledge = try reader.id(1)
            amount = try reader.signed(2)
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, pledge)
            writer.signed(2, amount)
        }
    }

    var amount: Int64 { shares.reduce(0) { $0 + $1.amount } }

    init(_ shares: [Share], of donation: Donation, lost: Int64) {
        self.lost = lost
        self.donation = donation.id
        donor = donation.donor
        revision = donation.revision
        self.shares = shares
        isPayment = donation.options.fulfillsPledge
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        shares = try reader.records(1)
        donation = try reader.id(2)
        donor = try reader.id(3)
        revision = try reader.number(4)
        isPayment = try reader.flag(ifPresent: 5) ?? false
        lost = try reader.signed(ifPresent: 6) ?? 0
    }

    func write(to writer: inout RecordWriter) {
        writer.records(1, shares)
        writer.id(2, donation)
        writer.id(3, donor)
        writer.number(4, revision)
        writer.flag(5, isPayment ? true : nil)
        writer.signed(6, lost == 0 ? nil : lost)
    }
}

enum PledgeKeys {
    static func pledges(of event: EventID) -> DomainKey { DomainKey(.pledges, in: Bucket(of: event)).appending(event) }

    static func gift(_ transfer: TransferID, to event: EventID) -> DomainKey {
        DomainKey(.matchedGifts, in: Bucket(of: event)).appending(event).appending(transfer)
    }
}
