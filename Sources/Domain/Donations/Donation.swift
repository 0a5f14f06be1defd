public import DomainCore
package import DomainPayments

/// Identifies a donation. The id encodes the home in which it is indexed, normally the donor's.
public struct DonationID: HomedIdentifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A donation to one or more causes: one charge, and one ledger transfer for each cause. Stored in the donor's history.
///
///     wallet ─────────────────▶ succeeded
///     card ──▶ processing ──┬─▶ succeeded
///                           └─▶ declined
///
/// Each ``Leg`` is one cause's share. While a card donation is `processing`, the transfers of its legs are pending. The
/// transaction that records the payment gateway's decision posts or voids them all.
///
/// A refund or a chargeback changes neither the status nor the amount of a leg. It is added to the leg's
/// ``Leg/refunded`` or ``Leg/disputed``, and ``net`` is what the causes keep.
///
/// The record's key begins with its donor. To find a donation by its id alone, read ``DonorOf`` first.
public struct Donation: Record, Hashable {
    public let id: DonationID
    public let donor: UserID
    /// The currency of all legs.
    public let currency: Currency
    /// The share of each cause, in the order given by the donor.
    public internal(set) var legs: [Leg]
    /// Whether the donor's identity is hidden from everyone else on this site. The payment gateway's dashboard can
    /// still show who paid.
    public let isAnonymous: Bool
    /// The donor's message to the causes.
    public internal(set) var message: String?
    /// The current status. A wallet donation succeeds immediately.
    public internal(set) var status = Status.succeeded
    /// The card payment, or nil for a wallet donation.
    public internal(set) var payment: PaymentID?
    /// Set if ``payment`` has succeeded without a card.
    package internal(set) var gatewayMethod: GatewayMethod?
    /// The creation time, or nil if it equals the commit time of this version of the record.
    public internal(set) var made: Instant?
    /// The time of the card's charge, if its day may differ from that of ``made``.
    package internal(set) var charged: Instant?
    /// The recurring gift that this donation belongs to, if any.
    public package(set) var recurringGift: RecurringGiftID?
    /// The date of the recurring gift that this donation pays for.
    public package(set) var date: Instant?
    /// The URL at which the donor must confirm the payment. Copied from the payment; not stored in this record.
    public internal(set) var nextAction: String?
    package internal(set) var options = GiftOptions()
    /// Counts the changes that refunds and disputes have made to the legs. Each schedules a ``DonationRevised`` job.
    var revision: UInt64 = 0
    /// Set if the donor is a guest user, until they are erased.
    package var guest: GuestMark?
    /// Whether this value lacks some legs of the record, and so must not be stored. See ``without(_:)``.
    package internal(set) var isPart = false
    public var unknownFields = UnknownFields()

    public enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// The gateway's decision is not known yet.
        case processing = 1
        /// The causes have been credited.
        case succeeded = 2
        /// The card was declined.
        case declined = 3

        /// The name used in the API.
        public var name: String {
            switch self {
            case .processing: "processing"
            case .succeeded: "succeeded"
            case .declined: "declined"
            }
        }
    }

    /// One cause's share of a donation.
    public struct Leg: Record, Hashable {
        /// The ledger transfer, shown to the donor as the transaction.
        public let transfer: TransferID
        public let event: EventID
        /// The amount in minor units.
        public let amount: Int64
        /// The amount refunded, including pending refunds.
        public internal(set) var refunded: Int64 = 0
        /// The amount that the donor's bank has charged back and not returned.
        package internal(set) var disputed: Int64 = 0
        /// The part of ``disputed`` that is final.
        package internal(set) var lost: Int64 = 0
        /// The home in which the cause is credited, or nil for the event's own.
        package let home: Home?
        /// The id of the payer's donor record, if the cause's organization has erased that record since this gift. The
        /// organization then no longer sees what the donor typed with the gift.
        package internal(set) var erasedDonor: UInt64?
        public var unknownFields = UnknownFields()

        /// The amount that the cause keeps after refunds and chargebacks, once the donation has succeeded.
        package var net: Int64 { amount - refunded - disputed }

        init(transfer: TransferID, event: EventID, amount: Int64, in home: Home) {
            self.transfer = transfer
            self.event = event
            self.amount = amount
            self.home = home == Home(of: event) ? nil : home
        }

        public init(from reader: inout RecordReader) throws(RecordError) {
            transfer = try reader.id(1)
            event = try reader.id(2)
            amount = try reader.signed(3)
            refunded = try reader.signed(ifPresent: 4) ?? 0
            home = try reader.home(ifPresent: 5)
            disputed = try reader.signed(ifPresent: 6) ?? 0
            lost = try reader.signed(ifPresent: 7) ?? 0
            erasedDonor = try reader.number(ifPresent: 8)
        }

        public func write(to writer: inout RecordWriter) {
            writer.id(1, transfer)
            writer.id(2, event)
            writer.signed(3, amount)
            writer.signed(4, refunded == 0 ? nil : refunded)
            writer.home(5, home)
            writer.signed(6, disputed == 0 ? nil : disputed)
            writer.signed(7, lost == 0 ? nil : lost)
            writer.number(8, erasedDonor)
        }
    }

    /// The sum of all legs.
    public var total: Money { Money(legs.reduce(0) { $0 + $1.amount }, currency) }

    /// The amount refunded, including pending refunds.
    public var refunded: Int64 { legs.reduce(0) { $0 + $1.refunded } }

    /// The amount that the donor's bank has charged back and not returned.
    package var disputed: Int64 { legs.reduce(0) { $0 + $1.disputed } }

    /// The amount that the causes keep after refunds and chargebacks, once the donation has succeeded.
    package var net: Int64 { legs.reduce(0) { $0 + $1.net } }

    /// - Parameters:
    ///   - ids: The donation's id, followed by the ids of its transfers.
    ///   - homes: The homes in which to store its rows if possible.
    package init(_ ids: [UInt64], _ gift: Gift, in homes: PartitionHomes = .none) {
        id = DonationID(ids[0])
        donor = gift.donor
        currency = gift.currency
        legs = zip(gift.allocations, ids.dropFirst()).map { allocation, transfer in
            let home = homes.home(for: Bucket(of: allocation.event))
            return Leg(transfer: TransferID(transfer), event: allocation.event, amount: allocation.amount, in: home)
        }
        guest = gift.guest
        isAnonymous = gift.isAnonymous
        message = gift.message
        options = gift.options
    }

    public init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        donor = try reader.id(2)
        guard let currency = Currency(try reader.text(3)) else { throw RecordError("field 3 is not a currency") }
        self.currency = currency
        legs = try reader.records(4)
        isAnonymous = try reader.flag(ifPresent: 5) ?? false
        message = try reader.text(ifPresent: 6)
        status = try reader.choice(ifPresent: 7) ?? .succeeded
        payment = try reader.id(ifPresent: 8)
        made = try reader.instant(ifPresent: 9)
        recurringGift = try reader.id(ifPresent: 10)
        date = try reader.instant(ifPresent: 11)
        options = try reader.record(ifPresent: 12) ?? GiftOptions()
        revision = try reader.number(ifPresent: 13) ?? 0
        gatewayMethod = GatewayMethod(try reader.text(ifPresent: 14))
        charged = try reader.instant(ifPresent: 15)
        guest = try reader.record(ifPresent: 30)
    }

    public func write(to writer: inout RecordWriter) {
        precondition(!isPart, "a part of a donation is never stored")
        writer.id(1, id)
        writer.id(2, donor)
        writer.text(3, currency.code)
        writer.records(4, legs)
        writer.flag(5, isAnonymous ? true : nil)
        writer.text(6, message)
        writer.choice(7, status == .succeeded ? nil : status)
        writer.id(8, payment)
        writer.instant(9, made)
        writer.id(10, recurringGift)
        writer.instant(11, date)
        if !options.isEmpty { writer.record(12, options) }
        writer.number(13, revision == 0 ? nil : revision)
        writer.text(14, gatewayMethod?.name)
        writer.instant(15, charged)
        writer.record(30, guest)
    }
}

extension Stored<Donation> {
    /// The time that dates a settled donation in lists and documents.
    package var paidAt: Instant { record.charged ?? record.made ?? version.instant }
}

package enum DonationKeys {
    package static func history(of donor: UserID) -> DomainKey {
        DomainKey(.donations, in: Bucket(of: donor)).appending(donor)
    }

    package static func donation(_ id: DonationID, of donor: UserID) -> DomainKey {
        history(of: donor).appendingNewestFirst(id)
    }

    package static func donor(of id: DonationID) -> DomainKey { DomainKey(.donors, in: id.bucket).appending(id) }
}

/// The index entry from a donation id to its donor.
struct DonorOf: Record {
    let donor: UserID
    var unknownFields = UnknownFields()

    init(_ donor: UserID) { self.donor = donor }

    init(from reader: inout RecordReader) throws(RecordError) { donor = try reader.id(1) }

    func write(to writer: inout RecordWriter) { writer.id(1, donor) }
}

/// Identifies a recurring gift. The id encodes the donor's home, in which the record is stored.
public struct RecurringGiftID: HomedIdentifier {
    public let rawValue: UInt64

    public init(_ rawValue: UInt64) { self.rawValue = rawValue }
}
