import DomainCore

/// The difference between what the gateway has returned to a payer and what the events have paid for it.
///
/// A refund, a refund in the gateway's dashboard and a chargeback can overlap, and are reported in any order. Each is
/// booked when it is known, and this record keeps the overlap:
///
///     a refund is refused, because the payer has the money     clearing ──▶ wallet (up to `reclaimed`), then suspense
///     the gateway has returned what no event holds any more    suspense (up to `withheld`), then wallet ──▶ clearing
///
/// **Invariant.** At least one of `withheld` and `reclaimed` is zero, so the order of the reports does not matter.
struct Repayment: Record, Hashable {
    /// The amount that events have refunded, but that has not reached the payer. It waits in `suspense`.
    var withheld: Int64 = 0
    /// The amount that the payer received twice, and that was therefore taken from their wallet.
    var reclaimed: Int64 = 0
    /// The number of times that withheld money was refunded again.
    var resends: UInt64 = 0
    /// When a chargeback or a refund in the dashboard first took money.
    var firstTaken: Instant?
    /// The part of `reclaimed` that the platform has borne for a guest. Nil if money was taken below feature level 4.
    var writtenOff: Int64?
    var unknownFields = UnknownFields()

    init() {}

    init(from reader: inout RecordReader) throws(RecordError) {
        withheld = try reader.signed(1)
        reclaimed = try reader.signed(2)
        resends = try reader.number(3)
        firstTaken = try reader.instant(ifPresent: 4)
        writtenOff = try reader.signed(ifPresent: 5)
    }

    func write(to writer: inout RecordWriter) {
        writer.signed(1, withheld)
        writer.signed(2, reclaimed)
        writer.number(3, resends)
        writer.instant(4, firstTaken)
        writer.signed(5, writtenOff)
    }
}

extension Payment {
    /// See ``Repayment/withheld``.
    package var withheld: Int64 { repayment.withheld }

    /// See ``Repayment/reclaimed``.
    package var reclaimed: Int64 { repayment.reclaimed }
}
