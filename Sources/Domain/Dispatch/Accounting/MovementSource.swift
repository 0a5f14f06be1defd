import DomainAccounts
import DomainCalendar
import DomainCore
import DomainLedger
import DomainPayments
import KVStore

/// The facts about an order that its ``OrderMovement`` records need in addition to the transfers.
struct MovementSource {
    private let order: OrderID
    private let seller: OrganizationID
    private let method: String?
    private let document: InvoiceNumber?
    private let madeAt: Instant

    init(_ invoice: Invoice) {
        order = invoice.order
        seller = invoice.seller
        method = invoice.paidBy == .nothing ? nil : invoice.gatewayMethod?.name ?? invoice.paidBy.name
        document = invoice.number
        madeAt = invoice.issuedAt
    }

    init(chargebackOf order: Order, at madeAt: Instant) {
        self.order = order.id
        seller = order.organization
        method = order.billing.payment?.gatewayMethod?.name ?? OrderPayment.Method.card.name
        document = nil
        self.madeAt = madeAt
    }

    func movements(_ transfers: [Transfer], in view: some RecordView) async throws -> [OrderMovement] {
        var movements: [OrderMovement] = []
        for transfer in transfers {
            guard var movement = OrderMovement(transfer, at: madeAt) else { continue }
            movement.subject = order.rawValue
            movement.seller = seller
            movement.method = method
            movement.document = document?.description
            if transfer.label == .orderTax {
                let zone = try await view.bookZone(of: seller)
                movement.taxMonth = zone.date(at: madeAt).start(of: .month)
            }
            movements.append(movement)
        }
        return movements
    }
}

extension Transaction {
    /// Passes an order's transfers on to the books and to the seller's tax.
    func noteMovements(_ transfers: [Transfer], from source: MovementSource) async throws {
        for movement in try await source.movements(transfers, in: self) { try await note(movement) }
    }
}
