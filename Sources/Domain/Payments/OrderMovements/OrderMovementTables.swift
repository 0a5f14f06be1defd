package import DomainCore
import KVStore

extension Table {
    static let orderMovements = Table.extended(370)
    static let unbookedOrderMovements = Table.extended(371)
    static let orderIntents = Table.extended(372)
    static let collectedTax = Table.extended(373)
}

extension OrderMovement: TableRecord {
    /// All movements share one bucket, so that a reader finds the waiting ones in one scan. Writers only insert and
    /// add, so they do not conflict.
    static let bucket = Bucket(of: "order-movements")
    static let unbookedKey = DomainKey(.unbookedOrderMovements, in: bucket)

    var key: DomainKey { Self.key(id, gatewayID ?? "") }

    private static func key(_ id: UInt64, _ gatewayID: String) -> DomainKey {
        DomainKey(.orderMovements, in: bucket).appending(id).appending(gatewayID)
    }

    static let unbooked = TableIndex<Self>(
        .unbookedOrderMovements,
        "unbooked-order-movements",
        key: "transfer or order │ gateway's id of a fee",
        entries: { $0.isBooked ? [] : [IndexEntry(unbookedKey.appending($0.id).appending($0.gatewayID ?? ""))] },
        record: { row in
            var reader = row.key
            return try key(reader.number(), reader.text())
        }
    )

    package static let table = RecordTable<Self>(
        TableDeclaration(
            .orderMovements,
            "order-movements",
            key: "transfer or order │ gateway's id of a fee",
            value: .record(Self.self),
            personalData: .none
        ),
        indexes: [unbooked],
        key: { $0.key }
    )
}

extension Payment {
    /// Lists the payments of orders by intent. A balance entry names only the intent, so the migration needs this index
    /// to find the fees of earlier orders.
    static let ofOrderByIntent = TableIndex<Payment>(
        .orderIntents,
        "order-intents",
        key: "intent │ payer │ payment",
        backfill: .orderMovements,
        entries: { payment in
            guard payment.purpose.kind == .order, payment.status == .succeeded, let intent = payment.intent else {
                return []
            }
            return [IndexEntry(orders(chargedBy: intent).appending(payment.payer).appending(payment.id))]
        },
        record: key(listedByIntent:)
    )

    @Sendable static func key(listedByIntent row: ScannedEntry) throws -> DomainKey {
        var reader = row.key
        _ = try reader.text()
        let payer = UserID(try reader.number())
        return PaymentKeys.payment(PaymentID(try reader.number()), of: payer)
    }

    static func orders(chargedBy intent: String) -> DomainKey {
        DomainKey(.orderIntents, in: OrderMovement.bucket).appending(intent)
    }
}
