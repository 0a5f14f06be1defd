import DomainCore
import DomainLedger
import DomainPayments
import KVStore

/// Backfills an ``OrderMovement`` for each transfer that was posted below level 7.
enum EarlierMovements {
    static let scans = [invoiced, uninvoiced]

    private static let invoiced = BackfillScan(.orderMovements, over: Invoice.table) { rows, snapshot, database in
        var movements: [OrderMovement] = []
        for row in rows {
            let invoice = try Stored<Invoice>(row.entry, at: row.key).record
            let transfers = try await snapshot.transfers(invoice.transfers).map(\.record)
            movements += try await MovementSource(invoice).movements(transfers, in: snapshot)
        }
        try await OrderMovement.noteEarlier(movements, in: database)
    }

    /// Scans all transfers for those that no invoice lists, such as chargebacks and repayments.
    private static let uninvoiced = BackfillScan(.orderMovements, over: transferTable) { rows, snapshot, database in
        var movements: [OrderMovement] = []
        for row in rows {
            let transfer = try Stored<Transfer>(row.entry, at: row.key).record
            let madeAt = row.entry.version.instant
            if transfer.label?.isOrderPart != true {
                if let movement = OrderMovement(transfer, at: madeAt) { movements.append(movement) }
            } else if transfer.kind == .dispute || transfer.kind == .disputeWon {
                guard let payment = try await snapshot.payments(withIDs: [PaymentID(transfer.reference)]).first else {
                    throw TransactionError.unreadable("chargeback transfer \(transfer.id) has no payment")
                }
                let source = MovementSource(chargebackOf: try await snapshot.order(paidBy: payment.purpose), at: madeAt)
                movements += try await source.movements([transfer], in: snapshot)
            }
        }
        try await OrderMovement.noteEarlier(movements, in: database)
    }

    private static var transferTable: TableDeclaration {
        LedgerCapability.tables.flatMap(\.declarations).filter { $0.table == .transfers }[0]
    }
}
