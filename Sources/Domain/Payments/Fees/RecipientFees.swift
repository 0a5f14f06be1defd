import DomainCore

/// The gateway's fees for a payment whose recipients bear them.
///
/// Each fee is converted at the rate of the charge, and divided by the largest remainder method in proportion to the
/// original credits. Refunds do not change that proportion, so the result does not depend on the order of reports.
struct RecipientFees: Record, Hashable {
    /// Empty until the payment has succeeded.
    var shares: [Share] = []
    /// Whether the gateway is still expected to report the fee of the charge.
    var isAwaited = true
    /// The charge in the settlement currency, which gives the rate. Nil until its fee is reported.
    private(set) var settled: Money?
    /// The fee of the charge, in minor units of the settlement currency.
    private(set) var chargeFee: Int64 = 0
    /// The fees of disputes and refunds.
    private var laterFees: [LaterFee] = []
    /// The number of ``FeeDeduction`` jobs so far.
    var revision: UInt64 = 0
    var unknownFields = UnknownFields()

    /// The part of the payment that went to one fund of an event. Amounts are in minor units of the payment's currency.
    struct Share: Record, Hashable {
        let event: EventID
        let fund: Fund
        let gross: Int64
        /// The home of the money and of its reserve, or nil for the event's own.
        let home: Home?
        /// The fees that the ledger has taken from the fund.
        var deducted: Int64 = 0
        var unknownFields = UnknownFields()

        init(_ credit: PaymentCredit) {
            event = credit.event
            fund = credit.fund
            gross = credit.amount
            home = credit.home
        }

        init(from reader: inout RecordReader) throws(RecordError) {
            event = try reader.id(1)
            fund = try reader.choice(2)
            gross = try reader.signed(3)
            deducted = try reader.signed(4)
            home = try reader.home(ifPresent: 5)
            guard 1...Money.greatestAmount ~= gross, 0...Money.greatestAmount ~= deducted else {
                throw RecordError("a share of a fee is out of range")
            }
        }

        func write(to writer: inout RecordWriter) {
            writer.id(1, event)
            writer.choice(2, fund)
            writer.signed(3, gross)
            writer.signed(4, deducted)
            writer.home(5, home)
        }
    }

    private struct LaterFee: Record, Hashable {
        /// The fee. It is negative if the gateway returned a fee.
        let money: Money
        var unknownFields = UnknownFields()

        init(_ money: Money) { self.money = money }

        init(from reader: inout RecordReader) throws(RecordError) { money = try reader.money(1) }

        func write(to writer: inout RecordWriter) { writer.money(1, money) }
    }

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        shares = try reader.records(1)
        isAwaited = try reader.flag(ifPresent: 2) ?? false
        settled = try reader.money(ifPresent: 3)
        chargeFee = try reader.signed(4)
        laterFees = try reader.records(5)
        revision = try reader.number(6)
    }

    func write(to writer: inout RecordWriter) {
        writer.records(1, shares)
        writer.flag(2, isAwaited ? true : nil)
        writer.money(3, settled)
        writer.signed(4, chargeFee)
        writer.records(5, laterFees)
        writer.number(6, revision)
    }

    /// Records the fee of the charge. A later report replaces an earlier one.
    mutating func setChargeFee(_ fee: Int64, of settled: Money) {
        self.settled = settled
        chargeFee = fee
        isAwaited = false
    }

    mutating func add(_ fee: Money) {
        if fee.amount != 0 { laterFees.append(LaterFee(fee)) }
    }

    /// Returns the total fees that each share owes, including those already deducted.
    func due(of paid: Money) -> [Int64] {
        var sums = shares.map { _ in Int128(0) }
        for fee in [Money(chargeFee, (settled ?? paid).currency)] + laterFees.map(\.money) {
            sums = zip(sums, divide(fee, of: paid)).map { $0 + Int128($1) }
        }
        return sums.map { max(0, min(Money.greatestAmount, Int64(clamping: $0))) }
    }

    /// Returns the amount of each share that must not be paid out: the fees that are not deducted yet and, while the
    /// fee is unknown, the whole share.
    func reserves(of paid: Money) -> [Int64] {
        zip(shares, due(of: paid)).map { share, due in max(0, due - share.deducted) + (isAwaited ? share.gross : 0) }
    }

    /// Returns each share's part of one fee, in minor units of `paid`, which is the payment's amount.
    func divide(_ fee: Money, of paid: Money) -> [Int64] {
        guard !shares.isEmpty else { return [] }
        let parts = LargestRemainder.divide(magnitude(of: fee, in: paid), by: shares.map(\.gross))
        return parts.map { $0 * fee.amount.signum() }
    }

    /// Converts a fee's magnitude to the payment's currency, rounding half up. Without a rate the result is zero, so
    /// the platform bears the fee.
    private func magnitude(of fee: Money, in paid: Money) -> Int64 {
        let amount = Int64(clamping: fee.amount.magnitude)
        if fee.currency == paid.currency { return amount }
        guard let settled, settled.currency == fee.currency, settled.amount > 0 else { return 0 }
        return Int64(
            clamping: (Int128(amount) * Int128(paid.amount) + Int128(settled.amount / 2)) / Int128(settled.amount)
        )
    }
}
