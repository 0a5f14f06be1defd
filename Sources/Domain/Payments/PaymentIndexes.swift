package import DomainCore

/// A ``PaymentJob`` is not a ``RecordTimer``: each poll schedules the next without changing the payment.
extension Payment: TableRecord {
    static let byID = TableIndex<Payment>(
        .payers,
        "payment-payers",
        key: "payment",
        value: .record(PayerOf.self),
        isUnique: true,
        entries: { [IndexEntry(PaymentKeys.payer(of: $0.id), PayerOf($0.payer))] },
        record: { try PaymentKeys.payment(PaymentID($0.number(at: 0)), of: $0.record(PayerOf.self).payer) }
    )

    package static let table = RecordTable<Payment>(
        TableDeclaration(
            .payments,
            "payments",
            key: "payer │ newest payment first",
            value: .record(Payment.self),
            personalData: .retained("the books: amounts, and ids of Gala and the gateway")
        ),
        indexes: [byID, ofOrderByIntent],
        key: { PaymentKeys.payment($0.id, of: $0.payer) }
    )
}

/// A ``RefundJob`` is not a ``RecordTimer``: it is stored in the home of the refund's id, which may not be the payer's.
extension Refund: TableRecord {
    static let byID = TableIndex<Refund>(
        .refundPayers,
        "refund-payers",
        key: "refund",
        value: .record(PayerOf.self),
        isUnique: true,
        entries: { [IndexEntry(RefundKeys.payer(of: $0.id), PayerOf($0.payer))] },
        record: { try RefundKeys.refund(RefundID($0.number(at: 0)), of: $0.record(PayerOf.self).payer) }
    )

    static let byEvent = TableIndex<Refund>(
        .refundsOfEvents,
        "event-refunds",
        key: "event │ newest refund first",
        value: .record(EventRefund.self),
        isUnique: true,
        entries: { refund in
            refund.shares.compactMap(\.event).map {
                IndexEntry(RefundKeys.refund(refund.id, of: $0), EventRefund(refund))
            }
        },
        record: { row in
            let entry: EventRefund = try row.record()
            return RefundKeys.refund(entry.refund, of: entry.payer)
        }
    )

    package static let table = RecordTable<Refund>(
        TableDeclaration(
            .refunds,
            "refunds",
            key: "payer │ newest refund first",
            value: .record(Refund.self),
            personalData: .erased("the books, without reasons")
        ),
        indexes: [byID, byEvent],
        key: { RefundKeys.refund($0.id, of: $0.payer) }
    )
}

extension Payout: TableRecord {
    static let byID = TableIndex<Payout>(
        .payoutEvents,
        "payout-owners",
        key: "payout",
        value: .record(PayoutIndexEntry.self),
        isUnique: true,
        entries: { [IndexEntry(PayoutKeys.event(of: $0.id), PayoutIndexEntry($0))] },
        record: { try $0.record(PayoutIndexEntry.self).payoutKey }
    )

    static let byAge = TableIndex<Payout>(
        .payoutList,
        "payout-list",
        key: "newest payout first",
        value: .record(PayoutIndexEntry.self),
        isUnique: true,
        entries: { [IndexEntry(PayoutKeys.listing($0.id), PayoutIndexEntry($0))] },
        record: { try $0.record(PayoutIndexEntry.self).payoutKey }
    )

    package static let table = RecordTable<Payout>(
        TableDeclaration(
            .payouts,
            "event-payouts",
            key: "event │ newest payout first",
            value: .record(Payout.self),
            personalData: .erased("the books; unpaid ones of a personal event lose their bank account")
        ),
        TableDeclaration(
            .associatePayouts,
            "associate-payouts",
            key: "associate │ newest payout first",
            value: .record(Payout.self),
            personalData: .erased("the books; unpaid ones lose their bank account")
        ),
        indexes: [byID, byAge],
        key: { $0.key }
    )
}

extension BalanceEntry: TableRecord {
    static let waiting = TableIndex<BalanceEntry>(
        .waitingEntries,
        "waiting-balance-entries",
        key: "created │ gateway's id",
        value: .record(BalanceEntry.self),
        entries: { $0.outcome == .waiting ? [IndexEntry(ReconciliationKeys.waiting($0), $0)] : [] },
        record: { ReconciliationKeys.entry(try $0.record(BalanceEntry.self).id) }
    )

    package static let table = RecordTable<BalanceEntry>(
        TableDeclaration(
            .balanceEntries,
            "balance-entries",
            key: "gateway's id",
            value: .record(BalanceEntry.self),
            personalData: .none
        ),
        indexes: [waiting, bySource, byIntent, toPassOn, toSum],
        key: { ReconciliationKeys.entry($0.id) }
    )
}

extension DeclinedCard: TableRecord {
    static let byClient = TableIndex<DeclinedCard>(
        .cardDeclines,
        "client-card-declines",
        key: "2 │ client │ newest first │ payment",
        value: .record(DeclinedCard.self),
        where: .byte(2...2, at: 0),
        entries: { decline in
            decline.client.map { [IndexEntry(decline.key(in: CardTesting.declines(ofClient: $0)), decline)] } ?? []
        },
        record: { try $0.record(DeclinedCard.self).key }
    )

    static let table = RecordTable<DeclinedCard>(
        TableDeclaration(
            .cardDeclines,
            "card-declines",
            key: "1 │ payer │ a guest's visit │ newest first │ payment",
            value: .record(DeclinedCard.self),
            personalData: .retained("ids and a digest of the client network, which a job deletes after ten minutes"),
            where: .byte(1...1, at: 0)
        ),
        indexes: [byClient],
        key: { $0.key }
    )
}
