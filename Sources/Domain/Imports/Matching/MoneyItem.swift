package import DomainCore
package import DomainDonors
package import DomainTickets

/// Identifies money that an organization has recorded or expects.
package struct MoneyReference: Record, Hashable {
    /// The raw values are persisted.
    package enum Kind: UInt64, Hashable, Sendable, CaseIterable {
        case offlineGift = 1
        case onlineGift, sale, deposit
        /// All cheques and cash in hand up to a day, under the id of the latest. Their deposit is not recorded yet.
        case undeposited
        /// An order, under the id of its reservation.
        case invoice
        /// One person's commitments, under the id of the promiser.
        case promise
        /// A payout and a Gift Aid claim.
        case payout, claim

        package var isGift: Bool { self == .offlineGift || self == .onlineGift }
        package var isDue: Bool { self == .invoice || self == .promise }
        package var name: String { isGift ? "gift" : "\(self)" }
    }

    package let kind: Kind
    package let id: UInt64
    /// The event and the holder locate an invoice or a promise.
    package let event: EventID?
    let holder: UserID?
    package var unknownFields = UnknownFields()

    package init(_ kind: Kind, _ id: UInt64, event: EventID? = nil, holder: UserID? = nil) {
        self.kind = kind
        self.id = id
        self.event = event
        self.holder = holder
    }

    package init(_ gift: OfflineGiftID) { self.init(.offlineGift, gift.rawValue) }

    package init(_ sale: OfflineSale) { self.init(.sale, sale.id.rawValue) }

    package init(from reader: inout RecordReader) throws(RecordError) {
        kind = try reader.choice(1)
        id = try reader.number(2)
        event = try reader.id(ifPresent: 3)
        holder = try reader.id(ifPresent: 4)
    }

    package func write(to writer: inout RecordWriter) {
        writer.choice(1, kind)
        writer.number(2, id)
        writer.id(3, event)
        writer.id(4, holder)
    }
}

/// Recorded or expected money, with the facts by which a line is matched to it.
package struct MoneyItem: Sendable {
    /// A number that a payer quotes.
    package enum Code: Hashable, Sendable {
        case invoice(UInt64)
        case paddle(UInt64)
    }

    package let id: MoneyReference
    /// The amount received, or the amount still due.
    package let money: Money
    /// The day on which the money was received, or since which it has been due.
    package let date: CalendarDate
    /// The names of the possible payers, such as a company and its guest.
    package let names: [String]
    package let reference: String?
    let codes: [Code]
    /// The payment, if the item is an offline gift or sale.
    let payment: OfflinePayment?
    /// The donor, if the item is a gift.
    private(set) var donor: DonorID?
    var depositedOn: CalendarDate?
    /// Whether the money is still expected: an invoice, a promise or an unpaid Gift Aid claim.
    package var isDue: Bool
    /// The gifts and sales in a deposit.
    package var contents: [MoneyReference] = []

    package var method: OfflinePayment.Method? { payment?.method }

    package init(
        _ id: MoneyReference,
        _ money: Money,
        on date: CalendarDate,
        names: [String?] = [],
        reference: String? = nil,
        codes: [Code] = [],
        payment: OfflinePayment? = nil
    ) {
        self.id = id
        self.money = money
        self.date = date
        self.payment = payment
        isDue = id.kind.isDue
        self.names = names.compactMap(\.self)
        self.reference = reference
        self.codes = codes
    }

    package init(_ gift: ReceivedGift) {
        let id = MoneyReference(gift.offline == nil ? .onlineGift : .offlineGift, gift.id)
        self.init(
            id,
            gift.money,
            on: gift.date,
            names: [gift.donor?.name],
            reference: gift.reference,
            payment: gift.offline?.payment
        )
        donor = gift.donor.map { DonorID($0.id) }
    }
}

extension OfflinePayment {
    /// Returns whether the payment was received, refunded or returned by the bank on a day or later.
    package func hasMoved(since day: CalendarDate) -> Bool { movements.contains { $0.date >= day } }
}
