import DomainCalendar
package import DomainCore
package import DomainDonations
import DomainLedger
package import DomainPayments
package import DomainRecurringGifts
import KVStore

/// A gift as its organization sees it: one cause's share of a donation, or an offline gift. ``GiftReader`` creates
/// these values.
///
/// An anonymous donation shows no number except ``id``, because its other numbers would identify the donor. Amounts are
/// in minor units. Some members, such as ``donor`` and ``fee``, stay empty unless the reader's ``GiftDetails`` ask for
/// them.
package struct ReceivedGift: Sendable {
    package enum Source: String, Hashable, Sendable, CaseIterable {
        case online, offline

        package var name: String { rawValue }
    }

    /// A box, because reports copy millions of gifts and the records are large.
    private final class Origin: Sendable {
        let record: DonorGift

        init(_ record: DonorGift) { self.record = record }
    }

    package static let methods = ["card", "wallet"] + OfflineGift.Method.allCases.map(\.name)

    /// The id of the transaction or the offline gift.
    package let id: UInt64
    package let source: Source
    package let event: EventID
    package let cause: String
    /// The gross amount, including ``coveredFee``.
    package let money: Money
    /// In the organization's time zone.
    package let date: CalendarDate
    /// When the gift was paid or, for an offline gift, recorded.
    package let createdAt: Instant
    /// One of ``methods``. It is `card` for every payment through the gateway; see ``exactMethod``.
    package let method: String
    /// Whether an online donor hid their name, or an offline gift names no donor record.
    package let isAnonymous: Bool
    /// The donor's message, or the note of an offline gift.
    package let message: String?
    /// Includes refunds in progress.
    package let refunded: Int64
    /// The part of the chargebacks that the cause bears.
    package internal(set) var chargedBack: Int64 = 0
    /// The part of the chargebacks that the platform bore, because below feature level 3 a cause could not go into
    /// debt.
    var absorbed: Int64 = 0
    /// Oldest first.
    package internal(set) var returns: [GiftReturn] = []
    /// The gift's share of the gateway's fee, whoever bears the fee. Nil until the gateway has reported the fee, and
    /// zero for a wallet gift or an offline gift.
    package internal(set) var fee: Int64?
    package internal(set) var gatewayID: String?
    /// The whole card charge. It may include money for other organizations, so only receipts state it.
    package internal(set) var charge: Money?
    package internal(set) var receiptNumber: String?
    /// Nil for an anonymous gift and for a deleted contact.
    package internal(set) var donor: ListedDonor?
    /// The name that the donor has agreed to show.
    package internal(set) var publicName: String?
    /// The status of the recurring gift that made this payment. Nil for a one-time gift, and for every anonymous one.
    package internal(set) var recurring: RecurringGift.Status?
    /// Whether a Gift Aid declaration covers the gift, and staff have not excluded the gift. Only exports read this.
    package internal(set) var hasGiftAid = false
    private let origin: Origin?

    /// The gross amount less refunds and chargebacks. Totals add up this amount, so fees are not deducted.
    package var net: Money { Money(isVoid ? 0 : max(0, money.amount - refunded - chargedBack), money.currency) }

    /// The amount that went back to the donor, whoever bore it. Tax documents deduct this amount. It is complete only
    /// with ``GiftDetails/returns``.
    package var returnedToDonor: Int64 { min(money.amount, money.amount - net.amount + absorbed) }

    package var offline: OfflineGift? { if case .offline(let gift) = record { gift } else { nil } }
    package var isVoid: Bool { offline?.isVoid ?? false }
    package var reference: String? { offline?.reference }
    package var tribute: String? { record?.share?.erasedDonor == nil ? online?.options.tribute : nil }
    package var gatewayMethod: GatewayMethod? { online?.gatewayMethod }
    package var exactMethod: String { gatewayMethod?.name ?? method }
    package var fulfillsPledge: Bool { online?.options.fulfillsPledge ?? false }
    /// Whether the donor made this online gift to pay promises. False if it is anonymous, or if staff only attached it.
    package var paysCommitments: Bool { namedDonation?.options.party != nil }
    package var donation: DonationID? { namedDonation?.id }
    package var payment: PaymentID? { namedDonation?.payment }
    package var payer: UserID? { namedDonation?.donor }
    package var guestName: String? { namedDonation?.guest?.name }
    package var recurringGift: RecurringGiftID? { namedDonation?.recurringGift }

    /// The gift's share of the amount that the donor added to cover the card fee.
    package var coveredFee: Int64 {
        guard let online, online.options.coveredFee > 0 else { return 0 }
        let shares = LargestRemainder.divide(online.options.coveredFee, by: online.legs.map(\.amount))
        return zip(online.legs, shares).first { $0.0.event == event }?.1 ?? 0
    }

    var record: DonorGift? { origin?.record }
    /// The whole donation, which names the donor even of an anonymous gift.
    package var online: Donation? { if case .online(let stored, _) = record { stored.record } else { nil } }
    /// The donation, unless it is anonymous.
    var namedDonation: Donation? { isAnonymous ? nil : online }

    init(_ record: DonorGift, cause: String, in zone: NamedTimeZone) {
        id = record.id
        event = record.event
        origin = Origin(record)
        self.cause = cause
        switch record {
        case .online(let stored, let leg):
            let donation = stored.record
            source = .online
            money = Money(leg.amount, donation.currency)
            createdAt = stored.paidAt
            date = zone.date(at: createdAt)
            method = donation.payment == nil ? "wallet" : "card"
            isAnonymous = donation.isAnonymous
            message = leg.erasedDonor == nil ? donation.message : nil
            refunded = leg.refunded
            fee = donation.payment == nil ? 0 : nil
        case .offline(let gift):
            source = .offline
            money = gift.money
            createdAt = gift.recordedAt
            date = gift.date
            method = gift.method.name
            isAnonymous = gift.contact == nil
            message = gift.note
            refunded = gift.refunded
            returns = gift.refunds.map { GiftReturn(kind: .refund, date: $0.date, amount: $0.amount) }
                .sorted { $0.date < $1.date }
            fee = 0
        }
    }

    /// A gift without refunds or chargebacks, as far as its ledger entry describes it. See ``GiftScan``.
    init(_ posting: Posting, to event: EventID, cause: String, in zone: NamedTimeZone) {
        id = posting.transfer.rawValue
        source = .online
        origin = nil
        self.event = event
        self.cause = cause
        money = posting.entry.money
        createdAt = posting.at.instant
        date = zone.date(at: posting.at.instant)
        method = posting.isByCard ? "card" : "wallet"
        isAnonymous = posting.entry.isAnonymous
        message = posting.entry.message
        refunded = 0
    }
}

/// Money that went back to a donor. A dispute that was won does not count.
package struct GiftReturn: Hashable, Sendable {
    package enum Kind: String, Hashable, Sendable, CaseIterable {
        case refund, chargeback
    }

    package let kind: Kind
    /// In the organization's time zone.
    package let date: CalendarDate
    package let amount: Int64
    /// Whether it is a refund that has not reached the donor.
    package var isOwed = false
}

extension Posting {
    /// The donor, even of an anonymous donation.
    var payer: UserID? { if case .wallet(let user) = entry.counterpart { user } else { entry.giver } }

    var isByCard: Bool { if case .wallet = entry.counterpart { false } else { true } }
}
