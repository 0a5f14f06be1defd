import DomainAccounts
import DomainCore
import DomainDispatch
import DomainDonors
import DomainEvents
import KVStore

extension RowBuilder {
    /// - Parameters:
    ///   - events: The organization's events. A requester can name any other, whose name must stay hidden.
    ///   - start: No row before this time is needed. Each payment and return rewrites its order.
    mutating func orders(
        _ entries: [EntryPage.Entry],
        events: [EventID: String],
        in table: QueryTable,
        from start: Instant?
    ) async throws -> [[QueryValue]] {
        let earliest = start?.advanced(by: .zero - IDWindow.margin)
        let orders = try await snapshot.orders(listedIn: entries, changedSince: earliest)
        let requesters = try await names(of: orders.map { needs(.requester) ? .acting($0.requester) : nil })
        let associates = try await names(of: orders.map { needs(.associate) ? .acting($0.associate) : nil })
        let invoices = needs(.invoice) ? orders.compactMap(\.billing.invoice) : []
        let numbers = Dictionary(uniqueKeysWithValues: zip(invoices, try await snapshot.invoiceNumbers(invoices)))
        let returns = table == .orderMovements ? try await snapshot.returns(of: orders) : []
        return orders.indices.flatMap { index -> [[QueryValue]] in
            let order = orders[index]
            func state(_ field: QueryField) -> QueryValue {
                switch field {
                case .event: QueryValue(text: order.details.event.flatMap { events[$0] })
                case .requester: order.details.callerName.map(QueryValue.text) ?? requesters[index]
                case .associate: associates[index]
                case .invoice: QueryValue(text: order.billing.invoice.flatMap { numbers[$0]?.description })
                default: Self.value(of: field, in: order)
                }
            }
            guard table == .orderMovements else { return [row(state)] }
            return [row { Self.valueBeforeReturns(of: $0, in: order) ?? state($0) }]
                + returns[index].map { item in row { item.value(of: $0, in: order.bill.currency) ?? state($0) } }
        }
    }

    /// Returns nil for a column that is the same in `orders` and in an order's own row of `order_movements`.
    private static func valueBeforeReturns(of field: QueryField, in order: Order) -> QueryValue? {
        if field == .kind { return .text(BookEntry.Kind.order.rawValue) }
        guard order.billing.invoice != nil else { return nil }
        return switch field {
        case .at: order.closedAt.map(QueryValue.time)
        case .returned: .money(.zero(order.bill.currency))
        case .net: value(of: .amount, in: order)
        case .netTax: value(of: .tax, in: order)
        case .netEarnings: value(of: .earnings, in: order)
        default: nil
        }
    }

    private static func value(of field: QueryField, in order: Order) -> QueryValue {
        let bill = order.bill
        let payment = order.billing.payment
        // An estimate is not revenue, and neither is a bill that nobody pays.
        let isBilled = order.endedAt != nil && order.status != .cancelled && payment?.status != .waived
        func money(_ amount: Int64) -> QueryValue { isBilled ? .money(Money(amount, bill.currency)) : .null }
        func net(_ amount: (OrderBill) -> Int64) -> QueryValue {
            order.billing.net.map { .money(Money(amount($0), bill.currency)) } ?? .null
        }
        return switch field {
        case .id: QueryValue(id: order.id)
        case .at: .time(order.acceptedAt)
        case .eventId: QueryValue(id: order.details.event)
        case .service: .text(order.terms.serviceName)
        case .zone: .text(order.terms.zone)
        case .status: .text(order.status.name)
        case .outcome: QueryValue(text: order.outcome?.name)
        case .minutes: order.minutes.map { .integer(Int64($0)) } ?? .null
        case .closedAt: order.closedAt.map { .time($0) } ?? .null
        case .source:
            QueryValue(
                text: order.status != .closed ? nil : payment?.status == .waived ? "waived" : payment?.method.name
            )
        case .currency: .text(bill.currency.code)
        case .amount: money(bill.total)
        case .returned: money(min(bill.total, order.billing.refunded + order.billing.disputed))
        case .discount: money(bill.discount)
        case .tax: money(bill.tax)
        case .tip: money(bill.tip)
        case .commission: money(bill.commission)
        case .earnings: money(bill.earnings)
        case .settlement: QueryValue(text: order.billing.settlement?.name)
        case .net: net(\.total)
        case .netDiscount: net(\.discount)
        case .netTax: net(\.tax)
        case .netTip: net(\.tip)
        case .netCommission: net(\.commission)
        case .netEarnings: net(\.earnings)
        default: .null
        }
    }
}

extension OrderReturn {
    /// Returns nil for a column that describes the order.
    fileprivate func value(of field: QueryField, in currency: Currency) -> QueryValue? {
        switch field {
        case .at: .time(at)
        case .kind: .text(kind.rawValue)
        case .invoice: QueryValue(text: creditNote?.description)
        case .amount, .tax, .earnings: QueryValue.null
        case .returned: .money(Money(-total, currency))
        case .net: .money(Money(total, currency))
        case .netTax: .money(Money(tax, currency))
        case .netEarnings: .money(Money(earnings, currency))
        default: nil
        }
    }
}
