import DomainCore

/// The record of one dispute: the payer has asked their bank to reverse a payment. The money that the bank has taken
/// back is the *chargeback*. ``Disputes`` books it.
///
///     open ──▶ won     the bank has returned the money, and `shares` is empty
///       └────▶ lost    the chargeback is final, and `isLost` is set
///
/// A dispute has no stored status, because the bank can take and return money in several parts. Instead, ``shares``
/// says which accounts bear the chargeback now. A payment can have several disputes, and their amounts add up to its
/// ``Payment/disputed``. An inquiry by the bank that moves no money has no record.
struct Dispute: DatedRecord, Hashable {
    /// The gateway's id.
    let id: String
    let payment: PaymentID
    let payer: UserID
    /// The amounts currently charged back, by account. Empty once the dispute is won.
    var shares: [Share] = []
    /// The ids of the gateway movements already booked, so that each is booked once.
    var booked: [String] = []
    /// Whether the chargeback is final.
    var isLost = false
    /// Whether a ``DisputeWatch`` has been scheduled.
    var isWatched = false
    /// When the dispute was first booked. Nil if that happened below feature level 4.
    var opened: Instant?
    var unknownFields = UnknownFields()

    /// The part of a chargeback attributed to one account.
    struct Share: Record, Hashable {
        /// The event that received the money, or nil for a seller, the payer or the platform.
        let event: EventID?
        /// The event's fund. A seller's share has `sales`, and any other share without an event has `gifts`.
        let purse: Fund
        let amount: Int64
        /// Whether the platform bears this share. Such a share names an event only if it was booked below feature level
        /// 3, which has no debts.
        let isLoss: Bool
        /// Whether the accounts of a ``SellerPurpose`` bear this share.
        let isSeller: Bool
        var unknownFields = UnknownFields()

        init(event: EventID?, _ purse: Fund, _ amount: Int64, isLoss: Bool, isSeller: Bool = false) {
            self.event = event
            self.purse = purse
            self.amount = amount
            self.isLoss = isLoss
            self.isSeller = isSeller
        }

        /// Whether the share is attributed to a recipient of the payment.
        var isRecipient: Bool { event != nil || isSeller }

        func isOf(_ event: EventID, _ fund: Fund) -> Bool { self.event == event && purse == fund }

        init(from reader: inout RecordReader) throws(RecordError) {
            event = try reader.id(ifPresent: 1)
            purse = try reader.choice(2)
            amount = try reader.signed(3)
            isLoss = try reader.flag(ifPresent: 4) ?? false
            isSeller = try reader.flag(ifPresent: 5) ?? false
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, event)
            writer.choice(2, purse)
            writer.signed(3, amount)
            writer.flag(4, isLoss ? true : nil)
            writer.flag(5, isSeller ? true : nil)
        }
    }

    init(_ id: String, of payment: Payment) {
        self.id = id
        self.payment = payment.id
        payer = payment.payer
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.text(1)
        payment = try reader.id(2)
        payer = try reader.id(3)
        shares = try reader.records(4)
        booked = try reader.texts(5)
        isLost = try reader.flag(ifPresent: 6) ?? false
        isWatched = try reader.flag(ifPresent: 7) ?? false
        opened = try reader.instant(ifPresent: 8)
    }

    func write(to writer: inout RecordWriter) {
        writer.text(1, id)
        writer.id(2, payment)
        writer.id(3, payer)
        writer.records(4, shares)
        writer.texts(5, booked)
        writer.flag(6, isLost ? true : nil)
        writer.flag(7, isWatched ? true : nil)
        writer.instant(8, opened)
    }

    /// Whether money is charged back and the bank has not decided.
    var isOpen: Bool { !isLost && amount > 0 }
}

enum DisputeKeys {
    static func disputes(of payment: PaymentID, _ payer: UserID) -> DomainKey {
        DomainKey(.disputes, in: Bucket(of: payer)).appending(payer).appending(payment)
    }

    static func dispute(_ id: String, of payment: PaymentID, _ payer: UserID) -> DomainKey {
        disputes(of: payment, payer).appending(id)
    }
}

/// Apportions an amount by the largest remainder method: each part is within one unit of its exact share, and the parts
/// add up to the amount.
package enum LargestRemainder {
    /// Returns the parts of `amount` in the order of `weights`, which must not all be zero.
    package static func divide(_ amount: Int64, by weights: [Int64]) -> [Int64] {
        let sum = weights.reduce(Int128(0)) { $0 + Int128($1) }
        precondition(sum > 0 && amount >= 0, "the weights must have a positive sum and the amount must not be negative")
        let products = weights.map { Int128(amount) * Int128($0) }
        var parts = products.map { Int64($0 / sum) }
        let left = Int(amount - parts.reduce(0, +))
        let order = products.indices.sorted { a, b in
            (products[b] % sum, a) < (products[a] % sum, b)
        }
        for index in order.prefix(left) { parts[index] += 1 }
        return parts
    }
}
